import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ConfigDocument } from '../../workbench/static/static-config.ts';
import type { Figure } from './figure.ts';
import { benchPairedRatio, type Feature, type PairedLoad } from './paired-ratio.ts';

const DIALLED = '4989100000';
const LOOPBACK = '127.0.0.0/8';
const ROUTE = { from: 'public', to: 'callees', via: 'internal' };

/** What a large dial plan costs. The calls match only its last entry. */
export async function benchRouting(load: PairedLoad): Promise<Figure[]> {
  const folder = mkdtempSync(join(tmpdir(), 'rehome-numbers-'));
  const file = join(folder, 'numbers.csv');
  try {
    const rows = Array.from({ length: 100_000 }, (_, index) => `${String(4_989_000_001 + index)},callees\n`);
    writeFileSync(file, `number,target\n${rows.join('')}`);
    const plans: Record<string, Feature['on']> = {
      '1,000 routes': { routes: manyRoutes() },
      '10,000 source networks': manyNetworks,
      '100,000 numbers': { routes: [{ ...ROUTE, to: undefined, numbers: { file } }] },
    };
    const figures: Figure[] = [];
    for (const [name, on] of Object.entries(plans)) {
      const bar = name === '1,000 routes' ? { atMost: 1.25, aim: 1.1 } : { atMost: 1.1 };
      figures.push(await benchPairedRatio({ name, on, off: {}, ...bar }, { ...load, dialled: DIALLED }));
    }
    return figures;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function manyRoutes(): ConfigDocument[] {
  const matches = Array.from({ length: 167 }, (_, index) => {
    const id = String(index).padStart(3, '0');
    return [
      { requestUri: `498920${id}` },
      { requestUri: `49893${id}*` },
      { requestUri: `49*@tenant${id}.example` },
      { source: [`10.0.${String(index)}.0/24`] },
      { from: `+4930${id}*` },
      { headers: { 'X-Tenant': `tenant${id}` } },
    ];
  });
  return [...matches.flat().slice(0, 999), { requestUri: DIALLED }].map((match) => ({ ...ROUTE, match }));
}

/** The networks are both the sources of each listener and a condition of the route. */
function manyNetworks({ listeners }: ConfigDocument): ConfigDocument {
  const others = Array.from(
    { length: 9_999 },
    (_, index) => `10.${String(index >> 8)}.${String(index & 0xff)}.0/${String(24 + (index % 9))}`,
  );
  const sources = [...others, LOOPBACK];
  return {
    listeners: (listeners as ConfigDocument[]).map((listener) => ({ ...listener, sources })),
    routes: [{ ...ROUTE, match: { source: sources } }],
  };
}
