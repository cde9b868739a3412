import type { Problem } from '../../../src/schema/base/problem.ts';
import { parseSipClusterSpec } from '../../../src/schema/resources/sip-cluster.ts';
import type { SipClusterSpec } from '../../../src/schema/resources/sip-cluster.ts';
import { sampleSpec } from './sample-spec.ts';

/** The parsed sample spec with these changes. */
export function specOf(changes: Record<string, unknown> = {}): SipClusterSpec {
  const parsed = parseSipClusterSpec(sampleSpec(changes));
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.value;
}

export function problemsOf(spec: unknown): Problem[] {
  const parsed = parseSipClusterSpec(spec);
  return parsed.ok ? [] : parsed.problems;
}

/** Path and code of each problem of the sample spec with these changes. */
export function problemsIn(changes: Record<string, unknown>): string[] {
  return problemsOf(sampleSpec(changes)).map(({ path, code }) => `${path} ${code}`);
}
