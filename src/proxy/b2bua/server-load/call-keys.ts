import type { Call } from '../../calls/call.ts';
import type { KeyPlaces } from '../../routing/balancer/key-places.ts';

/**
 * Updates where a call's balance key counts, after the call has come to a server or left one. The key counts at the
 * callee's server, and at the server that replaces it.
 */
export function countKey(call: Call, places: KeyPlaces): void {
  const { phase, record } = call;
  const { balanceKey: key } = record;
  const former = call.countedKey;
  if (key === '' && !former) return;
  if (former) for (const server of former.servers) places.count(former.key, server, -1);
  const servers = key === '' ? [] : [...new Set(call.servers.slice(1))].filter((each) => each !== undefined);
  for (const server of servers) places.count(key, server, 1);
  call.countedKey = servers.length > 0 ? { key, servers } : undefined;
  // The key's place is remembered if the call is on its way to another pod, or its caller may send the INVITE again, as
  // after a challenge.
  const mayGoOn = phase.name !== 'ended' || record.answeredMs === 0;
  if (former && !call.countedKey && mayGoOn) places.remember(record);
}
