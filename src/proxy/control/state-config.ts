import { isDeepStrictEqual } from 'node:util';
import { without } from '../../common/without.ts';
import type { ControlState } from '../../schema/reports/control.ts';
import type { PodSettings } from '../../schema/config/pod-settings.ts';
import { proxySchema } from '../../schema/config/proxy-config-schema.ts';
import { sitedTargets, type ListenerConfig, type ProxyConfig } from '../../schema/config/proxy-config.ts';
import { splitChange } from '../../schema/config/restart-fields.ts';
import { withAddresses } from '../transport/listeners.ts';

/** The part of a state that a pod needs to carry calls. */
export type CallState = Pick<
  ControlState,
  | 'shards'
  | 'routes'
  | 'targets'
  | 'servers'
  | 'rehoming'
  | 'addresses'
  | 'capture'
  | 'settings'
  | 'renamedListeners'
>;

/** The config with what an operator has set since it was written. */
export function withState(config: ProxyConfig, state: CallState | undefined): ProxyConfig {
  if (state === undefined) return config;
  const { shards, routes, targets, servers, rehoming, addresses = {}, capture } = state;
  const grouped = shards.filter(({ group }) => group !== '');
  const settled = withSettings(config, state);
  return {
    ...settled,
    shards: shards.map(({ shard }) => shard),
    shardGroups: Object.fromEntries(grouped.map(({ shard, group }) => [shard, group])),
    routes,
    targets: sitedTargets(targets, config.site),
    servers,
    rehoming,
    ...(capture && { capture }),
    listeners: withAddresses(settled.listeners, addresses),
  };
}

/** Settings that take a restart keep their values: the operator replaces the pod for them. */
function withSettings(config: ProxyConfig, { settings, renamedListeners = [] }: CallState): ProxyConfig {
  if (settings === undefined) return config;
  const listeners = config.listeners.map((listener) => {
    const renamed = renamedListeners.find(({ formerNames }) => formerNames.includes(listener.name));
    const wanted = settings.listeners.find(({ name }) => name === (renamed ?? listener).name);
    return wanted === undefined ? listener : withListenerSettings(listener, wanted);
  });
  return splitChange(proxySchema, config, { ...config, ...settings, listeners }).live;
}

function withListenerSettings(
  running: ListenerConfig,
  wanted: PodSettings['listeners'][number],
): ListenerConfig {
  const kept = without(running, 'origins', 'proxyProtocol', 'sources');
  const { tls, ...others } = wanted;
  // Other certificates are mounted only in new pods.
  const isMounted = tls !== undefined && isDeepStrictEqual(directoriesOf(tls), directoriesOf(running.tls));
  return { ...kept, ...others, ...(isMounted && { tls }), name: running.name };
}

function directoriesOf(tls: ListenerConfig['tls']): unknown {
  return [tls?.directories, tls?.clients?.directory];
}
