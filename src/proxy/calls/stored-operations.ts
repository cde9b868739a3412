import { decode, encode, type MessageType } from '../../common/codec.ts';
import type { LegIndex } from '../../dialog/record.ts';
import type { Peers } from '../cluster/peers.ts';
import type { CallWriter } from './call-writer.ts';
import type { Call } from './call.ts';
import type { ChangeKind } from './operation-rules.ts';
import type { Run } from './operation-run.ts';
import type { Operation } from './operation-slot.ts';
import type { Operations, Resumable } from './operations.ts';
import { peersOf, type Turn } from './pacer.ts';

/** What an operation does next. */
export type Step<State> =
  /** Until something happens in the call, or for so long at most. */
  | { readonly type: 'wait'; readonly ms?: number }
  /** The next step follows when any next owner would know this state. */
  | { readonly type: 'store'; readonly state: State }
  /** `send` may send one request to this leg, and gives `done` the state to store. A next owner that lacks that state sends it again. */
  | { readonly type: 'send'; readonly leg: LegIndex; readonly send: (done: (state: State) => void) => void }
  | { readonly type: 'end' };

/** All that an operation has to say to survive a failover. */
export interface OperationType<State extends object> {
  /** Names the state in the record of a call. */
  readonly name: string;
  readonly kind: ChangeKind;
  /** The level of messages from which pods know it. It does not begin while one of a lower level may take the call over. */
  readonly level: number;
  /** Pods have different clocks, so a time in the state has to count from one of the record, such as `answeredMs`. */
  readonly codec: MessageType<State>;
  step(state: State, call: Call): Step<State>;
  /** The state with which a next owner goes on; undefined ends the operation. `isStale`: the former owner may have had a later one. */
  resume(state: State, isStale: boolean): State | undefined;
}

/** Adds a type of operation to a pod. */
export type DefineOperation = <State extends object>(type: OperationType<State>) => StoredOperations<State>;

export interface StoredOperationParts {
  readonly operations: Operations;
  readonly peers: Peers;
  readonly writer: CallWriter;
}

/** Begins the operations of one type, keeps their state in the records of their calls, and resumes them after a takeover. */
export class StoredOperations<State extends object> implements Resumable {
  readonly #parts: StoredOperationParts;
  readonly #type: OperationType<State>;

  constructor(parts: StoredOperationParts, type: OperationType<State>) {
    this.#parts = parts;
    this.#type = type;
    parts.operations.register(this);
  }

  /** False if it cannot begin now. */
  begin(call: Call, state: State): boolean {
    const { operations, peers } = this.#parts;
    if (!operations.mayBegin(call, 'change') || peers.podBelow(this.#type.level) !== undefined) return false;
    new StoredOperation(this.#parts, this.#type, call, state);
    return true;
  }

  resume(call: Call, isStale: boolean): void {
    const { operation } = call.record;
    if (operation?.name !== this.#type.name || call.slot.change) return;
    const stored = decode(this.#type.codec, operation.state);
    const state = typeof stored === 'string' ? undefined : this.#type.resume(stored, isStale);
    if (state === undefined) forget(this.#parts.writer, call);
    else new StoredOperation(this.#parts, this.#type, call, state);
  }
}

class StoredOperation<State extends object> implements Operation {
  readonly kind: ChangeKind;
  readonly #parts: StoredOperationParts;
  readonly #type: OperationType<State>;
  readonly #run: Run;
  /** Undefined while a step is being performed. */
  #state: State | undefined;

  constructor(parts: StoredOperationParts, type: OperationType<State>, call: Call, state: State) {
    this.kind = type.kind;
    this.#parts = parts;
    this.#type = type;
    this.#run = parts.operations.begin(call, 'change', this);
    this.#store(state);
  }

  step(): void {
    if (this.#state === undefined) return;
    const run = this.#run;
    const step = this.#type.step(this.#state, run.call);
    switch (step.type) {
      case 'wait':
        run.wakeIn(step.ms ?? Infinity);
        return;
      case 'store':
        this.#store(step.state);
        return;
      case 'send':
        this.#send(step);
        return;
      case 'end':
        if (run.end()) forget(this.#parts.writer, run.call);
    }
  }

  #store(state: State): void {
    const { operations, writer } = this.#parts;
    const run = this.#run;
    const operation = { name: this.#type.name, state: Uint8Array.from(encode(this.#type.codec, state)) };
    this.#state = undefined;
    writer.change(run.call, (record) => (record.operation = operation), 'local');
    operations.untilCopied(
      run.call,
      () => run.isCurrent,
      () => {
        this.#state = state;
        run.wake();
      },
    );
  }

  #send({ leg, send }: Step<State> & { type: 'send' }): void {
    const run = this.#run;
    this.#state = undefined;
    run.pace({ priority: 'call', peers: peersOf(run.call.record, [leg]) }, (): Turn => {
      if (!this.#parts.writer.prepareCSeq(run.call, leg)) return 'later';
      send(run.resumeWith(this.#store.bind(this)));
      return 'sent';
    });
  }
}

function forget(writer: CallWriter, call: Call): void {
  writer.change(call, (record) => (record.operation = undefined), 'now');
}
