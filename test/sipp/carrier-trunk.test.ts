import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { openTls } from '../../workbench/phones/phone-socket.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { until } from '../../workbench/until.ts';
import { pemIn, TestAuthority } from '../test-authority.ts';
import { Carrier } from './carrier.ts';
import { ENDS, Fleet, hangUp, holdAndResume } from './fleet.ts';
import { testNetwork } from './network.ts';
import { carrierOfRecipe } from '../recipe-files.ts';
import { untilReplicated } from './replication.ts';

const TIMEOUT_MS = 180_000;
const REGISTERED_WITHIN_MS = 60_000;
const ACCOUNT = { user: '4930123', password: 'of the trunk', realm: 'carrier.example' };

/** The settings of the listener towards the carrier, given a directory with a certificate. */
type ListenerForm = (certificates: string) => object;

const withCertificate: ListenerForm = (directory) => ({
  transports: ['TLS'],
  tls: { directories: [directory] },
});
const FORMS: [string, ListenerForm][] = [
  ['TLS and a certificate', withCertificate],
  ['TLS and no certificate', () => ({ transports: ['TLS'] })],
  ['only UDP', () => ({ transports: ['UDP'] })],
];

let fleet: Fleet | undefined;
let authority: TestAuthority | undefined;

afterEach(async () => {
  await fleet?.stop();
  authority?.remove();
});

/** Pods with a trunk over TLS to a carrier that has a name, and that sends its calls to whoever has registered. */
async function startTrunk(carrier: Carrier, listener: ListenerForm = withCertificate): Promise<Fleet> {
  const network = await testNetwork();
  const port = 20_000 + network;
  authority = new TestAuthority();
  const { certificate, directory: caDirectory } = authority;
  const names = Array.from({ length: 60 }, (_, host) => `IP:127.0.${String(network)}.${String(host)}`);
  const certificates = authority.issue('all', [...names, 'DNS:localhost'].join());
  const openSocket = carrier.behindFirewall(openTls({ ...pemIn(certificates), ca: certificate }));
  return Fleet.start({
    network,
    caller: { address: '127.0.0.1', port, openSocket, outsideRule: carrier.rule },
    configure: (config) => {
      const directory = join(String(config['dataDir']), 'carrier');
      mkdirSync(directory);
      writeFileSync(join(directory, 'username'), ACCOUNT.user);
      writeFileSync(join(directory, 'password'), ACCOUNT.password);
      const [outside, inside] = config['listeners'] as object[];
      config['listeners'] = [
        { ...outside, ...listener(certificates) },
        { ...inside, dialing: { country: 'DE' } },
      ];
      const target = {
        ...carrierOfRecipe(),
        addresses: [`localhost:${String(port)};transport=tls`],
        credentials: { directory },
        tls: { caDirectory },
      };
      config['targets'] = [...(config['targets'] as object[]), target];
      const route = { from: 'internal', to: 'carrier', via: 'public' };
      config['routes'] = [...(config['routes'] as object[]), route];
    },
  });
}

/** Waits until the carrier has a single Contact, that of one of these pods. */
async function registered(carrier: Carrier, pods: readonly StaticPod[]): Promise<StaticPod> {
  const found = (): StaticPod | undefined => {
    const [contact, ...others] = carrier.contacts;
    const uriOf = (pod: StaticPod): string => `sip:4930123@${hostPort(pod.place.public)};transport=tls`;
    return others.length > 0 ? undefined : pods.find((pod) => contact === uriOf(pod));
  };
  await until(() => found() !== undefined, REGISTERED_WITHIN_MS, 'a registration of a single pod');
  const pod = found();
  if (!pod) throw new Error('the registration has changed');
  return pod;
}

test.each(FORMS)(
  'through a listener with %s, one pod registers at the carrier, and after its death another one that takes the calls of both directions',
  async (_what, listener) => {
    const carrier = new Carrier(ACCOUNT);
    const running = await startTrunk(carrier, listener);
    fleet = running;
    const first = await registered(carrier, running.pods);
    const calls = await running.hold(2, first);
    const outgoing = running.callees.place(first.place.internal, '4930987654');
    expect(await outgoing.established).toBe(200);
    const contactAtPbx = outgoing.farContact;
    await untilReplicated(running.pods);
    await first.kill();
    const next = await registered(
      carrier,
      running.pods.filter((pod) => pod !== first),
    );
    // The carrier follows the registration, and the PBX the owner of the call.
    for (const call of calls) {
      await until(
        () => running.podShown(call, 'caller') === next,
        REGISTERED_WITHIN_MS,
        'the carrier to follow',
      );
      for (const end of ENDS) await running.rehomed(call, end);
    }
    await until(() => outgoing.farContact !== contactAtPbx, REGISTERED_WITHIN_MS, 'a re-INVITE to the PBX');
    for (const each of calls) for (const end of ENDS) await holdAndResume(each, end);
    expect((await outgoing.bye()).status).toBe(200);
    const [call] = await running.hold(1, next);
    for (const each of [...calls, ...(call ? [call] : [])]) await hangUp(each, 'caller');
    expect(carrier.refused).toBeGreaterThan(0);
  },
  TIMEOUT_MS,
);

test(
  'when a firewall has forgotten the connection to the carrier, the next call succeeds, and the pod registers again for those of the carrier',
  async () => {
    const carrier = new Carrier(ACCOUNT);
    const running = await startTrunk(carrier);
    fleet = running;
    const pod = await registered(carrier, running.pods);
    const { accepted } = carrier;
    carrier.forgetConnections();
    const call = running.callees.place(pod.place.internal, '4930987654');
    expect(await call.established).toBe(200);
    await until(() => carrier.accepted > accepted, REGISTERED_WITHIN_MS, 'another registration');
    expect(await registered(carrier, running.pods)).toBe(pod);
    expect((await call.bye()).status).toBe(200);
    const [incoming] = await running.hold(1, pod);
    if (incoming) await hangUp(incoming, 'callee');
    expect(incoming).toBeDefined();
  },
  TIMEOUT_MS,
);
