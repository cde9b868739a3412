import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { Cdr } from '../../src/schema/reports/cdr.ts';
import { until } from '../../workbench/until.ts';
import { Fleet, hangUp } from '../sipp/fleet.ts';
import { testNetwork } from '../sipp/network.ts';
import { Postgres } from '../sipp/postgres.ts';
import { filesIn, unpack, WRITTEN_AFTER_MS } from './data-directory.ts';

/** Where a pod has left its CDRs. It delivered some, was restarted, lost its database, wrote more, and was killed. */
export interface CdrRecording {
  /** Its data directory in base64, by paths. The history has all CDRs, and the call file those that wait. */
  files: Record<string, string>;
  /** The statements that make the PostgreSQL table with the delivered CDRs. */
  table: string[];
  /** As standard output had them. */
  delivered: Cdr[];
  waiting: Cdr[];
}

/** In UTF-8, since a phone sends each character as one byte. */
const CALLER = Buffer.from('"Zoë O\'Neill" <sip:+493055501@callers.test>').toString('latin1');
const CDRS_IN_A_ROUND = 3;
const WITHIN_MS = 60_000;

/** Runs the checkout in a folder. */
export async function cdrStoresOf(root: string): Promise<CdrRecording> {
  const network = await testNetwork();
  const database = new Postgres(`127.0.${network}.9`);
  await database.start();
  let folder = '';
  const fleet = await Fleet.start({
    network,
    pods: 1,
    program: join(root, 'bin/rehome'),
    configure: (config) => {
      folder = config.dataDir;
      config.routes.unshift({ from: 'public', match: { requestUri: 'blocked' }, reject: { status: 403 } });
      config.replication = { factor: 0 };
      config.cdr = { postgres: { uriFile: database.uriFile } };
    },
  });
  const pod = fleet.pod(0);
  try {
    const delivered = await writeCdrs(fleet);
    const rows = () => database.query('SELECT cdr FROM cdrs').catch(() => []);
    await until(async () => (await rows()).length === delivered.length, WITHIN_MS, 'the rows');
    const table = database.dump('cdrs');
    await setTimeout(WRITTEN_AFTER_MS);
    // The next process compresses the history of this one.
    await pod.kill();
    await database.kill();
    pod.start();
    await fleet.cluster.ready();
    const waiting = await writeCdrs(fleet);
    await setTimeout(WRITTEN_AFTER_MS);
    await pod.kill();
    return { files: filesIn(folder), table, delivered, waiting };
  } finally {
    await fleet.stop();
    await database.remove();
  }
}

/** Starts a pod of today on a recorded data directory, with this setting `cdr`. */
export function resume(recording: CdrRecording, cdr: object, network?: number): Promise<Fleet> {
  return Fleet.start({
    network,
    pods: 1,
    configure: (config) => {
      unpack(recording, config.dataDir);
      Object.assign(config, { cdr, replication: { factor: 0 } });
    },
  });
}

/** CDRs in the order of their field `cdr`. */
export function inOrder(cdrs: readonly Cdr[]): Cdr[] {
  return cdrs.toSorted((one, other) => one.cdr.localeCompare(other.cdr));
}

/** Each end hangs up a call, and a third call is refused. */
async function writeCdrs(fleet: Fleet): Promise<Cdr[]> {
  const pod = fleet.pod(0);
  const lines = () => readFileSync(pod.files.log, 'utf8').match(/^\{"cdr":.*/gm) ?? [];
  const before = lines().length;
  const [one, other] = await fleet.hold(2, pod, { from: CALLER });
  await hangUp(one, 'caller');
  await hangUp(other, 'callee');
  await fleet.callers.place(pod.place.public, 'blocked').established;
  await until(() => lines().length === before + CDRS_IN_A_ROUND, WITHIN_MS, 'the CDRs');
  return lines()
    .slice(before)
    .map((line) => JSON.parse(line) as Cdr);
}
