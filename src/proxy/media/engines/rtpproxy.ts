import { isIPv4, isIPv6 } from '../../../common/ip-address.ts';
import { otherLeg, type LegIndex, type PeerAddress } from '../../../dialog/record/record.ts';
import { mediaFamilyOf, parseStreams, type MediaStream } from '../../../sip/index.ts';
import type { MediaQuality } from './media-quality.ts';
import type { RelayChannel } from './relay-channel.ts';
import {
  NO_ANSWER,
  type Description,
  type RelayEngine,
  type RelayFailure,
  type RelaySession,
  type RelaySide,
} from './relay-engine.ts';
import { deletionOf, StreamCommands } from './rtpproxy-commands.ts';
import { isRelayable, relayedDescription } from './rtpproxy-description.ts';
import { CONTROL, NO_SESSION, packetsIn, portIn, type RelayPort } from './rtpproxy-protocol.ts';

/** The most streams of one call that are relayed. Each takes four ports of the relay. */
const MAX_STREAMS = 16;
/** The reply to V, in all releases. */
const PROTOCOL_VERSION = '20040107';

/** RTPProxy, which only opens ports and forwards packets. The pod rewrites the session descriptions. */
export class RtpProxy implements RelayEngine {
  readonly #channel: RelayChannel;

  constructor(channel: RelayChannel) {
    this.#channel = channel;
  }

  ping(relay: PeerAddress, settled: (isAnswered: boolean) => void): void {
    this.#channel.ask(relay, CONTROL, 'V', (reply) => {
      settled(reply === PROTOCOL_VERSION);
    });
  }

  translate(
    inForce: RelaySession,
    description: Description,
    settled: (outcome: string | RelayFailure) => void,
  ): void {
    const { from, role, sdp } = description;
    const { relay, sides } = inForce;
    const secured = sides.find(({ media }) => media !== 'RTP');
    if (secured) {
      settled({ kind: 'failed', reason: `RTPProxy cannot translate to or from ${secured.media}` });
      return;
    }
    const offer = role === 'offer' ? sdp : (description.offer ?? sides[otherLeg(from)].sdp);
    const session = withOffer(inForce, role === 'offer' ? from : otherLeg(from), offer);
    const parsed = parseStreams(sdp);
    const waiting = relayedStreams(parsed.streams, parseStreams(offer).streams);
    const ports = new Map<number, PeerAddress>();
    const openNext = (): void => {
      const next = waiting.shift();
      if (!next) {
        settled(relayedDescription(parsed, ports));
        return;
      }
      this.#askForPort(relay, new StreamCommands(session, next.index)[role](from, next.stream), (outcome) => {
        const port = 'reason' in outcome ? outcome : shownTo(sides[otherLeg(from)], outcome, relay);
        if ('reason' in port) {
          settled(port);
          return;
        }
        ports.set(next.index, port);
        openNext();
      });
    };
    if (description.reopening === undefined) {
      openNext();
      return;
    }
    // To shut out an old server, the whole session is deleted first: the relay cannot close the ports of one endpoint
    // alone, and after each update it takes packets from any source for a while.
    this.#channel.ask(relay, CONTROL, deletionOf(session), (reply) => {
      if (reply === undefined) settled(NO_ANSWER);
      else openNext();
    });
  }

  find(session: RelaySession, settled: (lacking: string | undefined) => void): void {
    const refreshes = streamsInForce(session).map((stream) => stream.refresh());
    this.#askAll(session.relay, refreshes, (replies) => {
      const isLacking = replies.some((reply) => reply !== undefined && portIn(reply) === NO_SESSION);
      settled(isLacking ? NO_SESSION.reason : undefined);
    });
  }

  measure(session: RelaySession, settled: (quality: MediaQuality | undefined) => void): void {
    const queries = streamsInForce(session).map((stream) => stream.query());
    if (queries.length === 0) settled(undefined);
    else
      this.#askAll(session.relay, queries, (replies) => {
        settled(qualityIn(replies));
      });
  }

  end(session: RelaySession, settled: (quality: MediaQuality | undefined) => void): void {
    const queries = streamsInForce(session).map((stream) => stream.query());
    this.#askAll(session.relay, [...queries, deletionOf(session)], (replies) => {
      settled(replies.at(-1) === undefined ? undefined : qualityIn(replies.slice(0, -1)));
    });
  }

  /** Sends one command after the other, until one fails; `settled` gets the outcome of the last one. */
  #askForPort(
    relay: PeerAddress,
    [command = '', ...others]: readonly string[],
    settled: (outcome: RelayPort | RelayFailure) => void,
  ): void {
    this.#channel.ask(relay, CONTROL, command, (reply) => {
      const outcome = reply === undefined ? NO_ANSWER : portIn(reply);
      if ('reason' in outcome || others.length === 0) settled(outcome);
      else this.#askForPort(relay, others, settled);
    });
  }

  /** Sends all commands at once; `settled` gets their replies in the same order. */
  #askAll(
    relay: PeerAddress,
    commands: readonly string[],
    settled: (replies: readonly (string | undefined)[]) => void,
  ): void {
    const replies: (string | undefined)[] = [];
    let open = commands.length;
    if (open === 0) settled(replies);
    for (const [index, command] of commands.entries()) {
      this.#channel.ask(relay, CONTROL, command, (reply) => {
        replies[index] = reply;
        if (--open === 0) settled(replies);
      });
    }
  }
}

/** The session with the IP version that an endpoint has in its offer. */
function withOffer(session: RelaySession, offerer: LegIndex, offer: string): RelaySession {
  const [caller, callee] = session.sides;
  const offering = (side: RelaySide): RelaySide => ({ ...side, family: mediaFamilyOf(offer) ?? side.family });
  return { ...session, sides: offerer === 0 ? [offering(caller), callee] : [caller, offering(callee)] };
}

/** The streams that need ports: those that neither description refuses (RFC 3264 §6). */
function relayedStreams(
  streams: readonly MediaStream[],
  others: readonly MediaStream[],
): { index: number; stream: MediaStream }[] {
  return streams.slice(0, MAX_STREAMS).flatMap((stream, index) => {
    const other = others[index];
    return other && isRelayable(other) && isRelayable(stream) ? [{ index, stream }] : [];
  });
}

function streamsInForce(session: RelaySession): StreamCommands[] {
  const [caller, callee] = session.sides;
  const streams = relayedStreams(parseStreams(caller.sdp).streams, parseStreams(callee.sdp).streams);
  return streams.map(({ index }) => new StreamCommands(session, index));
}

/** Where an endpoint has to send. A relay that names no address is reached at that of its control socket. */
function shownTo(side: RelaySide, given: RelayPort, relay: PeerAddress): PeerAddress | RelayFailure {
  const address = side.external ?? given.address ?? relay.address;
  if (isIPv4(address) || isIPv6(address)) return { address, port: given.port };
  return { kind: 'failed', reason: 'no IP address in the reply: start the relay with -l' };
}

/** Sums the packet counts of all streams; undefined unless each stream has some. RTPProxy computes no mean opinion score. */
function qualityIn(replies: readonly (string | undefined)[]): MediaQuality | undefined {
  if (replies.length === 0 || replies.some((reply) => reply?.startsWith('E') !== false)) return undefined;
  const counts = replies.map((reply) => packetsIn(reply ?? ''));
  return {
    callerPackets: counts.reduce((sum, [packets]) => sum + packets, 0),
    calleePackets: counts.reduce((sum, [, packets]) => sum + packets, 0),
    mos: 0,
  };
}
