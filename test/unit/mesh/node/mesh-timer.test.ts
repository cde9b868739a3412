import { createSocket } from 'node:dgram';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { MeshTimer } from '../../../../src/mesh/node/mesh-timer.ts';
import { until } from '../../../../workbench/until.ts';

describe('MeshTimer', () => {
  let nowMs: number;
  let events: string[];
  let timer: MeshTimer;

  const advance = (ms: number): void => {
    nowMs += ms;
    jest.advanceTimersByTime(ms);
  };

  beforeEach(() => {
    jest.useFakeTimers();
    nowMs = 1000;
    events = [];
    timer = new MeshTimer(
      () => nowMs,
      () => events.push(`fired at ${String(nowMs)}`),
    );
  });

  afterEach(() => {
    jest.useRealTimers();
  });

  it('fires once, at the time given last', () => {
    timer.wakeAt(1500);
    timer.wakeAt(1200);
    timer.wakeAt(1400);
    advance(300);
    expect(events).toEqual([]);
    advance(100);
    expect(events).toEqual(['fired at 1400']);
    advance(1000);
    expect(events).toHaveLength(1);
  });

  it('does not fire before a time between two milliseconds', () => {
    timer.wakeAt(1100.5);
    advance(100);
    expect(events).toEqual([]);
    advance(1);
    expect(events).toEqual(['fired at 1101']);
  });

  it('can be set again after it has fired', () => {
    timer.wakeAt(1100);
    advance(100);
    timer.wakeAt(1150);
    advance(50);
    expect(events).toEqual(['fired at 1100', 'fired at 1150']);
  });

  it('never fires for Infinity, nor after it was stopped', () => {
    timer.wakeAt(1100);
    timer.wakeAt(Infinity);
    advance(100_000);
    timer.wakeAt(200_000);
    timer.stop();
    advance(100_000);
    expect(events).toEqual([]);
  });

  it('fires after the pending socket input if the process was paused', async () => {
    jest.useRealTimers();
    const [receiver, sender] = [createSocket('udp4'), createSocket('udp4')];
    await new Promise<void>((resolve) => receiver.bind(0, '127.0.0.1', resolve));
    await new Promise<void>((resolve) => {
      sender.connect(receiver.address().port, '127.0.0.1', resolve);
    });
    receiver.on('message', () => events.push('input'));
    const realMs = (): number => performance.now();
    const late = new MeshTimer(realMs, () => events.push('fired'));
    late.wakeAt(realMs() + 5);
    sender.send('x');
    const awakeMs = realMs() + 120;
    while (realMs() < awakeMs);
    await until(() => events.length === 2, 60_000, 'the input and the timer');
    expect(events).toEqual(['input', 'fired']);
    receiver.close();
    sender.close();
  });
});
