import { decode, encode } from '../../../../src/proxy/media/engines/bencode.ts';
import { clusterProblems } from '../../../../src/proxy/admin/problems/cluster-problems.ts';
import { loginProblems } from '../../../../src/proxy/admin/problems/login-problems.ts';
import { ProblemList } from '../../../../src/proxy/admin/problems/problem-list.ts';
import { targetProblems } from '../../../../src/proxy/admin/problems/target-problems.ts';
import { mergedNotes, mergedProblems } from '../../../../src/schema/reports/listed-problem.ts';
import { CallWorld, type Layout } from '../call-world.ts';
import { PLAIN_HABITS, type Habits } from '../endpoints/phone-dialog.ts';
import { SipText } from '../endpoints/sip-text.ts';
import { PBX, PHONES, podAt } from '../sip-network.ts';
import { SimRelay } from '../sites/sim-relay.ts';

export const ROUTE = { from: 'public', to: 'pbx', via: 'trunk' };
export const TARGET = { name: 'pbx', addresses: [PBX] };
export const RELAYS = ['10.0.8.1', '10.0.8.2'];
export const WITH_RELAYS = {
  routes: [{ ...ROUTE, media: 'relays' }],
  targets: [TARGET, { name: 'relays', addresses: RELAYS.map((host) => `${host}:2223`), mediaRelays: {} }],
};

/** What a relay reports of a call. */
interface Measurement {
  caller: number;
  callee: number;
  mos?: number;
}

/** What becomes of a message on its way: undefined if it is lost. */
type Tampering = (
  message: SipText,
  at: { pod: string; isToPod: boolean; host: string },
) => string | undefined;

/** Three pods that list their problems, and keep no messages. Tests change the habits of the endpoints, the network and the relays. */
export class WatchedWorld {
  readonly calls: CallWorld;
  readonly habits: { -readonly [Name in keyof Habits]: Habits[Name] } = { ...PLAIN_HABITS };
  tamper: Tampering | undefined;
  measure: (relay: string, session: string) => Measurement = () => ({ caller: 500, callee: 500, mos: 4.3 });
  readonly #lists = new Map<string, ProblemList>();
  readonly #relay = new SimRelay('198.51.100.1');

  constructor(settings: object = {}, layout: Layout = {}) {
    this.calls = new CallWorld(
      1,
      3,
      { capture: { recent: 0 }, routes: [ROUTE], ...settings },
      {
        forPhones: { sources: [PHONES.split(':')[0]] },
        ...layout,
        habits: this.habits,
        askRelay: (_pod, text, relay) => this.#askRelay(text, relay),
      },
    );
    for (const name of this.calls.pods) this.#watch(name);
  }

  get problems(): ReturnType<typeof mergedProblems> {
    return mergedProblems(this.#statuses);
  }

  get notes(): ReturnType<typeof mergedNotes> {
    return mergedNotes(this.#statuses);
  }

  /** The name of the call that has this session at a relay. */
  callOf(session: string): string {
    const tag = this.#relay.offerers.get(session);
    return (
      this.calls.people.calls.find(({ callee, caller }) =>
        [caller, callee].some((end) => end?.state.local.endsWith(`=${tag}`)),
      )?.name ?? ''
    );
  }

  run(forMs: number): Promise<void> {
    return this.calls.run(forMs);
  }

  get #statuses() {
    return [...this.#lists].map(([pod, { last, notes }]) => ({ pod, problems: last, notes }));
  }

  #watch(name: string): void {
    const proxy = this.calls.proxy(name);
    const list = new ProblemList(proxy.pod.runtime);
    const ofTargets = { ...proxy.pod, targetTls: { failures: { reports: [] } } };
    list.watch(
      clusterProblems(proxy.pod),
      () => loginProblems(proxy.pod),
      () => targetProblems(ofTargets),
    );
    list.start();
    this.#lists.set(name, list);
    const { log } = proxy.pod.runtime;
    const error = log.error.bind(log);
    log.error = (text, fields) => {
      if (fields?.code !== 'CREDENTIALS_REFUSED') error(text, fields);
    };
    const receive = proxy.receive.bind(proxy);
    proxy.receive = (text, flow) => {
      const left = this.#tampered(text, { pod: name, isToPod: true, host: flow.address });
      return left !== undefined && receive(left, flow);
    };
  }

  /** Lets the endpoints get their messages through `tamper`, and waits until the pods are ready. */
  async start(): Promise<this> {
    const { people } = this.calls;
    for (const [address, endpoint] of [
      [PHONES, people.phones],
      [PBX, people.pbx],
    ] as const) {
      const receive = endpoint.receive.bind(endpoint);
      endpoint.receive = (message, from) => {
        const pod = podAt(from);
        const left = this.#tampered(message.text, { pod, isToPod: false, host: address.split(':')[0] });
        if (left !== undefined) receive(new SipText(left), from);
      };
    }
    await this.run(4_000);
    return this;
  }

  #tampered(text: string, at: Parameters<Tampering>[1]): string | undefined {
    return this.tamper ? this.tamper(new SipText(text), at) : text;
  }

  #askRelay(text: string, relay: string): string | undefined {
    const reply = this.#relay.answer(text);
    const { command, 'call-id': session = '' } = decode(text) as Record<string, string>;
    if (command !== 'delete' && command !== 'query') return reply;
    const { callee, caller, mos = 0 } = this.measure(relay, session);
    const tag = (packets: number) => ({ medias: [{ streams: [{ flags: ['RTP'], stats: { packets } }] }] });
    const SSRC = { 1: { 'average MOS': { MOS: Math.round(10 * mos) } } };
    return encode({ result: 'ok', SSRC, tags: { caller: tag(caller), callee: tag(callee) } });
  }
}
