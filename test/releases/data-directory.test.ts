import { rmSync } from 'node:fs';
import { afterAll, describe, expect, test } from '@jest/globals';
import { SavedTables } from '../../src/proxy/routing/numbers/saved-tables.ts';
import { newLogger } from '../../src/runtime/logger.ts';
import { ROOT } from '../../scripts/repository.ts';
import { callsIn, TABLE_FILE, unpack, type DataRecording } from './data-directory.ts';
import { recorded, releasesWith } from './recordings.ts';

describe.each(releasesWith('data.json'))('the data directory of %s', (release) => {
  const data = recorded<DataRecording>(release, 'data.json');
  const folder = unpack(data);
  afterAll(() => rmSync(folder, { recursive: true }));

  test('has a call file that is read whole', async () => {
    expect(data.calls).toHaveLength(2);
    expect(await callsIn(folder, ROOT)).toMatchObject(data.calls);
  });

  test('has a number table that is read whole', async () => {
    const { table } = await new SavedTables(`${folder}/number-tables`, newLogger('silent', {})).read(
      TABLE_FILE,
    );
    const lines = ['+49301', '+4940123456', '+4940'].map((number) => table.find(number)?.line);
    expect(lines).toEqual([2, 3, undefined]);
  });
});
