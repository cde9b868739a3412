import { memoised } from '../../common/memoised.ts';
import { isPlainObject } from '../../common/plain-object.ts';
import { without } from '../../common/without.ts';
import type { ObjectMember } from '../../schema/base/schema.ts';
import { sipClusterSchema } from '../../schema/resources/sip-cluster-schema.ts';
import type { SipClusterSpec } from '../../schema/resources/sip-cluster.ts';
import { canonicalText, digest } from '../digest.ts';
import { podVolumes } from './pod-template.ts';
import { HASHED_MEMBERS, withoutDefaults } from './template-hash.ts';

/**
 * Hash of the settings that a running pod cannot change: the fields marked `restart`, and the volumes for the fields
 * marked `mount`. Defaults are left out, so that a new version of the operator, with new fields, does not replace any
 * pod.
 */
export const restartHash: (spec: SipClusterSpec) => string = memoised((spec) => {
  const written = withoutDefaults(
    sipClusterSchema.write({ ...spec, routes: [], targets: [] }),
    HASHED_MEMBERS,
  );
  return digest([
    spec.image,
    podVolumes('', spec).volumes.map(hashedVolume),
    markedValues(written, HASHED_MEMBERS, '').sort(),
  ]);
});

/**
 * A volume as it is hashed. The list of files (`items`) of a Secret with certificates is ignored: it makes no
 * difference to a pod, and the hashes in the annotations of running pods were computed without it.
 */
function hashedVolume(volume: ReturnType<typeof podVolumes>['volumes'][number]): object {
  const { name, secret } = volume;
  return secret && name.startsWith('tls-') ? { ...volume, secret: without(secret, 'items') } : volume;
}

/**
 * The values of the fields marked `restart`, as texts to hash: one for each value, and one for each list entry that has
 * such values. Their order does not matter.
 */
function markedValues(written: unknown, members: readonly ObjectMember[], path: string): string[] {
  if (Array.isArray(written))
    return written.flatMap((entry: unknown) => markedValues(entry, members, path).join() || []);
  if (!isPlainObject(written)) return [];
  return members
    .filter(({ key }) => written[key] !== undefined)
    .flatMap(({ key, field }) =>
      field.restart === undefined
        ? markedValues(written[key], field.schema.members ?? [], `${path}.${key}`)
        : [`${path}.${key}=${canonicalText(written[key])}`],
    )
    .sort();
}
