import type { DialogShardStatus, MoveRecord, PendingMove } from '../../schema/resources/dialog-shard.ts';
import { isFullRestart } from './full-restart.ts';
import { callsLost, FAILOVERS } from './last-move.ts';
import type { ObservedShard } from '../views/observed.ts';
import type { ShardStatusWithoutVote } from './shard-status.ts';
import type { ShardView } from '../views/shard-view.ts';
import type { World } from '../views/world.ts';
import { conditionIn } from './status.ts';
import { eventStep, type EventSubject, type Step } from '../step.ts';

/** The Events for everything that the new status of a shard changes. */
export function shardEvents(shard: ShardView, after: ShardStatusWithoutVote, world: World): Step[] {
  const { resource } = shard;
  const about = subjectOf(resource);
  const before = resource.status;
  const record = after.lastMove;
  const isRecorded = record !== undefined && record.epoch !== before?.lastMove?.epoch;
  return [
    ...(isRecorded ? recordEvents(about, shard, record, world) : []),
    ...remoteEvents(about, before, after),
    ...finishEvents(about, before, after),
    ...pendingEvents(about, before, after, isRecorded),
  ];
}

/** The Event for an ignored shard. */
export function rejectionEvents(shard: ObservedShard, after: ShardStatusWithoutVote): Step[] {
  const [was, is] = [shard.status, after].map((each) => conditionIn(each?.conditions, 'Owned'));
  if (is === undefined || (was?.reason === is.reason && was.message === is.message)) return [];
  return [eventStep(subjectOf(shard), 'ShardRejected', `ignoring ${shard.metadata.name}: ${is.message}`)];
}

function subjectOf({ metadata: { name, uid = '' } }: ObservedShard): EventSubject {
  return { kind: 'DialogShard', name, uid };
}

function recordEvents(
  about: EventSubject,
  { name, arrival, resource }: ShardView,
  record: MoveRecord,
  world: World,
): Step[] {
  const { cause, from, to, epoch, dialogs, reason } = record;
  const steps: Step[] = [];
  if (cause === 'FirstPlacement')
    steps.push(eventStep(about, 'FirstPlacement', `${to} owns ${name} in epoch ${epoch}: ${reason}`));
  // A restart of all pods gets one Event on the SipCluster, instead of one for each shard.
  if (FAILOVERS.includes(cause) && !(cause === 'PodRestarted' && isFullRestart(world))) {
    const former = from === to ? 'its former process' : from;
    const note = `${to} took over ${name} from ${former} with ${dialogs} dialogs in epoch ${epoch}: ${reason}`;
    steps.push(eventStep(about, 'FailoverRecorded', note));
  }
  const lost = arrival === undefined ? 0 : callsLost(arrival, resource.status);
  if (lost > 0)
    steps.push(
      eventStep(about, 'CallsLost', `${name} lost ${lost} dialogs: no replica was left for epoch ${epoch}`),
    );
  return steps;
}

function remoteEvents(
  about: EventSubject,
  before: DialogShardStatus | undefined,
  { epoch, owner, ownerSite }: ShardStatusWithoutVote,
): Step[] {
  if (ownerSite === undefined || ownerSite === before?.ownerSite) return [];
  return [
    eventStep(about, 'MovedAbroad', `${owner} in site ${ownerSite} owns ${about.name} in epoch ${epoch}`),
  ];
}

/** The Event for the end of a planned move. The operator may not have seen the move begin. */
function finishEvents(
  about: EventSubject,
  before: DialogShardStatus | undefined,
  after: ShardStatusWithoutVote,
): Step[] {
  const record = after.lastMove;
  if (
    record?.durationMs === undefined ||
    FAILOVERS.includes(record.cause) ||
    record.cause === 'FirstPlacement'
  )
    return [];
  const former = before?.lastMove;
  if (former?.epoch === record.epoch && former.durationMs !== undefined) return [];
  const { from, to, dialogs, rehomed, failed, kept, durationMs } = record;
  const counts = `${dialogs} dialogs, ${rehomed} re-homed, ${kept} kept, ${failed} failed`;
  return [eventStep(about, 'MoveFinished', `from ${from} to ${to} in ${durationMs} ms: ${counts}`)];
}

function pendingEvents(
  about: EventSubject,
  before: DialogShardStatus | undefined,
  { pendingMove: is }: ShardStatusWithoutVote,
  isRecorded: boolean,
): Step[] {
  const was = before?.pendingMove;
  if (is === undefined) return was === undefined || isRecorded ? [] : stopEvents(about, was);
  const isNew = was === undefined || !isSameMove(was, is);
  const { from, to, reason, refused } = is;
  if (refused === undefined)
    return isNew ? [eventStep(about, 'MoveStarted', `from ${from} to ${to}: ${reason}`)] : [];
  if (!isNew && was.refused === refused) return [];
  return [eventStep(about, 'HandOverRefused', `from ${from} to ${to}: ${refused}`)];
}

function stopEvents(about: EventSubject, { from, to, refused }: PendingMove): Step[] {
  if (refused !== undefined) return [];
  return [eventStep(about, 'MoveStopped', `cancelled: from ${from} to ${to}`)];
}

function isSameMove(was: PendingMove, is: PendingMove): boolean {
  return was.to === is.to && was.from === is.from && was.cause === is.cause;
}
