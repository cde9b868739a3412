// The call detail record (CDR): its fields, and the causes for which a call ends.

import { record, list, object, type ValueOf } from '../base/schema.ts';
import { anyText, choice, flag } from '../base/schema-value.ts';
import { count } from '../status/status-schema.ts';
import { DIAGNOSES, type Diagnosis } from './diagnoses.ts';

/** The causes for which a call ends, with their meaning. */
export const CDR_CAUSES = {
  bye: 'An endpoint hung up.',
  unreachable: 'An endpoint hung up, and the other one did not respond to the BYE.',
  left: 'An endpoint no longer knew the call (481). As a rule it had hung up, and its BYE was lost, for example with a pod.',
  lost: 'The call could not go on: an endpoint did not respond for a minute after a change of pods, or sent a malformed answer. `reason` says which.',
  session_expired: 'Nobody refreshed the session in time.',
  max_duration: 'The call reached `calls.maxDuration`, or the `maxDuration` of its route or hook.',
  no_media: 'Its media relay got no RTP for `calls.mediaTimeout`.',
  keep_alive: 'An endpoint no longer answered, or no longer knew the call.',
  server_lost: 'The server of the call was lost, or no longer knew the call, and `whenServerLost` ended it.',
  site_lost:
    'An endpoint was out of reach because its site was silent, and that lasted for two hours. No BYE was sent.',
  shutdown: 'The pod was stopping, and no other one could take the call.',
  hangup: 'Somebody ended the call with `rehome hangup`.',
  cancelled: 'The caller hung up before the call was answered.',
  rejected: 'The callee, or the proxy in front of it, did not accept the call.',
  unauthorized:
    'The target asked for credentials, and rejected the credentials that the pod sent. As a rule the password is wrong.',
  unanswered: 'No address of the target responded, or the call rang for too long.',
  refused:
    'The pod refused the call, for example because no route matches or a limit is reached. `rule` says which.',
} as const;

/** Why a call ended, in one word. */
export type CdrCause = keyof typeof CDR_CAUSES;

const causes = Object.keys(CDR_CAUSES) as CdrCause[];

const attempt = object({
  target: { schema: anyText, doc: 'Name of the target.' },
  address: { schema: anyText, doc: 'host:port to which the INVITE was sent.' },
  status: { schema: count, doc: 'Its final response; 408 after a timeout, and 503 if it was unreachable.' },
  cause: { schema: count, doc: 'The Q.850 cause in the Reason of that response; 0 if it had none.' },
  outcome: {
    schema: choice('answered', 'rejected', 'cancelled', 'timeout', 'unreachable', 'failover'),
    doc: 'How the attempt ended. failover: its pod died or stopped.',
  },
  start: { schema: anyText, doc: 'When the call began, or the attempt before ended.' },
  durationMs: { schema: count, doc: 'Milliseconds from then to its end or answer.' },
});

/** The schema of a call detail record (CDR). Each field is in every record. */
export const cdrSchema = object({
  cdr: {
    schema: anyText,
    doc: 'Identifies the call. If two records have the same value, keep the one with the higher `revision`, or else the first.',
  },
  revision: {
    schema: count,
    doc: 'Higher for a record that knows more about the call; see [revisions](#guessed-ends-and-revisions).',
  },
  cluster: { schema: anyText, doc: 'Name of the cluster.' },
  start: {
    schema: anyText,
    doc: 'When the INVITE arrived. All times are in UTC, in the format of RFC 3339.',
  },
  ring: { schema: anyText, doc: 'When the callee began to ring; empty if it did not.' },
  answer: { schema: anyText, doc: 'When the call was answered; empty if it was not.' },
  end: { schema: anyText, doc: 'When the call ended.' },
  durationMs: { schema: count, doc: 'Milliseconds from answer to end; 0 for an unanswered call.' },
  endGuessed: {
    schema: flag,
    doc: 'Whether the call may have ended earlier than `end`, unseen by this pod. `durationMs` is then at most `calls.maxDuration`.',
  },

  status: { schema: count, doc: 'Status code of the final response to the INVITE.' },
  statusLine: {
    schema: anyText,
    doc: 'That code with its reason phrase, in the words of the callee if the response came from there.',
  },
  calleeStatusLine: {
    schema: anyText,
    doc: 'The last final response of a target, as it was sent; empty if there was none. It differs if the caller got another one, as after a 503 or a rejected password.',
  },
  cause: { schema: choice(...causes), doc: 'Why the call ended; see [causes](#causes).' },
  rule: {
    schema: anyText,
    doc: 'The rule by which the pod refused the call or gave it up; see [rules](#rules-for-refusals). Empty if there is none.',
  },
  endedBy: {
    schema: choice('caller', 'callee', 'pod'),
    doc: 'Who ended the call.',
  },
  reason: {
    schema: anyText,
    doc: 'Reason header (RFC 3326) of the message that ended the call; empty if it had none.',
  },
  from: { schema: anyText, doc: 'From header of the INVITE, without its tag.' },
  to: { schema: anyText, doc: 'To header of the INVITE.' },
  requestUri: { schema: anyText, doc: 'Request-URI of the INVITE.' },
  calledNumber: {
    schema: anyText,
    doc: 'With `dialing`, the user in that Request-URI: in E.164 if it is a public number. Otherwise empty.',
  },
  callingNumber: {
    schema: anyText,
    doc: 'The same for P-Asserted-Identity, or for From if that has no public number.',
  },
  sentRequestUri: {
    schema: anyText,
    doc: 'Request-URI with which the INVITE was last sent, after rewriting and with secrets masked; empty if it was not sent.',
  },
  assertedIdentity: {
    schema: anyText,
    doc: 'P-Asserted-Identity of the caller, or else Remote-Party-ID. It is present even if the caller withholds the number.',
  },
  privacy: {
    schema: anyText,
    doc: 'Privacy header of the caller. If it contains `id`, `user` or `full`, do not show the identity to others.',
  },
  callId: { schema: anyText, doc: 'Call-ID of the caller.' },
  calleeCallId: {
    schema: anyText,
    doc: 'Call-ID towards the callee, or towards its first server. It differs with `topologyHiding.callId: mask`.',
  },
  transferOf: {
    schema: anyText,
    doc: 'For a leg that a transfer has dialled, `cdr` of the first call; otherwise empty. Both have the same `callId`.',
  },
  source: { schema: anyText, doc: 'host:port of the caller, as the pod saw it when the INVITE came.' },
  sourceTransport: { schema: anyText, doc: 'Transport of the caller: UDP, TCP, TLS, WS or WSS.' },
  destination: {
    schema: anyText,
    doc: 'host:port to which the INVITE was last sent; empty if it was not.',
  },
  destinationTransport: {
    schema: anyText,
    doc: 'Transport over which the INVITE was last sent; empty if it was not.',
  },
  listener: { schema: anyText, doc: 'Listener that received the INVITE: `from` of the route.' },
  target: {
    schema: anyText,
    doc: 'Target that got the call last: `to` of the route, one in its `overflow`, or one to which the call was redirected. For a call to the endpoint of another call, as in an attended transfer, the target of that endpoint, if it has one.',
  },
  chosenBy: {
    schema: anyText,
    doc: 'What chose that target, or refused or redirected the call: the route, and after a colon the row or answer that decided, if there was one. Empty for a call without a route.',
  },
  via: { schema: anyText, doc: 'Listener that sent the INVITE: `via` of the route.' },
  shard: { schema: anyText, doc: 'Shard of the call; empty if the pod refused it.' },
  pods: { schema: list(anyText), doc: 'The pods that acted for the call, the first one first.' },
  servers: {
    schema: list(anyText),
    doc: 'host:port of the servers that had the call, the first one first: several if one was replaced, and at most the first and the last 20. Empty unless a target has answered.',
  },
  callerMedia: {
    schema: anyText,
    doc: 'host:port at which the caller wanted its audio, from its last session description; empty if it gave none. A private address often explains a call without audio.',
  },
  calleeMedia: { schema: anyText, doc: 'The same for the callee.' },
  codec: {
    schema: anyText,
    doc: 'The first codec that the last offer and answer have in common, such as PCMA/8000; empty if there is none.',
  },
  mediaRelay: {
    schema: anyText,
    doc: 'host:port of the media relay that the call had last; empty if it had none.',
  },
  callerPackets: {
    schema: count,
    doc: 'RTP packets from the caller at that relay. If only one side has 0, the other one heard nothing. Both are also 0 if the relay has reported no counts.',
  },
  calleePackets: { schema: count, doc: 'RTP packets from the callee at that relay.' },
  mos: {
    schema: count,
    optional: true,
    doc: 'Mean opinion score of the worse direction, from 1 to 5, as the relay computes it from RTCP; absent if it could not, or 0 in CDRs of releases before 0.10.',
  },
  // New fields go last: the CSV of `rehome calls` has its columns in this order.
  lastAlive: {
    schema: anyText,
    doc: 'When an answered call was last known to be up: `end`, unless that is a guess. The time from `answer` until then is safe to bill.',
  },
  account: {
    schema: anyText,
    doc: 'The account whose password the caller has proven, or for a leg that a transfer has dialled, the account of the referrer; empty if there is none.',
  },
  attempts: {
    schema: list(attempt),
    doc: 'Each address that has got the INVITE, in order: at most 16, with the first 14 and the last two. Challenges that the pod has answered are left out.',
  },
  row: {
    schema: anyText,
    doc: 'file:line of the row of a number table that names `target`; empty if there is none.',
  },
  prefix: { schema: anyText, doc: 'The number or prefix in that row, such as `4915*`.' },
  rate: {
    schema: anyText,
    doc: 'The rate in that row, as a decimal number; empty if the row has none, or if the rates of its table are not read.',
  },
  headers: {
    schema: record(anyText),
    doc: 'The headers of the INVITE that `cdr.headers` names, as far as it had them.',
  },
  fields: { schema: record(anyText), doc: 'What the hook of the route has given as `fields`.' },
  sourceTarget: {
    schema: anyText,
    doc: 'Target from which the call has come; empty if the caller belongs to none.',
  },
  diagnosis: {
    schema: choice(...(Object.keys(DIAGNOSES) as Diagnosis[])),
    doc: 'How the call went; see [diagnoses](../reference/problems.md#diagnoses). Later releases may add values.',
  },
  suspect: {
    schema: anyText,
    doc: '`caller` or `callee`, whichever the diagnosis points to; empty if it points to neither or both.',
  },
});

/** A call detail record. */
export type Cdr = ValueOf<typeof cdrSchema>;
