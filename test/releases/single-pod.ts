import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '../../workbench/until.ts';
import { OWN_NETWORK } from '../own-network.ts';
import { KEYS } from './fixed-bytes.ts';

/** What a pod with one call has served and stored. */
export interface PodRecording {
  /** The paths that it names after a 404. */
  routes: string[];
  pages: Record<string, Record<string, unknown>>;
  /** Its voter file, in base64. */
  voter: string;
}

const ADDRESS = `${OWN_NETWORK}.57.11`;
const PHONE = { address: `${OWN_NETWORK}.57.2`, port: 5060 };
const PAGES = ['/readyz', '/debug/status', '/debug/dialogs'];
const WAIT_MS = 60_000;

const POD_URL = `http://${ADDRESS}:9090`;

const INVITE = [
  `INVITE sip:bob@${ADDRESS} SIP/2.0`,
  `Via: SIP/2.0/UDP ${PHONE.address};branch=z9hG4bKrelease`,
  'Max-Forwards: 70',
  'From: <sip:alice@example.org>;tag=1',
  'To: <sip:bob@example.org>',
  'Call-ID: release',
  'CSeq: 1 INVITE',
  `Contact: <sip:alice@${PHONE.address}>`,
  'Content-Length: 0\r\n\r\n',
].join('\r\n');

/** Runs the checkout in a folder as a cluster of one pod, and places a call. `voter` is a voter file to start with, in base64. */
export async function runSinglePod(root: string, voter?: string): Promise<PodRecording> {
  const folder = mkdtempSync(join(tmpdir(), 'rehome-release-'));
  if (voter !== undefined) writeFileSync(join(folder, 'voter'), voter, 'base64');
  writeFileSync(join(folder, 'config.json'), JSON.stringify(configOf(folder)));
  const pod = spawn(join(root, 'bin/rehome'), ['proxy', '--config', join(folder, 'config.json')]);
  const exited = once(pod, 'exit');
  let log = '';
  for (const stream of [pod.stdout, pod.stderr])
    stream.on('data', (chunk: Buffer) => (log += chunk.toString()));
  const phone = createSocket('udp4').bind(PHONE);
  try {
    await until(async () => (await read('/readyz')).includes('true'), WAIT_MS, 'a ready pod');
    phone.send(INVITE, 5060, ADDRESS);
    await until(async () => (await read('/debug/dialogs')).includes('release'), WAIT_MS, 'the call');
    const pages = await Promise.all(
      PAGES.map(async (page) => [page, JSON.parse(await read(page)) as object]),
    );
    return {
      routes: (await read('/')).match(/\/\S+/g) ?? [],
      pages: Object.fromEntries(pages) as PodRecording['pages'],
      voter: readFileSync(join(folder, 'voter'), 'base64'),
    };
  } catch (error) {
    throw new Error(`the pod has written:\n${log}`, { cause: error });
  } finally {
    phone.close();
    pod.kill('SIGKILL');
    await exited;
    rmSync(folder, { recursive: true });
  }
}

/** The body of a page; '' while the pod does not listen. */
export function read(page: string): Promise<string> {
  return fetch(`${POD_URL}${page}`).then(
    (response) => response.text(),
    () => '',
  );
}

function configOf(dataDir: string): object {
  return {
    cluster: 'edge',
    pod: 'edge-0',
    dataDir,
    roster: { members: [{ pod: 'edge-0', mesh: `${ADDRESS}:7946` }] },
    shards: 1,
    mesh: { keys: KEYS },
    listeners: [{ name: 'public', bind: ADDRESS }],
    routes: [{ from: 'public', to: 'phone', via: 'public' }],
    targets: [{ name: 'phone', addresses: [`${PHONE.address}:${PHONE.port}`] }],
    replication: { factor: 0 },
    http: { bind: `${ADDRESS}:9090` },
  };
}
