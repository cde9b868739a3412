import { isIP } from 'node:net';
import { networkBits } from '../../../common/network-bits.ts';
import {
  facingListeners,
  type ListenerConfig,
  type RouteConfig,
  type TargetConfig,
} from '../../../schema/config/proxy-config.ts';

interface Routing {
  readonly routes: readonly RouteConfig[];
  readonly listeners: readonly Pick<ListenerConfig, 'name' | 'sources'>[];
  readonly targets: readonly Pick<TargetConfig, 'name' | 'sources'>[];
}

/** One line for each target whose `sources` no listener admits. */
export function sourceWarnings(routing: Routing): string[] {
  const { listeners, targets } = routing;
  if (!targets.some(({ sources }) => sources)) return [];
  const facing = facingListeners(routing);
  const admitted = listeners.flatMap(({ sources = [] }) => sources).map(bitsOf);
  const isAdmitted = (bits: string): boolean =>
    admitted.some((each) => each.startsWith(bits) || bits.startsWith(each));
  return targets.flatMap(({ name, sources }) => {
    const isFaced = listeners.some((each) => !each.sources && facing.get(name)?.has(each.name));
    if (!sources || isFaced || sources.map(bitsOf).some(isAdmitted)) return [];
    return `target ${name}: no listener admits calls from its sources: add them to the sources of the listener that it calls`;
  });
}

/** The network prefix of a source as bits. It is empty for a host name or `any`, which may stand for every address. */
function bitsOf(source: string): string {
  return isIP(source.replace(/\/.*/, '')) === 0 ? '' : networkBits(source);
}
