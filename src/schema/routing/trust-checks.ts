import type { DocumentPosition } from '../base/document-position.ts';
import { withTrust } from './open-listeners.ts';
import type { DraftRouting } from './routing-draft.ts';

/** Reports the conditions of routes that ask for something which their untrusted listener removes. */
export function checkTrustedConditions(
  { listeners = [], routes, topologyHiding }: DraftRouting,
  document: DocumentPosition,
): void {
  const untrusted = listeners.filter((each) => each && !withTrust(each).trusted).map((each) => each?.name);
  for (const [{ from, match = {} }, at] of document.key('routes').each(routes)) {
    if (from === undefined || !untrusted.includes(from)) continue;
    const why = `can never match, because listener ${from} is untrusted: set trusted: true there, or remove the condition`;
    if (match.assertedIdentity !== undefined) at.key('match.assertedIdentity').conflict(why);
    for (const name of Object.keys(match.headers ?? {}))
      if (topologyHiding?.untrustedHeaders?.some((pattern = '') => removes(pattern, name)))
        at.key('match.headers')
          .key(name)
          .conflict(`${why}, or take the header out of topologyHiding.untrustedHeaders`);
  }
}

/** Of the headers that a wildcard takes, only the private ones count, since those that SIP needs are never removed. */
function removes(pattern: string, header: string): boolean {
  const [given, name] = [pattern.toLowerCase(), header.toLowerCase()];
  return given.endsWith('*') ? /^[px]-/.test(name) && name.startsWith(given.slice(0, -1)) : given === name;
}
