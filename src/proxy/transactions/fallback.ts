import { viaOver } from '../../dialog/hop.ts';
import { flowTo, type Flow } from '../transport/flow.ts';

/** How long a server may stay silent before the next one is tried, in ms. */
export const SILENCE_LIMIT_MS = 4_000;

/** Whether there are further servers to try. */
export function hasFurtherServers({ others = [] }: Flow): boolean {
  return others.length > 0;
}

/** Whether a request that cannot be sent there may go another way. */
export function hasFallback(flow: Flow): boolean {
  return (flow.otherwise ?? flow.orElse) !== undefined || flow.orUdp === true || hasFurtherServers(flow);
}

/**
 * The next attempt for a request that could not be sent or had no answer: without the connection of another pod, to the next
 * server of the domain, to another address of the endpoint, or over UDP. Undefined if there is none.
 */
export function fallbackOf(flow: Flow, request: string): { flow: Flow; text: string } | undefined {
  const { otherwise } = flow;
  if (otherwise) return { flow: otherwise, text: viaOver(request, otherwise.transport) };
  const [next, ...others] = flow.others ?? [];
  if (next) return { flow: { ...flow, ...next, others }, text: request };
  if (flow.orElse) return { flow: flow.orElse, text: viaOver(request, flow.orElse.transport) };
  if (flow.orUdp !== true) return undefined;
  return {
    flow: flowTo({ ...flow, transport: 'UDP', peer: flow, serverName: '' }),
    text: viaOver(request, 'UDP'),
  };
}
