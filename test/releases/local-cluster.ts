import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { KubeObject } from '../../src/schema/resources/object-type.ts';
import { until } from '../../workbench/until.ts';

/** What an operator and its pods have stored. */
export interface ClusterRecording {
  /** `dataDir/state` of a pod. */
  state: object;
  objects: KubeObject[];
}

const KINDS = ['sipclusters', 'dialogshards', 'secrets', 'configmaps', 'leases'];

/** Runs examples/two-pods.yaml, in which the operator votes, with the checkout in a folder. Needs kubectl. */
export async function runLocalCluster(root: string): Promise<ClusterRecording> {
  const folder = mkdtempSync(join(tmpdir(), 'rehome-release-'));
  const kubeconfig = join(folder, 'kubeconfig');
  const env = { ...process.env, REHOME_LOCAL_DIR: folder, KUBECONFIG: kubeconfig };
  const program = join(root, 'bin/rehome');
  const local = spawn(program, ['local', '-f', join(root, 'examples/two-pods.yaml')], {
    env,
    stdio: 'ignore',
  });
  const exited = once(local, 'exit');
  const list = (kind: string): KubeObject[] => {
    // The first release writes no kubeconfig, and has a `get` of its own.
    const client = existsSync(kubeconfig) ? 'kubectl' : program;
    const json = execFileSync(client, ['get', kind, '-A', '-o', 'json'], { env, encoding: 'utf8' });
    return (JSON.parse(json) as { items: KubeObject[] }).items;
  };
  const states = (): string[] => globSync(join(folder, 'pods/**/{state,told}'));
  try {
    await until(() => states().length > 0, 120_000, 'a pod with a saved state');
    await until(
      () => JSON.stringify(list('sipclusters')).includes('"readyReplicas":2'),
      120_000,
      'two ready pods',
    );
    const objects = KINDS.flatMap(list).filter(
      ({ kind, metadata }) => kind !== 'Lease' || metadata.name.includes('rehome'),
    );
    // One shard stands for all.
    const shard = objects.find(({ kind }) => kind === 'DialogShard');
    return {
      state: JSON.parse(readFileSync(states()[0] ?? '', 'utf8')) as object,
      objects: objects.filter((object) => object.kind !== 'DialogShard' || object === shard),
    };
  } finally {
    local.kill('SIGINT');
    await exited;
    rmSync(folder, { recursive: true, force: true });
  }
}
