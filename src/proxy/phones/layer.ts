import type { TransactionsLayer } from '../transactions/layer.ts';
import { FlowProbes, type FlowServices } from './flow-probes.ts';
import { FlowSearch } from './flow-search.ts';
import { NatKeepAlive } from './nat-keep-alive.ts';
import { openNat } from './phone-pings.ts';
import { Phones } from './phones.ts';
import { Refreshes } from './refreshes.ts';
import { RegistrationRoom } from './registration-room.ts';
import { Registrations } from './registrations.ts';

/** Registered phones: their bindings, and the way to each. */
export interface PhonesLayer extends FlowServices {
  readonly phones: Phones;
  readonly flowSearch: FlowSearch;
  readonly refreshes: Refreshes;
  readonly registrationRoom: RegistrationRoom;
}

export function newPhonesLayer(below: TransactionsLayer): PhonesLayer {
  const bindings = { ...below, registrations: new Registrations(below) };
  const parts = { ...bindings, flowProbes: new FlowProbes(bindings) };
  const flowSearch = new FlowSearch(parts);
  below.inbox.on('findPhone', (from, sought) => {
    flowSearch.answer(from, sought);
  });
  below.inbox.on('openNat', (_from, phone) => {
    openNat(below, phone);
  });
  return {
    ...parts,
    flowSearch,
    phones: new Phones({ ...parts, keepAlive: new NatKeepAlive(parts) }),
    refreshes: new Refreshes(parts),
    registrationRoom: new RegistrationRoom(parts),
  };
}
