import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { EndpointMedia } from '../../src/schema/config/proxy-config.ts';
import type { Description } from '../../src/proxy/media/engines/relay-engine.ts';
import { at } from '../../workbench/free-network.ts';
import { MediaRelay } from '../../workbench/static/media-relay.ts';
import { until } from '../../workbench/until.ts';
import { relaysThere, rtpengineVersion } from './media-relay.ts';
import { testNetwork } from './network.ts';
import { RelaySessions } from './relay-sessions.ts';

const WITHIN_MS = 30_000;
const HOST = 31;
const NG_PORT = 2223;
const KEY = `a=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:${'A'.repeat(40)}`;
const WEB = [
  'a=ice-ufrag:abcd',
  'a=ice-pwd:0123456789012345678901',
  `a=fingerprint:sha-256 ${Array.from({ length: 32 }, () => 'AB').join(':')}`,
  'a=setup:actpass',
  'a=rtcp-mux',
];

/** An RTP packet of PCMA. */
const PACKET = Buffer.concat([Buffer.from([0x80, 8]), Buffer.alloc(170)]);
/** How long rtpengine waits until it decides where an endpoint sends from. */
const LEARNING_MS = 5_000;

/** The stream of each kind of endpoint, and what only its descriptions have. */
const KINDS: Readonly<Record<EndpointMedia, { protocol: string; lines: readonly string[]; mark: string }>> = {
  RTP: { protocol: 'RTP/AVP', lines: [], mark: '' },
  SRTP: { protocol: 'RTP/SAVP', lines: [KEY], mark: 'a=crypto:' },
  WebRTC: { protocol: 'UDP/TLS/RTP/SAVPF', lines: WEB, mark: 'a=fingerprint:' },
};

function sdpWith(streams: readonly string[]): string {
  const start = ['v=0', 'o=- 1 1 IN IP4 127.0.0.1', 's=-', 'c=IN IP4 127.0.0.1', 't=0 0'];
  return [...start, ...streams].map((line) => `${line}\r\n`).join('');
}

function sdpOf(kind: EndpointMedia): string {
  const { protocol, lines } = KINDS[kind];
  return sdpWith([`m=audio 4000 ${protocol} 8`, ...lines]);
}

/** The streams of a description, each with port 1 unless it is refused. */
function streamsIn(sdp: string): string[] {
  return (sdp.match(/^m=.*/gm) ?? []).map((line) => line.replace(/^(m=\S+) [1-9]\d*/, '$1 1'));
}

function portIn(sdp: string): number {
  return Number(/^m=audio (\d+)/m.exec(sdp)?.[1]);
}

/** Whether a description is one that this kind of endpoint understands. */
function suits(kind: EndpointMedia, sdp: string): boolean {
  const marks = Object.values(KINDS).flatMap(({ mark }) => (mark !== '' && sdp.includes(mark) ? [mark] : []));
  const { mark, protocol } = KINDS[kind];
  return new RegExp(`^m=audio \\d+ ${protocol} 8`, 'm').test(sdp) && marks.join() === mark;
}

(relaysThere() ? describe : describe.skip)('rtpengine', () => {
  let relay: MediaRelay;
  let sessions: RelaySessions;

  beforeAll(async () => {
    relay = new MediaRelay(at(await testNetwork(), HOST, NG_PORT));
    sessions = new RelaySessions(relay);
    await sessions.ready();
  });

  afterAll(() => sessions.close());

  /** What rtpengine makes of these descriptions of a caller and a callee of these kinds. */
  function describeAll(
    [caller, callee]: readonly [EndpointMedia, EndpointMedia],
    descriptions: readonly Description[],
  ): Promise<readonly string[]> {
    return sessions.describe(sessions.newCall({ media: caller }, { media: callee }), descriptions);
  }

  test.each([
    ['Latin-1', 'M\xfcller'],
    ['UTF-8', 'M\xc3\xbcller'],
    ['quotes and backslashes', '"\\u00 4:e'],
  ])('keeps the bytes of a description with %s', async (_what, name) => {
    const sdp = sdpOf('RTP').replace('s=-', `s=${name}`);
    const [forCallee] = await describeAll(['RTP', 'RTP'], [{ from: 0, role: 'offer', sdp }]);
    expect(forCallee).toContain(`\r\ns=${name}\r\n`);
  });

  test.each([
    ['RTP', 'SRTP'],
    ['SRTP', 'RTP'],
    ['SRTP', 'WebRTC'],
    ['WebRTC', 'SRTP'],
    ['WebRTC', 'RTP'],
    ['RTP', 'WebRTC'],
  ] as const)('translates between a caller with %s and a callee with %s', async (caller, callee) => {
    const [forCallee = '', forCaller = ''] = await describeAll(
      [caller, callee],
      [
        { from: 0, role: 'offer', sdp: sdpOf(caller) },
        { from: 1, role: 'answer', sdp: sdpOf(callee).replace('actpass', 'active') },
      ],
    );
    expect([forCallee, forCaller]).toEqual([expect.any(String), expect.any(String)]);
    expect([suits(callee, forCallee), suits(caller, forCaller)]).toEqual([true, true]);
  });

  test.each(['SRTP', 'WebRTC'] as const)('shows a caller with %s nothing of a new server', async (caller) => {
    const call = sessions.newCall({ media: caller });
    const [known] = await sessions.exchange(call, 0, sdpOf(caller), sdpOf('RTP'));
    const answer = sdpOf('RTP').replace('4000', '4010').replace('o=- 1 1', 'o=new 7 7');
    expect(await sessions.replaceCallee(call, answer)).toMatchObject({ sdpReceived: known });
  });

  test.each([
    ['refused video', ['m=audio 1 RTP/AVP 0 101', 'm=video 0 RTP/AVP 31']],
    ['a fax after audio', ['m=audio 0 RTP/AVP 8', 'm=image 1 udptl t38']],
    ['two audio streams', ['m=audio 1 RTP/AVP 9 0 127', 'm=audio 1 RTP/AVP 9 0 127']],
    ['MSRP', ['m=audio 1 RTP/AVP 0', 'm=message 1 TCP/MSRP *']],
    ['slides', ['m=video 1 RTP/AVP 97', 'm=application 1 UDP/BFCP *', 'm=application 1 RTP/AVP 104']],
  ])('passes on descriptions with %s', async (_what, streams) => {
    const sdp = sdpWith(streams.map((line, index) => line.replace(' 1 ', ` ${4000 + 2 * index} `)));
    const sdps = await describeAll(
      ['RTP', 'RTP'],
      [
        { from: 0, role: 'offer', sdp },
        { from: 1, role: 'answer', sdp },
      ],
    );
    expect(sdps.map(streamsIn)).toEqual([streams, streams]);
  });

  test.each(['IP4 0.0.0.0', 'IP6 ::'])(
    'does not take a browser with the address %s for a call on hold',
    async (address) => {
      const web = sdpOf('WebRTC').replace('c=IN IP4 127.0.0.1', `c=IN ${address}`).replace('4000', '9');
      const [forCallee] = await describeAll(['WebRTC', 'RTP'], [{ from: 0, role: 'offer', sdp: web }]);
      expect(forCallee).toContain(`c=IN IP4 ${relay.at.address}\r\n`);
      expect(forCallee).toContain('a=sendrecv');
    },
  );

  test.each(['RTP', 'SRTP'] as const)(
    'offers SRTP to the callee of a caller with %s, without a NULL cipher and with padded keys',
    async (media) => {
      const unencrypted = `a=crypto:9 NULL_HMAC_SHA1_80 inline:${'A'.repeat(40)}\r\n`;
      const sdp = sdpOf(media) + (media === 'SRTP' ? unencrypted : '');
      const [offer] = await sessions.describe(sessions.newCall({ media }, { media: 'SRTP' }), [
        { from: 0, role: 'offer', sdp },
      ]);
      const keys = [...offer.matchAll(/inline:(\S+)/g)].map(([, key]) => key);
      expect([keys.length > 5, keys.filter((key) => key.length % 4 !== 0), offer.includes('NULL')]).toEqual([
        true,
        [],
        false,
      ]);
    },
  );

  test('answers a phone with the keys that it offers, though it knows DTLS, too', async () => {
    const offer = `${sdpOf('SRTP')}${WEB.slice(2, 4).join('\r\n')}\r\n`;
    const [, forCaller = ''] = await describeAll(
      ['SRTP', 'RTP'],
      [
        { from: 0, role: 'offer', sdp: offer },
        { from: 1, role: 'answer', sdp: sdpOf('RTP') },
      ],
    );
    expect(suits('SRTP', forCaller)).toBe(true);
  });

  test.each([
    ['SRTP', /^a=crypto:.*$/gm, [expect.any(String)]],
    ['WebRTC', /^a=setup:.*$/gm, ['a=setup:passive']],
  ] as const)('keeps its part when a callee with %s makes an offer of its own', async (kind, part, parts) => {
    const sdps = await describeAll(
      ['RTP', kind],
      [
        { from: 0, role: 'offer', sdp: sdpOf('RTP') },
        { from: 1, role: 'answer', sdp: sdpOf(kind).replace('actpass', 'active') },
        { from: 1, role: 'offer', sdp: sdpOf(kind) },
        { from: 0, role: 'answer', sdp: sdpOf('RTP') },
      ],
    );
    expect(sdps.at(-1)?.replaceAll('\r', '').match(part)).toEqual(parts);
  });

  test('goes on multiplexing RTCP for a browser that has answered a repeated offer and then makes its own', async () => {
    const web = sdpOf('WebRTC');
    const sdps = await describeAll(
      ['WebRTC', 'RTP'],
      [
        { from: 0, role: 'offer', sdp: web },
        { from: 1, role: 'answer', sdp: sdpOf('RTP') },
        { from: 1, role: 'offer', sdp: sdpOf('RTP') },
        { from: 0, role: 'answer', sdp: web.replace('actpass', 'active') },
        { from: 0, role: 'offer', sdp: web },
        { from: 1, role: 'answer', sdp: sdpOf('RTP') },
      ],
    );
    expect(sdps.at(-1)).toContain('a=rtcp-mux');
  });

  test('goes on multiplexing RTCP for a browser when a phone that multiplexes is replaced by one that does not', async () => {
    const web = sdpOf('WebRTC');
    const sdps = await describeAll(
      ['RTP', 'WebRTC'],
      [
        { from: 0, role: 'offer', sdp: `${sdpOf('RTP')}a=rtcp-mux\r\n` },
        { from: 1, role: 'answer', sdp: web.replace('actpass', 'active') },
        { from: 1, role: 'offer', sdp: web },
        { from: 0, role: 'answer', sdp: sdpOf('RTP') },
      ],
    );
    expect(sdps.at(-1)).toContain('a=rtcp-mux');
  });

  test.each(['RTP', 'WebRTC'] as const)(
    'multiplexes RTCP for a caller with %s that insists on it, and does not ask that of the callee',
    async (kind) => {
      const [forCallee, forCaller] = await describeAll(
        [kind, 'RTP'],
        [
          { from: 0, role: 'offer', sdp: `${sdpOf(kind)}a=rtcp-mux\r\na=rtcp-mux-only\r\n` },
          { from: 1, role: 'answer', sdp: sdpOf('RTP') },
        ],
      );
      expect(forCallee).not.toContain('rtcp-mux');
      expect(forCaller).toContain('a=rtcp-mux\r\n');
    },
  );

  test('gives each stream of a BUNDLE a port of its own, and tells both endpoints of no group', async () => {
    const bundled = [0, 1].flatMap((mid) => ['m=audio 4000 UDP/TLS/RTP/SAVPF 8', `a=mid:${mid}`, ...WEB]);
    const sdps = await describeAll(
      ['WebRTC', 'RTP'],
      [
        { from: 0, role: 'offer', sdp: sdpWith(['a=group:BUNDLE 0 1', ...bundled]) },
        { from: 1, role: 'answer', sdp: sdpWith(['m=audio 5000 RTP/AVP 8', 'm=audio 5002 RTP/AVP 8']) },
      ],
    );
    expect(sdps.map((sdp) => new Set(sdp.match(/^m=audio [1-9]\d*/gm)).size)).toEqual([2, 2]);
    expect(sdps.join('')).not.toContain('BUNDLE');
  });

  // This version forgets the sources that it has seen, which 12.5.1.35 corrects (docs/configure/media.md).
  if (rtpengineVersion() !== '12.5.1.31')
    test('goes on sending to an endpoint when a stranger sends to its port at the relay, too', async () => {
      const sockets = [createSocket('udp4'), createSocket('udp4'), createSocket('udp4')] as const;
      const [caller, callee, stranger] = sockets;
      for (const socket of sockets) {
        socket.bind(0, '127.0.0.1');
        await once(socket, 'listening');
      }
      const [forCallee = '', forCaller = ''] = await describeAll(
        ['RTP', 'RTP'],
        [
          { from: 0, role: 'offer', sdp: sdpOf('RTP').replace('4000', String(caller.address().port)) },
          { from: 1, role: 'answer', sdp: sdpOf('RTP').replace('4000', String(callee.address().port)) },
        ],
      );
      let heard = 0;
      caller.on('message', () => heard++);
      const beganMs = performance.now();
      const speaking = setInterval(() => {
        for (let count = 0; count < 10; count++) stranger.send(PACKET, portIn(forCaller), relay.at.address);
        caller.send(PACKET, portIn(forCaller), relay.at.address);
        callee.send(PACKET, portIn(forCallee), relay.at.address);
        if (performance.now() - beganMs < LEARNING_MS) heard = 0;
      }, 20);
      const hears = until(() => heard > 10, WITHIN_MS, 'the caller to hear the callee').finally(() => {
        clearInterval(speaking);
        for (const socket of sockets) socket.close();
      });
      await expect(hears).resolves.toBeUndefined();
    });
});
