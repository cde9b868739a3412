import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CONFIG_MAPS, SECRETS } from '../../../src/kube/kinds.ts';
import { KubeError, type KubeApi } from '../../../src/kube/api.ts';
import type { Container, Pod, Volume } from '../../../src/kube/objects.ts';
import { rewriteMountPaths, type Mount } from '../../../src/runtime/mount-paths.ts';

const FILE_MODE = 0o600;

/**
 * Writes the volumes of a pod below `folder`; resolves to the folder of each mount. Mount paths in the data of ConfigMaps are replaced
 * by paths of this machine. An existing emptyDir keeps its content. Rejects with Error or KubeError if an object is missing or a
 * volume is of another kind.
 */
export async function writeVolumes(
  api: KubeApi,
  pod: Pod,
  container: Container,
  folder: string,
): Promise<Mount[]> {
  const folderOf = (name: string): string => {
    const claim = pod.spec.volumes?.find((each) => each.name === name)?.persistentVolumeClaim;
    // All pods share the folder of a claim, which lies beside their own folders.
    return claim
      ? join(folder, '../../claims', pod.metadata.namespace ?? '', claim.claimName)
      : join(folder, name);
  };
  const mounts = (container.volumeMounts ?? []).map(({ name, mountPath }) => ({
    mountPath,
    folder: folderOf(name),
  }));
  for (const volume of pod.spec.volumes ?? []) {
    const files = await filesOf(api, pod.metadata.namespace ?? '', volume, mounts);
    writeFolder(folderOf(volume.name), files);
  }
  return mounts;
}

/** Files of a volume by name; undefined for an emptyDir or a claim. */
async function filesOf(
  api: KubeApi,
  namespace: string,
  volume: Volume,
  mounts: readonly Mount[],
): Promise<Map<string, Buffer> | undefined> {
  if ((volume.emptyDir ?? volume.persistentVolumeClaim) !== undefined) return undefined;
  if (volume.configMap !== undefined) {
    const { data = {} } = await api.get(CONFIG_MAPS, { namespace, name: volume.configMap.name ?? '' });
    return mapEntries(data, (text) => Buffer.from(rewriteMountPaths(text, mounts)));
  }
  if (volume.secret !== undefined) return secretFiles(api, namespace, volume.secret);
  throw new Error(`volume ${volume.name} is neither a configMap, a secret, a claim nor an emptyDir`);
}

/** Without `items`, every entry is a file. An optional Secret may be missing, or lack some of them. */
async function secretFiles(
  api: KubeApi,
  namespace: string,
  { secretName: name = '', items, optional: isOptional = false }: NonNullable<Volume['secret']>,
): Promise<Map<string, Buffer>> {
  const { data = {} } = await api.get(SECRETS, { namespace, name }).catch((error: unknown) => {
    if (isOptional && error instanceof KubeError && error.reason === 'NotFound') return { data: {} };
    throw error;
  });
  const lacking = items?.find(({ key }) => !Object.hasOwn(data, key));
  if (lacking !== undefined && !isOptional) throw new Error(`Secret ${name} has no entry ${lacking.key}`);
  const files = items?.flatMap(({ key, path }) => (Object.hasOwn(data, key) ? [[path, data[key]]] : []));
  return mapEntries(files === undefined ? data : (Object.fromEntries(files) as typeof data), (text) =>
    Buffer.from(text, 'base64'),
  );
}

function mapEntries(
  data: Readonly<Record<string, string>>,
  toBytes: (text: string) => Buffer,
): Map<string, Buffer> {
  return new Map(Object.entries(data).map(([name, text]) => [name, toBytes(text)]));
}

/** Writes the files of a folder, each atomically, and removes all others. */
function writeFolder(folder: string, files: ReadonlyMap<string, Buffer> | undefined): void {
  mkdirSync(folder, { recursive: true });
  if (files === undefined) return;
  for (const name of readdirSync(folder)) if (!files.has(name)) rmSync(join(folder, name), { force: true });
  for (const [name, bytes] of files) writeChanged(join(folder, name), bytes);
}

function writeChanged(file: string, bytes: Buffer): void {
  if (existsSync(file) && readFileSync(file).equals(bytes)) return;
  const fresh = `${file}.${String(process.pid)}-new`;
  writeFileSync(fresh, bytes, { mode: FILE_MODE });
  renameSync(fresh, file);
}
