import { firstCallerOf, replacementAt } from '../../dialog/record/either-leg.ts';
import { isOwnHeader } from '../../dialog/messages/own-headers.ts';
import type { DialogRecord, LegIndex } from '../../dialog/record/record.ts';
import { rewriteOwnRequest, type Rewrite } from '../../dialog/rewriting/rewrite.ts';
import type { KeptHeader, Transfer } from '../../dialog/record/transfer-record.ts';
import { isWithholding } from '../../dialog/privacy/withheld-identity.ts';
import {
  parseMessage,
  parseUri,
  SipMessage,
  uriFields,
  uriOf,
  withUser,
  type HeaderLine,
  type SipUri,
} from '../../sip/index.ts';
import { keptHeadersOf } from './kept-headers.ts';

/* The context that the new party of a transfer gets. */

const USER_TO_USER = ['User-to-User'];
const OF_REFER = ['Diversion', ...USER_TO_USER, 'X-*'];
/**
 * The header fields that are taken from the URI in Refer-To. Others could forge an identity or a route (RFC 3261
 * §19.1.5).
 */
const OF_REFER_TO = /^(?:diversion|replaces|subject|user-to-user|x-[\w-]+)$/i;

/**
 * Maps each INVITE of a transfer to the number from `noteFirstCalled`. It is not kept in a header, which could be
 * forged.
 */
const firstCalled = new WeakMap<SipMessage, SipUri | undefined>();

/** The headers of a REFER that are for the new party. */
export function contextIn(refer: SipMessage): KeptHeader[] {
  return keptHeadersOf(refer, OF_REFER);
}

/** The User-to-User of a caller, unless the rules for its server remove or replace that. */
export function userToUserIn(invite: SipMessage, rewrites: readonly Rewrite[]): KeptHeader[] {
  const given = keptHeadersOf(invite, USER_TO_USER);
  const sent = given.length > 0 && parseMessage(rewriteOwnRequest(invite.text, rewrites));
  const shown = sent instanceof SipMessage ? keptHeadersOf(sent, USER_TO_USER) : [];
  return given.filter(({ value }) => shown.some((each) => each.value === value));
}

/**
 * The headers that the new party gets. For each name, Refer-To wins over the REFER, and the REFER over the caller's
 * INVITE, because a gateway discards a second User-to-User (RFC 7434 §7).
 */
export function contextOf(record: DialogRecord, { headers = [], leg, referTo }: Transfer): HeaderLine[] {
  const lines = uriFields(referTo).filter(([name]) => OF_REFER_TO.test(name) && !isOwnHeader(name));
  for (const kept of [headers, replacementAt(record, leg)?.userToUser ?? []]) {
    const named = new Set(lines.map(([name]) => name.toLowerCase()));
    for (const { name, value } of kept) if (!named.has(name.toLowerCase())) lines.push([name, value]);
  }
  return lines;
}

/** Notes the number under which the remaining party knows the call: the one that it has dialled, or that has called it. */
export function noteFirstCalled(invite: SipMessage, record: DialogRecord, referrer: LegIndex): void {
  const { local, privacy, remote } = firstCallerOf(record);
  const given = referrer === 0 ? uriOf(remote) : record.requestUri || uriOf(local);
  const number = (referrer === 0 ? record.numbers?.calling : record.numbers?.called) ?? '';
  const uri = parseUri(number.startsWith('+') ? withUser(given, number) : given);
  firstCalled.set(invite, referrer === 0 && isWithholding(privacy) ? undefined : uri);
}

/** Whether the pod has written this INVITE for a transfer. */
export function isReferred(request: SipMessage): boolean {
  return firstCalled.has(request);
}

/** The number that `noteFirstCalled` has noted; undefined unless the request is the INVITE of a transfer. */
export function firstCalledOf(request: SipMessage): SipUri | undefined {
  return firstCalled.get(request);
}
