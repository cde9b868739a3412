import { expect, test } from '@jest/globals';
import { complete, completionText } from '../../../../src/cli/completion/completion.ts';

async function words(...given: string[]): Promise<string[]> {
  const found = await complete(given, (kind) => Promise.resolve([`${kind.plural}-0`, 'other']));
  return found.words.map(([word]) => word);
}

test.each([
  [['co'], ['cordon', 'completion']],
  [['status', '--w'], ['--watch']],
  [
    ['status', '-o', ''],
    ['json', 'wide'],
  ],
  [['status', '--namespace', ''], []],
  [
    ['status', '-w', ''],
    ['sipclusters-0', 'other'],
  ],
  [['cordon', 'a', '--reason', 'x', 'p'], ['pods-0']],
  [
    ['move', ''],
    ['dialogshards-0', 'other'],
  ],
  [
    ['move', 'edge-00', ''],
    ['pods-0', 'other'],
  ],
  [['completion', 'z'], ['zsh']],
  [['nonsense', ''], []],
  [['toString', ''], []],
])('complete suggests for %j the words %j', async (given, expected) => {
  expect((await words(...given)).toSorted()).toEqual(expected.toSorted());
});

test('completionText follows the protocol of kubectl plugins, and asks for file names where a file is expected', async () => {
  const none = (): Promise<string[]> => Promise.resolve([]);
  expect(completionText(await complete(['proxy', '--config', 'ex'], none))).toBe(':0\n');
  expect(completionText(await complete(['local', '--po'], none))).toMatch(/^--port\t\S.*\n:4\n$/);
});
