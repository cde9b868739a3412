import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Cdr } from '../../src/schema/reports/cdr.ts';
import { until } from '../../workbench/until.ts';
import type { Fleet } from '../sipp/fleet.ts';
import { inOrder, resume, type CdrRecording } from './cdr-stores.ts';
import { recorded, releasesWith } from './recordings.ts';

const WITHIN_MS = 60_000;

describe.each(releasesWith('cdrs.json'))('a pod on a data directory with CDRs of %s', (release) => {
  const recording = recorded<CdrRecording>(release, 'cdrs.json');
  const received: Cdr[] = [];
  const receiver = createServer(async (request, response) => {
    for (const line of (await text(request)).trim().split('\n')) received.push(JSON.parse(line));
    response.end();
  });
  let fleet: Fleet;

  beforeAll(async () => {
    await once(receiver.listen(0, '127.0.0.1'), 'listening');
    fleet = await resume(recording, { http: { url: `http://127.0.0.1:${receiver.address().port}/` } });
  });

  afterAll(async () => {
    await fleet.stop();
    receiver.close();
  });

  test('delivers those that wait, and no others', async () => {
    await until(() => received.length >= recording.waiting.length, WITHIN_MS, 'the CDRs');
    expect(received).not.toEqual([]);
    expect(inOrder(received)).toMatchObject(inOrder(recording.waiting));
  });

  test('has the whole history, from compressed and open files', async () => {
    const all = [...recording.delivered, ...recording.waiting];
    const history = async (): Promise<Cdr[]> =>
      (await (await fetch(`${fleet.pod(0).url}/debug/cdrs`)).json()).cdrs;
    expect(Object.keys(recording.files)).toEqual(
      expect.arrayContaining([expect.stringMatching(/\.jsonl$/), expect.stringMatching(/\.jsonl\.gz$/)]),
    );
    await until(async () => (await history()).length >= all.length, WITHIN_MS, 'the history');
    expect(inOrder(await history())).toMatchObject(inOrder(all));
  });
});
