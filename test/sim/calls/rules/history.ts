import { GAVE_UP, NEW_SESSION, REQUEST_ID } from '../endpoints/phone-dialog.ts';
import { EXPIRED } from '../endpoints/session-timer.ts';
import type { SipText } from '../endpoints/sip-text.ts';
import { TRANSFER } from '../servers/referral.ts';

/** Marks the INVITE to a server that is to replace another one. */
export const ATTEMPT = 'X-Rehome-Attempt';

export const TRANSACTION_MS = 32_000;

/** A message that an endpoint has sent or received. */
export interface WireEntry {
  readonly atMs: number;
  readonly isSent: boolean;
  /** host:port of the endpoint, and of the pod. */
  readonly endpoint: string;
  readonly pod: string;
  readonly message: SipText;
}

/** The fields of a CDR that are judged. */
export interface CdrSummary {
  readonly cdr: string;
  readonly revision: number;
  readonly endGuessed: boolean;
  readonly callId: string;
  readonly calleeCallId: string;
  readonly transferOf?: string;
  readonly status: number;
  readonly cause: string;
  readonly rule: string;
  readonly endedBy: string;
  readonly start: string;
  readonly answer: string;
  readonly end: string;
  readonly lastAlive: string;
  readonly durationMs: number;
  readonly pods: readonly string[];
  readonly servers: readonly string[];
}

/** What a look into the pods has shown about a call; '' if it names none. */
export interface Remark {
  readonly call: string;
  readonly text: string;
}

/** What the judge is told of a run. The faults of pods and links are not among it. */
export interface Observations {
  readonly wire: readonly WireEntry[];
  readonly cdrs: readonly CdrSummary[];
  /** The messages in the order in which they reached and left the sockets of the pods. */
  readonly tap: readonly WireEntry[];
  /** The datagrams that the network has dropped by chance. No pod can know of them. */
  readonly unlucky?: ReadonlySet<WireEntry>;
  /** The 481s that left a pod while a living one had the call, or a copy of it. */
  readonly denials?: readonly WireEntry[];
  /** Messages to a private address of another site. */
  readonly strays: readonly WireEntry[];
  /** The endpoints of accounts that take part in no call. */
  readonly sitePods?: readonly string[];
  /** The servers behind each address of a farm. */
  readonly farms?: ReadonlyMap<string, readonly string[]> | undefined;
  /** The time of day at which the clock of the wire showed 0. */
  readonly epochMs: number;
  /** What the rules of the route make of a caller's P-Asserted-Identity. */
  readonly identity?: string;
  /** The servers with `offers: FirstOnly`. */
  readonly firstOnly?: readonly string[];
  /** Those of the route. */
  readonly timeouts?: { readonly ringingMs: number; readonly answerMs: number };
  /** When the processes of each server have died. */
  readonly deathsMs: ReadonlyMap<string, readonly number[]>;
  /** When a person has asked the pods to end each of these calls. */
  readonly orderedMs?: ReadonlyMap<string, number>;
  /** When all had healed and come to rest. */
  readonly calmMs: number;
  /** The media addresses of the relays that had sessions then, and the calls that were not at their owner. */
  readonly relays: readonly string[];
  readonly away: readonly Remark[];
  /** What the pods had in the end. */
  readonly leftovers: readonly Remark[];
  /** What calls have waited for beyond its deadline. */
  readonly overdue: readonly Remark[];
}

/** The message that shows a breach of a rule, and what is wrong with it. */
export type Finding = readonly [entry: WireEntry, text: string];

/** All messages and CDRs of one call, or the REGISTERs of one account. */
export class History {
  readonly call: string;
  readonly seen: Observations;
  readonly entries: readonly WireEntry[];
  readonly sent: readonly WireEntry[];
  readonly received: readonly WireEntry[];
  readonly tap: readonly WireEntry[];
  /** As a receiver keeps them. */
  readonly cdrs: readonly CdrSummary[];
  /** The caller's INVITEs, of which all but the last were challenged. */
  readonly invites: readonly WireEntry[];
  /** The last one, its first final response, and the same if that is a 2xx. */
  readonly invite: WireEntry | undefined;
  readonly outcome: WireEntry | undefined;
  readonly answer: WireEntry | undefined;
  /** The INVITEs that have reached a callee for the caller's last one, and those for a replacement or a transfer. */
  readonly rings: readonly WireEntry[];
  readonly attempts: readonly WireEntry[];
  /** The 2xx with which callees have begun dialogs. */
  readonly legs: readonly WireEntry[];
  /** Of these, the one that has reached the caller, and then those of new servers. */
  readonly partners: readonly WireEntry[];
  /** The BYEs with which those who talk have hung up. */
  readonly hangUps: readonly WireEntry[];

  constructor(call: string, seen: Observations) {
    const isOwn = ({ message }: WireEntry): boolean => message.call === call;
    this.call = call;
    this.seen = seen;
    this.entries = seen.wire.filter(isOwn);
    this.sent = this.entries.filter(({ isSent }) => isSent);
    this.received = this.entries.filter(({ isSent }) => !isSent);
    this.tap = seen.tap.filter(isOwn);
    this.cdrs = latestOf(seen.cdrs.filter(({ callId, transferOf }) => callId === call && !transferOf));
    this.invites = once(this.sent.filter(isNewCall));
    this.invite = this.invites.at(-1);
    this.outcome = this.invite && this.#outcomeOf(this.invite);
    this.answer = this.outcome?.message.isSuccess ? this.outcome : undefined;
    const invited = once(this.received.filter(isNewCall));
    this.attempts = invited.filter(({ message }) => message.get(ATTEMPT) + message.get(TRANSFER) !== '');
    this.rings = invited.filter((ring) => !this.attempts.includes(ring) && idOf(ring) === idOf(this.invite));
    this.legs = [
      ...this.#answersTo(invited),
      ...once(this.sent.filter(({ message }) => message.get(NEW_SESSION) !== '')),
    ];
    const calleeTag = /^o=(\S+)/m.exec(this.answer?.message.body ?? '')?.[1];
    this.partners = [
      ...this.legs.filter(({ message }) => message.toTag === calleeTag),
      ...this.#answersTo(this.attempts),
    ];
    this.hangUps = once(this.sent.filter((entry) => isRequest(entry, 'BYE'))).filter(
      (bye) => this.isInCall(bye) && !this.#hasHandedOn(bye) && !this.#isReplaced(bye),
    );
  }

  /** Whether a server has placed the call, so that new servers and parties take the caller's side. */
  get isOutbound(): boolean {
    return this.invite?.message.requestUri.endsWith('@carrier.test') === true;
  }

  /** The 2xx of the dialog that is never replaced. */
  get staying(): WireEntry | undefined {
    return this.ends[Number(this.isOutbound)];
  }

  /** Those of the dialogs on the other side. */
  get changing(): WireEntry[] {
    return this.ends.filter((end) => end !== this.staying);
  }

  /** The REFERs for the pods. */
  get referrals(): WireEntry[] {
    return once(this.sent.filter(isReferral));
  }

  /** The INVITEs that a REFER has caused. */
  dialledFor({ message }: WireEntry): WireEntry[] {
    const name = /=([^&>]+)/.exec(message.get('Refer-To'))?.[1];
    return this.attempts.filter((each) => each.message.get(TRANSFER) === name);
  }

  /** The statuses in the last NOTIFYs about a REFER. Those about the first one in a dialog need no `id` (RFC 3515 §2.4.6). */
  resultsOf(refer: WireEntry): number[] {
    const first = this.sent.find((each) => isRequest(each, 'REFER') && isSameDialog(each, refer));
    const events = [
      `refer;id=${refer.message.cseq}`,
      ...(first?.message.cseq === refer.message.cseq ? ['refer'] : []),
    ];
    return this.received
      .filter(
        (each) =>
          isSameDialog(each, refer) &&
          events.includes(each.message.get('Event')) &&
          each.message.get('Subscription-State').startsWith('terminated'),
      )
      .map(({ message }) => Number(message.body.split(' ')[1]));
  }

  /** A server whose BYE is lost seems to have restarted, and may be replaced. */
  #isReplaced(bye: WireEntry): boolean {
    const isLost = !finalTo(bye, this.received)?.message.isSuccess;
    const isLater = ({ atMs, message }: WireEntry): boolean => atMs > bye.atMs && message.get(ATTEMPT) !== '';
    return (
      isLost &&
      this.isCaller(bye) === this.isOutbound &&
      this.#answersTo(this.attempts.filter(isLater)).length > 0
    );
  }

  #hasLostByeAt(atMs: number): boolean {
    return this.sent.some(
      (entry) =>
        entry.atMs <= atMs && isRequest(entry, 'BYE') && this.isInCall(entry) && this.#isReplaced(entry),
    );
  }

  /** Whether a BYE is that of a referrer whose transfer succeeds. */
  #hasHandedOn(bye: WireEntry): boolean {
    return this.referrals.some((refer) => isSameDialog(refer, bye) && this.resultsOf(refer).includes(200));
  }

  /** The 2xx that have begun the dialogs in which caller and callee talk. */
  get ends(): WireEntry[] {
    return this.answer ? [this.answer, ...this.partners] : [];
  }

  isInCall(entry: WireEntry): boolean {
    return this.ends.some((end) => isSameDialog(end, entry));
  }

  /** Whether this is a message of a server that takes only its first offer. */
  isOfAgent({ endpoint }: WireEntry): boolean {
    return this.seen.firstOnly?.includes(endpoint) === true;
  }

  isCaller({ endpoint }: WireEntry): boolean {
    return this.isOutbound && this.staying
      ? endpoint !== this.staying.endpoint
      : endpoint === this.invite?.endpoint;
  }

  /** Whether someone has hung up by then. */
  isOverAt(atMs: number): boolean {
    return this.isOrderedAt(atMs) || this.hangUps.some((bye) => bye.atMs <= atMs);
  }

  /** Whether a person has asked the pods to end the call by then. */
  isOrderedAt(atMs: number): boolean {
    return this.seen.orderedMs?.get(this.call) <= atMs;
  }

  /** When the process that has sent or received a message died; Infinity if it did not. */
  deathOf({ atMs, endpoint }: WireEntry): number {
    return this.seen.deathsMs.get(endpoint)?.find((deathMs) => deathMs >= atMs) ?? Infinity;
  }

  /** When the dialog of a 2xx has ended at its endpoint: by a BYE that it has sent or accepted, or with its process. */
  endOf(leg: WireEntry): number {
    const bye = this.sent.find(
      (entry) => entry.message.method === 'BYE' && entry.message.status < 300 && isSameDialog(entry, leg),
    );
    return Math.min(bye?.atMs ?? Infinity, this.deathOf(leg.isSent ? leg : (this.invite ?? leg)));
  }

  /** Whether a server has died in the call by then. */
  hasLostServerAt(atMs: number): boolean {
    const diedInCall = (end: WireEntry): boolean =>
      this.deathOf(end) < atMs && this.deathOf(end) === this.endOf(end);
    return this.partners.some(diedInCall) || (this.invite !== undefined && this.deathOf(this.invite) < atMs);
  }

  /** Whether, at some moment in this time, a server of the call was dead and not replaced, or was being replaced. */
  isBetweenServers(fromMs: number, toMs: number): boolean {
    const hasBegun =
      this.hasLostServerAt(toMs) ||
      this.#hasLostByeAt(toMs) ||
      [...this.attempts, ...this.referrals].some(({ atMs }) => atMs <= toMs);
    const live = this.changing.filter((leg) => leg.atMs <= toMs && this.endOf(leg) >= fromMs);
    const isSettled = (leg: WireEntry): boolean =>
      this.endOf(leg) > toMs &&
      (leg.isSent ? this.received : this.sent).some(
        (ack) => isRequest(ack, 'ACK') && isSameDialog(ack, leg) && ack.atMs < fromMs,
      );
    const isSearching = this.attempts.some(
      (attempt) =>
        attempt.message.get(ATTEMPT) !== '' &&
        attempt.atMs <= toMs &&
        (finalTo(attempt, this.sent)?.atMs ?? attempt.atMs + 10_000) >= fromMs,
    );
    const hasCaller = this.isOutbound || (this.invite !== undefined && this.deathOf(this.invite) > toMs);
    return hasBegun && (isSearching || !hasCaller || live.length !== 1 || !live.every(isSettled));
  }

  /** A caller ignores a 2xx once its INVITE has timed out, for want of any response or after a CANCEL. */
  #outcomeOf(invite: WireEntry): WireEntry | undefined {
    const first = this.received.find((entry) => isSameTransaction(entry, invite));
    const cancel = this.sent.find((entry) => isRequest(entry, 'CANCEL'));
    const final = finalTo(invite, this.received);
    const isTooLate =
      first?.atMs > invite.atMs + TRANSACTION_MS || final?.atMs > cancel?.atMs + TRANSACTION_MS;
    return final?.message.isSuccess && isTooLate ? undefined : final;
  }

  /** A server that has restarted answers a repeated INVITE anew, with another tag. */
  #answersTo(invites: readonly WireEntry[]): WireEntry[] {
    return invites.flatMap((invite) => {
      const answers = this.sent.filter((each) => each.message.isSuccess && isSameTransaction(each, invite));
      return [...Map.groupBy(answers, ({ message }) => message.toTag).values()].map(([first]) => first);
    });
  }
}

/** Of the CDRs with one id, the first with the highest revision. */
export function latestOf(cdrs: readonly CdrSummary[]): CdrSummary[] {
  return [...Map.groupBy(cdrs, ({ cdr }) => cdr).values()].map((same) =>
    same.reduce((kept, next) => (next.revision > kept.revision ? next : kept)),
  );
}

/** Whether a user agent has sent a BYE that no person has wanted. */
export function isGivenUp({ message }: WireEntry): boolean {
  return message.get(GAVE_UP) !== '' || message.get('Reason') === EXPIRED;
}

export function isRequest({ message }: WireEntry, method: string): boolean {
  return message.isRequest && message.method === method;
}

export function isReferral({ message }: WireEntry): boolean {
  return message.get('Refer-To').includes(TRANSFER);
}

export function isNewCall({ message }: WireEntry): boolean {
  return message.isRequest && message.isInitial;
}

/** What a request of an endpoint is called on both legs; '' for other messages. */
export function idOf(entry: WireEntry | undefined): string {
  return entry?.message.get(REQUEST_ID) ?? '';
}

/** The audio port in a message; undefined without a session description. */
export function portOf(entry: WireEntry | undefined): string | undefined {
  return /^m=audio (\d+)/m.exec(entry?.message.body ?? '')?.[1];
}

export function isSameDialog(one: WireEntry, other: WireEntry): boolean {
  const tags = [other.message.fromTag, other.message.toTag];
  return (
    one.endpoint === other.endpoint && tags.includes(one.message.fromTag) && tags.includes(one.message.toTag)
  );
}

export function isSameTransaction({ message: one }: WireEntry, { message: other }: WireEntry): boolean {
  return one.branch === other.branch && one.method === other.method;
}

/** The first final response to a request among these entries. */
export function finalTo(request: WireEntry, entries: readonly WireEntry[]): WireEntry | undefined {
  return entries.find((entry) => entry.message.status >= 200 && isSameTransaction(entry, request));
}

/** Leaves out retransmissions. */
export function once(entries: readonly WireEntry[]): WireEntry[] {
  const firsts = new Map<string, WireEntry>();
  for (const entry of entries) {
    const key = `${entry.message.branch} ${String(entry.message)}`;
    if (!firsts.has(key)) firsts.set(key, entry);
  }
  return [...firsts.values()];
}
