import { expect, test } from '@jest/globals';
import { buildAdmin } from '../../../../src/proxy/admin/services.ts';
import { proxyConfig } from '../fakes.ts';
import { TestPod } from '../test-pod.ts';

test.each(['token', 'adminToken'])('the HTTP server of a pod follows http.%s', (name) => {
  const [first, second] = ['1', '2'].map((digit) => digit.repeat(32));
  const { pod } = new TestPod(proxyConfig({ http: { [name]: first } }));
  const { server } = buildAdmin(pod, { network: {}, numbers: {} });
  expect(server.access[name]).toBe(first);
  pod.live.replace(proxyConfig({ http: { [name]: second } }));
  expect(server.access[name]).toBe(second);
});
