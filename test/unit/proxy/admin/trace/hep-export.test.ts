import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { HepExport } from '../../../../../src/proxy/admin/trace/hep-export.ts';
import type { HepSettings } from '../../../../../src/schema/config/capture-settings.ts';
import { until } from '../../../../../workbench/until.ts';
import { HepCollector } from '../../../../hep-collector.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER, requestText, TestPod } from '../../test-pod.ts';

const LAST = JSON.stringify({ callId: 'last-ü' });

let collector: HepCollector;
let pod: TestPod;
let hep: HepExport;

beforeEach(async () => {
  collector = await HepCollector.start('TCP');
  pod = new TestPod(proxyConfig({ topologyHiding: { callId: 'mask' } }));
  hep = new HepExport(pod.runtime, {
    config: pod.config,
    events: pod.pod.events,
    names: pod.pod.hostNames.of('collector'),
  });
  await pod.pod.start();
});

afterEach(async () => {
  await hep.stop();
  collector.stop();
});

function turnOn(settings: Partial<HepSettings> = {}): void {
  hep.replace({ address: `127.0.0.1:${String(collector.port)}`, transport: 'TCP', ...settings });
}

/** The first words of the SIP messages that the collector has got so far. */
async function messages(): Promise<string[]> {
  hep.sendCdr(LAST);
  await until(() => collector.payloads.includes(LAST), 20_000, 'the packets');
  return collector.packets.filter(({ kind }) => kind === 1).map(({ payload }) => payload.split(' ')[0] ?? '');
}

describe('HepExport', () => {
  test("sends both legs and the decisions under the caller's Call-ID, and a CDR under its own", async () => {
    turnOn();
    pod.arrive(requestText('INVITE', 'sip:c@203.0.113.1'));
    expect(await messages()).toEqual(['INVITE', 'SIP/2.0', 'INVITE']);
    const [cdr, ...others] = collector.packets.toReversed();
    expect(cdr).toMatchObject({ kind: 100, correlationId: 'last-ü', sender: 'a' });
    expect(new Set(others.map(({ correlationId }) => correlationId))).toEqual(new Set(['x']));
    expect(others).toContainEqual(
      expect.objectContaining({ kind: 100, payload: expect.stringMatching(/^route: /) }),
    );
    const toCallee = others.find(({ payload }) => payload.startsWith('INVITE'))?.payload;
    expect(toCallee).not.toContain('Call-ID: x\r');
    expect(toCallee).toMatch(/;rh=1[0-9a-f]{26}x{16}ax{8}>/);
  });

  test.each([
    [{}, []],
    [{ excludeMethods: [] }, ['OPTIONS', 'SIP/2.0']],
  ])('with %j, sends %j of a probe', async (settings, expected) => {
    turnOn(settings);
    pod.arrive(requestText('OPTIONS', 'sip:203.0.113.1'));
    expect(await messages()).toEqual(expected);
  });

  test('sends a malformed message as a log, with the IP protocol of its transport', async () => {
    turnOn();
    pod.arrive('HELLO\r\n\r\n', { ...CALLER, transport: 'TCP' });
    await messages();
    expect(collector.packets[0]).toMatchObject({ kind: 100, protocol: 6, payload: 'HELLO\r\n\r\n' });
  });

  test('sends nothing while it is off, and keeps its connection if the settings stay', async () => {
    turnOn();
    hep.replace(undefined);
    pod.arrive(requestText('INVITE', 'sip:c@203.0.113.1'));
    turnOn();
    turnOn();
    expect(await messages()).toEqual([]);
    expect(collector.connections.length).toBeLessThanOrEqual(2);
  });
});
