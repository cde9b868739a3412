import { describe, expect, test } from '@jest/globals';
import { previewInvite } from '../../../../../src/proxy/routing/preview.ts';
import { proxyConfig } from '../../fakes.ts';
import { requestText, TestPod } from '../../test-pod.ts';
import { IN_FRA } from '../two-sites.ts';

const [OWN, GLOBAL, ROUTED, STRANGER] = ['10.0.0.1', '198.51.100.1', '10.1.0.1', '10.0.0.2'];
const ADDRESSES = [`${STRANGER};site=par`, `${ROUTED};site=par`, GLOBAL, `${OWN};site=fra`];
const INVITE = requestText('INVITE', 'sip:100@203.0.113.1');

function configWith(target: object, reachable = ['10.1.0.0/16']): ReturnType<typeof proxyConfig> {
  const targets = [{ name: 'pbx', addresses: ADDRESSES, probe: {}, ...target }];
  return proxyConfig({ ...IN_FRA, sites: { reachable }, targets });
}

function start(target: object = {}, resolved: string[] = []): TestPod {
  const pod = new TestPod(configWith(target), undefined, () => Promise.resolve(resolved));
  pod.pod.targets.start(pod.config);
  return pod;
}

function order({ pod }: TestPod, callId = 'x'): string[] {
  const { addresses = [] } = pod.config.targets[0] ?? {};
  const request = { callId, method: 'INVITE', requestUri: 'sip:100@pbx' };
  return pod.targets
    .inOrder({ target: 'pbx', via: 'trunk', addresses }, request)
    .map(({ address }) => address);
}

describe('the addresses of a target in a cluster with sites', () => {
  test.each(['Ordered', 'CallId'])(
    'are tried in the own site, without a site, and then abroad (%s)',
    (balance) => {
      const pod = start({ balance });
      for (const callId of ['a', 'b', 'c', 'd']) expect(order(pod, callId)).toEqual([OWN, GLOBAL, ROUTED]);
    },
  );

  test('come last with weight 0, even in the own site', () => {
    const pod = start({ balance: 'CallId', addresses: [`${OWN};site=fra;weight=0`, `${ROUTED};site=par`] });
    expect(order(pod)).toEqual([ROUTED, OWN]);
  });

  test('get no probe and are no source if the pod does not reach them, until their network is routed', () => {
    const pod = start();
    const { knownTargets, targetHosts } = pod.pod;
    const known = (): boolean[] => [
      pod.sentTo(STRANGER, 'OPTIONS').length > 0,
      targetHosts.has(STRANGER),
      knownTargets.at(STRANGER).length > 0,
      order(pod).includes(STRANGER),
    ];
    pod.clock.advance(6_000);
    expect(known()).toEqual([false, false, false, false]);
    expect(pod.pod.targets.reports[0]).toMatchObject({
      site: 'par',
      unreachable: true,
      health: 'unprobed',
    });
    pod.pod.live.replace(configWith({}, ['10.0.0.0/8']));
    pod.clock.advance(6_000);
    expect(known()).toEqual([true, true, true, true]);
    expect(pod.pod.targets.reports).toHaveLength(ADDRESSES.length);
  });

  test('count by what a name of another site resolves to', async () => {
    const pod = start({ addresses: ['pbx.example:5060;site=par'] }, [STRANGER, ROUTED]);
    expect(order(pod)).toEqual([]);
    await new Promise(setImmediate);
    expect(order(pod)).toEqual([ROUTED]);
    expect([STRANGER, ROUTED].map((each) => pod.pod.targetHosts.has(each))).toEqual([false, true]);
  });

  test('are shown by a preview as the pod would try them', () => {
    const from = { listener: 'public', address: '192.0.2.1' };
    expect(previewInvite(INVITE, configWith({}), from)).toMatchObject({
      sent: expect.stringContaining(`INVITE sip:100@${OWN}`),
      bySite: expect.stringContaining(`it does not reach ${STRANGER}:5060;site=par`),
    });
    expect(previewInvite(INVITE, configWith({ addresses: [ADDRESSES[0]] }), from)).toContain(
      'target pbx has no address that site fra reaches',
    );
  });
});
