import { expect, test } from '@jest/globals';
import { podAt } from '../../../../src/cli/pods/ask-pods.ts';
import { patientPod } from '../../../../src/cli/pods/patient-pods.ts';
import { AdminServer } from '../../../../src/proxy/admin/admin-server.ts';
import { until } from '../../../../workbench/until.ts';
import { freePort } from '../../../integration/mesh/mesh-cluster.ts';
import { fakeRuntime, ManualClock } from '../../proxy/fakes.ts';

const never = () => new Promise(() => undefined);

test('a search waits while its pod answers health checks, and fails with the first check that fails', async () => {
  let checks = 0;
  const check = () => (checks++ === 0 ? Promise.resolve('ok') : Promise.reject(new Error('frozen')));
  const pod = patientPod({ name: 'a', read: (path) => (path === '/livez' ? check() : never()) });
  await expect(pod.read('/debug/cdrs')).rejects.toThrow('frozen');
  expect(checks).toBe(2);
});

test.each(['/debug/cdrs', '/debug/trace', '/debug/trace/events'])(
  'a pod learns that nobody waits for %s any more',
  async (path) => {
    let told: AbortSignal | undefined;
    const search = (...given) => ((told = given.at(-1)), never());
    const source = { limitReached: never, endedCalls: search, traces: { search, events: search } };
    const server = new AdminServer(source, fakeRuntime(new ManualClock()).log);
    const port = await freePort('127.0.0.1');
    await server.start({ address: '127.0.0.1', port });
    try {
      const page = new AbortController();
      const answer = patientPod(podAt(`127.0.0.1:${port}`, null), page.signal).read(path);
      await until(() => told !== undefined, 30_000, 'the search');
      expect(told.aborted).toBe(false);
      page.abort();
      await expect(answer).rejects.toThrow('aborted');
      await until(() => told.aborted, 30_000, 'the end of the search');
    } finally {
      await server.stop();
    }
  },
);
