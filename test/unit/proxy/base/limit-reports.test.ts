import { expect, jest, test } from '@jest/globals';
import { LimitReports } from '../../../../src/proxy/base/limit-reports.ts';
import { fakeRuntime, ManualClock } from '../fakes.ts';

test('LimitReports names the source and the listener of a forbidden request', async () => {
  const runtime = fakeRuntime(new ManualClock());
  const warn = jest.spyOn(runtime.log, 'warn');
  new LimitReports(runtime).forbid({
    listener: 'public',
    transport: 'UDP',
    address: '192.0.2.1',
    port: 5060,
  });
  expect(warn.mock.calls).toEqual([
    [
      expect.stringContaining('listeners[].sources'),
      { code: 'FORBIDDEN_SOURCE', source: '192.0.2.1', listener: 'public', count: 1 },
    ],
  ]);
  expect(await runtime.metrics.text()).toContain('rehome_drops_total{reason="forbidden_source"} 1');
});

test('LimitReports logs the source at most once in ten seconds for each limit, with the number since then', () => {
  const clock = new ManualClock();
  const runtime = fakeRuntime(clock);
  const logged: unknown[] = [];
  jest.spyOn(runtime.log, 'warn').mockImplementation((...line: unknown[]) => {
    logged.push(line[1]);
    return runtime.log;
  });
  const reports = new LimitReports(runtime);
  reports.add('transaction_limit', '192.0.2.1');
  reports.add('transaction_limit', '192.0.2.2');
  reports.refuse('tls_handshake', '192.0.2.3', new Error('no shared cipher'));
  for (const command of ['offer', 'answer']) reports.relayFailed('192.0.2.9:2223', command, 'load limit');
  clock.advance(10_000);
  reports.add('transaction_limit', '192.0.2.4');
  expect(logged).toMatchObject([
    { reason: 'transaction_limit', source: '192.0.2.1', count: 1 },
    { reason: 'tls_handshake', source: '192.0.2.3', error: 'no shared cipher', count: 1 },
    { relay: '192.0.2.9:2223', command: 'offer', result: 'load limit', count: 1 },
    { reason: 'transaction_limit', source: '192.0.2.4', count: 2 },
  ]);
});
