import type { CalleeStart } from '../../dialog/record/call-start.ts';
import { forkOf } from '../../dialog/record/early-dialogs.ts';
import { bareLeg, replacementOf, rewritesTo } from '../../dialog/record/either-leg.ts';
import { emptyLeg } from '../../dialog/record/empty-record.ts';
import { takeCSeq } from '../../dialog/messages/epoch-cseq.ts';
import { withTokenOf, type Hop } from '../../dialog/addresses/hop.ts';
import { buildLegRequest } from '../../dialog/messages/local-request.ts';
import { noteCapabilities } from '../../dialog/record/peer-capabilities.ts';
import {
  otherLeg,
  type DialogRecord,
  type EditableLeg,
  type EditableRecord,
  type Leg,
  type LegIndex,
  type ReplacementCause,
} from '../../dialog/record/record.ts';
import { noteOwnRefresh } from '../../dialog/session-timer.ts';
import { SECRET_DIGITS } from '../../dialog/addresses/token.ts';
import { hideIdentities } from '../../dialog/privacy/withheld-identity.ts';
import {
  H,
  MessageEdit,
  parseDeltaSeconds,
  parseMessage,
  SipMessage,
  type HeaderLine,
} from '../../sip/index.ts';
import { STATE_HEADER } from './consent.ts';

/** Extensions that need requests before the 2xx, which only the caller could send. */
const EARLY_EXTENSIONS: ReadonlySet<string> = new Set(['100rel', 'precondition', 'early-session']);

/** The call to one new server. */
export interface Invitation {
  /** The leg that the server is to get. */
  readonly leg: LegIndex;
  /** The call as it would be with that server as its callee. The real record stays as it is until the server has answered. */
  readonly draft: EditableRecord;
  readonly offer: string;
  /** The offer that is sent instead of `offer` if the call gets another media relay along with the new server. */
  readonly relayedOffer?: string | undefined;
  /** The key that the server is told, '' for none. */
  readonly key: string;
  /** What the server is told of the call. */
  readonly headers: readonly (readonly [name: string, value: string])[];
  /** Min-SE that the server has required, 0 for none. */
  minSeconds: number;
  /** Authorization header fields, after a challenge. */
  credentials: readonly HeaderLine[];
}

/** Input for an invitation. */
export interface InvitationStart {
  leg: LegIndex;
  readonly server: CalleeStart;
  readonly cause: ReplacementCause;
  readonly offer: string;
  readonly relayedOffer?: string | undefined;
  readonly pod: string;
  readonly nowMs: number;
  /** Returns so many random hex digits. */
  readonly hex: (digits: number) => string;
}

/** Begins the next attempt of a call. It has a new Call-ID, tag and token, so that nothing of the old dialog fits it. */
export function newInvitation(record: EditableRecord, start: InvitationStart): Invitation {
  const { cause, hex, leg, nowMs, offer } = start;
  const replacement = replacementOf(record, leg);
  const [caller, old] = [record.legs[otherLeg(leg)], record.legs[leg]];
  const key = replacement.consent?.key ?? '';
  replacement.attempts++;
  if (leg === 0) replacement.first ??= bareLeg(old);
  replacement.firstCallId ||= old.callId;
  const headers: [string, string][] = [
    ['X-Rehome-Call-ID', replacement.firstCallId],
    ['X-Rehome-Elapsed', String(Math.max(0, Math.floor((nowMs - record.answeredMs) / 1_000)))],
    ['X-Rehome-Attempt', String(replacement.attempts)],
    ['X-Rehome-Cause', cause],
  ];
  if (key !== '') headers.unshift([STATE_HEADER, key]);
  const supported = caller.supported
    .split(',')
    .map((tag) => tag.trim())
    .filter((tag) => !EARLY_EXTENSIONS.has(tag.toLowerCase()))
    .join(', ');
  const shownCaller = { ...caller, secret: hex(SECRET_DIGITS), supported };
  const draft: EditableRecord = {
    ...record,
    legs: [shownCaller, newLeg(record, start)],
    open: [],
    replacement,
    rewrites: rewritesTo(record, leg),
    target: old.target,
  };
  return {
    leg,
    draft,
    offer,
    relayedOffer: start.relayedOffer,
    key,
    headers,
    minSeconds: 0,
    credentials: [],
  };
}

/** The leg for a new server. It keeps the old leg's secret, since the other endpoint may never get a new token. */
function newLeg({ epoch, legs }: DialogRecord, start: InvitationStart): EditableLeg {
  const { hex, nowMs, pod, server } = start;
  const old = legs[start.leg];
  const leg = Object.assign(emptyLeg(), {
    callId: hex(32),
    local: old.local,
    localTag: hex(16),
    remote: old.remote,
    remoteTarget: server.requestUri,
    routeSet: server.routeSet ?? [],
    listener: server.listener,
    transport: server.transport,
    peer: server.peer,
    target: server.target ?? '',
    server: server.peer,
    serverName: server.serverName ?? '',
    site: server.site ?? '',
    secret: old.secret,
    contactUser: old.contactUser,
    stableContact: old.stableContact,
    listenerContact: old.listenerContact,
    localCSeqEpoch: epoch,
    session: old.session,
    firstOnly: old.firstOnly && { keys: [] },
    home: { pod, epoch },
  } satisfies Partial<Leg>);
  leg.rehomeResult = { ...leg.rehomeResult, sinceMs: nowMs };
  return leg;
}

/** Writes the INVITE, with the next CSeq number. The rules of the target apply to the caller's headers, but not to the pod's own. */
export function writeInvite(invitation: Invitation, hop: Hop): SipMessage | undefined {
  const { credentials, draft, headers, minSeconds, offer, relayedOffer: sdp = offer } = invitation;
  const kept = (draft.replacement?.keptHeaders ?? []).map(({ name, value }): HeaderLine => [name, value]);
  const extraHeaders = [...kept, ...credentials];
  if (minSeconds > 0) extraHeaders.push([H.MinSE, String(minSeconds)]);
  const cseq = takeCSeq(draft.legs[1], draft.epoch);
  const request = parseMessage(buildLegRequest(draft, 1, { method: 'INVITE', hop, cseq, sdp, extraHeaders }));
  if (!(request instanceof SipMessage)) return undefined;
  const edit = new MessageEdit(request);
  hideIdentities(edit, request, hop);
  for (const [name, value] of headers) edit.setNamed(name, value);
  const invite = parseMessage(withTokenOf(edit.toString(), draft, draft.id, invitation.leg));
  return invite instanceof SipMessage ? invite : undefined;
}

/** Takes the longer session interval that a 422 requires (RFC 4028 §7.3); false if the INVITE is not worth another try. */
export function raiseInterval(invitation: Invitation, response: SipMessage): boolean {
  const least = parseDeltaSeconds(response.get(H.MinSE) ?? '') ?? 0;
  const [, leg] = invitation.draft.legs;
  const { session } = leg;
  if (response.status !== 422 || least === 0 || invitation.minSeconds > 0 || !session) return false;
  invitation.minSeconds = least;
  leg.session = { ...session, intervalSeconds: Math.max(session.intervalSeconds, least) };
  return true;
}

/** The ACK of the 2xx, with the credentials of the INVITE (RFC 3261 §13.2.2.4). */
export function writeAck(answered: EditableRecord, credentials: readonly HeaderLine[], hop: Hop): string {
  const cseq = answered.legs[1].localCSeq;
  return buildLegRequest(answered, 1, { method: 'ACK', hop, cseq, extraHeaders: credentials });
}

/** The call with the dialog that the 2xx of the new server creates. */
export function answeredDraft(draft: EditableRecord, success: SipMessage, nowMs: number): EditableRecord {
  const answered = forkOf(draft, success);
  const [, leg] = answered.legs;
  noteCapabilities(leg, success);
  leg.session = undefined;
  noteOwnRefresh(leg, success, nowMs);
  return answered;
}
