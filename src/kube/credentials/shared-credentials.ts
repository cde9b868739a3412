import { setTimeout as sleep } from 'node:timers/promises';
import { HttpMethod, KubeConfig, RequestContext, type DispatcherOptions } from '@kubernetes/client-node';
import { Agent, interceptors, type Dispatcher } from 'undici';
import { trusting } from '../../runtime/trusted-authorities.ts';

/** Interval at which files are read and expired tokens are replaced. */
const RENEWAL_MS = 60_000;
/** Time limit for a credential plugin or an identity provider, which may wait for a user. */
const TIMEOUT_MS = 60_000;

/** What the library has made of a kubeconfig. The dispatcher has the certificates, the proxy and the open connections. */
interface Applied {
  headers: Record<string, string>;
  dispatcher: Dispatcher;
}

/** A kubeconfig that trusts each certificate of its CA file. A new one has cached neither the token of a file nor that of a plugin. */
class TrustingKubeConfig extends KubeConfig {
  constructor(source: KubeConfig) {
    super();
    this.loadFromOptions(source);
  }

  override createDispatcherOptions(
    ...given: Parameters<KubeConfig['createDispatcherOptions']>
  ): DispatcherOptions {
    const options = super.createDispatcherOptions(...given);
    const trust = trusting(given[1].ca);
    if (options.type === 'agent') return { ...options, connect: { ...options.connect, ...trust } };
    return options.type === 'none'
      ? options
      : { ...options, requestTls: { ...options.requestTls, ...trust } };
  }
}

/**
 * A kubeconfig whose requests share their credentials and connections for a minute. The library alone would open a
 * connection for each request, and would run a credential plugin for each of several concurrent requests.
 *
 * The library sends with `fetch`, which refuses ports such as 6666 (Fetch Standard, "Port blocking"). So it is given the
 * server without its port, and the dispatcher puts the port back.
 */
export class SharedCredentials extends KubeConfig {
  readonly #server: URL;
  #source: KubeConfig;
  #applied: Promise<Applied> | undefined;
  #appliedAtMs = 0;
  #generation = 0;

  constructor(source: KubeConfig) {
    super();
    this.loadFromOptions(source);
    this.clusters = source.clusters.map((cluster) => ({ ...cluster, server: withoutPort(cluster.server) }));
    this.#server = new URL(source.getCurrentCluster()?.server ?? '');
    this.#source = new TrustingKubeConfig(source);
  }

  /** Counts the calls of `renew` that had an effect. */
  get generation(): number {
    return this.#generation;
  }

  /** Rejects with a message of one line if there are no credentials. */
  override async applySecurityAuthentication(request: RequestContext): Promise<void> {
    if (this.#applied === undefined || performance.now() - this.#appliedAtMs > RENEWAL_MS) {
      this.#appliedAtMs = performance.now();
      this.#applied = this.#apply();
    }
    const { headers, dispatcher } = await this.#applied;
    for (const [name, value] of Object.entries(headers)) request.setHeaderParam(name, value);
    // The library's watch reports only the status code of a refusal. The interceptor adds the message and Retry-After.
    const isWatch = new URL(request.getUrl()).searchParams.has('watch');
    request.setDispatcher(
      dispatcher.compose(
        overHttp1,
        withPortOf(this.#server),
        ...(isWatch ? [interceptors.responseError()] : []),
      ),
    );
  }

  /** Discards the credentials of a generation, which the server has rejected. Newer ones stay. */
  renew(generation: number): void {
    if (generation !== this.#generation) return;
    this.#generation++;
    this.#applied = undefined;
    this.#source = new TrustingKubeConfig(this.#source);
  }

  /** Closes the current connections; their pending requests fail. */
  close(): void {
    this.#applied?.then(({ dispatcher }) => dispatcher.destroy()).catch(() => undefined);
    this.#applied = undefined;
  }

  async #apply(): Promise<Applied> {
    const sample = new RequestContext(this.getCurrentCluster()?.server ?? '', HttpMethod.GET);
    try {
      await Promise.race([this.#source.applySecurityAuthentication(sample), timeout()]);
    } catch (error) {
      this.#applied = undefined;
      const [line = ''] = (error as Error).message.trim().split('\n');
      throw new Error(`credentials: ${line}`, { cause: error });
    }
    // The name appears in the server's audit log, and as the manager of patched fields.
    sample.setHeaderParam('User-Agent', 'rehome');
    return { headers: sample.getHeaders(), dispatcher: sample.getDispatcher() ?? new Agent() };
  }
}

/** Over HTTP/1.1, a request that times out takes its connection with it. Over HTTP/2, all requests would stay on a dead one. */
const overHttp1: Dispatcher.DispatcherComposeInterceptor = (dispatch) => (options, handler) =>
  dispatch({ ...options, allowH2: false } as Dispatcher.DispatchOptions, handler);

function withoutPort(server: string): string {
  return Object.assign(new URL(server), { port: '' }).href.replace(/\/$/, '');
}

function withPortOf({ origin }: URL): Dispatcher.DispatcherComposeInterceptor {
  const portless = withoutPort(origin);
  return (dispatch) => (options, handler) =>
    dispatch(String(options.origin) === portless ? { ...options, origin } : options, handler);
}

async function timeout(): Promise<never> {
  await sleep(TIMEOUT_MS, undefined, { ref: false });
  throw new Error(`none within ${String(TIMEOUT_MS)} ms`);
}
