import type { Field } from '../endpoints/sip-text.ts';
import { PEER_HABITS, type HabitName, type PeerHabit } from './habits.ts';

const FARM_SIZE = 3;

/** A trunk, PBX or phone in the public network, which is a target of the pods. */
export interface PeerPlan {
  /** A number from 1 to 30, from which its name and addresses follow. */
  readonly id: number;
  readonly habits: readonly HabitName[];
  /** The pods that it knows, if a habit tells pods apart. */
  readonly pods?: readonly string[];
  readonly usesTcp?: boolean;
  readonly isProbed?: boolean;
  /** In a random run, it has no calls. */
  readonly isIdle?: boolean;
}

export function habitsIn({ habits }: Pick<PeerPlan, 'habits'>): PeerHabit[] {
  return habits.map((name) => PEER_HABITS[name]);
}

export function shapeOf(plan: PeerPlan): PeerHabit['shape'] {
  return habitsIn(plan).find(({ shape }) => shape)?.shape;
}

export function isSelective(plan: PeerPlan): boolean {
  return habitsIn(plan).some((habit) => habit.isSelective);
}

export function nameOf({ id }: PeerPlan): string {
  return `peer${id}`;
}

/** The address in its target. For a device, it is the port that the NAT forwards to the neighbour. */
export function publicAddressOf(plan: PeerPlan): string {
  return `${shapeOf(plan) === 'device' ? '192.0.2' : '198.51.100'}.${100 + 5 * plan.id}:5060`;
}

/** The addresses that its user agents write into their Contact. */
export function endpointsOf(plan: PeerPlan): string[] {
  const host = 100 + 5 * plan.id;
  if (shapeOf(plan) === 'device') return [`192.168.0.${host + 1}:5060`];
  if (shapeOf(plan) === 'carrier') return [`${edgeOf(plan)}:5060`, publicAddressOf(plan)];
  if (shapeOf(plan) !== 'farm') return [publicAddressOf(plan)];
  return Array.from({ length: FARM_SIZE }, (_, index) => `198.51.100.${host + index + 1}:5060`);
}

/** The server of a carrier that only its `sources` have. */
function edgeOf({ id }: PeerPlan): string {
  return `198.51.100.${101 + 5 * id}`;
}

/** The accounts of a device and of its neighbour. */
export function accountsOf(plan: PeerPlan): string[] {
  return shapeOf(plan) === 'device' ? [nameOf(plan), `neighbour${plan.id}`] : [];
}

export function targetOf(plan: PeerPlan): object {
  const name = nameOf(plan);
  if (shapeOf(plan) === 'device') return { name, account: name };
  const addresses = [publicAddressOf(plan) + (plan.usesTcp ? ';transport=tcp' : '')];
  const sources = shapeOf(plan) === 'carrier' && { sources: [edgeOf(plan)] };
  const target = { name, addresses, ...sources, ...(plan.isProbed && { probe: {} }) };
  return Object.assign(target, ...habitsIn(plan).map((habit) => habit.target));
}

/** The header field with which a caller asks for this peer. */
export function fieldFor(plan: PeerPlan): Field {
  return ['X-Peer', nameOf(plan)];
}

/** The routes of such calls. They belong before all other routes. */
export function routesTo(plan: PeerPlan): object[] {
  const match = { headers: Object.fromEntries([fieldFor(plan)]) };
  return ['public', 'trunk'].map((from) => ({ from, match, to: nameOf(plan), via: 'public' }));
}

export function describePeer(plan: PeerPlan): string {
  const { habits, isIdle, isProbed, pods, usesTcp } = plan;
  const facts = [usesTcp ? 'TCP' : 'UDP', isProbed && 'probed', isIdle && 'idle', ...habits];
  if (isSelective(plan) && pods) facts.push(`knows ${pods.join('')}`);
  return `${nameOf(plan)} at ${publicAddressOf(plan)}: ${facts.filter(Boolean).join(', ')}`;
}
