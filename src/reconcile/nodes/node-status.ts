// What a SipCluster says about its remembered nodes: `status.nodes`, a problem for each address without a pod, and Events.

import { without } from '../../common/without.ts';
import type { ClusterProblem } from '../../schema/reports/listed-problem.ts';
import type { RememberedNode } from '../../schema/status/cluster-status-schema.ts';
import { isBroken } from '../pods/rollout-trial.ts';
import { problemOfOperator } from '../status/operator-problem.ts';
import { rejectionText } from '../status/pod-rejections.ts';
import { eventStep, type EventSubject, type Step } from '../step.ts';
import { presentPods } from '../views/evidence.ts';
import { timeOf, troubleOf } from '../views/pod-view.ts';
import type { World } from '../views/world.ts';
import { nodesWithTries, whyUnusable } from './node-rule.ts';
import { addressesOf, nodeText } from './remembered-nodes.ts';

/** A usable node is reported only after this time, since it is vacant for a moment whenever its pod is replaced. */
const REPLACEMENT_MS = 10_000;

/** `status.nodes`. */
export function nodeStatuses(world: World): RememberedNode[] {
  const working = presentPods(world).filter((pod) => pod.reachable || !isBroken(pod, world));
  return nodesWithTries(world).map((node) =>
    working.some((pod) => pod.node === node.name)
      ? without(node, 'vacantSince')
      : { ...node, vacantSince: node.vacantSince ?? new Date(world.nowMs).toISOString() },
  );
}

/** A problem for each remembered node without a pod. */
export function vacancyProblems(world: World): ClusterProblem[] {
  if (world.observed.nodes.length === 0) return [];
  return nodeStatuses(world).flatMap((node) => {
    const { name, vacantSince } = node;
    if (vacantSince === undefined) return [];
    const unusable = whyUnusable(name, world);
    if (unusable === undefined && !world.clock.hasReached(timeOf(vacantSince) + REPLACEMENT_MS)) return [];
    const why = unusable === undefined ? whyVacant(node, world) : `the node ${unusable}`;
    const what = `no pod answers at ${nodeText(node)}: ${why}. ${othersText(world)}`;
    return problemOfOperator({ kind: 'AddressVacant', subject: `node ${name}`, what }, world);
  });
}

/** The Events for the nodes and addresses that have come and gone. */
export function nodeEvents(
  about: EventSubject,
  before: readonly RememberedNode[],
  after: readonly RememberedNode[],
): Step[] {
  const [was, is] = [before.map(nodeText), after.map(nodeText)];
  const gone = was.filter((each) => !is.includes(each)).join(', ');
  const added = is.filter((each) => !was.includes(each)).join(', ');
  const all = is.length === 0 ? 'no node is remembered' : `the addresses are ${is.join(', ')}`;
  return [
    ...(gone ? [eventStep(about, 'NodeForgotten', `peers must stop sending to ${gone}; ${all}`)] : []),
    ...(added ? [eventStep(about, 'NodeRemembered', `peers can send to ${added}; ${all}`)] : []),
  ];
}

function whyVacant({ name, triedAt }: RememberedNode, world: World): string {
  const pod = [...world.waiting, ...world.pods].find(
    ({ node, requiredNode }) => (node || requiredNode) === name,
  );
  const trouble = pod && troubleOf(pod);
  if (pod && trouble !== undefined) return `${pod.name} does not run there (${trouble})`;
  if (triedAt !== undefined) return 'the last pod found no room there, or failed to start';
  return rejectionText(world) ?? 'its pod has yet to return';
}

function othersText(world: World): string {
  const hosts = presentPods(world)
    .filter(({ ready }) => ready)
    .flatMap((pod) => addressesOf(pod, world));
  return hosts.length === 0 ? 'No other pod is ready' : `Pods answer at ${[...new Set(hosts)].join(', ')}`;
}
