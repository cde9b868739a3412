import { makesOffer } from '../../dialog/in-dialog-check.ts';
import type { LegIndex, ReplacementCause, Switched } from '../../dialog/record.ts';
import { FAILURES, type Failure } from '../../replacement/policy.ts';
import { newSearch, noteLoss } from '../../replacement/search.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { Call } from '../calls/call.ts';
import type { Loss } from '../calls/lost-calls.ts';
import type { Intent } from '../calls/operation-rules.ts';
import type { Operation } from '../calls/operation-slot.ts';
import { peersOf, type Turn } from '../calls/pacer.ts';
import { placeOfServer, policyOf } from './policy-of.ts';
import { ServerSearch, type ReplacementParts } from './server-search.ts';
import { ServerSwitch } from './server-switch.ts';
import { standIn } from './stand-in.ts';

/** How often a replacement looks whether it can go on, in ms. */
const STEP_MS = 50;

/** How a replacement has ended. `interrupted`: the call has ended, or another pod acts for it. */
export type ReplacementResult = 'replaced' | 'interrupted' | Failure;

/** Why a call is to get another server. */
export interface ReplacementRequest {
  readonly leg: LegIndex;
  readonly cause: ReplacementCause;
  /** host:port of the server; any if left out. */
  readonly wanted?: string | undefined;
  /** The server counts as lost only because it is cut off. The call is not ended if it gets no other one. */
  readonly isStranded?: boolean;
  readonly settled?: (result: ReplacementResult) => void;
}

/** The replacement of one call's server: a search, then a switch. A call that is left without a server is ended. */
export class CallReplacement implements Operation {
  readonly kind = 'replacement';
  readonly leg: LegIndex;
  readonly #parts: ReplacementParts;
  readonly #call: Call;
  readonly #request: ReplacementRequest;
  #stage: ServerSearch | ServerSwitch | undefined;
  /** Set while the call waits for its BYE. */
  #failure: Failure | undefined;
  /** How the leg was lost; undefined while its server is there. */
  #loss: Loss | undefined;

  constructor(parts: ReplacementParts, call: Call, intent: Intent, request: ReplacementRequest) {
    this.#parts = parts;
    this.#call = call;
    this.#request = request;
    this.leg = request.leg;
    call.slot.begin(intent, this);
    new RepeatedTask(parts.wheel, STEP_MS, () => {
      this.#advance();
      return call.slot.current === this;
    }).wake();
  }

  /** As long as the old server is there and no new one is chosen, endpoints may make offers. */
  refusal(_from: LegIndex, request: SipMessage): number | undefined {
    const isIdle =
      !this.#loss && this.#stage instanceof ServerSearch && this.#stage.search.phase === 'waiting';
    return !isIdle && makesOffer(request) ? 491 : undefined;
  }

  interrupt(): void {
    this.#end(this.#failure ?? 'interrupted');
    // The call may go on here with a newer record, or after a BYE that was challenged.
    if (this.#loss) this.#parts.lostCalls.add(this.#call);
  }

  /** The server that the call has now is gone. */
  lose(loss: Loss): void {
    this.#loss ??= loss;
    if (this.#stage instanceof ServerSearch) noteLoss(this.#stage.search, this.#parts.monotonicMs());
    if (this.#stage ?? this.#failure) this.#advance();
    else this.search();
  }

  search(): void {
    const { cause, isStranded = false, wanted } = this.#request;
    const call = this.#call;
    const search = newSearch(this.leg, cause, policyOf(call, this.leg), this.#parts.monotonicMs());
    this.#stage = new ServerSearch(this.#parts, {
      call,
      search,
      wanted,
      isStranded,
      found: (server, accept) => {
        this.#loss = undefined;
        if (isStranded) standIn(this.#parts, call, this.leg);
        this.#switch(search.cause).commit(server, accept);
      },
      failed: (failure) => {
        this.#fail(search.cause, failure);
      },
    });
    this.#advance();
  }

  /** Goes on with a switch of the former owner. */
  resume(switched: Switched): void {
    this.#switch(switched.cause).resume(switched);
  }

  #switch(cause: ReplacementCause): ServerSwitch {
    const call = this.#call;
    const done = (failure?: Failure, isStranded = false): void => {
      const server = call.servers[this.leg];
      if (failure === undefined) {
        this.#replaced(cause);
        return;
      }
      this.#loss = isStranded && server ? { leg: this.leg, server, cause: 'silent' } : undefined;
      this.#fail(cause, failure);
    };
    const patienceMs = policyOf(call, this.leg).giveUpAfterMs;
    this.#stage = new ServerSwitch(this.#parts, {
      call,
      leg: this.leg,
      cause,
      patienceMs,
      done,
    });
    return this.#stage;
  }

  /** The new server may be gone already. */
  #replaced(cause: ReplacementCause): void {
    const { lostCalls, notes } = this.#parts;
    notes.replaced(this.#call.record, this.leg, cause);
    this.#end('replaced');
    if (this.#loss && !lostCalls.rescue(this.#call, this.#loss)) lostCalls.add(this.#call);
  }

  #fail(cause: ReplacementCause, failure: Failure): void {
    const { lostCalls, notes, pacer } = this.#parts;
    const [call, loss] = [this.#call, this.#loss];
    notes.failed(call.record, this.leg, cause, failure);
    if (!loss) {
      this.#end(failure);
      return;
    }
    this.#stage?.stop();
    this.#stage = undefined;
    this.#failure = failure;
    const run = (): Turn => {
      if (call.slot.current !== this) return 'needless';
      if (call.phase.name !== 'up') return 'later';
      if (!lostCalls.isInDoubt(call, loss)) return lostCalls.hangUp(call, loss, FAILURES[failure]);
      this.#end(failure);
      return 'needless';
    };
    pacer.add({ priority: 'hangUp', peers: peersOf(call.record), run });
  }

  #advance(): void {
    const call = this.#call;
    if (call.slot.current === this && this.#loss && this.#parts.mesh.mayAct(call.record.shard))
      standIn(this.#parts, call, this.leg);
    // That may have finished a BYE.
    if (call.slot.current !== this) return;
    if (this.#isNeedless()) this.interrupt();
    else this.#stage?.advance();
  }

  /** A BYE ends a search at once. After the commit it may still be challenged, and the call then goes on. */
  #isNeedless(): boolean {
    if (this.#stage instanceof ServerSwitch) return false;
    if (this.#call.phase.name === 'ending') return true;
    // A server that is no longer cut off may still have the call, and may have withdrawn its consent.
    return (
      this.#request.isStranded === true &&
      !this.#loss &&
      !this.#parts.ways.isCutOff(placeOfServer(this.#call, this.leg, this.#parts.ways))
    );
  }

  #end(result: ReplacementResult): void {
    this.#call.slot.end(this);
    this.#stage?.stop();
    this.#request.settled?.(result);
  }
}
