import { expect, test } from '@jest/globals';
import { until } from '../../workbench/until.ts';
import { inOrder, resume, type CdrRecording } from '../releases/cdr-stores.ts';
import { recorded, releasesWith } from '../releases/recordings.ts';
import { hangUp, type Fleet } from './fleet.ts';
import { testNetwork } from './network.ts';
import { Postgres } from './postgres.ts';

test.each(releasesWith('cdrs.json'))(
  'the PostgreSQL table of %s keeps its rows, and takes the CDRs that waited and a new one',
  async (release) => {
    const recording = recorded<CdrRecording>(release, 'cdrs.json');
    const { delivered, table, waiting } = recording;
    const network = await testNetwork();
    const database = new Postgres(`127.0.${network}.9`);
    const rows = () => database.query('SELECT * FROM cdrs ORDER BY start_time, cdr');
    let fleet: Fleet | undefined;
    try {
      await database.start();
      for (const statement of table) await database.query(statement);
      const before = await rows();
      fleet = await resume(recording, { postgres: { uriFile: database.uriFile } }, network);
      const [call] = await fleet.hold(1, fleet.pod(0));
      await hangUp(call, 'caller');
      const total = delivered.length + waiting.length + 1;
      await until(async () => (await rows()).length >= total, 60_000, 'the rows');

      const after = await rows();
      const isNew = (row): boolean => row.call_id === call.caller.identity.callId;
      const old = after.filter((row) => !isNew(row));
      expect(after.filter(isNew)).toMatchObject([{ status: 200, cause: 'bye', end_guessed: false }]);
      expect(old.slice(0, delivered.length)).toMatchObject(before);
      expect(inOrder(old.map((row) => row.record))).toMatchObject(inOrder([...delivered, ...waiting]));
    } finally {
      await fleet?.stop();
      await database.remove();
    }
  },
);
