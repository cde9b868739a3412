import type { BaseServices } from '../../base/services.ts';
import type { ClusterServices } from '../../cluster/services.ts';
import type { TransactionsServices } from '../../transactions/services.ts';
import type { TransportServices } from '../../transport/services.ts';
import { AwaitedPhones } from './awaited-phones.ts';
import { BindingSearch } from './binding-search.ts';
import { FlowProbes } from './flow-probes.ts';
import { FlowSearch } from './flow-search.ts';
import { KeepAlivePings } from './keep-alive-pings.ts';
import { KeptFlows } from './kept-flows.ts';
import { NatKeepAlive } from './nat-keep-alive.ts';
import { NatNeighbours } from './nat-neighbours.ts';
import { PasswordStamps } from './password-stamps.ts';
import { openNat } from './phone-pings.ts';
import { Phones } from './phones.ts';
import { Refreshes } from './refreshes.ts';
import { RegisteringFlows } from './registering-flows.ts';
import { RegistrationRoom } from './registration-room.ts';
import { Registrations } from './registrations.ts';
import { UnreachablePhones } from './unreachable-phones.ts';

/** Registered phones: their bindings, and the way to each. */
export interface LocationServices {
  readonly awaitedPhones: AwaitedPhones;
  readonly bindingSearch: BindingSearch;
  readonly flowProbes: FlowProbes;
  readonly flowSearch: FlowSearch;
  readonly keepAlivePings: KeepAlivePings;
  readonly natNeighbours: NatNeighbours;
  readonly passwordStamps: PasswordStamps;
  readonly phones: Phones;
  readonly refreshes: Refreshes;
  readonly registeringFlows: RegisteringFlows;
  readonly registrationRoom: RegistrationRoom;
  readonly registrations: Registrations;
  readonly unreachablePhones: UnreachablePhones;
}

type Given = BaseServices & TransportServices & ClusterServices & TransactionsServices;

export function buildLocation(given: Given): LocationServices {
  const stamps = { ...given, passwordStamps: new PasswordStamps(given) };
  const bindings = { ...stamps, registrations: new Registrations(stamps) };
  const awaitedPhones = new AwaitedPhones(given.monotonicMs);
  const bindingSearch = new BindingSearch({ ...bindings, ofAccount: (key) => phones.ofAccount(key) });
  const searches = {
    ...bindings,
    bindingSearch,
    natNeighbours: new NatNeighbours(bindingSearch, given.monotonicMs, given.mesh.suspectAfterMs),
  };
  const parts = { ...searches, awaitedPhones, flowProbes: new FlowProbes(searches) };
  const keepAlive = new NatKeepAlive(parts);
  const phones: Phones = new Phones({ ...parts, keepAlive });
  const flowSearch = new FlowSearch(parts);
  given.inbox.on('findPhone', (from, sought) => {
    flowSearch.answer(from, sought);
  });
  const keepAlivePings = new KeepAlivePings(given);
  const keptFlows = new KeptFlows({ ...given, keepAlivePings });
  given.inbox.on('keepFlow', (from, request) => {
    keptFlows.keep(from, request);
  });
  given.inbox.on('releaseFlow', (from, { id }) => {
    keptFlows.release(from, id);
  });
  given.inbox.on('openNat', (_from, phone) => {
    openNat(given, phone);
  });
  return {
    ...parts,
    flowSearch,
    keepAlivePings,
    phones,
    refreshes: new Refreshes(parts),
    registeringFlows: new RegisteringFlows(given),
    registrationRoom: new RegistrationRoom(parts),
    unreachablePhones: new UnreachablePhones({ ...parts, keepAlive }),
  };
}
