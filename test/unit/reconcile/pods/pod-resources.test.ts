import { expect, test } from '@jest/globals';
import type { Pod } from '../../../../src/kube/objects.ts';
import { SimulatedCluster } from '../world.ts';

function newPod(podTemplate: object): Pod {
  const { steps } = new SimulatedCluster({ image: 'rehome:1', podTemplate }).plan();
  return steps.find((step) => step.type === 'createPod')?.object as Pod;
}

test.each([
  [{}, { cpu: '250m', memory: '256Mi' }],
  [{ requests: { cpu: '2' } }, { cpu: '2', memory: '256Mi' }],
  [{ requests: { cpu: '0', memory: '0' } }, { cpu: '0', memory: '0' }],
  [{ limits: { memory: '128Mi' } }, { cpu: '250m' }],
  [{ limits: { cpu: '1', memory: '1Gi' } }, undefined],
])('a template with the resources %j gives the requests %j', (resources, requests) => {
  expect(newPod({ resources }).spec.containers[0].resources).toEqual({ ...resources, requests });
});

test('a pod with default requests has the hashes that running pods have, so no operator replaces it', () => {
  expect(newPod({}).metadata.annotations).toMatchObject({
    'sip.rehome.dev/restart-hash': 'c97c2f2e6f92a720',
    'sip.rehome.dev/settings-hash': '20fc7d0333d71265',
  });
});
