import type { Leg, DialogRecord } from '../../../dialog/record/record.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { limitKeyOf, type Accounts } from '../../base/accounts/accounts.ts';
import type { LiveConfig } from '../../base/live-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { PodInbox } from '../../cluster/pod-inbox.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import { routeKey } from '../../routing/routes/route-key.ts';

/** Delay before a pod sends changed counts to the others, in ms. */
const ANNOUNCE_MS = 100;
/** A pod with limited calls sends unchanged counts again after this many times `ANNOUNCE_MS`. */
const REPEAT = 10;
/** How much longer than `suspectAfter` the counts of a process are valid after it last sent them, in ms. */
const TTL_MS = 2_000;

export interface LimitedCallsParts {
  readonly accounts: Accounts;
  readonly calls: Calls;
  readonly inbox: PodInbox;
  readonly live: LiveConfig;
  readonly mesh: MeshView;
  readonly monotonicMs: () => number;
  readonly messenger: PodMessenger;
  readonly siteReach: SiteReach;
  readonly runtime: Runtime;
}

/** The calls of routes, targets and accounts with `maxCalls`, on all pods near this one. Each pod sends the others its own counts. */
export class LimitedCalls {
  readonly #parts: LimitedCallsParts;
  readonly #announcements: RepeatedTask;
  readonly #others = new Map<
    string,
    { boot: string; counts: ReadonlyMap<string, number>; untilMs: number }
  >();
  /** The accounts that have had calls here since the last round, by their keys. Their tables may give them a limit at any time. */
  readonly #accounts = new Map<string, Pick<Leg, 'listener' | 'login'>>();
  #limited: readonly string[] = [];
  #lastSent = '[]';
  #unchanged = 0;

  constructor(parts: LimitedCallsParts) {
    this.#parts = parts;
    this.#announcements = new RepeatedTask(parts.runtime.wheel, ANNOUNCE_MS, () => this.#announce());
    parts.calls.onAdded(this.#added.bind(this));
    parts.live.follow(['routes', 'targets'], this.#replace.bind(this));
    parts.inbox.on('limitedCalls', (pod, { counts }) => {
      if (parts.siteReach.isNear(pod))
        this.#others.set(pod, {
          counts: new Map(counts.map(({ calls, key }) => [key, calls])),
          boot: parts.mesh.bootOf(pod),
          untilMs: parts.monotonicMs() + parts.mesh.suspectAfterMs + TTL_MS,
        });
    });
  }

  #replace({ routes, targets }: Pick<ProxyConfig, 'routes' | 'targets'>): void {
    const isLimited = ({ maxCalls }: { maxCalls?: number | undefined }): boolean => maxCalls !== undefined;
    this.#limited = [
      ...routes.filter(isLimited).map(routeKey),
      ...targets.filter(isLimited).map(({ name }) => name),
    ];
    this.#changed();
  }

  #added(record: DialogRecord): void {
    for (const leg of record.legs) this.#note(leg);
    this.#note(record.replacement?.first);
    this.#note(record.callerReplacement?.first);
    this.#changed();
  }

  #note(leg: Leg | undefined): void {
    if (leg?.login) this.#accounts.set(limitKeyOf(leg.login), { listener: leg.listener, login: leg.login });
  }

  /** Schedules an announcement, because the counts of this pod may have changed. */
  #changed(): void {
    if (this.#limited.length + this.#accounts.size > 0) this.#announcements.wake();
  }

  /** The calls of a route, target or account on all live pods near this one. */
  countOf(key: string): number {
    const { calls, mesh } = this.#parts;
    let count = calls.countOf(key);
    const nowMs = this.#parts.monotonicMs();
    for (const [pod, { boot, counts, untilMs }] of this.#others) {
      // The counts of a dead process are left out, since its calls count at their next owners.
      if (untilMs <= nowMs) this.#others.delete(pod);
      else if (mesh.isAlive(pod) && mesh.bootOf(pod) === boot) count += counts.get(key) ?? 0;
    }
    return count;
  }

  /** Sends the counts if they are due. Returns whether there are calls to count. */
  #announce(): boolean {
    const { accounts, calls: table, messenger } = this.#parts;
    const keys = [...this.#limited];
    for (const [key, sender] of this.#accounts) {
      if (table.countOf(key) === 0) this.#accounts.delete(key);
      else if (accounts.of(sender)?.maxCalls !== undefined) keys.push(key);
    }
    const counts = keys.map((key) => ({ key, calls: table.countOf(key) }));
    const text = JSON.stringify(counts);
    this.#unchanged = text === this.#lastSent ? this.#unchanged + 1 : 0;
    this.#lastSent = text;
    if (this.#unchanged % REPEAT === 0) messenger.broadcast({ kind: 'limitedCalls', counts });
    return this.#accounts.size > 0 || counts.some(({ calls }) => calls > 0);
  }
}
