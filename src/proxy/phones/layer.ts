import type { TransactionsLayer } from '../transactions/layer.ts';
import { FlowProbes } from './flow-probes.ts';
import { FlowSearch } from './flow-search.ts';
import { NatKeepAlive } from './nat-keep-alive.ts';
import { PhonePings } from './phone-pings.ts';
import { Phones } from './phones.ts';
import { Refreshes } from './refreshes.ts';
import { RegistrationRoom } from './registration-room.ts';
import { Registrations } from './registrations.ts';

/** Registered phones: their bindings, and the way to each. */
export interface PhonesLayer extends TransactionsLayer {
  readonly phones: Phones;
  readonly flowProbes: FlowProbes;
  readonly flowSearch: FlowSearch;
  readonly refreshes: Refreshes;
  readonly registrations: Registrations;
  readonly registrationRoom: RegistrationRoom;
}

export function newPhonesLayer(below: TransactionsLayer): PhonesLayer {
  const { config, inbox, live, memory, runtime } = below;
  const registrations = new Registrations(runtime, below, config.replication.factor);
  const pings = new PhonePings(runtime, below);
  const flowProbes = new FlowProbes(runtime, { ...below, pings, registrations });
  const parts = { ...below, flowProbes, registrations };
  const flowSearch = new FlowSearch(parts);
  const keepAlive = new NatKeepAlive(runtime, { ...parts, pings });
  live.onChange(['replication'], ({ replication }) => {
    registrations.copies = replication.factor;
  });
  live.onChange(['registrations'], () => {
    keepAlive.adjust();
  });
  inbox.on('findPhone', (from, sought) => {
    flowSearch.answer(from, sought);
  });
  inbox.on('openNat', (_from, { contact, flow }) => {
    pings.openNat(contact, flow);
  });
  return {
    ...parts,
    flowSearch,
    phones: new Phones(runtime, { ...parts, keepAlive }),
    refreshes: new Refreshes(runtime, parts),
    registrationRoom: new RegistrationRoom(config, registrations, memory),
  };
}
