import type { Call } from '../../../src/proxy/calls/call.ts';
import type { MoveResult } from '../../../src/proxy/takeover/call-moves.ts';
import type { SimNode } from '../node.ts';
import { World } from '../world.ts';
import { addressIn, SimPhones, type PhoneEnd, type SipAddress } from './sim-phones.ts';
import { SimProxy } from './sim-proxy.ts';

const SIP_PORT = 5060;
const CALLERS = '192.0.2.1';
const CALLEES = '10.0.9.9';
const SIP_DELAY_MS = 0.5;
const CHECK_MS = 5;

/** Both ends of a call. */
export interface SimCall {
  caller: PhoneEnd;
  callee: PhoneEnd;
}

/** Real pods on a simulated mesh, between phones. Throws if two pods act for a call. */
export class CallWorld {
  readonly world: World;
  readonly pods: readonly string[];
  readonly callers: SimPhones;
  readonly callees: SimPhones;
  readonly calls: SimCall[] = [];
  readonly #proxies = new Map<string, SimProxy>();

  /** Each pod gets two shards at first. */
  constructor(seed: number, pods: readonly string[]) {
    this.pods = pods;
    const shards = pods.flatMap((pod) => [`${pod}1`, `${pod}2`]);
    const preferred = new Map(shards.map((shard) => [shard, shard.charAt(0)]));
    this.world = new World(seed, {
      pods: [...pods],
      shards,
      preferred,
      newProgram: (node) => this.#start(node, shards),
    });
    const toPod = this.#toPod.bind(this);
    this.callers = new SimPhones(this.world.network, { address: CALLERS, port: SIP_PORT }, toPod);
    this.callees = new SimPhones(this.world.network, { address: CALLEES, port: SIP_PORT }, toPod);
    this.world.startAll();
    this.#checkLater();
  }

  get faults(): string[] {
    return [...this.callers.faults, ...this.callees.faults];
  }

  /** A call through a pod, once both ends are up. */
  talk(pod: string): SimCall {
    const callId = `call-${String(this.calls.length)}`;
    const caller = this.callers.call(callId, this.#publicOf(pod));
    const isUp = (): boolean => this.callees.ends.get(callId)?.state === 'up' && caller.state === 'up';
    if (this.world.runUntil(isUp, 5_000) === Infinity) throw new Error(`${callId} is not up`);
    const callee = this.callees.ends.get(callId);
    if (!callee) throw new Error(`${callId} has no callee`);
    const call = { caller, callee };
    this.calls.push(call);
    return call;
  }

  /** The pods that act for a call now. */
  actors({ caller: { callId } }: SimCall): string[] {
    return this.pods.filter((pod) => this.#callAt(pod, callId) !== undefined);
  }

  /** Moves a call to another pod from the one that acts for it; undefined if that is not possible now. */
  move(
    call: SimCall,
    to: string,
    settled: (result: MoveResult) => void = () => undefined,
  ): string | undefined {
    const [from] = this.actors(call);
    if (from === undefined) return undefined;
    const known = this.#callAt(from, call.caller.callId);
    const moves = this.#proxies.get(from)?.pod.takeover.callMoves;
    if (!known || !moves || from === to || !moves.mayMove(known, to)) return undefined;
    moves.move(known, to, settled);
    return from;
  }

  /** The pod that an end of a call sends to. */
  podOf({ target }: PhoneEnd): string | undefined {
    const { address } = addressIn(target);
    return this.pods.find((_, index) => address.endsWith(`.1.${String(index + 1)}`));
  }

  proxy(pod: string): SimProxy {
    const proxy = this.#proxies.get(pod);
    if (!proxy) throw new Error(`${pod} has not been started`);
    return proxy;
  }

  #callAt(pod: string, callId: string): Call | undefined {
    const node = this.world.node(pod);
    for (const call of node.running ? (this.#proxies.get(pod)?.pod.calls.table.values() ?? []) : []) {
      const isActing = call.phase.name === 'up' || call.phase.name === 'ending';
      if (call.record.legs[0].callId === callId && isActing && node.mayAct(call.record.shard)) return call;
    }
    return undefined;
  }

  #start(node: SimNode, shards: readonly string[]): SimProxy {
    const number = this.pods.indexOf(node.name) + 1;
    const listener = (name: string, bind: string): Record<string, unknown> => ({
      name,
      bind,
      transports: ['UDP'],
      sources: ['any'],
    });
    const proxy = new SimProxy(node, {
      network: this.world.network,
      config: {
        pod: node.name,
        shards,
        roster: { members: this.pods.map((pod) => ({ pod, mesh: `${pod}.example:7946` })) },
        listeners: [
          listener('public', `203.0.1.${String(number)}`),
          listener('trunk', `10.0.1.${String(number)}`),
        ],
        targets: [{ name: 'pbx', addresses: [CALLEES] }],
        replication: {},
      },
      send: ({ address, listener: name }, text) => {
        const from = { address: `${name === 'public' ? '203' : '10'}.0.1.${String(number)}`, port: SIP_PORT };
        this.world.network.after(SIP_DELAY_MS, () => {
          (address === CALLERS ? this.callers : this.callees).receive(text, from);
        });
      },
    });
    this.#proxies.set(node.name, proxy);
    return proxy;
  }

  #toPod(text: string, from: SipAddress, { address }: SipAddress): void {
    const index = Number(address.split('.').at(-1)) - 1;
    const node = this.world.node(this.pods[index] ?? '');
    this.world.network.after(SIP_DELAY_MS, () => {
      if (!node.running) return;
      const listener = address.startsWith('203') ? 'public' : 'trunk';
      this.proxy(node.name).pod.inbound.dispatcher.receive(text, { ...from, listener, transport: 'UDP' });
    });
  }

  #publicOf(pod: string): SipAddress {
    return { address: `203.0.1.${String(this.pods.indexOf(pod) + 1)}`, port: SIP_PORT };
  }

  /** One pod at most may act for a call. */
  #checkLater(): void {
    this.world.network.after(CHECK_MS, () => {
      for (const call of this.calls) {
        const actors = this.actors(call);
        if (actors.length > 1)
          throw new Error(
            `at ${this.world.nowMs.toFixed(0)} ms ${actors.join(' and ')} act for ${call.caller.callId}`,
          );
      }
      this.#checkLater();
    });
  }
}
