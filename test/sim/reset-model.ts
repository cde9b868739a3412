/*
 * A model of a roster reset (protocol §7), small enough to try every order of events. A and B were a majority of the old roster with C and
 * are given up; C goes on with the new pod D. Links between the two sides come and go, and both sides elect owners of one shard.
 */

/** The rules under test. */
export interface ResetRules {
  /** Each reset has epochs of its own, which voters of other rosters do not grant. */
  epochsOfTheirOwn: boolean;
  /** The new roster probes the members that it lost. */
  lostAreProbed: boolean;
  /** Who hears of more resets than its own roster has seen stops. */
  resetsFence: boolean;
}

const OLD = ['A', 'B'] as const;
const NEW = ['C', 'D'] as const;
const MOST_OLD_CLAIMS = 5;
/** Distance of the first epoch after a reset, without epochs of its own, and with them. */
const MARGIN = 3;
const RANGE = 100;

type Old = (typeof OLD)[number];

interface State {
  /** Links between the sides that are up, such as "AC". */
  links: string[];
  isReset: boolean;
  /** Whether C still lists A and B among its peers, because their pod objects exist. */
  arePeers: boolean;
  /** Given-up pods that know of the reset. */
  fenced: Old[];
  /** Highest epoch that each side knows, and number of elections on the old side. */
  oldEpoch: number;
  newEpoch: number;
  oldClaims: number;
}

/** A course of events that does harm, and its outcome. */
export interface Harm {
  events: string[];
  what: string;
}

/** Tries every order of events; returns the number of states, and the shortest course that does harm. */
export function exploreReset(rules: ResetRules): { states: number; harm: Harm | undefined } {
  const starts = [true, false].map((arePeers) => newState(arePeers));
  const seen = new Set(starts.map((state) => JSON.stringify(state)));
  const queue = starts.map((state) => ({ state, events: [] as string[] }));
  for (const { state, events } of queue)
    for (const [event, next] of eventsOf(state, rules)) {
      const course = [...events, event];
      const what = harmIn(next, rules);
      if (what !== undefined) return { states: seen.size, harm: { events: course, what } };
      const key = JSON.stringify(next);
      if (seen.has(key)) continue;
      seen.add(key);
      queue.push({ state: next, events: course });
    }
  return { states: seen.size, harm: undefined };
}

function newState(arePeers: boolean): State {
  return {
    links: [],
    isReset: false,
    arePeers,
    fenced: [],
    oldEpoch: 1,
    newEpoch: 1,
    oldClaims: 0,
  };
}

function eventsOf(state: State, rules: ResetRules): [string, State][] {
  const events: [string, State][] = [];
  for (const link of OLD.flatMap((old) => NEW.map((other) => old + other))) {
    const isUp = state.links.includes(link);
    const links = isUp ? state.links.filter((each) => each !== link) : [...state.links, link].sort();
    events.push([`${isUp ? 'cut' : 'heal'} ${link}`, { ...state, links }]);
  }
  if (!state.isReset) events.push(['reset', reset(state, rules)]);
  if (state.fenced.length === 0 && state.oldClaims < MOST_OLD_CLAIMS)
    events.push(['A claims', claim(state, rules)]);
  events.push(['probes', exchangeProbes(state, rules)]);
  return events;
}

function reset(state: State, { epochsOfTheirOwn }: ResetRules): State {
  return { ...state, isReset: true, newEpoch: epochsOfTheirOwn ? RANGE + 1 : state.newEpoch + MARGIN };
}

/** A and B elect an owner above all epochs that they know, if their voters grant that. */
function claim(state: State, { epochsOfTheirOwn }: ResetRules): State {
  const oldEpoch = state.oldEpoch + 1;
  if (epochsOfTheirOwn && oldEpoch > RANGE) return state;
  return { ...state, oldEpoch, oldClaims: state.oldClaims + 1 };
}

/** All probes that can arrive do so, and pods that know each other exchange their owners. */
function exchangeProbes(state: State, rules: ResetRules): State {
  const hearing = OLD.filter((old) => hears(state, old, rules));
  if (!state.isReset || hearing.length === 0) return state;
  // A and B reach each other, so both learn what one of them hears.
  const fenced = rules.resetsFence ? [...OLD] : [];
  const oldEpoch = Math.max(state.oldEpoch, state.newEpoch);
  return { ...state, fenced, oldEpoch };
}

/** Whether a given-up pod exchanges probes with the new roster. It knows C and not D, and D does not know it. */
function hears({ links }: State, old: Old, { lostAreProbed }: ResetRules): boolean {
  return links.includes(`${old}C`) || (lostAreProbed && links.includes(`${old}D`));
}

function harmIn(state: State, rules: ResetRules): string | undefined {
  if (!state.isReset) return undefined;
  const isHeard = state.arePeers && state.links.some((link) => link.endsWith('C'));
  if (isHeard && state.oldClaims > 0 && state.oldEpoch > state.newEpoch)
    return 'the new owner loses its shard to a pod that was given up';
  const later = exchangeProbes(state, rules);
  const active = OLD.filter((old) => !later.fenced.includes(old));
  const harmful = active.find((old) => state.links.some((link) => link.startsWith(old)));
  return harmful && `${harmful} sends BYE for calls that go on elsewhere`;
}
