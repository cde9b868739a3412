import type { MemberReport, MeshReport } from '../../mesh/protocol/index.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import type { Sites } from '../base/sites.ts';

/** Compares the stuck mesh streams of this pod with those of the other living proxies of its site. */
export class StuckStreams {
  readonly #peers: readonly MemberReport[];
  readonly #stuck: readonly MemberReport[];

  constructor({ members }: MeshReport, sites: Sites) {
    this.#peers = members.filter(
      ({ alive, pod, role }) => alive && role === 'proxy' && (!sites.exist || sites.isLocal(pod)),
    );
    this.#stuck = this.#peers.filter(({ stuck }) => stuck);
  }

  /** Names the stuck streams of this pod; '' if it has none. */
  get reason(): string {
    const names = this.#stuck.map(({ pod }) => podNameOf(pod)).join(', ');
    return names && `mesh stuck: the TCP connection with ${names} carries no data`;
  }

  /**
   * Whether most proxies have fewer stuck streams than this pod. That can only hold for a minority, and for no pod if all are alike. A
   * single stream does not tell which of its ends is at fault.
   */
  get isOwnFault(): boolean {
    const own = this.#stuck.length;
    const better = this.#peers.filter(({ stuckStreams = Infinity }) => stuckStreams < own);
    return own > 1 && 2 * better.length > this.#peers.length + 1;
  }

  /** Whether the stream with a pod is stuck, and that pod has more stuck streams than this one. */
  isFaultOf(peer: string | undefined): boolean {
    return this.#stuck.some(({ pod, stuckStreams = 0 }) => pod === peer && stuckStreams > this.#stuck.length);
  }
}
