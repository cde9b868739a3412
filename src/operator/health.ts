import type { Server, ServerResponse } from 'node:http';
import { METRICS_TYPE, TEXT_TYPE } from '../runtime/content-types.ts';
import { METRICS_PAUSE_MS, openHttpServer } from '../runtime/open-http-server.ts';
import { sharedWork } from '../runtime/shared-work.ts';

/** Data for the pages. */
export interface HealthView {
  /** Why this operator could not take over the leadership; empty if it could. */
  unreadyReason(): string;
  metrics(): Promise<string>;
}

/** HTTP server for /healthz, /readyz and /metrics. */
export function healthServer(view: HealthView): Server {
  const pages = { ...view, metrics: sharedWork(() => view.metrics(), METRICS_PAUSE_MS) };
  return openHttpServer(({ url = '' }, response) => {
    void answer(url.split('?')[0] ?? '', pages, response);
  });
}

async function answer(path: string, view: HealthView, response: ServerResponse): Promise<void> {
  const reason = view.unreadyReason();
  if (path === '/healthz') send(response, 200, 'ok\n');
  else if (path === '/readyz')
    send(response, reason === '' ? 200 : 503, `${reason === '' ? 'ok' : reason}\n`);
  else if (path === '/metrics') send(response, 200, await view.metrics(), METRICS_TYPE);
  else send(response, 404, 'not found; available pages: /healthz /readyz /metrics\n');
}

function send(response: ServerResponse, status: number, body: string, type = TEXT_TYPE): void {
  response.writeHead(status, { 'Content-Type': type, 'Content-Length': Buffer.byteLength(body) });
  response.end(body);
}
