import { keyOf, type Reconnection } from '../cluster/reconnections.ts';
import { flowOf, isSamePhone, type Binding, type NewBinding } from './binding.ts';

/** How a phone that a registrar has accepted has changed its connection. `before`: the bindings of its address of record until now. */
export function reconnectionsOf(phone: NewBinding, before: readonly Binding[]): Reconnection[] {
  const to = flowOf(phone);
  const former = before.filter((each) => isSamePhone(each, phone)).map(flowOf);
  const changes = former
    .filter((from) => keyOf(from) !== keyOf(to) || from.via !== to.via)
    .filter((from) => (from.transport === 'UDP') === (to.transport === 'UDP'));
  // A call may outlast the binding of its phone. Over UDP, it knows the phone by its address.
  const isNew = to.transport === 'UDP' && former.length === 0;
  return (isNew ? [to] : changes).map((from) => ({ aor: phone.aor, from, to }));
}
