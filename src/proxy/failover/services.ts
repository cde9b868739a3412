import type { Core } from '../calls/core.ts';
import { forwardedFlow } from '../cluster/pod-messenger.ts';
import type { DispatchServices } from '../b2bua/dispatch/services.ts';
import type { DiallingServices } from '../b2bua/requests/services.ts';
import type { RehomingServices } from '../calls/rehoming/services.ts';
import type { RelayMovesServices } from './relays/services.ts';
import type { ReplacementServices } from './server-replacement/services.ts';
import type { LegSwapServices } from '../calls/leg-swap/services.ts';
import { CallMoves } from './call-moves/call-moves.ts';
import { CallRecords } from './takeover/call-records.ts';
import { CallRelease } from './takeover/call-release.ts';
import { returnCall } from './call-moves/call-returns.ts';
import { CallTakeover } from './takeover/call-takeover.ts';
import { CallerSearch, type SoughtCaller } from './takeover/caller-search.ts';
import { CarriedCalls } from './takeover/carried-calls.ts';
import { CarriedReports } from './takeover/carried-reports.ts';
import { Drain, type NewDrain } from './handover/drain.ts';
import { Handovers } from './handover/handovers.ts';
import { Successors } from './takeover/successors.ts';
import { InheritedInvite, type InheritedInviteParts } from './takeover/inherited-invite.ts';
import { MeshEvents } from './mesh-events.ts';
import { MoveBrake } from './brake/move-brake.ts';
import { MoveNotices } from './call-moves/move-notices.ts';
import { MoveResults } from './call-moves/move-results.ts';
import { MovedCalls } from './takeover/moved-calls.ts';
import type { OwnedShards } from './takeover/owned-shard.ts';
import { OwnerChanges } from './takeover/owner-changes.ts';
import { PendingLegs } from './takeover/pending-legs.ts';
import { RequestedMoves } from './call-moves/requested-moves.ts';
import { RingingTakeover } from './takeover/ringing-takeover.ts';
import { ScarceTargets } from './handover/scarce-targets.ts';
import { TakeoverHistory } from './takeover/takeover-progress.ts';

/** Shards and single calls that come to this pod or leave it: failovers, handovers, moves and the drain. */
export interface FailoverServices {
  readonly brake: MoveBrake;
  readonly callMoves: CallMoves;
  readonly handovers: Handovers;
  readonly successors: Successors;
  readonly history: TakeoverHistory;
  /** How many calls the drain has ended, because no pod could take them. */
  readonly lastCalls: { ended: number };
  readonly meshEvents: MeshEvents;
  readonly moved: MovedCalls;
  readonly newDrain: NewDrain;
  readonly owners: OwnerChanges;
  readonly requestedMoves: RequestedMoves;
  readonly scarceTargets: ScarceTargets;
}

type Given = Core &
  DiallingServices &
  DispatchServices &
  RehomingServices &
  RelayMovesServices &
  ReplacementServices &
  LegSwapServices;

export function buildFailover(given: Given): FailoverServices {
  const { runtime, touchReport } = given;
  const moved = new MovedCalls(runtime, given);
  const history = new TakeoverHistory(touchReport);
  const callMoves = new CallMoves({ ...given, moved });
  const moveResults = new MoveResults(given);
  const successors = new Successors(given);
  const brake = new MoveBrake({ ...given, callMoves, successors, moveResults });
  const parts = {
    ...given,
    brake,
    callMoves,
    handovers: new Handovers(runtime, { ...given, brake, changed: touchReport, successors }),
    successors,
    history,
    moved,
    moveResults,
    owners: buildOwnerChanges(given, moved, history),
  };
  const lastCalls = { ended: 0 };
  const services: Given & FailoverServices = {
    ...parts,
    lastCalls,
    meshEvents: new MeshEvents(runtime, parts),
    newDrain: (...plan) => new Drain(runtime, { ...parts, lastCalls }, ...plan),
    requestedMoves: new RequestedMoves(runtime, parts),
    scarceTargets: new ScarceTargets(given),
  };
  handlePodMessages(services);
  return services;
}

function buildOwnerChanges(given: Given, moved: MovedCalls, history: TakeoverHistory): OwnerChanges {
  const { inbox, messenger, runtime } = given;
  const owned: OwnedShards = new Map();
  const callRelease = new CallRelease(runtime, { ...given, moved });
  const callTakeover = new CallTakeover(runtime, { ...given, moved, owned });
  const seekCaller = (caller: SoughtCaller): void => {
    new CallerSearch(given, caller).start();
  };
  const resumeInvite: InheritedInviteParts['resumeInvite'] = (invite, flow, record) => {
    given.keyPlaces.remember(record);
    return given.dispatcher.resumeInvite(invite, flow, record);
  };
  const parts = { ...given, callRelease, callTakeover, history, moved, owned, resumeInvite, seekCaller };
  // Kinds of record register themselves. Ringing calls go before answered ones, whose release delivers waiting messages.
  const ringingTakeover = new RingingTakeover(runtime, {
    ...parts,
    newInheritedInvite: (ringing, invite, settled) => new InheritedInvite(parts, ringing, invite, settled),
  });
  const owners = new OwnerChanges(runtime, { ...parts, ringingTakeover });
  const reports = new CarriedReports(runtime, { ...parts, owners });
  const carried = new CarriedCalls(runtime, { ...given, take: reports.take.bind(reports) });
  inbox.on('carried', (from, { mayHaveEnded, record }) => {
    reports.take(record, mayHaveEnded, (id) => messenger.send(from, { kind: 'carriedTaken', id }));
  });
  inbox.on('carriedTaken', (_from, { id }) => {
    carried.confirmed(id);
  });
  new CallRecords({ ...parts, carried });
  return owners;
}

function handlePodMessages(services: Given & FailoverServices): void {
  const { dispatcher, inbox, mesh, owners, messenger } = services;
  const notices = new MoveNotices(services);
  const pendingLegs = new PendingLegs(services);
  inbox.on('handle', (from, message, isExpired) => {
    if (isExpired && message.mayExpire === true) {
      services.runtime.metrics.drops.inc({ reason: 'stream_stuck' });
      return;
    }
    // The record that comes along may be newer than this pod's, so it is taken over first.
    if (message.record) owners.received(message.record);
    const flow = forwardedFlow(from, message.flow, mesh.pod);
    dispatcher.receiveForwarded(from, message.text, flow, message);
  });
  inbox.on('adopt', (from, { record }, isExpired) => {
    // The sender of an expired message may have forgotten the call long ago, so this pod does not wait for it.
    owners.adopt(isExpired ? '' : from, record);
  });
  inbox.on('ended', (from, cdr) => {
    owners.endedElsewhere(from, cdr);
  });
  inbox.on('moved', (_from, { record, shard }) => {
    notices.learn(shard, record);
  });
  inbox.on('giveBack', (from, { id }) => {
    returnCall(services, id, from);
  });
  inbox.on('needed', (from, { offerId }) => {
    messenger.send(from, { kind: pendingLegs.need(from) ? 'accept' : 'decline', offerId });
  });
}
