import { otherLeg, type Leg, type LegIndex } from '../../../dialog/record/record.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { TimingWheel } from '../../../runtime/timing-wheel.ts';
import { BOTH_LEGS, type Call } from '../../calls/call.ts';
import type { ServerCalls } from '../../calls/server-calls.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { Server } from '../../routing/targets/server.ts';
import type { Servers } from '../../routing/targets/servers.ts';
import { placeOfServer } from './policy-of.ts';
import type { Replacements } from './replacements.ts';

/** How often the servers are looked at, in ms. */
const ROUND_MS = 100;
/**
 * The calls of draining or stranded servers are tried again after this many rounds. A server may consent at any time,
 * and another server may start.
 */
const RETRY_ROUNDS = 2;

export interface EvacuationParts {
  readonly mesh: MeshView;
  readonly siteReach: SiteReach;
  readonly replacements: Replacements;
  readonly serverCalls: ServerCalls;
  readonly servers: Servers;
  readonly wheel: TimingWheel;
}

/**
 * Replaces the server of each call while that server drains, or is stranded beyond a lasting network partition, if its
 * target says so. Such a server may still work, so a call that gets no other server stays as it is (protocol §11).
 */
export class Evacuations {
  readonly #parts: EvacuationParts;
  #roundsToWait = 0;

  constructor(parts: EvacuationParts) {
    const { mesh, serverCalls, servers } = parts;
    this.#parts = parts;
    const rounds = new RepeatedTask(parts.wheel, ROUND_MS, () => this.#round());
    const changed = (server: Server): void => {
      if (!this.#isWatched(server)) return;
      if (!server.isReached) this.#roundsToWait = 0;
      rounds.wake();
    };
    servers.onChange(changed);
    serverCalls.onChange(changed);
    // The settings of a server may change while it drains.
    servers.onAnnouncement(() => {
      servers.troubled.forEach(changed);
    });
    mesh.onDeath(() => {
      for (const server of serverCalls.busy) changed(server);
    });
  }

  #isWatched(server: Server): boolean {
    return mayBeEmptied(server) || (this.#parts.siteReach.hasOutage && isReplaced(server));
  }

  /**
   * Tries to replace the stranded and the draining servers in their calls. Returns whether any server is still watched.
   */
  #round(): boolean {
    const { serverCalls, siteReach } = this.#parts;
    const watched = [...serverCalls.busy].filter((server) => this.#isWatched(server));
    const stranded = siteReach.isAnyGone ? watched.filter(isReplaced).filter(isSilent) : [];
    const draining = watched
      .filter(mayBeEmptied)
      .filter((server) => server.drainCause !== undefined || siteReach.isDrained(server));
    if (stranded.length + draining.length === 0 || this.#roundsToWait-- > 0) return watched.length > 0;
    for (const server of stranded) for (const [call, leg] of this.#legsAt(server)) this.#rescue(call, leg);
    for (const server of draining)
      for (const [call, leg] of this.#legsAt(server)) this.#drain(call, leg, server);
    this.#roundsToWait = RETRY_ROUNDS;
    return true;
  }

  #legsAt(server: Server): (readonly [Call, LegIndex])[] {
    return [...this.#parts.serverCalls.at(server)].flatMap((call) =>
      BOTH_LEGS.filter((leg) => call.servers[leg] === server).map((leg) => [call, leg] as const),
    );
  }

  #rescue(call: Call, leg: LegIndex): void {
    const { replacements, siteReach } = this.#parts;
    if (
      siteReach.isGone(placeOfServer(call, leg, siteReach)) &&
      siteReach.to(call.record.legs[otherLeg(leg)]) !== 'wait'
    )
      replacements.attempt(call, { leg, cause: 'lost', isStranded: true });
  }

  #drain(call: Call, leg: LegIndex, server: Server): void {
    const { replacements, siteReach } = this.#parts;
    if (isOnlyMissingInDns(server, call.record.legs[leg]) && !siteReach.isDrained(server)) return;
    // The media of a caller behind a gateway might not reach a server here.
    if (siteReach.to(call.record.legs[otherLeg(leg)]) === 'send')
      replacements.attempt(call, { leg, cause: 'drain' });
  }
}

function mayBeEmptied({ drainCause, isRemote, settings }: Server): boolean {
  return (drainCause !== undefined || isRemote) && settings?.whenServerDrains === 'Replace';
}

/**
 * Whether a server drains only because DNS no longer lists it. That is no reason to move a call, since a name server
 * may return only some addresses at a time.
 */
function isOnlyMissingInDns(server: Server, { serverName }: Leg): boolean {
  const { drainCause, isCordoned, isRequested, settings } = server;
  if (drainCause !== 'unlisted' || isCordoned || isRequested) return false;
  return (settings?.addresses ?? []).some(
    ({ address, byDns, port }) => address === serverName && (byDns !== undefined || port === server.port),
  );
}

function isReplaced({ settings }: Server): boolean {
  return settings?.whenServerLost === 'Replace';
}

/**
 * Whether a server is out of reach itself. One that this pod reaches may have outlived the pods of its site. One that
 * is not marked as remote may never have been in that site, so it has to be lost.
 */
function isSilent({ hasAnswered, isRemote, isLost, isReached, silences }: Server): boolean {
  return isRemote ? !isReached || (hasAnswered && silences > 0) : isLost;
}
