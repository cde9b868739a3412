import { otherLeg, type LegIndex } from '../../../dialog/record/record.ts';
import type { MediaStream } from '../../../sip/index.ts';
import { TAGS, type RelaySession, type RelaySide } from './relay-engine.ts';

/** The modifiers for the two addresses of `-l internal/external`. Any other name of an interface is a label. */
const BRIDGE = new Map([
  ['internal', 'I'],
  ['external', 'E'],
]);
/** Stands for address and port where the relay keeps those that it has, or learns them from the first packet. */
const NO_ADDRESS = '0 0';

/**
 * The commands for one stream of a call, which is a session of its own for RTPProxy. No text of an endpoint gets into a
 * command, except a parsed IP address and port.
 */
export class StreamCommands {
  readonly #session: RelaySession;
  readonly #number: string;

  constructor(session: RelaySession, index: number) {
    const [caller, callee] = session.sides;
    this.#session = session;
    // A port keeps its IP version, so an endpoint that changes its own needs another session.
    this.#number = `${index + 1}-${caller.family}${callee.family}`;
  }

  /** The commands for an offer. The reply to the last one has the port for the other endpoint. */
  offer(from: LegIndex, stream: MediaStream): string[] {
    return [...this.#openings(), this.#command('U', from, stream)];
  }

  /** Like an offer, but it creates no session: the endpoint that answers would not know its port. */
  answer(from: LegIndex, stream: MediaStream): string[] {
    return [this.#command('L', from, stream)];
  }

  /** Asks whether the session is there, and keeps it from expiring while the call is on hold. */
  refresh(): string {
    return this.#command('L', 1, undefined);
  }

  /** Asks for the packets of caller and callee. */
  query(): string {
    return `Q ${this.#session.id} ${this.#tags(0, 1)}`;
  }

  #command(name: 'U' | 'L', from: LegIndex, stream: MediaStream | undefined): string {
    const { id, sides } = this.#session;
    const { family } = sides[from];
    const offerer = name === 'U' ? from : otherLeg(from);
    const address = stream ? this.#addressOf(stream, family) : NO_ADDRESS;
    return `${name}${family === 6 ? '6' : ''} ${id} ${address} ${this.#tags(offerer, otherLeg(offerer))}`;
  }

  #addressOf({ connection, port }: MediaStream, family: 4 | 6): string {
    // Media must not go to the control port, or the other endpoint could send commands through the relay. RTCP uses
    // port + 1.
    const isControlPort = [port, port + 1].includes(this.#session.relay.port);
    if (isControlPort || connection?.address === undefined || connection.family !== family) return NO_ADDRESS;
    return `${connection.address} ${port}`;
  }

  /**
   * Commands that open the ports of both endpoints, unless the relay's own choice is right: the same interface for both. The first one
   * sets the interface of both ports, and the second can only change it by a label or to IPv6.
   */
  #openings(): string[] {
    const { id, sides } = this.#session;
    const [caller, callee] = sides;
    const isNamed = sides.some((side) => side.interface !== undefined);
    if (!isNamed && caller.family === callee.family) return [];
    const order: LegIndex[] = rankOf(caller) < rankOf(callee) ? [0, 1] : [1, 0];
    return order.map((to) => {
      const from = otherLeg(to);
      return `U${modifiersFor(sides[from], sides[to])} ${id} ${NO_ADDRESS} ${this.#tags(from, to)}`;
    });
  }

  #tags(from: LegIndex, to: LegIndex): string {
    return `${TAGS[from]};${this.#number} ${TAGS[to]};${this.#number}`;
  }
}

/** Ends the sessions of all streams of a call, whichever endpoint has begun them. */
export function deletionOf({ id }: RelaySession): string {
  return `D ${id} ${TAGS.join(' ')}`;
}

/** The modifiers that choose the interface for the port that `to` gets. */
function modifiersFor(from: RelaySide, to: RelaySide): string {
  const label = labelOf(to);
  if (label !== undefined) return `l{${label}}`;
  const letters = [from, to].map((side) => BRIDGE.get(side.interface ?? ''));
  if (letters.some((letter) => letter !== undefined)) return letters.map((letter) => letter ?? 'I').join('');
  return to.family === 6 ? '6' : '';
}

function labelOf({ interface: name }: RelaySide): string | undefined {
  return name === undefined || BRIDGE.has(name) ? undefined : name;
}

/** The port of the side with the lower rank is opened first. */
function rankOf(side: RelaySide): number {
  if (labelOf(side) !== undefined) return 2;
  return side.family === 6 ? 1 : 0;
}
