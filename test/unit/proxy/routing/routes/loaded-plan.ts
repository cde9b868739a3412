import { readTables } from '../../../../../src/cli/plan/offline-tables.ts';
import { tableParts } from '../../../../../src/schema/routing/number-settings.ts';
import { CARRIER } from '../../b2bua/transfers/transferring-pod.ts';
import { proxyConfig } from '../../fakes.ts';
import { CALLER } from '../../test-pod.ts';
import { FIRST } from './dialling-ways.ts';

export const TO_CARRIER = { to: 'carrier', via: 'trunk' };
export const LIST = { numbers: { file: 'list' } };
export const DECK = { numbers: { decks: [{ target: 'carrier', file: 'deck' }] }, via: 'trunk' };

interface Plan {
  dialing?: object;
  carrier?: object;
  listener?: object;
  files?: Record<string, string>;
}

/** A config with these routes from the listener `public`, and its tables as `--check` reads them. A table without a file is missing. */
export async function loadedPlan(routes: object[], { carrier, dialing, files = {}, listener }: Plan = {}) {
  const config = proxyConfig({
    listeners: [
      { name: 'public', bind: '203.0.113.1', sources: [CALLER.address], dialing, ...listener },
      { name: 'trunk', bind: '10.0.0.1' },
    ],
    targets: [
      { name: 'first', addresses: [FIRST] },
      { name: 'carrier', addresses: [CARRIER], ...carrier },
    ],
    routes: routes.map((route) => ({ from: 'public', ...route })),
  });
  const tables = await readTables(config, '', (numbers) =>
    tableParts(numbers).flatMap((part) =>
      part.name in files ? { ...part, bytes: Buffer.from(files[part.name]) } : [],
    ),
  );
  return {
    config: { ...config, routes: tables.routes },
    problems: tables.problems.map(({ message }) => message).join('\n'),
    readings: tables.readings,
  };
}
