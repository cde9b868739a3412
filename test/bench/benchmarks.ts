import { relaysThere } from '../sipp/media-relay.ts';
import { sippThere } from '../sipp/sipp.ts';
import { canMakeWan } from '../wan/wan.ts';
import { benchAddedDelay } from './added-delay.ts';
import { benchCallCost } from './call-cost.ts';
import { benchHepRatio, benchRecentRatio } from './capture-ratios.ts';
import { benchDiskRatio } from './disk-ratio.ts';
import { benchDrain } from './drain-time.ts';
import { benchFailover, RAISED_LIMIT } from './failover-time.ts';
import type { Figure } from './figure.ts';
import { benchLoading, benchManyPods, benchManyShards } from './growth.ts';
import { benchHeldMemory } from './held-memory.ts';
import { kamailioThere } from './kamailio.ts';
import { benchIdlePods, benchManagedIdlePods } from './idle-pods.ts';

import { benchMediaCost } from './media-cost.ts';
import { benchMediaGaps } from './media-gaps.ts';
import { benchMediaReturn } from './media-return.ts';
import { benchMove } from './move-time.ts';
import { benchOneAddress } from './one-address.ts';
import { benchOperatorAtRest } from './operator-rest.ts';
import { benchOverload } from './overload.ts';
import { benchSizing } from './sizing.ts';
import { benchSurge } from './surge.ts';
import { benchParse } from './parse.ts';
import { benchPeer, type PeerOptions } from './peer-ratios.ts';
import { REAL_LOAD, SHORT_REAL_LOAD } from './real-calls.ts';
import { benchRealCalls } from './real-costs.ts';
import { benchReceiverRatio } from './receiver-ratio.ts';
import { benchRecorded } from './recorded-time.ts';
import { benchRehomeRatio } from './rehome-ratio.ts';
import { benchRouting } from './routing-ratios.ts';
import { benchServerReturn } from './server-return.ts';
import { benchSites } from './site-scenes.ts';

/** A benchmark. The UDP echo always runs first. */
export interface Benchmark {
  name: string;
  /** Whether the programs that it needs are installed; it needs none if left out. */
  isPossible?: () => boolean;
  run: (short: boolean) => Promise<Figure[]>;
}

/** The benchmarks of the working tree. */
export const BENCHMARKS: readonly Benchmark[] = [
  {
    name: 'real',
    isPossible: () => sippThere() && kamailioThere(),
    run: (short) => benchRealCalls(short ? SHORT_REAL_LOAD : REAL_LOAD),
  },
  {
    name: 'parse',
    run: () => {
      const { name, perSecond } = benchParse();
      return Promise.resolve([{ name, value: perSecond, unit: '/s' }]);
    },
  },
  {
    name: 'cost',
    isPossible: sippThere,
    run: async (short) => [
      ...(await benchCallCost({ ...lengths(short), perSecond: short ? 100 : 500, standby: false })),
      ...(short ? [] : await benchCallCost({ ...lengths(short), perSecond: 1000, standby: false })),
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
    run: (short) => benchCallCost({ ...lengths(short), perSecond: short ? 100 : 500, standby: true }),
  },
  // A short run would not reach the capacity.
  { name: 'overload', isPossible: sippThere, run: async (short) => (short ? [] : benchOverload()) },
  { name: 'surge-udp', isPossible: sippThere, run: async (short) => (short ? [] : benchSurge('UDP')) },
  { name: 'surge-tcp', isPossible: sippThere, run: async (short) => (short ? [] : benchSurge('TCP')) },
  {
    name: 'one-address',
    isPossible: sippThere,
    run: async (short) =>
      short ? [] : [...(await benchOneAddress('UDP')), ...(await benchOneAddress('TCP'))],
  },
  { name: 'delay', isPossible: sippThere, run: (short) => benchAddedDelay(short ? 30 : 300, short ? 2 : 20) },
  {
    name: 'receiver',
    isPossible: sippThere,
    run: async (short) =>
      short ? [] : [await benchReceiverRatio({ perSecond: 200, seconds: 15, rounds: 5 })],
  },
  {
    name: 'disk',
    isPossible: sippThere,
    run: async (short) => {
      const length = short ? { seconds: 2, rounds: 1 } : { seconds: 15, rounds: 7 };
      return [
        await benchDiskRatio({ ...length, perSecond: 10 }),
        ...(short ? [] : [await benchDiskRatio({ ...length, perSecond: 50 })]),
      ];
    },
  },
  {
    name: 'capture',
    isPossible: sippThere,
    run: async (short) => {
      const load = short
        ? { perSecond: 20, seconds: 2, rounds: 1 }
        : { perSecond: 200, seconds: 15, rounds: 5 };
      return [await benchRecentRatio(load), await benchHepRatio(load)];
    },
  },
  {
    name: 'routing',
    isPossible: sippThere,
    // It starts six clusters, which takes too long for a short run.
    run: async (short) => (short ? [] : benchRouting({ perSecond: 200, seconds: 15, rounds: 5 })),
  },
  {
    name: 'kill',
    run: async (short) => [
      ...(await benchFailover({ calls: short ? 100 : 1000, signal: 'SIGKILL' })),
      ...(short ? [] : await benchFailover({ calls: 10_000, signal: 'SIGKILL' })),
      ...(short
        ? []
        : await benchFailover({ calls: 10_000, signal: 'SIGKILL', legsPerSecond: RAISED_LIMIT })),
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
  { name: 'growth', run: (short) => (short ? shortGrowth() : fullGrowth()) },
  {
    name: 'media',
    isPossible: () => relaysThere() && sippThere(),
    run: async (short) => [
      ...(short ? [] : await benchMediaCost({ ...lengths(short), perSecond: 200 })),
      ...(await benchMediaReturn(short ? 20 : 500)),
      ...(await benchMediaGaps(short ? 2 : 20)),
    ],
  },
  {
    name: 'servers',
    isPossible: relaysThere,
    run: async (short) => [
      ...(await benchServerReturn({ calls: short ? 20 : 500, hasRelay: false })),
      ...(short ? [] : await benchServerReturn({ calls: 500, hasRelay: true })),
    ],
  },
  { name: 'sites', isPossible: canMakeWan, run: (short) => benchSites(short ? 40 : 1000, short) },
  { name: 'memory', run: (short) => benchHeldMemory(short ? 500 : 10_000, !short) },
  { name: 'sizing', isPossible: sippThere, run: async (short) => (short ? [] : benchSizing()) },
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
      ...(short
        ? []
        : [
            await benchRehomeRatio({
              ...ratioLoad(short),
              held: 1000,
              rounds: 3,
              bar: { atMost: 1.2, aim: 0.7 },
            }),
          ]),
      await benchRehomeRatio({
        ...ratioLoad(short),
        held: short ? 5000 : 10_000,
        rounds: 1,
        bar: { atMost: 0.75, aim: 0.6 },
      }),
    ],
  },
];

/** A config file names an odd number of pods, so 31 stand for ten times the usual three. */
async function fullGrowth(): Promise<Figure[]> {
  const times = { settleSeconds: 60, seconds: 20 };
  const sizes = [12, 124].map((shards) => ({ pods: 31, shards }));
  return [
    benchLoading(1000),
    ...(await benchManyShards(1024, times)),
    ...(await benchManyPods(sizes, times)),
  ];
}

async function shortGrowth(): Promise<Figure[]> {
  const times = { settleSeconds: 0, seconds: 1 };
  return [
    benchLoading(50),
    ...(await benchManyShards(128, times)),
    ...(await benchManyPods([{ pods: 5, shards: 12 }], times)),
  ];
}

/** Even a short run needs a warm-up, since its ratios have bars. */
function ratioLoad(short: boolean): PeerOptions {
  return {
    perSecond: 500,
    awaitsWarmUp: !short,
    ...(short ? { seconds: 3, warmUpSeconds: 20 } : { seconds: 15, warmUpSeconds: 60 }),
  };
}

function lengths(short: boolean): { seconds: number; warmUpSeconds: number; awaitsWarmUp: boolean } {
  return { seconds: short ? 3 : 30, warmUpSeconds: short ? 1 : 30, awaitsWarmUp: !short };
}
