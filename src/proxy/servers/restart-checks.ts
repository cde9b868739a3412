import { memoised } from '../../common/memoised.ts';
import { hasReferrerLeft } from '../../dialog/either-leg.ts';
import type { Leg, LegIndex } from '../../dialog/record.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import { DEFAULT_PROBE } from '../../schema/config/proxy-config.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import type { CallWriter } from '../calls/call-writer.ts';
import type { LateByes } from '../calls/late-byes.ts';
import type { LostCalls } from '../calls/lost-calls.ts';
import type { OwedAnswers } from '../calls/owed-answers.ts';
import type { OwnRequests } from '../calls/own-requests.ts';
import type { Pacer, Turn } from '../calls/pacer.ts';
import type { ServerCalls } from '../calls/server-calls.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Server } from '../routes/server.ts';
import type { Servers } from '../routes/servers.ts';
import { CheckMethod } from './check-method.ts';

const ROUND_MS = 500;

/** What the checks have found out about a server. */
interface Checks {
  /** When the next one is due, in ms of the monotonic clock. */
  dueMs: number;
  /** How often all its calls were asked for. */
  rounds: number;
  readonly method: CheckMethod;
}

export interface RestartChecksParts {
  readonly lateByes: LateByes;
  readonly lostCalls: LostCalls;
  readonly mesh: MeshView;
  readonly owedAnswers: OwedAnswers;
  readonly pacer: Pacer;
  readonly requests: OwnRequests;
  readonly serverCalls: ServerCalls;
  readonly servers: Servers;
  readonly writer: CallWriter;
}

/**
 * Finds servers that have restarted between two probes. As often as a server is probed, it gets a request within its oldest call. If it
 * no longer knows that one, it is asked for each of the others, because a single lost BYE has the same effect.
 */
export class RestartChecks {
  readonly #runtime: Runtime;
  readonly #parts: RestartChecksParts;
  readonly #checksOf = memoised((server: Server): Checks => ({
    dueMs: 0,
    rounds: 0,
    method: new CheckMethod(this.#runtime, this.#parts.requests, server),
  }));
  readonly #rounds: RepeatedTask;
  /** The legs that are being asked, or that their server has forgotten. */
  readonly #asked = new WeakSet<Leg>();

  constructor(runtime: Runtime, parts: RestartChecksParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#rounds = new RepeatedTask(runtime.wheel, ROUND_MS, () => this.#round());
    parts.serverCalls.onChange(({ isWatched }) => {
      if (isWatched) this.#rounds.wake();
    });
    parts.servers.onAnnouncement(() => {
      this.#rounds.wake();
    });
  }

  /** Returns whether there are servers to check. */
  #round(): boolean {
    const nowMs = this.#runtime.monotonicMs();
    const busy = [...this.#parts.serverCalls.busy].filter(({ isWatched }) => isWatched);
    for (const server of busy) {
      // One that has never answered a probe may take an OPTIONS for an error, and end the call.
      if (!server.hasAnswered || server.silences > 0) continue;
      const checks = this.#checksOf(server);
      if (nowMs < checks.dueMs || !this.#askOne(server)) continue;
      checks.dueMs = nowMs + (server.settings?.probe ?? DEFAULT_PROBE).intervalSeconds * 1000;
    }
    return busy.length > 0;
  }

  /** Until the method is proven, the newest call is asked: the older ones may be from before a restart. */
  #askOne(server: Server): boolean {
    const askOthers = this.#askAll.bind(this, server);
    const calls = this.#parts.serverCalls.at(server);
    for (const call of this.#checksOf(server).method.isProven() ? calls : [...calls].reverse())
      if (this.#ask(call, server, askOthers) === 'sent') return true;
    return false;
  }

  /** A later round takes the place of one whose calls still wait for their turn. */
  #askAll(server: Server): void {
    const { pacer, serverCalls } = this.#parts;
    const checks = this.#checksOf(server);
    const round = ++checks.rounds;
    for (const call of serverCalls.at(server)) {
      const run = (): Turn => (round === checks.rounds ? this.#ask(call, server) : 'needless');
      pacer.add({ priority: 'check', peers: [server], run });
    }
  }

  /** A leg that is being re-homed gets other requests. */
  #needsCheck({ record, slot }: Call, leg: LegIndex): boolean {
    return !this.#asked.has(record.legs[leg]) && !slot.offers?.isDue(leg) && !hasReferrerLeft(record, leg);
  }

  #ask(call: Call, server: Server, forgotten?: () => void): Turn {
    const { mesh, writer, requests } = this.#parts;
    const leg = call.servers[1] === server ? 1 : 0;
    if (call.phase.name !== 'up' || call.servers[leg] !== server) return 'needless';
    const asked = call.record.legs[leg];
    if (!this.#needsCheck(call, leg)) return 'needless';
    if (leg === 0 && this.#parts.owedAnswers.awaitsFirstAck(call)) return 'later';
    if (!mesh.mayAct(call.record.shard) || !writer.prepareCSeq(call, leg)) return 'later';
    this.#asked.add(asked);
    const checks = this.#checksOf(server);
    const { name } = checks.method;
    const responded = (status: number): void => {
      checks.method.note(name, status);
      if (status === 481 && checks.method.isProven(name)) this.#unknown(call, leg, asked, forgotten);
      else this.#asked.delete(asked);
    };
    requests.ping(call, leg, responded, name);
    writer.edit(call, (record) => {
      checks.method.review(record, leg, () => (checks.dueMs = 0));
    });
    return 'sent';
  }

  /** The server may have hung up a moment ago. */
  #unknown(call: Call, leg: LegIndex, asked: Leg, forgotten?: () => void): void {
    const { lateByes, lostCalls } = this.#parts;
    lateByes.wait(call, leg, () => {
      if (call.record.legs[leg] === asked && lostCalls.forgotten(call, leg)) forgotten?.();
    });
  }
}
