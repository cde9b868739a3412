import { BoundedMap } from '../../common/bounded-map.ts';
import { memoised } from '../../common/memoised.ts';
import { jsonIn } from '../../common/plain-object.ts';
import type { Parsed, Problem } from '../base/problem.ts';
import {
  lastValidSpec,
  parseAcceptedSpec,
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

/** The spec that an operator has last accepted, even if this release refuses it; undefined if there is none. */
export function parsedSpecInForce(status: SipClusterStatus | undefined): SipClusterSpec | undefined {
  const json = status?.specInForce?.json;
  if (json === undefined) return undefined;
  const checked = checkedSpecInForce(json);
  if (checked.ok) return checked.value;
  const parsed = remembered(`\n${json}`, () => {
    const value = parseAcceptedSpec(jsonIn(json));
    return value ? { ok: true, value } : checked;
  });
  return parsed.ok ? parsed.value : undefined;
}

/** What this release refuses in the spec that an operator has last accepted. */
export function problemsInForce(status: SipClusterStatus | undefined): readonly Problem[] {
  const checked = status?.specInForce && checkedSpecInForce(status.specInForce.json);
  return checked?.ok === false ? checked.problems : [];
}

function checkedSpecInForce(json: string): Parsed<SipClusterSpec> {
  return remembered(`${json}\n${json}`, () => {
    const written = jsonIn(json);
    return parseSipClusterSpec(written, written);
  });
}

function remembered(key: string, parse: () => Parsed<SipClusterSpec>): Parsed<SipClusterSpec> {
  if (key.length < MIN_LENGTH) return parse();
  const found = known.get(key);
  if (found !== undefined) return found.parsed;
  const parsed = parse();
  known.set(key, { parsed, length: key.length });
  return parsed;
}
