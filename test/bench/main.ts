import { writeFileSync } from 'node:fs';
import { availableParallelism, cpus } from 'node:os';
import { parseArgs } from 'node:util';
import { relaysThere } from '../sipp/media-relay.ts';
import { sippThere } from '../sipp/sipp.ts';
import { benchCallCost } from './call-cost.ts';
import { benchDrain } from './drain-time.ts';
import { benchFailover } from './failover-time.ts';
import { figureTable, keeps, ofShortRun, type Figure } from './figure.ts';
import { benchHeldMemory } from './held-memory.ts';
import { kamailioThere } from './kamailio.ts';
import { benchIdlePods, benchManagedIdlePods } from './idle-pods.ts';
import { benchLongCalls } from './long-calls.ts';
import { benchMediaCost } from './media-cost.ts';
import { benchMediaGaps } from './media-gaps.ts';
import { benchMediaReturn } from './media-return.ts';
import { benchMove } from './move-time.ts';
import { benchOperatorAtRest } from './operator-rest.ts';
import { benchParse } from './parse.ts';
import { benchPeer, type PeerOptions } from './peer-ratios.ts';
import { benchRecorded } from './recorded-time.ts';
import { benchRehomeRatio } from './rehome-ratio.ts';
import { watchStolenTime } from './stolen-time.ts';
import { benchUdpEcho } from './udp-echo.ts';

const USAGE = `npm run bench [-- options]

  --short        a quick run; shows that everything works, and checks the ratios and an idle pod
  --only NAME    only the benchmarks whose name contains NAME: parse, cost, tcp, standby, long, kill, stop, move, drain,
                 recorded, operator, idle, media, memory, peer, rehome
  --peer NAME    only the ratios of CPU time, with this other proxy: kamailio
  --json FILE    also writes the results as JSON
  --help         this text

The exit code is 1 if a benchmark fails or cannot run, or if a figure misses its bar. With --short, benchmarks that cannot run
are skipped, and only the bars of the ratios, of the idle pod and of calls lost in a failover, move or drain count.
`;

/** A benchmark. The UDP echo always runs first. */
interface Benchmark {
  name: string;
  /** Whether the programs that it needs are installed; it needs none if left out. */
  isPossible?: () => boolean;
  run: (short: boolean) => Promise<Figure[]>;
}

const BENCHMARKS: readonly Benchmark[] = [
  {
    name: 'parse',
    run: () => {
      const { name, perSecond } = benchParse();
      return Promise.resolve([{ name, value: perSecond, unit: '/s', bar: { atLeast: 500_000 } }]);
    },
  },
  {
    name: 'cost',
    isPossible: sippThere,
    run: async (short) => [
      ...(await benchCallCost({ ...lengths(short), perSecond: short ? 100 : 500, standby: false })),
      ...(short ? [] : await benchCallCost({ ...lengths(short), perSecond: 1000, standby: false, bar: 0.5 })),
    ],
  },
  {
    name: 'tcp',
    isPossible: sippThere,
    run: async (short) => {
      const load = { ...lengths(short), perSecond: short ? 100 : 500, standby: false };
      return [
        ...(await benchCallCost({ ...load, transports: ['TCP', 'UDP'] })),
        ...(await benchCallCost({ ...load, transports: ['TCP', 'TCP'] })),
      ];
    },
  },
  {
    name: 'standby',
    isPossible: sippThere,
    run: (short) =>
      benchCallCost({ ...lengths(short), perSecond: short ? 100 : 500, standby: true, bar: 0.8 }),
  },
  { name: 'long', isPossible: sippThere, run: (short) => benchLongCalls(short ? 1 : 90) },
  {
    name: 'kill',
    run: async (short) => [
      ...(await benchFailover({ calls: short ? 100 : 1000, signal: 'SIGKILL' })),
      ...(short ? [] : await benchFailover({ calls: 10_000, signal: 'SIGKILL', legsPerSecond: 10_000 })),
    ],
  },
  {
    name: 'stop',
    run: (short) => benchFailover({ calls: short ? 100 : 1000, signal: 'SIGSTOP' }),
  },
  { name: 'move', run: (short) => benchMove(short ? 100 : 1000) },
  { name: 'drain', run: (short) => benchDrain(short ? 100 : 1000) },
  { name: 'recorded', run: (short) => benchRecorded(short ? 100 : 1000) },
  {
    name: 'operator',
    run: (short) => (short ? benchOperatorAtRest(2, 5) : benchOperatorAtRest(10, 60)),
  },
  {
    name: 'idle',
    run: async (short) =>
      short ? benchIdlePods(5, 3) : [...(await benchIdlePods(60, 20)), await benchManagedIdlePods(60, 20)],
  },
  {
    name: 'media',
    isPossible: () => relaysThere() && sippThere(),
    run: async (short) => [
      ...(short ? [] : await benchMediaCost({ ...lengths(short), perSecond: 200 })),
      ...(await benchMediaReturn(short ? 20 : 500)),
      ...(await benchMediaGaps(short ? 2 : 20)),
    ],
  },
  { name: 'memory', run: (short) => benchHeldMemory(short ? 500 : 10_000) },
  {
    name: 'peer',
    isPossible: () => sippThere() && kamailioThere(),
    run: (short) => benchPeer(ratioLoad(short), short),
  },
  {
    name: 'rehome',
    isPossible: sippThere,
    run: async (short) => [
      // A small failover varies most.
      ...(short ? [] : [await benchRehomeRatio({ ...ratioLoad(short), held: 1000, rounds: 3 })]),
      await benchRehomeRatio({ ...ratioLoad(short), held: short ? 5000 : 10_000, rounds: 1 }),
    ],
  },
];

/** Even a short run needs a warm-up, since its ratios have bars. */
function ratioLoad(short: boolean): PeerOptions {
  return {
    perSecond: 500,
    ...(short ? { seconds: 3, warmUpSeconds: 20 } : { seconds: 15, warmUpSeconds: 60 }),
  };
}

function lengths(short: boolean): { seconds: number; warmUpSeconds: number } {
  return short ? { seconds: 3, warmUpSeconds: 1 } : { seconds: 30, warmUpSeconds: 30 };
}

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      short: { type: 'boolean', default: false },
      only: { type: 'string', default: '' },
      peer: { type: 'string' },
      json: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help) {
    process.stdout.write(USAGE);
    return 0;
  }
  if (values.peer !== undefined && values.peer !== 'kamailio') {
    process.stderr.write(`${values.peer}: no such peer; there is kamailio\n`);
    return 2;
  }
  const only = values.peer === undefined ? [values.only] : ['peer', 'rehome'];
  const chosen = BENCHMARKS.filter(({ name }) => only.some((part) => name.includes(part)));
  const figures = [await benchUdpEcho(values.short ? 1 : 5)];
  process.stdout.write(`${machine()}\n${figureTable(figures)}\n\n`);
  const failed = await runAll(chosen, values.short, figures);
  process.stdout.write(`\n${figureTable(figures)}\n`);
  if (values.json !== undefined) writeFileSync(values.json, json(figures, values.short));
  return failed > 0 ? 1 : 0;
}

/** Runs the benchmarks in order; resolves to the number of errors and missed bars. */
async function runAll(benchmarks: readonly Benchmark[], short: boolean, figures: Figure[]): Promise<number> {
  let failed = 0;
  for (const { name, isPossible, run } of benchmarks) {
    try {
      if (isPossible?.() === false) {
        if (short) continue;
        throw new Error('a program that it needs is missing');
      }
      process.stdout.write(`${name} …\n`);
      const stolenTime = watchStolenTime(name);
      const found = await run(short);
      figures.push(...(short ? found.map(ofShortRun) : [...found, stolenTime()]));
      failed += found.filter(short ? failsShortRun : (figure) => keeps(figure) === false).length;
    } catch (error) {
      failed += 1;
      process.stderr.write(`${name}: ${error instanceof Error ? error.message : String(error)}\n`);
    }
  }
  return failed;
}

function failsShortRun(figure: Figure): boolean {
  return figure.shortRunBar !== undefined && keeps(ofShortRun(figure)) === false;
}

function machine(): string {
  const [cpu] = cpus();
  return `Node ${process.version}, ${String(availableParallelism())} cores, ${cpu?.model ?? 'unknown'}`;
}

function json(figures: readonly Figure[], short: boolean): string {
  const rows = figures.map((figure) => ({ ...figure, passed: keeps(figure) }));
  return `${JSON.stringify({ machine: machine(), short, figures: rows }, undefined, 2)}\n`;
}

process.exitCode = await main();
