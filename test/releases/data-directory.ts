import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { Fleet } from '../sipp/fleet.ts';
import { leavesOf } from './leaves.ts';
import { load } from './checkout.ts';

/** The data directory of a pod that was killed with two calls and a number table. */
export interface DataRecording {
  /** In base64, by their paths. */
  files: Record<string, string>;
  /** The calls in it, as the release reads them. */
  calls: Record<string, unknown>[];
}

export const TABLE_FILE = 'numbers.csv';
const TABLE = 'number,target\n+4930*,callees\n+4940123456,callees\n';
export const WRITTEN_AFTER_MS = 3_000;

/** Runs the checkout in a folder. */
export async function dataDirectoryOf(root: string): Promise<DataRecording> {
  let folder = '';
  const fleet = await Fleet.start({
    pods: 1,
    program: join(root, 'bin/rehome'),
    configure: (config) => {
      folder = config.dataDir;
      writeFileSync(join(dirname(folder), TABLE_FILE), TABLE);
      config.routes.unshift({ from: 'public', numbers: { file: TABLE_FILE }, via: 'internal' });
      config.replication = { factor: 0 };
    },
  });
  try {
    await fleet.hold(2, fleet.pod(0));
    await setTimeout(WRITTEN_AFTER_MS);
    await fleet.pod(0).kill();
    return { files: filesIn(folder), calls: await callsIn(folder, root) };
  } finally {
    await fleet.stop();
  }
}

/** The files of a data directory in base64, by their paths. */
export function filesIn(folder: string): Record<string, string> {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && /^[^.]+(?:\.jsonl(?:\.gz)?)?$/.test(entry.name))
    .map(({ name, parentPath }) => join(parentPath, name))
    .map((path) => [relative(folder, path), readFileSync(path, 'base64')]);
  return Object.fromEntries(files);
}

/** Writes the files to a folder, by default a new one, and returns that. */
export function unpack(
  { files }: Pick<DataRecording, 'files'>,
  folder: string = mkdtempSync(join(tmpdir(), 'rehome-release-')),
): string {
  for (const [path, base64] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), base64, 'base64');
  }
  return folder;
}

/** The last record of each call in a data directory, as the checkout in `root` reads it. */
export async function callsIn(folder: string, root: string): Promise<DataRecording['calls']> {
  const { decodeRecord } = await load(root, 'dialog/record/snapshot.ts');
  return recordsIn(folder, root, decodeRecord);
}

/** The last version of each record in a call file whose key has this prefix. */
export async function recordsIn(
  folder: string,
  root: string,
  decode: (bytes: Uint8Array) => unknown,
  keyPrefix = '',
): Promise<Record<string, unknown>[]> {
  const { BlockReader, markerOf } = await load(root, 'mesh/node/call-file-format.ts');
  const { decodeVoterFile } = await load(root, 'mesh/protocol/voter-file.ts');
  const { voterId } = decodeVoterFile(readFileSync(join(folder, 'voter')));
  const found = new Map();
  const reader = new BlockReader(markerOf(voterId), ({ parts }) => {
    for (const { bytes, key } of parts.flatMap(({ records }) => records))
      if (key.startsWith(keyPrefix)) found.set(key, leavesOf(decode(bytes)));
  });
  reader.feed(readFileSync(join(folder, 'calls')));
  reader.end();
  return [...found.values()];
}
