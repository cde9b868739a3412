import { expect, test } from '@jest/globals';
import { allowsNode } from '../../../../src/reconcile/pods/node-affinity.ts';
import { fitsNode } from '../../../../src/reconcile/pods/node-fit.ts';
import { newNode } from '../sim-pod.ts';
import { SimulatedCluster } from '../world.ts';

test.each([
  [{ requests: { cpu: '500m', memory: '256Mi' } }, true],
  [{ requests: { cpu: '1.5', memory: '1e9' } }, true],
  [{ requests: { cpu: 2 } }, false],
  [{ requests: { memory: '4Gi' } }, false],
  [{ requests: { memory: '4G' } }, true],
  [{ limits: { memory: '256Gi' } }, false],
  [{ requests: { memory: '1Gi' }, limits: { memory: '256Gi' } }, true],
  [{ limits: { 'example.com/card': 1 } }, false],
])('a pod with the resources %j fits a small node: %s', (resources, fits) => {
  const { spec } = new SimulatedCluster({ podTemplate: { resources } });
  const node = { ...newNode('n1'), allocatable: { cpu: '1930m', memory: '4000000Ki' } };
  expect(fitsNode(spec, node)).toBe(fits);
});

test.each([
  ['pool', 'In', ['sip'], true],
  ['pool', 'In', ['web'], false],
  ['pool', 'NotIn', ['sip'], false],
  ['spot', 'NotIn', ['true'], true],
  ['pool', 'Exists', [], true],
  ['pool', 'DoesNotExist', [], false],
  ['cores', 'Gt', ['4'], true],
  ['cores', 'Lt', ['4'], false],
])('the node affinity %s %s %j allows a node: %s', (key, operator, values, allows) => {
  const otherNode = { matchFields: [{ key: 'metadata.name', operator: 'In', values: ['n2'] }] };
  const nodeSelectorTerms = [otherNode, { matchExpressions: [{ key, operator, values }] }];
  const affinity = {
    nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
  };
  expect(allowsNode(affinity, { name: 'n1', labels: { pool: 'sip', cores: '8' } })).toBe(allows);
});
