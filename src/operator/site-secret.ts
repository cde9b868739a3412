import { decodeText } from '../runtime/text-file.ts';
import type { Secret } from '../kube/objects.ts';
import { KEY_RINGS } from '../reconcile/config/key-secret.ts';
import type { KeyRingName, ObservedCluster } from '../reconcile/views/observed.ts';
import { parseKeyFile } from '../schema/config/proxy-config-keys.ts';
import type { MeshKey } from '../schema/config/proxy-config.ts';
import { parsedSpecInForce } from '../schema/resources/parsed-specs.ts';
import type { SipCluster } from '../schema/resources/sip-cluster.ts';
import type { Watched } from './selected-watches.ts';
import { keysIn } from './steps/key-secret.ts';

/** The Secret with the keys that the sites of a cluster share. */
export interface SiteSecret extends Watched<Secret> {
  name: string;
}

/** The Secret with the sites' keys that the spec in force names, as `namespace/name`; empty without sites. */
export function siteSecrets({ metadata, status }: SipCluster): ReadonlySet<string> {
  // This search of the text avoids parsing the many specs that have no sites.
  const hasSites = status?.specInForce?.json.includes('"sites"') === true;
  const name = hasSites ? parsedSpecInForce(status)?.sites?.keysSecretName : undefined;
  return new Set(name === undefined ? [] : [`${metadata.namespace ?? ''}/${name}`]);
}

/** The keys of a cluster, from whichever Secret has them; empty if they are missing or malformed. */
export function currentKeys(
  objects: { cluster: SipCluster; keySecret: Secret | undefined; siteSecret?: SiteSecret | undefined },
  ring: KeyRingName,
): readonly MeshKey[] {
  const { cluster, keySecret, siteSecret } = objects;
  if (siteSecret === undefined) return keysIn(keySecret, cluster.metadata.name, ring) ?? [];
  const parsed = parseKeyFile(textIn(siteSecret.objects[0], ring) ?? '', ring);
  return parsed.ok ? parsed.value : [];
}

/** Whether the Secret has not been read yet. */
export function isPending(secret: SiteSecret | undefined): boolean {
  return secret !== undefined && !secret.hasSynced && secret.failure === undefined;
}

/** What is wrong with the Secret, as input of the plan. */
export function siteKeyProblems(secret: SiteSecret): NonNullable<ObservedCluster['siteKeyProblems']> {
  const { failure, hasSynced, name, objects } = secret;
  const what = `Secret ${name} with the keys of the sites`;
  if (!hasSynced) return failure === undefined ? [] : [`the operator cannot read ${what}: ${failure}`];
  const [found] = objects;
  if (found === undefined) return [`${what} does not exist`];
  return KEY_RINGS.flatMap((ring) => {
    const text = textIn(found, ring);
    if (text === undefined) return [`${what} has no entry ${ring}`];
    const parsed = parseKeyFile(text, ring);
    const [problem] = parsed.ok ? [] : parsed.problems;
    if (problem === undefined) return [];
    return [`${what}: ${problem.path.replace('.keyFile', '')} ${problem.message}`];
  });
}

function textIn(secret: Secret | undefined, ring: KeyRingName): string | undefined {
  const data = secret?.data?.[ring];
  return data === undefined ? undefined : decodeText(Buffer.from(data, 'base64'));
}
