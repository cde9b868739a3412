import { flat } from '../../common/flat.ts';
import { formatHostPort } from '../../common/host-port.ts';
import type { Rewritten } from '../../dialog/rewriting/address-rewrite.ts';
import type { Editable } from '../../dialog/record/editable.ts';
import { firstCallerOf, replacementAt, rewritesTo } from '../../dialog/record/either-leg.ts';
import { WITHHELD_USER } from '../../dialog/addresses/hop.ts';
import { removes, valueSetBy } from '../../dialog/privacy/lasting-privacy.ts';
import { otherLeg, type DialogRecord, type LegIndex } from '../../dialog/record/record.ts';
import { rewriteAddress } from '../../dialog/rewriting/rewrite.ts';
import type { Transfer } from '../../dialog/record/transfer-record.ts';
import { isWithholding, withholdsByRule } from '../../dialog/privacy/withheld-identity.ts';
import {
  asRequestUri,
  buildRequest,
  buildResponse,
  H,
  MAGIC_COOKIE,
  MessageEdit,
  parseDeltaSeconds,
  parseMessage,
  parseUri,
  SipMessage,
  splitList,
  uriFields,
  uriHeader,
  uriOf,
  uriParam,
  validateRequest,
  withoutParam,
  withTag,
  type HeaderId,
  type HeaderLine,
} from '../../sip/index.ts';
import { contextIn, contextOf, noteFirstCalled } from './referred-headers.ts';

/** Longest Refer-To and Referred-By together, in bytes. */
const MAX_BYTES = 2_048;

const PRINTABLE = /^[\t\x20-\x7e\x80-\xff]*$/;

/** The transfer that a REFER asks for, or the status that refuses it (RFC 3515 §2.4.2). */
export function transferIn(refer: SipMessage, leg: LegIndex): Editable<Transfer> | number {
  const [given, second] = refer.list(H.ReferTo);
  const referredBy = refer.get(H.ReferredBy) ?? '';
  if (given === undefined || second !== undefined || given.length + referredBy.length > MAX_BYTES) return 400;
  const referTo = uriOf(given);
  const isUnreported = /^false\b/i.test(refer.named('Refer-Sub') ?? '');
  return (
    refusalOfUri(referTo) ?? {
      leg,
      callId: flat(refer.callId),
      cseq: refer.cseq,
      referTo: flat(referTo),
      // The body that `cid` names is not passed on (RFC 3892 §2.2).
      referredBy: flat(withoutParam(referredBy, 'cid')),
      headers: contextIn(refer),
      acceptance: flat(buildResponse(refer, 202, { headers: isUnreported ? [['Refer-Sub', 'false']] : [] })),
      isUnreported,
      hasLeft: false,
      dialling: undefined,
      status: 0,
    }
  );
}

function refusalOfUri(uri: string): number | undefined {
  if (!/^(?:sips?|tel):/i.test(uri)) return 416;
  if (!parseUri(asRequestUri(uri)) || !uriFields(uri).every(([, value]) => PRINTABLE.test(value))) return 400;
  if (uriHeader(uri, 'expires') !== undefined && ringLimitIn(uri) === undefined) return 400;
  return (uriParam(uri, 'method') ?? 'INVITE') === 'INVITE' ? undefined : 501;
}

/** For how long the referrer lets the new party ring, in ms (RFC 3261 §13.2.1); undefined if the URI of its Refer-To does not say. */
export function ringLimitIn(referTo: string): number | undefined {
  const seconds = parseDeltaSeconds(uriHeader(referTo, 'expires') ?? '') ?? 0;
  return seconds > 0 ? seconds * 1_000 : undefined;
}

/**
 * Builds the INVITE by which a transfer is routed. It looks as if the referrer called the new party in the name of the
 * remaining party, with the identity that the referrer has been shown.
 */
export function referredInvite(
  record: DialogRecord,
  transfer: Transfer,
  { offer, tag }: { offer: string; tag: string },
): SipMessage | undefined {
  const { leg, referredBy, referTo } = transfer;
  const { local, peer, transport } = record.legs[leg];
  const { allow } = record.legs[otherLeg(leg)];
  const uri = asRequestUri(referTo);
  const source = formatHostPort(peer.address, peer.port);
  const optional: HeaderLine[] = [
    [H.Allow, allow],
    [H.ReferredBy, referredBy],
    // Replaces is required, because a party that ignored the header would ring a second time.
    [H.Require, uriHeader(referTo, 'replaces') === undefined ? '' : 'replaces'],
    ...identityOf(record, leg),
    ...contextOf(record, transfer),
  ];
  const headers: HeaderLine[] = [
    [H.Via, `SIP/2.0/${transport} ${source};branch=${MAGIC_COOKIE}${tag}`],
    [H.From, withTag(local, tag)],
    [H.To, `<${uri}>`],
    [H.CallId, firstCallerOf(record).callId],
    [H.CSeq, '1 INVITE'],
    [H.Contact, `<sip:${source}>`],
    ...optional.filter(([, value]) => value !== ''),
  ];
  const invite = parseMessage(
    buildRequest({ method: 'INVITE', uri, headers, body: { type: 'application/sdp', text: offer } }),
  );
  if (!(invite instanceof SipMessage) || !validateRequest(invite, { extensions: ['replaces'] }).ok)
    return undefined;
  noteFirstCalled(invite, record, leg);
  return invite;
}

/** Turns a request into an INVITE to `uri`, so that the routes can be applied to it. */
export function inviteFor(request: SipMessage, uri: string): SipMessage | undefined {
  const edit = new MessageEdit(request).requestLine('INVITE', asRequestUri(uri)).set(H.CSeq, '1 INVITE');
  edit.set(H.To, `<${asRequestUri(uri)}>`);
  const replaces = uriHeader(uri, 'replaces');
  if (replaces !== undefined) edit.set(H.Replaces, replaces);
  const invite = parseMessage(edit.toString());
  return invite instanceof SipMessage ? invite : undefined;
}

/** The identity of the remaining party after the rules for the referrer. */
function identityOf(record: DialogRecord, leg: LegIndex): HeaderLine[] {
  const remaining = record.legs[otherLeg(leg)];
  const rewrites = rewritesTo(record, leg);
  const shown = (header: HeaderId, values: string, which: Rewritten): HeaderLine => {
    const kept = values === '' || removes(rewrites, header) ? [] : splitList(values);
    const rewritten = kept.map((value) => rewriteAddress(value, rewrites, which)).join(', ');
    return [header, valueSetBy(rewrites, header) ?? rewritten];
  };
  const privacy = valueSetBy(rewrites, H.Privacy) ?? remaining.privacy;
  const wasWithheld =
    replacementAt(record, leg)?.isOtherWithheld === true ||
    record.legs[leg].contactUser === WITHHELD_USER ||
    isWithholding(remaining.privacy) ||
    withholdsByRule(rewrites);
  return [
    shown(H.PAssertedIdentity, remaining.assertedIdentity, 'assertedIdentity'),
    shown(H.RemotePartyId, remaining.remotePartyId, 'remoteParty'),
    [H.Privacy, wasWithheld && !isWithholding(privacy) ? 'id' : privacy],
  ];
}
