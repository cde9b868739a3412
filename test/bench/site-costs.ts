import { hostPort, type SocketAddress } from '../../workbench/phones/phone-address.ts';
import type { TalkCall } from '../../workbench/phones/talk.ts';
import { placeOf, StaticCluster } from '../../workbench/static/static-cluster.ts';
import { pause } from '../../workbench/until.ts';
import { placeIn, routeCalls, type WanFleet } from '../wan/wan-fleet.ts';
import { PBX } from '../wan/wan-phones.ts';
import { type Figure, ratioOf } from './figure.ts';
import { median } from './median.ts';
import { paced } from './paced.ts';

const CALLS_PER_SECOND = 50;
/** Time for the last copies to be sent and acknowledged. */
const COPIED_MS = 1000;
/** The pods without sites have the addresses from this one on. */
const FIRST_HOST = 21;
/** The aim is the bar of the other ratios, whose two sides differ by this much from noise alone. */
const SET_UP_BAR = { atMost: 1.25, aim: 1.1 };

/** The bytes between all sites: at rest, and for each call that is set up and ended. */
export async function benchWanTraffic(
  fleet: WanFleet,
  calls: number,
  restSeconds: number,
): Promise<Figure[]> {
  const during = async (task: () => Promise<unknown>): Promise<{ bytes: number; seconds: number }> => {
    const [before, startMs] = [await fleet.wan.bytesBetweenSites(), performance.now()];
    await task();
    const bytes = (await fleet.wan.bytesBetweenSites()) - before;
    return { bytes, seconds: (performance.now() - startMs) / 1000 };
  };
  const rest = await during(() => pause(restSeconds * 1000));
  const perSecond = rest.bytes / rest.seconds;
  const busy = await during(async () => {
    await hangUp(await setUp(fleet, calls, [fleet.podsIn('fra')[0].place.public]));
    await pause(COPIED_MS);
  });
  return [
    { name: 'sites: WAN traffic at rest', value: perSecond / 1000, unit: 'kB/s' },
    {
      name: 'sites: WAN traffic per call',
      value: (busy.bytes - perSecond * busy.seconds) / calls / 1000,
      unit: 'kB',
    },
  ];
}

/** The median time from an INVITE to its 200, over that of three pods without sites, which get every other call. */
export async function benchSetUp(fleet: WanFleet, calls: number, network: number): Promise<Figure[]> {
  const places = [0, 1, 2].map((index) =>
    placeIn(fleet.wan, 'fra', placeOf(network, index), FIRST_HOST + index),
  );
  for (const { http } of places) await fleet.wan.place('fra').expose(http);
  const callees = [hostPort(fleet.phones.callees.local)];
  const plain = await StaticCluster.start({
    callees,
    network,
    places,
    configure: (config) => {
      routeCalls(config, callees, hostPort(PBX));
    },
  });
  try {
    const through = [fleet.podsIn('fra')[1].place.public, places[0].public];
    // The first round warms up both.
    await hangUp(await setUp(fleet, calls, through));
    const measured = await setUp(fleet, calls, through);
    const [withSites, without] = through.map((at) =>
      median(measured.filter(({ caller }) => caller.farContact === hostPort(at)).map(setUpMs)),
    );
    await hangUp(measured);
    return [
      {
        ...ratioOf('sites: set-up time over that in one site', withSites, without),
        bar: SET_UP_BAR,
      },
    ];
  } finally {
    await plain.stop();
  }
}

async function setUp(
  { phones }: WanFleet,
  count: number,
  through: readonly SocketAddress[],
): Promise<TalkCall[]> {
  const calls = await paced([...Array(count).keys()], CALLS_PER_SECOND, (index) =>
    phones.call(through[index % through.length]),
  );
  return calls.filter((call) => call !== undefined);
}

async function hangUp(calls: readonly TalkCall[]): Promise<void> {
  await paced(calls, CALLS_PER_SECOND, ({ caller }) => caller.bye());
}

function setUpMs({ caller: { ledger } }: TalkCall): number {
  return (ledger.entries.find(({ status }) => status === 200)?.atMs ?? NaN) - ledger.entries[0].atMs;
}
