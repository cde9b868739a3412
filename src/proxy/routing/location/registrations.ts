// The table of this pod's bindings, indexed by token, address of record and source address. It replicates them through the
// mesh, takes them over with their shard, and ends them when they expire or their password changes.

import { SetMap } from '../../../common/set-map.ts';
import type { ReplicatedRecord } from '../../../mesh/protocol/index.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { TimingWheel } from '../../../runtime/timing-wheel.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { KindKey, RecordKind, RecordKinds } from '../../cluster/record-kinds.ts';
import type { Flow } from '../../transport/flow.ts';
import {
  bindingBytes,
  decodeBinding,
  encodeBinding,
  withShiftedTimes,
  type Binding,
  type NewBinding,
} from './binding.ts';
import type { PasswordStamps } from './password-stamps.ts';
import { isSameBinding, type PhoneName } from './registered-contact.ts';

/** How the keys of these records start; no token does. */
export const BINDING_KEY_PREFIX = 'phone:';
/** How often bindings are checked for their end, in ms. */
const EXPIRY_MS = 5_000;
/** The most bindings that one sweep replicates again. More at once would delay calls. */
const COPIES_PER_SWEEP = 2_000;

/**
 * How long a binding stays after its password has ceased to match the table of accounts, in ms. It gets no calls meanwhile.
 * It stays because another pod may have got a new table before this one.
 */
const TABLE_LAG_MS = 180_000;

/** Told of each binding that is stored; `binding` is undefined if it has ended, or left with its shard. */
type BindingListener = (id: string, binding: Binding | undefined) => void;

export interface RegistrationsParts {
  readonly config: ProxyConfig;
  readonly mesh: MeshView;
  readonly passwordStamps: PasswordStamps;
  readonly messenger: PodMessenger;
  readonly records: RecordKinds;
  readonly runtime: Runtime;
  readonly wheel: TimingWheel;
}

/** The bindings of this pod's shards. Standbys have copies, as they have of dialogs. */
export class Registrations implements RecordKind {
  readonly keyPrefix: string = BINDING_KEY_PREFIX;
  readonly #parts: RegistrationsParts;
  readonly #expiry: RepeatedTask;
  readonly #byId = new Map<string, Binding>();
  readonly #byAor = new SetMap<Binding>();
  readonly #byPath = new SetMap<Binding>();
  /** The bindings by source address. This index is built when it is first needed. */
  #bySource: SetMap<Binding> | undefined;
  /** Since when the table has lacked the password of a binding. */
  readonly #outdated = new WeakMap<Binding, number>();
  readonly #listeners: BindingListener[] = [];
  /** Estimated memory of all bindings without their copies, and with one copy each. */
  #bytes = 0;
  #bytesWithCopy = 0;

  constructor(parts: RegistrationsParts) {
    this.#parts = parts;
    this.#expiry = new RepeatedTask(parts.wheel, EXPIRY_MS, () => {
      this.#sweep();
      return this.size > 0;
    });
    parts.records.register(this);
  }

  get size(): number {
    return this.#byId.size;
  }

  /** Estimated memory of all bindings, with their copies. */
  get bytes(): number {
    return this.#bytes + this.#parts.config.replication.factor * (this.#bytesWithCopy - this.#bytes);
  }

  /** All bindings whose password is still valid. */
  get all(): Binding[] {
    return [...this.#byId.values()].filter(({ flow }) => this.#parts.passwordStamps.isCurrent(flow));
  }

  bytesOf(binding: NewBinding): number {
    return bindingBytes(binding, this.#parts.config.replication.factor);
  }

  get(id: string): Binding | undefined {
    return this.#byId.get(id);
  }

  /** The binding that a token leads to: its own, or else one that was registered with the same Path. */
  reachedBy(id: string): Binding | undefined {
    return this.#byId.get(id) ?? [...this.#byPath.get(id)][0];
  }

  /** The binding of one phone in a shard. */
  find(shard: string, account: string, phone: PhoneName): Binding | undefined {
    return this.ofAccount(account).find(
      (binding) => binding.shard === shard && isSameBinding(binding, phone),
    );
  }

  onChange(listener: BindingListener): void {
    this.#listeners.push(listener);
  }

  /** All phones of an account; the one that was heard longest ago comes first. */
  ofAccount(account: string): Binding[] {
    return this.ofAor(account.toLowerCase()).filter(
      (each) => each.account === account || each.account === '',
    );
  }

  /** All phones of the accounts that are this address of record in lower case. */
  ofAor(aor: string): Binding[] {
    return [...this.#byAor.get(aor)];
  }

  /** All phones that have registered from an IP address. */
  from(address: string): ReadonlySet<Binding> {
    if (!this.#bySource) {
      this.#bySource = new SetMap();
      for (const binding of this.#byId.values()) this.#bySource.add(binding.flow.address, binding);
    }
    return this.#bySource.get(address);
  }

  /** Stores a binding instead of the one with its id, and replicates it. If the shard has moved meanwhile, its owner gets it. */
  save(binding: NewBinding): void {
    const version = (this.#byId.get(binding.id)?.version ?? 0) + 1;
    const stored = { ...binding, version, clock: this.#parts.runtime.clock.stamp };
    const { shard } = binding;
    const owner = this.#parts.mesh.ownerOf(shard);
    if (owner && owner.pod !== this.#parts.mesh.pod) {
      const record = {
        shard,
        id: bindingKey(binding),
        epoch: owner.epoch,
        version,
        bytes: encodeBinding(stored),
      };
      this.#parts.messenger.send(owner.pod, { kind: 'adopt', record });
      return;
    }
    this.#add(stored);
    this.#parts.mesh.put(shard, bindingKey(binding), version, false);
  }

  /** Stores a binding that a former owner has made, unless the phone has registered here since. */
  adopt(bytes: Uint8Array): void {
    const binding = this.#decode(bytes);
    if (binding && binding.untilMs > (this.#byId.get(binding.id)?.untilMs ?? 0)) this.save(binding);
  }

  /** Removes a binding here and on its standbys. */
  end(binding: Binding): void {
    this.#remove(binding);
    this.#parts.mesh.end(binding.shard, bindingKey(binding));
  }

  read(_shard: string, key: string): Uint8Array | undefined {
    const binding = this.#byId.get(key.slice(BINDING_KEY_PREFIX.length));
    return binding && encodeBinding(binding);
  }

  /** Takes the copy of a binding whose shard this pod has got, unless it has a newer one. */
  takeOver(_shard: string, { bytes }: ReplicatedRecord): void {
    const binding = this.#decode(bytes);
    if (binding && binding.version > (this.#byId.get(binding.id)?.version ?? 0)) this.#add(binding);
  }

  ended(_shard: string, key: string): void {
    const binding = this.#byId.get(key.slice(BINDING_KEY_PREFIX.length));
    if (binding) this.#remove(binding);
  }

  lost(shard: string): void {
    for (const binding of this.#byId.values()) if (binding.shard === shard) this.#remove(binding);
  }

  /** Decodes the binding of another pod, and converts its times to this pod's clock. */
  #decode(bytes: Uint8Array): Binding | undefined {
    const binding = decodeBinding(bytes);
    const { clock, metrics } = this.#parts.runtime;
    if (binding === undefined) metrics.drops.inc({ reason: 'binding_record' });
    return binding && { ...withShiftedTimes(binding, clock.shiftFrom(binding.clock)), clock: clock.stamp };
  }

  /** Ends the bindings whose time or password is over. Others are copied again after a step of the system clock, or to get a password stamp. */
  #sweep(): void {
    const { clock, wallMs } = this.#parts.runtime;
    const nowMs = wallMs();
    let copies = 0;
    clock.follow();
    for (const binding of this.#byId.values()) {
      const flow = this.#withStamp(binding.flow);
      const isChanged = binding.clock !== clock.stamp || flow !== binding.flow;
      if (binding.untilMs <= nowMs || this.#outdatedMs(binding, nowMs) >= TABLE_LAG_MS) this.end(binding);
      else if (isChanged && copies++ < COPIES_PER_SWEEP) this.save({ ...binding, flow });
    }
  }

  #withStamp(flow: Flow): Flow {
    const { passwordStamps } = this.#parts;
    return passwordStamps.isReadable(flow) ? flow : passwordStamps.stamped(flow);
  }

  #outdatedMs(binding: Binding, nowMs: number): number {
    if (this.#parts.passwordStamps.isCurrent(binding.flow)) this.#outdated.delete(binding);
    else if (!this.#outdated.has(binding)) this.#outdated.set(binding, nowMs);
    return nowMs - (this.#outdated.get(binding) ?? nowMs);
  }

  #add(binding: Binding): void {
    const known = this.#byId.get(binding.id);
    if (known) this.#unlist(known);
    this.#byId.set(binding.id, binding);
    this.#bytes += bindingBytes(binding, 0);
    this.#bytesWithCopy += bindingBytes(binding, 1);
    this.#bySource?.add(binding.flow.address, binding);
    this.#byAor.add(binding.aor, binding);
    if (binding.pathId !== '') this.#byPath.add(binding.pathId, binding);
    this.#changed(binding.id, binding);
    this.#expiry.wake();
  }

  #remove(binding: Binding): void {
    if (this.#byId.get(binding.id) !== binding) return;
    this.#unlist(binding);
    this.#changed(binding.id, undefined);
  }

  #unlist(binding: Binding): void {
    this.#byId.delete(binding.id);
    this.#bytes -= bindingBytes(binding, 0);
    this.#bytesWithCopy -= bindingBytes(binding, 1);
    this.#bySource?.delete(binding.flow.address, binding);
    this.#byAor.delete(binding.aor, binding);
    this.#byPath.delete(binding.pathId, binding);
  }

  #changed(id: string, binding: Binding | undefined): void {
    this.#parts.runtime.metrics.registrations.set(this.size);
    for (const listener of this.#listeners) listener(id, binding);
  }
}

/** The key of a binding's record. */
export function bindingKey({ id }: Pick<Binding, 'id'>): KindKey {
  return `${BINDING_KEY_PREFIX}${id}`;
}
