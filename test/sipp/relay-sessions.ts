import { otherLeg, type DialogRecord, type LegIndex } from '../../src/dialog/record/record.ts';
import type { MediaQuality } from '../../src/proxy/media/engines/media-quality.ts';
import { MediaSessions } from '../../src/proxy/media/media-sessions.ts';
import { NewServers, type ServerDescriptions } from '../../src/proxy/media/new-servers.ts';
import { RelayClient } from '../../src/proxy/media/relay-client.ts';
import type { Description } from '../../src/proxy/media/engines/relay-engine.ts';
import { Rtpengine } from '../../src/proxy/media/engines/rtpengine.ts';
import { RtpProxy } from '../../src/proxy/media/engines/rtpproxy.ts';
import { SessionCommands } from '../../src/proxy/media/session-commands.ts';
import { systemClock } from '../../src/runtime/clock.ts';
import type { EndpointMedia } from '../../src/schema/config/proxy-config.ts';
import type { MediaRelay } from '../../workbench/static/media-relay.ts';
import { until } from '../../workbench/until.ts';
import { Outbox } from '../../src/proxy/transactions/outbox.ts';
import { EDIT } from '../../src/proxy/base/edit-key.ts';
import { sampleRecord } from '../unit/dialog/sample-record.ts';
import { fakeRuntime } from '../unit/proxy/fakes.ts';

const WITHIN_MS = 30_000;
const FIRST_CALL = 1000;

/** The listener of an endpoint. */
export interface Listener {
  media?: EndpointMedia;
  mediaInterface?: string | undefined;
  family?: 4 | 6;
}

/** The sessions of calls at a real relay, without pods. */
export class RelaySessions {
  readonly relay: MediaRelay;
  /** What the pod would log. */
  readonly failures: string[] = [];
  /** Whether the pod would avoid the relay. */
  isAvoided = false;
  readonly #client = new RelayClient(fakeRuntime(systemClock));
  readonly #engine: Rtpengine | RtpProxy;
  readonly #commands: SessionCommands;
  readonly #newServers: NewServers;
  /** Their names are their indexes. */
  readonly #listeners: Listener[] = [];

  constructor(relay: MediaRelay) {
    this.relay = relay;
    this.#engine = relay.engine === 'RTPProxy' ? new RtpProxy(this.#client) : new Rtpengine(this.#client);
    const listener = (name: string): Listener => this.#listeners[Number(name)] ?? {};
    const parts = {
      knownTargets: { named: () => undefined },
      limitReports: {
        relayFailed: (_relay, _command, result) => this.failures.push(result),
        suspectDescription: () => this.failures.push('suspect'),
      },
      listeners: {
        familyOf: (name) => listener(name).family ?? 4,
        isExternal: () => false,
        mediaInterfaceOf: (name) => listener(name).mediaInterface,
        mediaOf: (name) => listener(name).media ?? 'RTP',
      },
      relays: {
        afterSilence: () => undefined,
        avoid: () => (this.isAvoided = true),
        engineOf: () => this.#engine,
        isSame: () => true,
        isUsable: () => true,
        settingsOf: () => undefined,
      },
    };
    this.#commands = new SessionCommands(parts);
    this.#newServers = new NewServers(new MediaSessions(fakeRuntime(systemClock), parts), parts.relays);
  }

  /** Waits until the relay answers. */
  async ready(): Promise<void> {
    let isUp = false;
    const ping = (): boolean => {
      this.#engine.ping(this.relay.at, (isAnswered) => (isUp ||= isAnswered));
      return isUp;
    };
    await until(ping, WITHIN_MS, this.relay.engine);
  }

  async close(): Promise<void> {
    await this.#client.close();
    await this.relay.kill();
  }

  newCall(caller: Listener = {}, callee: Listener = {}): DialogRecord {
    const record = sampleRecord();
    record.id = record.id.replace('aabb', String(FIRST_CALL + this.#listeners.length));
    record.legs[0].listener = String(this.#listeners.push(caller) - 1);
    record.legs[1].listener = String(this.#listeners.push(callee) - 1);
    return record;
  }

  /** What the relay makes of these descriptions; none if it fails. */
  async describe(call: DialogRecord, descriptions: readonly Description[]): Promise<readonly string[]> {
    const sdps = await new Promise<readonly string[] | undefined>((resolve) => {
      this.#commands.describe(call, this.relay.at, descriptions, resolve);
    });
    return sdps ?? [];
  }

  /** An endpoint makes an offer, and the other one answers. Returns what caller and callee get. */
  async exchange(
    call: DialogRecord,
    from: LegIndex,
    offer: string,
    answer: string,
  ): Promise<[string, string]> {
    const [offered = '', answered = ''] = await this.describe(call, [
      { from, role: 'offer', sdp: offer },
      { from: otherLeg(from), role: 'answer', sdp: answer, offer },
    ]);
    call.legs[from].sdpOriginal = offer;
    call.legs[otherLeg(from)].sdpOriginal = answer;
    call.legs[from].sdpReceived = call.legs[otherLeg(from)].sdpSent = offered;
    call.legs[from].sdpSent = call.legs[otherLeg(from)].sdpReceived = answered;
    return from === 0 ? [answered, offered] : [offered, answered];
  }

  /** The callee is lost. */
  shutOut(record: DialogRecord): Promise<void> {
    record.media = { target: 'relays', relay: this.relay.at };
    const call = {
      record,
      [EDIT]: record,
      outbox: new Outbox(fakeRuntime(systemClock)),
      hasLostMedia: false,
    };
    return new Promise((resolve) => {
      this.#newServers.shutOut(call, 1, `branch-${String(++record.version)}`, resolve);
    });
  }

  /** A new server with this answer replaces the callee. */
  replaceCallee(record: DialogRecord, answer: string): Promise<ServerDescriptions | undefined> {
    record.media = { target: 'relays', relay: this.relay.at };
    return new Promise((resolve) => {
      this.#newServers.connect(
        { record, [EDIT]: record, outbox: new Outbox(fakeRuntime(systemClock)), hasLostMedia: false },
        { given: answer, leg: 1 },
        resolve,
      );
    });
  }

  isThere(call: DialogRecord): Promise<boolean> {
    return new Promise((resolve) => {
      this.#commands.find(call, this.relay.at, resolve);
    });
  }

  measure(call: DialogRecord): Promise<MediaQuality | undefined> {
    return new Promise((resolve) => {
      this.#commands.measureAt(call, this.relay.at, resolve);
    });
  }

  end(call: DialogRecord): Promise<MediaQuality | undefined> {
    return new Promise((resolve) => {
      this.#commands.end(call, this.relay.at, resolve, true);
    });
  }
}
