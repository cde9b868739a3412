import { subscriberOf } from '../../../common/ip-address.ts';
import { sumOf } from '../../../common/sum.ts';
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
/** The forwarded calls of a source are announced from this part of its limit on. Otherwise each phone would take a line. */
const NOTABLE_SHARE = 0.01;

export interface LimitedCallsParts extends AnnouncementParts {
  readonly accounts: Accounts;
  readonly calls: Calls;
  readonly live: LiveConfig;
  readonly siteReach: SiteReach;
}

/**
 * The calls of routes, targets and accounts with `maxCalls`, and the forwarded calls of sources with a limit, on all pods near this one.
 * Each pod sends the others its own counts.
 */
export class LimitedCalls {
  readonly #parts: LimitedCallsParts;
  readonly #announcements: RepeatedTask;
  readonly #others: AnnouncedValue<'limitedCalls', ReadonlyMap<string, number>>;
  /** The accounts that have had calls here since the last round, by their keys. Their tables may give them a limit at any time. */
  readonly #accounts = new Map<string, Pick<Leg, 'listener' | 'login'>>();
  /** The calls that other pods have forwarded to this one, by the keys of their sources. */
  readonly #forwarded = new Map<string, number>();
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
    return this.#parts.calls.countOf(key) + this.#elsewhere(key);
  }

  /** The calls of a source that were forwarded to the other pods. */
  forwardedOf(address: string): number {
    return this.#elsewhere(sourceKey(address));
  }

  /** Counts a call that another pod has forwarded from this source. Returns the function that ends its count. */
  countForwarded(address: string): () => void {
    const key = sourceKey(address);
    this.#changeForwarded(key, 1);
    return this.#changeForwarded.bind(this, key, -1);
  }

  #changeForwarded(key: string, change: 1 | -1): void {
    const calls = (this.#forwarded.get(key) ?? 0) + change;
    if (calls > 0) this.#forwarded.set(key, calls);
    else this.#forwarded.delete(key);
    if (this.#isNotable(calls + 1)) this.#announcements.wake();
  }

  #isNotable(calls: number): boolean {
    return calls >= NOTABLE_SHARE * this.#parts.live.current.limits.callsPerSource;
  }

  #elsewhere(key: string): number {
    return sumOf(this.#others.all(), (counts) => counts.get(key) ?? 0);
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
    const counts = keys.map((key) => ({ key, calls: table.countOf(key) }));
    for (const [key, calls] of this.#forwarded) if (this.#isNotable(calls)) counts.push({ key, calls });
    return { kind: 'limitedCalls', counts };
  }
}

function sourceKey(address: string): string {
  return `source ${subscriberOf(address)}`;
}
