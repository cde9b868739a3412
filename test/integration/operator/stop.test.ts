import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from '@jest/globals';
import { LEASES, PODS, SIP_CLUSTERS } from '../../../src/kube/kinds.ts';
import { ApiServer } from '../../../workbench/kubernetes/server/api-server.ts';
import type { MemoryKubernetes } from '../../../workbench/kubernetes/api/memory-api.ts';
import { kubeconfigText } from '../../../workbench/kubernetes/machine/kubeconfig-file.ts';
import { until } from '../../../workbench/until.ts';
import { OWN_NETWORK } from '../../own-network.ts';
import { ROOT } from '../../../scripts/repository.ts';
import { newKubernetes, sipCluster } from '../../unit/operator/memory.ts';

const LIMIT_MS = 300_000;
const START_MS = 60_000;
/** Grace period of the operator's pod. */
const GRACE_MS = 30_000;

const cleanUp: (() => Promise<void> | void)[] = [];

afterEach(async () => {
  for (const act of cleanUp.splice(0).reverse()) await act();
});

/** `rehome operator` as a process, with an in-memory API that can stop answering. */
class Scene {
  readonly api = newKubernetes();
  isMute = false;
  /** Number of unanswered requests. */
  unanswered = 0;
  readonly #host: string;
  #child: ChildProcess | undefined;

  constructor(host: string) {
    this.#host = host;
  }

  async start(): Promise<void> {
    const server = new ApiServer({ api: this.#mutable(), host: '127.0.0.1', port: 0 });
    const access = await server.listen();
    cleanUp.push(() => server.close());
    const folder = mkdtempSync(join(tmpdir(), 'rehome-stop-'));
    const kubeconfig = join(folder, 'kubeconfig');
    writeFileSync(kubeconfig, kubeconfigText(access));
    cleanUp.push(() => {
      rmSync(folder, { recursive: true });
    });
    const env = { ...process.env, NODE_OPTIONS: '', POD_IP: this.#host, POD_NAMESPACE: 'rehome-system' };
    const args = ['operator', '--kubeconfig', kubeconfig];
    const child = spawn(`${ROOT}bin/rehome`, args, { env, stdio: 'ignore' });
    cleanUp.push(() => {
      child.kill('SIGKILL');
    });
    this.#child = child;
    await until(() => this.#answers(), START_MS, 'the operator to answer');
  }

  /** Sends SIGTERM and returns the exit code, or the signal that ended the process. */
  async end(): Promise<unknown> {
    const child = this.#child;
    child?.kill('SIGTERM');
    await until(() => child?.exitCode !== null || child.signalCode !== null, GRACE_MS, 'the operator to end');
    return child?.exitCode ?? child?.signalCode;
  }

  /** The holder of the Lease. */
  async holder(): Promise<string | undefined> {
    const { items } = await this.api.list(LEASES, { namespace: 'rehome-system' });
    return items[0]?.spec.holderIdentity;
  }

  async untilPodsMade(): Promise<void> {
    await this.api.create(SIP_CLUSTERS, sipCluster('edge'));
    await until(async () => (await this.api.list(PODS, {})).items.length === 3, START_MS, 'three pods');
  }

  /** The API as the server sees it: no call returns while `isMute`. */
  #mutable(): MemoryKubernetes {
    return new Proxy(this.api, {
      get: (api, name) => {
        const member = Reflect.get(api, name) as unknown;
        if (typeof member !== 'function') return member;
        return (...args: unknown[]): unknown => {
          if (!this.isMute) return Reflect.apply(member, api, args);
          this.unanswered++;
          return new Promise(() => undefined);
        };
      },
    });
  }

  async #answers(): Promise<boolean> {
    try {
      return (await fetch(`http://${this.#host}:9090/healthz`)).ok;
    } catch {
      return false;
    }
  }
}

describe('an operator that is shut down', () => {
  test(
    'releases its Lease and exits with 0',
    async () => {
      const scene = new Scene(`${OWN_NETWORK}.0.1`);
      await scene.start();
      await scene.untilPodsMade();
      expect(await scene.holder()).toMatch(/^operator_/);
      expect(await scene.end()).toBe(0);
      expect(await scene.holder()).toBe('');
    },
    LIMIT_MS,
  );

  test(
    'exits with 0 within its grace period, even if the API server does not answer',
    async () => {
      const [leading, starting] = [new Scene(`${OWN_NETWORK}.0.2`), new Scene(`${OWN_NETWORK}.0.3`)];
      starting.isMute = true;
      await Promise.all([leading.start(), starting.start()]);
      await leading.untilPodsMade();
      leading.isMute = true;
      // From now on, all requests hang.
      await until(() => leading.unanswered > 0, START_MS, 'a request without an answer');
      expect(starting.unanswered).toBeGreaterThan(0);
      expect(await Promise.all([leading.end(), starting.end()])).toEqual([0, 0]);
    },
    LIMIT_MS,
  );
});
