// Handles the calls whose server is lost, or has restarted and forgotten them. A ringing call tries the next address or
// fails. An answered call gets another server if a `Rescuer` takes it, and is otherwise ended with BYEs.

import { hasReferrerLeft } from '../../../dialog/record/either-leg.ts';
import { otherLeg, type Leg, type LegIndex } from '../../../dialog/record/record.ts';
import { formatReason, type Reason } from '../../../sip/index.ts';
import { EDIT } from '../../base/edit-key.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { Servers } from '../../routing/targets/servers.ts';
import type { LegService } from '../leg-service.ts';
import type { CallCloser, Ending } from './call-closer.ts';
import { BOTH_LEGS, type Call } from '../call.ts';
import type { CallEnd } from '../../cdr/cdr.ts';
import type { Server } from '../../routing/targets/server.ts';
import { peersOf, type Pacer, type Turn } from '../pacer.ts';
import type { ServerCalls } from '../server-calls.ts';

/** A call without its server. */
export interface Loss {
  readonly leg: LegIndex;
  readonly server: Server;
  /** `silent`: the server is lost. `restarted`: it answers, but no longer knows this call. `mute`: its RTP has stopped. */
  readonly cause: 'silent' | 'restarted' | 'mute';
}

/** Values of Reason (RFC 3326). */
const REASONS: Readonly<Record<Loss['cause'], Reason>> = {
  silent: { protocol: 'SIP', cause: 503, text: 'Server lost' },
  restarted: { protocol: 'SIP', cause: 481, text: 'Server lost the call' },
  mute: { protocol: 'SIP', cause: 503, text: 'Server sends no media' },
};

/** Something that can give a call another server. */
export interface Rescuer {
  /** Whether a server that is gone would be replaced. */
  mayRescue(call: Call, leg: LegIndex): boolean;
  /** Tries to give a call another server. Returns true if it takes the call, which then gets a new server or a BYE. */
  rescue(call: Call, loss: Loss): boolean;
}

export interface LostCallParts {
  readonly closer: CallCloser;
  readonly legService: LegService;
  readonly pacer: Pacer;
  readonly siteReach: SiteReach;
  readonly serverCalls: ServerCalls;
  readonly servers: Servers;
}

/** Applies the setting `whenServerLost` to the calls of a lost server. */
export class LostCalls {
  readonly #parts: LostCallParts;
  /** The legs whose servers have lost this one call. */
  readonly #forgotten = new WeakMap<Leg, Loss['cause']>();
  /** When each server last knew its oldest call, by the wall clock. */
  readonly #intactMs = new WeakMap<Server, number>();
  readonly #rescuers: Rescuer[] = [];

  constructor(parts: LostCallParts) {
    this.#parts = parts;
    const { serverCalls, servers } = parts;
    servers.onChange((server) => {
      if (!server.isLost) return;
      for (const call of serverCalls.at(server))
        if (server.isWatched || call.phase.name === 'ringing') this.add(call);
    });
    // A call that is taken over may have lost its server earlier. A ringing call is left alone, since it tests whether
    // the server is back.
    serverCalls.onChange((server, call) => {
      if (server.isLost && server.isWatched && call.phase.name !== 'ringing') this.add(call);
    });
  }

  /**
   * Adds a rescuer, which is asked before an answered call is ended. The rescuer that was registered last is asked
   * first.
   */
  register(rescuer: Rescuer): void {
    this.#rescuers.unshift(rescuer);
  }

  /**
   * Whether a leg's server would be replaced if it were gone. If not, the code that finds it gone ends the call as
   * usual.
   */
  mayRescue(call: Call, leg: LegIndex): boolean {
    return this.#rescuers.some((each) => each.mayRescue(call, leg));
  }

  /** A request within a call has found the server of a leg gone. Returns whether the call is taken care of. */
  serverGone(call: Call, leg: LegIndex, cause: Loss['cause']): boolean {
    const server = call.servers[leg];
    return server !== undefined && this.mayRescue(call, leg) && this.rescue(call, { leg, server, cause });
  }

  /** Queues a check at the pacer of whether a call has lost its server. */
  add(call: Call): void {
    const priority =
      call.phase.name === 'ringing' || call.record.replacement || call.record.callerReplacement
        ? 'call'
        : 'hangUp';
    this.#parts.pacer.add({ priority, peers: peersOf(call.record), run: () => this.#take(call) });
  }

  /**
   * The endpoint of a leg has answered 481 without a BYE, or is `mute`. Returns true if its server is watched
   * (`whenServerLost`), so that the call is handled here. Otherwise, that is left to the code that has found it out.
   */
  forgotten(call: Call, leg: LegIndex, cause: Loss['cause'] = 'restarted'): boolean {
    const server = call.servers[leg];
    if (server?.isWatched !== true) return false;
    this.#forgotten.set(call.record.legs[leg], cause);
    this.add(call);
    return true;
  }

  /** A server knows its oldest call, so it has not restarted during any of its calls. */
  noteIntact(server: Server, atMs: number): void {
    this.#intactMs.set(server, atMs);
  }

  /** Whether a server may be silent only because it is beyond a network partition. Its call may go on there, and must not be ended (protocol §11). */
  isUnconfirmed({ record }: Call, { cause, leg, server }: Loss): boolean {
    const { siteReach } = this.#parts;
    return cause === 'silent' && siteReach.isPartitioned(siteReach.placeOfServer(record.legs[leg], server));
  }

  /** Ends an answered call with a BYE that says why. The server gets one, too, in case it is only partitioned. */
  hangUp(call: Call, { cause, leg, server }: Loss, detail = ''): Turn {
    const { closer } = this.#parts;
    const legs = cause === 'restarted' ? [otherLeg(leg)] : BOTH_LEGS;
    const ending: Ending = { cause: 'server_lost', legs, reason: reasonOf(cause, detail) };
    if (!closer.mayHangUp(call, ending)) return 'later';
    // The server was in the call for as long as it answered probes, or until it restarted.
    const upMs = cause === 'silent' ? server.answeredMs : (this.#intactMs.get(server) ?? 0);
    const lost = call[EDIT].legs[leg];
    if (!lost.isUnconfirmed) lost.aliveMs = Math.max(lost.aliveMs, upMs);
    closer.hangUp(call, ending);
    return 'sent';
  }

  /** Offers a call that has lost its server to the rescuers. Returns whether one of them takes it. */
  rescue(call: Call, loss: Loss): boolean {
    return this.#rescuers.some((each) => each.rescue(call, loss));
  }

  /** Handles a call in its turn at the pacer. The loss is checked again, since the server may be back by then. */
  #take(call: Call): Turn {
    const { phase } = call;
    const loss = this.#lossOf(call);
    if (phase.name === 'ringing') {
      const [, callee] = call.servers;
      if (loss) phase.setup.giveUp(endOf(loss.cause));
      else if (callee?.isLost === true)
        phase.setup.leaveServer(callee.isWatched ? endOf('silent') : undefined);
      else return 'needless';
      return 'sent';
    }
    return loss ? this.#takeAnswered(call, loss) : 'needless';
  }

  /**
   * Rescues or ends an answered call that has lost its server. A caller can take neither an offer nor a BYE before it
   * has the 2xx (RFC 3261 §15), so the pod first retransmits the 2xx in place of a lost callee.
   */
  #takeAnswered(call: Call, loss: Loss): Turn {
    const { legService } = this.#parts;
    if (!call.may('act')) return 'later';
    if (loss.leg === 1 && legService.answers.awaitsFirstAck(call)) {
      legService.answers.repeat(call);
      return 'later';
    }
    return this.rescue(call, loss) || this.isUnconfirmed(call, loss) ? 'needless' : this.hangUp(call, loss);
  }

  #lossOf(call: Call): Loss | undefined {
    for (const leg of BOTH_LEGS.toReversed()) {
      const server = call.servers[leg];
      if (server?.isWatched !== true || hasReferrerLeft(call.record, leg)) continue;
      const cause = this.#forgotten.get(call.record.legs[leg]);
      if (cause) return { leg, server, cause };
      if (server.isLost && isBoundTo(call, leg)) return { leg, server, cause: 'silent' };
    }
    return undefined;
  }
}

function reasonOf(cause: Loss['cause'], detail = ''): string {
  const reason = REASONS[cause];
  return formatReason(detail === '' ? reason : { ...reason, text: `${reason.text}: ${detail}` });
}

function endOf(cause: Loss['cause']): CallEnd {
  return { status: 503, cause: 'server_lost', reason: reasonOf(cause) };
}

/**
 * Whether a call depends on the server of a leg. It does not if that is a callee that has not rung yet, since the call
 * can then go on to the next address.
 */
function isBoundTo({ phase, record }: Call, leg: LegIndex): boolean {
  return phase.name !== 'ringing' || leg === 0 || record.ringMs > 0;
}
