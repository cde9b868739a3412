import { BoundedMap } from '../../../common/bounded-map.ts';
import { withOwnLegs } from '../../../dialog/record/either-leg.ts';
import type { DialogRecord, Leg, LegIndex } from '../../../dialog/record/record.ts';
import { isMissedHere } from '../../../policy/reach/comparison.ts';
import { localFlow } from '../../cluster/pod-messenger.ts';
import type { ReachTable } from '../../cluster/reach/reach-table.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import { nowhere } from '../next-hop/leg-paths.ts';
import type { NextHops } from '../next-hop/next-hop.ts';
import { flowTo } from '../../transport/flow.ts';
import { isBound } from '../../transport/path.ts';
import type { Surveys } from './surveys.ts';

/**
 * A verdict that is read after `FRESH_MS` is renewed, and it expires after `VALID_MS`. Re-homing reads it up to 92 s
 * apart.
 */
const FRESH_MS = 10_000;
const VALID_MS = 120_000;
const MAX_OPEN = 200;
const MAX_VERDICTS = 20_000;
/** How many other pods are asked to try a silent endpoint. */
const OPINIONS = 2;

/**
 * What an endpoint's silence means. `onlyHere`: another pod reaches it. `open`: the other pods' answers are still
 * awaited.
 */
export type Silence = 'confirmed' | 'onlyHere' | 'open';

export interface SilentEndpointsParts {
  readonly monotonicMs: () => number;
  readonly nextHops: NextHops;
  readonly reach: ReachTable;
  readonly siteReach: SiteReach;
  readonly surveys: Surveys;
}

/** Gets a second opinion before the silence of an endpoint ends its call. All calls of one endpoint share it. */
export class SilentEndpoints {
  readonly #parts: SilentEndpointsParts;
  readonly #verdicts: BoundedMap<string, { silence: Silence; atMs: number }>;
  readonly #open = new Set<string>();

  constructor(parts: SilentEndpointsParts) {
    this.#parts = parts;
    this.#verdicts = new BoundedMap({ count: MAX_VERDICTS, age: { ms: VALID_MS, nowMs: parts.monotonicMs } });
  }

  /** What the silence of a leg means. It is `confirmed` if this pod is alone in its site, or sends through a gateway. */
  of(record: DialogRecord, index: LegIndex): Silence {
    const { monotonicMs, reach } = this.#parts;
    const leg = record.legs[index];
    const { address, port } = leg.peer;
    if (!this.#canCompare(leg)) return 'confirmed';
    const row = reach.rowFor(flowTo(leg));
    if (row?.verdict?.state === 'silent' && reach.isBroken(row)) return 'onlyHere';
    const key = `${leg.listener} ${leg.transport} ${address} ${port}`;
    const { atMs = -Infinity, silence = 'open' } = this.#verdicts.get(key) ?? {};
    if (monotonicMs() - atMs > FRESH_MS) this.#ask(key, record, index);
    return silence;
  }

  #canCompare(leg: Leg): boolean {
    const { reach, siteReach } = this.#parts;
    return reach.sitePods.length > 0 && siteReach.to(leg) === 'send' && reach.mattersAt(leg.target);
  }

  #ask(key: string, record: DialogRecord, index: LegIndex): void {
    const { monotonicMs, nextHops, reach, surveys } = this.#parts;
    if (this.#open.has(key) || this.#open.size >= MAX_OPEN) return;
    this.#open.add(key);
    nextHops.allOf(withOwnLegs(record), index, (paths) => {
      // A flow belongs to one pod, so the pods compare the path that remains without it.
      const flow = localFlow(paths.find((each) => !isBound(each)) ?? nowhere(record.legs[index]));
      const dependency = { kind: 'peer', name: key, flow } as const;
      surveys.take({ dependency, purpose: 'proof' }, reach.sitePods.slice(0, OPINIONS), (survey) => {
        this.#open.delete(key);
        const isSilent = survey.own.state === 'silent';
        if (isSilent && survey.opinions.length === 0) return;
        this.#verdicts.set(key, {
          silence: isSilent && isMissedHere(survey) ? 'onlyHere' : 'confirmed',
          atMs: monotonicMs(),
        });
      });
    });
  }
}
