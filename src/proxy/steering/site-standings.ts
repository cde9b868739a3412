import type { SiteStanding } from '../cluster/site-standing.ts';
import type { TakeoverLayer } from '../takeover/layer.ts';

/** What the living pods of a cluster with sites have last announced about themselves, this one included. */
export class SiteStandings {
  readonly #parts: TakeoverLayer;
  readonly #heard = new Map<string, { standing: SiteStanding; deaths: number }>();

  constructor(parts: TakeoverLayer) {
    this.#parts = parts;
  }

  /** Undefined if the pod has announced nothing since it was last dead. */
  of(pod: string): SiteStanding | undefined {
    const { mesh } = this.#parts;
    const heard = this.#heard.get(pod);
    return mesh.isUp(pod) && heard?.deaths === mesh.deathsOf(pod) ? heard.standing : undefined;
  }

  /** The pods that take shards, in order; those of one site if it is given. */
  takers(site?: string): string[] {
    const { sites } = this.#parts;
    const isTaker = (pod: string): boolean =>
      this.of(pod)?.takesShards === true && (site === undefined || sites.siteOf(pod) === site);
    return [...this.#heard.keys()].filter(isTaker).sort();
  }

  /** Whether a site is asked to drain, and none of its pods is in service. */
  isDrained(site: string): boolean {
    const { sites } = this.#parts;
    const standings = [...this.#heard.keys()].flatMap((pod) =>
      sites.siteOf(pod) === site ? (this.of(pod) ?? []) : [],
    );
    return (
      standings.length > 0 &&
      standings.every(({ isAskedToDrain, takesShards }) => isAskedToDrain && !takesShards)
    );
  }

  announce(standing: SiteStanding): void {
    const { mesh, peers } = this.#parts;
    for (const pod of this.#heard.keys()) if (!mesh.isUp(pod)) this.#heard.delete(pod);
    this.learn(mesh.pod, standing);
    peers.broadcast({ kind: 'siteStanding', ...standing });
  }

  learn(pod: string, standing: SiteStanding): void {
    this.#heard.set(pod, { standing, deaths: this.#parts.mesh.deathsOf(pod) });
  }
}
