// The last part of a server replacement or a transfer, after the new endpoint has answered. It writes that endpoint
// into the record, waits for a standby, acknowledges the answer, and offers the new SDP to the other endpoint. If that
// endpoint accepts, the old server gets a BYE. If it refuses, the call returns to the old server, if there still is
// one.

import { noteInCall } from '../../../dialog/record/last-alive.ts';
import { replacementAt } from '../../../dialog/record/either-leg.ts';
import {
  otherLeg,
  type EditableRecord,
  type LegIndex,
  type MediaSession,
  type ReplacementCause,
  type Switched,
} from '../../../dialog/record/record.ts';
import { isTemporary, type RehomeEffect } from '../../../policy/rehoming/index.ts';
import type { Failure } from '../../../policy/replacement/policy.ts';
import {
  confirmSwitch,
  needsReoffer,
  switchBack,
  switchServer,
  type NewServer,
} from '../../../policy/replacement/steps.ts';
import type { TimingWheel } from '../../../runtime/timing-wheel.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../call.ts';
import type { CallWriter } from '../call-writer.ts';
import type { Run } from '../operations/operation-run.ts';
import type { LegService } from '../leg-service.ts';
import { RETRY_MS } from '../pacer.ts';
import type { ServerCalls } from '../server-calls.ts';
import { leaveRelayLater } from '../../media/former-relays.ts';
import { relayOf } from '../../../dialog/record/relay-address.ts';
import type { MediaSessions } from '../../media/media-sessions.ts';
import { offersOf } from '../rehoming/call-offers.ts';
import type { Rehoming } from '../rehoming/rehoming.ts';
import type { FormerLegs } from './former-legs.ts';
import { mayBePartitioned, type LeaseProofParts } from '../lease-proof.ts';

export interface ServerSwitchParts extends LeaseProofParts {
  readonly formerLegs: FormerLegs;
  readonly media: MediaSessions;
  readonly rehoming: Rehoming;
  readonly legService: LegService;
  readonly runtime: Runtime;
  readonly serverCalls: ServerCalls;
  readonly wheel: TimingWheel;
  readonly writer: CallWriter;
}

/** The call that changes its server, and who is told the result. */
export interface SwitchStart {
  readonly leg: LegIndex;
  readonly run: Run;
  readonly cause: ReplacementCause;
  /**
   * How long the other endpoint may go on refusing the offer with a temporary error, if the call cannot return to the
   * old server.
   */
  readonly patienceMs: number;
  /** Further edits of the record: with the commit, and with the step that ends the switch. */
  readonly edits?: {
    commit: (record: EditableRecord) => void;
    finish: (record: EditableRecord, isAccepted: boolean) => void;
  };
  /**
   * Gets the result of the switch. `isStranded` means that the other endpoint has refused, and the old server is gone.
   */
  readonly done: (failure?: Failure, isStranded?: boolean) => void;
}

/** Connects the other endpoint to the server that has answered, and lets the old one go; or returns to it if the other endpoint refuses. */
export class ServerSwitch {
  readonly #parts: ServerSwitchParts;
  readonly #start: SwitchStart;
  readonly #call: Call;
  readonly #beganMs: number;
  #state: 'uncopied' | 'copying' | 'copied' | 'offered' | 'accepted' | 'over' = 'uncopied';
  /** Sends the ACK to the new server. */
  #acknowledge: () => void = () => undefined;
  /** Until when refusals of the other endpoint are tolerated; undefined unless it has refused. */
  #patientUntilMs: number | undefined;
  /** The media relays of the two servers, if they differ. The call keeps one of them. */
  #relays: readonly (MediaSession | undefined)[] = [];

  constructor(parts: ServerSwitchParts, start: SwitchStart) {
    this.#parts = parts;
    this.#start = start;
    this.#call = start.run.call;
    this.#beganMs = parts.runtime.monotonicMs();
  }

  /**
   * Writes the new server into the record, and replicates that. The ACK waits for a standby, because a server that gets
   * no ACK ends its dialog by itself, as it should if the next owner does not know of it.
   */
  commit(server: NewServer, accept: (acknowledge: () => void) => void): void {
    const { legService, writer } = this.#parts;
    const [call, leg] = [this.#call, this.#start.leg];
    const { record } = call;
    offersOf(call)?.notify({ type: 'gone', leg });
    if (server.media) {
      this.#relays = [record.media, server.media];
      call.hasLostMedia = false;
    }
    const edit = (changed: EditableRecord): void => {
      this.#start.edits?.commit(changed);
      switchServer(changed, leg, server, this.#start.cause);
      noteInCall(changed.legs[leg], this.#parts.runtime.wallMs());
    };
    writer.change(call, edit, 'local');
    this.#parts.serverCalls.answered(call, leg);
    call.unknownSince = undefined;
    call.keepAlive = undefined;
    const answered = writer.edit(call, (switched): EditableRecord => ({
      ...switched,
      legs: [...switched.legs],
    }));
    this.#acknowledge = accept.bind(undefined, () => {
      legService.acknowledge(answered, leg, server.ack);
    });
    this.#copy();
  }

  /**
   * Continues a switch that the former owner has committed. That pod may have acknowledged neither 2xx, so the ACKs are
   * sent again. An ACK that belongs to no INVITE is ignored.
   */
  resume({ ack, callerCSeq, former }: Switched): void {
    const { legService } = this.#parts;
    const [call, leg] = [this.#call, this.#start.leg];
    const { record } = call;
    if (former?.media) this.#relays = [former.media, record.media];
    legService.acknowledge(call, leg, ack);
    if (needsReoffer(record, leg)) legService.acknowledge(call, otherLeg(leg), { cseq: callerCSeq });
    this.#state = 'copied';
    this.#start.run.proceed();
  }

  step(): void {
    if (this.#state === 'uncopied') this.#copy();
    if (this.#state === 'copied') this.#offer();
    if (this.#state === 'accepted') this.#confirm();
    else if (this.#state === 'offered' && this.#patientUntilMs !== undefined)
      this.#refused(this.#patientUntilMs);
  }

  stop(): void {
    this.#state = 'over';
    for (const media of this.#relays) if (media) leaveRelayLater(this.#parts, this.#call, relayOf(media));
    this.#relays = [];
  }

  #copy(): void {
    this.#state = 'copying';
    // A transfer needs a remote standby, since another site that missed its commit would call its party again.
    const durability = this.#call.record.beforeTransfer ? 'remote' : 'confirmed';
    this.#parts.writer.save(this.#call, durability, (isConfirmed) => {
      const isSafe = isConfirmed && !mayBePartitioned(this.#parts, this.#call, this.#beganMs);
      if (isSafe) this.#acknowledge();
      if (this.#state !== 'copying') return;
      if (isSafe) this.#goOn('copied');
      else this.#parts.wheel.set(RETRY_MS, this.#goOn.bind(this, 'uncopied'));
    });
  }

  #goOn(state: 'copied' | 'uncopied'): void {
    if (this.#state !== 'copying') return;
    this.#state = state;
    this.#start.run.proceed();
  }

  #offer(): void {
    const [call, leg] = [this.#call, this.#start.leg];
    this.#parts.formerLegs.end(call, leg);
    this.#state = needsReoffer(call.record, leg) ? 'offered' : 'accepted';
    if (this.#state === 'offered')
      this.#parts.rehoming.reoffer(call, [otherLeg(leg)], { leg: this.#responded.bind(this) });
  }

  /**
   * Notes how the other endpoint has responded to the offer. Silence is left to re-homing, which waits for the endpoint
   * or ends the call.
   */
  #responded(_call: Call, effect: RehomeEffect & { type: 'home' | 'kept' }): void {
    if (this.#state !== 'offered' || effect.leg === this.#start.leg) return;
    if (effect.type === 'home') {
      if (effect.by === 'INVITE') this.#state = 'accepted';
    } else if (effect.rehomeResult.state === 'refused') {
      const waitMs = isTemporary(effect.rehomeResult.status, 0) ? this.#start.patienceMs : 0;
      this.#patientUntilMs ??= this.#parts.runtime.monotonicMs() + waitMs;
    }
    // The step is deferred, since the re-homing job is in the middle of handling an event.
    this.#start.run.wake();
  }

  #confirm(): void {
    this.#finish(confirmSwitch);
    this.#start.done();
  }

  #refused(patientUntilMs: number): void {
    const call = this.#call;
    const { done, leg } = this.#start;

    const { former } = replacementAt(call.record, leg)?.switched ?? {};
    // Refusals are also tolerated if the old server is partitioned, since returning to it is no better than having
    // none.
    const leftMs =
      !former || this.#start.cause === 'lost' ? patientUntilMs - this.#parts.runtime.monotonicMs() : 0;
    if (leftMs > 0) {
      this.#start.run.wakeIn(leftMs);
    } else if (!former) {
      done('caller_refused', true);
    } else if (!call.slot.offers?.isAsking() && !call.outbox.isWaiting) {
      this.#return();
      done('caller_refused');
    }
  }

  /** Returns the call to the old server. That server is re-homed if it has missed a failover since the commit. */
  #return(): void {
    const { media, mesh, rehoming } = this.#parts;
    const [call, leg] = [this.#call, this.#start.leg];
    offersOf(call)?.notify({ type: 'gone', leg });
    this.#finish(switchBack);
    media.restore(call);
    const isHome = call.record.legs[leg].home.pod === mesh.pod;
    rehoming.reoffer(call, isHome ? [] : [leg]);
  }

  #finish(step: (record: EditableRecord, leg: LegIndex) => void): void {
    const [call, leg] = [this.#call, this.#start.leg];
    this.#state = 'over';
    const edit = (record: EditableRecord): void => {
      step(record, leg);
      this.#start.edits?.finish(record, step === confirmSwitch);
    };
    this.#parts.writer.change(call, edit, 'request', () => {
      this.#parts.formerLegs.end(call, leg);
    });
  }
}
