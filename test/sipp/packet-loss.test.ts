import { afterAll, describe, expect, test } from '@jest/globals';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { startRelays, useRelays } from '../../workbench/static/media-relay.ts';
import { pause, until } from '../../workbench/until.ts';
import { Fleet } from './fleet.ts';
import { relaysThere } from './media-relay.ts';
import { testNetwork } from './network.ts';
import { ScriptedParty } from './scripted-party.ts';
import { StrictAudio } from './strict-audio.ts';

const WITHIN_MS = 90_000;
const CALLS = [0, 1, 2];

(relaysThere() ? describe : describe.skip)(
  'calls whose carrier loses packets, and whose PBX suppresses silence',
  () => {
    const closing: (() => unknown)[] = [];
    const calls: { party: ScriptedParty; audios: StrictAudio[] }[] = [];
    let fleet: Fleet;

    afterAll(async () => {
      for (const close of closing.reverse()) await close();
    }, WITHIN_MS);

    async function rehome(...words: string[]): Promise<string> {
      const run = promisify(execFile)('bin/rehome', [...words, '--url', fleet.pod(0).url]);
      return (await run.catch((error) => error)).stdout;
    }

    async function open(network: number, host: number, port: number, fate: StrictAudio['fate']) {
      const place = at(network, host, port);
      const [party, audio] = [await ScriptedParty.open(place), await StrictAudio.open(place.address)];
      closing.push(party.close.bind(party), audio.close.bind(audio));
      Object.assign(audio, { fate, formats: new Map([['8', 'PCMA/8000']]) });
      party.onRequest = (request) => {
        if (request.method === 'INVITE') audio.remote = request.body;
        if (request.method !== 'ACK') party.respond(request, 200, { body: request.body && audio.describe() });
      };
      return { party, audio };
    }

    test(
      'raise a warning that names only the carrier, which has its loss in the status and the metrics',
      async () => {
        const network = await testNetwork();
        const relays = startRelays(network);
        closing.push(...relays.map((relay) => () => relay.kill()));
        const configure = (config: Record<string, object[]>): void => {
          const [outside, inside] = config['listeners'] as { name: string }[];
          const addressesOf = (host: number) =>
            CALLS.map((index) => hostPort(at(network, host, 5060 + index)));
          config['targets'] = [
            { name: 'carrier', addresses: addressesOf(41) },
            { name: 'pbx', addresses: addressesOf(42), balance: 'LeastCalls' },
          ];
          config['routes'] = [{ from: outside.name, to: 'pbx', via: inside.name }];
          useRelays(config, relays);
        };
        fleet = await Fleet.start({ network, configure });
        closing.push(() => fleet.stop());
        const callees = await Promise.all(
          CALLS.map((index) =>
            open(network, 42, 5060 + index, (slot) => (slot % 80 < 50 ? 'sent' : 'pause')),
          ),
        );
        for (const index of CALLS) {
          const { audio, party } = await open(network, 41, 5060 + index, (slot) =>
            slot % 4 === 0 ? 'lost' : 'sent',
          );
          party.call(fleet.pod(0).place.public, { body: audio.describe() });
          const success = await party.next(200);
          audio.remote = success.body;
          party.send('ACK', {}, success.cseq);
          calls.push({ party, audios: [audio, callees[index].audio] });
        }
        const problems = async () =>
          (await fleet.pod(0).status()).problems.filter(({ kind }) => kind === 'PacketsLost');
        await until(
          () => pause(500).then(async () => (await problems()).length > 0),
          WITHIN_MS,
          'the problem',
        );
        expect(await problems()).toMatchObject([{ subject: 'target carrier', severity: 'warning' }]);
        expect(await rehome('status')).toMatch(/ LOSS\b[^]*^carrier .* [23]\d %$/m);
        expect(await (await fetch(`${fleet.pod(0).url}/metrics`)).text()).toMatch(
          /^rehome_target_sampled_packets_total\{target="carrier",result="lost"\} [1-9]/m,
        );
      },
      2 * WITHIN_MS,
    );

    test(
      'leave a relay that is cordoned',
      async () => {
        const audios = calls.flatMap((call) => call.audios);
        const [, host] = /^c=IN IP4 (\S+)/m.exec(audios[0].remote);
        expect(await rehome('cordon', `${host}:2223`)).toBe(`server/${host}:2223 cordoned\n`);
        await until(
          () => audios.every(({ remote }) => !remote.includes(`c=IN IP4 ${host}\r`)),
          WITHIN_MS,
          'the moves',
        );
        expect(await rehome('status', '-o', 'wide')).toMatch(new RegExp(`${host}:2223 +up, cordoned`));
        expect(await rehome('uncordon', `${host}:2223`)).toBe(`server/${host}:2223 uncordoned\n`);
      },
      2 * WITHIN_MS,
    );

    test(
      'end with CDRs that suspect the carrier, and have no MOS',
      async () => {
        for (const { party } of calls) await party.ask('BYE');
        const cdrs = async () => (await (await fetch(`${fleet.pod(0).url}/debug/cdrs`)).json()).cdrs;
        const areThere = async () =>
          (await cdrs()).filter(({ callerPackets }) => callerPackets > 0).length === CALLS.length;
        await until(areThere, WITHIN_MS, 'the CDRs');
        for (const { diagnosis, mos, suspect } of await cdrs())
          expect([diagnosis, suspect, mos]).toEqual(['poor_audio', 'caller', undefined]);
      },
      2 * WITHIN_MS,
    );
  },
);
