import { isPlainObject } from '../../common/plain-object.ts';

/** The fields that the operator leaves to a LimitRange, or chooses anew for each pod. */
const VARYING: readonly string[] = ['affinity', 'resources'];

/**
 * Whether a pod lacks a field or a list entry of a manifest. Values are not compared, because admission webhooks may
 * have changed them. Entries are known by their names, and those without a name count as one. So a pod that has any of
 * its peers' ports is complete, also after a change of the targets.
 */
export function lacksPartOf(wanted: unknown, live: unknown): boolean {
  if (Array.isArray(wanted)) {
    const entries: unknown[] = Array.isArray(live) ? live : [];
    return wanted.some((entry: unknown) =>
      entries.every((each) => nameOf(each) !== nameOf(entry) || lacksPartOf(entry, each)),
    );
  }
  if (isPlainObject(wanted))
    return Object.entries(wanted).some(
      ([key, value]) =>
        !VARYING.includes(key) && lacksPartOf(value, isPlainObject(live) ? live[key] : undefined),
    );
  // The API server does not store empty values.
  return live === undefined && Boolean(wanted);
}

function nameOf(entry: unknown): unknown {
  return isPlainObject(entry) ? entry['name'] : undefined;
}
