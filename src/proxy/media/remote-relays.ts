import { isDeepStrictEqual } from 'node:util';
import type { Sites } from '../base/sites.ts';
import { AnnouncedValue, type AnnouncementParts } from '../cluster/announced-value.ts';
import type { RelayNote } from '../cluster/pod-message.ts';
import type { SiteReach } from '../cluster/reach/site-reach.ts';
import type { RelayAddress } from '../../dialog/record/relay-address.ts';

/** Commands that wait for a silent site: how many are kept, and how many its pods get in one round. */
const POSTPONED = { most: 20_000, perRound: 100 };

export interface RemoteRelaysParts extends AnnouncementParts {
  readonly siteReach: SiteReach;
  readonly sites: Sites;
}

/** Which media relays of other sites work. Only the pods there can tell that from a fault of the WAN, so each site tells the others. */
export class RemoteRelays {
  readonly #parts: RemoteRelaysParts;
  /** The working relays that each pod of another site has last reported. */
  readonly #heard: AnnouncedValue<'relays', readonly RelayNote[]>;
  /** The commands that wait until a silent site is heard again, by site. */
  readonly #postponed = new Map<string, (() => void)[]>();
  #notes: RelayNote[] = [];
  #changes = 0;
  /** Which sites were gone or drained in the last round. */
  #states = '';

  constructor(parts: RemoteRelaysParts) {
    this.#parts = parts;
    this.#heard = new AnnouncedValue(parts, 'relays', {
      own: () => ({ kind: 'relays', notes: this.#notes }),
      read: ({ notes }, pod): readonly RelayNote[] => {
        if (!isDeepStrictEqual(this.#heard.of(pod), notes)) this.#changes++;
        return notes;
      },
      isWith: (pod) => !parts.siteReach.isNear(pod),
      validMs: Infinity,
      outlives: () => false,
    });
  }

  /** Grows whenever calls may have to leave a relay of another site. */
  get changes(): number {
    return this.#changes;
  }

  /** Calls `command` when the silent site of a relay is heard again. */
  postpone({ site = '' }: RelayAddress, command: () => void): void {
    const commands = this.#postponed.get(site) ?? [];
    if (commands.length < POSTPONED.most) commands.push(command);
    this.#postponed.set(site, commands);
  }

  /** To be called after each round of pings, with the working relays of this site. */
  round(notes: RelayNote[]): void {
    const { sites, siteReach } = this.#parts;
    const states = sites.all
      .map((site) => [siteReach.isGone({ site }), siteReach.isDrained({ site })])
      .join();
    if (states !== this.#states) this.#changes++;
    this.#states = states;
    this.#catchUp();
    this.#notes = notes;
    this.#heard.update();
  }

  /** Whether a relay of another site works. A short silence of the site changes nothing; undefined if no pod there can say it. */
  works(target: string, relay: RelayAddress): boolean | undefined {
    const { siteReach } = this.#parts;
    if (siteReach.isPartitioned(relay)) return siteReach.isGone(relay) ? undefined : true;
    const pods = siteReach.podsAt(relay);
    if (pods.length === 0) return undefined;
    return !pods.some((pod) => this.#heard.of(pod)) || this.find(target, relay) !== undefined;
  }

  find(target: string, { address, port, site = '' }: RelayAddress): RelayNote | undefined {
    return this.#notesOf(site, target).find((note) => note.address === address && note.port === port);
  }

  /** The working relays of a target in another site. */
  in(site: string, target: string): RelayAddress[] {
    const relays = this.#notesOf(site, target).map(({ address, port }) => ({ address, port, site }));
    return [...new Map(relays.map((relay) => [`${relay.address} ${String(relay.port)}`, relay])).values()];
  }

  /** Runs some postponed commands of each site from which notes arrive again, which shows that a stream to it is open. */
  #catchUp(): void {
    for (const [site, commands] of this.#postponed) {
      if (!this.#parts.siteReach.podsAt({ site }).some((pod) => this.#heard.of(pod))) continue;
      for (const command of commands.splice(0, POSTPONED.perRound)) command();
      if (commands.length === 0) this.#postponed.delete(site);
    }
  }

  #notesOf(site: string, target: string): RelayNote[] {
    const notes = this.#parts.siteReach.podsAt({ site }).flatMap((pod) => this.#heard.of(pod) ?? []);
    return notes.filter((note) => note.target === target);
  }
}
