import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { runCalls } from '../../../../src/cli/calls/command.ts';
import { runTrace } from '../../../../src/cli/trace/command.ts';
import { ServedWorld } from '../served-world.ts';

let world: ServedWorld;

beforeEach(async () => {
  world = await new ServedWorld(1).serve();
  process.env.REHOME_URL = world.addresses.A;
  process.env.REHOME_TOKEN = 'read';
});

afterEach(async () => {
  delete process.env.REHOME_URL;
  delete process.env.REHOME_TOKEN;
  await world.stop();
});

test('one address in REHOME_URL finds all pods', async () => {
  expect(await world.command('calls', runCalls, [])).toEqual({
    code: 0,
    stdout: 'A: 0 calls\nB: 0 calls\nC: 0 calls\n',
    stderr: '',
  });
});

test('a command on the machine of a pod is told that it needs the token', async () => {
  delete process.env.REHOME_TOKEN;
  const { code, stderr } = await world.command('calls', runCalls, []);
  expect([code, stderr]).toEqual([1, expect.stringMatching(/HTTP 403 .*REHOME_TOKEN/)]);
});

test.each(['edge', '-n=default'])('%s asks Kubernetes despite REHOME_URL', async (word) => {
  expect((await world.command('calls', runCalls, [word])).stderr).toBe('No proxies found.\n');
});

test.each([
  ['is dead', () => world.kill('B'), 'ECONNREFUSED'],
  ['has no known address', () => delete world.addresses.B, 'was not asked'],
  ['is not at the expected address', () => (world.addresses.B = world.addresses.C), 'something else answers'],
])('a trace does not claim to know all calls if a pod %s', async (_, arrange, why) => {
  await arrange();
  const { code, stderr } = await world.command('trace', runTrace, []);
  expect([code, stderr]).toEqual([1, expect.stringMatching(`^B.*${why}`)]);
  expect(stderr).not.toContain('all calls');
});

test('with --url, only its pods decide the exit code, and only their reports are printed as JSON', async () => {
  const url = ['--url', world.addresses.A];
  await world.kill('B');
  expect(await world.command('calls', runCalls, url)).toEqual({
    code: 0,
    stdout: 'A: 0 calls\nC: 0 calls\n',
    stderr: expect.stringMatching(/^B /),
  });
  expect((await world.command('trace', runTrace, url)).code).toBe(0);
  expect(JSON.parse((await world.command('calls', runCalls, [...url, '-o', 'json'])).stdout)).toMatchObject([
    { pod: 'A' },
  ]);
});
