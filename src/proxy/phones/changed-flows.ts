import { keyOf, type Reconnection } from '../cluster/reconnections.ts';
import { isSamePhone, type Binding, type NewBinding } from './binding.ts';

/** How a phone that a registrar has accepted has changed its connection. `before`: the bindings of its address of record until now. */
export function reconnectionsOf(phone: NewBinding, before: readonly Binding[]): Reconnection[] {
  const to = { ...phone.flow, via: phone.pod };
  return before
    .filter((each) => isSamePhone(each, phone))
    .map((each) => ({ ...each.flow, via: each.pod }))
    .filter((from) => keyOf(from) !== keyOf(to) || from.via !== to.via)
    .filter((from) => (from.transport === 'UDP') === (to.transport === 'UDP'))
    .map((from) => ({ aor: phone.aor, from, to }));
}
