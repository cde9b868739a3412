import { isSameUri, uriOf } from '../../../sip/index.ts';
import type { LimitReports } from '../../base/limit-reports.ts';
import { keyOf, type Reconnection, type Reconnections } from '../../cluster/flows/reconnections.ts';
import { flowOf, isSamePhone, type Binding, type NewBinding } from './binding.ts';
import { ALL_PHONES, instanceOf, isSameBinding } from './registered-contact.ts';
import { displaced, type RegistrationRoom } from './registration-room.ts';
import type { Registrations } from './registrations.ts';

/** What the 2xx of a registrar says about the Contacts of one REGISTER. */
export interface AcceptedContacts {
  readonly account: string;
  readonly added: readonly NewBinding[];
  /** The phones that are not registered any more, with the flow of the REGISTER. */
  readonly removed: readonly NewBinding[];
  /** The Contact values of the response. */
  readonly listed: readonly string[];
}

export interface AcceptedContactsParts {
  readonly limitReports: LimitReports;
  readonly reconnections: Reconnections;
  readonly registrationRoom: RegistrationRoom;
  readonly registrations: Registrations;
}

/** Stores and ends bindings as a registrar has, and tells all pods of changed flows. False if there is no room for one of them. */
export function applyAccepted(parts: AcceptedContactsParts, accepted: AcceptedContacts): boolean {
  const { reconnections, registrations } = parts;
  const { account, added, listed, removed } = accepted;
  const before = registrations.ofAccount(account);
  const isRenewed = (known: Binding): boolean => added.some((each) => isSameBinding(each, known));
  for (const known of before)
    if (!isRenewed(known) && removed.some((each) => removes(each, known, listed))) registrations.end(known);
  if (!added.every((each) => store(parts, each, accepted))) return false;
  // Many phones unregister first when they have connected again.
  for (const phone of added.length > 0 ? added : removed)
    for (const reconnection of reconnectionsOf(phone, before)) reconnections.announce(reconnection);
  return true;
}

/**
 * Whether an unregistration ends a known binding. Not if the phone removes a former Contact and the 2xx still lists the
 * current one, as a registrar without RFC 5626 does.
 */
function removes(removal: NewBinding, known: Binding, listed: readonly string[]): boolean {
  if (removal.contact === ALL_PHONES) return true;
  if (removal.id !== known.id && !isSameBinding(removal, known)) return false;
  const isCurrent = (uri: string): boolean => isSameUri(uri, known.contact);
  return isCurrent(removal.contact) || !listed.map(uriOf).some(isCurrent);
}

/** Stores a binding in the place of those that it replaces; false if there is no room. */
function store(parts: AcceptedContactsParts, binding: NewBinding, accepted: AcceptedContacts): boolean {
  const { limitReports, registrationRoom, registrations } = parts;
  const { account, added, listed } = accepted;
  const known = registrations.find(binding.shard, account, binding);
  const others = registrations.ofAccount(account).filter(({ id }) => !added.some((each) => each.id === id));
  const ended = known ? [known] : displaced(others, listed, (each) => isSamePhone(each, binding));
  const limit = registrationRoom.limitForAccepted(binding, ended);
  if (limit) {
    limitReports.add(limit, binding.flow.address);
    return false;
  }
  // The phone has another token if two of its first requests were open at once.
  for (const each of ended) if (each.id !== binding.id) registrations.end(each);
  // A NAT that only a probe has found is carried over, since the REGISTER does not show it.
  const wasBehindNat = ended.some((each) => each.isBehindNat && keyOf(each.flow) === keyOf(binding.flow));
  registrations.save(wasBehindNat ? { ...binding, isBehindNat: true } : binding);
  return true;
}

/** How a phone that a registrar has accepted has changed its connection. `before`: the bindings of its address of record until now. */
function reconnectionsOf(phone: NewBinding, before: readonly Binding[]): Reconnection[] {
  const to = flowOf(phone);
  const former = before.filter((each) => isSamePhone(each, phone)).map(flowOf);
  const changes = former
    .filter((from) => keyOf(from) !== keyOf(to) || from.via !== to.via)
    .filter((from) => (from.transport === 'UDP') === (to.transport === 'UDP'));
  // A new UDP binding is announced, too: a call may have outlasted the former binding, and knows the phone by its address.
  const isNew = to.transport === 'UDP' && former.length === 0;
  return (isNew ? [to] : changes).map((from) => ({ aor: phone.aor, from, to, instance: instanceOf(phone) }));
}
