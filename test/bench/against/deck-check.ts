import { execFileSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sampleDocument } from '../../unit/schema/sample-document.ts';
import type { Figure } from '../figure.ts';
import { ALLOWANCE, compareRounds, inTurns, roundLine, type Pair, type Version } from './rounds.ts';
import { bundleOf } from './versions.ts';

const COUNTRY_CODES = ['33', '351', '44', '49', '55', '7', '86', '91'];

/** Compares the CPU time of `rehome proxy --check` for a config with one rate deck. */
export async function compareDeckCheck(
  versions: Pair<Version>,
  rounds: number,
  rows: number,
): Promise<Figure[]> {
  const config = writeConfig(rows);
  const programs = { commit: bundleOf(versions.commit), tree: bundleOf(versions.tree) };
  const seconds: Pair<number>[] = [];
  for (let round = 0; round < rounds; round++) {
    const pair = await inTurns(round, (side) =>
      Promise.resolve(cpuSecondsOfCheck(programs[side], config, rows)),
    );
    seconds.push(pair);
    process.stdout.write(roundLine(round, versions, pair, 'CPU-s'));
  }
  const name = `check of a deck with ${String(rows)} rows`;
  const { sides, ratio } = compareRounds({ name, unit: 'CPU-s' }, versions, seconds);
  return [...sides, { ...ratio, ...ALLOWANCE }];
}

function writeConfig(rows: number): string {
  const folder = mkdtempSync(join(tmpdir(), 'deck-'));
  const lines = Array.from({ length: rows }, (_, row) => {
    const code = COUNTRY_CODES[row % COUNTRY_CODES.length] ?? '';
    const rate = ((row % 9_973) / 10_000).toFixed(4);
    return `Country ${code} Mobile,${code}${String(1_000 + 7 * row)},${rate},2026-0${String(1 + (row % 9))}-01\n`;
  });
  writeFileSync(join(folder, 'deck.csv'), `Destination,Prefix,Rate,Effective Date\n${lines.join('')}`);
  const config = sampleDocument({
    roster: { members: [{ pod: 'edge-0', mesh: '127.0.0.11:7946' }] },
    listeners: [{ name: 'public', bind: '127.0.0.11', sources: ['127.0.0.0/24'] }],
    routes: [
      {
        from: 'public',
        via: 'public',
        numbers: { international: true, decks: [{ file: 'deck.csv', target: 'carrier' }] },
      },
    ],
    targets: [{ name: 'carrier', addresses: ['127.0.0.2'] }],
  });
  writeFileSync(join(folder, 'config.json'), JSON.stringify(config));
  return join(folder, 'config.json');
}

/** The user and system time of all threads, which the shell's `times` prints last. */
function cpuSecondsOfCheck(program: string, config: string, rows: number): number {
  const output = execFileSync('sh', ['-c', '"$0" proxy --config "$1" --check && times', program, config], {
    encoding: 'utf8',
  });
  if (!output.includes(`${String(rows)} rows in force`)) throw new Error(`the deck was not read: ${output}`);
  const times = [...output.matchAll(/(\d+)m([\d.]+)s/g)].slice(-2);
  return times.reduce((sum, [, minutes, rest]) => sum + 60 * Number(minutes) + Number(rest), 0);
}
