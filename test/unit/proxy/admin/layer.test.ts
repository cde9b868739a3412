import { expect, test } from '@jest/globals';
import { newAdminLayer } from '../../../../src/proxy/admin/layer.ts';
import { proxyConfig } from '../fakes.ts';
import { TestPod } from '../test-pod.ts';

test('the HTTP server of a pod follows http.token', () => {
  const [first, second] = ['1', '2'].map((digit) => digit.repeat(32));
  const { pod } = new TestPod(proxyConfig({ http: { token: first } }));
  const { server } = newAdminLayer(pod, { network: {}, numbers: {} });
  expect(server.token).toBe(first);
  pod.live.replace(proxyConfig({ http: { token: second } }));
  expect(server.token).toBe(second);
});
