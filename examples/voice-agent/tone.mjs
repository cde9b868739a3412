// The voice of the agent: a square wave in G.711, in RTP packets of PACKET_MS.
import { Buffer } from 'node:buffer';
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { performance } from 'node:perf_hooks';
import { clearInterval, setInterval } from 'node:timers';

const PACKET_MS = Number(process.env.PACKET_MS ?? 20);
const SAMPLE_RATE = 8000;
const SAMPLES = (SAMPLE_RATE * PACKET_MS) / 1000;
const HEADER_BYTES = 12;
/** A sample of about 4,000 in PCMU and in PCMA. Its highest bit is the sign. */
const LEVELS = { 0: 0xaf, 8: 0x9a };
const ANSWERS = { sendrecv: 'sendrecv', sendonly: 'recvonly', recvonly: 'sendonly', inactive: 'inactive' };

export class Tone {
  #socket = createSocket('udp4');
  #ssrc = randomInt(2 ** 32);
  #version = 0;
  #streams = '';
  #sent = 0;
  #hertz = 0;
  /** Where the packets go; undefined during a hold. */
  #listener;
  #timer;

  async open(address) {
    this.#socket.bind(0, address);
    await once(this.#socket, 'listening');
  }

  /** The offer for a new call. Give its answer to `answer`, too. */
  offer() {
    return this.answer('c=IN IP4 0.0.0.0\r\nm=audio 9 RTP/AVP 8\r\n');
  }

  /** The answer to an offer (RFC 3264); undefined if it has no G.711. */
  answer(offer) {
    const [session, ...offered] = offer.split(/^(?=m=)/m);
    const audio = offered.find((stream) => /^m=audio [1-9]\d* RTP\/AVP /.test(stream)) ?? '';
    const [, port, , ...types] = audio.split('\r\n')[0].split(' ');
    const type = types.find((each) => Object.hasOwn(LEVELS, each));
    const address = /^c=IN IP4 (\S+)/m.exec(audio + session)?.[1];
    if (!type || !address || port > 65535) return undefined;
    const direction =
      ANSWERS[/^a=(sendrecv|sendonly|recvonly|inactive)/m.exec(audio + session)?.[1] ?? 'sendrecv'];
    this.#listener = direction.startsWith('send') ? { address, port: Number(port), type } : undefined;

    const own = this.#socket.address();
    const accepted = `m=audio ${own.port} RTP/AVP ${type}\r\na=${direction}\r\n`;
    const refused = (stream) => `${stream.split('\r\n')[0].replace(/ \d+/, ' 0')}\r\n`;
    const streams = offered.map((stream) => (stream === audio ? accepted : refused(stream))).join('');
    if (streams !== this.#streams) this.#version++;
    this.#streams = streams;
    const origin = `o=agent ${this.#ssrc} ${this.#version} IN IP4 ${own.address}`;
    return ['v=0', origin, 's=-', `c=IN IP4 ${own.address}`, 't=0 0', streams].join('\r\n');
  }

  play(hertz) {
    this.#hertz = hertz;
    if (this.#timer) return;
    const startMs = performance.now();
    // Timers run late, so each turn sends all that is due.
    const sendDue = () => {
      while (this.#sent * PACKET_MS <= performance.now() - startMs) this.#send(this.#sent++);
    };
    this.#timer = setInterval(sendDue, PACKET_MS);
    sendDue();
  }

  close() {
    clearInterval(this.#timer);
    this.#listener = undefined;
    this.#socket.close();
  }

  #send(number) {
    if (!this.#listener) return;
    const { address, port, type } = this.#listener;
    const packet = Buffer.alloc(HEADER_BYTES + SAMPLES, LEVELS[type]);
    packet.writeUInt16BE(0x8000 + Number(type), 0);
    packet.writeUInt16BE(number % 2 ** 16, 2);
    packet.writeUInt32BE((number * SAMPLES) % 2 ** 32, 4);
    packet.writeUInt32BE(this.#ssrc, 8);
    const halfWave = Math.round(SAMPLE_RATE / this.#hertz / 2);
    for (let at = 0; at < SAMPLES; at++)
      if (Math.floor((number * SAMPLES + at) / halfWave) % 2) packet[HEADER_BYTES + at] ^= 0x80;
    this.#socket.send(packet, port, address, () => {});
  }
}
