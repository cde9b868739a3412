import type { DialogRecord, MediaSession, ReplacementCause, Switched } from '../../dialog/record.ts';
import { isTemporary, type RehomeEffect } from '../../rehoming/index.ts';
import type { Failure } from '../../replacement/policy.ts';
import {
  confirmSwitch,
  needsReoffer,
  switchBack,
  switchServer,
  type NewServer,
} from '../../replacement/steps.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import { leaveRelayLater } from '../media/former-relays.ts';
import { relayOf } from '../../dialog/relay-address.ts';
import { offersOf } from '../rehoming/call-offers.ts';
import type { RehomingLayer } from '../rehoming/layer.ts';
import type { FormerLegs } from './former-legs.ts';

/** A lease that still holds so long after a commit was renewed since, so the standbys are not merely cut off. In ms. */
const LEASE_PROOF_MS = 1_000;

/** Dependencies of `ServerSwitch`. */
export interface ServerSwitchParts extends RehomingLayer {
  readonly formerLegs: FormerLegs;
}

/** The call that changes its server, and who is told the result. */
export interface SwitchStart {
  readonly call: Call;
  readonly cause: ReplacementCause;
  /** How long a caller may refuse for a reason that passes, if the call cannot return. */
  readonly patienceMs: number;
  /** `isStranded`: the caller has refused, and the old server is gone. */
  readonly done: (failure?: Failure, isStranded?: boolean) => void;
}

/** Connects the caller to the server that has answered, and lets the old one go; or returns to it if the caller refuses. */
export class ServerSwitch {
  readonly cause: ReplacementCause;
  readonly #runtime: Runtime;
  readonly #parts: ServerSwitchParts;
  readonly #start: SwitchStart;
  readonly #beganMs: number;
  #state: 'uncopied' | 'copying' | 'copied' | 'offered' | 'accepted' | 'over' = 'uncopied';
  /** Sends the ACK to the new server. */
  #acknowledge: () => void = () => undefined;
  /** Undefined unless the caller has refused. */
  #patientUntilMs: number | undefined;
  /** The media relays of the two servers, if they differ. The call keeps one of them. */
  #relays: readonly (MediaSession | undefined)[] = [];

  constructor(runtime: Runtime, parts: ServerSwitchParts, start: SwitchStart) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#start = start;
    this.#beganMs = runtime.monotonicMs();
    this.cause = start.cause;
  }

  /** The ACK waits for a standby: a server that gets none ends its dialog by itself, if the next owner does not know it. */
  commit(server: NewServer, accept: (acknowledge: () => void) => void): void {
    const { requests, writer } = this.#parts;
    const { call } = this.#start;
    const { record } = call;
    offersOf(call)?.notify({ type: 'calleeGone' });
    if (server.media) {
      this.#relays = [record.media, server.media];
      call.hasLostMedia = false;
    }
    const edit = (changed: DialogRecord): void => {
      switchServer(changed, server, this.cause);
    };
    writer.change(call, edit, 'local');
    this.#parts.serverCalls.answered(call);
    call.unknownSince = undefined;
    call.keepAlive = undefined;
    const answered = { ...record, legs: [...record.legs] } satisfies typeof record;
    this.#acknowledge = accept.bind(undefined, () => {
      requests.acknowledge(answered, 1, server.ack);
    });
    this.#copy();
  }

  /** Goes on with a commit of the former owner, which may have acknowledged neither 2xx. An ACK that belongs to no INVITE is ignored. */
  resume({ ack, callerCSeq, former }: Switched): void {
    const { requests } = this.#parts;
    const { record } = this.#start.call;
    if (former?.media) this.#relays = [former.media, record.media];
    requests.acknowledge(record, 1, ack);
    if (needsReoffer(record)) requests.acknowledge(record, 0, { cseq: callerCSeq });
    this.#state = 'copied';
    this.advance();
  }

  /** Takes the next step; to be called repeatedly. */
  advance(): void {
    const { call } = this.#start;
    if (call.phase.name !== 'up' || !this.#parts.mesh.mayAct(call.record.shard)) return;
    if (this.#state === 'uncopied') this.#copy();
    if (this.#state === 'copied') this.#offer();
    if (this.#state === 'accepted') this.#confirm();
    else if (this.#state === 'offered' && this.#patientUntilMs !== undefined)
      this.#refused(this.#patientUntilMs);
  }

  stop(): void {
    this.#state = 'over';
    for (const media of this.#relays)
      if (media) leaveRelayLater(this.#parts, this.#start.call, relayOf(media));
    this.#relays = [];
  }

  #copy(): void {
    this.#state = 'copying';
    this.#parts.writer.save(this.#start.call, 'confirmed', (isConfirmed) => {
      const isSafe = isConfirmed && !this.#mayBeCutOff();
      if (isSafe) this.#acknowledge();
      if (this.#state !== 'copying') return;
      this.#state = isSafe ? 'copied' : 'uncopied';
      if (isSafe) this.advance();
    });
  }

  /** The streams to the standbys break before the lease ends. */
  #mayBeCutOff(): boolean {
    const { config, mesh, monotonicMs } = this.#parts;
    if (config.replication.factor === 0 || mesh.inSyncStandbys(this.#start.call.record.shard) > 0)
      return false;
    return mesh.alivePods().length > 0 && monotonicMs() - this.#beganMs < LEASE_PROOF_MS;
  }

  #offer(): void {
    const { call } = this.#start;
    this.#parts.formerLegs.end(call);
    this.#state = needsReoffer(call.record) ? 'offered' : 'accepted';
    if (this.#state === 'offered')
      this.#parts.rehoming.reoffer(call, [0], { leg: this.#responded.bind(this) });
  }

  /** A caller that does not respond is left to re-homing, which waits for it or ends the call. */
  #responded(_call: Call, effect: RehomeEffect & { type: 'home' | 'kept' }): void {
    if (this.#state !== 'offered' || effect.leg !== 0) return;
    if (effect.type === 'home') {
      if (effect.by === 'INVITE') this.#state = 'accepted';
    } else if (effect.rehomeResult.state === 'refused') {
      const waitMs = isTemporary(effect.rehomeResult.status, 0) ? this.#start.patienceMs : 0;
      this.#patientUntilMs ??= this.#runtime.monotonicMs() + waitMs;
    }
    // The job of re-homing is in the middle of an event.
    this.#runtime.wheel.set(0, this.advance.bind(this));
  }

  #confirm(): void {
    this.#finish(confirmSwitch);
    this.#start.done();
  }

  #refused(patientUntilMs: number): void {
    const { call, done } = this.#start;

    const { former } = call.record.replacement?.switched ?? {};
    // The return to a server that is cut off is no better than having none.
    if ((!former || this.cause === 'lost') && this.#runtime.monotonicMs() < patientUntilMs) return;
    if (!former) {
      done('caller_refused', true);
    } else if (!call.slot.offers?.isAsking() && !call.outbox.isWaiting) {
      this.#return();
      done('caller_refused');
    }
  }

  /** The old server has missed a failover that came after the commit. */
  #return(): void {
    const { media, mesh, rehoming } = this.#parts;
    const { call } = this.#start;
    offersOf(call)?.notify({ type: 'calleeGone' });
    this.#finish(switchBack);
    media.restore(call);
    const isHome = call.record.legs[1].home.pod === mesh.pod;
    rehoming.reoffer(call, isHome ? [] : [1]);
  }

  #finish(edit: (record: DialogRecord) => void): void {
    const { call } = this.#start;
    this.#state = 'over';
    this.#parts.writer.change(call, edit, 'request', () => {
      this.#parts.formerLegs.end(call);
    });
  }
}
