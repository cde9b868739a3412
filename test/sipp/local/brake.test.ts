import { expect, test } from '@jest/globals';
import { nightlyDescribe } from '../../nightly.ts';
import { openScene } from './local-scene.ts';

const CALLS = 30;

nightlyDescribe('under an operator, a target that answers re-INVITEs with 481', () => {
  const scene = openScene(CALLS);

  test('stalls a restart at its first pod, until the restart is forced', async () => {
    const { calls, fleet } = scene;
    const uids = async () => (await fleet.pods()).map(({ metadata }) => metadata.uid);
    const before = await uids();
    for (const { callee } of calls)
      callee.rule = ({ method }) => (method === 'INVITE' ? { status: 481 } : undefined);
    await expect(fleet.rehome('restart')).rejects.toThrow('answered the re-home with 481');
    expect(await uids()).toEqual(expect.arrayContaining(before));
    expect(calls.filter(({ caller }) => caller.state === 'ended').length).toBeLessThanOrEqual(4);
    await fleet.rehome('restart', '--force');
    expect((await uids()).filter((uid) => before.includes(uid))).toEqual([]);
  }, 400_000);
});
