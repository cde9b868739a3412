import type { Agent } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import type { KubeConfig } from '@kubernetes/client-node';
import { KEEP_ALIVE, type ConnectionOptions, type ApiConnections } from './access.ts';

/** Interval at which files are read and expired tokens are replaced. */
const RENEWAL_MS = 60_000;
/** Time limit for a credential plugin or an identity provider, which may wait for a user. */
const TIMEOUT_MS = 60_000;

/** Persistent connections with the credentials and the proxy of a kubeconfig. Concurrent requests share one run of a credential plugin. */
export class KubeconfigConnections implements ApiConnections {
  readonly #config: KubeConfig;
  #options: Promise<ConnectionOptions> | undefined;
  #latest: ConnectionOptions | undefined;
  #appliedAtMs = 0;

  constructor(config: KubeConfig) {
    this.#config = config;
  }

  /** The options of a request. Rejects with a message of one line if there are no credentials. */
  optionsFor(): Promise<ConnectionOptions> {
    const nowMs = performance.now();
    if (this.#options === undefined || nowMs - this.#appliedAtMs > RENEWAL_MS) {
      this.#appliedAtMs = nowMs;
      this.#options = this.#apply();
    }
    return this.#options;
  }

  renew(rejected: ConnectionOptions): void {
    // Newer credentials may have arrived in the meantime.
    if (rejected === this.#latest) this.#forget();
  }

  close(): void {
    (this.#latest?.agent as Agent | undefined)?.destroy();
  }

  async #apply(): Promise<ConnectionOptions> {
    const options: ConnectionOptions = {};
    try {
      await Promise.race([this.#config.applyToHTTPSOptions(options), timeout()]);
    } catch (error) {
      this.#forget();
      const [line = ''] = (error as Error).message.trim().split('\n');
      throw new Error(`credentials: ${line}`, { cause: error });
    }
    const { ca, cert, key } = options;
    // The library's agent would close each connection after its request, and would keep the first certificates. So it
    // is given keep-alive and the current certificates.
    const agent = options.agent as Agent;
    Object.assign(agent, { keepAlive: true });
    Object.assign(agent.options, { ca, cert, key, ...KEEP_ALIVE });
    this.#latest = options;
    return options;
  }

  #forget(): void {
    this.#options = undefined;
    // Setting the policy empties the library's cache of credentials from plugins.
    this.#config.setExecCredentialPluginPolicy(undefined);
  }
}

async function timeout(): Promise<never> {
  await sleep(TIMEOUT_MS, undefined, { ref: false });
  throw new Error(`none within ${String(TIMEOUT_MS)} ms`);
}
