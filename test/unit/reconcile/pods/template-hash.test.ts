import { describe, expect, it } from '@jest/globals';
import { restartHash } from '../../../../src/reconcile/pods/restart-hash.ts';
import { templateHash } from '../../../../src/reconcile/pods/template-hash.ts';
import { specOf } from '../sample-cluster.ts';

describe('the template hash', () => {
  it('does not change with settings that running pods follow', () => {
    const same = [
      { replicas: 5 },
      { shards: 20 },
      { routes: [], targets: [] },
      { rehoming: { legsPerSecond: 1 } },
      { replicas: 3, replication: { factor: 1 } },
      { failover: { unreadyAfter: '1m' } },
      { service: { type: 'LoadBalancer' }, networkPolicy: { enabled: false }, keys: { rotateEvery: '1h' } },
      { targets: [{ name: 'media', service: { name: 'media', port: 5060 } }] },
    ];
    for (const change of same) expect(templateHash(specOf(change))).toBe(templateHash(specOf()));
  });

  // Otherwise an upgrade of the operator would replace every pod. New fields must not change the recorded hash.
  it('is the same in every version of the operator', () => {
    const spec = specOf({
      image: 'rehome:0.1.0',
      podTemplate: { labels: { team: 'voice' } },
      failover: { suspectAfter: '2s' },
      log: { level: 'debug' },
    });
    expect(templateHash(spec)).toBe('b85ab9d410e7ec8e');
  });

  it.each([
    ['rehome:0.1.0', '57efcc7e9178e610', '1df3fea60ae46638'],
    ['rehome:0.4.0', '60c0dfdeeda674e0', '056db4b142f7cbe7'],
  ])('is the one that running pods have for the default image %s', (image, template, restart) => {
    const spec = specOf({ image });
    expect([templateHash(spec), restartHash(spec)]).toEqual([template, restart]);
  });

  it('changes with settings that take effect only in new pods', () => {
    const others = [
      { image: 'rehome:other' },
      { nodeSelector: { disk: 'ssd' } },
      { podTemplate: { labels: { team: 'voice' } } },
      { failover: { suspectAfter: '3s' } },
      { failover: { warmUp: false } },
      { log: { level: 'debug' } },
      { podTemplate: { env: [{ name: 'A', value: '1' }] } },
      { podTemplate: { priorityClassName: 'voice' } },
      { podTemplate: { resources: { limits: { cpu: '1' } } } },
      { deletionWait: '90s' },
      { targets: [{ name: 'media', addresses: ['10.0.3.10'], credentials: { secretName: 'trunk' } }] },
    ];
    const hashes = others.map((change) => templateHash(specOf(change)));
    expect(new Set([...hashes, templateHash(specOf())]).size).toBe(others.length + 1);
  });
});
