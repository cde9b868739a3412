import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { ROOT } from '../../../scripts/repository.ts';

test('the first times that a record gets do not change the layout of records and legs in V8', () => {
  const program = `
    import { emptyLeg, emptyRecord } from '${ROOT}src/dialog/record/empty-record.ts';
    const newRecord = () => emptyRecord([emptyLeg(), emptyLeg()]);
    const [untouched, record] = [newRecord(), newRecord()];
    for (const part of [record, record.legs[0]])
      for (const name of Object.keys(part)) if (name.endsWith('Ms')) part[name] = 1_800_000_000_000.5;
    console.log(%HaveSameMap(untouched, record), %HaveSameMap(untouched.legs[0], record.legs[0]));`;
  const output = execFileSync(process.execPath, ['--allow-natives-syntax', '--input-type=module'], {
    input: program,
    encoding: 'utf8',
  });
  expect(output.trim()).toBe('true true');
});
