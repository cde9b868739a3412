import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { describe, expect, test } from '@jest/globals';
import { decodeVoterFile } from '../../src/mesh/protocol/voter-file.ts';
import { VERSION } from '../../src/runtime/version.ts';
import { ROOT } from '../../scripts/repository.ts';
import { shapeOf } from './leaves.ts';
import { recorded, RELEASES } from './recordings.ts';
import { read, runSinglePod, type PodRecording } from './single-pod.ts';

/** The filters of GET /debug/dialogs in the first release. */
const FIRST_FILTERS = ['limit', 'tag', 'callId', 'state', 'away'];

async function rehome(...argv: string[]): Promise<string> {
  return (await promisify(execFile)(`${ROOT}bin/rehome`, argv)).stdout;
}

describe.each(RELEASES)('release %s', (release) => {
  const before = recorded<PodRecording>(release, 'pod.json');

  test('has a data directory with which a pod goes on, and pages that it still serves', async () => {
    const seen: Record<string, string> = {};
    const now = await runSinglePod(ROOT, {
      voter: before.voter,
      during: async (log) => {
        for (const page of ['/metrics', '/debug/dialogs?tag=edge-00', '/debug/dialogs?tag=other'])
          seen[page] = await read(page);
        seen['log'] = log();
      },
    });
    const [was, is] = [before, now].map(({ voter }) => decodeVoterFile(Buffer.from(voter, 'base64')));
    expect(is?.voterId).toBe(was?.voterId ?? 'unreadable');
    expect(is?.grants[0]?.epoch).toBeGreaterThan(was?.grants[0]?.epoch ?? Infinity);
    expect(now.pages['/debug/status']).toMatchObject({ version: VERSION });
    expect(now.routes).toEqual(expect.arrayContaining(before.routes));
    expect(shapeOf(now.pages)).toEqual(expect.arrayContaining(shapeOf(before.pages)));
    expect(seen['/metrics']).toContain('\nrehome_tags{role="owner"} 1\n');
    expect(seen['/debug/dialogs?tag=edge-00']).toContain('"total":1');
    expect(seen['/debug/dialogs?tag=other']).toContain('"total":0');
    expect(seen['log']).toContain('listener public has no sources');
  });

  test('has pods that "rehome status" and "rehome calls" can show', async () => {
    const server = createServer((request, response) => {
      const { pathname, searchParams } = new URL(request.url ?? '', 'http://pod');
      const unknown = [...searchParams.keys()].find((key) => !FIRST_FILTERS.includes(key));
      if (release === 'bf64d3f' && pathname === '/debug/dialogs' && unknown !== undefined)
        response.writeHead(400).end(`no such filter: ${unknown}; there are ${FIRST_FILTERS.join(', ')}`);
      else response.end(JSON.stringify(before.pages[pathname]));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/?token=secret`;
    try {
      expect(await rehome('status', '--url', url, '-o', 'table')).toMatch(/^edge-00 +edge-0 +\d+ +yes/m);
      const calls = await rehome('calls', '--url', url, '--tag', 'edge-00', '-o', 'wide');
      expect(calls).toMatch(/^edge-0 +edge-00 .* early .* caller .*release/m);
      expect(calls).not.toContain('undefined');
    } finally {
      server.close();
    }
  });
});
