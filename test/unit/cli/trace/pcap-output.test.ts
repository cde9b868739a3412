import { expect, test } from '@jest/globals';
import { runTrace } from '../../../../src/cli/trace/command.ts';
import { TestCluster } from '../cluster.ts';

test('rehome trace writes no pcap to a terminal, and says what to do', async () => {
  const onTerminal: typeof runTrace = (line, context) =>
    runTrace(line, { ...context, stdout: { ...context.stdout, isTTY: true } });
  const ran = await new TestCluster().run('trace', onTerminal, ['edge', '-o', 'pcap']);
  expect(ran).toEqual({ code: 2, stdout: '', stderr: expect.stringContaining('> call.pcap') });
});
