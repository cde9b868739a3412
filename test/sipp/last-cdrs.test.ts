import { readFileSync } from 'node:fs';
import { afterEach, expect, jest, test } from '@jest/globals';
import { Fleet } from './fleet.ts';
import { testNetwork } from './network.ts';

jest.setTimeout(180_000);

let fleet: Fleet;

afterEach(() => fleet.stop());

/** The sum of a field in the log lines of all pods that have a code. */
function sumOf(code: string, field: string): number {
  const lines = fleet.pods.flatMap(({ files }) => readFileSync(files.log, 'utf8').split('\n'));
  return lines
    .filter((line) => line.includes(`"${code}"`))
    .reduce((sum, line) => sum + JSON.parse(line)[field], 0);
}

test.each([
  [true, 'CDR_ON_DISK', 'CDR_DROPPED'],
  [false, 'CDR_DROPPED', 'CDR_ON_DISK'],
])('with saveToDisk %s, a pod that stops logs its waiting CDRs as %s', async (saveToDisk, code, other) => {
  const network = await testNetwork();
  fleet = await Fleet.start({
    network,
    pods: 1,
    configure: (config) => {
      config['cdr'] = { http: { url: `http://127.0.${network}.9:8080/` } };
      config['drain'] = { deletionWait: '1s', relayWait: '1s' };
      config['replication'] = { saveToDisk };
    },
  });
  const pod = fleet.pod(0);
  for (const { caller } of await fleet.hold(5, pod)) await caller.bye();
  await fleet.hold(2, pod);
  pod.signal('SIGTERM');
  await pod.ended();
  expect([sumOf(code, 'count'), sumOf(code, 'answered'), sumOf(other, 'count')]).toEqual([7, 7, 0]);
});
