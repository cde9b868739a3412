import { describe, expect, test } from '@jest/globals';
import { fnv1a } from '../../../../../src/common/fnv.ts';
import { MAX_QUERIES } from '../../../../../src/proxy/admin/trace/trace-reports.ts';
import type { TraceEventsReport, TraceSearchReport } from '../../../../../src/schema/reports/trace-report.ts';
import { TracedPhones } from '../../../cli/trace/traced-pods.ts';
import { CALLER, requestText } from '../../test-pod.ts';

const MIB = 2 ** 20;
const PADDING = `X-Padding: ${'x'.repeat(4_000)}\r\n`;
/** This many padded requests fill the buffer twice. */
const FLOOD = 500;
const ROUTES = [
  { from: 'public', to: 'pbx', via: 'trunk', match: { requestUri: 'c*' } },
  { from: 'public', to: 'pbx', via: 'trunk', match: { methods: ['REGISTER'] } },
];

function newPod(): TracedPhones {
  return new TracedPhones({
    capture: { recent: '1Mi' },
    routes: ROUTES,
    limits: { callsPerSource: 10_000, callsPerSecondPerSource: 10_000 },
    bans: { requestsPerSecond: 10_000 },
  });
}

function padded(method: string, user: string, index: number): string {
  const id = `${user}${String(index)}`;
  const text = requestText(method, `sip:${user}@203.0.113.1`, { branch: id });
  return text.replace('Call-ID: x\r\n', `Call-ID: ${id}\r\n${PADDING}`);
}

function search({ pod }: TracedPhones, query: string): Promise<TraceSearchReport> {
  return pod.traces.search(new URLSearchParams(query)) as Promise<TraceSearchReport>;
}

function eventsOf({ pod }: TracedPhones, callId: string): Promise<TraceEventsReport> {
  const query = new URLSearchParams({ keys: String(fnv1a(callId)) });
  return pod.traces.events(query) as Promise<TraceEventsReport>;
}

describe('the buffer of recent events', () => {
  test.each([
    ['probes', (index: number) => padded('OPTIONS', 'probe', index)],
    ['calls without a route', (index: number) => padded('INVITE', 'nobody', index)],
    ['registrations', (index: number) => padded('REGISTER', 'phone', index)],
    ['garbage', (index: number) => `${String(index)} ${PADDING}`],
  ])('keeps a call through a flood of %s', async (_, textOf) => {
    const phones = newPod();
    const { answer } = phones.talk();
    phones.callerSends('BYE', 2, answer);
    phones.calleeAnswers(phones.atCallee('BYE'), 200);
    const before = (await eventsOf(phones, 'call')).events;
    for (let index = 0; index < FLOOD; index++) phones.receive(textOf(index));
    expect(before).toHaveLength(14);
    expect((await eventsOf(phones, 'call')).events).toEqual(before);
  });

  test('keeps other calls, and bounds its report, if one call has very many messages', async () => {
    const phones = newPod();
    phones.receive(padded('INVITE', 'c', 0));
    const { answer } = phones.talk();
    for (let cseq = 2; cseq < 1_000; cseq++) {
      phones.callerSends('INFO', cseq, answer);
      phones.sent.length = 0;
    }
    expect((await eventsOf(phones, 'c0')).events[0]).toMatchObject({ direction: 'received' });
    const { events, shortened } = await eventsOf(phones, 'call');
    expect([events.length < 400, shortened]).toEqual([true, [fnv1a('call')]]);
  });

  test('gives calls all of its room if nothing else needs it, and loses the oldest first', async () => {
    const phones = newPod();
    for (let index = 0; index < FLOOD; index++) {
      phones.clock.sleep(1);
      phones.receive(padded('INVITE', 'c', index));
    }
    const { bufferBytes, keptSinceMs } = await search(phones, '');
    const keptBytes = (phones.clock.nowMs() - keptSinceMs) * 2 * PADDING.length;
    expect(bufferBytes).toBe(MIB);
    expect(keptBytes).toBeGreaterThan(0.7 * MIB);
    expect(keptBytes).toBeLessThan(MIB);
    expect((await eventsOf(phones, 'c0')).events).toEqual([]);
  });

  test('still finds a call whose first messages are gone, while it is up and after its end', async () => {
    const phones = newPod();
    const { answer } = phones.talk();
    phones.pod.live.replace({ ...phones.pod.config, capture: { recent: 0 } });
    phones.pod.live.replace({ ...phones.pod.config, capture: { recent: MIB } });
    phones.clock.advance(60_000);
    expect((await phones.trace('--from', 'caller@')).stdout).toMatch(
      /no pod has the first[^]*The call is up on a/,
    );
    phones.callerSends('BYE', 2, answer);
    phones.calleeAnswers(phones.atCallee('BYE'), 200);
    expect(await phones.lastLine('--from', 'caller@')).toBe('The caller hung up after 60 s.');
  });

  test('keeps the messages of a failed call, in order, after those of later good ones have gone', async () => {
    const phones = newPod();
    phones.receive(padded('INVITE', 'cfailed', 0));
    phones.calleeAnswers(phones.atCallee('INVITE'), 403);
    const before = (await eventsOf(phones, 'cfailed0')).events;
    for (let index = 0; index < FLOOD; index++) phones.receive(padded('INVITE', 'c', index));
    expect(before.length).toBeGreaterThan(5);
    expect((await eventsOf(phones, 'cfailed0')).events).toEqual(before);
    expect((await eventsOf(phones, 'c0')).events).toEqual([]);
  });

  test('keeps the newest calls, within its size, if all of them fail', async () => {
    const phones = newPod();
    for (let index = 0; index < FLOOD; index++) {
      phones.sent.length = 0;
      phones.receive(padded('INVITE', 'c', index));
      phones.calleeAnswers(phones.atCallee('INVITE'), 403);
    }
    const { matches } = await search(phones, 'status=403&limit=1000');
    expect(matches.length * 2 * PADDING.length).toBeGreaterThan(0.6 * MIB);
    expect(matches.length * 2 * PADDING.length).toBeLessThan(MIB);
    expect((await eventsOf(phones, 'c0')).events).toEqual([]);
  });

  test('cuts a message that is longer than a block', async () => {
    const phones = newPod();
    phones.receive(requestText('MESSAGE', 'sip:c@d') + 'x'.repeat(65_000), CALLER);
    expect((await eventsOf(phones, 'x')).events[0]?.text).toHaveLength(60_000);
  });
});

describe('a query', () => {
  /** A pod with many events, on whose clock each step takes a millisecond. */
  function slowPod(): TracedPhones {
    const phones = newPod();
    for (let index = 0; index < 50; index++) phones.receive(padded('INVITE', 'nobody', index));
    const nowMs = phones.clock.nowMs.bind(phones.clock);
    phones.clock.nowMs = () => {
      phones.clock.sleep(1);
      return nowMs();
    };
    return phones;
  }

  test('lets the pod go on after each slice, even if that overwrites the buffer', async () => {
    const phones = slowPod();
    const report = search(phones, 'to=nobody&limit=100');
    for (let turn = 0; turn < 10; turn++) await new Promise(setImmediate);
    for (let index = 0; index < FLOOD; index++) phones.receive(padded('INVITE', 'somebody', index));
    const { matches } = await report;
    expect(matches.length).toBeGreaterThan(0);
    expect(matches.length).toBeLessThan(50);
  });

  test('is refused while too many others wait', async () => {
    const phones = newPod();
    for (let count = 0; count < MAX_QUERIES; count++) void search(phones, '');
    expect(await search(phones, '')).toMatchObject({ status: 429 });
  });

  test.each(['status=1', 'since=x', 'limit=1001', 'colour=red'])('with %s is refused', async (query) => {
    expect(await search(newPod(), query)).toMatchObject({ status: 400 });
  });
});
