import { describe, expect, it } from '@jest/globals';
import { podOf, specOf } from './sample-cluster.ts';
import { SimulatedCluster } from './world.ts';

const isRecommended = ([key]) => key.startsWith('app.kubernetes.io/');

describe('the recommended labels of Kubernetes', () => {
  it('are on a new pod, and in none of its selectors', () => {
    const { metadata, spec } = podOf(specOf({}));
    expect(Object.fromEntries(Object.entries(metadata.labels).filter(isRecommended))).toEqual({
      'app.kubernetes.io/name': 'rehome',
      'app.kubernetes.io/instance': 'edge',
      'app.kubernetes.io/component': 'proxy',
      'app.kubernetes.io/part-of': 'rehome',
      'app.kubernetes.io/managed-by': 'rehome-operator',
    });
    expect(JSON.stringify(spec)).not.toContain('app.kubernetes.io');
  });

  it('yield to the labels of the template', () => {
    const labels = { 'app.kubernetes.io/name': 'sbc', 'app.kubernetes.io/part-of': 'voice' };
    expect(podOf(specOf({ podTemplate: { labels } })).metadata.labels).toMatchObject(labels);
  });

  it('replace no pod that lacks them', () => {
    const cluster = new SimulatedCluster({});
    cluster.settle();
    const uids = () => cluster.pods.map(({ metadata }) => metadata.uid);
    const before = uids();
    for (const { metadata } of cluster.pods)
      metadata.labels = Object.fromEntries(
        Object.entries(metadata.labels).filter((each) => !isRecommended(each)),
      );
    cluster.run(60);
    expect(before).toHaveLength(3);
    expect(uids()).toEqual(before);
  });
});
