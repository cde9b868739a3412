import { describe, expect, test } from '@jest/globals';
import { H, type SipMessage } from '../../../../../src/sip/index.ts';
import { proxyConfig } from '../../fakes.ts';
import { TestPod } from '../../test-pod.ts';

const CARRIER = '198.51.100.1';
const TENANT = { setHeaders: [{ name: 'X-Tenant', value: '7' }] };

/** The first request of this method that a pod sends to a target on its own. */
async function firstOwn(method: string, target: object, route: object = {}): Promise<SipMessage | undefined> {
  const config = proxyConfig({
    routes: [{ from: 'trunk', to: 'carrier', via: 'public', ...route }],
    targets: [{ name: 'carrier', addresses: ['sbc.carrier.example:5070'], probe: {}, ...target }],
  });
  const pod = new TestPod(config, undefined, () => Promise.resolve([CARRIER]));
  await Promise.resolve();
  pod.pod.targets.start(config);
  pod.pod.targetRegistrations.start();
  pod.clock.advance(1_000);
  return pod.sentTo(CARRIER, method)[0];
}

describe('a probe', () => {
  test.each([
    ['sbc.carrier.example:5070', 'sip:sbc.carrier.example:5070'],
    ['carrier.example', 'sip:carrier.example'],
    ['carrier.example;transport=tls', 'sip:carrier.example;transport=tls'],
    [CARRIER, `sip:${CARRIER}:5060`],
  ])('of %s names it as the config does, and says what the pod allows', async (address, uri) => {
    const probe = await firstOwn('OPTIONS', { addresses: [address] });
    expect([probe?.requestUri, probe?.to]).toEqual([uri, `<${uri}>`]);
    expect(probe?.list(H.Allow)).toContain('REFER');
  });

  test('has the Contact that calls to the target have', async () => {
    const probe = await firstOwn('OPTIONS', { contact: 'sbc.example:5060' });
    expect(probe?.list(H.Contact)).toEqual(['<sip:sbc.example:5060>']);
  });

  test('has the domains, the From and the headers of a call, but is for no user', async () => {
    const domain = 'tenant.example';
    const rewrite = { requestUri: { user: 'agent', domain }, from: { user: 'account', domain } };
    const probe = await firstOwn('OPTIONS', { rewrite }, { rewrite: TENANT });
    expect([probe?.requestUri, probe?.to]).toEqual(['sip:tenant.example', '<sip:tenant.example>']);
    expect(probe?.from).toMatch(/^<sip:account@tenant\.example>;tag=\w+$/);
    expect(probe?.text).toContain('X-Tenant: 7\r\n');
  });
});

test('a REGISTER has the headers that the target sets, and says what the pod allows', async () => {
  const register = { address: 'account@carrier.example', via: 'public' };
  const request = await firstOwn('REGISTER', { register, rewrite: TENANT });
  expect(request?.text).toContain('X-Tenant: 7\r\n');
  expect(request?.list(H.Allow)).toContain('UPDATE');
  expect(request?.list(H.Supported)).toEqual(['path']);
});
