import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, jest, test } from '@jest/globals';
import { LegService } from '../../../../src/proxy/calls/leg-service.ts';
import { Rehoming } from '../../../../src/proxy/calls/rehoming/rehoming.ts';
import { newSpecimens } from '../../../../src/proxy/warm-up/specimens.ts';
import { fakeRuntime, ManualClock } from '../fakes.ts';

const SCRIPT = fileURLToPath(new URL('count-specimens.ts', import.meta.url));

test('specimens survive all timeouts and a full garbage collection, and set no timer of the real pod', async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [SCRIPT]);
  expect(JSON.parse(stdout)).toEqual({ extinct: [], timers: 0 });
}, 120_000);

test('specimens include acknowledged re-INVITEs and calls that are being re-homed, even on a slow machine', () => {
  const begin = jest.spyOn(Rehoming.prototype, 'begin');
  const acknowledged = jest.spyOn(LegService.prototype, 'acknowledgeRepeats');
  let nowMs = 0;
  const runtime = { ...fakeRuntime(new ManualClock()), monotonicMs: () => (nowMs += 50) };
  newSpecimens(runtime, { body: 'Outbound', method: 'Reinvite' });
  expect(begin.mock.results).toEqual(Array(3).fill({ type: 'return', value: true }));
  expect(acknowledged).toHaveBeenCalledTimes(2);
  jest.restoreAllMocks();
});
