import { MAX_SITES } from '../../common/mesh-limits.ts';
import { siteOfVoter } from '../../common/voter-names.ts';
import type { MeshCore } from './core.ts';
import type { Directory } from './directory.ts';
import { ListChoice } from './list-choice.ts';
import { ListExchange } from './list-exchange.ts';
import { decodeListsFile, encodeListsFile, type VoterAddress } from './lists-file.ts';
import type { ListOffer } from './message.ts';
import type { PeerConfig } from './options.ts';
import type { Peer } from './peer.ts';
import {
  collisionOf,
  compareLists,
  faultOf,
  hasSameContent,
  MAX_PLACEMENT,
  namesPod,
  type ListNumber,
  type SiteList,
  type SiteProblem,
} from './site-list.ts';
import type { SiteWaitsParts } from './site-waits.ts';

export interface SiteListsParts extends SiteWaitsParts {
  directory: Directory;
}

/** The lists in one process's view. */
export interface ListsReport {
  /** The lists in force, in the order of their sites. */
  held: readonly SiteList[];
  /** The number that this pod's operator must reach, so that its next list replaces the one in force. */
  newestOwn: ListNumber | undefined;
  /** Whether this pod is in its site's list, here and at a voter. */
  hasJoined: boolean;
  problems: readonly SiteProblem[];
}

/** Keeps the newest list of each site, and makes their union the peers and shards of this process (protocol §11). */
export class SiteLists {
  readonly #core: MeshCore;
  readonly #parts: SiteListsParts;
  readonly #exchange: ListExchange;
  readonly #choice: ListChoice;
  readonly #held = new Map<string, SiteList>();
  /** The last list from this pod's operator, and the rule that it breaks. */
  #own: { list: SiteList; fault: string | undefined } | undefined;
  #voters: readonly VoterAddress[];
  #problems: readonly SiteProblem[] = [];
  /** The roster for which the union was made. */
  #rosterNumber: number;
  #hasChanged = false;
  /** Whether a voter has known this pod. Its own list alone proves nothing, since its number may be too low. */
  #hasJoined = false;

  /** `file`: bytes of the last `saveLists` effect. */
  constructor(parts: SiteListsParts, file: Uint8Array | undefined) {
    const { core, evidence, roster } = parts;
    this.#core = core;
    this.#parts = parts;
    this.#exchange = new ListExchange(core);
    this.#choice = new ListChoice({ core, evidence, exchange: this.#exchange });
    const stored = file && decodeListsFile(file);
    if (file !== undefined && stored === undefined)
      core.note(
        'lists-file-damaged',
        {},
        'the file with the lists of the sites is damaged; waiting for peers',
      );
    const configured = core.settings.roster.members.map(({ pod, mesh = '' }) => ({ pod, mesh }));
    this.#voters = configured.length > 0 ? configured : (stored?.voters ?? []);
    for (const list of stored?.lists ?? []) this.#held.set(list.site, list);
    this.#rosterNumber = roster.number;
    this.#dropSitesWithoutVoter();
    this.#apply();
  }

  /** Takes the list of this pod's site from its operator, and the addresses at which the site reaches the voters. */
  publish(given: SiteList, voters: readonly VoterAddress[]): void {
    const pods = new Set(given.pods.map(({ pod }) => pod));
    const shards = given.shards.map((shard) => ({
      ...shard,
      placement: shard.placement.filter((pod) => pods.has(pod)).slice(0, MAX_PLACEMENT),
    }));
    const list = { ...given, shards };
    this.#own = { list, fault: faultOf(list) };
    const addresses = voters.map(({ pod, mesh }) => ({ pod, mesh }));
    this.#hasChanged ||= JSON.stringify(addresses) !== JSON.stringify(this.#voters);
    this.#voters = addresses;
    this.tick();
  }

  /** Takes a frame of a peer or guest. It is judged in the next run, since that may end the sender's stream. */
  receive(peer: Peer, offer: ListOffer): void {
    this.#exchange.receive(peer, offer, this.#held.get(offer.list.site));
    this.#core.wakeAt(this.#core.nowMs);
  }

  /** Puts the best list of each site in force, and offers it to the others. */
  tick(): void {
    const { number } = this.#parts.roster;
    if (number !== this.#rosterNumber) {
      this.#rosterNumber = number;
      this.#dropSitesWithoutVoter();
      this.#hasChanged = true;
    }
    const sites = this.#sites();
    const problems = sites.flatMap((site) => this.#settle(site));
    this.#setProblems([...this.#ownProblems(sites), ...problems, ...this.#timingProblems()]);
    if (this.#hasChanged) {
      this.#hasChanged = false;
      this.#apply();
      const stored = { lists: [...this.#held.values()], voters: [...this.#voters] };
      this.#core.emit({ kind: 'saveLists', bytes: encodeListsFile(stored) });
      this.#core.emit({ kind: 'lists' });
    }
    this.#noticeRemoval();
    for (const list of this.#held.values())
      this.#exchange.send({ kind: 'siteList', list, isHeard: this.#choice.hears(list) });
  }

  report(): ListsReport {
    const held = [...this.#held.values()].sort((a, b) => (a.site < b.site ? -1 : 1));
    return { held, hasJoined: this.#hasJoined, newestOwn: this.#newestOwn(), problems: this.#problems };
  }

  #newestOwn(): ListNumber | undefined {
    const own = this.#own?.list;
    const held = own && this.#held.get(own.site);
    if (own === undefined || held?.origin !== own.origin) return undefined;
    // An operator whose terms have started again may use a number a second time.
    const isTaken = compareLists(own, held) === 0 && !hasSameContent(own, held);
    return { term: held.term, revision: held.revision + Number(isTaken) };
  }

  /** The sites that may have a list. */
  #sites(): string[] {
    return this.#parts.roster.members.flatMap(({ pod }) => siteOfVoter(pod) ?? []).slice(0, MAX_SITES);
  }

  #dropSitesWithoutVoter(): void {
    const sites = this.#sites();
    for (const site of this.#held.keys()) if (!sites.includes(site)) this.#held.delete(site);
  }

  /** Puts the best list of a site in force that fits the others. */
  #settle(site: string): SiteProblem[] {
    const own = this.#own?.list.site === site && this.#own.fault === undefined ? this.#own.list : undefined;
    const { better, isClaimed } = this.#choice.choose(site, this.#held.get(site), own);
    const problems: SiteProblem[] = [];
    if (isClaimed) {
      const why = `two SipClusters with running pods call themselves ${site}; give one of them another site`;
      problems.push({ site, kind: 'claimed', why });
    }
    for (const list of better) {
      const others = [...this.#held.values()].filter((each) => each.site !== site);
      const collision = collisionOf(list, others, (pod) => this.#parts.roster.isMember(pod));
      if (collision === undefined) {
        this.#held.set(site, list);
        this.#hasChanged = true;
        break;
      }
      if (list === better[0])
        problems.push({ site, kind: 'collision', why: `the list of ${site} is refused: ${collision}` });
    }
    return problems;
  }

  #ownProblems(sites: readonly string[]): SiteProblem[] {
    const { number } = this.#parts.roster;
    if (this.#own === undefined || number === 0) return [];
    const { site } = this.#own.list;
    const fault = sites.includes(site)
      ? this.#own.fault
      : `roster ${String(number)} has no voter for the site`;
    if (fault === undefined) return [];
    return [{ site, kind: 'invalid', why: `the list of ${site} is refused: ${fault}` }];
  }

  #timingProblems(): SiteProblem[] {
    const { peers, role, settings } = this.#core;
    if (role === 'witness') return [];
    return this.#parts.roster.members.flatMap(({ pod }): SiteProblem[] => {
      const maxLeaseMs = peers.get(pod)?.maxLeaseMs ?? Infinity;
      if (maxLeaseMs >= settings.isolationAfterMs) return [];
      const why = `${pod} cuts leases to ${String(maxLeaseMs)} ms; raise its failover.suspectAfter to ${String(settings.suspectAfterMs)}ms`;
      return [{ site: siteOfVoter(pod) ?? '', kind: 'timing', why }];
    });
  }

  #setProblems(problems: readonly SiteProblem[]): void {
    const known = new Set(this.#problems.map(({ why }) => why));
    for (const { why } of problems) if (!known.has(why)) this.#core.note('site-problem', {}, why);
    this.#problems = problems;
  }

  #apply(): void {
    const { directory, roster } = this.#parts;
    const lists = [...this.#held.values()];
    const voters = roster.members.map((member): PeerConfig => {
      const mesh = this.#voters.find((each) => each.pod === member.pod)?.mesh ?? '';
      return { pod: member.pod, role: 'witness', mesh, node: '', zone: '', site: siteOfVoter(member.pod) };
    });
    const pods = lists.flatMap(({ site, pods: listed }) =>
      listed.map((each): PeerConfig => ({ ...each, role: 'proxy', site })),
    );
    directory.setPeers([...pods, ...voters]);
    this.#core.setShards(lists.flatMap(({ site, shards }) => shards.map((each) => ({ ...each, site }))));
    this.#core.wakeAt(this.#core.nowMs);
  }

  #noticeRemoval(): void {
    const { peers, pod, site } = this.#core;
    const { members, number } = this.#parts.roster;
    if (namesPod(this.#held.get(site), pod)) {
      const voters = members.flatMap((member) => peers.get(member.pod) ?? []);
      this.#hasJoined ||= voters.some((voter) => namesPod(this.#exchange.offerOf(voter, site)?.list, pod));
    } else if (this.#hasJoined) {
      this.#hasJoined = false;
      this.#core.emit({ kind: 'removed', by: pod, roster: number });
    }
  }
}
