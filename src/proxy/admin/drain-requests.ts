import { isIP } from 'node:net';
import { splitHostPort } from '../../common/host-port.ts';
import { canonicalHost } from '../../common/ip-address.ts';
import type { ServerSelector } from '../cluster/server-messages.ts';
import type { Servers } from '../routing/targets/servers.ts';
import type { DrainOutcome, DrainWaits } from '../failover/server-drain/drain-waits.ts';
import type { KnownTargets } from '../transport/known-targets.ts';
import type { Client } from './access.ts';

/**
 * The TCP keep-alive of a waiting request, in ms. Its connection is silent, so keep-alives have to hold it open, and
 * show whether the client is still there.
 */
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

export interface DrainRequestsParts {
  readonly drainWaits: DrainWaits;
  readonly knownTargets: KnownTargets;
  readonly servers: Servers;
}

/** GET /servers/drain, which is answered when a server has no calls. Anybody may wait, but only the server itself and clients with access drain it. */
export async function answerDrain(
  pod: DrainRequestsParts,
  query: URLSearchParams,
  client: Client,
): Promise<DrainResponse> {
  const source = sourceOf(client.request);
  const response = await respond(pod, query, client);
  if (!client.request.socket.destroyed) pod.drainWaits.log.answered(source, ...response);
  return response;
}

async function respond(
  pod: DrainRequestsParts,
  query: URLSearchParams,
  client: Client,
): Promise<DrainResponse> {
  const { socket } = client.request;
  const selector = selectorOf(pod, query, client);
  if (!('host' in selector)) return selector;
  pod.drainWaits.log.received(sourceOf(client.request), selector);
  const { timeout = 0 } = socket;
  socket.setTimeout(0).setKeepAlive(true, KEEP_ALIVE_MS);
  let leave = (): void => undefined;
  const outcome = await new Promise<DrainOutcome>((resolve) => {
    const cancel = pod.drainWaits.wait(selector, resolve);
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

/**
 * The servers that a drain request names, or an error response. It is strict, since a mistake must not pass for a
 * server without calls.
 */
function selectorOf(
  pod: DrainRequestsParts,
  query: URLSearchParams,
  client: Client,
): ServerSelector | DrainResponse {
  const names = [...query.keys()];
  if (names.length > 1 || names.some((name) => !PARAMETERS.includes(name)))
    return [400, 'the only parameter is either address or target'];
  const target = query.get('target');
  if (target === null) return atAddress(pod, query.get('address'), client);
  if (!pod.knownTargets.named(target)) return [404, 'no such target'];
  return { target, host: '', port: 0, drains: false };
}

function atAddress(
  pod: DrainRequestsParts,
  address: string | null,
  { hasAccess, isForwarded, request }: Client,
): ServerSelector | DrainResponse {
  if (isForwarded && !hasAccess && address === null)
    return [403, 'a request through a proxy needs the http.token of the pod to drain a server'];
  const source = sourceOf(request);
  const isServer = !isForwarded && pod.servers.at(source).length > 0;
  // The source may be that of a node or a gateway in between.
  if (address === null && !isServer)
    return [404, `no target has a server at ${source}; name the server with ?address=IP`];
  const named = parseAddress(address ?? source);
  if (!named) return [400, 'address must be an IP address, optionally with a port'];
  return { ...named, target: '', drains: hasAccess || (isServer && named.host === source) };
}

function sourceOf({ socket }: Client['request']): string {
  return canonicalHost((socket.remoteAddress ?? '').replace(/^::ffff:(?=[\d.]+$)/, ''));
}

/** Parses an IP address with an optional port, which is 0 if it is left out. */
function parseAddress(text: string): Pick<ServerSelector, 'host' | 'port'> | undefined {
  const { host = '', port = 0 } = isIP(text) === 0 ? (splitHostPort(text) ?? {}) : { host: text };
  return isIP(host) === 0 ? undefined : { host: canonicalHost(host), port };
}
