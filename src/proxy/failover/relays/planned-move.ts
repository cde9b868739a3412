// The state machine for the planned move of one call to another media relay. Its states are `preparing` (listening at
// the former relay), `offered` (re-INVITEs are out), `returning` (undoing a failed move) and `over`.

import type { LegIndex, MediaSession } from '../../../dialog/record/record.ts';
import { relayOf, type RelayAddress } from '../../../dialog/record/relay-address.ts';
import type { RehomeEffect } from '../../../policy/rehoming/index.ts';
import { BOTH_LEGS, type Call } from '../../calls/call.ts';
import { nameOfRelay } from '../../media/relay-client.ts';
import { offersOf } from '../../calls/rehoming/call-offers.ts';
import type { RehomeObserver } from '../../calls/rehoming/rehome-observer.ts';
import { leaveWhenUnused, type FormerSessionsParts } from './former-sessions.ts';
import { MoveOutcomes, type MoveOutcomesParts } from './move-outcomes.ts';
import { MovedAudio, type Arrival, type MovedAudioParts } from './moved-audio.ts';
import type { MuteCalls } from './mute-calls.ts';
import type { RelaySwitch, RelaySwitches } from './relay-switch.ts';
import { isDecrypted, mayLoseSrtp } from './srtp-rollover.ts';

/** How often a call that has to return to its former relay checks whether it is free to do so, in ms. */
const RETRY_MS = 100;

/** How a planned move ended. After `failed`, the call is at its former relay, if that relay still works. */
export type MoveEnd =
  | { readonly result: 'moved' | 'interrupted' }
  | {
      readonly result: 'failed';
      readonly reason: string;
      /**
       * When to try again. `soon`: the relay has refused the call, or the failure is unproven. `never`: another attempt
       * would endanger the audio.
       */
      readonly retry: 'soon' | 'later' | 'never';
    };

type Failure = MoveEnd & { result: 'failed' };

const SRTP_AT_RISK: Failure = { result: 'failed', reason: 'SRTP might not survive the move', retry: 'never' };

/** The call that moves, and who is told the result. */
export interface MovePlan {
  readonly call: Call;
  readonly from: MediaSession;
  readonly to: RelayAddress;
  /** Whether this is a canary call, whose outcome other calls wait for. */
  readonly isCanary: boolean;
  readonly done: (end: MoveEnd) => void;
}

export interface PlannedMoveParts extends FormerSessionsParts, MovedAudioParts, MoveOutcomesParts {
  readonly muteCalls: MuteCalls;
  readonly switches: RelaySwitches;
}

/**
 * Moves a call away from a relay that still carries it. The move listens at that relay first, then offers the endpoints the new relay, and
 * waits there for the audio that it has heard before. If an endpoint refuses, or its audio is missing, the call returns.
 */
export class PlannedMove {
  readonly #parts: PlannedMoveParts;
  readonly #plan: MovePlan;
  readonly #call: Call;
  readonly #outcomes: MoveOutcomes;
  readonly #audio: MovedAudio;
  readonly #accepted = new Set<LegIndex>();
  /** Whether the call returns for missing audio. That counts against a peer only if its audio is back afterwards. */
  #isAudioMissing = false;
  #state: 'preparing' | 'offered' | 'returning' | 'over' = 'preparing';

  constructor(parts: PlannedMoveParts, plan: MovePlan) {
    this.#parts = parts;
    this.#plan = plan;
    this.#call = plan.call;
    this.#audio = new MovedAudio(parts, plan.call);
    this.#outcomes = new MoveOutcomes(parts, plan.call, nameOfRelay(plan.to));
  }

  start(): void {
    const { from, isCanary } = this.#plan;
    if (isCanary) this.#outcomes.open();
    this.#audio.listenBefore(relayOf(from), this.#prepare.bind(this));
  }

  #prepare(): void {
    const { runtime, switches } = this.#parts;
    const { record } = this.#call;
    const { packets, sending } = this.#audio;
    const ageMs = runtime.wallMs() - record.createdMs;
    if (mayLoseSrtp(record, { ageMs, mayRewrite: this.#mayRewrite, packets })) {
      this.#end(SRTP_AT_RISK);
      return;
    }
    for (const leg of sending) this.#outcomes.noteAudio(leg);
    this.#outcomes.askSilent(() => {
      switches.inTurn(this.#switch.bind(this));
    });
  }

  #switch(): void {
    const { switches } = this.#parts;
    const { from, to } = this.#plan;
    const failed: RelaySwitch['failed'] = (cause) => {
      const reason =
        cause === 'refused'
          ? `${nameOfRelay(to)} did not take the call`
          : 'an endpoint has sent no session description';
      this.#end(cause === 'interrupted' ? { result: cause } : { result: 'failed', reason, retry: 'soon' });
    };
    if (this.#isAt(relayOf(from)) && switches.mayBegin(this.#call))
      switches.begin(this.#call, { target: from.target, relay: to, taken: this.#observe.bind(this), failed });
    else failed('interrupted');
  }

  #observe(): RehomeObserver {
    this.#state = 'offered';
    return {
      leg: (_call, effect) => {
        this.#responded(effect);
      },
      ended: ({ record }, { leg, reason, status }) => {
        if (!record.hangUp) this.#outcomes.settle(leg, 'dropped', status);
        this.#end({ result: 'failed', reason, retry: 'never' });
      },
      settled: (_call, result) => {
        if (this.#state !== 'offered') return;
        if (result === 'rehomed') this.#audio.listenAfter(this.#plan.to, this.#judge.bind(this));
        else this.#end({ result: 'interrupted' });
      },
    };
  }

  #responded(effect: RehomeEffect & { type: 'home' | 'kept' }): void {
    const { leg } = effect;
    this.#parts.runtime.metrics.mediaMoves.inc({ result: effect.type === 'home' ? 'accepted' : 'refused' });
    if (effect.type === 'home') {
      if (effect.by !== 'endpoint') this.#accepted.add(leg);
      return;
    }
    const { state, status } = effect.rehomeResult;
    const isProven = this.#outcomes.settle(leg, state === 'refused' ? state : 'unreachable', status);
    this.#return(failureOf(leg, effect.reason, isProven));
  }

  #judge(arrival: Arrival): void {
    if (arrival.kind === 'unknown' || !this.#isAt(this.#plan.to)) {
      this.#end({ result: 'interrupted' });
    } else if (arrival.kind === 'undecrypted') {
      this.#outcomes.settle(arrival.leg, 'mute');
      this.#return(failureOf(arrival.leg, 'the new relay cannot decrypt its audio', true));
    } else if (arrival.kind === 'missing') {
      this.#isAudioMissing = true;
      this.#return(failureOf(arrival.leg, 'its audio did not reach the new relay', false));
    } else {
      for (const leg of BOTH_LEGS) this.#outcomes.settle(leg, 'followed');
      this.#end({ result: 'moved' });
    }
  }

  #return(failure: Failure): void {
    if (this.#state !== 'offered') return;
    this.#state = 'returning';
    this.#parts.runtime.decisions.aboutCall(
      this.#call.record,
      'relay',
      `returns to its media relay: ${failure.reason}`,
    );
    this.#returnLater(failure);
  }

  #returnLater(failure: Failure): void {
    const { switches, wheel } = this.#parts;
    wheel.set(RETRY_MS, () => {
      switches.inTurn(this.#switchBack.bind(this, failure));
    });
  }

  #switchBack(failure: Failure): void {
    const { muteCalls, relays, switches } = this.#parts;
    const [call, { from, to }] = [this.#call, this.#plan];
    const failed: RelaySwitch['failed'] = (cause) => {
      if (cause === 'interrupted') {
        this.#returnLater(failure);
        return;
      }
      muteCalls.watch(call);
      this.#end(failure);
    };
    if (!this.#isAt(to)) this.#end(failure);
    else if (!relays.isUsable(from.target, relayOf(from))) failed('refused');
    else if (!switches.mayBegin(call)) failed('interrupted');
    else {
      const legs = [...this.#accepted];
      const restartsStreams = legs.some((leg) => isDecrypted(call.record, leg, this.#mayRewrite));
      // A relay restarts the streams of a session only once.
      const taken = this.#observeReturn.bind(
        this,
        restartsStreams ? { ...failure, retry: 'never' } : failure,
      );
      switches.begin(call, {
        target: from.target,
        relay: relayOf(from),
        legs,
        restartsStreams,
        taken,
        failed,
      });
    }
  }

  #observeReturn(failure: Failure): RehomeObserver {
    const end = this.#end.bind(this, failure);
    return {
      leg: (_call, { type }) => {
        if (type === 'kept') end();
      },
      ended: end,
      settled: () => {
        if (this.#isAudioMissing) this.#listenAfterReturn(failure);
        else end();
      },
    };
  }

  #listenAfterReturn(failure: Failure): void {
    this.#audio.listenAfterReturn(relayOf(this.#plan.from), (resumed) => {
      for (const leg of resumed) this.#outcomes.settle(leg, 'mute');
      this.#end(resumed.length > 0 && failure.retry === 'soon' ? { ...failure, retry: 'later' } : failure);
    });
  }

  get #mayRewrite(): boolean {
    return this.#parts.media.commands.mayRewrite(this.#call.record, relayOf(this.#plan.from));
  }

  /** Whether the call still is this pod's, and has a working session at this relay. */
  #isAt(relay: RelayAddress): boolean {
    const { media, switches } = this.#parts;
    const call = this.#call;
    return call.phase.name === 'up' && media.isAt(call.record, relay) && !switches.lacksRelay(call);
  }

  #end(end: MoveEnd): void {
    const { done, from, to } = this.#plan;
    if (this.#state === 'over') return;
    // A re-home may be waiting for the move.
    if (this.#state === 'preparing') offersOf(this.#call)?.notify({ type: 'relay' });
    else
      for (const relay of [relayOf(from), to])
        if (!this.#parts.media.isAt(this.#call.record, relay))
          leaveWhenUnused(this.#parts, this.#call, relay, end.result === 'moved');
    this.#state = 'over';
    this.#outcomes.close();
    done(end);
  }
}

function failureOf(leg: LegIndex, why: string, isProven: boolean): Failure {
  return {
    result: 'failed',
    reason: `${leg === 0 ? 'caller' : 'callee'}: ${why}`,
    retry: isProven ? 'later' : 'soon',
  };
}
