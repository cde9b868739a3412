import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { hostPort, type SocketAddress } from '../../workbench/phones/phone-address.ts';
import { until } from '../../workbench/until.ts';

/** The TCP port at which baresip takes commands. */
export const CONTROL_PORT = 4444;
const WITHIN_MS = 30_000;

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
  /** It runs in this network namespace, behind a router that forwards {@link CONTROL_PORT}. */
  nat?: { namespace: string; router: string; nameServer: SocketAddress };
}

/** baresip on this machine (Debian package `baresip-core`): a phone that talks all the time. */
export class Baresip {
  readonly #control: SocketAddress;
  readonly #folder: string;
  readonly #child: ChildProcess;
  #output = '';

  private constructor(control: SocketAddress, folder: string, command: readonly string[]) {
    this.#control = control;
    this.#folder = folder;
    const [program, ...options] = command;
    this.#child = spawn(program, options, { stdio: ['ignore', 'pipe', 'pipe'] });
    for (const output of [this.#child.stdout, this.#child.stderr]) {
      output?.on('data', (piece) => {
        this.#output += String(piece);
      });
    }
  }

  /** Starts the phone at an address of its own. */
  static async start(at: SocketAddress, { account, nat }: BaresipOptions = {}): Promise<Baresip> {
    const control = { ...at, port: CONTROL_PORT };
    const folder = mkdtempSync(join(tmpdir(), 'rehome-baresip-'));
    const modules = ['g711', 'aufile', 'aubridge', 'ctrl_tcp'].map((name) => `module ${name}.so`);
    const apps = ['account', 'menu'].map((name) => `module_app ${name}.so`);
    const config = [
      `sip_listen ${hostPort(at)}`,
      `ctrl_tcp_listen ${hostPort(control)}`,
      `audio_source aufile,${join(folder, 'voice.wav')}`,
      'audio_player aubridge,line',
      'audio_alert aubridge,alert',
      'rtp_stats yes',
      'module_path /usr/lib/baresip/modules',
      ...(nat ? [`dns_server ${hostPort(nat.nameServer)}`] : []),
      ...modules,
      ...apps,
    ];
    writeFileSync(join(folder, 'config'), `${config.join('\n')}\n`);
    const line = account ?? `<sip:baresip@${hostPort(at)}>;regint=0`;
    writeFileSync(join(folder, 'accounts'), `${line};audio_codecs=PCMA\n`);
    writeFileSync(join(folder, 'voice.wav'), waveOf(1000));
    const entry = nat ? ['ip', 'netns', 'exec', nat.namespace] : [];
    const command = [...entry, 'baresip', '-n', at.address, '-f', folder];
    const phone = new Baresip({ ...control, address: nat?.router ?? at.address }, folder, command);
    await until(() => phone.#output.includes('baresip is ready'), WITHIN_MS, 'baresip');
    return phone;
  }

  /** Runs a command of the module `menu`, such as `dial`, `hold`, `resume` or `hangup`. */
  async command(command: string, params = ''): Promise<void> {
    const text = JSON.stringify({ command, params });
    const socket = connect(this.#control.port, this.#control.address);
    socket.write(`${String(text.length)}:${text},`);
    await once(socket, 'data');
    socket.destroy();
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

  async stop(): Promise<void> {
    if (this.#child.exitCode === null) {
      this.#child.kill('SIGKILL');
      await once(this.#child, 'exit');
    }
    rmSync(this.#folder, { recursive: true });
  }
}

const SAMPLES_PER_SECOND = 8_000;
const SPEECH_SECONDS = 120;

/** A WAV file whose samples are all the same. */
function waveOf(sample: number): Buffer {
  const data = Buffer.alloc(2 * SAMPLES_PER_SECOND * SPEECH_SECONDS);
  for (let at = 0; at < data.length; at += 2) data.writeInt16LE(sample, at);
  const header = Buffer.alloc(44);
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
