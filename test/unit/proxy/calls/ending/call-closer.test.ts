import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import { TestPod } from '../../test-pod.ts';

let pod: TestPod;

beforeEach(() => {
  pod = new TestPod();
});

describe('CallCloser', () => {
  test('ends the copies of an answered call, and counts it once by its cause', async () => {
    const { closer, calls: table } = pod.pod;
    const call = pod.addCall();
    closer.close(call, 'bye');
    closer.close(call, 'lost');
    expect(table.size).toBe(0);
    expect(pod.mesh.records).toEqual([`end ${call.record.id}`]);
    expect(await pod.metric('rehome_calls_ended_total{cause="bye"}')).toBe(1);
    expect(await pod.metric('rehome_calls_ended_total{cause="lost"}')).toBe(0);
    expect(pod.cdrs).toHaveLength(1);
  });

  test('does not count the wait for a media relay as talk time', () => {
    const end = jest.spyOn(pod.pod.media, 'end').mockImplementation(() => undefined);
    const call = pod.addCall({
      answeredMs: 1_000,
      media: { target: 'relays', relay: { address: '10.0.0.31', port: 2223 } },
    });
    pod.clock.advance(5_000 - pod.clock.nowMs());
    pod.pod.closer.close(call, 'lost');
    pod.clock.advance(1_000);
    end.mock.calls[0][1](undefined);
    expect(pod.cdrs).toMatchObject([{ durationMs: 4_000 }]);
  });

  test('does not count a call that was never answered', async () => {
    pod.pod.closer.close(pod.addCall({ answeredMs: 0 }), 'bye');
    expect(await pod.metric('rehome_calls_ended_total{cause="bye"}')).toBe(0);
    expect(pod.cdrs).toMatchObject([{ cause: 'cancelled', status: 487 }]);
  });
});
