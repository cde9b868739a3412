import { describe, expect, it } from '@jest/globals';
import { expectSettled } from '../settled-world.ts';
import {
  onlyNeighbourHasNoCopy,
  outage,
  outageEndsLastForOwner,
  ownerStallsDuringOutage,
  settledSites,
  tunnelResetsStreams,
  UNCHANGED,
  witnessMissesOwnerBriefly,
  witnessReturnsToOneSiteFirst,
} from './site-scenarios.ts';
import { LAYOUTS, siteOf, SiteWorld } from './site-world.ts';

const ROUND_TRIPS_MS = [30, 80, 150];

describe('Trace 53: a pod dies, and its site keeps the shard', () => {
  it.each(ROUND_TRIPS_MS)('before a second of silence is over, with round trips of %d ms', (rttMs) => {
    const world = settledSites('2+2+witness', { siteDelayMs: rttMs / 2 });
    world.node('A1').crash();
    expect(world.actsWithin(10_000, 'A2')).toBeLessThan(100 + 5 * rttMs);
    expect(world.effects('A2', 'takenOver')).toMatchObject([{ reason: 'dead', inSync: true }]);
  });

  it.each(['2+2+witness', 'fixed voters'] as const)(
    'without a copy and with takeoverAfter 0: %s',
    (layout) => {
      const world = settledSites(layout, { takeoverAfterMs: 0 });
      expect(onlyNeighbourHasNoCopy(world)).toBe('A2');
      expect([...(world.node('A2').records.get('T')?.keys() ?? [])]).toEqual(['call']);
    },
  );

  it('even if only the voters hear the pod that is left there', () => {
    const world = settledSites('fixed voters', { takeoverAfterMs: 0 });
    world.network.cutSites('a', 'b');
    world.run(8000);
    expect(onlyNeighbourHasNoCopy(world)).toBe('A2');
  });

  it('if the owner is deaf', () => {
    const world = settledSites('2+2+witness', { takeoverAfterMs: 0 });
    for (const pod of ['A2', 'B1', 'B2', 'Cw']) world.network.cut(pod, 'A1');
    world.run(10_000);
    expect(world.owners()).toEqual(['A2@2', 'B1@1']);
  });

  it('unless the only pod there keeps restarting', () => {
    const world = settledSites('2+2+1', { preferred: new Map([['T', 'C1']]) });
    for (let time = 0; time < 10; time++) {
      world.node('C1').crash();
      world.start('C1');
      world.run(1500);
    }
    expect(siteOf(world.actor() ?? 'C1')).not.toBe('c');
  });
});

describe('Trace 54: a site is lost, and another one takes over after takeoverAfter', () => {
  const layouts = Object.keys(LAYOUTS) as (keyof typeof LAYOUTS)[];

  it.each(layouts.flatMap((layout) => ROUND_TRIPS_MS.map((rttMs) => [layout, rttMs] as const)))(
    'with a jump of the CSeq and no doubts: %s, round trips of %d ms',
    (layout, rttMs) => {
      const world = settledSites(layout, { siteDelayMs: rttMs / 2 });
      world.killSite('a');
      const tookMs = world.actsWithin(10_000);
      expect(tookMs).toBeGreaterThan(5000);
      expect(tookMs).toBeLessThan(5800 + 5 * rttMs);
      expect(world.effects(world.actor() ?? '', 'takenOver').at(-1)).toMatchObject({
        reason: 'dead',
        inSync: false,
        records: [{ key: 'call', isStale: false }],
      });
    },
  );

  it('if nothing reaches that site any more, although it is heard', () => {
    const world = settledSites('2+2+witness');
    for (const site of ['b', 'c'])
      for (const [from, to] of world.network.pairs(site, 'a')) world.network.cut(from, to);
    world.run(6000);
    expect(world.owners()).toEqual(UNCHANGED);
    world.run(5000);
    expect(world.actor()).toMatch(/^B/);
  });

  it('if the owner is no longer a peer by then', () => {
    const world = settledSites('fixed voters');
    const peers = ['B1', 'B2'].map((pod) => ({ pod, role: 'proxy' as const, node: '', zone: '', site: 'b' }));
    world.killSite('a');
    for (const node of world.nodes.values())
      node.call((mesh, nowMs) => {
        mesh.setPeers(peers, nowMs);
      });
    expect(world.actsWithin(10_000)).toBeGreaterThan(5000);
    expect(world.effects(world.actor() ?? '', 'takenOver').at(-1)).toMatchObject({
      shard: 'T',
      inSync: false,
    });
  });

  it('as it is set while the pods run', () => {
    const world = settledSites('2+2+witness');
    for (const pod of ['B1', 'B2'])
      world.node(pod).call((mesh, nowMs) => {
        mesh.tune({ protectTimeoutMs: 50, takeoverAfterMs: 1000 }, nowMs);
      });
    world.killSite('a');
    expect(world.actsWithin(10_000)).toBeLessThan(2300);
  });
});

describe('Trace 55: a short outage moves nothing', () => {
  it.each(ROUND_TRIPS_MS)('however long it is below takeoverAfter, with round trips of %d ms', (rttMs) => {
    const world = settledSites('2+2+witness', { siteDelayMs: rttMs / 2 });
    for (const forMs of [900, 1700, 2600, 3500, 4990, 4990]) expect(outage(world, forMs)).toEqual(UNCHANGED);
    expectSettled(world);
  });

  it('if it ends last for the owner', () => {
    expect(outageEndsLastForOwner(settledSites('2+2+witness'))).toEqual(UNCHANGED);
  });

  it('if the owner stalls until just after its end', () => {
    expect(ownerStallsDuringOutage(settledSites('2+2+witness'))).toEqual(UNCHANGED);
  });

  it('if a tunnel resets and refuses connections', () => {
    expect(tunnelResetsStreams(settledSites('2+2+witness'))).toEqual(UNCHANGED);
  });
});

describe('Trace 56: a site that has missed another one for long takes nothing', () => {
  it.each(['2+2+witness', 'fixed voters'] as const)(
    'while the third hears it, or misses it briefly: %s',
    (layout) => {
      expect(witnessMissesOwnerBriefly(settledSites(layout))).toEqual(UNCHANGED);
    },
  );

  it.each(['2+2+witness', 'fixed voters'] as const)(
    'when it is the first to hear the witness again: %s',
    (layout) => {
      expect(witnessReturnsToOneSiteFirst(settledSites(layout))).toEqual(UNCHANGED);
    },
  );

  it('from the majority when it returns', () => {
    const world = settledSites('2+2+witness');
    expect(outage(world, 12_000)).toEqual([expect.stringMatching(/^B.@2$/), 'B1@1']);
    expectSettled(world);
  });
});

describe('Trace 57: an outage ends while the other site is being elected', () => {
  it('and one pod acts afterwards, with the record', () => {
    const owners = new Set<string>();
    for (let forMs = 5300; forMs <= 5900; forMs += 75) {
      const world = settledSites('2+2+witness', { siteDelayMs: 75 }, forMs);
      owners.add(siteOf(outage(world, forMs)[0] ?? ''));
      expect(world.problems()).toEqual([]);
    }
    expect(owners).toEqual(new Set(['a', 'b']));
  });
});

describe('Trace 58: all pods start', () => {
  function startWithoutA(takeoverAfterMs: number): SiteWorld {
    const world = new SiteWorld(1, LAYOUTS['2+2+witness'], { takeoverAfterMs });
    for (const site of ['b', 'c']) world.startSite(site);
    return world;
  }

  it('and a shard waits for a late pod of its home site, even for one that is not preferred', () => {
    const world = startWithoutA(5000);
    world.run(4500);
    world.start('A2');
    world.run(10_000);
    expect(world.owners()).toEqual(['A2@1', 'B1@1']);
  });

  it('and a shard goes to another site after takeoverAfter if its own stays away', () => {
    const world = startWithoutA(10_000);
    expect(world.actsWithin(20_000)).toBeGreaterThan(10_000);
    expect(world.actor()).toMatch(/^B/);
  });

  it('again with their voter files, and each shard goes to its home site', () => {
    const world = settledSites('2+2+witness', { takeoverAfterMs: 0 });
    outage(world, 5000);
    for (const site of ['a', 'b', 'c']) world.killSite(site);
    for (const site of ['b', 'c']) world.startSite(site);
    world.run(2500);
    world.startSite('a');
    world.run(8000);
    expect(world.owners()).toEqual(['A1@3', 'B1@2']);
  });
});
