import { describe, expect, test } from '@jest/globals';
import type { ContainerStatus, Pod } from '../../../src/kube/objects.ts';
import { podTrouble, whyUnschedulable } from '../../../src/operator/pod-trouble.ts';

function trouble(status: Pod['status']): string | undefined {
  const metadata = { name: 'edge-0' };
  return podTrouble({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata,
    spec: { containers: [] },
    ...(status && { status }),
  });
}

function ofContainer(change: Partial<ContainerStatus>): string | undefined {
  const container = {
    name: 'proxy',
    image: 'rehome:2',
    imageID: '',
    ready: false,
    restartCount: 0,
    state: {},
  };
  return trouble({ phase: 'Pending', containerStatuses: [{ ...container, ...change }] });
}

const ended = { exitCode: 3, reason: 'Error', finishedAt: '2026-11-24T19:00:00Z' };

describe('the reason why a pod does not run', () => {
  test.each(['will run as root', 'has non-numeric user (node), cannot verify user is non-root'])(
    'names the remedy for an image that %s',
    (text) => {
      const message = `container has runAsNonRoot and image ${text}`;
      expect(ofContainer({ state: { waiting: { reason: 'CreateContainerConfigError', message } } })).toBe(
        'its image rehome:2 has no numeric USER other than root: add one, or set podTemplate.securityContext.runAsUser',
      );
    },
  );

  test('is undefined for a pod that runs or starts', () => {
    expect(trouble(undefined)).toBeUndefined();
    expect(trouble({ phase: 'Pending' })).toBeUndefined();
    expect(ofContainer({ state: { waiting: { reason: 'ContainerCreating' } } })).toBeUndefined();
    expect(ofContainer({ ready: true, lastState: { terminated: ended } })).toBeUndefined();
  });

  test('is the message of the scheduler', () => {
    const conditions = [
      { type: 'PodScheduled', status: 'False', message: '0/3 nodes are available' },
    ] satisfies NonNullable<Pod['status']>['conditions'];
    expect(trouble({ phase: 'Pending', conditions })).toBe('it has no node: 0/3 nodes are available');
  });

  test('does not change between retries', () => {
    const pulling = ['ErrImagePull', 'ImagePullBackOff'].map((reason) =>
      ofContainer({ state: { waiting: { reason, message: `words of ${reason}` } } }),
    );
    expect(pulling).toEqual(Array(2).fill('its image rehome:2 cannot be pulled'));
    const crashing = [
      { state: { terminated: ended } },
      { state: { waiting: { reason: 'CrashLoopBackOff', message: 'back-off 10s' } } },
      { state: { running: { startedAt: ended.finishedAt } } },
    ].map((each) => ofContainer({ lastState: { terminated: ended }, ...each }));
    expect(crashing).toEqual(Array(3).fill('its container exited with code 3'));
  });

  test('names the memory limit if the container exceeded it', () => {
    const terminated = { ...ended, exitCode: 137, reason: 'OOMKilled' };
    const text = 'its container was killed because it reached its memory limit (OOMKilled)';
    expect(ofContainer({ state: { terminated } })).toBe(text);
    const waiting = { reason: 'CrashLoopBackOff' };
    expect(ofContainer({ state: { waiting }, lastState: { terminated } })).toBe(text);
  });

  test('is the message of the kubelet', () => {
    const waiting = { reason: 'CreateContainerConfigError', message: 'secret "x" not found' };
    expect(ofContainer({ state: { waiting } })).toBe('CreateContainerConfigError: secret "x" not found');
    expect(trouble({ phase: 'Failed', reason: 'SysctlForbidden', message: 'm'.repeat(1000) })).toHaveLength(
      300,
    );
    expect(trouble({ phase: 'Failed' })).toBeUndefined();
  });
});

test.each([
  ['Unschedulable', "3 node(s) didn't have free ports for the requested pod ports.", 'NoRoom'],
  ['Unschedulable', '1 node(s) were unschedulable, 2 Insufficient cpu.', 'NoRoom'],
  ['Unschedulable', '3 Too many pods.', 'NoRoom'],
  ['Unschedulable', "3 node(s) didn't match pod anti-affinity rules.", 'NoRoom'],
  ['Unschedulable', "3 node(s) didn't match Pod's node affinity/selector.", 'NoMatch'],
  ['Unschedulable', '3 node(s) had untolerated taint {dedicated: web}.', 'NoMatch'],
  ['SchedulingGated', 'Scheduling is blocked due to non-empty scheduling gates', undefined],
])('a pod of which the scheduler says %s: "%s" counts as %s', (reason, message, expected) => {
  const pod: Pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'edge-3' },
    spec: { containers: [] },
    status: { conditions: [{ type: 'PodScheduled', status: 'False', reason, message }] },
  };
  expect(whyUnschedulable(pod)).toBe(expected);
});

describe('the reason of a pod with ports on its node', () => {
  const ports = [
    { containerPort: 5060, hostPort: 5060, protocol: 'UDP' },
    { containerPort: 7613, protocol: 'UDP' },
    { containerPort: 8757, protocol: 'TCP' },
  ];
  const troubleWith = (hostNetwork, status) =>
    podTrouble({ spec: { hostNetwork, containers: [{ name: 'proxy', ports }] }, status });
  const pending = (message) => ({ conditions: [{ type: 'PodScheduled', status: 'False', message }] });
  const exited = (name, exitCode) => ({ containerStatuses: [{ name, state: { terminated: { exitCode } } }] });

  test('names them with a remedy if no node has them free', () => {
    const status = pending("3 node(s) didn't have free ports.");
    expect(troubleWith(true, status)).toMatch(
      /ports\. It needs UDP 5060, 7613 and TCP 8757 on .*spec\.ports/,
    );
    expect(troubleWith(false, status)).toMatch(/It needs UDP 5060 on its node.* in spec\.listeners$/);
    expect(troubleWith(true, pending('Insufficient cpu'))).toBe('it has no node: Insufficient cpu');
  });

  test('names them with a remedy if the proxy may have failed to bind one', () => {
    expect(troubleWith(true, exited('proxy', 1))).toMatch(/bind UDP 5060, 7613 and TCP 8757 .*spec\.ports/);
    expect(troubleWith(false, exited('proxy', 1))).toBe('its container exited with code 1');
    expect(troubleWith(true, exited('proxy', 2))).toBe('its container exited with code 2');
    expect(troubleWith(true, exited('agent', 1))).toBe('its container agent exited with code 1');
  });
});
