import { setImmediate as endOfTurn } from 'node:timers/promises';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { FULL_RECORD_BYTES, MAX_JOINED_RECORDS, TlsRecords } from '../../../../src/mesh/node/tls-records.ts';

const FULL = 'x'.repeat(FULL_RECORD_BYTES);

describe('TlsRecords', () => {
  let received: string[];
  let records: TlsRecords;

  beforeEach(() => {
    received = [];
    records = new TlsRecords((bytes) => received.push(bytes.toString()));
  });

  it('passes on a short record at once, together with the full ones before it', async () => {
    for (const text of ['a', FULL, FULL, 'b']) records.add(Buffer.from(text));
    expect(received).toEqual(['a', `${FULL}${FULL}b`]);
    await endOfTurn();
    expect(received).toHaveLength(2);
  });

  it('passes on a full record at the end of the turn if nothing follows', async () => {
    for (const count of [1, 2]) {
      records.add(Buffer.from(FULL));
      await endOfTurn();
      expect(received).toHaveLength(count);
    }
  });

  it('joins a limited number of records', () => {
    for (let index = 0; index < MAX_JOINED_RECORDS; index++) records.add(Buffer.from(FULL));
    expect(received).toEqual([FULL.repeat(MAX_JOINED_RECORDS)]);
  });
});
