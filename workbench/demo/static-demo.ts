import type { DemoPage } from './demo-page.ts';
import { DemoRun, type DemoPod } from './demo-run.ts';
import type { DemoScreen } from './demo-screen.ts';
import { DemoAudio } from './demo-audio.ts';
import { FailoverWatch } from './demo-watch.ts';
import { FIRST_DEMO_NETWORK, freeNetwork } from '../free-network.ts';
import { hostPort } from '../phones/phone-address.ts';
import { StaticCluster } from '../static/static-cluster.ts';
import type { StaticPod } from '../static/static-pod.ts';
import { pause } from '../until.ts';
import { wallClockMs } from '../wall-clock.ts';

const TALK_MS = 1000;

/** The demo without Kubernetes: one of three proxies is killed under live calls; with audio, then also a media relay. */
export class StaticDemo {
  readonly #screen: DemoScreen;
  readonly #hasAudio: boolean;
  readonly #page: DemoPage | undefined;
  #run: DemoRun | undefined;
  #audio: DemoAudio | undefined;
  #cluster: StaticCluster | undefined;

  constructor(screen: DemoScreen, hasAudio: boolean, page?: DemoPage) {
    this.#screen = screen;
    this.#hasAudio = hasAudio;
    this.#page = page;
  }

  /** Resolves to the exit code. */
  async play(count: number): Promise<number> {
    this.#screen.text(`Rehome demo: ${count} live calls on three proxies during a kill -9`);
    const network = await freeNetwork(FIRST_DEMO_NETWORK);
    const run = (this.#run = await DemoRun.open(this.#screen, network));
    const audio = this.#hasAudio ? (this.#audio = new DemoAudio(run, network)) : undefined;
    run.chapter('Start three proxies');
    const { pods } = (this.#cluster = await StaticCluster.start({
      callees: [run.target],
      network,
      configure: (config) => audio?.use(config),
    }));
    for (const { name, pid, place } of pods)
      run.event(`${name} is ready at ${hostPort(place.public)} (process ${String(pid)})`);
    await run.place(count, pods.map(demoPod), this.#page?.talkEveryMs);
    await this.#page?.open('--url', pods.map(({ url }) => url).join());
    await audio?.begin(run.callsAt(pods.map(demoPod)));
    await pause(TALK_MS);
    await this.#page?.wait();
    await this.#kill(pods, run);
    await this.#page?.wait();
    await audio?.killRelay();
    return run.check();
  }

  logs(): string[] {
    return this.#cluster?.pods.map(({ files }) => files.log) ?? [];
  }

  /** Stops everything that was started. */
  async clear(): Promise<void> {
    await this.#cluster?.stop();
    await this.#audio?.close();
    await this.#run?.close();
  }

  async #kill(pods: readonly StaticPod[], run: DemoRun): Promise<void> {
    const busiest = run.busiest(pods.map(demoPod));
    const victim = pods.find(({ name }) => name === busiest.name);
    if (victim === undefined) return;
    const survivors = pods.filter((pod) => pod !== victim);
    const calls = run.callsAt([busiest]);
    run.chapter('Kill one of them');
    const watch = await FailoverWatch.begin(this.#screen, victim, survivors);
    const sinceMs = wallClockMs();
    run.noteKill(calls);
    run.event(`$ kill -9 ${String(victim.pid)}   # ${victim.name} has ${calls.length} calls`, 'bad');
    victim.signal('SIGKILL');
    let isMoving = true;
    const watched = watch.follow(() => isMoving);
    const departure = { from: busiest, sinceMs, deadAtMs: wallClockMs() };
    await run.waitForMove(calls, departure).finally(() => (isMoving = false));
    await watched;
    await this.#audio?.show();
    await run.report('on the killed proxy', calls, sinceMs);
  }
}

/** A static pod as the demo sees it. */
export function demoPod({ name, place }: StaticPod): DemoPod {
  return { name, at: place.public };
}
