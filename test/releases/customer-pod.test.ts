import { rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { ROOT } from '../../scripts/repository.ts';
import { until } from '../../workbench/until.ts';
import type { Fleet } from '../sipp/fleet.ts';
import {
  bindingsIn,
  logIn,
  PASSWORDS,
  PHONES,
  resume,
  routedBy,
  type CustomerRecording,
} from './customer-pod.ts';
import { unpack } from './data-directory.ts';
import { recorded, releasesWith } from './recordings.ts';

const WITHIN_MS = 60_000;

describe.each(releasesWith('customers.json'))('release %s', (release) => {
  const recording = recorded<CustomerRecording>(release, 'customers.json');
  const numbers = Object.keys(recording.routed);

  test('has a call file whose bindings are read whole', async () => {
    const folder = unpack(recording);
    const bindings = await bindingsIn(folder, ROOT).finally(() => rmSync(folder, { recursive: true }));
    expect(bindings).toHaveLength(3);
    expect(bindings).toMatchObject(recording.bindings);
  });

  test('has tables with which a new pod admits the same accounts and chooses the same rates', async () => {
    const fleet = await resume({ ...recording, files: {} });
    try {
      expect(await logIn(fleet.callers, fleet)).toEqual([200, 200]);
      expect(await routedBy(fleet, numbers)).toEqual(recording.routed);
    } finally {
      await fleet.stop();
    }
  });

  describe('has a data directory with which a pod', () => {
    let fleet: Fleet;
    const page = async (name) => (await fetch(`${fleet.pod(0).url}/debug/${name}`)).json();

    beforeAll(async () => {
      fleet = await resume({ ...recording, tables: { 'accounts.csv': recording.tables['accounts.csv'] } });
    });

    afterAll(() => fleet.stop());

    test('chooses the same rates, although the files of the decks are gone', async () => {
      expect(await routedBy(fleet, numbers)).toEqual(recording.routed);
    });

    test('lists all bindings', async () => {
      const contacts = (bindings) => bindings.map(({ contact }) => contact).sort();
      expect(contacts((await page('registrations')).bindings)).toEqual(contacts(recording.bindings));
    });

    test.each(Object.keys(PASSWORDS))('calls account %s where it has registered', async (account) => {
      const { callId } = fleet.callers.place(fleet.pod(0).place.internal, account).identity;
      const calls = () => page(`dialogs?callId=${callId}`);
      await until(async () => (await calls()).total > 0, WITHIN_MS, 'the call');
      expect(JSON.stringify(await calls())).toContain(`${PHONES.address}:${PHONES.port}`);
    });
  });
});
