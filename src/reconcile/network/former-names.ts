import { fieldIn, jsonIn } from '../../common/plain-object.ts';
import type { ClusterListener, SipClusterSpec } from '../../schema/resources/sip-cluster.ts';
import { socketProtocol } from '../../common/transport.ts';

/** A listener, and the names under which live calls may know it. */
export type NamedListener = ClusterListener & { formerNames?: readonly string[] };

/**
 * The listeners of a spec with their former names. `config` is the current config of the pods. A new listener counts as
 * renamed if it uses the port of a listener that is in that config but no longer in the spec.
 */
export function withFormerNames(
  { listeners }: Pick<SipClusterSpec, 'listeners'>,
  config: string | undefined,
): NamedListener[] {
  const before = listenersIn(config);
  const names = listeners.map(({ name }) => name);
  return listeners.map((listener) => {
    const same =
      before.find(({ name }) => name === listener.name) ??
      before.find((each) => !names.includes(each.name) && usesSameSocket(each, listener));
    const known = same === undefined ? [] : [same.name, ...(same.formerNames ?? [])];
    const formerNames = [...new Set(known)].filter((name) => !names.includes(name));
    return formerNames.length === 0 ? listener : { ...listener, formerNames };
  });
}

type Socket = Pick<NamedListener, 'formerNames' | 'name' | 'port' | 'transports'>;

function usesSameSocket(one: Socket, other: Socket): boolean {
  const protocols = other.transports.map(socketProtocol);
  return one.port === other.port && one.transports.some((each) => protocols.includes(socketProtocol(each)));
}

/** The listeners in a config of the pods; empty if the config cannot be parsed, for example after a manual edit. */
function listenersIn(config = '{}'): readonly Socket[] {
  const listeners = fieldIn(jsonIn(config), 'listeners');
  return Array.isArray(listeners) ? (listeners as Socket[]) : [];
}
