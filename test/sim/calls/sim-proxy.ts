import { isIP } from 'node:net';
import type { ProgramEffect } from '../../../src/mesh/node/mesh-node.ts';
import { STALL_LIMIT_MS, type MeshEffect } from '../../../src/mesh/protocol/index.ts';
import { Readiness } from '../../../src/proxy/admin/readiness.ts';
import type { HookClient } from '../../../src/proxy/b2bua/hooks/hook-client.ts';
import { TokenKeys } from '../../../src/proxy/base/keys.ts';
import type { Runtime } from '../../../src/proxy/base/runtime.ts';
import { MeshView, type ViewedMesh } from '../../../src/proxy/cluster/mesh-view.ts';
import type { RelayChannel } from '../../../src/proxy/media/engines/relay-channel.ts';
import { newPod, type Pod } from '../../../src/proxy/pod.ts';
import { TargetHosts } from '../../../src/proxy/transport/dns/target-hosts.ts';
import { WatchedNames } from '../../../src/proxy/transport/dns/watched-names.ts';
import type { Flow } from '../../../src/proxy/transport/flow.ts';
import type { Receive, Sockets } from '../../../src/proxy/transport/sockets.ts';
import { newLogger } from '../../../src/runtime/logger.ts';
import { fakeRuntime, meshReport, type proxyConfig } from '../../unit/proxy/fakes.ts';
import type { Network } from '../network.ts';
import type { Program, SimNode } from '../node.ts';
import { COSTS, EventLoop } from './event-loop.ts';
import type { SimDns } from './sim-dns.ts';

/** What all processes of a pod have. */
export interface SimProxyParts {
  readonly accountTables?: Pod['accountTables'];
  readonly dns: SimDns;
  readonly network: Network;
  /** Returns the random numbers of a part of the process. */
  readonly streamOf: (part: string) => () => number;
  readonly config: ReturnType<typeof proxyConfig>;
  /** Sends a message to an endpoint. `refused` is called if nobody accepts its connection. */
  readonly send: (flow: Flow, text: string, refused: () => void) => void;
  readonly hookClient?: HookClient | undefined;
  /** Returns the reply of the media relay in the network of the pod; undefined for none. */
  readonly askRelay?: ((text: string, relay: string) => string | undefined) | undefined;
  /** Is called for each message to another pod. */
  readonly onPodMessage?: ((to: string, payload: Uint8Array) => void) | undefined;
  readonly writeCdr: (line: string) => void;
  /** Is called for each error in the log. */
  readonly logError: (text: string) => void;
}

/** A process of a real pod, with a simulated event loop, mesh and sockets. */
export class SimProxy implements Program {
  readonly loop: EventLoop;
  readonly pod: Pod;
  readonly readiness: Readiness;
  /** The number tables that the process waits for. */
  readonly tables: { missing: { source: string }[] } = { missing: [] };
  /** For its mesh. */
  readonly random: () => number;
  readonly #node: SimNode;
  readonly #network: Network;
  /** The TCP connections, by the address and port of their far end. */
  readonly #connections = new Map<string, { isAccepted: boolean }>();
  #receive: Receive | undefined;

  constructor(node: SimNode, parts: SimProxyParts) {
    this.#node = node;
    this.#network = parts.network;
    this.random = parts.streamOf('mesh');
    this.loop = new EventLoop(parts.network, parts.streamOf('event loop'));
    const runtime = this.#newRuntime(parts);
    const hostNames = new WatchedNames(runtime, this.#resolve.bind(this, parts.dns), () =>
      Promise.resolve(new Map()),
    );
    this.pod = newPod({
      config: parts.config,
      hookClient: parts.hookClient,
      accountTables: parts.accountTables,
      runtime,
      mesh: new MeshView(node.name, viewedMesh(node, this.loop, parts)),
      relayChannel: this.#newRelayChannel(parts),
      tokens: new TokenKeys([{ id: 'key', secret: 'key' }]),
      hostNames,
      targetHosts: new TargetHosts(hostNames),
      touchReport: () => undefined,
      sockets: this.#newSockets(parts),
    });
    // Addresses, certificates and files are never missing here.
    this.readiness = new Readiness('proxy', {
      ...this.pod,
      accountFiles: { missing: [] },
      assignment: { missing: [] },
      tables: this.tables,
      transports: { uncertified: [] },
      voterFile: { hasWritten: true, trouble: '' },
    });
    this.#chargeFor('find', COSTS.locate);
    this.#chargeFor('openServer', COSTS.request);
    this.#chargeFor('receiveResponse', COSTS.response);
    void this.pod.start();
  }

  /** A message costs the same whether it comes from a socket, another pod or a queue. */
  #chargeFor(step: 'find' | 'openServer' | 'receiveResponse', share: number): void {
    const { transactions } = this.pod;
    const run = transactions[step].bind(transactions);
    transactions[step] = (...given) => {
      this.loop.charge(share);
      return run(...given);
    };
  }

  /** What `/readyz` says; '' if the pod is ready. */
  unreadyReason(): string {
    return this.readiness.unreadyReason(this.pod.mesh.report());
  }

  /** A message arrives at a listener; false if it is dropped. */
  receive(text: string, flow: Flow): boolean {
    const isDatagram = flow.transport === 'UDP';
    this.#connect(flow, true);
    return this.loop.message(
      isDatagram ? flow.listener : flow.address,
      () => this.#receive?.(text, flow),
      isDatagram,
    );
  }

  /** The connection with this far end has ended. */
  disconnect(farEnd: string): void {
    this.#connections.delete(farEnd);
  }

  read(shard: string, key: string): Uint8Array | undefined {
    return this.pod.records.read(shard, key);
  }

  effect(effect: MeshEffect): void {
    if (effect.kind === 'member' && !effect.alive) this.#giveUpStream(effect.pod);
    this.pod.meshEvents.dispatch(effect as ProgramEffect);
  }

  /** As in a `MeshNode`, the stream to a pod that stays silent is closed, and what waits in it is lost. Some break at once. */
  #giveUpStream(pod: string): void {
    const close = (): void => {
      if (this.pod.mesh.isAlive(pod)) return;
      this.#network.closeFrom(this.#node.name, pod);
      this.#node.mesh?.streamClosed(pod, 'error', this.#node.clockMs);
      this.#node.performAll();
    };
    const afterMs = this.random() < 0.3 ? 0 : STALL_LIMIT_MS;
    this.#network.after(afterMs, this.loop.timer.bind(this.loop, close));
  }

  #resolve(dns: SimDns, name: string): Promise<string[]> {
    return new Promise((resolve, reject) => {
      dns.lookUp(this.#node.name, name, (addresses) => {
        this.loop.timer(() => (addresses ? resolve(addresses) : reject(new Error('EAI_AGAIN'))));
      });
    });
  }

  #newRelayChannel({ askRelay, network }: SimProxyParts): RelayChannel {
    return {
      ask: (relay, protocol, command, settled) => {
        const text = askRelay?.(protocol.write(command), relay.address);
        const settle = settled.bind(undefined, text === undefined ? undefined : protocol.read(text));
        network.after(text === undefined ? 1_000 : 1, this.loop.timer.bind(this.loop, settle));
      },
      close: () => Promise.resolve(),
    };
  }

  #connect(flow: Flow, isAccepted: boolean): void {
    if (flow.transport !== 'UDP' && !this.#connections.has(farEndOf(flow)))
      this.#connections.set(farEndOf(flow), { isAccepted });
  }

  /** A response without a connection opens one to the port in its Via (RFC 3261 §18.2.2). */
  #flowFor(text: string, flow: Flow): Flow {
    if (flow.transport === 'UDP' || this.#connections.has(farEndOf(flow)) || !text.startsWith('SIP/2.0 '))
      return flow;
    return { ...flow, port: Number(/^Via: [^:;]+:(\d+)/m.exec(text)?.[1] ?? 5060) };
  }

  #newSockets({ dns, send }: SimProxyParts): Sockets {
    const connectionTo = (flow: Flow) =>
      flow.transport === 'UDP' ? undefined : this.#connections.get(farEndOf(flow));
    return {
      finishReading: () => this.pod.runtime.lag.messages,
      start: (receive) => {
        this.#receive = receive;
        return Promise.resolve();
      },
      close: () => Promise.resolve(),
      connectionTo,
      hasConnection: (flow) => connectionTo(flow) !== undefined,
      isConnected: (flow) => connectionTo(flow)?.isAccepted === true,
      // Only a large request to an endpoint on UDP, or the search for a silent caller, asks for this.
      open: (_flow, settled) => {
        this.loop.immediate(settled.bind(undefined, false));
      },
      tlsFailureOf: () => undefined,
      afterSending: this.loop.afterOutput.bind(this.loop),
      send: (given, text, failed) => {
        const flow = this.#flowFor(text, given);
        this.loop.charge(COSTS.send);
        const refused = (): void => {
          this.disconnect(farEndOf(flow));
          if (failed) this.loop.timer(failed);
        };
        const sendTo = (address: string): void => {
          this.#connect(flow, false);
          this.loop.output(send.bind(undefined, { ...flow, address }, text, refused));
        };
        if (isIP(flow.address) !== 0) sendTo(flow.address);
        else
          dns.lookUp(this.#node.name, flow.address, ([address] = []) => {
            this.loop.timer(address === undefined ? refused : () => sendTo(address));
          });
      },
    };
  }

  #newRuntime({ logError, network, streamOf, writeCdr }: SimProxyParts): Runtime {
    const next = streamOf('proxy');
    const clock = {
      nowMs: () => this.loop.nowMs,
      after: (delayMs: number, callback: () => void): void => {
        const spentMs = this.loop.nowMs - network.nowMs;
        network.after(spentMs + delayMs, this.loop.timer.bind(this.loop, callback));
      },
    };
    const error = (event: string, fields: unknown): void => {
      logError(`${event} ${JSON.stringify(fields)}`);
    };
    return {
      ...fakeRuntime(clock),
      loop: {
        nowMs: clock.nowMs,
        idleMs: () => this.loop.idleMs,
        afterTurn: this.loop.immediate.bind(this.loop),
      },
      log: Object.assign(newLogger('silent', {}), { error }),
      random: {
        hex: (digits) => {
          let hex = '';
          while (hex.length < digits) hex += '0123456789abcdef'[Math.floor(next() * 16)];
          return hex;
        },
        next,
      },
      writeLine: (line) => {
        this.loop.output(writeCdr.bind(undefined, line));
      },
    };
  }
}

function farEndOf({ address, port }: Flow): string {
  return `${address}:${port}`;
}

/** The mesh of the node. Effects follow at the end of the event loop turn, as in a `MeshNode`. */
function viewedMesh(node: SimNode, loop: EventLoop, { onPodMessage }: SimProxyParts): ViewedMesh {
  let isDue = false;
  const soon = <T>(result: T): T => {
    if (isDue) return result;
    isDue = true;
    loop.immediate(() => {
      isDue = false;
      node.performAll();
    });
    return result;
  };
  return {
    put: (change) => soon(node.mesh?.put(change, node.clockMs) ?? 0),
    end: (shard, key, longerMs) => soon(node.mesh?.end(shard, key, node.clockMs, longerMs) ?? 0),
    merge: (record) => soon(node.mesh?.merge(record, node.clockMs) ?? false),
    send: (pod, payload) => {
      onPodMessage?.(pod, payload);
      return soon(node.mesh?.send(pod, payload) ?? false);
    },
    handOver: (shard, pod) => soon(node.mesh?.handOver(shard, pod, node.clockMs)),
    setNextOwner: (shard, pod) => {
      soon(node.mesh)?.setNextOwner(shard, pod, node.clockMs);
    },
    renewRoster: () => {
      soon(node.mesh)?.renewRoster(node.clockMs);
    },
    hasJustWoken: () => node.mesh?.hasJustWoken(node.clockMs) ?? false,
    mayAct: (shard) => node.mesh?.mayAct(shard, node.clockMs) ?? false,
    isRenewed: (shard, withinMs) => node.mesh?.isRenewed(shard, withinMs, node.clockMs) ?? false,
    suspectAfterMs: node.options.suspectAfterMs,
    ownerOf: (shard) => node.mesh?.ownerOf(shard),
    silentMembers: () => node.mesh?.silentMembers(node.clockMs) ?? [],
    isCutOff: (forMs) => node.mesh?.isCutOff(node.clockMs, forMs) ?? false,
    framesTo: (pod) => node.mesh?.framesTo(pod) ?? 0,
    isStuckTowards: (pod) => node.mesh?.isStuckTowards(pod) ?? false,
    streamTo: (pod) => node.mesh?.streamTo(pod) ?? 0,
    bootOf: (pod) => node.mesh?.bootOf(pod) ?? '',
    hasEnded: (shard, key) => node.mesh?.hasEnded(shard, key) ?? false,
    copiesOfOthers: (...search) => node.mesh?.journal.copiesOfOthers(...search) ?? [],
    setLeaving: (isLeaving) => node.mesh?.setLeaving(isLeaving),
    setResigned: (hasResigned) => node.mesh?.setResigned(hasResigned),
    report: () => node.mesh?.report(node.clockMs) ?? meshReport(),
  };
}
