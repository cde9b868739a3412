import { siteStateText, type ClusterView, type PodView, type ServerView } from '../answers.ts';
import { counted } from './wording.ts';

/** Number of looks that the curve of a pod shows. */
export const CURVE_LOOKS = 60;
const MAX_CHANGES = 30;
/** After a longer time without a look, as on a laptop that has slept, the time of a change is not known, in ms. */
const MAX_GAP_MS = 10_000;

const STATE_CHANGES: Readonly<Record<PodView['state'], string>> = {
  ready: 'is ready',
  unready: 'is not ready',
  draining: 'is draining',
  silent: 'does not answer',
};

export type Curve = readonly (number | undefined)[];

/** What the page has seen since it was opened. */
export interface History {
  view: ClusterView;
  /** When the page got that view. */
  atMs: number;
  /** The calls of each pod at the last looks, oldest first; undefined where it did not answer. */
  curves: ReadonlyMap<string, Curve>;
  /** Newest first. With `afterMs`, a change has happened at some time between that and `atMs`. */
  changes: readonly { atMs: number; afterMs?: number; text: string }[];
}

/** The history after one more look. */
export function extended(history: History | undefined, view: ClusterView, atMs: number): History {
  const curves = view.pods.map(({ name, answered, ringing, state }): [string, Curve] => [
    name,
    [...(history?.curves.get(name) ?? []), state === 'silent' ? undefined : answered + ringing].slice(
      -CURVE_LOOKS,
    ),
  ]);
  const news =
    history === undefined
      ? []
      : [
          ...shardMoves(history.view, view),
          ...podChanges(history.view, view),
          ...siteChanges(history.view, view),
          ...serverChanges(history.view, view),
        ];
  const gap = history && atMs - history.atMs > MAX_GAP_MS && { afterMs: history.atMs };
  const changes = [...news.map((text) => ({ atMs, ...gap, text })), ...(history?.changes ?? [])];
  return { view, atMs, curves: new Map(curves), changes: changes.slice(0, MAX_CHANGES) };
}

/** The servers of targets and the media relays that have failed or recovered. */
function serverChanges(before: ClusterView, now: ClusterView): string[] {
  const nameOf = ({ address, target }: ServerView): string => `${target} at ${address}`;
  const wasWell = new Map([...before.targets, ...before.relays].map((each) => [nameOf(each), each.isWell]));
  return [...now.targets, ...now.relays]
    .filter((each) => wasWell.get(nameOf(each)) === !each.isWell)
    .map((each) => `${nameOf(each)}: ${[each.health, ...(each.problems ?? [])].join(', ')}`);
}

function siteChanges(before: ClusterView, now: ClusterView): string[] {
  const states = new Map(before.sites.map(({ name, state }) => [name, state]));
  return now.sites
    .filter(({ name, state }) => states.get(name) !== state)
    .map(({ name, state }) => `site ${name}: ${siteStateText(state)}`);
}

function podChanges(before: ClusterView, now: ClusterView): string[] {
  const states = new Map(before.pods.map(({ name, state }) => [name, state]));
  const names = new Set(now.pods.map(({ name }) => name));
  const changed = now.pods.filter(({ name, state }) => states.get(name) !== state);
  // A pod that has never answered is known by its URL, and changes its name with the first answer.
  const gone = before.pods.filter(({ name }) => !names.has(name) && !name.includes(':'));
  return [
    ...changed.map(({ name, state }) => `${name} ${STATE_CHANGES[state]}`),
    ...gone.map(({ name }) => `${name} is gone`),
  ];
}

function shardMoves(before: ClusterView, now: ClusterView): string[] {
  const owners = new Map(before.shards.map(({ name, owner }) => [name, owner]));
  const moves = new Map<string, number>();
  for (const { name, owner } of now.shards) {
    const former = owners.get(name) ?? owner;
    if (owner === '' || former === owner) continue;
    const way = former === '' ? `to ${owner}` : `from ${former} to ${owner}`;
    moves.set(way, (moves.get(way) ?? 0) + 1);
  }
  return [...moves].map(([way, count]) => `${counted(count, 'shard')} moved ${way}`);
}
