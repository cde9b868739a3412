import type { CallWorld } from './call-world.ts';
import { PBX } from './sip-network.ts';

/** Where a failure strikes, and for how long. */
export interface Failure {
  readonly pod: string;
  readonly forMs: number;
  /** For `link`, the other pod. For `noPeer`, the address of the endpoint, by default the PBX. */
  readonly peer?: string;
  /** Whether the mesh streams break. By default they hang, as behind a filter that drops packets. */
  readonly breaksStreams?: boolean;
}

type Link = readonly [from: string, to: string];

/** The failures that a pod's process outlives. Each is repaired after its time: `LASTING_FAILURES.mtu(run, { pod: 'A', forMs: 60_000 })`. */
export const LASTING_FAILURES = {
  longCut: (run, failure) => cut(run, failure, [...linksFrom(run, failure), ...linksTo(run, failure)]),
  longDeaf: (run, failure) => cut(run, failure, linksTo(run, failure)),
  longMute: (run, failure) => cut(run, failure, linksFrom(run, failure)),
  link: (run, failure) =>
    cut(run, failure, [
      [failure.pod, failure.peer],
      [failure.peer, failure.pod],
    ]),
  mtu: ({ world: { network } }, { forMs, pod }) => {
    network.lowerMtu(pod);
    network.after(forMs, () => network.restoreMtu(pod));
  },
  noSip: (run, { forMs, pod }) => addFor(run, run.sip.brokenPaths, pod, forMs),
  noPeer: (run, { forMs, peer = PBX, pod }) => addFor(run, run.sip.brokenPaths, `${pod} ${peer}`, forMs),
  noDns: (run, { forMs, pod }) => addFor(run, run.dns.unreachableFrom, pod, forMs),
  longPause: (run, { forMs, pod }) => run.proxy(pod).loop.stop(forMs),
} satisfies Record<string, (run: CallWorld, failure: Failure) => void>;

export type LastingFailure = keyof typeof LASTING_FAILURES;

export function isLasting(kind = ''): kind is LastingFailure {
  return kind in LASTING_FAILURES;
}

function linksFrom({ world }: CallWorld, { pod }: Failure): Link[] {
  return [...world.nodes.keys()].filter((other) => other !== pod).map((other) => [pod, other]);
}

function linksTo(run: CallWorld, failure: Failure): Link[] {
  return linksFrom(run, failure).map(([from, to]) => [to, from]);
}

function cut(
  { world: { network } }: CallWorld,
  { breaksStreams, forMs }: Failure,
  links: readonly Link[],
): void {
  for (const link of links) network[breaksStreams ? 'cut' : 'hang'](...link);
  network.after(forMs, () => {
    for (const link of links) network.heal(...link);
  });
}

function addFor({ world }: CallWorld, broken: Set<string>, part: string, forMs: number): void {
  broken.add(part);
  world.network.after(forMs, () => broken.delete(part));
}
