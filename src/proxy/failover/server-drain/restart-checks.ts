import { memoised } from '../../../common/memoised.ts';
import type { Leg, LegIndex } from '../../../dialog/record/record.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import { DEFAULT_PROBE } from '../../../schema/config/proxy-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { Answer } from '../../calls/liveness/cross-check.ts';
import type { Liveness, Question } from '../../calls/liveness/liveness.ts';
import type { LostCalls } from '../../calls/ending/lost-calls.ts';
import type { PingMethod } from '../../calls/leg-service.ts';
import type { ServerCalls } from '../../calls/server-calls.ts';
import type { Server } from '../../routing/targets/server.ts';
import type { Servers } from '../../routing/targets/servers.ts';

const ROUND_MS = 500;
/** A call whose check has told nothing is not checked again for this long, in ms. */
const REST_MS = 60_000;

/** The checks of one server. Times are in ms of the monotonic clock. */
interface Schedule {
  dueMs: number;
  /** The method of the last check. */
  method?: PingMethod | undefined;
  resting?: { readonly id: string; readonly untilMs: number };
}

export interface RestartChecksParts {
  readonly liveness: Liveness;
  readonly lostCalls: LostCalls;
  readonly serverCalls: ServerCalls;
  readonly servers: Servers;
}

/**
 * Finds servers that have restarted between two probes. As often as a server is probed, it gets a request within its
 * oldest call. If it no longer knows that call, it is asked about each of its other calls, since a single lost BYE
 * would look the same as a restart.
 */
export class RestartChecks {
  readonly #runtime: Runtime;
  readonly #parts: RestartChecksParts;
  readonly #scheduleOf = memoised<Server, Schedule>(() => ({ dueMs: 0 }));
  readonly #rounds: RepeatedTask;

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

  /** Checks each busy server whose check is due. Returns whether there are servers left to check. */
  #round(): boolean {
    const nowMs = this.#runtime.monotonicMs();
    const busy = [...this.#parts.serverCalls.busy].filter(({ isWatched }) => isWatched);
    for (const server of busy) {
      // A server that has never answered a probe may take an OPTIONS for an error, and end the call.
      if (!server.hasAnswered || server.silences > 0) continue;
      const schedule = this.#scheduleOf(server);
      const { name } = this.#parts.liveness.methods.ofServer(server);
      if (name !== schedule.method) delete schedule.resting;
      else if (nowMs < schedule.dueMs) continue;
      if (!this.#askOne(server, nowMs)) continue;
      schedule.method = name;
      schedule.dueMs = nowMs + (server.settings?.probe ?? DEFAULT_PROBE).intervalSeconds * 1000;
    }
    return busy.length > 0;
  }

  /**
   * Asks the server about one call; false if no call can be asked. Until the check method is proven to work, it takes
   * the newest call, since older ones may date from before a restart.
   */
  #askOne(server: Server, nowMs: number): boolean {
    const { liveness, lostCalls, serverCalls } = this.#parts;
    const schedule = this.#scheduleOf(server);
    const isProven = liveness.methods.ofServer(server).isProven();
    const calls = isProven ? serverCalls.at(server) : [...serverCalls.at(server)].reverse();
    const call = this.#first(calls, server, (leg) => this.#isUndecided(leg));
    if (!call) return false;
    const { id } = call.record;
    if (!isProven && schedule.resting?.id === id && nowMs < schedule.resting.untilMs) return true;
    const isOldest = call === this.#first(serverCalls.at(server), server, () => true);
    const done = (answer: Answer | undefined): void => {
      if (!answer) return;
      if (answer === 'gone') this.#askAll(server);
      else if (answer !== 'known') schedule.resting = { id, untilMs: nowMs + REST_MS };
      else if (isOldest) lostCalls.noteIntact(server, this.#runtime.wallMs());
    };
    this.#ask(call, server, { priority: 'call', done });
    return true;
  }

  #first(calls: Iterable<Call>, server: Server, isSought: (leg: Leg) => boolean): Call | undefined {
    const { liveness } = this.#parts;
    for (const call of calls) {
      const index = legAt(call, server);
      const leg = call.record.legs[index];
      const mayAsk = call.servers[index] === server && liveness.mayAsk(call, index);
      if (mayAsk && !liveness.deniesAll(leg) && isSought(leg)) return call;
    }
    return undefined;
  }

  #askAll(server: Server): void {
    for (const call of this.#parts.serverCalls.at(server)) this.#ask(call, server, {});
  }

  #ask(call: Call, server: Server, question: Question): void {
    const index = legAt(call, server);
    if (call.servers[index] === server && this.#isUndecided(call.record.legs[index]))
      this.#parts.liveness.ask(call, index, 'restart', question);
  }

  /** Whether a leg is not being asked, and has not been found forgotten. */
  #isUndecided(leg: Leg): boolean {
    const { answer, atMs } = this.#parts.liveness.lastCheck(leg, 'restart');
    return atMs < Infinity && answer !== 'gone';
  }
}

function legAt({ servers }: Call, server: Server): LegIndex {
  return servers[1] === server ? 1 : 0;
}
