import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { isIPv6 } from 'node:net';
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { parseStreams } from '../../src/sip/index.ts';
import { at } from '../../workbench/free-network.ts';
import { MediaRelay } from '../../workbench/static/media-relay.ts';
import { pause, until } from '../../workbench/until.ts';
import { nightlyDescribe } from '../nightly.ts';
import { relaysThere, rtpengineVersion } from './media-relay.ts';
import { testNetwork } from './network.ts';
import { RelaySessions } from './relay-sessions.ts';
import { SrtpKey } from './srtp-key.ts';

const WITHIN_MS = 30_000;
const CONTROL_PORT = 2223;
const IPV4 = '127.0.0.1';
const IPV6 = '::1';
const RTP = Buffer.concat([Buffer.from([0x80, 8, 0, 1, 0, 0, 0, 1, 0, 0, 0, 1]), Buffer.alloc(160)]);
const RECEIVER_REPORT = Buffer.from([0x80, 201, 0, 1, 0, 0, 0, 1]);

type Interfaces = Readonly<Record<'internal' | 'external' | 'third', string>>;

/** The options for a relay with these interfaces, of which the first is the default, and for one with IPv4 and IPv6. */
const OPTIONS = {
  rtpengine: {
    named: (interfaces: Interfaces) =>
      Object.entries(interfaces).map((each) => `--interface=${each.join('/')}`),
    dual: (ipv4: string) => [`--interface=${ipv4}`, `--interface=${IPV6}`],
  },
  RTPProxy: {
    named: ({ external, internal, third }: Interfaces) => [
      '-l',
      `${internal}/${external}`,
      '-l',
      `third@${third}`,
    ],
    dual: (ipv4: string) => ['-l', ipv4, '-6', `/${IPV6}`],
  },
};

const sockets: Socket[] = [];

afterEach(() => {
  for (const socket of sockets.splice(0)) socket.close();
});

async function newSocket(address = IPV4): Promise<Socket> {
  const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4');
  sockets.push(socket);
  socket.bind(0, address);
  await once(socket, 'listening');
  return socket;
}

/** A description with a stream for each socket or port, and these lines in each stream. */
function sdpOf(streams: readonly (Socket | number)[], ...lines: string[]): string {
  const [first] = streams;
  const address = typeof first === 'object' ? first.address().address : IPV4;
  const field = `IN IP${isIPv6(address) ? 6 : 4} ${address}`;
  const ports = streams.map((each) => (typeof each === 'number' ? each : each.address().port));
  const media = ports.flatMap((port) => [`m=audio ${port} RTP/AVP 8`, ...lines]);
  return ['v=0', `o=- 1 1 ${field}`, 's=-', `c=${field}`, 't=0 0', ...media, ''].join('\r\n');
}

function destinationIn(sdp: string, index = 0): { address: string; port: number } {
  const { connection, port = 0 } = parseStreams(sdp).streams[index] ?? {};
  return { address: connection?.address ?? '', port };
}

/** Sends packets until one arrives. */
async function passes(from: Socket, by: { address: string; port: number }, to: Socket, packet = RTP) {
  let isHeard = false;
  to.once('message', () => (isHeard = true));
  const sendAgain = (): boolean => {
    if (!isHeard) from.send(packet, by.port, by.address);
    return isHeard;
  };
  await until(sendAgain, WITHIN_MS, 'a packet');
}

/** Caller and callee hear each other in a stream of the descriptions that they have got. */
async function talk(
  [caller, callee]: readonly [Socket, Socket],
  shown: readonly [string, string],
  index = 0,
) {
  await passes(caller, destinationIn(shown[0], index), callee);
  await passes(callee, destinationIn(shown[1], index), caller);
}

function addressesIn(shown: readonly string[]): string[] {
  return shown.map((sdp) => destinationIn(sdp).address);
}

for (const engine of ['rtpengine', 'RTPProxy'] as const) {
  (relaysThere(engine) ? describe : describe.skip)(engine, () => {
    let interfaces: Interfaces;
    let named: RelaySessions;
    let sessions: RelaySessions;

    function relayAt(address: string, options: readonly string[]): RelaySessions {
      return new RelaySessions(new MediaRelay({ address, port: CONTROL_PORT }, engine, options));
    }

    beforeAll(async () => {
      const network = await testNetwork();
      const [internal = '', external = '', third = ''] = [31, 32, 33].map(
        (host) => at(network, host, 0).address,
      );
      interfaces = { internal, external, third };
      named = relayAt(external, OPTIONS[engine].named(interfaces));
      sessions = relayAt(internal, OPTIONS[engine].dual(internal));
      await Promise.all([named.ready(), sessions.ready()]);
    });

    afterAll(() => Promise.all([named.close(), sessions.close()]));

    test('connects a caller to one new server after the other, at the port that it knows', async () => {
      const [caller, first] = [await newSocket(), await newSocket()];
      const call = sessions.newCall();
      const shown = await sessions.exchange(call, 0, sdpOf([caller]), sdpOf([first]));
      await talk([caller, first], shown);
      for (const next of [await newSocket(), await newSocket()]) {
        const descriptions = await sessions.replaceCallee(
          call,
          sdpOf([next]).replace('o=- 1 1', 'o=new 7 7'),
        );
        expect(descriptions).toMatchObject({ sdpReceived: shown[0], sdpSent: shown[1] });
        Object.assign(call.legs[1], descriptions);
        await talk([caller, next], shown);
      }
    });

    test('lets a caller hear only the new server while lost ones go on sending', async () => {
      const caller = await newSocket();
      const call = sessions.newCall();
      const sizes = new Set<number>();
      caller.on('message', ({ length }) => sizes.add(length));
      let server = await newSocket();
      let shown = await sessions.exchange(call, 0, sdpOf([caller]), sdpOf([server]));
      for (let count = 0; count < 2; count++) {
        const [lost, { address, port }] = [server, destinationIn(shown[1])];
        server = await newSocket();
        await sessions.shutOut(call);
        const descriptions = await sessions.replaceCallee(call, sdpOf([server]));
        expect(descriptions?.sdpReceived === shown[0]).toBe(engine === 'rtpengine');
        Object.assign(call.legs[1], descriptions);
        await talk([caller, server], [call.legs[1].sdpReceived, call.legs[1].sdpSent]);
        shown = await sessions.exchange(call, 1, sdpOf([server]), sdpOf([caller]));
        lost.send(RTP.subarray(0, 100), port, address);
        await talk([caller, server], shown);
      }
      expect([...sizes]).toEqual([RTP.length]);
      expect((await sessions.end(call))?.calleePackets).toBeGreaterThan(0);
      await until(async () => !(await sessions.isThere(call)), WITHIN_MS, 'the end of the session');
    });

    if (engine === 'rtpengine')
      test('keeps the SRTP keys and packet counts of both ends through offers after a replacement', async () => {
        const ends = [await newSocket(), await newSocket()] as const;
        const keys = [new SrtpKey(), new SrtpKey()];
        const secured = (end: Socket | number, key: SrtpKey) => sdpOf([end], key.line).replace('AVP', 'SAVP');
        const of = (leg: number): string => secured(ends[leg], keys[leg]);
        const call = sessions.newCall({ media: 'SRTP' }, { media: 'SRTP' });
        await sessions.exchange(call, 0, of(0), secured(4000, new SrtpKey()));
        await sessions.shutOut(call);
        Object.assign(call.legs[1], await sessions.replaceCallee(call, of(1)));
        const known = call.legs.map(({ sdpSent }) => SrtpKey.in(sdpSent));
        for (const offerer of [1, 0, 1] as const) {
          keys[offerer] = new SrtpKey();
          const shown = await sessions.exchange(call, offerer, of(offerer), of(1 - offerer));
          expect(shown.map((sdp) => SrtpKey.in(sdp).line)).toEqual(known.map(({ line }) => line));
          for (const [from, wraps] of [1, 0].entries()) {
            const arrival = once(ends[1 - from], 'message');
            await passes(
              ends[from],
              destinationIn(shown[from]),
              ends[1 - from],
              keys[from].signed(RTP, wraps),
            );
            const [packet] = (await arrival) as [Buffer];
            expect(known[1 - from].accepts(packet, 0)).toBe(true);
          }
        }
      });

    if (engine === 'rtpengine')
      test('counts the SRTP that a new session cannot decrypt, and goes on in the former session after a return', async () => {
        const ends = [await newSocket(), await newSocket()] as const;
        const key = new SrtpKey();
        const [offer, answer] = [sdpOf([ends[0]], key.line).replace('AVP', 'SAVP'), sdpOf([ends[1]])];
        const [former, next] = [sessions.newCall({ media: 'SRTP' }), sessions.newCall({ media: 'SRTP' })];
        const shown = await sessions.exchange(former, 0, offer, answer);
        let index = 0;
        const nextPacket = (step: number): Buffer => {
          const packet = Buffer.from(RTP);
          packet.writeUInt16BE((index += step) % 65_536, 2);
          return packet;
        };
        const speak = async (step: number): Promise<Buffer> => {
          const [packet, arrival] = [nextPacket(step), once(ends[0], 'message')];
          await passes(ends[0], destinationIn(shown[0]), ends[1], key.signed(packet, index >> 16));
          await passes(ends[1], destinationIn(shown[1]), ends[0], packet);
          return (await arrival)[0];
        };
        while (index < 2 * 65_536) await speak(10_000);

        const { address, port } = destinationIn((await sessions.exchange(next, 0, offer, answer))[0]);
        ends[0].send(key.signed(nextPacket(1), 2), port, address);
        await until(async () => (await sessions.measure(next))?.errors !== undefined, WITHIN_MS, 'an error');
        expect(await sessions.measure(next)).toMatchObject({
          callerPackets: 0,
          errors: { caller: 1, callee: 0 },
        });

        const [, back] = await sessions.describe(former, [
          { from: 0, role: 'offer', sdp: offer, restartsStreams: true },
          { from: 1, role: 'answer', sdp: answer, restartsStreams: true },
        ]);
        // Version 12.5 does not restart the stream, and so keeps its count of rollovers (docs/configure/media.md).
        const rollovers = rtpengineVersion().startsWith('12.5.') ? 2 : 0;
        expect(SrtpKey.in(back).accepts(await speak(1), rollovers)).toBe(true);
      });

    test.each([
      ['external', 'internal'],
      ['internal', 'external'],
      ['external', 'external'],
      ['external', undefined],
      [undefined, 'third'],
      ['third', 'external'],
    ] as const)(
      'gives a caller the interface %s and a callee %s, whichever makes the first offer or the next',
      async (ofCaller, ofCallee) => {
        const expected = [ofCaller, ofCallee].map((name) => interfaces[name ?? 'internal']);
        for (const order of [[0, 1] as const, [1, 0] as const]) {
          const call = named.newCall({ mediaInterface: ofCaller }, { mediaInterface: ofCallee });
          const ends = [await newSocket(), await newSocket()] as const;
          for (const from of order) {
            const [offer, answer] = [sdpOf([ends[from]]), sdpOf([ends[from === 0 ? 1 : 0]])];
            const shown = await named.exchange(call, from, offer, answer);
            expect(addressesIn(shown)).toEqual(expected);
            await talk(ends, shown);
          }
        }
      },
    );

    test.each([
      [6, 6],
      [6, 4],
      [4, 6],
    ] as const)('connects a caller with IPv%i and a callee with IPv%i', async (...families) => {
      const call = sessions.newCall({ family: families[0] }, { family: families[1] });
      const [one, other] = families.map((family) => (family === 6 ? IPV6 : IPV4));
      const ends = [await newSocket(one), await newSocket(other)] as const;
      const shown = await sessions.exchange(call, 0, sdpOf([ends[0]]), sdpOf([ends[1]]));
      expect(addressesIn(shown)).toEqual(families.map((each) => (each === 6 ? IPV6 : interfaces.internal)));
      await talk(ends, shown);
      expect(await sessions.isThere(call)).toBe(true);
    });

    test.each([
      [IPV6, IPV4],
      [IPV4, IPV6],
    ])('follows a caller that moves from %s to %s', async (first, next) => {
      const call = sessions.newCall();
      const callee = await newSocket();
      for (const address of [first, next]) {
        const caller = await newSocket(address);
        const shown = await sessions.exchange(call, 0, sdpOf([caller]), sdpOf([callee]));
        expect(addressesIn(shown).map(isIPv6)).toEqual([isIPv6(address), false]);
        await talk([caller, callee], shown);
      }
    });

    test('understands an IPv6 address in brackets', async () => {
      const ends = [await newSocket(IPV6), await newSocket()] as const;
      const offer = sdpOf([ends[0]]).replaceAll(IPV6, `[${IPV6}]`);
      const shown = await sessions.exchange(sessions.newCall(), 0, offer, sdpOf([ends[1]]));
      expect(addressesIn(shown)).toEqual([IPV6, interfaces.internal]);
      await passes(ends[1], destinationIn(shown[1]), ends[0]);
    });

    test('shows no address of an endpoint that has one for the session and one for its stream', async () => {
      const sdp = sdpOf([4000], `c=IN IP4 ${IPV4}`);
      const shown = await sessions.exchange(sessions.newCall(), 0, sdp, sdp);
      expect(addressesIn(shown)).toEqual([interfaces.internal, interfaces.internal]);
      expect(shown.join('')).not.toContain(`${IPV4}\r\n`);
    });

    test('keeps several streams apart, and refuses one that the answer refuses', async () => {
      const first = [await newSocket(), await newSocket()] as const;
      const third = [await newSocket(), await newSocket()] as const;
      const call = sessions.newCall();
      const [offer, answer] = [sdpOf([first[0], 4000, third[0]]), sdpOf([first[1], 0, third[1]])];
      const shown = await sessions.exchange(call, 0, offer, answer);
      expect(destinationIn(shown[0], 1).port).toBe(0);
      await talk(first, shown, 0);
      await talk(third, shown, 2);
      expect(await sessions.isThere(call)).toBe(true);
    });

    test.each([
      ['sendonly', (sdp: string): string => `${sdp}a=sendonly\r\n`, /a=sendonly/],
      ['0.0.0.0', (sdp: string): string => sdp.replace(/^c=.*/m, 'c=IN IP4 0.0.0.0'), /c=IN IP4 0\.0\.0\.0/],
    ])('passes on a hold with %s, and media after it', async (_, hold, sign) => {
      const ends = [await newSocket(), await newSocket()] as const;
      const [ofCaller, ofCallee] = [sdpOf([ends[0]]), sdpOf([ends[1]])];
      const call = sessions.newCall();
      await sessions.exchange(call, 0, ofCaller, ofCallee);
      const [held] = await sessions.exchange(call, 1, hold(ofCallee), `${ofCaller}a=recvonly\r\n`);
      expect(held).toMatch(sign);
      await talk(ends, await sessions.exchange(call, 1, ofCallee, ofCaller));
    });

    test('takes RTCP at the next port, and sends it to the next one', async () => {
      const ends = [await newSocket(), await newSocket()] as const;
      const [offer = '', answer = ''] = ends.map((end) => sdpOf([end.address().port - 1]));
      const [forCaller] = await sessions.exchange(sessions.newCall(), 0, offer, answer);
      const { address, port } = destinationIn(forCaller);
      await expect(
        passes(ends[0], { address, port: port + 1 }, ends[1], RECEIVER_REPORT),
      ).resolves.toBeUndefined();
    });

    test.each([0, 1] as const)(
      'counts the packets of each end, and has no session after a call whose first offer came from leg %i',
      async (from) => {
        const ends = [await newSocket(), await newSocket()] as const;
        const call = sessions.newCall();
        const [offer, answer] = [sdpOf([ends[from], 4000]), sdpOf([ends[from === 0 ? 1 : 0], 5000])];
        const [forCaller] = await sessions.exchange(call, from, offer, answer);
        await passes(ends[0], destinationIn(forCaller), ends[1]);
        const quality = await sessions.end(call);
        expect(quality?.callerPackets).toBeGreaterThan(0);
        expect(quality?.calleePackets).toBe(0);
        await until(async () => !(await sessions.isThere(call)), WITHIN_MS, 'the end of the session');
      },
    );

    test('is avoided when it is full, and says why', async () => {
      const { third } = interfaces;
      const [options, reason] =
        engine === 'RTPProxy'
          ? [`-l ${third} -m 35000 -M 35002`, 'E72: no free port']
          : [`--interface=${third} --max-sessions=1`, 'load limit: Parallel session limit reached'];
      const full = relayAt(third, options.split(' '));
      await full.ready();
      for (let count = 0; count < 3; count++)
        await full.exchange(full.newCall(), 0, sdpOf([4000]), sdpOf([5000]));
      await full.close();
      expect([full.isAvoided, full.failures.at(-1)]).toEqual([true, reason]);
    });
  });
}

(relaysThere('RTPProxy') ? nightlyDescribe : describe.skip)('RTPProxy with a short timeout', () => {
  test('keeps the session of a silent call as long as the pod asks for it', async () => {
    const control = at(await testNetwork(), 31, CONTROL_PORT);
    const sessions = new RelaySessions(
      new MediaRelay(control, 'RTPProxy', ['-l', control.address, '-T', '3']),
    );
    await sessions.ready();
    const [held, forgotten] = [sessions.newCall(), sessions.newCall()];
    for (const call of [held, forgotten]) await sessions.exchange(call, 0, sdpOf([4000]), sdpOf([5000]));
    for (let count = 0; count < 12; count++) await Promise.all([sessions.isThere(held), pause(500)]);
    const areThere = [await sessions.isThere(held), await sessions.isThere(forgotten)];
    await sessions.close();
    expect(areThere).toEqual([true, false]);
  });
});
