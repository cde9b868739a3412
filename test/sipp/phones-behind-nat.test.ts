import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import process from 'node:process';
import { promisify } from 'node:util';
import { IS_NIGHTLY } from '../nightly.ts';
import { CONTROL_PORT, isBaresipThere } from './baresip.ts';
import { kamailioThere } from './kamailio.ts';
import { relaysThere } from './media-relay.ts';
import type { NatCall } from './nat-calls.ts';
import { canMakeNat, NatHosts } from './nat-hosts.ts';

const TIMEOUT_MS = 600_000;
const canRun = IS_NIGHTLY && canMakeNat() && isBaresipThere() && kamailioThere() && relaysThere();
const runs = canRun ? describe : describe.skip;

runs('with the recipe, baresip behind a port-restricted NAT', () => {
  const hosts = new NatHosts();

  beforeAll(() => {
    hosts.create(CONTROL_PORT);
  });

  afterAll(() => {
    hosts.remove();
  });

  test.each(['udp', 'tcp'])(
    "keeps its calls over %s through the death of its own pod, and of the call's",
    async (transport) => {
      const program = [process.execPath, join(import.meta.dirname, 'nat-calls.ts'), hosts.phone, transport];
      const { stdout } = await promisify(execFile)('ip', ['netns', 'exec', hosts.servers, ...program]);
      process.stderr.write(`${transport}:\n${stdout}`);
      const lines = stdout.trim().split('\n');
      const statuses = lines.map((line) => (JSON.parse(line) as NatCall).statuses);
      expect(statuses).toEqual(new Array(3).fill([200, 200]));
    },
    TIMEOUT_MS,
  );
});
