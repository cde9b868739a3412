import { describe, expect, it } from '@jest/globals';
import { KubeError } from '../../../src/kube/api.ts';
import { RejectedPods } from '../../../src/operator/rejected-pods.ts';
import type { Step } from '../../../src/reconcile/step.ts';

const CREATE: Step = {
  type: 'createPod',
  name: 'edge-0',
  reason: 'one is missing',
  object: { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'edge-0' } },
};
const MADE: Step = {
  type: 'event',
  about: { kind: 'SipCluster', name: 'edge', uid: 'u' },
  eventType: 'Normal',
  eventReason: 'PodCreated',
  note: 'edge-0',
  reason: 'edge-0',
  creationOf: 'edge-0',
};
const SECRET: Step = { type: 'writeKeys', ring: 'mesh', from: [], to: ['k1'], reason: 'it is missing' };
const STEPS = [SECRET, CREATE, MADE];
const quota = new KubeError(403, 'Forbidden', 'exceeded quota: pods');

function refuse(refused: RejectedPods, nowMs: number): ReturnType<RejectedPods['update']> {
  return refused.update(STEPS, [{ step: CREATE, error: quota }], nowMs);
}

describe('pods that the API server rejects', () => {
  it('are returned with its message', () => {
    expect(refuse(new RejectedPods(), 0)).toEqual([{ name: 'edge-0', why: 'exceeded quota: pods' }]);
  });

  it('include those for which an admission webhook did not answer', () => {
    const why = 'Internal error occurred: failed calling webhook "sidecars.example.org"';
    const error = new KubeError(500, 'InternalError', why);
    expect(new RejectedPods().update(STEPS, [{ step: CREATE, error }], 0)).toEqual([{ name: 'edge-0', why }]);
  });

  it('are created again after pauses of up to a minute, without delaying other steps', () => {
    const refused = new RejectedPods();
    const pauses = [0, 0, 0, 0, 0, 0, 0, 0].map(() => {
      const nowMs = refused.dueAtMs(0) === Infinity ? 0 : refused.dueAtMs(0);
      refused.update(
        STEPS,
        [{ step: CREATE, error: new KubeError(403, 'Forbidden', 'violates PodSecurity') }],
        nowMs,
      );
      const dueAtMs = refused.dueAtMs(nowMs);
      expect(refused.filter(STEPS, dueAtMs - 1)).toEqual([SECRET]);
      expect(refused.filter(STEPS, dueAtMs)).toEqual(STEPS);
      return (dueAtMs - nowMs) / 1000;
    });
    expect(pauses).toEqual([1, 2, 4, 8, 16, 32, 60, 60]);
  });

  it('are created again every two seconds after a quota, with Events that get rarer', () => {
    const refused = new RejectedPods();
    const reportedAt = [];
    let nowMs = 0;
    for (; nowMs < 120_000; nowMs = refused.dueAtMs(nowMs))
      if (refuse(refused, nowMs).length > 0) reportedAt.push(nowMs / 1000);
    expect(nowMs).toBe(121_000);
    expect(reportedAt).toEqual([0, 1, 3, 7, 15, 31, 63]);
  });

  it('are created again at once when the spec has changed', () => {
    const refused = new RejectedPods();
    refused.follow(1, false);
    refuse(refused, 0);
    expect(refused.filter(STEPS, 1)).toEqual([SECRET]);
    refused.follow(2, false);
    expect([refused.rejected, refused.filter(STEPS, 1)]).toEqual([[], STEPS]);
  });

  it.each([
    ['a quota', quota, false, true],
    ['a quota while a pod is leaving', quota, true, undefined],
    [
      'a webhook that does not answer',
      new KubeError(500, 'InternalError', 'failed calling webhook'),
      false,
      undefined,
    ],
  ])('are rejected for good after ten seconds, or not, by %s', (_, error, isPodLeaving, isLasting) => {
    const refused = new RejectedPods();
    const verdicts = [0, 9000, 10_000].map((nowMs) => {
      refused.follow(0, isPodLeaving);
      refused.update(STEPS, [{ step: CREATE, error }], nowMs);
      return refused.rejected[0].isLasting;
    });
    expect(verdicts).toEqual([undefined, undefined, isLasting]);
  });

  it('are forgotten when no pod is needed any more', () => {
    const refused = new RejectedPods();
    refuse(refused, 0);
    refused.filter([SECRET], 1);
    expect(refused.rejected).toEqual([]);
  });

  it('are forgotten when a pod was created', () => {
    const refused = new RejectedPods();
    refuse(refused, 0);
    refuse(refused, 1000);
    refused.update(STEPS, [], 3000);
    refuse(refused, 4000);
    expect(refused.dueAtMs(4000)).toBe(5000);
  });

  it('do not include those that failed for another reason', () => {
    const refused = new RejectedPods();
    const error = new KubeError(0, 'Unreachable', 'away');
    expect(refused.update(STEPS, [{ step: CREATE, error }], 0)).toEqual([]);
    expect(refused.dueAtMs(0)).toBe(Infinity);
  });
});
