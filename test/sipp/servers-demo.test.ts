import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';
import { REPLACING } from '../../workbench/agents/agent-farm.ts';
import { REHOME } from '../../workbench/rehome-command.ts';
import { nightlyTest } from '../nightly.ts';
import { targetOfRecipe } from '../recipe-files.ts';

test('the demo of servers has the settings of the recipe for voice agents', () => {
  expect(targetOfRecipe('voice-agents', 'servers')).toMatchObject(REPLACING);
});

nightlyTest(
  'in the demo of servers, conversations go on after kill -9 and a rollout, with one payment each',
  async () => {
    const { stdout } = await promisify(execFile)(REHOME, ['demo', '--servers', '--calls', '5']);
    expect(stdout).toMatch(/5 callers hear the agent at \S+\.3, which goes on with "(order|address)"/);
    expect(stdout).toMatch(/5 callers hear the agent at \S+\.2, which goes on with "goodbye"/);
    expect(stdout).toContain('5 callers are connected to the desk');
    expect(stdout).toContain('5 of 5 calls are up and work. They had 5 greetings and 5 payments.');
  },
  240_000,
);
