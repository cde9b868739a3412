import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer, isIP, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { parse } from 'yaml';
import { readFile } from '../../scripts/repository.ts';
import { at } from '../../workbench/free-network.ts';
import type { SocketAddress } from '../../workbench/phones/phone-address.ts';
import type { PhoneCall } from '../../workbench/phones/phone-call.ts';
import { openTcp, openTls, openUdp, type OpenSocket } from '../../workbench/phones/phone-socket.ts';
import { Phone, type PhoneOptions, type PlaceOptions } from '../../workbench/phones/phone.ts';
import { placeOf, StaticCluster } from '../../workbench/static/static-cluster.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { until } from '../../workbench/until.ts';
import { configsOfInit, withRecipe } from '../init-files.ts';
import { pemIn, TestAuthority } from '../test-authority.ts';
import type { Account } from './digest-check.ts';
import { withHabits, type Habits } from './imitations.ts';
import { testNetwork } from './network.ts';

export const WITHIN_MS = 60_000;

/** The two ends of a call. */
export type Ends = readonly [caller: PhoneCall, callee: PhoneCall];

/** The files of `rehome init` with a recipe on three pods, between imitations on loopback. The name of each provider is `localhost`. */
export class RecipeScene {
  /** The requests that an imitation has refused. */
  readonly refused: string[] = [];
  readonly authority = new TestAuthority();
  readonly closing: (() => unknown)[] = [() => this.authority.remove()];
  network = 0;
  pods: readonly StaticPod[] = [];
  /** The pod to which any name in a Request-URI resolves for the imitations. */
  #dialled: SocketAddress;
  readonly #victims: StaticPod[] = [];

  /** A pod that has not failed, and is not about to. Undefined until the pods have started. */
  get sparedPod(): StaticPod | undefined {
    return this.pods.findLast((pod) => !this.#victims.includes(pod));
  }

  static async create(): Promise<RecipeScene> {
    return Object.assign(new RecipeScene(), { network: await testNetwork() });
  }

  at(host: number, port = 5060): SocketAddress {
    return at(this.network, host, port);
  }

  /** An address to which `localhost` resolves, with a free port. */
  async atLocalhost(): Promise<SocketAddress> {
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { address, port } = server.address() as AddressInfo;
    await once(server.close(), 'close');
    return { address, port };
  }

  /** Over TLS, its certificate is only for `localhost`, and not for its address. */
  async open(options: PhoneOptions, habits: Habits = {}): Promise<Phone> {
    const identity = pemIn(this.authority.issue('provider', 'DNS:localhost'));
    const sockets = {
      UDP: openUdp,
      TCP: openTcp,
      TLS: openTls({ ...identity, ca: this.authority.certificate }),
    };
    const open = withHabits(sockets[options.transport ?? 'UDP'], habits, this.refused);
    const openSocket: OpenSocket = async (local, use) => {
      const socket = await open(local, use);
      return { ...socket, send: (text, to) => socket.send(text, isIP(to.address) ? to : this.#dialled) };
    };
    const phone = await Phone.open({ ...options, openSocket, keepMessages: true });
    this.closing.push(() => phone.close());
    return phone;
  }

  /** The directory with the credentials of an account. */
  credentials({ password, user }: Account): string {
    const directory = join(this.authority.directory, 'credentials');
    mkdirSync(directory);
    writeFileSync(join(directory, 'username'), user);
    writeFileSync(join(directory, 'password'), password);
    return directory;
  }

  /** The directory with a certificate for all pods. */
  get certificate(): string {
    return this.authority.issue('pods', [11, 12, 13].map((host) => `IP:${this.at(host).address}`).join(','));
  }

  /**
   * Starts the pods with what `rehome init` writes for these options, and with a recipe in which each key of `replaced` gives way to its
   * value. `inside` has further settings of that listener.
   */
  async start(
    recipe: string,
    options: { trunk: string; servers: string },
    replaced: Record<string, string> = {},
    inside: object = {},
  ): Promise<void> {
    let text = readFile(`examples/recipes/${recipe}.yaml`);
    for (const [given, own] of Object.entries(replaced)) {
      assert.ok(text.includes(given), `the recipe has no ${given}`);
      text = text.replaceAll(given, own);
    }
    const places = [0, 1, 2].map((index) => placeOf(this.network, index));
    const machines = places.map((place) => place.public.address).join();
    const configs = configsOfInit({ ...options, machines }).map((each) => withRecipe(each, parse(text)));
    // No pod may look up or contact a real provider.
    for (const { addresses = [], sources = [] } of [...configs[0].targets, ...configs[0].listeners])
      for (const each of [...addresses, ...sources]) assert.match(each, /^(?:127\.|localhost\b)/);
    const launcher = ['env', `NODE_EXTRA_CA_CERTS=${join(this.authority.directory, 'ca.crt')}`];
    const cluster = await StaticCluster.start({
      network: this.network,
      callees: [],
      places: places.map((place) => ({ ...place, launcher })),
      configure: (config, place) => {
        const { listeners, routes, targets } = configs.find(({ pod }) => pod === place.pod);
        Object.assign(listeners[1], inside);
        Object.assign(config, {
          listeners,
          routes,
          targets,
          drain: { relayWait: '1s' },
          failover: { warmUp: false },
        });
      },
    });
    this.closing.push(() => cluster.stop());
    this.pods = cluster.pods;
  }

  /** Places a call, and waits for its answer at one of the callees. */
  async call(
    from: Phone,
    to: SocketAddress,
    callees: readonly Phone[],
    options: PlaceOptions,
  ): Promise<Ends> {
    this.#dialled = to;
    const caller = from.place(to, /:([^@]+)@/.exec(options.uri ?? '')?.[1] ?? '100', options);
    assert.equal(await caller.established, 200, this.refused[0]);
    const isOther = (call: PhoneCall): boolean => call.identity.callId === caller.identity.callId;
    return [caller, callees.flatMap(({ calls }) => calls).find(isOther)];
  }

  /**
   * Kills one pod and drains another, each with two calls of each kind. Both ends of each call have to get a re-INVITE. When the pod is
   * gone, the caller ends one of the two calls, and the callee the other.
   */
  async playFailures(kinds: readonly ((pod: StaticPod) => Promise<Ends>)[]): Promise<void> {
    for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
      const pod = await this.#nextVictim();
      const calls: Ends[] = [];
      for (const place of kinds) calls.push(await place(pod), await place(pod));
      await until(() => calls.every(([, callee]) => got(callee, 'ACK')), WITHIN_MS, 'the ACKs');
      pod.signal(signal);
      await until(
        () => calls.flat().every(wasRehomed),
        WITHIN_MS,
        `a re-INVITE at each end after ${pod.name}`,
      );
      await pod.ended();
      for (const [index, ends] of calls.entries()) {
        const [leaving, other] = index % 2 === 0 ? ends : ends.toReversed();
        assert.equal((await leaving.bye()).status, 200);
        await until(() => got(other, 'BYE'), WITHIN_MS, `the BYE of call ${index}`);
      }
      if (signal === 'SIGKILL') await this.#restart(pod);
    }
    assert.equal(this.refused.join(), '');
  }

  async close(): Promise<void> {
    for (const close of this.closing.splice(0).reverse()) await close();
  }

  /** On a busy machine, a pod may start so late that it has no shard, and so gets no calls. */
  async #nextVictim(): Promise<StaticPod> {
    const others = this.pods.filter((each) => !this.#victims.includes(each));
    let pod: StaticPod | undefined;
    const findOwner = async (): Promise<boolean> => {
      const statuses = await Promise.all(others.map((each) => each.status()));
      pod = others.find((_, index) => statuses[index]?.shards.some(({ role }) => role === 'owner'));
      return pod !== undefined;
    };
    await until(findOwner, WITHIN_MS, 'a pod with a shard');
    this.#victims.push(pod);
    return pod;
  }

  async #restart(pod: StaticPod): Promise<void> {
    pod.start();
    await until(() => pod.ready(), WITHIN_MS, `the restart of ${pod.name}`);
  }
}

/** The requests of a method that an end has received. */
export function requestsAt({ ledger }: PhoneCall, method: string): string[] {
  return ledger.entries
    .filter(({ repeat, text, way }) => way === 'received' && !repeat && text.startsWith(`${method} `))
    .map(({ text }) => text);
}

function got(end: PhoneCall, method: string): boolean {
  return requestsAt(end, method).length > 0;
}

/** The callee has got another ACK for the answer. */
function wasRehomed(end: PhoneCall): boolean {
  return requestsAt(end, 'ACK').length > Number(end.identity.side === 'callee');
}
