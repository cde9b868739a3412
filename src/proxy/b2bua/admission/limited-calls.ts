import type { Leg, DialogRecord } from '../../../dialog/record/record.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { limitKeyOf, type Accounts } from '../../base/accounts/accounts.ts';
import type { LiveConfig } from '../../base/live-config.ts';
import type { Calls } from '../../calls/call-table.ts';
import { AnnouncedValue, type AnnouncementParts } from '../../cluster/announced-value.ts';
import type { MessageOf } from '../../cluster/pod-message.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import { routeKey } from '../../routing/routes/route-key.ts';

/** Delay before a pod sends changed counts to the others, in ms. */
const ANNOUNCE_MS = 100;

export interface LimitedCallsParts extends AnnouncementParts {
  readonly accounts: Accounts;
  readonly calls: Calls;
  readonly live: LiveConfig;
  readonly siteReach: SiteReach;
}

/** The calls of routes, targets and accounts with `maxCalls`, on all pods near this one. Each pod sends the others its own counts. */
export class LimitedCalls {
  readonly #parts: LimitedCallsParts;
  readonly #announcements: RepeatedTask;
  readonly #others: AnnouncedValue<'limitedCalls', ReadonlyMap<string, number>>;
  /** The accounts that have had calls here since the last round, by their keys. Their tables may give them a limit at any time. */
  readonly #accounts = new Map<string, Pick<Leg, 'listener' | 'login'>>();
  #limited: readonly string[] = [];

  constructor(parts: LimitedCallsParts) {
    this.#parts = parts;
    this.#announcements = new RepeatedTask(parts.runtime.wheel, ANNOUNCE_MS, () => this.#announce());
    this.#others = new AnnouncedValue(parts, 'limitedCalls', {
      own: this.#counts.bind(this),
      read: ({ counts }): ReadonlyMap<string, number> =>
        new Map(counts.map(({ calls, key }) => [key, calls])),
      isBlank: ({ counts }) => counts.every(({ calls }) => calls === 0),
      isWith: (pod) => parts.siteReach.isNear(pod),
    });
    parts.calls.onAdded(this.#added.bind(this));
    parts.live.follow(['routes', 'targets'], this.#replace.bind(this));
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

  /** The calls of a route, target or account on all live pods near this one. Those of a dead pod count at their next owners. */
  countOf(key: string): number {
    let count = this.#parts.calls.countOf(key);
    for (const counts of this.#others.all()) count += counts.get(key) ?? 0;
    return count;
  }

  /** Sends the counts if they have changed. Returns whether there are calls to count. */
  #announce(): boolean {
    this.#others.update();
    return this.#accounts.size > 0 || this.#limited.some((key) => this.#parts.calls.countOf(key) > 0);
  }

  #counts(): MessageOf<'limitedCalls'> {
    const { accounts, calls: table } = this.#parts;
    const keys = [...this.#limited];
    for (const [key, sender] of this.#accounts) {
      if (table.countOf(key) === 0) this.#accounts.delete(key);
      else if (accounts.of(sender)?.maxCalls !== undefined) keys.push(key);
    }
    return { kind: 'limitedCalls', counts: keys.map((key) => ({ key, calls: table.countOf(key) })) };
  }
}
