import type { BalancingLayer } from '../balancing/layer.ts';
import { CallLimits } from './call-limits.ts';
import { CallRoom } from './call-room.ts';
import { CallSources } from './call-sources.ts';
import { FloodGuard } from './flood-guard.ts';
import { LimitedCalls } from './limited-calls.ts';
import { TransactionLimits } from './transaction-limits.ts';
import { TrustBoundary } from './trust-boundary.ts';

/** Who may send to the pod, and how much. */
export interface AdmissionLayer extends BalancingLayer {
  readonly callLimits: CallLimits;
  readonly floodGuard: FloodGuard;
  readonly limitedCalls: LimitedCalls;
  readonly room: CallRoom;
  readonly sources: CallSources;
  readonly subscriptionLimits: CallLimits;
  readonly transactionLimits: TransactionLimits;
  readonly trustBoundary: TrustBoundary;
}

export function newAdmissionLayer(below: BalancingLayer): AdmissionLayer {
  const { calls, config, inbox, live, memory, monotonicMs, named, runtime, targetHosts, transactions } =
    below;
  const sources = new CallSources(named, targetHosts);
  const limitedCalls = new LimitedCalls(runtime, below);
  const parts = { ...below, limitedCalls, sources };
  live.follow(['routes', 'targets'], (routing) => {
    limitedCalls.replace(routing);
  });
  inbox.on('limitedCalls', (from, { counts }) => {
    limitedCalls.learn(from, counts);
  });
  const floodGuard = new FloodGuard(parts, monotonicMs);
  live.onChange(['bans'], ({ bans }) => {
    floodGuard.setScanners(bans.userAgents);
  });
  const trustBoundary = new TrustBoundary();
  live.follow(['listeners', 'topologyHiding'], (changed) => {
    trustBoundary.replace(changed);
  });
  return {
    ...parts,
    callLimits: new CallLimits(parts, monotonicMs),
    floodGuard,
    room: new CallRoom(config, calls, memory),
    subscriptionLimits: new CallLimits(parts, monotonicMs),
    transactionLimits: new TransactionLimits(config, transactions, memory),
    trustBoundary,
  };
}
