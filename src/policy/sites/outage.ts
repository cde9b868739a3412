import { LONGEST_OUTAGE_MS } from '../../mesh/protocol/index.ts';
import type { Contact } from './view.ts';

/** How long an outage lasts after its site is heard again, in ms. */
const HEALING_MS = 15_000;

/** A time in which a site was not heard, or only briefly. */
export interface Outage {
  readonly beganMs: number;
  /** When the latest silence has lasted for `takeoverAfter`. */
  readonly goneMs: number;
  /** When the site was heard again; undefined while it is silent. */
  readonly heardMs?: number;
}

export function contactIn({ beganMs, goneMs, heardMs }: Outage, nowMs: number): Contact {
  if (heardMs !== undefined) return nowMs - heardMs < HEALING_MS ? 'healing' : 'heard';
  if (nowMs - beganMs >= LONGEST_OUTAGE_MS) return 'givenUp';
  return nowMs >= goneMs ? 'gone' : 'silent';
}

/** The outage of a site that is silent now. An outage that was still healing is continued, and keeps its start. */
export function whenSilent(former: Outage | undefined, nowMs: number, goneAfterMs: number): Outage {
  if (former && former.heardMs === undefined) return former;
  const beganMs = former && contactIn(former, nowMs) === 'healing' ? former.beganMs : nowMs;
  return { beganMs, goneMs: nowMs + goneAfterMs };
}

/** What is left of an outage when its site is heard. For a pod that starts, all sites are silent for a moment, which needs no healing. */
export function whenHeard(former: Outage | undefined, nowMs: number, wasHeard: boolean): Outage | undefined {
  return former && (wasHeard || nowMs >= former.goneMs) ? { heardMs: nowMs, ...former } : undefined;
}
