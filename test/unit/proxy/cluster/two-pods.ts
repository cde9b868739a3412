import fc from 'fast-check';
import type { AnnouncementParts } from '../../../../src/proxy/cluster/announced-value.ts';
import { PodInbox } from '../../../../src/proxy/cluster/pod-inbox.ts';
import { PodMessenger } from '../../../../src/proxy/cluster/pod-messenger.ts';
import { FakeMesh, fakeRuntime, ManualClock } from '../fakes.ts';

export const SENDER = 'b';
export const RECEIVER = 'c';

/** What may happen between two pods. Each of them may take the other for dead, and the other need not notice that. */
export const mishap = fc.constantFrom(
  'deliver',
  'wait',
  'cut',
  'connect',
  'restart',
  'loseSender',
  'loseReceiver',
  'revive',
);

/** A sender and a receiver, each with a service, and the stream between them. */
export class TwoPods<Service> {
  readonly clock = new ManualClock();
  readonly receiver: Service;
  sender: Service;
  /** The sender's process, and the one that the receiver knows. */
  boot = 1;
  knownBoot = 1;
  /** When each message entered the stream. */
  readonly sentMs: number[] = [];
  readonly atReceiver = new FakeMesh();
  readonly #build: (parts: AnnouncementParts) => Service;
  readonly #inbox: PodInbox;
  #atSender = new FakeMesh();
  /** The messages on their way; undefined without a stream. */
  #stream: Uint8Array[] | undefined;

  constructor(build: (parts: AnnouncementParts) => Service) {
    const parts = this.#partsOf(this.atReceiver);
    this.atReceiver.bootOf = () => String(this.knownBoot);
    this.#build = build;
    this.#inbox = parts.inbox;
    this.receiver = build(parts);
    this.sender = this.#start();
    this.heal();
  }

  deliver(): void {
    for (const payload of this.#stream?.splice(0) ?? []) this.#inbox.receive(SENDER, payload);
  }

  wait(ms = 400): void {
    this.clock.advance(ms);
  }

  /** Lets time pass while the stream works. */
  run(ms: number): void {
    for (let left = ms; left > 0; left -= 100) {
      this.wait(100);
      this.deliver();
    }
  }

  cut(): void {
    this.#stream = undefined;
  }

  connect(): void {
    if (this.#stream) return;
    this.#stream = [];
    this.knownBoot = this.boot;
    this.atReceiver.view.update({ kind: 'linked', pod: SENDER });
    this.#atSender.view.update({ kind: 'linked', pod: RECEIVER });
  }

  /** The sender restarts so quickly that it need not count as dead. */
  restart(): void {
    this.cut();
    this.boot++;
    this.#atSender = new FakeMesh();
    this.sender = this.#start();
  }

  loseSender(): void {
    this.atReceiver.setAlive(SENDER, false);
  }

  loseReceiver(): void {
    this.#atSender.setAlive(RECEIVER, false);
  }

  revive(): void {
    if (!this.atReceiver.view.isAlive(SENDER)) this.atReceiver.setAlive(SENDER);
    if (!this.#atSender.view.isAlive(RECEIVER)) this.#atSender.setAlive(RECEIVER);
  }

  heal(): void {
    this.revive();
    this.connect();
    this.deliver();
  }

  #start(): Service {
    const { boot } = this;
    this.#atSender.send = (_pod, payload) => {
      if (boot !== this.boot || !this.#stream) return false;
      this.sentMs.push(this.clock.nowMs());
      this.#stream.push(payload);
      return true;
    };
    return this.#build(this.#partsOf(this.#atSender));
  }

  #partsOf({ view: mesh }: FakeMesh): AnnouncementParts {
    const runtime = fakeRuntime(this.clock);
    return { inbox: new PodInbox(runtime), mesh, messenger: new PodMessenger(mesh, runtime.wheel), runtime };
  }
}
