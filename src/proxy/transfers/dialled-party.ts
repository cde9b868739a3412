import { flat } from '../../common/flat.ts';
import { buildCancel } from '../../dialog/cancel.ts';
import { forkOf, type EarlyDialogs } from '../../dialog/early-dialogs.ts';
import type { Editable } from '../../dialog/editable.ts';
import { replacementAt, rewritesTo } from '../../dialog/either-leg.ts';
import { noteHangUp } from '../../dialog/hang-up.ts';
import { WITHHELD_USER, withTokenOf } from '../../dialog/hop.ts';
import { removes } from '../../dialog/lasting-privacy.ts';
import { otherLeg, type DialogRecord, type EditableRecord } from '../../dialog/record.ts';
import { decodeRecord } from '../../dialog/snapshot.ts';
import type { Transfer } from '../../dialog/transfer-record.ts';
import { addressesOf, withholdsByRule } from '../../dialog/withheld-identity.ts';
import { storedCall } from '../../replacement/transfer-steps.ts';
import type { TimerEntry, TimingWheel } from '../../runtime/timing-wheel.ts';
import { H, MessageEdit, parseMessage, sdpOf, SipMessage, uriOf, type HeaderLine } from '../../sip/index.ts';
import type { TokenKeys } from '../base/keys.ts';
import type { Runtime } from '../base/runtime.ts';
import { SilenceTimer } from '../base/silence-timer.ts';
import type { CallCloser } from '../calls/call-closer.ts';
import type { Setup } from '../calls/call-phase.ts';
import type { Calls } from '../calls/call-table.ts';
import type { CallWriter, Durability } from '../calls/call-writer.ts';
import type { Call } from '../calls/call.ts';
import type { CallEnd } from '../cdr/cdr.ts';
import { Forks } from '../calls/forks.ts';
import type { Run } from '../calls/operation-run.ts';
import type { Operations } from '../calls/operations.ts';
import type { OwnRequests } from '../calls/own-requests.ts';
import { peersOf, type Turn } from '../calls/pacer.ts';
import type { MediaSessions } from '../media/media-sessions.ts';
import { NO_MEDIA_RELAY, unanswered } from '../proxying/call-failures.ts';
import type { CalleeSearch } from '../proxying/callee-search.ts';
import { type SearchStart, type SearchUser } from '../proxying/callee-search.ts';
import { SUCCESSOR_MS } from '../calls/invite-attempt.ts';
import type { NewRecord } from '../proxying/new-call.ts';
import type { RequestTargets } from '../proxying/request-targets.ts';
import { type TargetsStart } from '../proxying/request-targets.ts';
import type { Answer } from '../proxying/responder.ts';
import type { Addressee, Destinations } from '../routes/destinations.ts';
import type { Destination } from '../routes/next-hop.ts';
import type { RouteTable } from '../routes/routes.ts';
import type { ClientRequest } from '../transactions/handles.ts';
import { flowTo } from '../transport/flow.ts';
import type { PartyQuestion, PartyRoute } from './party-routes.ts';
import { answeredParty, INTERRUPTED, type Party, type PartyAnswer } from './party.ts';
import { untilCopied, type RunningTransfer } from './running-transfer.ts';
import { LONGEST_TRANSFER_MS } from './transfer-reports.ts';

/** How long a new party may ring if its route has no `timeouts`, in ms. */
const RING_MS = 60_000;

const NOWHERE: Destination = { target: '', rewrites: [], hops: [], media: '' };

export interface DialledPartyParts {
  readonly calls: Calls;
  readonly closer: CallCloser;
  readonly destinations: Destinations;
  readonly findParty: (question: PartyQuestion) => void;
  readonly media: MediaSessions;
  readonly newRecord: NewRecord;
  readonly newSearch: (start: SearchStart) => CalleeSearch;
  readonly newTargets: (request: SipMessage, start: TargetsStart) => RequestTargets;
  readonly operations: Operations;
  readonly requests: OwnRequests;
  readonly routes: RouteTable;
  readonly runtime: Runtime;
  readonly tokens: TokenKeys;
  readonly wheel: TimingWheel;
  readonly writer: CallWriter;
}

/** Calls a new party like the callee of any call, and is in the table as one until then. Each INVITE waits until a standby can cancel it. */
export class DialledParty implements Party, SearchUser, Setup {
  readonly early: EarlyDialogs = [];
  /** The transferred call has the copy. */
  readonly version = 0;
  record: EditableRecord;
  answer: PartyAnswer | undefined;
  failure: CallEnd | undefined;
  readonly #parts: DialledPartyParts;
  readonly #run: Run;
  readonly #running: RunningTransfer;
  #invite: SipMessage;
  readonly #forks: Forks;
  #state: 'calling' | 'handedOver' | 'left' | 'abandoned' = 'calling';
  #call: Call | undefined;
  #targets: RequestTargets | undefined;
  #search: CalleeSearch | undefined;
  #limit: TimerEntry | undefined;
  #sent: SipMessage | undefined;
  #earlySdp = '';
  #isWithheld = false;
  #acknowledge: (() => void) | undefined;

  constructor(parts: DialledPartyParts, run: Run, transfer: Editable<Transfer>, invite: SipMessage) {
    const flow = flowTo(run.call.record.legs[transfer.leg]);
    this.#parts = parts;
    this.#run = run;
    this.#running = { call: run.call, transfer };
    this.#invite = invite;
    this.#forks = new Forks(parts.requests);
    this.record = this.#newRecord(NOWHERE);
    this.record.numbers = parts.routes.dialings.read(invite, flow).numbers;
    this.#limitTo(RING_MS);
    parts.findParty({ invite, flow, use: this.#routed.bind(this) });
  }

  #newRecord(current: Destination): EditableRecord {
    const { runtime, tokens } = this.#parts;
    const { legs, shard } = this.#running.call.record;
    const id = tokens.mint(shard, (digits) => runtime.random.hex(digits));
    const remaining = legs[otherLeg(this.#running.transfer.leg)];
    const source = { flow: flowTo(remaining), request: this.#invite };
    // The party gets a Call-ID of its own.
    const record = this.#parts.newRecord(source, {
      id,
      shard,
      targets: { current },
      isResumed: true,
    });
    // The transferred call counts at the server of the remaining party.
    record.legs[0].target = '';
    record.legs[0].sdpOriginal = sdpOf(this.#invite);
    // The referrer may know more of it than the INVITE shows, and put that into other headers.
    record.legs[0].aliases = flat(
      addressesOf(remaining)
        .map((each) => `<${uriOf(each)}>`)
        .join(),
    );
    if (this.#isWithheld) record.legs[0].contactUser = WITHHELD_USER;
    return record;
  }

  #routed(outcome: PartyRoute | Answer): void {
    if ('status' in outcome) {
      const { chosenBy = '', rule, status } = outcome;
      this.record.chosenBy = chosenBy;
      this.giveUp({ cause: 'refused', status, ...(rule && { rule }) });
      return;
    }
    const { addressee, left } = outcome;
    const { destinations, newTargets } = this.#parts;
    this.#invite = addressedTo(addressee, this.#invite);
    this.#isWithheld = isWithheldParty(addressee);
    destinations.find(addressee, this.#invite, (found) => {
      const start = { addressee, destination: asReplacing(found, addressee), isResumed: false };
      if (this.#state !== 'calling') left?.();
      else this.#begin(newTargets(this.#invite, start), left);
    });
  }

  /** The call gets a session of its own at a relay, so that the referrer is heard until the party answers. */
  #begin(targets: RequestTargets, left: Call['left']): void {
    const { calls, media } = this.#parts;
    targets.begin();
    this.#targets = targets;
    this.record = this.#newRecord(targets.current);
    const call = calls.add(this.record, { name: 'ringing', setup: this });
    this.#call = call;
    call.left = left;
    if (targets.hasTimeouts) this.#limitTo(LONGEST_TRANSFER_MS - RING_MS);
    const seek = (invite: SipMessage | undefined): void => {
      if (this.#state !== 'calling') {
        media.end(call.record);
      } else if (invite) {
        this.#search = this.#parts.newSearch({
          call,
          targets,
          exclusive: this,
          forks: this.#forks,
          user: this,
          invite,
        });
        this.#search.start();
      } else {
        this.giveUp(NO_MEDIA_RELAY);
      }
    };
    const relays = targets.current.media || (this.#running.call.record.media?.target ?? '');
    if (relays === '') seek(this.#invite);
    else media.begin(call, relays, this.#invite, seek);
  }

  #limitTo(limitMs: number): void {
    this.#parts.wheel.clear(this.#limit);
    this.#limit = this.#parts.wheel.set(limitMs, () => {
      if (!this.answer) this.giveUp(unanswered(408));
    });
  }

  beforeSending(request: ClientRequest, send: (invite: ClientRequest) => void): void {
    const { call, transfer } = this.#running;
    const sent = parseMessage(withTokenOf(request.text, this.record, call.record.id, transfer.leg));
    if (!(sent instanceof SipMessage) || this.#state !== 'calling') return;
    const mayRetransmit = (): boolean => this.#state === 'calling' && this.#run.mayAct();
    const inTurn = (): Turn => {
      if (this.#state !== 'calling') return 'needless';
      send({ ...request, text: sent.text, mayRetransmit });
      return 'sent';
    };
    this.#sent = sent;
    this.#earlySdp = '';
    this.record.legs[1].sdpSent = flat(sdpOf(sent));
    this.#store(this.record, 'local');
    untilCopied(this.#parts, this.#running, (isCopied) => {
      if (isCopied) this.#run.pace({ priority: 'call', peers: peersOf(this.record, [1]) }, inTurn);
    });
  }

  #store(party: DialogRecord, durability: Durability): void {
    const { call, transfer } = this.#running;
    const dialling = this.#sent && { call: storedCall(party), cancel: buildCancel(this.#sent, []) };
    this.#parts.writer.change(call, () => (transfer.dialling = dialling), durability);
  }

  get mayBeTakenOver(): boolean {
    return !this.#run.mayAct();
  }

  beforeFinal(_response: unknown, run: () => void): void {
    if (this.#state !== 'left') run();
  }

  progressed(response: SipMessage): void {
    if (response.status >= 200) this.#succeeded(response);
    else if (this.#state === 'calling' && response.toTag !== '') this.#rang(response);
  }

  #rang(response: SipMessage): void {
    this.#targets?.noteRinging();
    this.#earlySdp = sdpOf(response) || this.#earlySdp;
    this.record.ringMs ||= Math.max(1, this.#parts.runtime.wallMs() - this.record.createdMs);
    this.#store(forkOf(this.record, response), 'soon');
  }

  #succeeded(success: SipMessage): void {
    if (this.answer) {
      if (this.answer.success.toTag === success.toTag) this.#acknowledge?.();
      else this.#forks.end(this.record, success);
      return;
    }
    const credentials = [H.Authorization, H.ProxyAuthorization].flatMap((header) =>
      (this.#sent?.all(header) ?? []).map((value): HeaderLine => [header, value]),
    );
    this.answer = { success, sdp: sdpOf(success) || this.#earlySdp, credentials };
    this.record = answeredParty(this.record, success, this.#parts.runtime.wallMs());
    this.#store(this.record, 'now');
    this.#run.wake();
  }

  refused(response: SipMessage): void {
    noteHangUp(this.record, 1, response, this.#parts.runtime.wallMs());
    this.giveUp({ status: response.status, cause: 'rejected' });
  }

  giveUp(end: CallEnd): void {
    // The party may pick up just now and get a BYE, so the next owner must not call it again.
    if (this.#state === 'calling') this.#store({ ...this.record, state: 'ended' }, 'now');
    this.failure ??= { ...end, calleeStatusLine: this.#search?.lastFailure ?? '' };
    this.#run.wake();
  }

  withdraw(): void {
    this.giveUp(INTERRUPTED);
  }

  copy(): undefined {
    return undefined;
  }

  leaveServer(end: CallEnd | undefined): void {
    this.#search?.leaveServer(end);
  }

  handOver(): (acknowledge: () => void) => void {
    this.#end('handedOver');
    return (acknowledge) => {
      this.#acknowledge = acknowledge;
      acknowledge();
    };
  }

  abandon(): void {
    this.#cancel();
    if (this.answer) this.#forks.end(this.record, this.answer.success);
  }

  /** A party that still rings or repeats its 2xx after a while has heard nothing from the next owner. */
  leave(): void {
    this.#end('left');
    this.#search?.current?.finish();
    if (!this.#sent) this.#parts.media.end(this.record);
    new SilenceTimer(this.#parts.runtime, SUCCESSOR_MS, this.#cancel.bind(this));
  }

  #cancel(): void {
    this.#end('abandoned');
    this.#search?.current?.abandon();
  }

  #end(state: 'handedOver' | 'left' | 'abandoned'): void {
    this.#state = state;
    this.#parts.wheel.clear(this.#limit);
    if (this.#call) this.#parts.closer.forget(this.#call);
    this.#call = undefined;
  }
}

// What the new party of an attended transfer takes along from the call that is replaced.

/** A leg that replaces a call goes on with its relays, and counts and is billed where that was. */
function asReplacing(destination: Destination, addressee: Addressee): Destination {
  if (addressee.kind !== 'endpoint') return destination;
  const { chosenBy, media, numbers, route: key, target } = addressee.record;
  return {
    ...destination,
    media: media?.target ?? '',
    ...(addressee.leg === 1 && { chosenBy, numbers, route: key, target }),
  };
}

/** The INVITE with the To that the party has in that call, before any rules. No route has judged Refer-To, and some carriers dial To. */
function addressedTo(addressee: Addressee, invite: SipMessage): SipMessage {
  if (addressee.kind !== 'endpoint') return invite;
  const { leg, record } = addressee;
  const dialled = replacementAt(record, leg)?.dialled;
  const [caller] = ((dialled && decodeRecord(dialled.call)) ?? record).legs;
  const to = leg === 0 && !dialled ? caller.remote : caller.local;
  const changed = parseMessage(new MessageEdit(invite).set(H.To, to).toString());
  return changed instanceof SipMessage ? changed : invite;
}

/** Whether the identity of the party is withheld there, or removed. Its answer to the new INVITE need not say so. */
function isWithheldParty(addressee: Addressee): boolean {
  if (addressee.kind !== 'endpoint') return false;
  const { leg, record } = addressee;
  const rewrites = rewritesTo(record, otherLeg(leg));
  return (
    replacementAt(record, otherLeg(leg))?.isOtherWithheld === true ||
    withholdsByRule(rewrites) ||
    removes(rewrites, H.PAssertedIdentity)
  );
}
