import { describe, expect, it } from '@jest/globals';
import { ContestedObjects } from '../../../src/operator/contested-objects.ts';
import type { Step } from '../../../src/reconcile/step.ts';

const apply = (kind: string, name: string, data: object = {}): Step => ({
  type: 'applyObject',
  reason: `updating ${name}`,
  object: { apiVersion: 'v1', kind, metadata: { name }, ...data },
});
const CONFIG = apply('ConfigMap', 'edge-proxy');
const SERVICE = apply('Service', 'edge');
const EVENT: Step = {
  type: 'event',
  about: { kind: 'SipCluster', name: 'edge', uid: 'u' },
  eventType: 'Normal',
  eventReason: 'Resumed',
  note: '',
  reason: '',
};
const DELETE: Step = { type: 'deletePod', name: 'edge-0', uid: 'u', reason: 'it was drained' };
const ALL = [CONFIG, SERVICE, EVENT, DELETE];

/** Writes a step again as soon as possible; returns the pauses in seconds. */
function pauses(contested: ContestedObjects, step: Step, times: number): number[] {
  let nowMs = 0;
  return Array.from({ length: times }, () => {
    const sinceMs = nowMs;
    while (contested.filter([step], nowMs).length === 0) nowMs = contested.dueAtMs(nowMs);
    contested.update([step], [], nowMs);
    return (nowMs - sinceMs) / 1000;
  });
}

describe('an object that another client keeps changing', () => {
  it('is restored at once, then after pauses of up to a minute', () => {
    expect(pauses(new ContestedObjects(), SERVICE, 10)).toEqual([0, 0, 1, 2, 4, 8, 16, 32, 60, 60]);
  });

  it('is named until nobody has changed it for five minutes', () => {
    const contested = new ContestedObjects();
    pauses(contested, SERVICE, 4);
    expect(contested.names(3000)).toEqual([]);
    pauses(contested, SERVICE, 1);
    expect(contested.names(3000)).toEqual(['Service edge']);
    const dueAtMs = contested.dueAtMs(60_000);
    expect(contested.names(dueAtMs - 1)).toEqual(['Service edge']);
    expect(contested.names(dueAtMs)).toEqual([]);
    expect(contested.dueAtMs(dueAtMs)).toBe(Infinity);
  });

  it('is written at once if its content is new, or if the last write failed', () => {
    const contested = new ContestedObjects();
    const changed = apply('Service', 'edge', { spec: { type: 'NodePort' } });
    for (const step of [SERVICE, changed, SERVICE, changed]) {
      expect(contested.filter([step], 0)).toEqual([step]);
      contested.update([step], [], 0);
    }
    for (let count = 0; count < 5; count++) contested.update([CONFIG], [{ step: CONFIG, error: 'no' }], 0);
    expect(contested.filter([CONFIG], 0)).toEqual([CONFIG]);
  });

  it('does not delay other steps, unless it is the config of the pods: then the statuses are left to the other operator', () => {
    const contested = new ContestedObjects();
    pauses(contested, SERVICE, 2);
    expect(contested.filter(ALL, 0)).toEqual([CONFIG, EVENT, DELETE]);
    pauses(contested, CONFIG, 2);
    expect(contested.filter(ALL, 0)).toEqual([DELETE]);
  });
});
