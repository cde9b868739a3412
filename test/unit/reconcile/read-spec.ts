import type { Parsed } from '../../../src/schema/base/problem.ts';
import { parseSipClusterSpec, type SipClusterSpec } from '../../../src/schema/resources/sip-cluster.ts';

const results = new Map<string, Parsed<SipClusterSpec>>();

/** Reads a spec once; simulated clusters ask for the same one before every plan. */
export function readSpec(written: unknown): Parsed<SipClusterSpec> {
  const json = JSON.stringify(written);
  const result = results.get(json) ?? parseSipClusterSpec(written);
  results.set(json, result);
  return result;
}
