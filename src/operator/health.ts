import type { Server, ServerResponse } from 'node:http';
import { METRICS_TYPE, TEXT_TYPE } from '../runtime/content-types.ts';
import { METRICS_PAUSE_MS, openHttpServer } from '../runtime/open-http-server.ts';
import { sharedWork } from '../runtime/shared-work.ts';
import type { OperatorMetrics } from './metrics.ts';
import type { Operator } from './operator.ts';

/** HTTP server for /healthz, /readyz and /metrics. */
export function healthServer(operator: Operator, metrics: OperatorMetrics): Server {
  const metricsText = sharedWork(() => metrics.text(), METRICS_PAUSE_MS);
  const answer = async (path: string, response: ServerResponse): Promise<void> => {
    const reason = operator.unreadyReason();
    if (path === '/healthz') send(response, 200, 'ok\n');
    else if (path === '/readyz') send(response, reason === '' ? 200 : 503, `${reason || 'ok'}\n`);
    else if (path === '/metrics') send(response, 200, await metricsText(), METRICS_TYPE);
    else send(response, 404, 'not found; available pages: /healthz /readyz /metrics\n');
  };
  return openHttpServer(({ url = '' }, response) => {
    void answer(url.split('?')[0] ?? '', response);
  });
}

function send(response: ServerResponse, status: number, body: string, type = TEXT_TYPE): void {
  response.writeHead(status, { 'Content-Type': type, 'Content-Length': Buffer.byteLength(body) });
  response.end(body);
}
