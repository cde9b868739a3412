import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import type { RelayEngineName } from '../../src/schema/config/proxy-config.ts';
import { at } from '../free-network.ts';
import { hostPort, type SocketAddress } from '../phones/phone-address.ts';
import type { PhoneCall } from '../phones/phone-call.ts';
import { RELAY_PROGRAMS } from './relay-programs.ts';
import type { ConfigDocument } from './static-config.ts';

/** Each relay has an address of its own. */
const HOSTS = [31, 32];
const CONTROL_PORT = 2223;

/** Starts two relays in a network of loopback addresses. */
export function startRelays(network: number, engine?: RelayEngineName): MediaRelay[] {
  return HOSTS.map((host) => new MediaRelay(at(network, host, CONTROL_PORT), engine));
}

/** The `mediaRelays` of a target with these relays. */
export function relaySettings(relays: readonly MediaRelay[]): { engine?: RelayEngineName } {
  return relays.some(({ engine }) => engine === 'RTPProxy') ? { engine: 'RTPProxy' } : {};
}

/** Sends the media of all calls through these relays. */
export function useRelays(config: ConfigDocument, relays: readonly MediaRelay[]): void {
  const addresses = relays.map((relay) => hostPort(relay.at));
  const targets = config['targets'] as object[];
  config['targets'] = [...targets, { name: 'relays', addresses, mediaRelays: relaySettings(relays) }];
  config['routes'] = (config['routes'] as object[]).map((route) => ({ ...route, media: 'relays' }));
}

/** The relay to which the last description from the pod leads an endpoint. */
export function relayOf({ ledger }: PhoneCall, relays: readonly MediaRelay[]): MediaRelay | undefined {
  const described = ledger.entries.findLast(
    ({ repeat, way, text }) => way === 'received' && !repeat && text.includes('\r\nm='),
  );
  return relays.find(({ at: { address } }) => described?.text.includes(`\r\nc=IN IP4 ${address}\r\n`));
}

/** A media relay on this machine, which forwards in its own process. */
export class MediaRelay {
  /** Its control port. */
  readonly at: SocketAddress;
  readonly engine: RelayEngineName;
  readonly #options: readonly string[] | undefined;
  #child: ChildProcess;

  constructor(control: SocketAddress, engine: RelayEngineName = 'rtpengine', options?: readonly string[]) {
    this.at = control;
    this.engine = engine;
    this.#options = options;
    this.#child = this.#spawn();
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** Kills the process and waits for its end. */
  async kill(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    const ended = once(this.#child, 'exit');
    this.#child.kill('SIGKILL');
    await ended;
  }

  /** Kills the process and starts another one in its place, which knows no calls. */
  async restart(): Promise<void> {
    await this.kill();
    this.#child = this.#spawn();
  }

  #spawn(): ChildProcess {
    return RELAY_PROGRAMS[this.engine].start(this.at, this.#options);
  }
}
