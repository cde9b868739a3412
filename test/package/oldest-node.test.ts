import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { ROOT } from '../../scripts/repository.ts';
import { Machine, OLDEST_NODE } from './machine.ts';

const work = mkdtempSync(join(tmpdir(), 'rehome-oldest-node-'));
afterAll(() => {
  rmSync(work, { recursive: true });
});

// The package runs on the user's Node, and all other suites on Node 24.
test('the program uses no function that the oldest Node lacks', async () => {
  const machine = Machine.withTestedNode(work);
  await machine.run(work, 'npm', 'install', '--prefix', work, `@types/node@${OLDEST_NODE}`);
  const project = {
    extends: join(ROOT, 'tsconfig.json'),
    compilerOptions: { lib: ['es2023'], typeRoots: [join(work, 'node_modules/@types')] },
    include: [join(ROOT, 'src'), join(ROOT, 'workbench')],
  };
  writeFileSync(join(work, 'tsconfig.json'), JSON.stringify(project));
  expect(await machine.run(ROOT, 'node_modules/.bin/tsc', '-p', work)).toBe('');
});

// Sockets differ between versions of Node in ways that types do not show.
test('the tests of the SIP transports pass on the oldest Node', async () => {
  const machine = await Machine.withOldestNode(
    join(work, 'node'),
    Machine.withTestedNode(join(work, 'other')),
  );
  const jest = [
    '--experimental-vm-modules',
    'node_modules/jest/bin/jest.js',
    '--reporters=default',
    '--json',
  ];
  const report = await machine.run(ROOT, 'node', ...jest, '--runInBand', 'test/unit/proxy/transport');
  expect(JSON.parse(report)).toMatchObject({ success: true, numFailedTests: 0 });
});
