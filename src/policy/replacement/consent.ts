import type { Editable } from '../../dialog/record/editable.ts';
import { replacementAt } from '../../dialog/record/either-leg.ts';
import type { Consent, DialogRecord, LegIndex, Replacement } from '../../dialog/record/record.ts';
import { flat, type SipMessage } from '../../sip/index.ts';

/** The header in which a server consents to its replacement, and in which the next one gets the key. */
export const STATE_HEADER = 'X-Rehome-State';
/** Longest key, in bytes. */
export const MAX_KEY_BYTES = 256;

/** Which calls may get another server: those with a key, or all whose server has not withdrawn its consent. */
export type ConsentRule = 'WithState' | 'All';

/** What a message of a server says about its consent; undefined if it says nothing. A key that is too long withdraws it. */
export function consentIn(message: SipMessage): Consent | undefined {
  const key = message.named(STATE_HEADER);
  if (key === undefined) return undefined;
  return { key: hasLongKey(message) ? '' : flat(key), cseq: message.isRequest ? message.cseq : 0 };
}

/** Stores the consent in an INFO, unless a later INFO has overtaken it. */
export function noteConsent(replacement: Editable<Replacement>, info: SipMessage): void {
  if (info.cseq >= (replacement.consent?.cseq ?? 0)) replacement.consent = consentIn(info);
}

/**
 * Whether an INFO with a server's state key must be refused for now, so that the server sends it again later. In an early dialog, the 2xx
 * would overwrite the key. While a replacement is being called, each new key would need another attempt, and a drain might never end.
 */
export function hasToWait(record: DialogRecord, leg: LegIndex, info: SipMessage): boolean {
  const replacement = replacementAt(record, leg);
  const key = consentIn(info)?.key;
  const isCalling = (replacement?.calling?.cancel ?? '') !== '';
  return record.state === 'early' || (isCalling && key !== '' && key !== replacement?.consent?.key);
}

export function hasLongKey(message: SipMessage): boolean {
  return (message.named(STATE_HEADER) ?? '').length > MAX_KEY_BYTES;
}

/** Whether the server of a call allows that another one is called in its place. */
export function hasConsent(replacement: Replacement | undefined, rule: ConsentRule): boolean {
  const consent = replacement?.consent;
  return consent ? consent.key !== '' : rule === 'All';
}

/** Takes back the consent in a copy that may be outdated: its server may have withdrawn it since. */
export function dropStaleConsent(replacement: Editable<Replacement>): void {
  if (replacement.consent) replacement.consent = { ...replacement.consent, key: '' };
}
