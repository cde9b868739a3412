import { describe, expect, test } from '@jest/globals';
import { conditionIn } from '../../../../src/reconcile/status/status.ts';
import { drain } from '../node-drains.ts';
import { eventCounts, settled } from '../settled.ts';
import { newNode } from '../sim-pod.ts';

const GOOD = { image: 'rehome:1', shards: 3, hostNetwork: true };
const BAD = 'rehome:2';
const NO_IMAGE = { broken: { trouble: 'its image cannot be pulled', failed: false } };
const NO_SECRET = {
  sick: true,
  problems: [{ kind: 'FileUnusable', severity: 'critical', subject: 'b', what: 'no file', since: '' }],
};

const imageOf = ({ manifest }) => manifest.spec.containers[0].image;
const readyImages = ({ pods }) => pods.filter(({ ready }) => ready).map(imageOf);
const newPodOf = ({ pods }) => pods.find((pod) => imageOf(pod) === BAD);
const upToDate = ({ status }) => conditionIn(status.conditions, 'UpToDate');
const three = (image) => [image, image, image];

/** A cluster whose new pods have a fault, after they have had the time to get a node. */
function failing(fault, written = {}, nodes = ['n1', 'n2', 'n3']) {
  const cluster = settled({ ...GOOD, ...written }, nodes);
  cluster.onCreate = (pod) => imageOf(pod) === BAD && Object.assign(pod, fault);
  cluster.change({ image: BAD });
  cluster.run(50);
  return cluster;
}

function givenUp(written = {}) {
  const cluster = failing(NO_IMAGE, written);
  cluster.run(70);
  return cluster;
}

/** Lets an hour pass, and returns the number of pods that were created or deleted meanwhile. */
function changesInAnHour(cluster) {
  eventCounts(cluster);
  for (let jump = 0; jump < 12; jump++) {
    cluster.nowMs += 300_000;
    cluster.run(3);
  }
  const { PodCreated = 0, PodDeleted = 0, PodReplaced = 0 } = eventCounts(cluster);
  return PodCreated + PodDeleted + PodReplaced;
}

describe.each([1, 0])('a new pod that cannot start, with maxSurge %i and no spare node,', (maxSurge) => {
  test('gives up its node once, and says why', () => {
    const cluster = givenUp({ rollout: { maxSurge } });
    expect(readyImages(cluster)).toEqual(three(GOOD.image));
    expect(cluster.status.problems.map(({ what }) => what).join()).toContain(
      'failed (its image cannot be pulled)',
    );
    expect(upToDate(cluster)).toMatchObject({
      reason: 'RolloutHalted',
      message: expect.stringContaining('rehome restart'),
    });
    expect(changesInAnHour(cluster)).toBe(0);
  });

  test('lets every node be drained, and takes none back', () => {
    const cluster = givenUp({ rollout: { maxSurge } });
    for (const node of cluster.nodes) {
      expect(drain(cluster, [node.metadata.name])).toMatchObject({ empty: true, fewestReady: 2 });
      node.unschedulable = false;
      cluster.run(15);
      expect(readyImages(cluster)).toEqual(three(GOOD.image));
    }
  });

  test('is followed by a whole rollout when the spec is corrected', () => {
    const cluster = givenUp({ rollout: { maxSurge } });
    cluster.change({ image: 'rehome:3' });
    cluster.run(190);
    expect([readyImages(cluster), upToDate(cluster).status]).toEqual([three('rehome:3'), 'True']);
  });
});

describe('a template that has given up its node', () => {
  test('is tried once more after a change of settings', () => {
    const cluster = givenUp();
    cluster.change({ log: { level: 'debug' } });
    cluster.run(45);
    expect(newPodOf(cluster).node).not.toBe('');
    cluster.run(70);
    expect([readyImages(cluster), changesInAnHour(cluster)]).toEqual([three(GOOD.image), 0]);
  });

  test('costs no good pod when the drain of a node is called off', () => {
    const cluster = givenUp();
    const good = cluster.pods.filter(({ ready }) => ready);
    cluster.node('n1').unschedulable = true;
    cluster.run(15);
    cluster.node('n1').unschedulable = false;
    cluster.run(15);
    expect(cluster.pods.filter(({ ready }) => ready)).toEqual(good);
  });

  test('is tried on a node that is added, and goes on if it works there', () => {
    const cluster = givenUp();
    delete newPodOf(cluster).broken;
    cluster.onCreate = undefined;
    cluster.nodes.push(newNode('n4'));
    cluster.run(90);
    expect(readyImages(cluster)).toEqual(three(BAD));
  });
});

describe('a new pod that runs without its Secret', () => {
  test('keeps its node for some minutes, and goes on when the Secret comes', () => {
    const cluster = failing(NO_SECRET);
    cluster.nowMs += 300_000;
    cluster.run(5);
    cluster.onCreate = undefined;
    Object.assign(newPodOf(cluster), { sick: false, problems: [] });
    cluster.run(150);
    expect(readyImages(cluster)).toEqual(three(BAD));
  });

  test('gives up its node when the rollout is stuck', () => {
    const cluster = failing(NO_SECRET);
    cluster.nowMs += 600_000;
    cluster.run(25);
    expect([readyImages(cluster), changesInAnHour(cluster)]).toEqual([three(GOOD.image), 0]);
  });

  test('gives up its node to the drain of another', () => {
    const cluster = failing(NO_SECRET);
    expect(drain(cluster, [cluster.pod('edge-0').node])).toMatchObject({ empty: true, fewestReady: 2 });
  });
});

describe('a new pod keeps its node', () => {
  function isKept(cluster) {
    const pod = newPodOf(cluster);
    cluster.run(70);
    return changesInAnHour(cluster) === 0 && newPodOf(cluster) === pod && pod.node !== '';
  }

  test('if it is only slow', () => {
    const cluster = failing({ sick: true });
    cluster.run(200);
    expect(cluster.status.rollout.halted).toBeUndefined();
    cluster.nowMs += 600_000;
    expect(isKept(cluster)).toBe(true);
  });

  test('if it is only slow, while another new pod halts the rollout', () => {
    const cluster = settled(GOOD);
    const faults = [{ sick: true }, NO_IMAGE];
    cluster.onCreate = (pod) => imageOf(pod) === BAD && Object.assign(pod, faults.shift());
    cluster.change({ image: BAD });
    cluster.kill('edge-0');
    cluster.run(3);
    const slow = newPodOf(cluster);
    cluster.nodes.push(newNode('n4'));
    cluster.run(100);
    expect([cluster.status.rollout.halted, faults, newPodOf(cluster)]).toEqual([true, [], slow]);
  });

  test('if its trouble passes within a minute', () => {
    const cluster = failing(NO_IMAGE);
    cluster.run(30);
    cluster.onCreate = undefined;
    const pod = newPodOf(cluster);
    delete pod.broken;
    pod.startsIn = 2;
    cluster.run(150);
    expect([readyImages(cluster), cluster.pods.includes(pod)]).toEqual([three(BAD), true]);
  });

  test('if there is a spare node', () => {
    expect(isKept(failing(NO_IMAGE, {}, ['n1', 'n2', 'n3', 'n4']))).toBe(true);
  });

  test('if no last good template is known', () => {
    const cluster = settled(GOOD);
    cluster.breaks = NO_IMAGE.broken;
    cluster.change({ image: BAD });
    cluster.run(1);
    delete cluster.status.rollout.lastGoodFields;
    cluster.run(50);
    expect(isKept(cluster)).toBe(true);
  });
});
