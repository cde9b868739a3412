import { makesOffer } from '../../../dialog/messages/in-dialog-check.ts';
import type { LegIndex, ReplacementCause, Switched } from '../../../dialog/record/record.ts';
import { FAILURES, type Failure } from '../../../policy/replacement/policy.ts';
import { newSearch, noteLoss } from '../../../policy/replacement/search.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { Call } from '../../calls/call.ts';
import type { Loss, LostCalls } from '../../calls/ending/lost-calls.ts';
import type { Intent } from '../../calls/operations/operation-rules.ts';
import type { Run } from '../../calls/operations/operation-run.ts';
import type { Operation } from '../../calls/operations/operation-slot.ts';
import type { Operations } from '../../calls/operations/operations.ts';
import { peersOf } from '../../calls/pacer.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import { placeOfServer, policyOf } from './policy-of.ts';
import type { ReplacementNotes } from './replacement-notes.ts';
import { ServerSearch, type SearchStart } from './server-search.ts';
import { ServerSwitch, type SwitchStart } from '../../calls/leg-swap/server-switch.ts';
import { standIn, type StandInParts } from '../../calls/leg-swap/stand-in.ts';

/** How a replacement has ended. `interrupted`: the call has ended, or another pod acts for it. */
export type ReplacementResult = 'replaced' | 'interrupted' | Failure;

/** Why a call is to get another server. */
export interface ReplacementRequest {
  readonly leg: LegIndex;
  readonly cause: ReplacementCause;
  /** host:port of the new server; any server if left out. */
  readonly wanted?: string | undefined;
  /** The server counts as lost only because it is partitioned. The call is not ended if it gets no other one. */
  readonly isStranded?: boolean;
  readonly settled?: (result: ReplacementResult) => void;
}

export interface CallReplacementParts extends StandInParts {
  readonly lostCalls: LostCalls;
  readonly monotonicMs: () => number;
  readonly newServerSearch: (start: SearchStart) => ServerSearch;
  readonly newSwitch: (start: SwitchStart) => ServerSwitch;
  readonly notes: ReplacementNotes;
  readonly operations: Operations;
  readonly siteReach: SiteReach;
}

/** The replacement of one call's server: a search, then a switch. A call that is left without a server is ended. */
export class CallReplacement implements Operation {
  readonly kind = 'switching';
  readonly leg: LegIndex;
  readonly #parts: CallReplacementParts;
  readonly #call: Call;
  readonly #request: ReplacementRequest;
  readonly #run: Run;
  #stage: ServerSearch | ServerSwitch | undefined;
  /** Set while the call waits for its BYE. */
  #failure: Failure | undefined;
  /** How the leg was lost; undefined while its server is there. */
  #loss: Loss | undefined;

  constructor(parts: CallReplacementParts, call: Call, intent: Intent, request: ReplacementRequest) {
    this.#parts = parts;
    this.#call = call;
    this.#request = request;
    this.leg = request.leg;
    this.#run = parts.operations.begin(call, intent, this);
  }

  step(): void {
    if (this.#loss) standIn(this.#parts, this.#call, this.leg);
    if (this.#isServerBack()) this.interrupt();
    else if (this.#run.isCurrent) this.#stage?.step();
  }

  /**
   * Runs while a BYE is under way. A BYE ends a search at once. A committed switch stays, since the BYE may still be
   * challenged, and the call then goes on.
   */
  stepWhileEnding(): void {
    if (this.#loss) standIn(this.#parts, this.#call, this.leg);
    // `standIn` may have finished the BYE, and so ended the run.
    if (this.#run.isCurrent && !(this.#stage instanceof ServerSwitch)) this.interrupt();
  }

  /** Refuses an endpoint's offer with 491, except while the old server is still there and no new one is chosen. */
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

  /** Notes that the call's present server is gone, and starts a search unless a stage is under way. */
  lose(loss: Loss): void {
    this.#loss ??= loss;
    if (this.#stage instanceof ServerSearch) noteLoss(this.#stage.search, this.#parts.monotonicMs());
    if (this.#stage ?? this.#failure) this.#run.proceed();
    else this.search();
  }

  search(): void {
    const { cause, isStranded = false, wanted } = this.#request;
    const call = this.#call;
    const search = newSearch(this.leg, cause, policyOf(call, this.leg), this.#parts.monotonicMs());
    this.#stage = this.#parts.newServerSearch({
      run: this.#run,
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
    this.#run.proceed();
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
    this.#stage = this.#parts.newSwitch({
      run: this.#run,
      leg: this.leg,
      cause,
      patienceMs,
      done,
    });
    return this.#stage;
  }

  /** Finishes a successful replacement. If the new server has been lost meanwhile, the next rescue begins. */
  #replaced(cause: ReplacementCause): void {
    const { lostCalls, notes } = this.#parts;
    notes.replaced(this.#call.record, this.leg, cause);
    this.#end('replaced');
    if (this.#loss && !lostCalls.rescue(this.#call, this.#loss)) lostCalls.add(this.#call);
  }

  #fail(cause: ReplacementCause, failure: Failure): void {
    const { lostCalls, notes } = this.#parts;
    const [call, loss] = [this.#call, this.#loss];
    notes.failed(call.record, this.leg, cause, failure);
    if (!loss) {
      this.#end(failure);
      return;
    }
    this.#stage?.stop();
    this.#stage = undefined;
    this.#failure = failure;
    this.#run.pace({ priority: 'hangUp', peers: peersOf(call.record) }, () => {
      if (!lostCalls.isUnconfirmed(call, loss)) return lostCalls.hangUp(call, loss, FAILURES[failure]);
      this.#end(failure);
      return 'needless';
    });
  }

  /**
   * Whether a stranded server is reachable again. It may then still have the call, and may have withdrawn its consent.
   */
  #isServerBack(): boolean {
    const { siteReach } = this.#parts;
    if (this.#request.isStranded !== true || this.#loss || this.#stage instanceof ServerSwitch) return false;
    return !siteReach.isPartitioned(placeOfServer(this.#call, this.leg, siteReach));
  }

  #end(result: ReplacementResult): void {
    this.#run.end();
    this.#stage?.stop();
    this.#request.settled?.(result);
  }
}
