import { isIP } from 'node:net';
import { splitHostPort } from '../../common/host-port.ts';
import { canonicalHost } from '../../common/ip-address.ts';
import type { ServerSelector } from '../cluster/server-messages.ts';
import type { Servers } from '../routes/servers.ts';
import type { DrainOutcome, DrainWaits } from '../servers/drain-waits.ts';
import type { KnownTargets } from '../transport/known-targets.ts';
import type { Client } from './access.ts';

/** A waiting connection is silent, so TCP has to show that it is in use, and whether its client is still there. In ms. */
const KEEP_ALIVE_MS = 30_000;
const PARAMETERS: readonly string[] = ['address', 'target'];

/** The status and the text of a response. */
export type DrainResponse = readonly [status: number, text: string];

const RESPONSES: Readonly<Record<DrainOutcome, DrainResponse>> = {
  drained: [200, 'no calls'],
  stopping: [503, 'this pod is stopping; ask again'],
  full: [503, 'too many requests are waiting; ask again'],
  expired: [503, 'there are still calls; ask again'],
};

/** Dependencies of `DrainRequests`. */
export interface DrainRequestParts {
  readonly knownTargets: KnownTargets;
  readonly servers: Servers;
  readonly waits: DrainWaits;
}

/** GET /servers/drain, which is answered when a server has no calls. Anybody may wait, but only the server itself and clients with access drain it. */
export class DrainRequests {
  readonly #parts: DrainRequestParts;

  constructor(parts: DrainRequestParts) {
    this.#parts = parts;
  }

  async answer(query: URLSearchParams, client: Client): Promise<DrainResponse> {
    const source = sourceOf(client.request);
    const response = await this.#respond(query, client);
    if (!client.request.socket.destroyed) this.#parts.waits.log.answered(source, ...response);
    return response;
  }

  async #respond(query: URLSearchParams, client: Client): Promise<DrainResponse> {
    const { socket } = client.request;
    const selector = this.#selectorOf(query, client);
    if (!('host' in selector)) return selector;
    this.#parts.waits.log.received(sourceOf(client.request), selector);
    const { timeout = 0 } = socket;
    socket.setTimeout(0).setKeepAlive(true, KEEP_ALIVE_MS);
    let leave = (): void => undefined;
    const outcome = await new Promise<DrainOutcome>((resolve) => {
      const cancel = this.#parts.waits.wait(selector, resolve);
      leave = () => {
        cancel();
        resolve('expired');
      };
      if (socket.destroyed) leave();
      else socket.once('close', leave);
    });
    socket.off('close', leave).setTimeout(timeout);
    return RESPONSES[outcome];
  }

  /** A mistake must not pass for a server without calls. */
  #selectorOf(query: URLSearchParams, client: Client): ServerSelector | DrainResponse {
    const names = [...query.keys()];
    if (names.length > 1 || names.some((name) => !PARAMETERS.includes(name)))
      return [400, 'the only parameter is either address or target'];
    const target = query.get('target');
    if (target === null) return this.#atAddress(query.get('address'), client);
    if (!this.#parts.knownTargets.named(target)) return [404, 'no such target'];
    return { target, host: '', port: 0, drains: false };
  }

  #atAddress(address: string | null, { hasAccess, request }: Client): ServerSelector | DrainResponse {
    const source = sourceOf(request);
    const isServer = this.#parts.servers.at(source).length > 0;
    // The source may be that of a node or a gateway in between.
    if (address === null && !isServer)
      return [404, `no target has a server at ${source}; name the server with ?address=IP`];
    const named = parseAddress(address ?? source);
    if (!named) return [400, 'address must be an IP address, optionally with a port'];
    return { ...named, target: '', drains: hasAccess || (isServer && named.host === source) };
  }
}

function sourceOf({ socket }: Client['request']): string {
  return canonicalHost((socket.remoteAddress ?? '').replace(/^::ffff:(?=[\d.]+$)/, ''));
}

/** Without a port, it is 0. */
function parseAddress(text: string): Pick<ServerSelector, 'host' | 'port'> | undefined {
  const { host = '', port = 0 } = isIP(text) === 0 ? (splitHostPort(text) ?? {}) : { host: text };
  return isIP(host) === 0 ? undefined : { host: canonicalHost(host), port };
}
