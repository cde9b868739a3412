import { seededRandom } from '../../random.ts';
import { pick } from '../endpoints/pick.ts';

/** The chance that a seed draws each trait. */
const FEATURES = {
  sites: 0.3,
  steering: 0.3,
  callFile: 0.5,
  tcpPhones: 0.2,
  tcpServers: 0.25,
  relays: 0.25,
  table: 0.25,
  hook: 0.2,
  registrations: 0.4,
  replacement: 0.45,
  maskedCallIds: 0.2,
  callLimit: 0.2,
};
/** These have a random stream of their own. */
const ROUTING = { timeouts: 0.25, dialing: 0.3, priorities: 0.4 };
/** Servers hand calls to a desk, and place calls with their consent. These have a random stream of their own. */
const AGENTS = { transfers: 0.25, outbound: 0.2 };

const HABITS = {
  eager: 0.3,
  lax: 0.3,
  allOptions: 0.2,
  sameMedia: 0.5,
  prack: 0.25,
  lateOffers: 0.2,
  timers: 0.12,
  challenges: 0.2,
};
/** Faults that may come at any time. */
const TROUBLES = {
  pause: 0.6,
  slow: 0.5,
  service: 0.5,
  handover: 0.4,
  move: 0.4,
  reload: 0.3,
  serverDeath: 0.4,
  serverDrain: 0.3,
  relayDeath: 0.5,
};
/** Faults that end processes or cut links. With sites, a cut concerns a site, and otherwise a pod. */
const OUTAGES = {
  crash: 0.6,
  crashAll: 0.12,
  drain: 0.25,
  drainAll: 0.12,
  cut: 0.35,
  deaf: 0.2,
  mute: 0.2,
  flap: 0.2,
  siteDeath: 0.4,
  siteDrain: 0.2,
  offline: 0.15,
};
/** One of so many runs goes on until the pods should have forgotten all, which makes it half as long again. */
const AFTERMATH_EVERY = 8;
/** Gives the draw of a receiver of CDRs random numbers of its own. */
const RECEIVER_STREAM = 0x5cd12345;
/** With numbers of its own, which leave the other traits of a seed as they are. */
const HANG_UPS = { chance: 0.15, stream: 0x68616e67 };

export type Trouble = keyof typeof TROUBLES;
export type Outage = keyof typeof OUTAGES;
export type Trait =
  | keyof typeof FEATURES
  | keyof typeof ROUTING
  | keyof typeof AGENTS
  | keyof typeof HABITS
  | Trouble
  | Outage
  | 'aftermath'
  | 'receiver'
  | 'hangUps';

const NEEDS: Partial<Record<Trait, Trait>> = {
  relayDeath: 'relays',
  siteDeath: 'sites',
  siteDrain: 'sites',
  offline: 'sites',
};
const FOR_SEVERAL_PODS: readonly Trait[] = [
  'service',
  'handover',
  'move',
  'drain',
  'drainAll',
  'cut',
  'deaf',
  'mute',
  'flap',
];

/** What a seed plays. */
export interface Scenario {
  readonly seed: number;
  readonly pods: number;
  readonly traits: ReadonlySet<Trait>;
  readonly troubles: readonly Trouble[];
  readonly outages: readonly Outage[];
  /** In private networks that overlap between the sites, in routed ones, or outside all sites. */
  readonly servers: 'private' | 'routed' | 'public';
  readonly balance: string;
  /** The argument of `conditionsOf`; 0 is a network without faults. */
  readonly network: number;
}

export function drawScenario(seed: number): Scenario {
  // The world has its own numbers from the same seed.
  const random = seededRandom(~seed);
  const chances = Object.entries({ ...FEATURES, ...HABITS, ...TROUBLES, ...OUTAGES }) as [Trait, number][];
  const traits = new Set(chances.filter(([, chance]) => random() < chance).map(([trait]) => trait));
  const pods = pick(traits.has('sites') ? [4, 5] : [1, 2, 3, 3, 3, 3, 4, 5], random());
  for (const trait of traits)
    if (!traits.has(NEEDS[trait] ?? trait) || (pods === 1 && FOR_SEVERAL_PODS.includes(trait)))
      traits.delete(trait);
  addImplied(traits, pods, random);
  addIndependent(traits, seed);
  return {
    seed,
    pods,
    traits,
    troubles: [...traits].filter((trait): trait is Trouble => trait in TROUBLES),
    outages: [...traits].filter((trait): trait is Outage => trait in OUTAGES),
    servers: traits.has('sites') ? pick(['private', 'private', 'routed', 'public'], random()) : 'private',
    balance: pick(['Ordered', 'CallId', 'LeastCalls'], random()),
    network: pick([0, 0, 1, 2, 3], random()),
  };
}

/** These traits have random numbers of their own, so that seeds without them stay as they are. */
function addIndependent(traits: Set<Trait>, seed: number): void {
  addRouting(traits, seededRandom(seed ^ 0x5eed_e164));
  if (seededRandom(seed ^ RECEIVER_STREAM)() < 0.4) traits.add('receiver');
  const forAgents = seededRandom(seed ^ 0x7265_6665);
  for (const [trait, chance] of Object.entries(AGENTS)) if (forAgents() < chance) traits.add(trait as Trait);
  if (seed % AFTERMATH_EVERY === 0) traits.add('aftermath');
  if (seededRandom(seed ^ HANG_UPS.stream)() < HANG_UPS.chance) traits.add('hangUps');
}

function addRouting(traits: Set<Trait>, random: () => number): void {
  for (const [trait, chance] of Object.entries(ROUTING)) if (random() < chance) traits.add(trait as Trait);
  if (!traits.has('table')) traits.delete('priorities');
}

function addImplied(traits: Set<Trait>, pods: number, random: () => number): void {
  if (traits.has('sites')) traits.add('steering').add(pick(['cut', 'deaf', 'mute', 'flap'], random()));
  if (traits.has('replacement')) traits.add(pick(['serverDeath', 'serverDrain'], random()));
  // Without its files, nothing is promised for a cluster that is down as a whole.
  if (pods === 1 || traits.has('crashAll')) traits.add('callFile');
}

/** The seeds that draw all of these traits. One that begins with `no-` must be absent. */
export function seedsWith(wanted: readonly string[], seeds: readonly number[]): number[] {
  return seeds.filter((seed) => {
    const traits: ReadonlySet<string> = drawScenario(seed).traits;
    return wanted.every((name) => (name.startsWith('no-') ? !traits.has(name.slice(3)) : traits.has(name)));
  });
}

export function describeScenario({ balance, network, pods, servers, traits }: Scenario): string {
  return `${pods} pods, ${servers} servers, ${balance}, network ${network}: ${[...traits].join(' ')}`;
}
