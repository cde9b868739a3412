import type { TimingWheel } from '../../runtime/timing-wheel.ts';
import type { PodMessenger } from '../cluster/pod-messenger.ts';
import type { PodMessage } from '../cluster/pod-message.ts';
import { Questions, type Question } from '../cluster/questions.ts';
import type { SiteReach } from '../cluster/reach/site-reach.ts';
import type { RelayChannel, RelayProtocol, RelaySettled } from './engines/relay-channel.ts';
import type { RelayAddress } from '../../dialog/record/relay-address.ts';

type RelayCommand = Omit<PodMessage & { kind: 'relayCommand' }, 'kind'>;
type RelayReply = PodMessage & { kind: 'relayReply' };

/** How long to wait for the other pod, in ms: it waits a second for the relay. */
const REPLY_MS = 1_500;
/** Beyond this number of open commands of other pods, further ones fail. */
const MAX_PASSED = 10_000;

/** Passes the texts of another pod on as they are. */
const VERBATIM: RelayProtocol<Pick<RelayCommand, 'ping' | 'text'>, string> = {
  write: ({ text }) => text,
  read: (text) => text,
  pingAhead: ({ ping }) => (ping === '' ? undefined : { ping: '', text: ping }),
};

export interface GatewayChannelParts {
  /** The channel to the relays that this pod reaches. */
  readonly direct: RelayChannel;
  readonly messenger: PodMessenger;
  readonly siteReach: SiteReach;
  readonly wheel: TimingWheel;
}

interface OpenCommand extends Question {
  readonly pod: string;
  readonly settle: (reply?: RelayReply) => void;
}

/** Carries commands to media relays: directly, or through a pod near the relay if this one must not send there (protocol §11). */
export class GatewayChannel implements RelayChannel {
  readonly #parts: GatewayChannelParts;
  readonly #open: Questions<number, OpenCommand>;
  #questions = 0;
  #passed = 0;

  constructor(parts: GatewayChannelParts) {
    this.#parts = parts;
    this.#open = new Questions(parts.wheel, {
      expired: ({ settle }) => {
        settle();
      },
    });
  }

  ask<Command, Reply>(
    relay: RelayAddress,
    protocol: RelayProtocol<Command, Reply>,
    command: Command,
    settled: RelaySettled<Reply>,
  ): void {
    const { address, port } = relay;
    if (this.#parts.siteReach.to(relay) === 'send') {
      this.#parts.direct.ask(relay, protocol, command, settled);
      return;
    }
    const ping = protocol.pingAhead?.(command);
    const texts = { text: protocol.write(command), ping: ping === undefined ? '' : protocol.write(ping) };
    this.#askThrough(relay, { address, port, ...texts }, (reply) => {
      settled(reply?.text === undefined ? undefined : protocol.read(reply.text), reply?.wasWorking);
    });
  }

  /** Passes a command on for a pod that does not reach the relay, and sends the reply back to that pod. */
  pass(from: string, { address, port, question, ...texts }: RelayCommand): void {
    const { direct, messenger } = this.#parts;
    const reply: RelaySettled<string> = (text, wasWorking = false) => {
      this.#passed--;
      messenger.send(from, { kind: 'relayReply', question, text, wasWorking });
    };
    if (++this.#passed > MAX_PASSED) reply(undefined);
    else direct.ask({ address, port }, VERBATIM, texts, reply);
  }

  replied(from: string, reply: RelayReply): void {
    if (this.#open.get(reply.question)?.pod === from) this.#open.close(reply.question)?.settle(reply);
  }

  async close(): Promise<void> {
    for (const { settle } of this.#open.closeAll()) settle();
    await this.#parts.direct.close();
  }

  /**
   * Sends a command through the first reachable pod in the relay's site. Always using the same pod keeps commands in
   * order.
   */
  #askThrough(
    relay: RelayAddress,
    command: Omit<RelayCommand, 'question'>,
    settle: OpenCommand['settle'],
  ): void {
    const { messenger, siteReach } = this.#parts;
    const question = ++this.#questions;
    const message = { kind: 'relayCommand', question, ...command } as const;
    const pod = siteReach.podsAt(relay).find((each) => messenger.send(each, message));
    if (pod === undefined) this.#parts.wheel.set(0, settle);
    else this.#open.open(question, { limitMs: REPLY_MS, pod, settle });
  }
}
