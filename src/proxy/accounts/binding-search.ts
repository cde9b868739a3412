import type { TimingWheel } from '../../runtime/timing-wheel.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Peers } from '../cluster/peers.ts';
import { NO_GROUP, type ShardTable } from '../cluster/placement.ts';
import type { PodInbox } from '../cluster/pod-inbox.ts';
import { Questions, type Question } from '../cluster/questions.ts';
import type { Reachability } from '../cluster/reachability.ts';
import { shardOfAccount } from '../phones/account-shards.ts';
import { decodeBinding, encodeBinding, type Binding } from '../phones/binding.ts';
import type { Phones } from '../phones/phones.ts';

/** How often a question is repeated, and how long a takeover of the account's shard may take, in ms. */
const REPEAT_MS = 250;
const OWNER_WAIT_MS = 8_000;

/** How long the other pods get for their answers, in ms. */
const OTHERS_WAIT_MS = 500;

interface Search extends Question {
  readonly account: string;
  readonly id: number;
  readonly shard: string;
  readonly use: (bindings: readonly Binding[]) => void;
  /** The pods that have not answered yet, once the owner has no binding. */
  readonly others?: Set<string>;
}

export interface BindingSearchParts {
  readonly inbox: PodInbox;
  readonly mesh: MeshView;
  readonly peers: Peers;
  readonly phones: Phones;
  readonly reachability: Reachability;
  readonly shards: ShardTable;
  readonly wheel: TimingWheel;
}

/**
 * Finds the bindings of an account at the owner of its shard. If that has none, all pods are asked: the account may have registered while
 * there were fewer shards, or while its own was beyond a network partition.
 */
export class BindingSearch {
  readonly #parts: BindingSearchParts;
  readonly #open: Questions<number, Search>;
  #lastId = 0;

  constructor(parts: BindingSearchParts) {
    const { inbox, mesh, peers, phones, wheel } = parts;
    this.#parts = parts;
    this.#open = new Questions(wheel, {
      repeat: { everyMs: REPEAT_MS, ask: this.#ask.bind(this) },
      expired: ({ use }) => {
        use([]);
      },
    });
    inbox.on('bindingsQuestion', (from, { account, question, shard }) => {
      const bindings = phones.ofAccount(account).map(encodeBinding);
      peers.send(from, { kind: 'bindings', question, bindings, isOwner: mesh.isReady(shard) });
    });
    inbox.on('bindings', (from, { bindings, isOwner, question }) => {
      const search = this.#open.get(question);
      if (search)
        this.#answered(
          search,
          from,
          bindings.flatMap((each) => decodeBinding(each) ?? []),
          isOwner,
        );
    });
  }

  /** Calls `use` once, at once or later, with the newest binding first. `account` is a key of a table. */
  find(account: string, use: Search['use']): void {
    const { reachability, shards } = this.#parts;
    const shard = shardOfAccount(account, shards.inGroup(NO_GROUP)) ?? '';
    const search = { account, id: ++this.#lastId, limitMs: OWNER_WAIT_MS, shard, use };
    if (shard === '' || reachability.isGone(reachability.placeOf(shard))) this.#askAll(search);
    else this.#begin(search);
  }

  #begin(search: Search): void {
    this.#open.open(search.id, search);
    this.#ask(search);
  }

  #askAll(search: Search): void {
    const { mesh } = this.#parts;
    this.#begin({
      ...search,
      ageMs: 0,
      limitMs: OTHERS_WAIT_MS,
      others: new Set([mesh.pod, ...mesh.alivePods()]),
    });
  }

  #ask(search: Search): void {
    const { mesh, peers, phones } = this.#parts;
    const { account, id, others, shard } = search;
    for (const pod of others ? [...others] : [mesh.ownerOf(shard)?.pod]) {
      if (this.#open.get(id) !== search || pod === undefined) return;
      if (pod === mesh.pod) this.#answered(search, pod, phones.ofAccount(account), mesh.isReady(shard));
      else peers.send(pod, { kind: 'bindingsQuestion', question: id, account, shard });
    }
  }

  #answered(search: Search, pod: string, bindings: readonly Binding[], isOwner: boolean): void {
    search.others?.delete(pod);
    if (bindings.length > 0 || search.others?.size === 0) this.#open.close(search.id)?.use(bindings);
    else if (isOwner && !search.others) this.#askAll(search);
  }
}
