import { groupBy } from '../../../common/group-by.ts';
import type { RehomeOutcome } from '../../../schema/reports/rehome-outcome.ts';
import { peerOf } from '../../../dialog/record/peer-of.ts';
import { BOTH_LEGS, type Call } from '../../calls/call.ts';
import { newOutcome } from '../../calls/rehoming/new-outcome.ts';
import { DECIDING_CALLS, RESULT_WITHIN_MS, CANARY_CALLS } from '../../calls/rehoming/peer-verdicts.ts';
import { canaryProgress } from '../../calls/rehoming/brake-rules.ts';

/** The peers of a call, each once. */
export function peersOfCall({ record: { legs } }: Call): string[] {
  const [caller, callee] = [peerOf(legs[0]), peerOf(legs[1])];
  return caller === callee ? [caller] : [caller, callee];
}

/** Chooses a few canary calls for each of the peers, at different endpoints if there are several. */
export function canaryCalls(calls: readonly Call[], peers: readonly string[]): Call[] {
  const chosen = new Set<Call>();
  for (const peer of peers) {
    const own = [...chosen, ...calls].filter((call) => peersOfCall(call).includes(peer));
    const byEndpoint = new Map<string, Call>();
    for (const call of own) {
      const { address = '', port = 0 } = call.record.legs.find((leg) => peerOf(leg) === peer)?.peer ?? {};
      if (!byEndpoint.has(`${address} ${port}`)) byEndpoint.set(`${address} ${port}`, call);
    }
    for (const call of [...new Set([...byEndpoint.values(), ...own])].slice(0, CANARY_CALLS))
      chosen.add(call);
  }
  return [...chosen];
}

/** The calls that go to a pod ahead of the others, and how their endpoints follow. */
export class Canary {
  readonly pod: string;
  /** The shard that takes these calls along; undefined if they move singly. */
  readonly shard: string | undefined;
  readonly #beganMs: number;
  /** The outcome of each leg at one of the peers, by call and leg. */
  readonly #outcomes = new Map<string, RehomeOutcome>();

  constructor(
    to: { pod: string; shard?: string },
    calls: readonly Call[],
    peers: readonly string[],
    nowMs: number,
  ) {
    this.pod = to.pod;
    this.shard = to.shard;
    this.#beganMs = nowMs;
    for (const outcome of calls.flatMap(({ record }) =>
      BOTH_LEGS.map((leg) => newOutcome(record, leg, to.pod)),
    ))
      if (peers.includes(outcome.peer))
        this.#outcomes.set(`${outcome.call} ${outcome.leg}`, { ...outcome, doubt: 'checking' });
  }

  /**
   * The peers that need no further canary at this pod. A single failure, a dead call, or a call that has not moved does
   * not decide anything about its peer.
   */
  get decided(): string[] {
    return this.#progress()
      .filter(({ failed, followed, open }) => followed + open > 0 || failed >= DECIDING_CALLS)
      .map(({ peer }) => peer);
  }

  isOver(nowMs: number): boolean {
    if (nowMs - this.#beganMs > RESULT_WITHIN_MS) return true;
    return this.#progress().every(({ followed, open }) => open === 0 || followed >= DECIDING_CALLS);
  }

  learn(outcome: RehomeOutcome): void {
    if (outcome.pod !== this.pod || outcome.doubt === 'checking') return;
    const key = `${outcome.call} ${outcome.leg}`;
    if (this.#outcomes.get(key)?.doubt === 'checking') this.#outcomes.set(key, outcome);
    if (outcome.result === 'dropped') this.leaveOut(outcome.call);
  }

  /** Stops waiting for a call of which no further outcome will come. */
  leaveOut(id: string): void {
    for (const key of BOTH_LEGS.map((leg) => `${id} ${leg}`))
      if (this.#outcomes.get(key)?.doubt === 'checking') this.#outcomes.delete(key);
  }

  #progress(): (ReturnType<typeof canaryProgress> & { peer: string })[] {
    const byPeer = groupBy([...this.#outcomes.values()], ({ peer }) => peer);
    return [...byPeer].map(([peer, own]) => ({ peer, ...canaryProgress(own) }));
  }
}
