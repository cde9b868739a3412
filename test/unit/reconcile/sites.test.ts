import { describe, expect, it } from '@jest/globals';
import { networkPolicy } from '../../../src/reconcile/network/network.ts';
import { plan } from '../../../src/reconcile/plan.ts';
import type { Plan, StepOf } from '../../../src/reconcile/step.ts';
import { METADATA, podOf, specOf } from './sample-cluster.ts';
import { memberOf } from './sim-pod.ts';
import { FOREIGN_POD, SimulatedSite, SITES } from './sim-site.ts';

const statesIn = ({ steps }: Plan): StepOf<'sendState'>['state'][] =>
  steps.flatMap((step) => (step.type === 'sendState' ? [step.state] : []));
const uidsOf = ({ pods }: SimulatedSite): string[] => pods.map(({ metadata }) => metadata.uid);
const keptOf = (site: SimulatedSite, uids: readonly string[]): string[] =>
  uidsOf(site).filter((uid) => uids.includes(uid));
const dialogsOf = ({ ownership }: SimulatedSite): number =>
  [...ownership.values()].reduce((sum, { dialogs }) => sum + dialogs, 0);

describe('a cluster with sites', () => {
  it.each([1, 2, 3])('starts %i pods without keys, a roster or a vote of the operator', (replicas) => {
    const site = new SimulatedSite({ replicas, shards: 3 });
    const types = new Set<string>();
    site.settle(100, (_, { steps }) => {
      for (const { type } of steps) types.add(type);
    });
    expect([types.has('writeKeys'), types.has('storeRoster')]).toEqual([false, false]);
    expect(site.podNames).toEqual(['fra-edge-0', 'fra-edge-1', 'fra-edge-2'].slice(0, replicas));
    expect([...site.ownership.keys()]).toEqual(['fra-edge-00', 'fra-edge-01', 'fra-edge-02']);
    expect(site.status).toMatchObject({ phase: 'Ready', message: `${replicas} pods accept calls` });
    expect(site.warnings).toEqual([]);
    const { peers = [], roster } = site.pod('fra-edge-0').state ?? {};
    expect(peers.map(({ pod }) => pod)).toEqual(site.pods.map(memberOf));
    expect(roster?.members.map(({ pod }) => pod)).toEqual(['voter-ams', 'voter-fra', 'voter-par']);
  });

  it('shows all sites in its status', () => {
    const none = { own: false, voterHeard: true, shards: 0 };
    expect(SimulatedSite.running().status?.sites).toEqual([
      { ...none, name: 'ams', pods: 1, alivePods: 1 },
      {
        ...none,
        name: 'fra',
        own: true,
        pods: 3,
        alivePods: 3,
        shards: 12,
        shardsAt: { fra: 12 },
        remoteCopiesInSync: 12,
      },
      { ...none, name: 'par', pods: 0, alivePods: 0 },
    ]);
  });

  it('ignores a DialogShard whose name could exist in another site, too', () => {
    const site = SimulatedSite.running();
    site.addShard({ name: 'premium' }, { clusterRef: 'edge', group: 'gold' });
    site.settle();
    expect(site.shard('premium').status?.conditions[0]?.message).toContain('must begin with fra-');
    expect(site.pod('fra-edge-0').state?.shards).toHaveLength(12);
  });

  it('refuses a reset of the roster, and never makes one when all pods are lost', () => {
    const site = SimulatedSite.running();
    site.annotations = { 'sip.rehome.dev/new-roster': 'please' };
    site.settle();
    expect(site.condition('SitesAgree')).toMatch(/^False ResetRefused: .*raise sites.rosterNumber/);
    expect(site.warnings).toEqual(['SitesDisagree']);
    for (const name of site.podNames) site.kill(name);
    site.settle();
    expect(site.status?.roster).toBeUndefined();
    expect(site.pod('fra-edge-0').state?.roster).toMatchObject({ number: 1, resets: 0 });
  });

  it('reports what is wrong with the shared keys, and deletes no pod that it cannot see', () => {
    const site = SimulatedSite.running();
    site.change({ replicas: 2 });
    const { cluster, pods, ...rest } = site.observed();
    const blind = {
      ...rest,
      cluster: { ...cluster, siteKeyProblems: ['Secret shared does not exist'] },
      pods: pods.map((pod) => ({ ...pod, report: undefined })),
    };
    const planned = plan(blind, site.nowMs);
    expect(planned.steps.map(({ type }) => type)).not.toContain('deletePod');
    site.perform(planned);
    expect(site.condition('ReferencesFound')).toBe('False ReferencesMissing: Secret shared does not exist');
  });
});

describe('the list of a site', () => {
  const held = (kind?: 'claimed'): SimulatedSite['reported'] => ({
    lists: {
      held: [],
      newestOwn: { term: 7, revision: 40 },
      problems: kind ? [{ site: 'fra', kind, why: 'another SipCluster has this site' }] : [],
    },
  });

  it('has one content under each number, and the numbers never fall', () => {
    const site = SimulatedSite.running();
    site.change({ image: 'rehome:2', shards: 15 });
    const contents = new Map<number, Set<string>>();
    const revisions: number[] = [];
    site.settle(300, (_, planned) => {
      for (const { peers, shards, siteList: { revision = 0 } = {} } of statesIn(planned)) {
        contents.set(
          revision,
          (contents.get(revision) ?? new Set<string>()).add(JSON.stringify([peers, shards])),
        );
        revisions.push(revision);
      }
    });
    expect(contents.size).toBeGreaterThan(5);
    expect([...contents.values()].filter(({ size }) => size > 1)).toEqual([]);
    expect(revisions).toEqual(revisions.toSorted((left, right) => left - right));
  });

  it('goes above one that the mesh holds from an earlier SipCluster', () => {
    const site = SimulatedSite.running();
    site.reported = held();
    site.settle();
    const numbers = site.pods.map(({ state }) => state?.siteList);
    expect(numbers).toEqual(site.pods.map(() => ({ origin: 'cluster-uid', term: 8, revision: 1 })));
  });

  it('does not outbid a living SipCluster with the same site, and says so', () => {
    const site = SimulatedSite.running();
    site.reported = held('claimed');
    site.settle();
    expect(site.pod('fra-edge-0').state?.siteList?.term).toBe(1);
    expect(site.condition('SitesAgree')).toBe('False ListConflict: fra: another SipCluster has this site');
  });
});

describe('while other sites are silent', () => {
  it('a voter that is not heard is reported, and so is its return', () => {
    const site = SimulatedSite.running();
    site.silent.add('par');
    site.settle();
    expect(site.condition('SitesConnected')).toBe('False VoterUnreachable: the voter of par is not heard');
    expect(site.status?.phase).toBe('Ready');
    site.silent.clear();
    site.settle();
    expect(site.events.map(({ eventReason }) => eventReason)).toEqual([
      'SitesDisconnected',
      'SitesConnected',
    ]);
  });

  it.each([1, 3])('a rollout of %i pods goes on without the other site', (replicas) => {
    const site = SimulatedSite.running({ replicas });
    const old = uidsOf(site);
    site.silent.add('ams');
    site.change({ image: 'rehome:2' });
    site.run(20);
    site.settle();
    expect([keptOf(site, old), dialogsOf(site)]).toEqual([[], 60]);
    expect(site.condition('SitesConnected')).toMatch(/^False SiteUnreachable: no pod of site ams/);
    expect(site.condition('RemoteCopies')).toMatch(/^False RemoteCopyMissing/);
    expect(site.warnings).toEqual(['SitesDisconnected', 'RemoteCopiesLost']);
  });

  it.each([{ image: 'rehome:2' }, { image: 'rehome:2', rollout: { maxSurge: 0 } }, { replicas: 2 }])(
    'no pod with shards is drained for %j without a majority',
    (change) => {
      const site = SimulatedSite.running();
      const old = uidsOf(site);
      site.silent.add('ams').add('par');
      site.change(change);
      site.run(200);
      expect(keptOf(site, old)).toEqual(old);
      expect(site.pods.filter(({ ready }) => !ready)).toEqual([]);
      expect(site.condition('Quorum')).toMatch(/^False MajorityLost: the pods hear 1 of 3 voters/);
      site.silent.clear();
      site.settle();
      expect(keptOf(site, old).length).toBeLessThan(3);
      expect(dialogsOf(site)).toBe(60);
    },
  );

  it('the drain of a node that has begun deletes no pod once the majority is lost', () => {
    const site = SimulatedSite.running({}, ['n1', 'n2', 'n3', 'n4']);
    const old = uidsOf(site);
    site.node('n1').unschedulable = true;
    site.perform(site.plan());
    site.silent.add('ams').add('par');
    site.run(100);
    expect(keptOf(site, old)).toEqual(old);
  });
});

describe('shards in other sites', () => {
  it('are shown there, left alone, and taken back without an alarm or a second move', () => {
    const site = SimulatedSite.running();
    site.sendAbroad();
    site.settle();
    const abroad = { phase: 'Active', owner: 'ams-edge-0', ownerSite: 'ams', dialogs: 5 };
    expect(site.shard('fra-edge-00').status).toMatchObject(abroad);
    expect(site.status?.sites?.[1]?.shardsAt).toEqual({ ams: 12 });
    expect(site.status).toMatchObject({ phase: 'Ready', message: '3 pods accept calls' });
    site.returnHome();
    site.run(2);
    site.settle();
    expect(site.shard('fra-edge-00').status?.lastMove).toMatchObject({ cause: 'ReturnHome', failed: 0 });
    expect(site.shard('fra-edge-00').status?.ownerSite).toBeUndefined();
    expect([site.moves, site.status?.callsLost]).toEqual([[], undefined]);
    expect(site.warnings).toEqual([]);
  });

  it('have no working owner while their site is silent', () => {
    const site = SimulatedSite.running();
    site.sendAbroad();
    site.silent.add('ams');
    site.settle();
    expect(site.shard('fra-edge-00').status).toMatchObject({ phase: 'Unowned', ownerSite: 'ams' });
    expect(site.condition('Ready')).toMatch(/^False ShardsUnowned/);
    // The API server refuses a status in which this map has become empty.
    expect(site.status?.sites?.[1]).not.toHaveProperty('shardsAt');
  });

  it('a drained site is healthy, and can be rolled out and filled again', () => {
    const site = SimulatedSite.running();
    site.changeSites({ drainTo: 'ams' });
    site.run(60);
    expect(site.condition('SiteDrained')).toMatch(/^Unknown SiteDraining: draining to ams: 12 shards/);
    expect(site.moves).toEqual([]);
    site.sendAbroad();
    const old = uidsOf(site);
    site.change({ image: 'rehome:2' });
    site.settle();
    expect(keptOf(site, old)).toEqual([]);
    expect(site.pods.filter(({ ready }) => ready)).toEqual([]);
    expect(site.condition('SiteDrained')).toMatch(/^True/);
    expect(site.status).toMatchObject({ phase: 'Ready', message: '3 pods pass new calls to another site' });
    site.changeSites({});
    site.run(5);
    site.returnHome();
    site.settle();
    expect(site.status).toMatchObject({ phase: 'Ready', message: '3 pods accept calls' });
    expect(site.warnings).toEqual([]);
  });

  it('a pod is not deleted while it owns a shard of another site', () => {
    const site = SimulatedSite.running();
    const pod = site.pod('fra-edge-0');
    const guest = { owner: memberOf(pod), epoch: 4, standbys: [], inSync: [], dialogs: 7 };
    site.ownership.set('ams-edge-00', guest);
    site.change({ image: 'rehome:2' });
    site.run(200);
    expect(site.status?.pods.find(({ uid }) => uid === pod.metadata.uid)).toMatchObject({
      phase: 'Draining',
      shards: 1,
      dialogs: 7,
    });
    guest.owner = FOREIGN_POD;
    site.settle();
    expect(site.pods).not.toContain(pod);
  });

  it('the only pod of a site serves on a cordoned node until its successor is ready', () => {
    const site = SimulatedSite.running({ replicas: 1 });
    const old = site.pod('fra-edge-0');
    site.node(old.node).unschedulable = true;
    const unserved: number[] = [];
    site.settle(100, ({ nowMs, pods }) => {
      if (pods.every(({ ready }) => !ready)) unserved.push(nowMs);
    });
    expect([unserved, site.podNames, dialogsOf(site)]).toEqual([[], ['fra-edge-1'], 60]);
  });
});

describe('the address of a pod for other sites', () => {
  const meshPorts = (sites: object): unknown[] =>
    (podOf(specOf({ sites, portStep: 100 }), 'fra-edge-1').spec.containers[0]?.ports ?? [])
      .filter(({ name }) => name?.startsWith('mesh'))
      .map(({ hostPort }) => hostPort);

  it('is opened on the node with HostIP, and only then', () => {
    expect(meshPorts({ ...SITES, meshAddress: { from: 'HostIP' } })).toEqual([8046, 8046]);
    expect(meshPorts(SITES)).toEqual([undefined, undefined]);
  });

  it('is that of the node only for pods that have opened the port there', () => {
    const site = SimulatedSite.running({ sites: { ...SITES, meshAddress: { from: 'HostIP' } } });
    const observed = site.observed();
    const pods = observed.pods.map((pod, index) => (index === 0 ? { ...pod, meshHostIP: '192.0.2.1' } : pod));
    const [state] = statesIn(plan({ ...observed, pods }, site.nowMs));
    expect(state?.peers.slice(0, 2).map(({ mesh }) => mesh)).toEqual([
      '192.0.2.1:7946',
      `${site.pod('fra-edge-1').ip}:7946`,
    ]);
  });

  it('comes from a map, whose entries limit the pods of a rollout', () => {
    const map = { 'fra-edge-0': 'gate.example:7000', 'fra-edge-1': 'gate.example:7001' };
    const site = SimulatedSite.running({
      replicas: 2,
      sites: { ...SITES, meshAddress: { from: 'Map', map } },
    });
    site.change({ image: 'rehome:2' });
    site.settle();
    expect(site.pod('fra-edge-0').state?.peers.map(({ mesh }) => mesh)).toEqual(Object.values(map));
    expect(site.condition('UpToDate')).toMatch(/^True/);
  });

  it('is open to everyone in the NetworkPolicy, unless meshFrom names the other sites', () => {
    const from = (written: Record<string, unknown>): unknown =>
      networkPolicy(METADATA, specOf({ sites: SITES, ...written }), 'system').spec.ingress?.[2]?.from;
    const others = { ipBlock: { cidr: '10.2.0.0/16' } };
    expect(from({})).toBeUndefined();
    expect(from({ networkPolicy: { meshFrom: [others] } })).toEqual([
      expect.anything(),
      expect.anything(),
      others,
    ]);
  });
});
