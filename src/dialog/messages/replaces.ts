import { formatReplaces, parseReplaces, type Replaces } from '../../sip/index.ts';
import { otherLeg, type DialogRecord, type Leg, type LegIndex } from '../record/record.ts';

/** The endpoint whose dialog is to be replaced, and the Replaces value (RFC 3891) as that endpoint knows the dialog. */
export interface ReplacedDialog {
  leg: LegIndex;
  value: string;
}

/**
 * Finds the dialog that a Replaces value names, as either of its endpoints knows it: as the recipient, or as the other one,
 * which refers someone to the recipient. Undefined when it names another call.
 */
export function findReplaced(value: string, { legs }: DialogRecord): ReplacedDialog | undefined {
  const replaces = parseReplaces(value);
  if (replaces === undefined) return undefined;
  for (const leg of [0, 1] as const) {
    const recipient = legs[leg];
    if (isNamedToRecipient(replaces, recipient)) return { leg, value };
    if (isNamedByOther(replaces, legs[otherLeg(leg)])) {
      const { callId, remoteTag: toTag, localTag: fromTag } = recipient;
      return { leg, value: formatReplaces({ ...replaces, callId, toTag, fromTag }) };
    }
  }
  return undefined;
}

function isNamedToRecipient({ callId, toTag, fromTag }: Replaces, leg: Leg): boolean {
  return callId === leg.callId && toTag === leg.remoteTag && fromTag === leg.localTag;
}

/** Whether Replaces names the dialog as the referring endpoint knows it. Its to-tag is then the pod's tag on that leg. */
function isNamedByOther({ callId, toTag, fromTag }: Replaces, leg: Leg): boolean {
  return callId === leg.callId && toTag === leg.localTag && fromTag === leg.remoteTag;
}
