import { publicPartOf } from '../../../dialog/addresses/token.ts';
import type { RehomeOutcome } from '../../../schema/reports/rehome-outcome.ts';
import { peerOf } from '../../../dialog/record/peer-of.ts';
import type { Call } from '../../calls/call.ts';
import {
  DECIDING_CALLS,
  hasFailed,
  RESULT_WITHIN_MS,
  CANARY_CALLS,
} from '../../calls/rehoming/peer-verdicts.ts';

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
  /** For each peer, the ids of its calls, by what is known about them. */
  readonly #byPeer = new Map<string, Record<'open' | 'followed' | 'failed', Set<string>>>();
  /** The calls with both endpoints at one peer, and the leg that has followed first. Such a call has followed only when both legs have. */
  readonly #firstLegs = new Map<string, number | undefined>();

  constructor(
    to: { pod: string; shard?: string },
    calls: readonly Call[],
    peers: readonly string[],
    nowMs: number,
  ) {
    this.pod = to.pod;
    this.shard = to.shard;
    this.#beganMs = nowMs;
    for (const call of calls)
      if (peersOfCall(call).length === 1) this.#firstLegs.set(publicPartOf(call.record.id), undefined);
    for (const peer of peers) {
      const ids = calls
        .filter((call) => peersOfCall(call).includes(peer))
        .map(({ record }) => publicPartOf(record.id));
      if (ids.length > 0)
        this.#byPeer.set(peer, { open: new Set(ids), followed: new Set(), failed: new Set() });
    }
  }

  /**
   * The peers that need no further canary at this pod. A single failure, a dead call, or a call that has not moved does
   * not decide anything about its peer.
   */
  get decided(): string[] {
    return [...this.#byPeer]
      .filter(
        ([, { failed, followed, open }]) => followed.size + open.size > 0 || failed.size >= DECIDING_CALLS,
      )
      .map(([peer]) => peer);
  }

  isOver(nowMs: number): boolean {
    if (nowMs - this.#beganMs > RESULT_WITHIN_MS) return true;
    return [...this.#byPeer.values()].every(
      ({ followed, open }) => open.size === 0 || followed.size >= DECIDING_CALLS,
    );
  }

  learn(outcome: RehomeOutcome): void {
    const ids = this.#byPeer.get(outcome.peer);
    if (outcome.pod !== this.pod || outcome.doubt === 'checking' || this.#awaitsOtherLeg(outcome)) return;
    if (ids?.open.delete(outcome.call) && outcome.doubt === undefined)
      ids[hasFailed(outcome) ? 'failed' : 'followed'].add(outcome.call);
    if (outcome.result === 'dropped') this.leaveOut(outcome.call);
  }

  #awaitsOtherLeg(outcome: RehomeOutcome): boolean {
    const { call, leg } = outcome;
    if (hasFailed(outcome) || !this.#firstLegs.has(call) || (this.#firstLegs.get(call) ?? leg) !== leg)
      return false;
    this.#firstLegs.set(call, leg);
    return true;
  }

  /** Stops waiting for a call of which no further outcome will come. */
  leaveOut(id: string): void {
    for (const { open } of this.#byPeer.values()) open.delete(id);
  }
}
