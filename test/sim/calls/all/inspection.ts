import type { Call } from '../../../../src/proxy/calls/call.ts';
import {
  DEADLINES_MS,
  isOutlasted,
  type Wait,
} from '../../../../src/proxy/calls/operations/operation-rules.ts';
import type { CallWorld } from '../call-world.ts';
import type { PhoneDialog } from '../endpoints/phone-dialog.ts';
import type { Peer } from '../peers/peer.ts';
import type { Remark, WireEntry } from '../rules/history.ts';
import type { Stage } from './stage.ts';
import { firstCallerOf } from '../../../../src/dialog/record/either-leg.ts';
import { decodeRecord } from '../../../../src/dialog/record/snapshot.ts';

/** A wait begins and ends with a review of its call, and a pod may be paused for 5 s at both times. */
const LATE_REVIEW_MS = 12_000;

/** The live calls that have no owner, or an end that sends neither to that pod nor to the gateway in its own site. */
export function awayFromOwner(stage: Stage): Remark[] {
  const { run, scenario } = stage;
  return run.people.calls.flatMap((ends) => {
    if (ends.caller?.isOver !== false || ends.callee?.isOver !== false) return [];
    const [owner = 'no pod'] = run.actors(ends);
    return [ends.caller, ends.callee].flatMap((end) => {
      if ([...stage.contacts].some((contact) => end.state.target.includes(contact))) return [];
      const pod = run.podOf(end) ?? '';
      const peer = stage.peers.find(({ liveDialogs }) => liveDialogs.includes(end));
      if (peer && (standsIn(stage, peer, pod, owner) || hasRegistered(stage, peer, pod))) return [];
      if (keepsGateway(stage, end, pod, owner)) return [];
      const isPrivate =
        scenario.servers === 'private' && !peer && !run.people.phones.liveDialogs.includes(end);
      const isHome = pod === owner || (isPrivate && stage.siteOf(pod) !== stage.siteOf(owner));
      return isHome ? [] : { call: ends.name, text: `is at ${owner}, and an end sends to ${pod}` };
    });
  });
}

/** A leg that has got a gateway while the path of its owner was broken gets no re-INVITE after the repair. */
function keepsGateway(
  { faults, run, running }: Stage,
  { call }: PhoneDialog,
  pod: string,
  owner: string,
): boolean {
  const wasBroken = faults.some((fault) => fault.pod === owner && ['noPeer', 'noSip'].includes(fault.kind));
  if (!wasBroken || !running.includes(pod)) return false;
  return [...run.proxy(owner).pod.calls.values()].some(
    ({ record }) =>
      firstCallerOf(record).callId === call && record.legs.some(({ gateway }) => gateway === pod),
  );
}

/** A peer that does not admit the owner of its call sends to a pod that it admits. */
function standsIn({ running }: Stage, peer: Peer, pod: string, owner: string): boolean {
  return running.includes(pod) && running.includes(owner) && peer.serves(pod) && !peer.serves(owner);
}

/** The pod that has registered at a peer is its gateway. */
function hasRegistered({ running }: Stage, peer: Peer, pod: string): boolean {
  return running.includes(pod) && peer.hasBindingOf(pod);
}

/** What the pods still have of calls. Counts name no call, so they are looked at only when no call is left. */
export function leftovers({ run, running }: Stage): Remark[] {
  const kept = running.flatMap((pod) => [...callsAt(run, pod), ...copiesAt(run, pod)]);
  return kept.length > 0 ? kept : running.flatMap((pod) => countsAt(run, pod));
}

/** Collects the 481s that leave a pod while a living one has the answered call, or a copy of it. */
export function watchDenials(stage: Stage): WireEntry[] {
  const { run } = stage;
  const denials: WireEntry[] = [];
  run.sip.watchers.add((entry) => {
    const { call, method, status } = entry.message;
    if (entry.isSent || status !== 481 || method === 'CANCEL' || method === 'PRACK') return;
    const isCarried = (each: Remark): boolean => each.call === call && /\b(?:up|answered)\b/.test(each.text);
    if (stage.running.some((pod) => [...callsAt(run, pod), ...copiesAt(run, pod)].some(isCarried)))
      denials.push(entry);
  });
  return denials;
}

/** Collects the answers that leave a pod before another one has their call, although nothing has failed or been delayed (promise 2). */
export function watchAnswers(stage: Stage): Remark[] {
  const { faults, run, scenario } = stage;
  const unprotected: Remark[] = [];
  if (scenario.network > 0 || stage.running.length === 1) return unprotected;
  run.sip.watchers.add(({ isSent, message: { call, isInitial, isSuccess } }) => {
    if (isSent || !isInitial || !isSuccess || faults.length > 0) return;
    const hasIt = (pod: string): boolean =>
      copiesAt(run, pod).some((each) => each.call === call && each.text.includes('answered'));
    const isUp = (pod: string): boolean => callsAt(run, pod).some((each) => each.call === call);
    const pods = stage.running.filter((pod) => isUp(pod) || hasIt(pod));
    if (pods.length === 1)
      unprotected.push({ call, text: `${call} is answered, and only ${pods[0]} has it` });
  });
  return unprotected;
}

/**
 * Collects the waits that outlast their deadline while the pod may act for the call, and no site is partitioned. A call that is
 * not up waits only for the end of its phase.
 */
export function watchWaits(stage: Stage): Remark[] {
  const { network, run } = stage;
  const overdue: Remark[] = [];
  const waits = (Object.keys(DEADLINES_MS) as Wait[]).filter((wait) => !isOutlasted(wait, Infinity));
  const begins = new WeakMap<Call, Map<Wait, number>>();
  const look = (pod: string, call: Call): void => {
    const { mesh, siteReach } = run.proxy(pod).pod;
    const counts = (wait: Wait): boolean =>
      mesh.mayAct(call.record.shard) && !siteReach.hasOutage && ['up', wait].includes(call.phase.name);
    const since = (wait: Wait): number => begins.get(call)?.get(wait) ?? network.nowMs;
    const open = new Map(
      waits.filter((wait) => call.has(wait) && counts(wait)).map((wait) => [wait, since(wait)]),
    );
    begins.set(call, open);
    for (const [wait, sinceMs] of open)
      if (network.nowMs - sinceMs > DEADLINES_MS[wait] + LATE_REVIEW_MS)
        overdue.push({
          call: firstCallerOf(call.record).callId,
          text: `still waits for "${wait}" at ${pod}`,
        });
  };
  const round = (): void => {
    for (const pod of stage.running) for (const call of run.proxy(pod).pod.calls.values()) look(pod, call);
    network.after(500, round);
  };
  round();
  return overdue;
}

/** Transactions outlive their calls by half a minute. */
export function transactions({ run, running }: Stage): Remark[] {
  return running.flatMap((pod) => {
    const { bytes, count } = run.proxy(pod).pod.transactions;
    return count === 0 && bytes === 0
      ? []
      : { call: '', text: `${pod} still has ${count} transactions of ${bytes} bytes` };
  });
}

export function relaySessions({ relays, run }: Stage): Remark[] {
  const callOf = (offerer = ''): string =>
    run.sip.wire.find(({ message }) => message.body.includes(`o=${offerer} `))?.message.call ?? '';
  return [...relays.values()].flatMap(({ mediaAddress, offerers, sessions }) =>
    [...sessions].map((id) => ({
      call: callOf(offerers.get(id)),
      text: `still has a session at the relay ${mediaAddress}`,
    })),
  );
}

function callsAt(run: CallWorld, pod: string): Remark[] {
  const calls = [...run.proxy(pod).pod.calls.values()];
  return calls.map(({ phase, record }) => ({
    call: firstCallerOf(record).callId,
    text: `is still ${phase.name} at ${pod}`,
  }));
}

/** The records in the pod's copies, except the bindings of phones. */
function copiesAt(run: CallWorld, pod: string): Remark[] {
  const copies = run.world.node(pod).mesh?.journal.copies('') ?? [];
  return copies
    .filter(({ key }) => !key.startsWith('phone:'))
    .map(({ bytes, key }) => {
      const kind = /^(\w+):/.exec(key)?.[1];
      const record = kind === undefined ? decodeRecord(bytes) : undefined;
      const named = /(call\d+)@/.exec(Buffer.from(bytes).toString('latin1'))?.[1] ?? '';
      return {
        call: record ? firstCallerOf(record).callId : named,
        text: `still has ${kind ? `a ${kind}` : 'an answered'} copy at ${pod}`,
      };
    });
}

function countsAt(run: CallWorld, pod: string): Remark[] {
  const { calls, cdrQueue, held, targets } = run.proxy(pod).pod;
  const counts = {
    'held requests': held.size,
    'waiting CDRs': cdrQueue.size,
    'bytes of calls': calls.bytes,
    'calls at servers': targets.reports.reduce((sum, server) => sum + server.calls, 0),
  };
  return Object.entries(counts)
    .filter(([, count]) => count !== 0)
    .map(([what, count]) => ({ call: '', text: `${pod} still has ${count} ${what}` }));
}
