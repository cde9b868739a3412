import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { until } from '../../workbench/until.ts';
import { HepCollector } from '../hep-collector.ts';
import { hangUp, type Fleet } from './fleet.ts';
import { metricOf } from './pod-metrics.ts';
import { SteeredFleet } from './steered-fleet.ts';

const REHOME = fileURLToPath(new URL('../../bin/rehome', import.meta.url));
const TIMEOUT_MS = 120_000;
const WITHIN_MS = 30_000;

let steered: SteeredFleet;
let fleet: Fleet;
let pod: StaticPod;

beforeAll(async () => {
  steered = await SteeredFleet.start({
    pods: 1,
    configure: (config) => {
      config['topologyHiding'] = { callId: 'mask' };
      config['log'] = { level: 'info' };
    },
  });
  fleet = steered.fleet;
  pod = fleet.pod(0);
}, TIMEOUT_MS);

afterAll(async () => {
  await steered.stop();
});

/** Changes the config file of the running pod, and waits until it logs the event. */
async function configure(hep: object | undefined, event: string): Promise<void> {
  const logged = (): number => readFileSync(pod.files.log, 'utf8').split(event).length;
  const before = logged();
  const config = JSON.parse(readFileSync(pod.files.config, 'utf8')) as object;
  writeFileSync(pod.files.config, JSON.stringify({ ...config, capture: { hep } }));
  await until(() => logged() > before, WITHIN_MS, event);
}

/** Returns the caller's Call-ID. */
async function makeCall(): Promise<string> {
  const [call] = await fleet.hold(1, pod);
  if (!call) throw new Error('no call');
  await hangUp(call, 'caller');
  return call.caller.identity.callId;
}

test(
  'sngrep gets both legs of a call from a pod that was started without HEP',
  async () => {
    const address = `${fleet.callees.local.address}:9060`;
    const file = `${pod.files.log}.pcap`;
    const sngrep = spawn('sngrep', ['-F', '-N', '-q', '-L', `udp:${address}`, '-O', file], {
      stdio: 'ignore',
    });
    const ended = once(sngrep, 'exit');
    try {
      await until(() => existsSync(file), WITHIN_MS, 'sngrep');
      await configure({ address }, 'HEP turned on');
      await makeCall();
      const byes = (): number => readFileSync(file, 'latin1').match(/^CSeq: \d+ BYE/gm)?.length ?? 0;
      await until(() => byes() >= 4, WITHIN_MS, 'the BYEs and their responses');
    } finally {
      sngrep.kill();
      await ended;
    }
    const fields = ['ip.src', 'ip.dst', 'sip.Method'].flatMap((field) => ['-e', field]);
    const requests = execFileSync(
      'tshark',
      ['-n', '-r', file, '-Y', 'sip.Method', '-T', 'fields', ...fields],
      { encoding: 'utf8', stdio: 'pipe' },
    );
    const expected = ['INVITE', 'ACK', 'BYE'].flatMap((method) => [
      `${fleet.callers.local.address}\t${pod.place.public.address}\t${method}`,
      `${pod.place.internal.address}\t${fleet.callees.local.address}\t${method}`,
    ]);
    expect(new Set(requests.trim().split('\n'))).toEqual(new Set(expected));
    expect(readFileSync(file, 'latin1')).not.toMatch(/;rh=[0-9a-f]{28}/);
  },
  TIMEOUT_MS,
);

test(
  'a running pod turns to another collector, keeps it while its file is invalid, and stops sending',
  async () => {
    const collector = await HepCollector.start('TCP');
    try {
      await configure({ address: `localhost:${String(collector.port)}`, transport: 'TCP' }, 'HEP turned on');
      await configure({ address: 'no address' }, 'CONFIG_RELOAD');
      const callId = await makeCall();
      await until(
        () => collector.packets.some(({ payload }) => payload.startsWith('{"cdr"')),
        WITHIN_MS,
        'the CDR',
      );
      const kinds = collector.packets.map(({ correlationId, kind }) => `${correlationId} ${String(kind)}`);
      expect(new Set(kinds)).toEqual(new Set([`${callId} 1`, `${callId} 100`]));

      await configure(undefined, 'HEP turned off');
      const before = await metricOf(pod, 'rehome_hep_packets_total');
      await makeCall();
      expect(await metricOf(pod, 'rehome_hep_packets_total')).toBe(before);
    } finally {
      collector.stop();
    }
  },
  TIMEOUT_MS,
);

test(
  'an operator turns HEP on, and tshark reads the same messages in the pcap of the trace',
  async () => {
    const collector = await HepCollector.start('UDP');
    try {
      steered.steering.shared.capture = { hep: { address: `127.0.0.1:${String(collector.port)}` } };
      await steered.tellAll();
      const callId = await makeCall();
      await until(
        () => collector.packets.some(({ payload }) => payload.startsWith('{"cdr"')),
        WITHIN_MS,
        'the CDR',
      );
      const script = '"$0" trace --url "$1" --call-id "$2" -o pcap | tshark -n -r - -T fields -e sip.CSeq';
      const read = execFileSync('sh', ['-c', script, REHOME, pod.url, callId], {
        encoding: 'utf8',
        stdio: 'pipe',
      });
      const sent = collector.payloads.flatMap((payload) => /^CSeq: (.*)/m.exec(payload)?.[1] ?? []);
      expect(new Set(read.trim().split('\n'))).toEqual(new Set(sent));
      expect(sent.map((cseq) => cseq.split(' ')[1])).toEqual(
        expect.arrayContaining(['INVITE', 'ACK', 'BYE']),
      );
    } finally {
      collector.stop();
    }
  },
  TIMEOUT_MS,
);
