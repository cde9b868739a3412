import type { ProgramEffect } from '../../../src/mesh/node/mesh-node.ts';
import type { MeshEffect } from '../../../src/mesh/protocol/index.ts';
import { TokenKeys } from '../../../src/proxy/base/keys.ts';
import type { Runtime } from '../../../src/proxy/base/runtime.ts';
import { MeshView, type ViewedMesh } from '../../../src/proxy/cluster/mesh-view.ts';
import { Pod } from '../../../src/proxy/pod.ts';
import { TargetHosts } from '../../../src/proxy/transport/dns/target-hosts.ts';
import type { Send } from '../../../src/proxy/transport/flow.ts';
import { fakeRuntime, meshReport, proxyConfig } from '../../unit/proxy/fakes.ts';
import type { Network } from '../network.ts';
import type { Program, SimNode } from '../node.ts';

const START_OF_TIME_MS = 1_700_000_000_000;

/** What all processes of a pod have. */
export interface SimProxyParts {
  readonly network: Network;
  /** Settings of the config that differ from those of `proxyConfig`. */
  readonly config: Record<string, unknown>;
  /** Sends a SIP message to a phone. */
  readonly send: Send;
}

/** A process of a real pod on a simulated mesh, without sockets. */
export class SimProxy implements Program {
  readonly pod: Pod;

  constructor(node: SimNode, { network, config, send }: SimProxyParts) {
    const runtime = runtimeOf(node, network);
    this.pod = new Pod({
      config: proxyConfig(config),
      runtime,
      mesh: new MeshView(node.name, viewedMesh(node, network)),
      relayChannel: { ask: () => undefined, close: () => Promise.resolve() },
      tokens: new TokenKeys([{ id: 'key', secret: 'key' }]),
      targetHosts: new TargetHosts(
        runtime,
        () => Promise.resolve([]),
        () => Promise.resolve(new Map()),
      ),
      touchReport: () => undefined,
      sockets: {
        isCongested: () => false,
        start: () => Promise.resolve(),
        close: () => Promise.resolve(),
        connectionTo: () => undefined,
        hasConnection: () => false,
        isConnected: () => false,
        tlsFailureOf: () => undefined,
        send,
      },
    });
  }

  read(shard: string, key: string): Uint8Array | undefined {
    return this.pod.cluster.records.read(shard, key);
  }

  effect(effect: MeshEffect): void {
    this.pod.takeover.events.dispatch(effect as ProgramEffect);
  }
}

/** A clock and random values that end with the process. */
function runtimeOf(node: SimNode, network: Network): Runtime {
  const { process } = node;
  const clock = {
    nowMs: () => node.clockMs,
    after: (delayMs: number, callback: () => void): void => {
      network.after(delayMs, () => {
        if (node.process === process) callback();
      });
    },
  };
  return {
    ...fakeRuntime(clock),
    wallMs: () => START_OF_TIME_MS + network.nowMs,
    random: {
      hex: (digits) =>
        Array.from({ length: digits }, () => Math.floor(network.random() * 16).toString(16)).join(''),
      next: network.random,
    },
  };
}

/** The mesh of the node. Effects follow at the end of the event loop turn, as in a `MeshNode`. */
function viewedMesh(node: SimNode, network: Network): ViewedMesh {
  const soon = (): void => {
    const { process } = node;
    network.after(0, () => {
      if (node.process === process) node.call(() => undefined);
    });
  };
  return {
    put: (change) => {
      soon();
      return node.mesh?.put(change, node.clockMs) ?? 0;
    },
    end: (shard, key) => {
      soon();
      return node.mesh?.end(shard, key, node.clockMs) ?? 0;
    },
    merge: (record) => {
      soon();
      return node.mesh?.merge(record, node.clockMs) ?? false;
    },
    send: (pod, payload) => {
      soon();
      return node.mesh?.send(pod, payload) ?? false;
    },
    hasJustWoken: () => node.mesh?.hasJustWoken(node.clockMs) ?? false,
    mayAct: (shard) => node.mesh?.mayAct(shard, node.clockMs) ?? false,
    ownerOf: (shard) => node.mesh?.ownerOf(shard),
    silentMembers: () => node.mesh?.silentMembers(node.clockMs) ?? [],
    handOver: (shard, pod) => {
      soon();
      return node.mesh?.handOver(shard, pod, node.clockMs);
    },
    report: () => node.mesh?.report(node.clockMs) ?? meshReport(),
  };
}
