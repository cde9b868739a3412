import { SIP_PORT } from '../../src/common/transport.ts';
import type { Pod } from '../../src/kube/objects.ts';
import { DemoCluster } from './demo-cluster.ts';
import type { DemoPage } from './demo-page.ts';
import { DemoRun, type DemoPod } from './demo-run.ts';
import type { DemoScreen } from './demo-screen.ts';
import { look, ownedBy, podAt, stayingPods, untilSettled, type DemoView } from './demo-view.ts';
import { FIRST_DEMO_NETWORK, freeNetwork } from '../free-network.ts';
import { wallClockMs } from '../wall-clock.ts';

const REPLICAS = 3;
const SETTLES_WITHIN_MS = 40_000;
/** The phones of the demo answer at once, so nothing is under way for longer. */
const RELAY_WAIT_SECONDS = 10;

/** The demo on Kubernetes: under live calls, a pod is killed, a node is drained, and a pod is added. */
export class KubernetesDemo {
  readonly #screen: DemoScreen;
  readonly #page: DemoPage | undefined;
  #run: DemoRun | undefined;
  #cluster: DemoCluster | undefined;

  constructor(screen: DemoScreen, page?: DemoPage) {
    this.#screen = screen;
    this.#page = page;
  }

  /** Resolves to the exit code. */
  async play(count: number): Promise<number> {
    this.#screen.text(`Rehome demo: ${count} live calls during a kill -9, a node drain and a scale-out`);
    const network = await freeNetwork(FIRST_DEMO_NETWORK);
    const run = (this.#run = await DemoRun.open(this.#screen, network));
    run.chapter('Start a cluster of three pods');
    run.event('$ rehome local -f cluster.yaml --nodes 3');
    const cluster = (this.#cluster = await DemoCluster.start({ network, manifest: manifest(run.target) }));
    const view = await untilSettled(cluster, REPLICAS, SETTLES_WITHIN_MS);
    run.event('a shard is a group of calls that one pod owns and other pods copy', 'dim');
    for (const pod of view.pods) {
      const { name } = pod.metadata;
      const shards = `${ownedBy(view, name).length} of ${view.shards.length} shards`;
      run.event(`${name} is ready on ${pod.spec.nodeName ?? ''} and owns ${shards}`);
    }
    await run.place(count, view.pods.map(demoPod), this.#page?.talkEveryMs);
    await this.#page?.open('--kubeconfig', cluster.kubeconfig);
    await this.#page?.wait();
    await kill(cluster, run);
    await this.#page?.wait();
    const drained = await drain(cluster, run);
    await this.#page?.wait();
    await scaleOut(cluster, run, drained.node);
    run.event(`the drained pod relays late messages for ${RELAY_WAIT_SECONDS} s (relayWait)`, 'dim');
    await drained.ended;
    return run.check();
  }

  logs(): string[] {
    return this.#cluster?.logs() ?? [];
  }

  /** Stops everything that was started. */
  async clear(): Promise<void> {
    await this.#cluster?.stop();
    await this.#run?.close();
  }
}

async function kill(cluster: DemoCluster, run: DemoRun): Promise<void> {
  const { pods } = await look(cluster);
  const victim = run.busiest(pods.map(demoPod));
  const calls = run.callsAt([victim]);
  run.chapter('Kill a pod');
  const sinceMs = wallClockMs();
  run.noteKill(calls);
  run.event(`$ rehome kill ${victim.name}   # kill -9 of a pod with ${calls.length} calls`, 'bad');
  await cluster.steps.kill(victim.name);
  await run.waitForMove(calls, { from: victim, sinceMs, deadAtMs: wallClockMs() });
  const after = await untilSettled(cluster, REPLICAS, SETTLES_WITHIN_MS);
  run.event(`${victim.name} is back and owns shards again: ${sharesText(after, run)}`, 'good');
  await run.report('on the killed pod', calls, sinceMs);
}

async function drain(cluster: DemoCluster, run: DemoRun): Promise<{ node: string; ended: Promise<void> }> {
  const { pods } = await look(cluster);
  const operators = await cluster.operators();
  const operatorNodes = new Set(operators.map((pod) => pod.spec.nodeName));
  const withoutOperator = pods.filter((pod) => !operatorNodes.has(pod.spec.nodeName));
  const victim = run.busiest((withoutOperator.length > 0 ? withoutOperator : pods).map(demoPod));
  const node = pods.find(({ metadata }) => metadata.name === victim.name)?.spec.nodeName ?? '';
  const calls = run.callsAt([victim]);
  run.chapter('Drain a node');
  const sinceMs = wallClockMs();
  run.event(
    `$ kubectl drain ${node} --ignore-daemonsets --delete-emptydir-data   # ${victim.name} has ${calls.length} calls`,
  );
  const ended = cluster.steps.drainNode(node).then(() => {
    run.event(`the drain of ${node} is complete`, 'good');
  });
  // `play` awaits it later; until then a failure must not count as unhandled.
  ended.catch(() => undefined);
  await run.waitForMove(calls, { from: victim, sinceMs });
  await run.report(`on ${victim.name}`, calls, sinceMs);
  return { node, ended };
}

async function scaleOut(cluster: DemoCluster, run: DemoRun, node: string): Promise<void> {
  const before = stayingPods(await untilSettled(cluster, REPLICAS, SETTLES_WITHIN_MS));
  run.chapter('Add a pod');
  const sinceMs = wallClockMs();
  run.event(`$ kubectl uncordon ${node}`);
  await cluster.steps.uncordonNode(node);
  run.event(`$ kubectl scale sipcluster/edge --replicas ${REPLICAS + 1}`);
  await cluster.steps.scale('edge', REPLICAS + 1);
  const view = await untilSettled(cluster, REPLICAS + 1, SETTLES_WITHIN_MS);
  const known = new Set(before.map(({ metadata }) => metadata.uid));
  const added = stayingPods(view).filter(({ metadata }) => !known.has(metadata.uid));
  run.event(`shards and their calls have been rebalanced: ${sharesText(view, run)}`, 'good');
  await run.report('moved to the new pod', run.callsAt(added.map(demoPod)), sinceMs);
}

function demoPod(pod: Pod): DemoPod {
  return { name: pod.metadata.name, at: podAt(pod, SIP_PORT) };
}

function sharesText(view: DemoView, run: DemoRun): string {
  const shares = stayingPods(view).map((pod) => {
    const { name } = pod.metadata;
    return `${name} has ${ownedBy(view, name).length} shards and ${run.callsAt([demoPod(pod)]).length} calls`;
  });
  return shares.join(', ');
}

function manifest(target: string): string {
  return `apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: edge }
spec:
  replicas: ${REPLICAS}
  shards: 12
  relayWait: ${RELAY_WAIT_SECONDS}s
  listeners:
    - { name: public, transports: [UDP, TCP], port: ${SIP_PORT}, sources: [127.0.0.0/8] }
    - { name: internal, transports: [UDP, TCP], port: 5070 }
  routes:
    - { from: public, to: phones, via: internal }
  targets:
    - { name: phones, addresses: ["${target}"] }
`;
}
