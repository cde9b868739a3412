import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterAll, afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { Runtime } from '../../../../../../src/proxy/base/runtime.ts';
import { CollectorLink } from '../../../../../../src/proxy/admin/trace/hep/collector-link.ts';
import {
  HepEncoder,
  PAYLOAD,
  type HepContent,
} from '../../../../../../src/proxy/admin/trace/hep/hep-encoder.ts';
import { HepSender } from '../../../../../../src/proxy/admin/trace/hep/hep-sender.ts';
import { SYSTEM_NAMES } from '../../../../../../src/runtime/address-lookup.ts';
import type { HepSettings } from '../../../../../../src/schema/config/capture-settings.ts';
import { until } from '../../../../../../workbench/until.ts';
import { HepCollector } from '../../../../../hep-collector.ts';
import { pemIn, TestAuthority } from '../../../../../test-authority.ts';
import { fakeRuntime, ManualClock } from '../../../fakes.ts';

const WITHIN_MS = 20_000;
const MAX_BYTES = 1024 * 1024;
const PLACE = { address: '192.0.2.1', port: 5060 };
const authority = new TestAuthority();
const tls = pemIn(authority.issue('collector', 'DNS:localhost'));

let clock: ManualClock;
let runtime: Runtime;
let warnings: string[];
let cleanUp: (() => unknown)[];

beforeEach(() => {
  clock = new ManualClock();
  runtime = fakeRuntime(clock);
  warnings = [];
  runtime.log.warn = (_event, fields) => warnings.push(String(fields?.['error']));
  cleanUp = [];
});

afterEach(async () => {
  for (const each of cleanUp.reverse()) await each();
});

afterAll(() => {
  authority.remove();
});

async function collectorOn(...given: Parameters<typeof HepCollector.start>): Promise<HepCollector> {
  const collector = await HepCollector.start(...given);
  cleanUp.push(collector.stop.bind(collector));
  return collector;
}

function senderTo({ port }: HepCollector, settings: Partial<HepSettings>): HepSender {
  const address = `localhost:${String(port)}`;
  const sender = new HepSender(
    runtime,
    { address, ...settings },
    { find: SYSTEM_NAMES.find, name: 'a', maxBytes: MAX_BYTES },
  );
  cleanUp.push(sender.close.bind(sender));
  return sender;
}

function content(payload: string): HepContent {
  const ends = { source: PLACE, destination: PLACE };
  return { kind: PAYLOAD.sip, atMs: 0, protocol: 'UDP', ...ends, correlationId: 'id', payload };
}

async function counted(outcome: string): Promise<number> {
  const text = await runtime.metrics.text();
  return Number(new RegExp(`rehome_hep_packets_total\\{outcome="${outcome}"\\} (\\d+)`).exec(text)?.[1]);
}

/** Lets the pod's time pass until the condition holds. */
function eventually(condition: () => boolean): Promise<void> {
  const tick = (): boolean => {
    clock.advance(1_000);
    return condition();
  };
  return until(tick, WITHIN_MS, 'the collector');
}

describe('HepSender', () => {
  test.each(['UDP', 'TCP', 'TLS'] as const)('sends masked packets in order over %s', async (transport) => {
    const collector = await collectorOn(transport, { tls });
    const sender = senderTo(collector, { transport, ca: authority.certificate });
    for (const payload of ['one', 'a=ice-pwd:secret', 'INFO a\r\nX-Auth: b\r\n\r\n7'])
      sender.send(content(payload));
    await until(() => collector.packets.length === 3, WITHIN_MS, 'the packets');
    expect(collector.payloads).toEqual(['one', 'a=ice-pwd:xxxxxx', 'INFO a\r\nX-Auth: x\r\n\r\nx']);
    expect([await counted('sent'), await counted('failed')]).toEqual([3, 0]);
  });

  test.each([
    [{}, 'its certificate is not trusted'],
    [{ ca: authority.certificate, serverName: 'homer.example' }, 'not for the name homer.example'],
    [{ ca: authority.certificate, serverName: '192.0.2.7' }, 'not for the name 192.0.2.7'],
  ])('sends nothing to a collector with the wrong certificate (%#)', async (settings, error) => {
    const collector = await collectorOn('TLS', { tls });
    senderTo(collector, { transport: 'TLS', ...settings }).send(content('one'));
    await until(() => warnings.length > 0, WITHIN_MS, 'the warning');
    expect(warnings).toEqual([expect.stringContaining(error)]);
    expect(collector.packets).toEqual([]);
  });

  test('keeps packets while the collector restarts, and warns once', async () => {
    const first = await collectorOn('TCP');
    const sender = senderTo(first, { transport: 'TCP' });
    await until(() => first.connections.length > 0, WITHIN_MS, 'the connection');
    first.stop();
    await until(() => warnings.length > 0, WITHIN_MS, 'the warning');
    sender.send(content('kept'));
    const second = await collectorOn('TCP', { port: first.port });
    await eventually(() => second.packets.length > 0);
    expect(second.payloads).toEqual(['kept']);
    expect(warnings).toHaveLength(1);
  });

  test('warns if nobody listens at the UDP port', async () => {
    const gone = await collectorOn('UDP');
    gone.stop();
    senderTo(gone, {}).send(content('lost'));
    await until(() => warnings.length > 0, WITHIN_MS, 'the warning');
    expect(warnings).toEqual([expect.stringContaining('ECONNREFUSED')]);
  });

  test('drops and counts what a collector does not read, and goes on when it does', async () => {
    const collector = await collectorOn('TCP');
    const sender = senderTo(collector, { transport: 'TCP' });
    await until(() => collector.connections.length > 0, WITHIN_MS, 'the connection');
    collector.connections[0]?.pause();
    const total = 400;
    for (let count = 0; count < total; count++) {
      sender.send(content('-'.repeat(60_000)));
      await nextTurn();
    }
    const dropped = await counted('dropped');
    expect(dropped).toBeGreaterThan(0);
    collector.connections[0]?.resume();
    await until(() => collector.packets.length === total - dropped, WITHIN_MS, 'the other packets');
    expect(await counted('sent')).toBe(total - dropped);
  });
});

test('CollectorLink waits for a name that is not in DNS yet, and follows it to another address', async () => {
  const first = await collectorOn('UDP');
  const second = await collectorOn('UDP', { address: '127.0.0.2', port: first.port });
  let addresses: string[] | undefined;
  const find = (): Promise<string[]> =>
    addresses ? Promise.resolve(addresses) : Promise.reject(new Error('no such name'));
  const events = { ready: () => undefined, written: () => undefined };
  const link = new CollectorLink(runtime, { address: `homer:${String(first.port)}` }, events, find);
  cleanUp.push(link.close.bind(link));
  const reaches = (collector: HepCollector) => (): boolean => {
    link.ready?.send([new HepEncoder('a').encode(content('one'))]);
    return collector.packets.length > 0;
  };
  await until(() => warnings.length > 0, WITHIN_MS, 'the warning');
  addresses = ['127.0.0.1'];
  await eventually(reaches(first));
  addresses = ['127.0.0.2'];
  await eventually(reaches(second));
  expect(warnings).toEqual(['no such name']);
});
