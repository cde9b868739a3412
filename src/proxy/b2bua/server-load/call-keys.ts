import type { Call } from '../../calls/call.ts';
import type { KeyPlaces } from '../../routing/balancer/key-places.ts';

/** A call has come to a server, or has left one. Its key counts at its callee, and at the one that replaces it. */
export function countKey(call: Call, places: KeyPlaces): void {
  const { phase, record } = call;
  const { balanceKey: key } = record;
  const former = call.countedKey;
  if (key === '' && !former) return;
  if (former) for (const server of former.servers) places.count(former.key, server, -1);
  const servers = key === '' ? [] : [...new Set(call.servers.slice(1))].filter((each) => each !== undefined);
  for (const server of servers) places.count(key, server, 1);
  call.countedKey = servers.length > 0 ? { key, servers } : undefined;
  // The call is on its way to another pod, or its caller may repeat the INVITE, as after a challenge.
  const mayGoOn = phase.name !== 'ended' || record.answeredMs === 0;
  if (former && !call.countedKey && mayGoOn) places.remember(record);
}
