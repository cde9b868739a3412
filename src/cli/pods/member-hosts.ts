import { isIP } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { formatHostPort } from '../../common/host-port.ts';
import type { PodDetails } from '../../schema/reports/pod-report.ts';

/** How long a request waits for the first answer of the pod, before it uses the system's resolver. */
const PATIENCE_MS = 2_000;
/** After this time the pod is asked again, in the background. */
const FRESH_MS = 10_000;

/** The addresses of the members' host names, as one pod knows them. Unlike a command, the pod keeps them while DNS fails. */
export class MemberHosts {
  readonly #ask: () => Promise<PodDetails>;
  #addresses: PodDetails['memberHosts'];
  #askedMs = -Infinity;
  #firstAnswer: Promise<void> | undefined;

  constructor(ask: () => Promise<PodDetails>) {
    this.#ask = ask;
  }

  /** The URL with an IP address in place of its host name, if the pod knows one. */
  async resolve(url: URL): Promise<URL> {
    if (isIP(url.hostname) !== 0 || url.hostname.startsWith('[')) return url;
    if (performance.now() - this.#askedMs > FRESH_MS) {
      const answer = this.#renew();
      this.#firstAnswer ??= Promise.race([answer, sleep(PATIENCE_MS, undefined, { ref: false })]);
    }
    await this.#firstAnswer;
    const [, address] =
      Object.entries(this.#addresses ?? {}).find(([host]) => host.toLowerCase() === url.hostname) ?? [];
    return address === undefined ? url : new URL(`http://${formatHostPort(address, Number(url.port || 80))}`);
  }

  async #renew(): Promise<void> {
    this.#askedMs = performance.now();
    this.#addresses = await this.#ask().then(
      ({ memberHosts }) => memberHosts,
      () => this.#addresses,
    );
  }
}
