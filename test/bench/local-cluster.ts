import type { DialogShard } from '../../src/schema/resources/dialog-shard.ts';
import { DIALOG_SHARDS } from '../../src/kube/kinds.ts';
import type { DemoCluster } from '../../workbench/demo/demo-cluster.ts';

/** Configuration of the benchmarks on `rehome local`. */
export interface EdgeOptions {
  replicas: number;
  shards: number;
  /** host:port of the callees. */
  callee: string;
}

export const PUBLIC_PORT = 5060;
export const INTERNAL_PORT = 5070;

/** A SipCluster that does not rebalance shards. */
export function edgeDocument({ replicas, shards, callee }: EdgeOptions): string {
  return `apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: edge }
spec:
  replicas: ${replicas}
  shards: ${shards}
  listeners:
    - { name: public, port: ${PUBLIC_PORT}, sources: [127.0.0.0/8] }
    - { name: internal, port: ${INTERNAL_PORT} }
  routes: [{ from: public, to: phones, via: internal }]
  targets: [{ name: phones, addresses: ["${callee}"] }]
`;
}

/** Watches DialogShards until it is stopped. */
export function watchShards(local: DemoCluster, onShard: (shard: DialogShard) => void): { stop: () => void } {
  const ended = new AbortController();
  const client = local.connect();
  const follow = async (): Promise<void> => {
    const api = await client;
    const { resourceVersion } = await api.list(DIALOG_SHARDS, { namespace: 'default' });
    await api.watch(
      DIALOG_SHARDS,
      { namespace: 'default', resourceVersion, signal: ended.signal },
      (event) => {
        if (event.type === 'MODIFIED') onShard(event.object);
      },
    );
  };
  const failed = follow();
  // A broken watch shows in the missing results.
  failed.catch(() => undefined);
  return {
    stop: () => {
      ended.abort();
      void client.then((api) => {
        api.close();
      });
    },
  };
}
