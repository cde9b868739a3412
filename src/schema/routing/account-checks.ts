import type { DocumentPosition } from '../base/document-position.ts';
import type { DraftRouting, DraftTarget } from './routing-draft.ts';

/** The settings of a target that are about servers with an address. */
const FOR_SERVERS = ['mediaRelays', 'probe', 'register', 'service', 'tls'] as const;

function serverFieldsOf(target: DraftTarget): string[] {
  const others = FOR_SERVERS.filter((field) => target[field] !== undefined);
  return target.addresses?.length ? ['addresses', ...others] : others;
}

/** Reports targets and routes that name accounts where there can be none. */
export function checkAccounts({ listeners, routes, targets }: DraftRouting, root: DocumentPosition): void {
  const all = [...root.key('listeners').each(listeners)];
  const without = all.filter(
    ([{ accounts }, at]) => accounts === undefined && !at.key('accounts').hasProblem(),
  );
  for (const [target, at] of root.key('targets').each(targets)) {
    if (target.account === undefined) continue;
    for (const field of serverFieldsOf(target))
      at.key(field).conflict('cannot be combined with account: remove one of them');
    if (all.length > 0 && without.length === all.length)
      at.key('account').conflict('needs a listener with accounts');
  }
  for (const [{ from, match }, at] of root.key('routes').each(routes))
    if (match?.account !== undefined && without.some(([{ name }]) => name === from))
      at.key('match.account').conflict(`never matches: listener ${from ?? ''} has no accounts`);
}
