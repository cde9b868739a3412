import { afterAll, beforeAll } from '@jest/globals';
import type { SipClusterSpec } from '../../src/schema/resources/sip-cluster.ts';
import type { Pod } from '../../src/kube/objects.ts';
import type { TalkCall } from '../../workbench/phones/talk.ts';
import { until } from '../../workbench/until.ts';
import { ClusterFleet, type ClusterFleetOptions } from './cluster-fleet.ts';

const START_MS = 240_000;
/** Timeout for a condition. */
const WAIT_MS = 240_000;
/** The pods share this machine with other processes. */
const SPEC = '  failover: { suspectAfter: 6s }';
/** Number of calls. */
export const CALLS = 24;

/** A fleet with four nodes, three pods and calls, for the tests in one file. */
export class FleetScene {
  #opened: { fleet: ClusterFleet; calls: TalkCall[] } | undefined;

  get fleet(): ClusterFleet {
    return this.#now.fleet;
  }

  get calls(): TalkCall[] {
    return this.#now.calls;
  }

  async open(options: ClusterFleetOptions): Promise<void> {
    const fleet = await ClusterFleet.start(options);
    this.#opened = { fleet, calls: [] };
    this.#opened.calls = await fleet.hold(CALLS);
  }

  async close(): Promise<void> {
    await this.#opened?.fleet.stop();
  }

  async anyPod(): Promise<Pod> {
    const [pod] = await this.fleet.pods();
    if (pod === undefined) throw new Error('there are no pods');
    return pod;
  }

  /** The listeners and routes of a SipCluster. */
  async specOf(cluster: string): Promise<Pick<SipClusterSpec, 'listeners' | 'routes'>> {
    const written = await this.fleet.kubectl('get', 'sipcluster', cluster, '-o', 'json');
    return (JSON.parse(written) as { spec: SipClusterSpec }).spec;
  }

  /** Waits until none of these pods exists. */
  untilReplaced(old: readonly Pod[]): Promise<void> {
    const uids = new Set(old.map(({ metadata }) => metadata.uid));
    return until(
      async () => (await this.fleet.pods()).every(({ metadata }) => !uids.has(metadata.uid)),
      WAIT_MS,
      'every pod to be replaced',
    );
  }

  get #now(): { fleet: ClusterFleet; calls: TalkCall[] } {
    if (this.#opened === undefined) throw new Error('the fleet was not started');
    return this.#opened;
  }
}

/** Creates a scene before the following tests and closes it after them. `spec`: additional lines for the SipCluster. */
export function openScene(spec = '', options: ClusterFleetOptions = {}): FleetScene {
  const scene = new FleetScene();
  beforeAll(() => scene.open({ nodes: 4, ...options, spec: `${SPEC}\n${spec}` }), START_MS);
  afterAll(() => scene.close());
  return scene;
}
