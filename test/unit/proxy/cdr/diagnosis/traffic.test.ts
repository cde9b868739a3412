import { expect, test } from '@jest/globals';
import { CallWorld } from '../../../../sim/calls/call-world.ts';
import { PBX } from '../../../../sim/calls/sip-network.ts';

async function withOverflow() {
  const world = new CallWorld(1, 1, {
    routes: [{ from: 'public', to: 'silent', overflow: ['pbx'], via: 'trunk' }],
    targets: [
      { name: 'silent', addresses: ['10.9.9.9:5060'] },
      { name: 'pbx', addresses: [PBX] },
    ],
  });
  await world.run(4_000);
  return { world, pod: world.proxy('A').pod };
}

test('each attempt counts at its own target: in the rates for a minute, and in the ASR of a quiet target for five', async () => {
  const { pod, world } = await withOverflow();
  for (const status of [200, 200, 200, 403]) world.call('A', { status });
  await world.run(20_000);
  const { traffic } = pod.diagnoses;
  expect(traffic.reports).toMatchObject([
    {
      target: 'silent',
      callsPerSecond: 4 / 60,
      failuresPerSecond: 4 / 60,
      asr: 0,
      lost: 0,
      wentOnTo: ['pbx'],
      servers: [{ name: '10.9.9.9:5060', faults: 4 }],
    },
    {
      target: 'pbx',
      callsPerSecond: 4 / 60,
      failuresPerSecond: 1 / 60,
      attempts: 4,
      asr: 0.75,
      wentOnTo: [],
    },
  ]);
  expect(traffic.reports.map(({ answeredAt }) => typeof answeredAt)).toEqual(['undefined', 'string']);
  await world.run(60_000);
  expect(traffic.reports[1]).toMatchObject({ callsPerSecond: 0, asr: 0.75 });
  await world.run(240_000);
  expect(traffic.reports).toEqual([]);
});

test('the ACD is the mean duration of the calls that have ended, in the report and in the metrics', async () => {
  const { pod, world } = await withOverflow();
  const calls = [200, 200, 200, 486].map((status) => world.call('A', { status }));
  for (const ends of calls.slice(0, 2)) {
    await world.run(30_000);
    ends.caller.hangUp();
  }
  await world.run(2_000);
  const [first, second] = world.cdrs
    .filter(({ status }) => status === 200)
    .map(({ durationMs }) => durationMs);
  const seconds = (first + second) / 1_000;
  expect(pod.diagnoses.traffic.reports[1]).toMatchObject({
    ended: 2,
    acdSeconds: expect.closeTo(seconds / 2),
  });
  const text = await pod.runtime.metrics.text();
  const valueOf = (series) => Number(text.split(`\nrehome_target_${series} `)[1].split('\n')[0]);
  expect(valueOf('attempts_total{target="pbx",result="answered"}')).toBe(3);
  expect(valueOf('attempts_total{target="pbx",result="unanswered"}')).toBe(1);
  expect(valueOf('attempts_total{target="silent",result="answered"}')).toBe(0);
  expect(valueOf('calls_ended_total{target="pbx"}')).toBe(2);
  expect(valueOf('talk_seconds_total{target="pbx"}')).toBeCloseTo(seconds);
});
