import { otherLeg, type LegIndex, type PeerAddress } from '../../../dialog/record/record.ts';
import { flat } from '../../../sip/index.ts';
import type { Bencodable } from './bencode.ts';
import type { MediaQuality } from './media-quality.ts';
import { NG, type NgCommand, type NgReply } from './ng-protocol.ts';
import type { RelayChannel } from './relay-channel.ts';
import {
  NO_ANSWER,
  TAGS,
  type Description,
  type RelayEngine,
  type RelayFailure,
  type RelaySession,
  type RelaySide,
  type RelaySounds,
} from './relay-engine.ts';
import { forRelay, withoutAddresses } from './rtpengine-description.ts';
import { admittingFlags, eventFlags, sparingCodec, withDroppedCodecs } from './rtpengine-events.ts';
import { configuredFlags } from './rtpengine-flags.ts';
import { keptKeys } from './rtpengine-keys.ts';
import { profileArguments } from './rtpengine-profiles.ts';
import { RtpengineSounds } from './rtpengine-sounds.ts';

/**
 * Sent with every description. Without it, someone who still sends to a port of an earlier call could be taken for the
 * endpoint.
 */
const LEARNING = 'endpoint-learning-heuristic';
/**
 * Turns off the learning of an endpoint's source until the endpoint names another address. A source that the relay has
 * learned before that would be ignored for 3 s.
 */
const NO_LEARNING = 'endpoint-learning-off';
/** Keeps the relay's ports when an endpoint names another address. By default, the relay opens other ports. */
const SAME_PORTS = 'port-latching';
/** The result with which a full relay answers an offer that lists this result in `supports`. */
const LOAD_LIMIT = 'load limit';
/** Stands for the interface without a name, or else for the first one. */
const DEFAULT_INTERFACE = 'default';
/**
 * The delay of a deletion whose reply must have the counts, in seconds. Without a delay, version 12.5 removes the
 * endpoints before it reports on them. Naming no endpoint is no remedy, since versions 10 and 11 then report nothing.
 */
const COUNTING_DELAY_S = 1;

const NEEDED_LINES = [/^v=/m, /^c=/m, /^m=/m];

/** The commands for one description, and the one of them whose reply is for the other endpoint. */
interface Steps {
  readonly commands: readonly NgCommand[];
  readonly translating: NgCommand;
}

/** rtpengine, which gets whole session descriptions and rewrites them itself. */
export class Rtpengine implements RelayEngine {
  readonly sounds: RelaySounds;
  readonly #channel: RelayChannel;

  constructor(channel: RelayChannel) {
    this.sounds = new RtpengineSounds(channel);
    this.#channel = channel;
  }

  ping(relay: PeerAddress, settled: (isAnswered: boolean) => void): void {
    this.#channel.ask(relay, NG, { command: 'ping' }, (reply) => {
      settled(reply !== undefined && reply.result !== '');
    });
  }

  translate(
    session: RelaySession,
    description: Description,
    settled: (outcome: string | RelayFailure) => void,
  ): void {
    const { commands, translating } = stepsFor(session, description);
    const sendFrom = (index: number, translated: string): void => {
      const command = commands[index];
      if (!command) {
        settled(
          flat(
            withDroppedCodecs(session, description, {
              flags: codecChoice(session, description),
              relayed: translated,
            }),
          ),
        );
        return;
      }
      this.#channel.ask(session.relay, NG, command, (reply, wasWorking) => {
        if (!reply) settled(wasWorking ? { ...NO_ANSWER, kind: 'suspect' } : NO_ANSWER);
        else if (reply.result === 'ok' && command !== translating) sendFrom(index + 1, translated);
        else if (reply.result === 'ok' && isTranslation(reply.sdp, description.sdp))
          sendFrom(index + 1, reply.sdp);
        else settled({ kind: reply.result === LOAD_LIMIT ? 'full' : 'failed', reason: failureIn(reply) });
      });
    };
    sendFrom(0, '');
  }

  find({ id, relay }: RelaySession, settled: (lacking: string | undefined) => void): void {
    this.#channel.ask(relay, NG, { command: 'query', 'call-id': id }, (reply) => {
      settled(reply?.result === 'error' ? `no session${reasonIn(reply)}` : undefined);
    });
  }

  measure({ id, relay }: RelaySession, settled: (quality: MediaQuality | undefined) => void): void {
    this.#channel.ask(relay, NG, { command: 'query', 'call-id': id }, (reply) => {
      settled(reply?.result === 'ok' ? reply.quality : undefined);
    });
  }

  end(
    { id, relay }: RelaySession,
    settled: (quality: MediaQuality | undefined) => void,
    needsCounts = false,
  ): void {
    this.#channel.ask(relay, NG, deletionOf(id, 0, needsCounts ? COUNTING_DELAY_S : 0), (reply) => {
      settled(reply?.quality);
    });
  }
}

function stepsFor(session: RelaySession, description: Description): Steps {
  const { from, keepsKeys = false, reopening, sdp } = description;
  if (reopening !== undefined)
    return reopeningSteps({ ...session, isContinued: true }, description, reopening);
  const keys =
    session.isContinued || keepsKeys ? keptKeys(sdp, session.sides[otherLeg(from)], keepsKeys) : undefined;
  const shown = keys ? { ...description, sdp: keys.shown } : description;
  const [admitting, translating] = [admittingFlags(session, shown), commandFor(session, shown)];
  const commands =
    admitting.length > 0 ? [commandFor(session, shown, admitting), translating] : [translating];
  if (keys)
    commands.push(commandFor(session, { from, role: 'answer', sdp: keys.real, offer: description.offer }));
  return { commands, translating };
}

/**
 * The commands that close the ports of an old server, and open new ones. The relay forwards whatever reaches an open
 * port, and with `strict-source`, version 10 may choose the wrong one of two senders. So the call forks, the old branch
 * is deleted, and an answer gives the old tag to the new branch. That answer has no address, or the old server might
 * learn the new ports. It also makes the relay drop unused SRTP keys, so the offer is repeated.
 */
function reopeningSteps(session: RelaySession, offer: Description, branch: string): Steps {
  const translating = commandFor(session, offer);
  const to = otherLeg(offer.from);
  const { media, sdp } = session.sides[to];
  const answer = commandFor(
    { ...session, flags: [...session.flags, NO_LEARNING] },
    { from: to, role: 'answer', sdp },
  );
  const commands = [
    { ...translating, 'to-tag': branch, 'via-branch': branch },
    deletionOf(session.id, to),
    { ...answer, 'via-branch': branch, sdp: withoutAddresses(forRelay(media, sdp)) },
    translating,
  ];
  return { commands, translating };
}

/** Deletes an endpoint, and any other that is left alone. By default, the relay would keep the ports for another 30 s. */
function deletionOf(id: string, leg: LegIndex, delaySeconds = 0): NgCommand {
  return { command: 'delete', 'call-id': id, 'from-tag': TAGS[leg], 'delete-delay': delaySeconds };
}

/** The flags of the config and of the pod that choose the codecs of a description. */
function codecChoice(session: RelaySession, description: Description): string[] {
  const { masks = [], transcodes = [] } = description;
  return [
    ...configuredFlags(session, description),
    ...masks.map((codec) => `codec-mask-${codec}`),
    ...transcodes.map((codec) => `codec-transcode-${codec}`),
  ];
}

function commandFor(session: RelaySession, description: Description, own?: readonly string[]): NgCommand {
  const { from, role } = description;
  const { id, isContinued, sides } = session;
  const sdp = sparingCodec(session, description);
  const flags = [
    ...(own ?? eventFlags(session, { ...description, sdp })),
    ...codecChoice(session, description),
  ];
  const to = otherLeg(from);
  const { external, media } = sides[to];
  return {
    command: role,
    'call-id': id,
    'from-tag': TAGS[role === 'offer' ? from : to],
    ...(role === 'offer' ? offerArguments(sides[from], sides[to]) : { 'to-tag': TAGS[from] }),
    ICE: media === 'WebRTC' ? 'force' : 'remove',
    replace: sides[to].isFirstOnly === true ? ['origin', 'zero-address'] : ['origin'],
    ...(external !== undefined && { 'media-address': external }),
    flags: [LEARNING, ...(isContinued ? [SAME_PORTS] : []), ...flags],
    sdp: forRelay(sides[from].media, sdp),
  };
}

/** The arguments that only an offer has. The relay remembers them for the answer. */
function offerArguments(from: RelaySide, to: RelaySide): Record<string, Bencodable> {
  const names = [from.interface, to.interface];
  const isNamed = names.some((name) => name !== undefined);
  return {
    ...profileArguments(to),
    supports: [LOAD_LIMIT],
    // The relay knows only the family of an endpoint that has made an offer.
    'address-family': `IP${to.family}`,
    ...(isNamed && { direction: names.map((name) => name ?? DEFAULT_INTERFACE) }),
  };
}

/** Why a reply has no translation. */
function failureIn(reply: NgReply): string {
  if (reply.result !== 'ok') return `${reply.result || 'no result'}${reasonIn(reply)}`;
  return reply.sdp === '' ? 'ok, but no session description' : 'ok, but an incomplete session description';
}

function reasonIn({ reason }: NgReply): string {
  return reason ? `: ${reason}` : '';
}

/** Whether a relay's text can stand for a description: it has each kind of line without which no media flows. */
function isTranslation(translated: string, given: string): boolean {
  return translated !== '' && NEEDED_LINES.every((line) => line.test(translated) || !line.test(given));
}
