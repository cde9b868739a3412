// Performs the search for a replacement server (protocol §10). Each attempt chooses a server, waits for its turn at the
// pacer, prepares the media relay, sends the INVITE, and gives the relay the answer. `nextStep` decides what is due.

import type { CalleeStart } from '../../../dialog/record/call-start.ts';
import { replacementAt, replacementOf } from '../../../dialog/record/either-leg.ts';
import { otherLeg, type LegIndex, type PeerAddress } from '../../../dialog/record/record.ts';
import { offerForNewServer } from '../../../dialog/sdp/server-offer.ts';
import { consentIn } from '../../../policy/replacement/consent.ts';
import {
  answeredDraft,
  newInvitation,
  writeAck,
  type InvitationStart,
} from '../../../policy/replacement/invite.ts';
import type { Failure } from '../../../policy/replacement/policy.ts';
import {
  nextStep,
  noteFailure,
  type AttemptFailure,
  type Search,
  type SearchStep,
} from '../../../policy/replacement/search.ts';
import { noteCalling, type NewServer } from '../../../policy/replacement/steps.ts';
import type { BalanceTurns } from '../../b2bua/server-load/balance-turns.ts';
import type { Call } from '../../calls/call.ts';
import type { Run } from '../../calls/operations/operation-run.ts';
import type { Pacer, Turn } from '../../calls/pacer.ts';
import { leaveRelay, type FormerRelaysParts } from '../../media/former-relays.ts';
import type { NewServers, NextRelay, ServerDescriptions } from '../../media/new-servers.ts';
import { relayOf } from '../../../dialog/record/relay-address.ts';
import { dependsOnCalls } from '../../routing/balancer/balance-key.ts';
import type { Candidates } from './candidates.ts';
import type { ReplacementNotes } from './replacement-notes.ts';
import { ServerInvite, type ServerInviteParts } from './server-invite.ts';

/** How soon a search without a server looks for one again, in ms. Nothing announces that a server or a target has room. */
const LOOK_AGAIN_MS = 50;

export interface ServerSearchParts extends FormerRelaysParts, ServerInviteParts {
  readonly candidates: Candidates;
  readonly monotonicMs: () => number;
  readonly newServers: NewServers;
  readonly notes: ReplacementNotes;
  readonly pacer: Pacer;
  readonly turns: BalanceTurns;
}

/** The call that needs a server, and who is told the result. */
export interface SearchStart {
  readonly run: Run;
  readonly search: Search;
  /** host:port of the only server to call; undefined for any. */
  readonly wanted: string | undefined;
  /** The old server is partitioned, so a request to it does not hold the search up. */
  readonly isStranded: boolean;
  /**
   * Called when a server has answered, and the media relay has its SDP. `accept` takes the function that sends the ACK.
   */
  readonly found: (server: NewServer, accept: ServerInvite['accept']) => void;
  readonly failed: (failure: Failure) => void;
}

/** Calls one server after the other for a call, until one answers: performs the steps of its `Search`. */
export class ServerSearch {
  readonly #parts: ServerSearchParts;
  readonly #start: SearchStart;
  readonly #call: Call;
  #invite: ServerInvite | undefined;
  /** The call's turn at the pacer for its next INVITE. Once the turn has come, the call holds a slot there. */
  #turn: { peer: PeerAddress; hasCome: boolean } | undefined;
  /** The relay that the call gets with the server that is being called. */
  #nextRelay: NextRelay | undefined;
  /** The media relay is being given the offer or the answer. */
  #isConnecting = false;
  /** The call waits until this pod may choose a server. */
  #isChoosing = false;

  constructor(parts: ServerSearchParts, start: SearchStart) {
    this.#parts = parts;
    this.#start = start;
    this.#call = start.run.call;
  }

  get search(): Search {
    return this.#start.search;
  }

  get #leg(): LegIndex {
    return this.search.leg;
  }

  step(): void {
    // A queued call is checked in its turn. Each check parses its SDP, which would slow down the calls ahead of it.
    if (this.#isConnecting || this.#isChoosing || this.search.phase === 'queued') return;
    const { deadlineMs, phase } = this.search;
    const lacksServer = phase === 'waiting' || this.#invite?.isSilent === true;
    this.#start.run.wakeIn(lacksServer ? LOOK_AGAIN_MS : deadlineMs - this.#parts.monotonicMs());
    this.#perform(this.#nextStep());
  }

  /** Ends what has been begun at a new server. */
  stop(): void {
    const call = this.#call;
    const replacement = replacementAt(call.record, this.#leg);
    const wasStored = (replacement?.calling?.cancel ?? '') !== '';
    this.#isChoosing = false;
    this.#invite?.abandon();
    this.#invite = undefined;
    this.#endTurn();
    this.#endRelay();
    this.search.phase = 'waiting';
    this.search.invitation = undefined;
    this.#start.run.wakeIn(LOOK_AGAIN_MS);
    if (!replacement?.calling || !this.#start.run.hasCall) return;
    this.#parts.writer.change(
      call,
      (record) => (replacementOf(record, this.#leg).calling = undefined),
      wasStored ? 'soon' : 'local',
    );
  }

  #nextStep(): SearchStep {
    const call = this.#call;
    const { isStranded, wanted } = this.#start;
    const { candidates } = this.#parts;
    const invite = this.search.phase === 'calling' ? this.#invite : undefined;
    return nextStep(this.search, call.record, {
      nowMs: this.#parts.monotonicMs(),
      isQuiet:
        !call.outbox.isWaiting && !call.slot.offers?.isAsking(isStranded ? otherLeg(this.#leg) : undefined),
      isStranded,
      isSilent: invite !== undefined && (invite.isSilent || candidates.isLost(invite.start.server)),
      servers: () => candidates.of(call, this.#leg, this.search.cause, wanted),
    });
  }

  #perform(step: SearchStep): void {
    switch (step.type) {
      case 'wait':
        return;
      case 'queue':
        this.#choose(step.server);
        return;
      case 'withdraw':
        this.stop();
        return;
      case 'skip':
        this.#failed('silent');
        return;
      case 'commit':
        if (this.#invite) this.#connect(this.#invite);
        return;
      case 'giveUp':
        this.stop();
        this.#start.failed(step.failure);
    }
  }

  /**
   * Chooses the server to call. If the choice depends on the servers' calls, `first` is only a guess: other pods may be
   * choosing too, so this pod waits for its turn and chooses again.
   */
  #choose(first: CalleeStart): void {
    const call = this.#call;
    const key = this.#leg === 1 ? call.record.balanceKey : '';
    const settings = call.servers[this.#leg]?.settings ?? {};
    if (key === '' && !dependsOnCalls(settings)) {
      this.#queue(first);
      return;
    }
    const choose = (): void => {
      const step = this.#isChoosing && this.#start.run.mayAct() ? this.#nextStep() : undefined;
      this.#isChoosing = false;
      this.#start.run.wakeIn(LOOK_AGAIN_MS);
      if (step?.type === 'queue') this.#queue(step.server);
    };
    this.#isChoosing = true;
    this.#parts.turns.take({ key, settings, choose });
  }

  /**
   * Queues the INVITE at the pacer. The call counts at the server from now on, so that the next call sees the server's
   * room and load as they will be.
   */
  #queue(server: CalleeStart): void {
    const call = this.#call;
    const { candidates, monotonicMs, writer } = this.#parts;
    if (!candidates.enter(server)) return;
    this.search.phase = 'queued';
    writer.change(
      call,
      (record) => {
        noteCalling(record, this.#leg, server, this.search.cause);
      },
      'local',
    );
    const queuedAtMs = monotonicMs();
    const turn = { peer: server.peer, hasCome: false };
    this.#turn = turn;
    const send = (): Turn => {
      if (this.#turn !== turn) return 'needless';
      turn.hasCome = true;
      // Time in the queue extends the deadline, so that the last calls of a large server get as much as the first.
      this.search.deadlineMs += monotonicMs() - queuedAtMs;
      if (this.#nextStep().type === 'wait' && !candidates.isLost(server)) this.#prepare(server);
      else this.stop();
      return 'sent';
    };
    const dueAtMs = call.record.answeredMs;
    this.#start.run.pace({ priority: 'call', dueAtMs, peers: [server.peer], isCounted: true }, send);
  }

  /** Prepares the media relay for the new server, and then calls that server. The search may be stopped meanwhile. */
  #prepare(server: CalleeStart): void {
    const call = this.#call;
    const { run } = this.#start;
    const { monotonicMs, newServers, runtime } = this.#parts;
    const turn = this.#turn;
    const askedAtMs = monotonicMs();
    const prepared = (relay: NextRelay | 'own' | 'none'): void => {
      this.#isConnecting = false;
      this.#nextRelay = typeof relay === 'string' ? undefined : relay;
      if (this.#nextRelay) this.search.deadlineMs += monotonicMs() - askedAtMs;
      // Without a relay that works, the caller would not hear the new server.
      if (relay !== 'none' && this.#turn === turn) this.#callServer(server);
      else this.stop();
    };
    const found = (relay: NextRelay | 'own' | 'none'): void => {
      if (relay === 'own' && call.record.media && this.#isOldGone())
        newServers.shutOut(
          call,
          this.#leg,
          runtime.random.hex(16),
          run.resumeWith(prepared).bind(undefined, relay),
        );
      else prepared(relay);
    };
    const unused = (relay: NextRelay | 'own' | 'none'): void => {
      if (typeof relay !== 'string') leaveRelay(this.#parts, call, relayOf(relay.media));
    };
    this.#isConnecting = true;
    newServers.prepare(call, this.#leg, server, run.resumeWith(found, unused));
  }

  /** Whether the old server is certainly gone. If not, it keeps its media, because the call may stay there. */
  #isOldGone(): boolean {
    return this.search.cause === 'lost' && !this.#start.isStranded;
  }

  #callServer(server: CalleeStart): void {
    const call = this.#call;
    const { random, wallMs } = this.#parts.runtime;
    const start: InvitationStart = {
      leg: this.#leg,
      server,
      cause: this.search.cause,
      offer: offerForNewServer(call.record, this.#leg) ?? '',
      relayedOffer: this.#nextRelay?.offer,
      pod: this.#parts.mesh.pod,
      nowMs: wallMs(),
      hex: (digits) => random.hex(digits),
    };
    const invitation = this.#parts.writer.edit(call, (record) => newInvitation(record, start));
    this.search.phase = 'calling';
    this.search.invitation = invitation;
    this.#parts.notes.calling(invitation.draft, this.search.cause);
    this.#invite = new ServerInvite(this.#parts, {
      run: this.#start.run,
      invitation,
      server,
      // A server that has died while it rang leaves time for another one.
      ringMs: this.search.policy.giveUpAfterMs / 2,
      responded: this.#endTurn.bind(this),
      answered: () => {
        this.search.phase = 'answered';
        this.#start.run.proceed();
      },
      failed: this.#failed.bind(this),
    });
    this.#invite.send();
  }

  #failed(failure: AttemptFailure): void {
    if (!this.#invite) return;
    const { invitation, server } = this.#invite.start;
    const failed = { failure, nowMs: this.#parts.monotonicMs(), server: server.peer };
    this.#parts.writer.edit(this.#call, (record) => {
      noteFailure(this.search, record, failed);
    });
    this.#parts.notes.notTaken(invitation.draft, failure);
    this.stop();
    this.#start.run.proceed();
  }

  /**
   * Gives the media relay the new server's answer, and then reports the server as found. Meanwhile, the call may end or
   * go to another pod.
   */
  #connect(invite: ServerInvite): void {
    const call = this.#call;
    const { found, isStranded, run } = this.#start;
    const { listeners, media, newServers } = this.#parts;
    const { answer, start, success } = invite;
    const hop = listeners.newHop(start.server.listener, start.server.transport);
    if (!success || !hop) return;
    this.#isConnecting = true;
    const restore = (descriptions: ServerDescriptions | undefined): void => {
      if (descriptions && run.hasCall) media.restore(call);
    };
    const connected = (descriptions: ServerDescriptions | undefined): void => {
      this.#isConnecting = false;
      if (!descriptions) {
        this.#failed('unusable');
      } else if (this.#invite === invite) {
        const draft = answeredDraft(start.invitation.draft, success, this.#parts.runtime.wallMs());
        const [{ secret: callerSecret }, leg] = draft.legs;
        const ack = writeAck(draft, start.invitation.credentials, hop);
        this.#invite = undefined;
        const server = {
          leg: Object.assign(leg, descriptions),
          callerSecret,
          consent: consentIn(success),
          ack,
          media: this.#nextRelay?.media,
          isLossUnconfirmed: isStranded,
        };
        found(server, invite.accept.bind(invite));
      } else {
        this.stop();
        restore(descriptions);
      }
    };
    newServers.connect(
      call,
      { given: answer, leg: this.#leg, next: this.#nextRelay },
      run.resumeWith(connected, restore),
    );
  }

  #endRelay(): void {
    if (this.#nextRelay) leaveRelay(this.#parts, this.#call, relayOf(this.#nextRelay.media));
    this.#nextRelay = undefined;
  }

  #endTurn(): void {
    if (this.#turn?.hasCome) this.#parts.pacer.release(this.#turn.peer);
    this.#turn = undefined;
  }
}
