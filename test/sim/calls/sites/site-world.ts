import type { CallWorld, Layout } from '../call-world.ts';
import type { CallEnds, CallWishes } from '../endpoints/people.ts';
import { PLAIN_HABITS } from '../endpoints/phone-dialog.ts';
import type { Violation, WireEntry } from '../judge.ts';
import { SteeredWorld } from '../steered-world.ts';

/** The site of each pod. */
export const SITE_OF: Readonly<Record<string, string>> = { A: 'fra', B: 'fra', C: 'ams', D: 'ams', E: 'par' };
export const SITES: readonly string[] = ['fra', 'ams', 'par'];
const PRIVATE_PBXS = SITES.map((site, index) => ({ site, address: `10.0.9.${String(index + 1)}:5060` }));
const PUBLIC_PBX = '198.51.100.9:5060';
/** By then all pods count each other as steady. */
const START_MS = 12_000;

/** How the sites are set up. */
export interface SiteOptions extends Pick<Layout, 'hookClientOf'> {
  seed?: number;
  /**
   * `private`: each site has a PBX, and in the others a stranger has the same address. `reachable`: the private networks are routed between
   * the sites. `public`: there is one PBX, outside all sites.
   */
  pbx?: 'private' | 'reachable' | 'public';
  /** The endpoints check no CSeq, and send to the last Contact that they have seen in any message. */
  areLax?: boolean;
  settings?: Record<string, unknown>;
}

/** Five pods in three sites, 40 ms apart, that steer themselves. The phones are outside all sites. */
export class SiteWorld {
  readonly steered: SteeredWorld;
  readonly calls: CallWorld;

  private constructor(steered: SteeredWorld) {
    this.steered = steered;
    this.calls = steered.calls;
  }

  static async start({
    areLax = false,
    hookClientOf,
    pbx = 'private',
    seed = 1,
    settings = {},
  }: SiteOptions = {}): Promise<SiteWorld> {
    const isPublic = pbx === 'public';
    const addresses = isPublic
      ? [PUBLIC_PBX]
      : PRIVATE_PBXS.map(({ address, site }) => `${address};site=${site}`);
    const steered = await SteeredWorld.start({
      seed,
      pods: Object.keys(SITE_OF).length,
      layout: {
        sites: SITE_OF,
        hookClientOf,
        habits: { ...PLAIN_HABITS, isLax: areLax },
        pbxs: isPublic ? [{ address: PUBLIC_PBX }] : PRIVATE_PBXS,
        isRouted: pbx === 'reachable',
      },
      settings: {
        routes: [{ from: 'public', to: 'pbx', via: isPublic ? 'public' : 'trunk' }],
        targets: [{ name: 'pbx', addresses }],
        ...(pbx === 'reachable' && { sites: { reachable: ['10.0.0.0/16'] } }),
        ...settings,
      },
    });
    await steered.run(START_MS);
    return new SiteWorld(steered);
  }

  get nowMs(): number {
    return this.calls.world.nowMs;
  }

  run(forMs: number): Promise<void> {
    return this.steered.run(forMs);
  }

  /** Begins a call through a pod, and waits until all copies have it. */
  async call(pod: string, wishes: CallWishes = {}): Promise<CallEnds> {
    const ends = this.calls.call(pod, wishes);
    await this.run(1_000);
    return ends;
  }

  /** Cuts the links between a site and the others, or the named ones. Phones still reach its pods. */
  cut(site: string, from: readonly string[] = SITES): void {
    for (const other of from) if (other !== site) this.calls.world.network.cutSites(site, other);
  }

  /** Cuts a site off from the phones, too. */
  isolate(site: string): void {
    this.cut(site);
    this.calls.sip.offline.add(site);
  }

  heal(): void {
    this.calls.world.network.healAll();
    this.calls.sip.offline.clear();
  }

  /** Ends the pods of a site with their machines. Its PBX goes on, out of reach. */
  kill(site: string): void {
    this.calls.world.killSite(site);
  }

  /** Starts the pods that do not run. */
  async revive(): Promise<void> {
    for (const pod of this.calls.pods)
      if (this.calls.world.node(pod).process === 0) await this.steered.restart(pod);
  }

  /** The pods that caller and callee send to, and those that act for their call. */
  podsOf(ends: CallEnds): (string | undefined)[] {
    return [this.calls.podOf(ends.caller), this.calls.podOf(ends.callee), ...this.calls.actors(ends)];
  }

  /** The requests that pods have sent to the ends of a call since then. */
  requestsTo({ name }: CallEnds, sinceMs: number): WireEntry[] {
    return this.calls.sip.wire.filter(
      ({ atMs, isSent, message }) => atMs >= sinceMs && !isSent && message.isRequest && message.call === name,
    );
  }

  /** Lets all calls end, and judges them. */
  finish(): Promise<Violation[]> {
    return this.calls.finish();
  }
}
