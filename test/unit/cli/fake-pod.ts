import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';

/** Serves one answer for every page, and notes what was asked for. */
export class FakePod {
  readonly asked: string[] = [];
  readonly #server: Server;

  private constructor(server: Server) {
    this.#server = server;
  }

  static async start(status: number, body: string): Promise<FakePod> {
    const server = createServer((request, response) => {
      pod.asked.push(request.url ?? '');
      response.writeHead(status).end(body);
    });
    const pod = new FakePod(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return pod;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async stop(): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}
