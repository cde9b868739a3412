import { memoised } from '../../common/memoised.ts';
import { isPlainObject, jsonIn } from '../../common/plain-object.ts';
import { parseAcceptedSpec, type SipClusterSpec } from '../../schema/resources/sip-cluster.ts';
import { isEqual } from '../equal.ts';
import type { ObservedCluster } from '../views/observed.ts';
import type { PodView } from '../views/pod-view.ts';
import { needsReplacement } from './outdated-pods.ts';
import { restartHash } from './restart-hash.ts';

// A rollout remembers the spec whose pods it replaces, so that it can create further such pods while it is halted (decision 0027). The
// status has no room for a second whole spec, and keeps only the fields that differ from the spec in force.

/**
 * The most characters of differing fields that the status keeps. With more, the SipCluster could exceed the size limit
 * of an object.
 */
const MAX_LENGTH = 200_000;

/** A parsed spec, and the JSON of the spec as the user wrote it. */
export interface WrittenSpec {
  spec: SipClusterSpec;
  json: string;
}

/** The last spec with another template that had working pods; undefined if there is none, or if the cluster has returned to it. */
export function lastGoodSpec(
  { accepted, status }: ObservedCluster,
  wanted: SipClusterSpec,
  pods: readonly PodView[],
): WrittenSpec | undefined {
  const { rollout, specInForce: { json = '' } = {} } = status ?? {};
  const isOther = (spec: SipClusterSpec): boolean => restartHash(spec) !== restartHash(wanted);
  const recorded = recordedSpec(wanted, json, rollout?.lastGoodFields);
  if (recorded && !isOther(recorded.spec)) return undefined;
  if (accepted === undefined || rollout?.halted === true || !isOther(accepted.spec)) return recorded;
  return supersedes(accepted.spec, recorded, pods) ? { spec: accepted.spec, json } : recorded;
}

/**
 * Whether `former`, whose rollout was overtaken by another change, replaces `recorded` as the last good spec. It does
 * if it has a working pod and the recorded spec has none.
 */
function supersedes(
  former: SipClusterSpec,
  recorded: WrittenSpec | undefined,
  pods: readonly PodView[],
): boolean {
  const works = (spec: SipClusterSpec): boolean =>
    pods.some((pod) => pod.ready && !pod.dead && !needsReplacement(pod, spec));
  return works(former) && !(recorded && works(recorded.spec));
}

/** The top-level fields in which the last good spec differs, as JSON; null stands for a field that it lacks. Undefined if they are too long. */
export function differingFields(lastGood: WrittenSpec, inForce: WrittenSpec): string | undefined {
  const [good, current] = [fieldsIn(lastGood.json), fieldsIn(inForce.json)];
  const keys = Object.keys({ ...good, ...current }).filter((key) => !isEqual(good[key], current[key]));
  const text = JSON.stringify(Object.fromEntries(keys.sort().map((key) => [key, good[key] ?? null])));
  return text.length > MAX_LENGTH ? undefined : text;
}

/** What was last read from the status while a spec was wanted, since each plan of a rollout needs it. */
const lastRead = memoised<
  SipClusterSpec,
  { json?: string; differing?: string; read?: WrittenSpec | undefined }
>(() => ({}));

function recordedSpec(
  wanted: SipClusterSpec,
  json: string,
  differing: string | undefined,
): WrittenSpec | undefined {
  if (differing === undefined) return undefined;
  const last = lastRead(wanted);
  if (last.json !== json || last.differing !== differing)
    Object.assign(last, { json, differing, read: withFields(json, differing) });
  return last.read;
}

function withFields(json: string, differing: string): WrittenSpec | undefined {
  const entries = Object.entries({ ...fieldsIn(json), ...fieldsIn(differing) });
  const written = Object.fromEntries(entries.filter(([, value]) => value !== null));
  const spec = parseAcceptedSpec(written);
  return spec && { spec, json: JSON.stringify(written) };
}

function fieldsIn(json: string): Readonly<Record<string, unknown>> {
  const written = jsonIn(json);
  return isPlainObject(written) ? written : {};
}
