import { RepeatedTask } from '../../runtime/repeated-task.ts';
import type { AnnouncementParts } from './announced-value.ts';
import type { MessageOf, PodMessage } from './pod-message.ts';

const ROWS_PER_BATCH = 200;
/** The pause between the batches of a long series of changes, in ms. */
const PAUSE_MS = 10;

/** What is special about one kind of table. */
export interface TableRules<Message, Key> {
  /** The keys of all rows that this pod has now. */
  readonly keys: () => Iterable<Key>;
  /** What a pod is told about some rows, which may have been removed. */
  readonly messagesOf: (keys: Key[], pod: string) => Message[];
  readonly learn: (pod: string, message: Message) => void;
  /** Drops the rows of a process that has ended. It is called before anything is learnt from the next one. */
  readonly forget?: (pod: string) => void;
  /** The pods with which rows are exchanged; by default all. */
  readonly isWith?: (pod: string) => boolean;
  /** For how long changes are collected; by default they are sent at once. */
  readonly delayMs?: number;
  /** How often all rows are sent again, for receivers that let them lapse; by default never. */
  readonly repeatMs?: number;
}

/**
 * Rows that each pod announces. A pod sends those that change, and all of them whenever another pod may have missed some. A removal that
 * is lost with its stream is not sent again, so rows that must not linger have to be repeated, and to lapse at their receivers.
 */
export class AnnouncedTable<Kind extends PodMessage['kind'], Key> {
  readonly #parts: AnnouncementParts;
  readonly #rules: TableRules<MessageOf<Kind>, Key>;
  readonly #unsent = new Set<Key>();
  /** The processes from which rows have come, by pod. */
  readonly #boots = new Map<string, string>();
  readonly #delayed: RepeatedTask | undefined;
  readonly #batches: RepeatedTask;
  readonly #repeats: RepeatedTask | undefined;

  constructor(parts: AnnouncementParts, kind: Kind, rules: TableRules<MessageOf<Kind>, Key>) {
    const { inbox, mesh, runtime } = parts;
    const task = (ms: number, run: () => boolean): RepeatedTask => new RepeatedTask(runtime.wheel, ms, run);
    this.#parts = parts;
    this.#rules = rules;
    this.#batches = task(PAUSE_MS, this.#sendBatch.bind(this));
    this.#delayed = rules.delayMs ? task(rules.delayMs, this.#sendBatch.bind(this)) : undefined;
    this.#repeats = rules.repeatMs ? task(rules.repeatMs, this.#repeat.bind(this)) : undefined;
    inbox.on(kind, (pod, message) => {
      if (rules.isWith?.(pod) === false) return;
      this.#boots.set(pod, mesh.bootOf(pod));
      rules.learn(pod, message);
    });
    mesh.onDeath(this.#forgetEnded.bind(this));
    mesh.onLink((pod) => {
      this.#forgetEnded();
      this.#repeats?.wake();
      if (mesh.isAlive(pod)) this.tell(pod);
    });
  }

  /** Sends a row that has been added, changed or removed. */
  change(key: Key): void {
    this.#repeats?.wake();
    if (!this.#delayed) for (const pod of this.#parts.mesh.alivePods()) this.#send(pod, [key]);
    else {
      this.#unsent.add(key);
      this.#delayed.wake();
    }
  }

  /** Drops a change that has not been sent yet. */
  cancel(key: Key): void {
    this.#unsent.delete(key);
  }

  /** Sends all rows to one pod. */
  tell(pod: string): void {
    const keys = [...this.#rules.keys()];
    while (keys.length > 0) if (!this.#send(pod, keys.splice(0, ROWS_PER_BATCH))) return;
  }

  /** Returns false if the pod is not told, or cannot be reached now. */
  #send(pod: string, keys: Key[]): boolean {
    const { isWith, messagesOf } = this.#rules;
    return (
      isWith?.(pod) !== false && messagesOf(keys, pod).every((each) => this.#parts.messenger.send(pod, each))
    );
  }

  #sendBatch(): false {
    const keys: Key[] = [];
    for (const key of this.#unsent) {
      this.#unsent.delete(key);
      if (keys.push(key) === ROWS_PER_BATCH) break;
    }
    if (keys.length > 0) for (const pod of this.#parts.mesh.alivePods()) this.#send(pod, keys);
    if (this.#unsent.size > 0) this.#batches.wake();
    return false;
  }

  /** Returns whether there are rows. */
  #repeat(): boolean {
    for (const key of this.#rules.keys()) this.#unsent.add(key);
    const hasRows = this.#unsent.size > 0;
    this.#sendBatch();
    return hasRows;
  }

  #forgetEnded(): void {
    for (const [pod, boot] of this.#boots) {
      if (this.#parts.mesh.bootOf(pod) === boot) continue;
      this.#boots.delete(pod);
      this.#rules.forget?.(pod);
    }
  }
}
