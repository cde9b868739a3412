import type { DescriptionRole } from '../../dialog/description-role.ts';
import { otherLeg, type DialogRecord, type LegIndex, type PeerAddress } from '../../dialog/record.ts';
import { publicPartOf } from '../../dialog/token.ts';
import { flat } from '../../sip/index.ts';
import type { LimitReports } from '../base/limit-reports.ts';
import type { Listeners } from '../transport/listeners.ts';
import { forRelay, profileFor } from './profile.ts';
import { nameOfRelay, type RelayCommand, type RelayReply, type RelayChannel } from './relay-client.ts';
import type { MediaRelays } from './relays.ts';
import { SuspectDescriptions } from './suspect-descriptions.ts';

/** Dependencies of `SessionCommands`. */
export interface SessionCommandParts {
  readonly client: RelayChannel;
  readonly limitReports: LimitReports;
  readonly listeners: Listeners;
  readonly relays: MediaRelays;
}

/** A session description of one endpoint. */
export interface Description {
  readonly from: LegIndex;
  readonly role: DescriptionRole;
  readonly sdp: string;
}

/** Names of the two endpoints of a call in commands to relays. */
const TAGS = ['caller', 'callee'] as const;

/** By default, someone who still sends to a port of an earlier call could take the place of the endpoint. */
const LEARNING = 'endpoint-learning-heuristic';

const NEEDED_LINES = [/^v=/m, /^c=/m, /^m=/m];

/** Tells media relays about the sessions of calls. */
export class SessionCommands {
  readonly #parts: SessionCommandParts;
  readonly #suspects = new SuspectDescriptions();

  constructor(parts: SessionCommandParts) {
    this.#parts = parts;
  }

  /**
   * Gives a relay one description after the other; `use` gets what the other endpoints get, or undefined if the relay fails. A description
   * at which a relay has fallen silent is given to no other.
   */
  describe(
    record: DialogRecord,
    relay: PeerAddress,
    descriptions: readonly Description[],
    use: (sdps: readonly string[] | undefined) => void,
  ): void {
    if (descriptions.some(({ sdp }) => this.#suspects.has(record.id, sdp))) {
      use(undefined);
      return;
    }
    const sdps: string[] = [];
    const giveNext = (): void => {
      const next = descriptions[sdps.length];
      if (!next) {
        use(sdps);
        return;
      }
      this.#give(record, relay, next, (sdp) => {
        if (sdp === undefined) {
          use(undefined);
          return;
        }
        sdps.push(sdp);
        giveNext();
      });
    };
    giveNext();
  }

  /** Asks a relay for the session of a call; `use` gets false if the relay answers that it has none. */
  find(record: DialogRecord, relay: PeerAddress, use: (isThere: boolean) => void): void {
    this.#parts.client.ask(relay, { command: 'query', ...idOf(record) }, (reply) => {
      if (reply?.result === 'error')
        this.#parts.limitReports.relayFailed(nameOfRelay(relay), 'query', `no session${reasonIn(reply)}`);
      use(reply?.result !== 'error');
    });
  }

  /** Ends the session that a relay has for a call. */
  end(record: DialogRecord, relay: PeerAddress, settled?: (reply: RelayReply | undefined) => void): void {
    // By default, the relay would keep the ports for another 30 s.
    const command = { command: 'delete', ...idOf(record), 'from-tag': TAGS[0], 'delete-delay': 0 } as const;
    this.#parts.client.ask(relay, command, settled);
  }

  #give(
    record: DialogRecord,
    relay: PeerAddress,
    description: Description,
    use: (sdp: string | undefined) => void,
  ): void {
    const { client, limitReports, relays } = this.#parts;
    client.ask(relay, this.#commandFor(record, relay, description), (reply, wasWorking) => {
      if (reply?.result === 'ok' && isTranslation(reply.sdp, description.sdp)) {
        use(flat(reply.sdp));
        return;
      }
      if (!reply && wasWorking) {
        this.#suspects.add(record.id, description.sdp);
        limitReports.suspectDescription(nameOfRelay(relay), record.legs[description.from]);
      } else {
        limitReports.relayFailed(nameOfRelay(relay), description.role, failureOf(reply));
      }
      if (reply?.result === 'load limit') relays.avoid(relay);
      use(undefined);
    });
  }

  #commandFor(record: DialogRecord, relay: PeerAddress, { from, role, sdp }: Description): RelayCommand {
    const { listeners, relays } = this.#parts;
    const to = otherLeg(from);
    const { listener, sdpOriginal } = record.legs[to];
    const target = record.media?.target ?? '';
    const { flags = [] } = relays.settingsOf(target) ?? {};
    const external = listeners.isExternal(listener) ? relays.externalOf(target, relay) : undefined;
    return {
      command: role,
      ...idOf(record),
      'from-tag': TAGS[role === 'offer' ? from : to],
      ...(role === 'answer' && { 'to-tag': TAGS[from] }),
      ...profileFor(listeners.mediaOf(listener), role),
      // The relay knows only the family of an endpoint that has made an offer.
      ...(role === 'offer' && {
        'address-family': familyIn(sdpOriginal) ?? `IP${listeners.familyOf(listener)}`,
      }),
      ...(external !== undefined && { 'media-address': external }),
      flags: [LEARNING, ...flags],
      sdp: forRelay(listeners.mediaOf(record.legs[from].listener), sdp),
    };
  }
}

/** Why a relay has not translated a description. */
function failureOf(reply: RelayReply | undefined): string {
  if (!reply) return 'no answer';
  if (reply.result !== 'ok') return `${reply.result || 'no result'}${reasonIn(reply)}`;
  return reply.sdp === '' ? 'ok, but no session description' : 'ok, but an incomplete session description';
}

function reasonIn({ reason }: RelayReply): string {
  return reason ? `: ${reason}` : '';
}

/** Whether a relay's text can stand for a description: it has each kind of line without which no media flows. */
function isTranslation(translated: string, given: string): boolean {
  return translated !== '' && NEEDED_LINES.every((line) => line.test(translated) || !line.test(given));
}

/** The address family of a session description. */
function familyIn(sdp: string): string | undefined {
  return /^c=IN (IP[46])/m.exec(sdp)?.[1];
}

/** Relays write the id into their logs, so they get no more of it than anyone may see. */
function idOf({ id }: DialogRecord): { 'call-id': string } {
  return { 'call-id': publicPartOf(id) };
}
