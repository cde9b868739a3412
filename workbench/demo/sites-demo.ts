import { FIRST_DEMO_NETWORK, freeNetwork } from '../free-network.ts';
import { hostPort } from '../phones/phone-address.ts';
import { podsIn, sitePlaces, untilCopied } from '../static/site-places.ts';
import { StaticCluster } from '../static/static-cluster.ts';
import type { StaticPod } from '../static/static-pod.ts';
import { pause } from '../until.ts';
import { wallClockMs } from '../wall-clock.ts';
import type { DemoPage } from './demo-page.ts';
import { DemoRun } from './demo-run.ts';
import type { DemoScreen } from './demo-screen.ts';
import { FailoverWatch } from './demo-watch.ts';
import { demoPod } from './static-demo.ts';

const TALK_MS = 1000;
const SITE = 'fra';

/** The demo of sites: the calls of a killed pod stay in its site, and those of a dead site go on in another one. */
export class SitesDemo {
  readonly #screen: DemoScreen;
  readonly #page: DemoPage | undefined;
  #run: DemoRun | undefined;
  #cluster: StaticCluster | undefined;

  constructor(screen: DemoScreen, page?: DemoPage) {
    this.#screen = screen;
    this.#page = page;
  }

  /** Resolves to the exit code. */
  async play(count: number): Promise<number> {
    this.#screen.text(`Rehome demo: ${count} live calls outlive their data centre`);
    const network = await freeNetwork(FIRST_DEMO_NETWORK);
    const run = (this.#run = await DemoRun.open(this.#screen, network));
    run.chapter('Start two proxies in fra, two in ams, and a witness in par');
    const places = sitePlaces(network);
    const { pods } = (this.#cluster = await StaticCluster.start({ callees: [run.target], network, places }));
    const proxies = pods.filter(({ place }) => place.role !== 'witness');
    for (const { name, pid, place } of proxies)
      run.event(`${name} is ready at ${hostPort(place.public)} (process ${String(pid)})`);
    await untilCopied(pods);
    run.event('each shard has a standby in its own site, and a copy in the other one', 'dim');
    await run.place(count, proxies.map(demoPod), this.#page?.talkEveryMs);
    await this.#page?.open('--url', pods.map(({ url }) => url).join());
    // A pod that has started late may have no calls.
    const load = (pod: StaticPod): number => run.callsAt([demoPod(pod)]).length;
    for (const victim of podsIn(SITE, pods).toSorted((one, other) => load(other) - load(one))) {
      await pause(TALK_MS);
      await this.#page?.wait();
      await untilCopied(pods);
      const survivors = proxies.filter((pod) => pod.running && pod !== victim);
      await this.#kill(victim, survivors, run);
    }
    return run.check();
  }

  logs(): string[] {
    return this.#cluster?.pods.map(({ files }) => files.log) ?? [];
  }

  /** Stops everything that was started. */
  async clear(): Promise<void> {
    await this.#cluster?.stop();
    await this.#run?.close();
  }

  async #kill(victim: StaticPod, survivors: readonly StaticPod[], run: DemoRun): Promise<void> {
    const isLast = podsIn(SITE, survivors).length === 0;
    run.chapter(isLast ? `Kill what is left of ${SITE}` : `Kill a proxy in ${SITE}`);
    const from = demoPod(victim);
    const calls = run.callsAt([from]);
    const watch = await FailoverWatch.begin(this.#screen, victim, survivors);
    const sinceMs = wallClockMs();
    run.noteKill(calls);
    run.event(`$ kill -9 ${String(victim.pid)}   # ${victim.name} has ${calls.length} calls`, 'bad');
    victim.signal('SIGKILL');
    if (isLast)
      run.event('ams waits for 5 s (sites.takeoverAfter): the WAN might only be down briefly', 'dim');
    let isMoving = true;
    const watched = watch.follow(() => isMoving);
    await run
      .waitForMove(calls, { from, sinceMs, deadAtMs: wallClockMs() })
      .finally(() => (isMoving = false));
    await watched;
    const shares = survivors.map((pod) => `${run.callsAt([demoPod(pod)]).length} on ${pod.name}`);
    run.event(`the calls are now: ${shares.join(', ')}`);
    await run.report(isLast ? 'in the dead site' : 'on the killed proxy', calls, sinceMs);
  }
}
