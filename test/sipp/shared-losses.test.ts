import { afterEach, describe, expect, test } from '@jest/globals';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  constants,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { at } from '../../workbench/free-network.ts';
import { openTls } from '../../workbench/phones/phone-socket.ts';
import { startRelays, useRelays } from '../../workbench/static/media-relay.ts';
import { until } from '../../workbench/until.ts';
import { DnsServer } from '../dns-server.ts';
import { HepCollector } from '../hep-collector.ts';
import { nightlyTest } from '../nightly.ts';
import { pemIn, TestAuthority } from '../test-authority.ts';
import { Fleet, hangUp, holdAndResume, type End, type FleetOptions, type HeldCall } from './fleet.ts';
import { relaysThere } from './media-relay.ts';
import { testNetwork } from './network.ts';
import { PATIENT } from './patient-phones.ts';
import { STEPPING_CLOCK } from './wrong-clock.ts';

const TIMEOUT_MS = 240_000;
const WITHIN_MS = 60_000;
const OWN_MOUNTS = ['unshare', '--map-root-user', '--mount'];
const canMount = spawnSync(OWN_MOUNTS[0], [...OWN_MOUNTS.slice(1), 'true']).status === 0;
if (!canMount) process.stderr.write('SKIPPED: the loss of DNS and of the disk needs user namespaces\n');

const stops: (() => unknown)[] = [];
let fleet: Fleet;
let live: HeldCall[];

afterEach(async () => {
  for (const stop of stops.splice(0).reverse()) await stop();
});

/** Starts three pods with default settings, and a call through each of them. */
async function start({ configure, ...options }: FleetOptions = {}): Promise<void> {
  fleet = await Fleet.start({
    ...options,
    caller: { timing: PATIENT, ...options.caller },
    callee: { timing: PATIENT, ...options.callee },
    configure: (config, place) => {
      delete config.sip;
      delete config.rebalance;
      configure?.(config, place);
    },
  });
  stops.push(() => fleet.stop());
  live = await newCalls();
}

async function newCalls(): Promise<HeldCall[]> {
  return Promise.all(fleet.pods.map((pod) => fleet.answered(fleet.ring(pod), pod)));
}

/** Throws unless new calls connect through each pod, and these and the live calls can be held and ended. */
async function callsGoOn(hangingUp: End = 'callee'): Promise<void> {
  for (const call of [...live, ...(await newCalls())]) {
    await holdAndResume(call, 'caller');
    await hangUp(call, hangingUp);
  }
}

/** Waits until each pod lists problems of this kind with all these texts. Returns what the pods list that never do. */
async function podsWithout(kind: string, ...texts: string[]): Promise<string[]> {
  let lists: string[] = [];
  const isListed = async (): Promise<boolean> => {
    const statuses = await Promise.all(fleet.pods.map((pod) => pod.status()));
    lists = statuses
      .map(
        (status) =>
          status?.problems?.map((each) => (each.kind === kind ? each.what : each.kind)).join() ?? '',
      )
      .filter((list) => !texts.every((text) => list.includes(text)));
    return lists.length === 0;
  };
  await until(isListed, WITHIN_MS, kind).catch(() => undefined);
  return lists;
}

/** Goes before a pod's command, to run a line of the shell first. */
function after(line: string): string[] {
  return ['sh', '-ec', `${line}; exec "$@"`, 'sh'];
}

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'rehome-losses-'));
  stops.push(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** An HTTP service that takes one request on each connection, so that each needs its address anew. */
async function startService(address = '127.0.0.1', port = 0) {
  const paths = [];
  const server = createServer((request, response) => {
    paths.push(request.url);
    request.resume().on('end', () => response.setHeader('connection', 'close').end('{}'));
  }).listen(port, address);
  await once(server, 'listening');
  const stop = () => server.close().closeAllConnections();
  stops.push(stop);
  const count = (path) => paths.filter((each) => each === path).length;
  return { count, port: server.address().port, stop };
}

test(
  'with more connections than file descriptors, and with none left at all, calls over UDP go on',
  async () => {
    const network = await testNetwork();
    await start({ network, configure: (_, place) => (place.launcher = ['prlimit', '--nofile=300:300']) });
    for (const { place } of fleet.pods)
      for (let phone = 0; phone < 400; phone++) {
        const localAddress = at(network, 100 + (phone % 100), 0).address;
        const socket = connect({ host: place.public.address, port: place.public.port, localAddress });
        stops.push(() => socket.destroy());
        await once(socket, 'connect');
        socket.on('error', () => undefined);
      }
    expect(await podsWithout('TooFewDescriptors', 'its 300 file descriptors allow only 150')).toEqual([]);
    await callsGoOn();

    live = await newCalls();
    for (const { pid } of fleet.pods) execFileSync('prlimit', [`--pid=${pid}`, '--nofile=3:300']);
    expect(await podsWithout('TooFewDescriptors', 'has no file descriptor left')).toEqual([]);
    await callsGoOn();
  },
  TIMEOUT_MS,
);

nightlyTest(
  'without a hook that has onFailure Default, new calls take the target of their route',
  async () => {
    const hook = await startService();
    await start({
      configure: (config) =>
        (config.routes[0].hook = { url: `http://127.0.0.1:${hook.port}/`, onFailure: 'Default' }),
    });
    hook.stop();
    for (let round = 0; round < 5; round++) live.push(...(await newCalls()));
    expect(await podsWithout('ServiceFailing', 'ECONNREFUSED')).toEqual([]);
    await callsGoOn();
  },
  TIMEOUT_MS,
);

nightlyTest(
  'while nobody reads their output, the pods carry calls',
  async () => {
    const pipe = join(newFolder(), 'output');
    execFileSync('mkfifo', [pipe]);
    const own = openSync(pipe, constants.O_RDWR | constants.O_NONBLOCK);
    const reader = spawn('cat', [pipe], { stdio: 'ignore' });
    stops.push(closeSync.bind(undefined, own), () => reader.kill('SIGKILL'));
    await start({ configure: (_, place) => (place.launcher = after(`exec >${pipe}`)) });
    reader.kill('SIGSTOP');
    expect(() => {
      for (;;) writeSync(own, '\n');
    }).toThrow('EAGAIN');
    await callsGoOn();
    expect(await podsWithout('OutputFailing', 'the reader is too slow')).toEqual([]);
    live = await newCalls();
    await callsGoOn();
    reader.kill('SIGCONT');
    const isClean = async () => (await fleet.pod(0).status())?.problems.length === 0;
    await until(isClean, WITHIN_MS, 'the end of the problem');
  },
  TIMEOUT_MS,
);

nightlyTest(
  'a step of all clocks ends no call, and a clock that differs from the others is named',
  async () => {
    await start({ configure: (_, place) => (place.launcher = ['env', `NODE_OPTIONS=${STEPPING_CLOCK}`]) });
    for (const pod of [...fleet.pods, fleet.pod(0)]) {
      pod.signal('SIGURG');
      live.push(...(await newCalls()));
    }
    expect(await podsWithout('ClockWrong', 'the clock of edge-0 is 86400 s ahead')).toEqual([]);
    await callsGoOn();
  },
  TIMEOUT_MS,
);

nightlyTest(
  'when the certificate of the pods expires and their authority is gone, calls go on over the open connections',
  async () => {
    const authority = new TestAuthority();
    stops.push(() => authority.remove());
    const network = await testNetwork();
    const names = [1, 2, 11, 12, 13].map((host) => `IP:${at(network, host, 0).address}`).join();
    const openSocket = openTls({ ...pemIn(authority.issue('phones', names)), ca: authority.certificate });
    const tls = { directories: [authority.issue('pods', names)] };
    await start({
      network,
      caller: { openSocket },
      callee: { openSocket },
      configure: ({ listeners, targets: [callees] }) => {
        for (const listener of listeners) Object.assign(listener, { transports: ['TLS'], tls });
        callees.addresses = callees.addresses.map((each) => `${each};transport=tls`);
        callees.tls = { caDirectory: authority.directory };
      },
    });
    authority.issue('pods', names, [-1, 10 / 86_400]);
    rmSync(join(authority.directory, 'ca.crt'));
    expect(await podsWithout('FileUnusable', 'expired', 'ca.crt')).toEqual([]);
    // These callees would open a new connection for their BYE.
    await callsGoOn('caller');
  },
  TIMEOUT_MS,
);

(canMount ? describe : describe.skip)('pods with mounts of their own', () => {
  test(
    'without DNS, all that has a host name goes on, and a hook and a member are found at new addresses when DNS is back',
    async () => {
      const network = await testNetwork();
      const hosts = {
        caller: 1,
        pbx: 2,
        hook: 8,
        cdrs: 8,
        homer: 8,
        'edge-0': 11,
        'edge-1': 12,
        'edge-2': 13,
      };
      const addressOf = (host) => at(network, host, 0).address;
      const dns = await DnsServer.open(
        Object.fromEntries(
          Object.entries(hosts).map(([name, host]) => [`${name}.test A`, [addressOf(host)]]),
        ),
      );
      const service = await startService(addressOf(8));
      const collector = await HepCollector.start('UDP', { address: addressOf(8) });
      stops.push(dns.close.bind(dns), collector.stop.bind(collector));
      const file = join(newFolder(), 'resolv.conf');
      writeFileSync(file, `nameserver ${dns.address}\nsearch .\n`);
      await start({
        network,
        targets: ['pbx.test:5060'],
        configure: (config, place) => {
          place.launcher = [...OWN_MOUNTS, ...after(`mount --bind ${file} /etc/resolv.conf`)];
          config.mesh.bind = `${place.mesh.address}:${place.mesh.port}`;
          for (const member of config.roster.members) member.mesh = `${member.pod}.test:${place.mesh.port}`;
          config.listeners[0].sources = ['caller.test'];
          config.routes[0].hook = { url: `http://hook.test:${service.port}/hook` };
          config.cdr = { http: { url: `http://cdrs.test:${service.port}/cdrs` } };
          config.capture = { hep: { address: `homer.test:${collector.port}` } };
        },
      });

      dns.fault = 'silent';
      const names = ['caller', 'pbx', 'hook', 'cdrs', 'homer'].map((name) => `the name ${name}.test of`);
      expect(
        await podsWithout(
          'DnsFailing',
          ...names,
          'of a member of the cluster: the name servers do not answer',
        ),
      ).toEqual([]);
      const before = { questions: service.count('/hook'), packets: collector.packets.length };
      await callsGoOn();
      expect(service.count('/hook') - before.questions).toBe(3);
      expect(collector.packets.length).toBeGreaterThan(before.packets);
      await until(() => service.count('/cdrs') > 0, WITHIN_MS, 'CDRs');

      const moved = await startService(addressOf(9), service.port);
      dns.zone['hook.test A'] = [addressOf(9)];
      dns.fault = undefined;
      const isAsked = async () => (await newCalls()).length > 0 && moved.count('/hook') > 0;
      await until(isAsked, WITHIN_MS, 'the hook at its new address');

      const { files, place } = fleet.pod(2);
      await fleet.pod(2).kill();
      const config = JSON.parse(readFileSync(files.config, 'utf8'));
      config.mesh.bind = `${addressOf(14)}:${place.mesh.port}`;
      writeFileSync(files.config, JSON.stringify(config));
      dns.zone['edge-2.test A'] = [addressOf(14)];
      fleet.pod(2).start();
      await fleet.cluster.ready();
    },
    TIMEOUT_MS,
  );

  nightlyTest(
    'with all their disks full, the pods carry calls',
    async () => {
      const folders = [];
      await start({
        configure: ({ dataDir }, place) => {
          folders.push(dataDir);
          place.launcher = [...OWN_MOUNTS, ...after(`mount -t tmpfs -o size=8m none ${dataDir}`)];
        },
      });
      for (const [index, { pid }] of fleet.pods.entries()) {
        const filler = `/proc/${pid}/root${folders[index]}/filler`;
        expect(() => writeFileSync(filler, Buffer.alloc(9_000_000))).toThrow('ENOSPC');
      }
      expect(await podsWithout('DiskFailing', 'no room to save calls')).toEqual([]);
      await callsGoOn();
    },
    TIMEOUT_MS,
  );
});

(relaysThere() ? describe : describe.skip)('pods with rtpengine', () => {
  nightlyTest(
    'without any media relay, new calls get 503, and live calls stay up until one is back',
    async () => {
      const network = await testNetwork();
      const relays = startRelays(network, 'rtpengine');
      for (const relay of relays) stops.push(() => relay.kill());
      await start({ network, configure: (config) => useRelays(config, relays) });
      for (const relay of relays) await relay.kill();
      expect(await podsWithout('RelayDown', ...relays.map((relay) => relay.at.address))).toEqual([]);
      expect(await fleet.ring(fleet.pod(0)).established).toBe(503);
      await relays[0].restart();
      const isBack = async (pod) => (await fleet.ring(pod).established) === 200;
      for (const pod of fleet.pods) await until(() => isBack(pod), WITHIN_MS, 'a new call');
      await callsGoOn();
    },
    TIMEOUT_MS,
  );
});
