import { BoundedMap } from '../../common/bounded-map.ts';
import { memoised } from '../../common/memoised.ts';
import type { Parsed } from '../base/problem.ts';
import {
  lastValidSpec,
  parseSipClusterSpec,
  type SipClusterSpec,
  type SipClusterStatus,
} from './sip-cluster.ts';

// A cache of parsed specs, keyed by their text. The operator parses the current spec and the last valid one before
// every plan, which is slow for long ones.

/** Shorter specs are not cached: parsing them takes less time than making a plan. */
const MIN_LENGTH = 10_000;
/** The most characters of all cached specs together. */
const MAX_LENGTH = 16_000_000;

const known = new BoundedMap<string, { parsed: Parsed<SipClusterSpec>; length: number }>({
  bytes: { max: MAX_LENGTH, of: ({ length }) => length },
});

const textOfObject = memoised((spec: object) => JSON.stringify(spec));

/** A written spec as JSON. */
export function specText(spec: unknown): string {
  return typeof spec === 'object' && spec !== null ? textOfObject(spec) : JSON.stringify(spec ?? null);
}

/** Reads a spec for the cluster with this status. */
export function parsedSpec(spec: unknown, status: SipClusterStatus | undefined): Parsed<SipClusterSpec> {
  const key = `${specText(spec)}\n${status?.specInForce?.json ?? ''}`;
  return remembered(key, () => parseSipClusterSpec(spec, lastValidSpec(status)));
}

/** The last valid spec; undefined if there is none, or if this version of the operator considers it invalid. */
export function parsedSpecInForce(status: SipClusterStatus | undefined): SipClusterSpec | undefined {
  const json = status?.specInForce?.json;
  if (json === undefined) return undefined;
  const parsed = remembered(`${json}\n${json}`, () => {
    const written = lastValidSpec(status);
    return parseSipClusterSpec(written, written);
  });
  return parsed.ok ? parsed.value : undefined;
}

function remembered(key: string, parse: () => Parsed<SipClusterSpec>): Parsed<SipClusterSpec> {
  if (key.length < MIN_LENGTH) return parse();
  const found = known.get(key);
  if (found !== undefined) return found.parsed;
  const parsed = parse();
  known.set(key, { parsed, length: key.length });
  return parsed;
}
