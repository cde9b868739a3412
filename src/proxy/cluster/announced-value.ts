import { isDeepStrictEqual } from 'node:util';
import type { TimerEntry } from '../../runtime/timing-wheel.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MeshView } from './mesh-view.ts';
import type { PodInbox } from './pod-inbox.ts';
import type { MessageOf, PodMessage } from './pod-message.ts';
import type { PodMessenger } from './pod-messenger.ts';

const REPEAT_MS = 1_000;
/** How late a repeat may be beyond `suspectAfter`, in ms. */
const LATE_MS = 1_000;

/** The services by which a pod tells the others its state. */
export interface AnnouncementParts {
  readonly inbox: PodInbox;
  readonly mesh: MeshView;
  readonly messenger: PodMessenger;
  readonly runtime: Runtime;
}

/** What is special about one kind of value. */
export interface ValueRules<Message, Value> {
  /** What this pod has to say now; undefined for nothing. */
  readonly own: () => Message | undefined;
  /** Makes a value of what another pod has said. */
  readonly read: (message: Message, pod: string) => Value;
  /** Called after a value has been stored. */
  readonly heard?: () => void;
  /** Whether a message means the same as none. It is sent only to withdraw another, and is not repeated. */
  readonly isBlank?: (message: Message) => boolean;
  /** The pods with which values are exchanged; by default all. */
  readonly isWith?: (pod: string) => boolean;
  /**
   * Whether the value of a dead pod still counts; if not, it is forgotten. By default it rests, and counts again if that pod turns out to
   * be alive before the value lapses.
   */
  readonly outlives?: (pod: string, value: Value) => boolean;
  readonly repeatMs?: number;
  /** How long a value counts without a repeat; by default until the next one is late by `suspectAfter` and a second. */
  readonly validMs?: number;
}

/**
 * A value that each pod announces about itself. A pod sends its value when it changes, and whenever another pod may have missed it. The
 * value of another pod counts while the process that has sent it lives.
 *
 * A value is also repeated, and lapses without that. Pods of 0.9 rely on the repeats: they forget `status` after 2.5 s, `limitedCalls` and
 * `servers` 2 s after `suspectAfter`, `facts` after 30 s, `addresses` after 60 s, and the others after 5 s or when they take the sender for dead.
 */
export class AnnouncedValue<Kind extends PodMessage['kind'], Value> {
  readonly #parts: AnnouncementParts;
  readonly #rules: ValueRules<MessageOf<Kind>, Value>;
  readonly #repeatMs: number;
  readonly #heard = new Map<string, { value: Value; boot: string; atMs: number }>();
  /** What the other pods were last sent; `mixed` if they were not all sent the same. */
  #sent: MessageOf<Kind> | 'nothing' | 'blank' | 'mixed' = 'nothing';
  #repeat: TimerEntry | undefined;

  constructor(parts: AnnouncementParts, kind: Kind, rules: ValueRules<MessageOf<Kind>, Value>) {
    const { inbox, mesh, runtime } = parts;
    this.#parts = parts;
    this.#rules = rules;
    this.#repeatMs = rules.repeatMs ?? REPEAT_MS;
    inbox.on(kind, (pod, message) => {
      if (rules.isWith?.(pod) === false) return;
      const value = rules.read(message, pod);
      this.#heard.set(pod, { value, boot: mesh.bootOf(pod), atMs: runtime.monotonicMs() });
      rules.heard?.();
    });
    mesh.onDeath(() => this.all());
    mesh.onLink((pod) => {
      if (this.#sent !== 'nothing' && mesh.isAlive(pod) && rules.isWith?.(pod) !== false) this.tell(pod);
    });
  }

  /** The value of another pod. One that cannot count again is forgotten. */
  of(pod: string): Value | undefined {
    const heard = this.#heard.get(pod);
    if (!heard) return undefined;
    const { mesh, runtime } = this.#parts;
    const { outlives, validMs = mesh.suspectAfterMs + this.#repeatMs + LATE_MS } = this.#rules;
    const isFresh = runtime.monotonicMs() - heard.atMs < validMs;
    if (!mesh.isDead(pod)) {
      if (isFresh && mesh.bootOf(pod) === heard.boot) return heard.value;
    } else if (outlives?.(pod, heard.value)) return heard.value;
    else if (isFresh && !outlives) return undefined;
    this.#heard.delete(pod);
    return undefined;
  }

  /** The values of all other pods. */
  all(): Value[] {
    const values: Value[] = [];
    for (const pod of this.#heard.keys()) {
      const value = this.of(pod);
      if (value !== undefined) values.push(value);
    }
    return values;
  }

  /** Sends this pod's value if it has changed. */
  update(): void {
    const message = this.#rules.own();
    if (message && !this.#wasSent(message)) this.#broadcast(message);
  }

  /** Sends this pod's value to one pod, even if it has not changed. */
  tell(pod: string): void {
    const message = this.#rules.own();
    if (!message) return;
    this.#parts.messenger.send(pod, message);
    if (!this.#wasSent(message)) this.#sent = 'mixed';
    if (this.#sent !== 'blank' && this.#sent !== 'nothing') this.#repeatLater();
  }

  #wasSent(message: MessageOf<Kind>): boolean {
    if (this.#rules.isBlank?.(message)) return this.#sent === 'blank' || this.#sent === 'nothing';
    return isDeepStrictEqual(message, this.#sent);
  }

  #broadcast(message: MessageOf<Kind>): void {
    const { mesh, messenger, runtime } = this.#parts;
    const pods = mesh.alivePods();
    messenger.broadcast(message, this.#rules.isWith ? pods.filter(this.#rules.isWith) : pods);
    this.#sent = this.#rules.isBlank?.(message) ? 'blank' : message;
    runtime.wheel.clear(this.#repeat);
    this.#repeat = undefined;
    if (this.#sent !== 'blank' && pods.length > 0) this.#repeatLater();
  }

  #repeatLater(): void {
    this.#repeat ??= this.#parts.runtime.wheel.set(this.#repeatMs, () => {
      this.#repeat = undefined;
      const message = this.#rules.own();
      if (message) this.#broadcast(message);
      else this.#sent = 'nothing';
    });
  }
}
