import type { DocumentPosition } from '../base/document-position.ts';
import { list, MAX_ENTRIES } from '../base/schema.ts';
import { host, network, withoutRule } from '../base/schema-value.ts';
import { openEntryIn } from './open-listeners.ts';
import type { DraftTarget } from './routing-draft.ts';

const MAX_NETWORKS = 1024;

/** The fields of a target that say which calls are its own. */
export const sourceSettings = {
  sources: {
    schema: list(withoutRule(network), { minItems: 1, maxItems: MAX_NETWORKS }),
    doc: 'Networks and addresses from which the target calls, besides its `addresses`. These calls get its `tls`, `contact`, `dialing` and `transfers`, and count towards its `maxCalls`. In its own calls, its credentials are used only if both the caller and the next hop are in `addresses`. A listener without `sources` admits these networks if routes lead to the target via that listener, and none from it.',
    optional: true,
  },
  calledDomains: {
    schema: list(withoutRule(host), { minItems: 1, maxItems: MAX_ENTRIES }),
    doc: 'Hosts in the Request-URI of calls from the target. A call with another host does not belong to the target, so that several tenants can share addresses and `sources`. Default: any host, but of several such targets, the one whose `contact` has the host is chosen.',
    optional: true,
  },
} as const;

/** Reports sources that would make everybody a target, or that belong to a target which never calls by its address. */
export function checkSources(target: DraftTarget, at: DocumentPosition): void {
  for (const [entry, position] of at.key('sources').each(target.sources))
    if (openEntryIn([entry]) !== undefined)
      position.problem('CONFIG_VALUE', 'stands for everybody: list the networks that the peer has published');
  for (const field of ['sources', 'calledDomains'] as const) {
    if (target[field] === undefined) continue;
    if (target.mediaRelays !== undefined) at.key(field).conflict('is not for media relays');
    else if (target.account !== undefined)
      at.key(field).conflict('cannot be combined with account: remove one of them');
  }
}
