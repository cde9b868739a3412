import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import type { PhoneCall } from '../../workbench/phones/phone-call.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { startRelays, useRelays } from '../../workbench/static/media-relay.ts';
import { until } from '../../workbench/until.ts';
import { REALM, sippLogsIn, startPbx } from './account-clients.ts';
import { Baresip, isBaresipThere } from './baresip.ts';
import { Fleet } from './fleet.ts';
import { kamailioThere, PASSWORD } from './kamailio.ts';
import { relaysThere } from './media-relay.ts';
import { testNetwork } from './network.ts';
import { PhoneRegistration } from './phone-registration.ts';
import { specOfRecipe } from '../recipe-files.ts';
import { Sipp, sippThere } from './sipp.ts';
import { findChromium, WebPage } from './web-page.ts';
import { untilReplicated } from './replication.ts';

const TIMEOUT_MS = 120_000;
const WITHIN_MS = 30_000;
const WEB_PORT = 8080;
const NAMES = ['office', 'agent', 'page', 'sipp'];
/** The recipe leads this number to the office. */
const NUMBER = '+49301234';

const chromium =
  relaysThere() && kamailioThere() && isBaresipThere() && sippThere() ? findChromium() : undefined;

function tableOf(names: readonly string[]): string {
  return ['username,password', ...names.map((name) => `${name},${PASSWORD}`)].join('\n');
}

/** Until then, the pod may not have read the answer, and a call that rings over a WebSocket ends with its pod. */
function isAcknowledged(call: PhoneCall | undefined): boolean {
  return call?.ledger.entries.some(({ text }) => text.startsWith('ACK ')) === true;
}

(chromium ? describe : describe.skip)('accounts of real clients', () => {
  const directory = mkdtempSync(join(tmpdir(), 'rehome-accounts-'));
  const file = join(directory, 'accounts.csv');
  const closing: (() => unknown)[] = [() => rmSync(directory, { recursive: true })];
  let network: number;
  let fleet: Fleet;
  let baresip: Baresip;
  let page: WebPage;
  let desk: Phone;

  /** The routes and targets of the recipe, with a listener for browsers and a route to any account. */
  function configure(config, relays: ReturnType<typeof startRelays>): void {
    const [outside, inside] = config['listeners'];
    const { routes, targets } = specOfRecipe('accounts');
    const accounts = { file, realm: REALM };
    const customers = { ...outside, name: 'customers', sources: undefined, trusted: false, accounts };
    const web = {
      ...customers,
      name: 'web',
      transports: ['WS'],
      port: WEB_PORT,
      endpoints: { media: 'WebRTC' },
    };
    config['listeners'] = [customers, { ...inside, name: 'outside' }, web];
    config['targets'] = [
      { ...config['targets'][0], name: 'trunk' },
      ...targets.slice(1),
      { name: 'dialled', account: '*' },
    ];
    config['routes'] = [
      { from: 'web', to: 'trunk', via: 'outside' },
      { from: 'outside', match: { requestUri: 'page' }, to: 'dialled', via: 'web' },
    ];
    // An account may have registered at the listener for browsers, so each route to one needs the relays.
    config['routes'].push(routes[1], { from: 'outside', to: 'dialled', via: 'customers' });
    useRelays(config, relays);
    config['routes'].push(routes[0]);
  }

  async function registered(): Promise<string[]> {
    const lists = fleet.pods
      .filter(({ running }) => running)
      .map(async ({ place }) => {
        const { bindings } = await (await fetch(`http://${hostPort(place.http)}/debug/registrations`)).json();
        return bindings.map(({ account }: { account: string }) => account);
      });
    return [...new Set((await Promise.all(lists)).flat())].sort();
  }

  beforeAll(async () => {
    network = await testNetwork();
    writeFileSync(file, tableOf(NAMES));
    const relays = startRelays(network);
    closing.push(...relays.map((relay) => () => relay.kill()));
    fleet = await Fleet.start({ network, configure: (config) => configure(config, relays) });
    closing.push(() => fleet.stop());
    const pods = fleet.pods.map(({ place }) => place.public);
    desk = await Phone.open(at(network, 3, 5060));
    const pbx = startPbx(at(network, 4, 5060), desk.local, pods, directory);
    const account = `<sip:agent@${hostPort(pods[0])}>;auth_pass=${PASSWORD};regint=600;answermode=auto`;
    baresip = await Baresip.start(at(network, 5, 5060), { account });
    closing.push(
      () => desk.close(),
      () => pbx.stop(),
      () => baresip.stop(),
    );
    page = await WebPage.open(chromium ?? '');
    closing.push(() => page.close());
    await page.logIn(
      pods.map(({ address }) => `ws://${address}:${WEB_PORT}`),
      `sip:page@${REALM}`,
      PASSWORD,
    );
    const code = await sippLogsIn('register', at(network, 6, 5060), pods[0], directory);
    if (code !== 0) throw new Error(`SIPp has not registered: exit code ${code}`);
    await until(
      async () => (await registered()).length === NAMES.length,
      WITHIN_MS,
      'all accounts to register',
    );
  }, TIMEOUT_MS);

  afterAll(async () => {
    for (const close of closing.reverse()) await close();
  }, TIMEOUT_MS);

  /** Each client calls and is called through a pod. Returns the carrier's ends of the calls that go on. */
  async function callEach(index: number, when: string): Promise<PhoneCall[]> {
    const { place } = fleet.pod(index);
    const carrier = fleet.callees;
    const sippAt = at(network, 6, 5060);
    expect(await sippLogsIn('call', sippAt, place.public, directory)).toBe(0);
    // It counts each probe of its flow as a call.
    const sipp = new Sipp({ side: 'callee', steps: 'uas', local: sippAt, calls: 100 });
    await sipp.listening();
    const toSipp = carrier.place(place.internal, 'sipp');
    expect([await toSipp.established, (await toSipp.bye()).status]).toEqual([200, 200]);
    sipp.stop();
    await sipp.result;

    const incoming = [NUMBER, 'agent', 'page'].map((name) => carrier.place(place.internal, name));
    expect(await Promise.all(incoming.map(({ established }) => established))).toEqual([200, 200, 200]);
    desk.place(at(network, 4, 5060), `office-${when}`);
    await baresip.command('dial', `sip:agent-${when}@${hostPort(place.public)}`);
    await page.dial(`sip:page-${when}@${REALM}`);
    const outgoing = (): PhoneCall[] => NAMES.slice(0, 3).map((name) => carrier.named(`${name}-${when}`));
    for (const [position, name] of NAMES.slice(0, 3).entries())
      await until(() => isAcknowledged(outgoing()[position]), WITHIN_MS, `the call of ${name}`);
    return [...incoming, ...outgoing()];
  }

  test(
    'each calls and is called, before and after the pod at which it has registered is killed',
    async () => {
      const before = await callEach(0, 'before');
      expect(desk.named(NUMBER)?.state).toBe('answered');
      await untilReplicated(fleet.pods);
      await fleet.pod(0).kill();
      for (const call of before)
        await until(
          () => !call.farContact.startsWith(hostPort(fleet.pod(0).place.internal)),
          WITHIN_MS,
          `${call.name} to leave the pod`,
        );
      expect(await Promise.all(before.map(async (call) => (await call.bye()).status))).toEqual(
        before.map(() => 200),
      );
      const after = await callEach(1, 'after');
      expect(await Promise.all(after.map(async (call) => (await call.bye()).status))).toEqual(
        after.map(() => 200),
      );
      const texts = [...before, ...after].flatMap(({ ledger }) => ledger.entries.map(({ text }) => text));
      expect(texts.filter((text) => /Authorization/i.test(text))).toEqual([]);
    },
    TIMEOUT_MS,
  );

  test(
    'a new row can log in without a restart, and a faulty table leaves it so',
    async () => {
      const registration = new PhoneRegistration(fleet.callers, {
        user: 'new',
        domain: REALM,
        password: PASSWORD,
      });
      const pod = fleet.pod(1);
      const logged = (): string => readFileSync(pod.files.log, 'utf8');
      const logIn = async (): Promise<boolean> =>
        (await registration.register(pod.place.public)).status === 200;
      writeFileSync(file, tableOf([...NAMES, 'new']));
      await until(() => logged().includes('"accounts":5'), WITHIN_MS, 'the new table');
      expect(await logIn()).toBe(true);
      writeFileSync(file, tableOf([...NAMES, 'new', 'new']));
      const isShown = async (): Promise<boolean> =>
        JSON.stringify((await pod.status())?.problems).includes('accounts.csv:7');
      await until(isShown, WITHIN_MS, 'the problem');
      expect(await logIn()).toBe(true);
      expect(logged()).not.toContain(PASSWORD);
    },
    TIMEOUT_MS,
  );
});
