import { execFile } from 'node:child_process';
import { existsSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { stringify } from 'yaml';
import { Phone } from '../../workbench/phones/phone.ts';
import { REHOME } from '../../workbench/rehome-command.ts';
import type { ConfigDocument } from '../../workbench/static/static-config.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { until } from '../../workbench/until.ts';
import { ENDS, Fleet, hangUp } from './fleet.ts';
import { metricOf } from './pod-metrics.ts';

const TIMEOUT_MS = 180_000;
const WITHIN_MS = 60_000;

let fleet: Fleet;
let pod: StaticPod;
let first: ConfigDocument & { listeners: object[]; mesh: { keys: object[] }; dataDir: string };

beforeAll(async () => {
  fleet = await Fleet.start({
    caller: { transport: 'TCP' },
    // On a busy machine, a pod that stalls would lose its shards, and the calls would get re-INVITEs for that.
    configure: (config) => (config['failover'] = { suspectAfter: '4s' }),
  });
  pod = fleet.pod(0);
  first = JSON.parse(readFileSync(pod.files.config, 'utf8')) as typeof first;
}, TIMEOUT_MS);

afterAll(async () => {
  await fleet.stop();
});

function withPublic(settings: object): ConfigDocument {
  const [outer, inner] = first.listeners;
  return { ...first, listeners: [{ ...outer, ...settings }, inner] };
}

/** Waits for the reload that follows a change of the file. */
async function reloadedAfter(change: () => void): Promise<void> {
  const reloads = (): Promise<number> => metricOf(pod, 'rehome_config_reloads_total');
  const before = await reloads();
  change();
  await until(async () => (await reloads()) > before, WITHIN_MS, 'a reload');
}

/** Writes the file, and sends SIGHUP. */
function reload(text: string): Promise<void> {
  return reloadedAfter(() => {
    writeFileSync(pod.files.config, text);
    pod.signal('SIGHUP');
  });
}

async function status(): Promise<string> {
  return (await promisify(execFile)(REHOME, ['status', '--url', pod.url, '-o', 'wide'])).stdout;
}

test(
  'a source that is blocked during 80 calls gets no new one, and keeps its calls and its connection without a re-INVITE',
  async () => {
    const calls = await fleet.hold(80, pod);
    const other = await Phone.open({ address: fleet.callees.local.address });
    const sources = async (): Promise<Set<string>> => {
      const { dialogs } = await (await fetch(`${pod.url}/debug/dialogs`)).json();
      return new Set(dialogs.map(({ legs }) => legs[0].address));
    };
    const connection = await sources();
    expect(connection.size).toBe(1);

    // As the kubelet updates a ConfigMap: a link is replaced, and no signal is sent.
    await reloadedAfter(() => {
      const { config } = pod.files;
      writeFileSync(`${config}.2`, stringify(withPublic({ sources: [other.local.address] })));
      symlinkSync(`${config}.2`, `${config}.link`);
      renameSync(`${config}.link`, config);
    });

    expect(await fleet.ring(pod).established).toBe(403);
    const allowed = other.place(pod.place.public, 'allowed');
    expect(await allowed.established).toBe(200);
    await allowed.bye();
    await other.close();
    await Promise.all(calls.map(({ caller }) => caller.request('INFO')));
    expect(await sources()).toEqual(connection);
    await Promise.all(calls.map((call) => hangUp(call, 'callee')));
    const received = calls.flatMap((call) => ENDS.flatMap((end) => call[end].ledger.entries));
    const invites = received.filter(
      (entry) => entry.way === 'received' && entry.method === 'INVITE' && entry.status === 0 && !entry.repeat,
    );
    expect(invites).toHaveLength(80);
  },
  TIMEOUT_MS,
);

test(
  'an invalid or missing file leaves the config in force, and the log, the metrics and the status say why',
  async () => {
    await reload(`limits:\n  maxDialog: 1\n${stringify(first)}`);
    const why = `limits.maxDialog: unknown setting: did you mean maxDialogs? (${pod.files.config}:2)`;
    expect(pod.logTail()).toContain(why);
    expect(await status()).toContain(`refused      ${why}`);
    expect(await metricOf(pod, 'rehome_config_file_invalid')).toBe(1);

    await reloadedAfter(() => {
      rmSync(pod.files.config);
      pod.signal('SIGHUP');
    });
    expect((await pod.status())?.configFile?.problems).toEqual([expect.stringContaining('cannot be read')]);
    expect(await fleet.ring(pod).established).toBe(403);
  },
  TIMEOUT_MS,
);

test(
  'a change of a port is named as needing a restart, and the rest of the file applies',
  async () => {
    await reload(stringify(withPublic({ port: 5999 })));
    expect(await status()).toMatch(/needs a restart +listeners\[public\]\.port: It decides which sockets/);
    expect(pod.logTail()).toContain('CONFIG_RESTART');
    expect(await metricOf(pod, 'rehome_config_file_invalid')).toBe(0);
    const [call] = await fleet.hold(1, pod);
    await hangUp(call, 'caller');
  },
  TIMEOUT_MS,
);

test(
  'a pod takes new keys, stops saving its calls, and gives up its standbys',
  async () => {
    const keyFile = `${pod.files.config}.keys`;
    const standbys = async (): Promise<string[] | undefined> =>
      (await pod.status())?.shards.find(({ role }) => role === 'owner')?.standbys;
    await until(async () => (await standbys())?.length === 2, WITHIN_MS, 'standbys');
    expect(existsSync(`${first.dataDir}/calls`)).toBe(true);
    writeFileSync(keyFile, `first ${'1'.repeat(32)}\n`);

    await reload(stringify({ ...first, tokens: { keyFile }, replication: { factor: 0, saveToDisk: false } }));
    expect(await metricOf(pod, 'rehome_config_restart_needed')).toBe(0);
    await until(async () => (await standbys())?.length === 0, WITHIN_MS, 'no standby');
    await until(() => !existsSync(`${first.dataDir}/calls`), WITHIN_MS, 'the call file to be removed');
    writeFileSync(keyFile, `second ${'2'.repeat(32)}\n`);
    await until(
      () => pod.logTail().includes('"keys":["second"]'),
      WITHIN_MS,
      'the new key file to be followed',
    );

    await reload(stringify(first));
    await until(async () => (await standbys())?.length === 2, WITHIN_MS, 'standbys again');
    await until(() => existsSync(`${first.dataDir}/calls`), WITHIN_MS, 'a new call file');
    expect(pod.running).toBe(true);
  },
  TIMEOUT_MS,
);
