import { beforeEach, expect, test } from '@jest/globals';
import { runRegistrations } from '../../../../src/cli/registrations/command.ts';
import { reportBindings } from '../../../../src/proxy/admin/binding-reports.ts';
import type { BindingsReport } from '../../../../src/schema/reports/pod-report.ts';
import { TestCluster } from '../../cli/cluster.ts';
import { FakePod } from '../../cli/fake-pod.ts';
import { newPhonePod, PHONE, type PhonePod } from '../routing/location/phone-pod.ts';

let pod: PhonePod;

beforeEach(() => {
  pod = newPhonePod();
  pod.registered();
  pod.registered({ ...PHONE, address: '198.51.100.8' }, { account: '+4930123456@example.com', callId: 'y' });
});

async function report(query: string): Promise<BindingsReport> {
  const { all } = pod.pod.registrations;
  const found = await reportBindings('edge-0', all, new URLSearchParams(query), pod.runtime.wallMs());
  if (typeof found === 'string') throw new Error(found);
  return found;
}

test.each([
  ['limit=1', 2, ['Alice@example.com']],
  ['party=alice', 1, ['Alice@example.com']],
  ['party=030 123456', 1, ['+4930123456@example.com']],
  ['source=198.51.100.8', 1, ['+4930123456@example.com']],
  ['listener=trunk', 0, []],
])('registered phones are selected by %s', async (query, total, accounts) => {
  const found = await report(query);
  expect([found.total, found.bindings.map(({ account }) => account)]).toEqual([total, accounts]);
});

test('rehome registrations says where a phone is, and when it has to register again', async () => {
  pod.clock.advance(15_000);
  const served = await FakePod.start(200, JSON.stringify(await report('party=alice')));
  const argv = ['--url', served.url, '--party', 'alice'];
  const { stdout } = await new TestCluster().run('registrations', runRegistrations, argv);
  await served.stop();
  expect(served.asked).toEqual(['/debug/status', '/debug/registrations?party=alice']);
  expect(stdout).toMatch(
    /^Alice@example\.com +198\.51\.100\.7:40000 +UDP +public +\S+ +45s\nedge-0: 1 registration$/m,
  );
});
