import { once } from 'node:events';
import { createServer, get } from 'node:http';
import type { AddressInfo } from 'node:net';

/** The HTTP port of a pod, behind a proxy that holds back the requests for which `isSlow` is true. */
export async function slowPod(podUrl: string, delayMs: number, isSlow: (path: string) => boolean) {
  const counts = { begun: 0, dropped: 0 };
  const server = createServer(({ url = '' }, response) => {
    const pass = () =>
      get(new URL(url, podUrl), (answer) => answer.pipe(response.writeHead(answer.statusCode))).on(
        'error',
        () => response.destroy(),
      );
    if (!isSlow(url)) return void pass();
    counts.begun++;
    const timer = setTimeout(pass, delayMs);
    response.on('close', () => {
      clearTimeout(timer);
      if (!response.headersSent) counts.dropped++;
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const close = () => server.close().closeAllConnections();
  return { url: `127.0.0.1:${(server.address() as AddressInfo).port}`, counts, close };
}
