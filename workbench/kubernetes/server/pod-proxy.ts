import { get } from 'node:http';
import type { ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { KubeError, type KubeApi } from '../../../src/kube/api.ts';
import { PODS } from '../../../src/kube/kinds.ts';
import type { ResourceTarget } from './request-path.ts';

const HTTP_PORT = '80';
const ANSWER_WITHIN_MS = 10_000;

/** Answers `GET .../pods/NAME:PORT/proxy/PATH` with what the pod serves there over HTTP. */
export async function answerProxy(
  api: KubeApi,
  { target, query }: { target: ResourceTarget; query: URLSearchParams },
  response: ServerResponse,
): Promise<void> {
  const [name = '', port = HTTP_PORT] = (target.name ?? '').replace(/^http:/, '').split(':');
  const { status } = await api.get(PODS, { namespace: target.namespace, name });
  const url = `http://${status?.podIP ?? ''}:${port}/${target.rest}${query.size === 0 ? '' : `?${query.toString()}`}`;
  if (!URL.canParse(url))
    throw new KubeError(400, 'BadRequest', `pod "${name}" has no address, or ${port} is not a port`);
  const headers = { 'x-forwarded-for': response.req.socket.remoteAddress ?? '' };
  await new Promise<void>((resolve, reject) => {
    const asked = get(url, { headers, signal: AbortSignal.timeout(ANSWER_WITHIN_MS) }, (answer) => {
      const type = answer.headers['content-type'] ?? 'text/plain';
      response.writeHead(answer.statusCode ?? 500, { 'content-type': type });
      pipeline(answer, response).then(resolve, reject);
    });
    asked.once('error', (error) => {
      reject(new KubeError(503, 'InternalError', `error trying to reach pod "${name}": ${error.message}`));
    });
  });
}
