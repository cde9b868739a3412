import { describe, expect, it } from '@jest/globals';
import {
  buildResponse,
  H,
  parseMessage,
  uriOf,
  type HeaderLine,
  type SipMessage,
} from '../../../../src/sip/index.ts';
import { describeViolations } from '../judge.ts';
import type { CallEnds } from '../endpoints/people.ts';
import { alongPath } from '../endpoints/phones.ts';
import { addressIn, SipText } from '../endpoints/sip-text.ts';
import { addressOf, PBX, PHONES, podAt } from '../sip-network.ts';
import { SITE_OF, SiteWorld } from './site-world.ts';
import { SubscriptionEnd } from './subscription-end.ts';

const TRUNK = '198.51.100.7:5060';
const PBX_OF_FRA = '10.0.9.1:5060';

async function drainFra(run: SiteWorld): Promise<void> {
  const value = JSON.stringify({ reason: 'test', to: 'ams' });
  await run.steered.order('A', { kind: 'cordonSite', name: 'fra', value });
  await run.run(8_000);
}

/** Starts a registrar that keeps several bindings; returns the sites of their pods. */
function startRegistrar({ calls: { sip } }: SiteWorld): () => (string | undefined)[] {
  const contacts = new Set<string>();
  sip.connect(TRUNK, {
    receive: ({ text }, from) => {
      const register = parseMessage(text) as SipMessage;
      if (register.method !== 'REGISTER') return;
      for (const value of register.list(H.Contact))
        if (value.endsWith('expires=0')) contacts.delete(uriOf(value));
        else contacts.add(uriOf(value));
      const headers = [...contacts].map((uri): HeaderLine => [H.Contact, `<${uri}>;expires=3600`]);
      sip.surroundings(TRUNK).send(new SipText(buildResponse(register, 200, { headers, toTag: 'r' })), from);
    },
  });
  return () => [...contacts].map((uri) => SITE_OF[podAt(uri.replace(/^.*@/, ''))]).sort();
}

it('each site registers at a trunk once, and the others remove the Contact of one that has died', async () => {
  const register = { address: 'account@carrier.example', via: 'public' };
  const run = await SiteWorld.start({
    settings: { targets: [{ name: 'pbx', addresses: [TRUNK], register }] },
  });
  const registeredSites = startRegistrar(run);
  await run.run(8_000);
  expect(registeredSites()).toEqual(['ams', 'fra', 'par']);
  run.kill('fra');
  await run.run(9_000);
  expect(registeredSites()).toEqual(['ams', 'par']);
  await run.revive();
  await run.run(25_000);
  expect(registeredSites()).toEqual(['ams', 'fra', 'par']);
});

it('a phone is called through the pod of another site that has its flow, also after that site is drained', async () => {
  const routes = [{ from: 'public', to: 'pbx', via: 'trunk', match: { methods: ['INVITE', 'REGISTER'] } }];
  const run = await SiteWorld.start({ settings: { routes, targets: [{ name: 'pbx', addresses: [PBX] }] } });
  const { people } = run.calls;
  people.phones.register('alice', addressOf('A', PHONES));
  await run.run(1_000);
  const wishes = { ...alongPath(people.pbx.paths.get('alice') ?? ''), to: addressOf('C', PBX) };
  const callPhone = async (): Promise<string | undefined> => {
    const ends = people.call({ ...wishes, ringMs: 0, status: 200, isQuiet: true }, people.pbx);
    await run.run(2_000);
    const invite = run.requestsTo(ends, 0).find(({ endpoint }) => endpoint === PHONES);
    return ends.caller && podAt(invite?.pod ?? '');
  };
  expect(await callPhone()).toBe('A');
  await drainFra(run);
  expect(await callPhone()).toBe('A');
});

describe('through a gateway in a drained site', () => {
  it('a private caller keeps its calls and begins new ones, also when the gateway dies', async () => {
    const routes = [{ from: 'trunk', to: 'pbx', via: 'public' }];
    const run = await SiteWorld.start({ pbx: 'public', settings: { routes } });
    const { people, sip, world } = run.calls;
    const office = people.addPbx(sip.surroundings(PBX_OF_FRA));
    sip.connect(PBX_OF_FRA, office, 'fra');
    const call = async (): Promise<CallEnds> => {
      const ends = people.call({ to: addressOf('A', PBX), ringMs: 0, status: 200, isQuiet: true }, office);
      await run.run(1_000);
      return ends;
    };
    const calls = [await call()];
    await drainFra(run);
    calls.push(await call());
    const expectUsable = async (): Promise<void> => {
      for (const ends of calls) {
        const statuses: number[] = [];
        for (const end of [ends.caller, ends.callee])
          end?.send('INFO', [], (status) => statuses.push(status));
        await run.run(1_000);
        expect(statuses).toEqual([200, 200]);
        expect(run.podsOf(ends).map((pod) => SITE_OF[pod ?? ''])).toEqual(['fra', 'ams', 'ams']);
      }
    };
    await expectUsable();
    world.node('A').crash();
    await run.run(3_000);
    await expectUsable();
    for (const { callee } of calls) callee?.hangUp();
    expect(describeViolations({ violations: await run.finish() })).toEqual([]);
  });

  it('a subscription at a private server goes on, also when the gateway dies', async () => {
    const routes = [{ from: 'public', to: 'pbx', via: 'trunk', match: { methods: ['SUBSCRIBE'] } }];
    const run = await SiteWorld.start({ settings: { routes } });
    const { sip, world } = run.calls;
    const [phone, server] = [new SubscriptionEnd(sip, PHONES), new SubscriptionEnd(sip, PBX_OF_FRA)];
    const podOf = ({ target }: SubscriptionEnd): string => podAt(addressIn(target));
    const expectUsable = async (): Promise<void> => {
      expect([phone, server].map((end) => SITE_OF[podOf(end)])).toEqual(['ams', 'fra']);
      [phone.received, server.received] = [[], []];
      phone.request('SUBSCRIBE');
      await run.run(1_000);
      expect([phone.received, server.received]).toEqual([
        [200, 'NOTIFY'],
        ['SUBSCRIBE', 200],
      ]);
    };
    phone.target = `sip:lamp@${addressOf('A', PHONES)}`;
    phone.request('SUBSCRIBE');
    await run.run(1_000);
    await drainFra(run);
    await expectUsable();
    const gateway = podOf(server);
    world.node(gateway).crash();
    await run.run(3_000);
    expect(podOf(server)).not.toBe(gateway);
    await expectUsable();
    expect(sip.strays).toEqual([]);
  });
});

it('a dead site that is removed from the cluster has no outage any more, and its calls are not left alone', async () => {
  const run = await SiteWorld.start();
  const call = await run.call('A');
  run.kill('fra');
  call.caller?.hangUp();
  await run.run(9_000);
  const survivors = ['C', 'D', 'E'].map((name) => run.calls.proxy(name).pod);
  const outages = (): boolean[] => survivors.map((pod) => pod.siteReach.hasOutage);
  expect(outages()).toEqual([true, true, true]);
  // What is left of the lists of the sites when a roster has no voter of fra.
  const pods = { C: 'ams', D: 'ams', E: 'par' };
  const shards = { C1: 'ams', C2: 'ams', D1: 'ams', D2: 'ams', E1: 'par', E2: 'par' };
  for (const { live } of survivors) live.replace({ ...live.current, siteMap: { pods, shards } });
  await run.run(30_000);
  expect(outages()).toEqual([false, false, false]);
  expect([run.calls.actors(call), run.calls.cdrs.length, run.calls.sip.strays]).toEqual([[], 1, []]);
});
