import type { Leg, LegIndex } from '../../dialog/record.ts';
import { formatReason, type Reason } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import { BOTH_LEGS, type Call } from '../calls/call.ts';
import type { CallEnd } from '../calls/cdr/cdr.ts';
import type { RehomingLayer } from '../rehoming/layer.ts';
import type { Server } from '../routes/server.ts';
import { PacedCalls, type Turn } from './paced-calls.ts';

/** A call without its server. */
export interface Loss {
  readonly leg: LegIndex;
  readonly server: Server;
  /** `silent`: the server is lost. `restarted`: it answers, but no longer knows this call. */
  readonly cause: 'silent' | 'restarted';
}

/** Values of Reason (RFC 3326). */
const REASONS: Readonly<Record<Loss['cause'], Reason>> = {
  silent: { protocol: 'SIP', cause: 503, text: 'Server lost' },
  restarted: { protocol: 'SIP', cause: 481, text: 'Server lost the call' },
};

/** Does with the calls of a lost server what `whenServerLost` says. */
export class LostCalls {
  readonly #parts: RehomingLayer;
  readonly #queue: PacedCalls;
  /** The legs whose servers have answered 481. */
  readonly #forgotten = new WeakSet<Leg>();
  #rescue: (call: Call, loss: Loss) => boolean = () => false;

  constructor(runtime: Runtime, parts: RehomingLayer) {
    this.#parts = parts;
    this.#queue = new PacedCalls(runtime, parts.rehoming, this.#take.bind(this));
    const { serverCalls, servers } = parts;
    servers.onChange((server) => {
      if (!server.isLost) return;
      for (const call of serverCalls.at(server))
        if (server.isWatched || call.phase.name === 'ringing') this.#queue.add(call);
    });
    // A call that is taken over may have lost its server before. A new one tries whether the server is back.
    serverCalls.onChange((server, call) => {
      if (server.isLost && server.isWatched && call.phase.name !== 'ringing') this.#queue.add(call);
    });
  }

  /** Asks `rescue` before an answered call is ended. It returns whether it takes care of the call. */
  onLoss(rescue: (call: Call, loss: Loss) => boolean): void {
    this.#rescue = rescue;
  }

  /** Looks again whether a call has lost its server. */
  add(call: Call): void {
    this.#queue.add(call);
  }

  /** The endpoint of a leg has answered 481, and no BYE explains that. False if `whenServerLost` leaves the call to whoever asked. */
  forgotten(call: Call, leg: LegIndex): boolean {
    const server = call.servers[leg];
    if (server?.isWatched !== true) return false;
    this.#forgotten.add(call.record.legs[leg]);
    this.#queue.add(call);
    return true;
  }

  /** Whether a server may be silent only because its site is cut off. Its call may go on there, and must not be ended (protocol §11). */
  isInDoubt({ record }: Call, { cause, leg, server }: Loss): boolean {
    return cause === 'silent' && this.#parts.otherSites.isSilent(record.legs[leg].site || server.site);
  }

  /** Ends an answered call with a BYE that says why. The server gets one, too, in case it is only cut off. */
  hangUp(call: Call, { cause, leg: lost }: Loss, detail = ''): Turn {
    const { closer, rehoming, replicator, requests } = this.#parts;
    const legs = BOTH_LEGS.filter((leg) => cause === 'silent' || leg !== lost);
    if (!legs.every((leg) => replicator.prepareCSeq(call, leg))) return 'later';
    const reason = reasonOf(cause, detail);
    for (const leg of legs) requests.hangUp(call.record, leg, { reasons: [reason] });
    rehoming.stop(call);
    closer.close(call, 'server_lost', reason);
    return 'sent';
  }

  /** The server may be back by the time of a call's turn. */
  #take(call: Call): Turn {
    const { phase, record } = call;
    const loss = this.#lossOf(call);
    if (phase.name === 'ringing') {
      const [, callee] = call.servers;
      if (loss) phase.setup.giveUp(endOf(loss.cause));
      else if (callee?.isLost === true)
        phase.setup.leaveServer(callee.isWatched ? endOf('silent') : undefined);
      else return 'needless';
      return 'sent';
    }
    if (!loss) return 'needless';
    if (phase.name !== 'up' || !this.#parts.mesh.mayAct(record.shard)) return 'later';
    return this.#rescue(call, loss) || this.isInDoubt(call, loss) ? 'needless' : this.hangUp(call, loss);
  }

  #lossOf(call: Call): Loss | undefined {
    for (const leg of BOTH_LEGS.toReversed()) {
      const server = call.servers[leg];
      if (server?.isWatched !== true) continue;
      if (this.#forgotten.has(call.record.legs[leg])) return { leg, server, cause: 'restarted' };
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

/** A call whose callee has not rung yet may go on to the next address. */
function isBoundTo({ phase, record }: Call, leg: LegIndex): boolean {
  return phase.name !== 'ringing' || leg === 0 || record.ringMs > 0;
}
