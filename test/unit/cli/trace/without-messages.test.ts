import { expect, test } from '@jest/globals';
import { CallWorld } from '../../../sim/calls/call-world.ts';
import { trace } from './traced-pods.ts';

const AUDIO = /caller's media [\d.:]+,[^]*callee's media[^]*codec[^]*PCM/;

test.each([
  ['a live call', 200, false, [AUDIO, /The call is up on A/]],
  ['an ended call', 200, true, [AUDIO, /From its CDR: caller hung up after 1s/]],
  ['a failed call', 403, false, [/From its CDR: rejected; the caller got 403/]],
])('a trace tells what is known of %s whose messages are gone', async (_, status, hangsUp, patterns) => {
  const world = new CallWorld(1, 1);
  await world.run(4_000);
  const call = world.call('A', { status });
  await world.run(1_000);
  if (hangsUp) call.caller.hangUp();
  for (const recent of [0, '1Mi']) {
    await world.run(500);
    world.configure({ capture: { recent } });
  }
  await world.run(500);
  const { code, stdout } = await trace([world.proxy('A').pod], ['--call-id', call.name]);
  expect(code).toBe(0);
  for (const pattern of patterns) expect(stdout).toMatch(pattern);
});
