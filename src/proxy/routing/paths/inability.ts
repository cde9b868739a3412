import { podNameOf } from '../../../schema/base/member-id.ts';
import type { Dependency } from '../../cluster/pod-message.ts';

const VERBS = {
  peer: 'reach server',
  name: 'resolve',
  relay: 'reach media relay',
  hook: 'reach hook',
  contact: 'reach',
};

/** What a pod cannot do because of a broken path, as in "it cannot ...". */
export function inabilityOf({ kind, name }: Dependency): string {
  return kind === 'pod' ? `hear pod ${podNameOf(name)}` : `${VERBS[kind]} ${name}`;
}
