import { expect, jest, test } from '@jest/globals';
import { HELM, outputOf, runTool } from './chart-tools.ts';

// The command-line tools are slow on a busy machine.
jest.setTimeout(120_000);

test('the notes say who needs a password at each listener with accounts', async () => {
  const lists = [undefined, ['10.0.0.0/8', 'fc00::/7']];
  const listeners = lists.map((sources, index) => ({
    name: `in${index}`,
    port: 5060 + index,
    accounts: { secretName: 'accounts' },
    sources,
  }));
  const args = ['install', 'calls', 'helm/rehome-cluster', '--dry-run=client', '-f', '-'];
  const input = JSON.stringify({ spec: { listeners } });
  const [, notes] = (await outputOf(runTool(HELM, args, { input }))).split('NOTES:');
  expect(notes.match(/asks all callers|add their networks/g)).toEqual([
    'asks all callers',
    'asks all callers',
  ]);
});
