import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { globSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { at } from '../../workbench/free-network.ts';
import type { PhoneCall } from '../../workbench/phones/phone-call.ts';
import { PhoneSdp } from '../../workbench/phones/phone-sdp.ts';
import { MediaRelay, relayOf, useRelays } from '../../workbench/static/media-relay.ts';
import { until } from '../../workbench/until.ts';
import { nightlyDescribe } from '../nightly.ts';
import { Fleet, hangUp, type HeldCall } from './fleet.ts';
import { relaysThere } from './media-relay.ts';
import { testNetwork } from './network.ts';

// What docs/configure/media.md says about fax, transcoding and recording.

const WITHIN_MS = 30_000;
const [PCMU, PCMA] = [0, 8];
const closing: (() => unknown)[] = [];

let folder: string;
let relays: MediaRelay[];
let fleet: Fleet;
let call: HeldCall;
/** The packets that caller and callee have received. */
let inboxes: Buffer[][];

afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
  jest.restoreAllMocks();
});

/** Places a call, through rtpengine with these flags if there are any. */
async function place(flags?: string[]): Promise<void> {
  const network = await testNetwork();
  folder = mkdtempSync(join(tmpdir(), 'rehome-recordings-'));
  closing.push(() => rmSync(folder, { recursive: true }));
  relays = (flags ? [31, 32] : []).map((host) => {
    const control = at(network, host, 2223);
    const options = [
      `--interface=${control.address}`,
      `--recording-dir=${folder}`,
      '--recording-method=pcap',
    ];
    return new MediaRelay(control, 'rtpengine', options);
  });
  closing.push(...relays.map((relay) => () => relay.kill()));
  fleet = await Fleet.start({
    network,
    configure: (config) => {
      if (!flags) return;
      useRelays(config, relays);
      config['targets'].at(-1).mediaRelays.flags = flags;
    },
  });
  closing.push(() => fleet.stop());
  [call] = await fleet.hold(1, fleet.pod(0));
}

/** Changes the SDP that the phones write from now on. */
function editSdp(edit: (sdp: string) => string): void {
  const { current } = PhoneSdp.prototype;
  jest.spyOn(PhoneSdp.prototype, 'current').mockImplementation(function (this: PhoneSdp) {
    return edit(current.call(this));
  });
}

function lastSdpTo({ ledger }: PhoneCall): string {
  return ledger.entries.findLast(
    ({ repeat, way, text }) => way === 'received' && !repeat && text.includes('\r\nm='),
  ).text;
}

function mediaOf(sdp: string): [port: number, address: string] {
  return [Number(/^m=\w+ (\d+)/m.exec(sdp)[1]), /^c=IN IP4 (\S+)/m.exec(sdp)[1]];
}

/** Sends a packet every 20 ms, and returns the list of those that arrive. */
async function stream(end: PhoneCall, packet: (sequence: number) => Buffer): Promise<Buffer[]> {
  const inbox: Buffer[] = [];
  const socket = createSocket('udp4', (bytes) => inbox.push(bytes));
  await once(socket.bind(...mediaOf(end.sdp.current())), 'listening');
  let sequence = 0;
  const timer = setInterval(() => socket.send(packet(sequence++), ...mediaOf(lastSdpTo(end))), 20);
  closing.push(
    () => socket.close(),
    () => clearInterval(timer),
  );
  return inbox;
}

function rtp(payloadType: number): (sequence: number) => Buffer {
  return (sequence) => {
    const packet = Buffer.alloc(172, 0x50 + payloadType);
    packet.writeUInt16BE(0x8000 + payloadType, 0);
    packet.writeUInt16BE(sequence, 2);
    packet.writeUInt32BE(160 * sequence, 4);
    return packet;
  };
}

/** A UDPTL packet with the T.38 indicator "no signal". */
function udptl(sequence: number): Buffer {
  return Buffer.from([sequence >> 8, sequence & 0xff, 1, 0, 0, 0]);
}

/** What `look` returns while packets flow: at first, after the death of the pod, and after the death of any relay. */
async function throughFailures<Seen>(look: () => Seen): Promise<Seen[]> {
  const flowing = async (): Promise<Seen> => {
    const before = inboxes.map(({ length }) => length);
    await until(
      () => inboxes.every(({ length }, end) => length > before[end] + 50),
      WITHIN_MS,
      'packets at both ends',
    );
    return look();
  };
  const seen = [await flowing()];
  await fleet.pod(0).kill();
  await fleet.allRehomed([call]);
  seen.push(await flowing());
  if (relays.length > 0) {
    await relayOf(call.caller, relays).kill();
    seen.push(await flowing());
  }
  await hangUp(call, 'caller');
  return seen;
}

(relaysThere() ? nightlyDescribe : describe.skip)('through the death of a pod, and then of a relay,', () => {
  test.each([
    ['without a relay', undefined],
    ['with rtpengine', []],
  ])('a call that has switched to T.38 keeps it %s, and loses no packet with the pod', async (_, flags) => {
    await place(flags);
    editSdp((sdp) =>
      sdp
        .replace(/m=audio (\d+) [^]*ptime:20/, 'm=image $1 udptl t38\r\na=T38FaxVersion:0')
        .replace(' 1 IN', ' 2 IN'),
    );
    expect((await call.callee.reinvite()).status).toBe(200);
    inboxes = [await stream(call.caller, udptl), await stream(call.callee, udptl)];
    const seen = await throughFailures(() => ({
      isFax: [call.caller, call.callee].every((end) => /^m=image \d+ udptl t38/m.test(lastSdpTo(end))),
      lost: inboxes.map((all) => all.at(-1).readUInt16BE() - all[0].readUInt16BE() + 1 - all.length),
    }));
    expect(seen.filter(({ isFax }) => !isFax)).toEqual([]);
    expect(seen[1].lost).toEqual([0, 0]);
  });

  test('rtpengine transcodes between a caller with PCMA and a callee with PCMU', async () => {
    editSdp((sdp) => sdp.replace('AVP 8 0', `AVP ${mediaOf(sdp)[1].endsWith('.1') ? PCMA : PCMU}`));
    await place(['codec-transcode-PCMA', 'codec-transcode-PCMU']);
    inboxes = [await stream(call.caller, rtp(PCMA)), await stream(call.callee, rtp(PCMU))];
    const seen = await throughFailures(() => inboxes.map((all) => all.at(-1)[1] & 0x7f));
    expect(seen).toEqual(Array(3).fill([PCMA, PCMU]));
    expect(lastSdpTo(call.caller)).toMatch(/^m=audio .* 8\b/m);
    expect(lastSdpTo(call.callee)).toMatch(/^m=audio .* 0\b/m);
  });

  test('rtpengine keeps a stripped codec out of the SDP', async () => {
    editSdp((sdp) => sdp.replace('AVP 8 0', 'AVP 8 0 18'));
    await place(['codec-strip-G729']);
    inboxes = [await stream(call.caller, rtp(PCMA)), await stream(call.callee, rtp(PCMA))];
    const seen = await throughFailures(() => /^m=audio \d+ \S+ (.*)$/m.exec(lastSdpTo(call.callee))[1]);
    expect(seen).toEqual(Array(3).fill('8 0 101'));
  });

  test('rtpengine records into one file for each relay, named after the CDR', async () => {
    await place(['record-call']);
    inboxes = [await stream(call.caller, rtp(PCMA)), await stream(call.callee, rtp(PCMA))];
    const sizes = await throughFailures(() =>
      globSync(`${folder}/pcaps/*`).map((file) => statSync(file).size),
    );
    expect(sizes.map(({ length }) => length)).toEqual([1, 1, 2]);
    expect(sizes[1][0]).toBeGreaterThan(sizes[0][0] + 10_000);
    expect(Math.min(...sizes[2])).toBeGreaterThan(10_000);
    const cdrId = () =>
      /^\{"cdr":"([^"]+)"/m.exec(
        fleet.pods.map(({ files }) => readFileSync(files.log, 'utf8')).join('\n'),
      )?.[1];
    await until(() => cdrId() !== undefined, WITHIN_MS, 'the CDR');
    expect(globSync(`${folder}/pcaps/${cdrId()}*`)).toHaveLength(2);
  });
});
