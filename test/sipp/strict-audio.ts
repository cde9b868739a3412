import { randomBytes } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { audioOf } from '../../src/dialog/first-only/streams.ts';
import { encodingsOf } from '../../src/sip/index.ts';
import { destinationIn } from '../../workbench/phones/voice.ts';

export const EVENTS = 'telephone-event/8000';
const HEADER_BYTES = 12;
const SAMPLES = 160;
/** The durations in the packets of one key, in samples. The last packet is sent three times (RFC 4733 §2.5.1.4). */
const KEY_DURATIONS = [160, 320, 480, 640, 800, 960, 960, 960];
const ROWS = [697, 770, 852];
const COLUMNS = [1209, 1336, 1477];

/** Encodings by payload type, the preferred one first. */
export type Formats = Map<string, string>;

export function formatsIn(sdp: string): Formats {
  return encodingsOf(audioOf(sdp)?.text ?? '');
}

export function typeIn(formats: Formats, encoding: string): string | undefined {
  return [...formats].find(([, each]) => each.toLowerCase() === encoding.toLowerCase())?.[0];
}

/** An RTP stream that sends under the other side's payload types, and takes only those of its own last description (RFC 3264 §5.1). */
export class StrictAudio {
  formats: Formats = new Map();
  /** The description of the other side. */
  remote = '';
  /** Whether it sends the last codec that both sides have, instead of the first. */
  prefersLast = false;
  /** What becomes of the packet for each 20 ms. */
  fate: (slot: number) => 'sent' | 'lost' | 'pause' = () => 'sent';
  /** What has arrived since `listen`: the audio, the digits 1 to 9 with their forms, and the payload types that it has not agreed to. */
  heard: { codec: string; payload: string }[] = [];
  keys: { key: number; level?: number }[] = [];
  strays = new Set<string>();
  readonly said = new Set<string>();
  readonly #socket: Socket;
  readonly #timer = setInterval(this.#keepTime.bind(this), 20);
  readonly #startMs = performance.now();
  readonly #ssrc = randomBytes(4);
  #events: { payload: Buffer; time: number }[] = [];
  #slot = 0;
  #sent = 0;
  #version = 0;

  constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('message', this.#receive.bind(this));
  }

  static async open(address: string): Promise<StrictAudio> {
    const socket = createSocket('udp4').bind(0, address);
    await once(socket, 'listening');
    return new StrictAudio(socket);
  }

  /** The encodings that both descriptions have, in the other side's order. */
  get agreed(): string[] {
    return [...formatsIn(this.remote).values()].filter((each) => typeIn(this.formats, each) !== undefined);
  }

  get codec(): string | undefined {
    return this.agreed.filter((each) => each !== EVENTS).at(this.prefersLast ? -1 : 0);
  }

  describe(direction = 'sendrecv'): string {
    const { address, port } = this.#socket.address();
    const lines = [
      `v=0\r\no=- 1 ${String(++this.#version)} IN IP4 ${address}\r\ns=-\r\nc=IN IP4 ${address}\r\nt=0 0`,
      `m=audio ${String(port)} RTP/AVP ${[...this.formats.keys()].join(' ')}`,
      ...[...this.formats].map(([type, encoding]) => `a=rtpmap:${type} ${encoding}`),
      `a=${direction}\r\n`,
    ];
    return lines.join('\r\n');
  }

  listen(): void {
    [this.heard, this.keys, this.strays] = [[], [], new Set()];
  }

  press(key: number): void {
    const time = (this.#slot + this.#events.length + 1) * SAMPLES;
    for (const duration of KEY_DURATIONS) {
      const end = duration === KEY_DURATIONS.at(-1) ? 0x80 : 0;
      this.#events.push({ payload: Buffer.from([key, end + 10, duration >> 8, duration & 0xff]), time });
    }
  }

  close(): void {
    clearInterval(this.#timer);
    this.#socket.close();
  }

  /** A late timer sends the packets that it has missed, as a phone with a sound card does. */
  #keepTime(): void {
    while (20 * this.#slot < performance.now() - this.#startMs) this.#speak(this.fate(++this.#slot));
  }

  #speak(fate: string): void {
    const { address, port } = destinationIn(this.remote);
    if (port === 0 || this.codec === undefined || fate === 'pause') return;
    const event = this.#events.shift();
    const payload = event?.payload ?? randomBytes(SAMPLES);
    const isStart = event?.payload.readUInt16BE(2) === SAMPLES;
    const header = Buffer.alloc(8, 0x80);
    header[1] = Number(typeIn(formatsIn(this.remote), event ? EVENTS : this.codec)) + (isStart ? 0x80 : 0);
    header.writeUInt16BE(++this.#sent, 2);
    header.writeUInt32BE(event?.time ?? this.#slot * SAMPLES, 4);
    this.said.add(payload.toString('hex'));
    if (fate === 'sent') this.#socket.send(Buffer.concat([header, this.#ssrc, payload]), port, address);
  }

  #receive(packet: Buffer): void {
    const [type, payload] = [String(packet[1] & 0x7f), packet.subarray(HEADER_BYTES)];
    const codec = this.formats.get(type);
    if (codec === undefined || !this.agreed.includes(codec)) this.strays.add(type);
    else if (codec === EVENTS) this.keys.push({ key: payload[0], level: -(payload[1] & 0x3f) });
    else {
      this.heard.push({ codec, payload: payload.toString('hex') });
      const key = codec.startsWith('PCM')
        ? toneIn([...payload].map(codec === 'PCMU/8000' ? ofULaw : ofALaw))
        : 0;
      if (key > 0) this.keys.push({ key });
    }
  }
}

function ofULaw(byte: number): number {
  const size = ((((~byte & 0x0f) << 3) + 0x84) << ((~byte & 0x70) >> 4)) - 0x84;
  return byte & 0x80 ? size : -size;
}

function ofALaw(byte: number): number {
  const [mantissa, exponent] = [((byte ^ 0x55) & 0x0f) << 4, ((byte ^ 0x55) & 0x70) >> 4];
  const size = exponent === 0 ? mantissa + 8 : (mantissa + 0x108) << (exponent - 1);
  return byte & 0x80 ? size : -size;
}

/** The digit whose two frequencies have most of the power in these samples, above -40 dBm0; 0 if there is none. */
function toneIn(samples: number[]): number {
  const sum = (weigh: (sample: number, index: number) => number): number =>
    samples.reduce((total, sample, index) => total + weigh(sample, index), 0);
  const power = sum((sample) => sample ** 2);
  const isStrong = (hertz: number): boolean => {
    const step = (2 * Math.PI * hertz) / 8000;
    const size = Math.hypot(
      ...[Math.cos, Math.sin].map((wave) => sum((sample, at) => sample * wave(step * at))),
    );
    return (2 * size ** 2) / samples.length > power / 4;
  };
  const [row, column] = [ROWS.findIndex(isStrong), COLUMNS.findIndex(isStrong)];
  return row < 0 || column < 0 || power / samples.length < 160 ** 2 ? 0 : 3 * row + column + 1;
}
