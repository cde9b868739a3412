import { expect, it } from '@jest/globals';
import { SHARED_CONFIG } from '../../../../src/reconcile/config/config-map.ts';
import { plan } from '../../../../src/reconcile/plan.ts';
import { settled } from '../settled.ts';

const SPEC = {
  shards: 3,
  listeners: [
    { name: 'outside', port: 5060 },
    { name: 'inside', port: 5070 },
  ],
  routes: [{ from: 'outside', to: 'agents', via: 'inside' }],
  targets: [{ name: 'agents', addresses: ['10.0.0.9'], contact: 'Service' }],
};

it.each([
  ['10.96.0.20', '10.96.0.20:5070'],
  ['fd00::20', '[fd00::20]:5070'],
])(
  'a target whose contact is the Service gets its cluster IP %s, in running and in new pods',
  (clusterIP, contact) => {
    const cluster = settled(SPEC);
    const observed = cluster.observed();
    const { metadata, objects = [] } = observed.cluster;
    observed.cluster.objects = objects.map((each) =>
      each.kind === 'Service' && each.metadata.name === metadata.name
        ? { ...each, spec: { ...(each as { spec?: object }).spec, clusterIP } }
        : each,
    );
    const { steps } = plan(observed, cluster.nowMs);
    const sent = steps.flatMap((step) => (step.type === 'sendState' ? [step.state.targets[0]?.contact] : []));
    expect(sent).toEqual([contact, contact, contact]);
    const applied = steps.flatMap((step) => (step.type === 'applyObject' ? [step.object] : []));
    expect(applied).toMatchObject([{ data: { [SHARED_CONFIG]: expect.stringContaining(contact) } }]);
  },
);

it('the name of the Service stands in while it has no cluster IP', () => {
  const { configMap, metadata } = settled(SPEC).observed().cluster;
  expect(configMap?.data[SHARED_CONFIG]).toContain(`"contact": "${metadata.name}.default.svc:5070"`);
});

it.each([
  ['the Service of the cluster', {}, ''],
  ['a further Service', { service: { listeners: ['outside'] }, services: [{ name: 'pbx' }] }, '-pbx'],
])(
  'a listener whose contact is %s gets its cluster IP, in running and in new pods',
  (_case, more, suffix) => {
    const listeners = [SPEC.listeners[0], { ...SPEC.listeners[1], contact: 'Service' }];
    const targets = [{ name: 'agents', addresses: ['10.0.0.9'] }];
    const cluster = settled({ ...SPEC, listeners, targets, ...more });
    const observed = cluster.observed();
    const { metadata, objects = [] } = observed.cluster;
    observed.cluster.objects = objects.map((each) =>
      each.kind === 'Service' && each.metadata.name === metadata.name + suffix
        ? { ...each, spec: { ...(each as { spec?: object }).spec, clusterIP: '10.96.0.21' } }
        : each,
    );
    const { steps } = plan(observed, cluster.nowMs);
    const sent = steps.flatMap((step) => (step.type === 'sendState' ? [step.state.settings?.listeners] : []));
    expect(sent.map((each) => each?.map(({ contact }) => contact))).toEqual(
      Array.from({ length: 3 }, () => [undefined, '10.96.0.21:5070']),
    );
    const applied = steps.flatMap((step) => (step.type === 'applyObject' ? [step.object] : []));
    expect(applied).toMatchObject([
      { data: { [SHARED_CONFIG]: expect.stringContaining('10.96.0.21:5070') } },
    ]);
  },
);

it('a listener has no contact while its Service has no cluster IP', () => {
  const listeners = SPEC.listeners.map((listener) => ({ ...listener, contact: 'Service' }));
  const targets = [{ name: 'agents', addresses: ['10.0.0.9'] }];
  const { configMap } = settled({ ...SPEC, listeners, targets }).observed().cluster;
  expect(configMap?.data[SHARED_CONFIG]).not.toContain('"contact"');
});
