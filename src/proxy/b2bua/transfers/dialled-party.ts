// The call to the new party of a transfer. It is routed, admitted and dialled like any new call, but has no caller to
// respond to. It stores its progress in the record of the transferred call, so that the next owner can continue or
// cancel it.

import { flat } from '../../../common/flat.ts';
import { forkOf, type EarlyDialogs } from '../../../dialog/record/early-dialogs.ts';
import type { Editable } from '../../../dialog/record/editable.ts';
import { noteHangUp } from '../../../dialog/messages/hang-up.ts';
import { WITHHELD_USER, withTokenOf } from '../../../dialog/addresses/hop.ts';
import { otherLeg, type DialogRecord, type EditableRecord } from '../../../dialog/record/record.ts';
import type { Transfer } from '../../../dialog/record/transfer-record.ts';
import { addressesOf } from '../../../dialog/privacy/withheld-identity.ts';
import type { TimerEntry, TimingWheel } from '../../../runtime/timing-wheel.ts';
import { H, parseMessage, sdpOf, SipMessage, uriOf, type HeaderLine } from '../../../sip/index.ts';
import type { TokenKeys } from '../../base/keys.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { CallCloser } from '../../calls/ending/call-closer.ts';
import type { Setup } from '../../calls/call-phase.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { CallWriter, Durability } from '../../calls/call-writer.ts';
import type { Call } from '../../calls/call.ts';
import type { CallEnd } from '../../cdr/cdr.ts';
import { Forks } from '../../calls/ringing/forks.ts';
import type { Run } from '../../calls/operations/operation-run.ts';
import type { Operations } from '../../calls/operations/operations.ts';
import type { LegService } from '../../calls/leg-service.ts';
import { peersOf, type Turn } from '../../calls/pacer.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { MediaSessions } from '../../media/media-sessions.ts';
import { NO_MEDIA_RELAY, unanswered } from '../requests/call-failures.ts';
import type { CalleeSearch } from '../requests/callee-search.ts';
import { type SearchStart, type SearchUser } from '../requests/callee-search.ts';
import type { NewRecord } from '../requests/new-call.ts';
import type { RequestTargets } from '../requests/request-targets.ts';
import { type TargetsStart } from '../requests/request-targets.ts';
import type { Answer } from '../requests/responder.ts';
import type { Addressee, Destinations } from '../../routing/destinations.ts';
import type { Destination } from '../../routing/next-hop/next-hop.ts';
import type { RouteTable } from '../../routing/routes/routes.ts';
import type { ClientRequest } from '../../transactions/handles.ts';
import { flowTo } from '../../transport/flow.ts';
import { LeftInvite } from './left-invite.ts';
import type { LeftParties } from './left-parties.ts';
import { PartyDialogs } from './party-dialogs.ts';
import type { PartyQuestion, PartyRoute } from './party-routes.ts';
import {
  answeredParty,
  INTERRUPTED,
  ringLimitOf,
  type Party,
  type PartyAnswer,
  type StoredParty,
} from './party.ts';
import { addressedTo, asReplacing, isWithheldParty, joinedParty } from './replacing-party.ts';
import { untilCopied, type RunningTransfer } from './running-transfer.ts';

const NOWHERE: Destination = { target: '', rewrites: [], hops: [], media: '' };

export interface DialledPartyParts {
  readonly calls: Calls;
  readonly closer: CallCloser;
  readonly destinations: Destinations;
  readonly findParty: (question: PartyQuestion) => void;
  readonly leftParties: LeftParties;
  readonly media: MediaSessions;
  readonly mesh: MeshView;
  readonly newRecord: NewRecord;
  readonly newSearch: (start: SearchStart) => CalleeSearch;
  readonly newTargets: (request: SipMessage, start: TargetsStart) => RequestTargets;
  readonly operations: Operations;
  readonly legService: LegService;
  readonly routes: RouteTable;
  readonly runtime: Runtime;
  readonly tokens: TokenKeys;
  readonly wheel: TimingWheel;
  readonly writer: CallWriter;
}

/** The INVITE that the routes judge, and for how long the party has rung before a change of pods. */
export interface DiallingStart {
  readonly invite: SipMessage;
  readonly rungMs: number;
}

/**
 * Calls a new party like the callee of any call, and is in the call table as a ringing call meanwhile. Each INVITE
 * waits until a standby can cancel it.
 */
export class DialledParty implements Party, SearchUser, Setup {
  readonly early: EarlyDialogs = [];
  /** Always 0: this call needs no replica of its own, since the transferred call's record has its state. */
  readonly version = 0;
  record: EditableRecord;
  answer: PartyAnswer | undefined;
  failure: CallEnd | undefined;
  /** Set with the failure if the party knows no Replaces, and can keep the dialog that it has. */
  joinable: StoredParty | undefined;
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
  readonly #beganMs: number;
  #untilMs = Infinity;
  #addressee: Addressee | undefined;
  #dialogs: PartyDialogs | undefined;
  #left: LeftInvite | undefined;
  #earlySdp = '';
  #acknowledge: (() => void) | undefined;

  constructor(
    parts: DialledPartyParts,
    run: Run,
    transfer: Editable<Transfer>,
    { invite, rungMs }: DiallingStart,
  ) {
    const flow = flowTo(run.call.record.legs[transfer.leg]);
    this.#parts = parts;
    this.#run = run;
    this.#running = { call: run.call, transfer };
    this.#invite = invite;
    this.#beganMs = parts.runtime.monotonicMs() - rungMs;
    this.#forks = new Forks(parts.legService);
    this.record = this.#newRecord(NOWHERE);
    this.record.numbers = parts.routes.dialings.read(invite, flow).numbers;
    this.#limitRinging();
    parts.findParty({ invite, flow, use: this.#routed.bind(this) });
  }

  #newRecord(current: Destination): EditableRecord {
    const { runtime, tokens } = this.#parts;
    const { legs, shard } = this.#running.call.record;
    const id = tokens.mint(shard, (digits) => runtime.random.hex(digits));
    const remaining = legs[otherLeg(this.#running.transfer.leg)];
    const source = { flow: flowTo(remaining), request: this.#invite };
    // `isResumed` gives the party a Call-ID of its own.
    const record = this.#parts.newRecord(source, {
      id,
      shard,
      targets: { current },
      isResumed: true,
    });
    // The target is cleared, since the transferred call already counts at the server of the remaining party.
    record.legs[0].target = '';
    record.remainingTarget = remaining.target;
    record.cdrHeaders &&= [...record.cdrHeaders, ...(this.#running.call.record.cdrHeaders ?? [])];
    // The referrer pays for the new leg.
    record.legs[0].login = legs[this.#running.transfer.leg].login;
    record.legs[0].sdpOriginal = sdpOf(this.#invite);
    // All addresses of the remaining party are noted, so that they are withheld along with its identity. The referrer
    // may know more of them than the INVITE shows, and put those into other headers.
    record.legs[0].aliases = flat(
      addressesOf(remaining)
        .map((each) => `<${uriOf(each)}>`)
        .join(),
    );
    if (this.#addressee && isWithheldParty(this.#addressee)) record.legs[0].contactUser = WITHHELD_USER;
    return record;
  }

  #routed(outcome: PartyRoute | Answer): void {
    if ('status' in outcome) {
      const { chosenBy = '', rule, status } = outcome;
      this.record.chosenBy = chosenBy;
      this.giveUp({ cause: 'refused', status, ...(rule && { rule }) });
      return;
    }
    const { admitted, left } = outcome;
    const { addressee } = admitted;
    const { destinations, newTargets } = this.#parts;
    this.#invite = addressedTo(addressee, this.#invite);
    this.#addressee = addressee;
    destinations.find(addressee, this.#invite, (found) => {
      const start = { admitted, destination: asReplacing(found, addressee), isResumed: false };
      if (this.#state !== 'calling') left();
      else this.#begin(newTargets(this.#invite, start), left);
    });
  }

  /**
   * Adds the call to the table, and starts the search for the party. The call gets a session of its own at a relay, so
   * that the referrer is heard until the party answers.
   */
  #begin(targets: RequestTargets, left: Call['left']): void {
    const { calls, media } = this.#parts;
    targets.begin();
    this.#targets = targets;
    this.record = this.#newRecord(targets.current);
    const call = calls.add(this.record, { name: 'ringing', setup: this });
    this.#call = call;
    call.left = left;
    if (targets.hasTimeouts) this.#limitRinging();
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

  #limitRinging(): void {
    const { runtime, wheel } = this.#parts;
    this.#untilMs = this.#beganMs + ringLimitOf(this.#running.transfer, this.#targets?.hasTimeouts === true);
    wheel.clear(this.#limit);
    this.#limit = wheel.set(Math.max(0, this.#untilMs - runtime.monotonicMs()), () => {
      if (!this.answer) this.giveUp(unanswered(408));
    });
  }

  editRequest(text: string): string {
    const { call, transfer } = this.#running;
    return withTokenOf(text, this.record, call.record.id, transfer.leg);
  }

  beforeSending(request: ClientRequest, send: (invite: ClientRequest) => void): void {
    const sent = parseMessage(this.editRequest(request.text));
    if (!(sent instanceof SipMessage) || this.#state !== 'calling') return;
    const mayRetransmit = (): boolean => this.#state === 'calling' && this.#run.mayAct();
    const inTurn = (): Turn => {
      if (this.#state !== 'calling') return 'needless';
      send({ ...request, text: sent.text, mayRetransmit });
      return 'sent';
    };
    this.#dialogs = new PartyDialogs(sent, this.#parts.mesh.pod, this.record);
    this.#earlySdp = '';
    this.record.legs[1].sdpSent = flat(sdpOf(sent));
    this.#store(this.record, 'local');
    untilCopied(this.#parts, this.#running, (isCopied) => {
      if (isCopied) this.#run.pace({ priority: 'call', peers: peersOf(this.record, [1]) }, inTurn);
    });
  }

  #store(party: DialogRecord, durability: Durability): void {
    const { call, transfer } = this.#running;
    this.#dialogs?.note(party);
    if (this.#state === 'calling')
      this.#parts.writer.change(call, () => (transfer.dialling = this.#dialogs?.dialling), durability);
  }

  get mayBeTakenOver(): boolean {
    return !this.#run.mayAct();
  }

  beforeFinal(final: Pick<SipMessage, 'status'>, run: () => void): void {
    if (this.#state !== 'left') run();
    else if (!(final instanceof SipMessage) || this.answer) return;
    else if (final.status < 300) this.#succeeded(final);
    else this.#left?.refused(final);
  }

  progressed(response: SipMessage): void {
    if (response.status >= 200) this.#succeeded(response);
    else if (response.toTag !== '') this.#rang(response);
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
      (this.#dialogs?.sent.all(header) ?? []).map((value): HeaderLine => [header, value]),
    );
    this.answer = { success, sdp: sdpOf(success) || this.#earlySdp, credentials };
    this.record = answeredParty(this.record, success, this.#parts.runtime.wallMs());
    this.#store(this.record, 'now');
    this.#left?.settle(200);
    this.#run.wake();
  }

  refused(response: SipMessage): void {
    const { status } = response;
    const { epoch } = this.#running.call.record;
    this.joinable = this.#addressee && joinedParty(this.#addressee, this.record, { epoch, status });
    noteHangUp(this.record, 1, response, this.#parts.runtime.wallMs());
    this.giveUp({ status, cause: 'rejected' });
  }

  giveUp(end: CallEnd): void {
    this.#left?.settle(end.status, end.status === INTERRUPTED.status);
    // The end is replicated at once: the party may pick up just now and get a BYE, so the next owner must not call it
    // again.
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
    if (this.#state !== 'left') this.#search?.leaveServer(end);
    else if (end) this.giveUp(end);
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

  /** Leaves the party to the next owner. It rings on, and a drain waits for it as for any ringing call. */
  leave(): void {
    const { leftParties, media, runtime, wheel } = this.#parts;
    const attempt = this.#search?.current;
    const isOpen = attempt?.isFinished === false;
    this.#state = 'left';
    wheel.clear(this.#limit);
    if (!this.#dialogs) media.end(this.record);
    this.#left = new LeftInvite({
      attempt,
      dialogs: this.#dialogs,
      targets: this.#targets,
      untilMs: this.#untilMs,
      nowMs: runtime.monotonicMs,
      settled: this.#leaveTable.bind(this),
      forget: this.#cancel.bind(this),
    });
    if (this.answer) this.#left.settle(200);
    else if (this.failure) this.#left.settle(this.failure.status);
    else if (!isOpen) this.#left.settle(INTERRUPTED.status, true);
    leftParties.add(this.record.id, this.#left);
  }

  #cancel(): void {
    this.#end('abandoned');
    this.#search?.current?.abandon();
  }

  #end(state: 'handedOver' | 'abandoned'): void {
    this.#state = state;
    this.#parts.wheel.clear(this.#limit);
    this.#leaveTable();
  }

  #leaveTable(): void {
    if (this.#call) this.#parts.closer.forget(this.#call);
    this.#call = undefined;
  }
}
