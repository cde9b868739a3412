import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { runCordon, runUncordon } from '../../src/cli/cordon/command.ts';
import { runDrill } from '../../src/cli/drill/command.ts';
import { runStatus } from '../../src/cli/status/command.ts';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import type { PhoneCall } from '../../workbench/phones/phone-call.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { StaticCluster } from '../../workbench/static/static-cluster.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { until } from '../../workbench/until.ts';
import { IS_NIGHTLY } from '../nightly.ts';
import { commandAt } from './console.ts';
import { Kamailio, kamailioThere, PASSWORD } from './kamailio.ts';
import { testNetwork } from './network.ts';
import { Releases } from './releases.ts';
import { untilReplicated } from './replication.ts';
import { strictRegistrarConfig } from './strict-registrar.ts';

const TIMEOUT_MS = 180_000;
const WITHIN_MS = 60_000;

const runs = kamailioThere() ? describe : describe.skip;

runs.each([['udp', 'current'], ['tcp', 'current'], ...(IS_NIGHTLY ? [['udp', 'released']] : [])])(
  'a Kamailio that allows one binding, and takes requests only over the registered flow, over %s, from pods that begin as %s,',
  (transport, version) => {
    let releases: Releases | undefined;
    let kamailio: Kamailio;
    let cluster: StaticCluster;
    let edge;
    let pstn: Phone;
    let pbx: Phone;
    /** The end of each call at the PBX, and that at the carrier. */
    const calls: { inside: PhoneCall; outside: PhoneCall }[] = [];

    beforeAll(async () => {
      const network = await testNetwork();
      edge = at(network, 3, 5060);
      pstn = await Phone.open(at(network, 1, 5060));
      pbx = await Phone.open(at(network, 2, 5060));
      kamailio = new Kamailio(edge, strictRegistrarConfig(edge, pstn.local, version === 'released'));
      if (version === 'released') releases = new Releases();
      cluster = await StaticCluster.start({
        program: releases?.install('released'),
        callees: [hostPort(pbx.local)],
        network,
        configure: (config) => {
          const directory = join(String(config['dataDir']), 'carrier');
          mkdirSync(directory);
          writeFileSync(join(directory, 'username'), 'office');
          writeFileSync(join(directory, 'password'), PASSWORD);
          config['rebalance'] = {};
          config['drain'] = { relayWait: '1s' };
          config['targets'].push({
            name: 'carrier',
            addresses: [`${hostPort(edge)};transport=${transport}`],
            credentials: { directory },
            register: { address: 'office@carrier.example', via: 'public' },
          });
          config['routes'].push({ from: 'internal', to: 'carrier', via: 'public' });
        },
      });
    }, TIMEOUT_MS);

    afterAll(async () => {
      await cluster.stop();
      await Promise.all([kamailio.stop(), pstn.close(), pbx.close()]);
      releases?.remove();
    });

    const running = () => cluster.pods.filter((pod) => pod.running);
    const command = (...line) => commandAt(running()[0].url, line);

    /** Waits until exactly one pod is registered, and it is not `former`. */
    async function holder(former?: StaticPod): Promise<StaticPod> {
      let found = [];
      const isOne = async () => {
        const statuses = await Promise.all(running().map((pod) => pod.status()));
        found = running().filter((_pod, index) => statuses[index]?.targetRegistrations?.[0].registered);
        return found.length === 1 && found[0] !== former;
      };
      await until(isOne, WITHIN_MS, 'a registration');
      return found[0];
    }

    async function connect(caller: PhoneCall, receiver: Phone): Promise<PhoneCall> {
      const before = receiver.calls.length;
      expect(await caller.established).toBe(200);
      await until(() => receiver.calls[before]?.state === 'answered', WITHIN_MS, 'the ACK');
      return receiver.calls[before];
    }

    /** An outbound call through each of these pods, and an inbound call. */
    async function callThrough(pods: readonly StaticPod[]): Promise<void> {
      for (const pod of pods) {
        const inside = pbx.place(pod.place.internal, `out-${calls.length}`);
        calls.push({ inside, outside: await connect(inside, pstn) });
      }
      const outside = pstn.place(edge, `in-${calls.length}`);
      calls.push({ inside: await connect(outside, pbx), outside });
      await untilReplicated(running());
    }

    /** The carrier sends all calls to the registered pod, and each end gets a digit through. */
    async function expectCallsAt(pod: StaticPod): Promise<void> {
      const haveFollowed = () =>
        calls.every(({ outside }) => outside.farContact === hostPort(pod.place.public));
      await until(haveFollowed, WITHIN_MS, `all calls to follow to ${pod.name}`);
      const isLiving = ({ inside }) =>
        running().some(({ place }) => inside.farContact === hostPort(place.internal));
      await until(() => calls.every(isLiving), WITHIN_MS, 'the PBX to follow');
      const results = await Promise.all(calls.flatMap(Object.values).map((end) => end.request('INFO')));
      expect(results.map(({ status }) => status)).toEqual(results.map(() => 200));
    }

    if (version === 'released')
      test(
        'keeps its calls while the pods are upgraded one by one',
        async () => {
          for (const pod of cluster.pods) {
            await callThrough([await holder()]);
            const ended = pod.ended();
            pod.signal('SIGTERM');
            await ended;
            releases.install('current');
            pod.start();
            await cluster.ready();
          }
          await expectCallsAt(await holder());
          const byes = await Promise.all(calls.splice(0).map(({ inside }) => inside.bye()));
          expect(byes.map(({ status }) => status)).toEqual(Array(6).fill(200));
        },
        2 * TIMEOUT_MS,
      );

    test(
      'gets the first call of each pod, and the status finds no fault',
      async () => {
        const first = await holder();
        await callThrough(cluster.pods);
        await expectCallsAt(first);
        expect(kamailio.log).not.toContain('refused');
        const isSound = async () => (await command('status', runStatus, '--check')).code === 0;
        await until(isSound, WITHIN_MS, 'a sound status');
      },
      TIMEOUT_MS,
    );

    test(
      'keeps its calls when the registered pod is cordoned, and refuses no request',
      async () => {
        const former = await holder();
        expect(await command('cordon', runCordon, former.name)).toMatchObject({ code: 0 });
        await expectCallsAt(await holder(former));
        await command('uncordon', runUncordon, former.name);
        await cluster.ready();
        await callThrough(cluster.pods);
        expect(kamailio.log).not.toContain('refused');
      },
      TIMEOUT_MS,
    );

    test(
      'keeps its calls when the registered pod is killed, and gets the first call of that pod after its start',
      async () => {
        const former = await holder();
        await former.kill();
        await expectCallsAt(await holder(former));
        await callThrough(running());
        expect(await holder()).not.toBe(former);
        former.start();
        await cluster.ready();
        await callThrough([former]);
      },
      TIMEOUT_MS,
    );

    test(
      'connects a callee once who picks up while the registered pod is frozen',
      async () => {
        const former = await holder();
        // A pod that has just started has no shard, and might pass the call on to the registered pod.
        const others = running().filter((pod) => pod !== former);
        const statuses = await Promise.all(others.map((pod) => pod.status()));
        const owner = others.find((_, index) => statuses[index].shards.some(({ acting }) => acting));
        const before = pstn.calls.length;
        pstn.rule = ({ method, toTag }) =>
          method === 'INVITE' && toTag === ''
            ? { status: 200, provisional: [{ status: 180 }], delayMs: 2_000 }
            : undefined;
        const inside = pbx.place(owner.place.internal, 'rings');
        await until(() => inside.ledger.entries.some(({ status }) => status === 180), WITHIN_MS, 'the 180');
        former.signal('SIGSTOP');
        const outside = pstn.calls[before];
        expect(await inside.established).toBe(200);
        pstn.rule = undefined;
        await former.kill();
        calls.push({ inside, outside });
        await expectCallsAt(await holder(former));
        expect(pstn.calls.length).toBe(before + 1);
        former.start();
        await cluster.ready();
      },
      TIMEOUT_MS,
    );

    test(
      'keeps its calls when the registered pod is restarted',
      async () => {
        const former = await holder();
        former.signal('SIGTERM');
        expect(await former.ended()).toBe(0);
        former.start();
        await cluster.ready();
        await expectCallsAt(await holder());
        await callThrough([former]);
      },
      TIMEOUT_MS,
    );

    test(
      'passes a drill, which moves the registration with the call, and ends all calls',
      async () => {
        const hasShards = async (pod) => (await pod.status()).shards.some(({ acting }) => acting);
        for (const pod of cluster.pods) await until(() => hasShards(pod), 2 * WITHIN_MS, 'a rebalance');
        const { stdout } = await command(
          'drill',
          runDrill,
          '--call-id',
          calls[0].inside.identity.callId,
          '-o',
          'json',
        );
        const { failures, leftAt, steps } = JSON.parse(stdout);
        const registers = steps.filter(({ step }) => step === 'register').map(({ callee }) => callee.seen);
        expect([failures, registers.slice(0, 2), (await holder()).name]).toEqual([
          [],
          ['accepted', 'accepted'],
          leftAt,
        ]);
        await expectCallsAt(await holder());
        for (const [index, call] of calls.entries())
          expect((await call[index % 2 === 0 ? 'inside' : 'outside'].bye()).status).toBe(200);
        await until(
          () => calls.flatMap(Object.values).every(({ state }) => state === 'ended'),
          WITHIN_MS,
          'all BYEs',
        );
      },
      TIMEOUT_MS,
    );
  },
);
