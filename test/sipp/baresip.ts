import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { parseMessage, SipMessage } from '../../src/sip/index.ts';
import { hostPort, type SocketAddress } from '../../workbench/phones/phone-address.ts';
import { until } from '../../workbench/until.ts';

/** The TCP port at which baresip takes commands. */
export const CONTROL_PORT = 4444;
const WITHIN_MS = 30_000;
const MODULES = ['g711', 'aufile', 'aubridge', 'ctrl_tcp', 'sndfile', 'srtp'];
/** A message in the output of `baresip -s`, after its source address. */
const TRACED = /^(?:UDP|TCP) (\S+):\d+ -> \S+\n([\s\S]*?)\p{Cc}\[;m/gmu;

/** Whether this machine has baresip; throws in CI if it has not. */
export function isBaresipThere(): boolean {
  if (spawnSync('baresip', ['-h']).error === undefined) return true;
  if (process.env['CI'] === 'true') throw new Error('baresip is missing; install the package baresip-core');
  process.stderr.write('SKIPPED: baresip is missing (Debian package baresip-core)\n');
  return false;
}

/** What a baresip has besides its address. */
export interface BaresipOptions {
  /** A line of its file `accounts`; by default one that does not register. */
  account?: string;
  /** The value of all samples that it speaks, by which others know its voice; 1,000 by default. */
  voice?: number;
  /** It runs in this network namespace, behind a router that forwards {@link CONTROL_PORT}. */
  nat?: { namespace: string; router: string; nameServer: SocketAddress };
}

/** A SIP message of a baresip. */
export interface TracedMessage {
  way: 'sent' | 'received';
  message: SipMessage;
}

/** baresip on this machine (Debian package `baresip-core`): a phone that talks all the time. */
export class Baresip {
  readonly at: SocketAddress;
  readonly #control: SocketAddress;
  readonly #folder: string;
  readonly #child: ChildProcess;
  #output = '';
  /** Its standard output alone. The status line on the other stream may come in the middle of a message. */
  #trace = '';

  private constructor(at: SocketAddress, control: SocketAddress, folder: string, command: readonly string[]) {
    this.at = at;
    this.#control = control;
    this.#folder = folder;
    const [program, ...options] = command;
    this.#child = spawn(program, options, { stdio: ['ignore', 'pipe', 'pipe'] });
    for (const output of [this.#child.stdout, this.#child.stderr]) {
      output?.on('data', (piece) => {
        this.#output += String(piece);
      });
    }
    this.#child.stdout.on('data', (piece) => {
      this.#trace += String(piece);
    });
  }

  /** Starts the phone at an address of its own. */
  static async start(
    at: SocketAddress,
    { account, nat, voice = 1000 }: BaresipOptions = {},
  ): Promise<Baresip> {
    const control = { ...at, port: CONTROL_PORT };
    const folder = mkdtempSync(join(tmpdir(), 'rehome-baresip-'));
    const modules = MODULES.map((name) => `module ${name}.so`);
    const apps = ['account', 'menu'].map((name) => `module_app ${name}.so`);
    const config = [
      `sip_listen ${hostPort(at)}`,
      `ctrl_tcp_listen ${hostPort(control)}`,
      `audio_source aufile,${join(folder, 'voice.wav')}`,
      'audio_player aubridge,line',
      'audio_alert aubridge,alert',
      'rtp_stats yes',
      `snd_path ${folder}`,
      'module_path /usr/lib/baresip/modules',
      ...(nat ? [`dns_server ${hostPort(nat.nameServer)}`] : []),
      ...modules,
      ...apps,
    ];
    writeFileSync(join(folder, 'config'), `${config.join('\n')}\n`);
    const line = account ?? `<sip:baresip@${hostPort(at)}>;regint=0`;
    writeFileSync(join(folder, 'accounts'), `${line};audio_codecs=PCMA\n`);
    writeFileSync(
      join(folder, 'voice.wav'),
      waveOf(() => voice),
    );
    const entry = nat ? ['ip', 'netns', 'exec', nat.namespace] : [];
    const command = [...entry, 'stdbuf', '-o0', 'baresip', '-s', '-n', at.address, '-f', folder];
    const phone = new Baresip(at, { ...control, address: nat?.router ?? at.address }, folder, command);
    await until(() => phone.#output.includes('baresip is ready'), WITHIN_MS, 'baresip');
    return phone;
  }

  /** Runs a command of the module `menu`, such as `dial`, `hold`, `resume` or `hangup`; resolves to the response. */
  async command(command: string, params = ''): Promise<string> {
    const text = JSON.stringify({ command, params });
    const socket = connect(this.#control.port, this.#control.address);
    socket.write(`${String(text.length)}:${text},`);
    let response = '';
    for await (const piece of socket) {
      response += String(piece);
      // Events may come first.
      if (response.includes('"response":true')) break;
    }
    return response;
  }

  /** What it has printed. */
  get output(): string {
    return this.#output;
  }

  /** The number of packets that it heard in its call; undefined before the end. */
  get heard(): number | undefined {
    const packets = /\npackets: +\d+ +(\d+)/.exec(this.#output)?.[1];
    return packets === undefined ? undefined : Number(packets);
  }

  /** Its messages, oldest first, with all retransmissions. */
  get messages(): TracedMessage[] {
    return [...this.#trace.matchAll(TRACED)].flatMap(([, source, text = '']) => {
      const message = parseMessage(text);
      const way = source === this.at.address ? 'sent' : 'received';
      return message instanceof SipMessage ? [{ way, message }] : [];
    });
  }

  /** The number of requests of a method that it has sent or received. A retransmission, or an ACK for one, does not count. */
  requests(way: TracedMessage['way'], method: string): number {
    const requests = this.messages.filter(
      (each) => each.way === way && each.message.isRequest && each.message.method === method,
    );
    return new Set(requests.map(({ message }) => message.cseq)).size;
  }

  /** The number of packets with this voice that it has decoded so far. It stops counting at the first hold. */
  packetsOf(voice: number): number {
    let samples = 0;
    for (const file of readdirSync(this.#folder).filter((name) => name.endsWith('-dec.wav'))) {
      const wave = readFileSync(join(this.#folder, file));
      for (let at = WAVE_HEADER_BYTES; at + 1 < wave.length; at += 2)
        if (Math.abs(wave.readInt16LE(at) - voice) < voice * G711_ERROR) samples++;
    }
    return Math.floor(samples / SAMPLES_PER_PACKET);
  }

  /** The number of RTP packets that it has accepted in its call so far. */
  async packets(): Promise<number> {
    const sources = (await this.command('audio_debug')).matchAll(/ rcvd=(\d+)/g);
    return [...sources].reduce((sum, [, count]) => sum + Number(count), 0);
  }

  /** Kills it; may be called again. */
  async stop(): Promise<void> {
    if (this.#child.exitCode === null && this.#child.signalCode === null) {
      this.#child.kill('SIGKILL');
      await once(this.#child, 'exit');
    }
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

const SAMPLES_PER_SECOND = 8_000;
const SAMPLES_PER_PACKET = 160;
const SPEECH_SECONDS = 120;
const WAVE_HEADER_BYTES = 44;
/** G.711 changes a sample by less than this part of it. */
const G711_ERROR = 0.05;

/** A WAV file with these samples. */
export function waveOf(sampleAt: (index: number) => number): Buffer {
  const data = Buffer.alloc(2 * SAMPLES_PER_SECOND * SPEECH_SECONDS);
  for (let at = 0; at < data.length; at += 2) data.writeInt16LE(sampleAt(at / 2), at);
  const header = Buffer.alloc(WAVE_HEADER_BYTES);
  header.write('RIFF', 0);
  header.writeUInt32LE(36 + data.length, 4);
  header.write('WAVEfmt ', 8);
  header.writeUInt32LE(16, 16);
  header.writeUInt16LE(1, 20);
  header.writeUInt16LE(1, 22);
  header.writeUInt32LE(SAMPLES_PER_SECOND, 24);
  header.writeUInt32LE(2 * SAMPLES_PER_SECOND, 28);
  header.writeUInt16LE(2, 32);
  header.writeUInt16LE(16, 34);
  header.write('data', 36);
  header.writeUInt32LE(data.length, 40);
  return Buffer.concat([header, data]);
}
