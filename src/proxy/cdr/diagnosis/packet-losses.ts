import { groupBy } from '../../../common/group-by.ts';
import { sumOf } from '../../../common/sum.ts';
import { peerOf } from '../../../dialog/record/peer-of.ts';
import type { DialogRecord, LegIndex } from '../../../dialog/record/record.ts';
import type { Runtime } from '../../base/runtime.ts';
import { nameOfRelay } from '../../media/relay-client.ts';
import type { Loss } from '../../media/stream-loss.ts';
import { FEW, WINDOW_MS } from './step-count.ts';

/** More than a pod takes in a minute. */
const MAX_SAMPLES = 3_000;
/** The loss from which a sample counts as bad. */
const BAD_SHARE = 0.03;
/** Loss is lasting if it has hit so many calls, and has been seen for so long, in ms. */
const LASTING = { calls: 2, ms: 10_000 };

/** The loss of one endpoint's packets on their way to the relay, during a few seconds. */
interface Sample extends Loss {
  readonly atMs: number;
  readonly call: string;
  readonly peer: string;
  readonly relay: string;
}

/** Lasting loss, and what its calls have in common. */
export interface LastingLoss extends Loss {
  readonly kind: 'peer' | 'relay';
  readonly name: string;
  readonly calls: number;
}

/** The recent samples of packet loss in this pod's calls. */
export class PacketLosses {
  readonly #runtime: Runtime;
  readonly #samples: Sample[] = [];

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  add({ id, legs, media }: DialogRecord, leg: LegIndex, loss: Loss): void {
    if (!media) return;
    const { metrics, monotonicMs } = this.#runtime;
    const [{ target }, relay] = [legs[leg], nameOfRelay(media.relay)];
    const sample = { ...loss, atMs: monotonicMs(), call: id, peer: peerOf(legs[leg]), relay };
    if (this.#samples.push(sample) > MAX_SAMPLES) this.#samples.shift();
    if (target === '') return;
    metrics.targetPackets.inc({ target, result: 'received' }, loss.sent - loss.lost);
    metrics.targetPackets.inc({ target, result: 'lost' }, loss.lost);
  }

  /** The recent loss of each peer. */
  get byPeer(): Map<string, Loss> {
    return new Map([...this.#recent()].map(([peer, own]) => [peer, totalOf(own)]));
  }

  /**
   * The relays and peers with lasting loss. A relay is named if a peer with loss there has none at another relay, or if all
   * its peers have loss. The calls of such a relay count against no peer.
   */
  get lasting(): LastingLoss[] {
    const byPeer = this.#recent();
    const relays = [...groupBy([...byPeer.values()].flat(), ({ relay }) => relay)].filter(
      ([relay, there]) => {
        const peers = [...groupBy(there, ({ peer }) => peer)];
        const lossy = peers.filter(([, own]) => isLasting(own));
        const isSoundElsewhere = (peer: string): boolean =>
          isSound(byPeer.get(peer)?.filter((each) => each.relay !== relay) ?? []);
        return (
          lossy.some(([peer]) => isSoundElsewhere(peer)) ||
          (lossy.length > 1 && lossy.length === peers.length)
        );
      },
    );
    const peers = [...byPeer]
      .map(
        ([peer, own]) =>
          [peer, own.filter((each) => !relays.some(([relay]) => relay === each.relay))] as const,
      )
      .filter(([, own]) => isLasting(own));
    return [
      ...relays.map((each) => lastingOf('relay', ...each)),
      ...peers.map((each) => lastingOf('peer', ...each)),
    ];
  }

  /** The samples of each peer in the last minute. If those are few, they reach back to the last ten of five minutes. */
  #recent(): Map<string, Sample[]> {
    const nowMs = this.#runtime.monotonicMs();
    const kept = this.#samples.filter(({ atMs }) => nowMs - atMs < FEW.ms);
    const isRecent = ({ atMs }: Sample, index: number, { length }: readonly Sample[]): boolean =>
      nowMs - atMs < WINDOW_MS || length - index <= FEW.calls;
    return new Map([...groupBy(kept, ({ peer }) => peer)].map(([peer, own]) => [peer, own.filter(isRecent)]));
  }
}

function lastingOf(kind: LastingLoss['kind'], name: string, samples: readonly Sample[]): LastingLoss {
  return { kind, name, calls: callsIn(samples), ...totalOf(samples) };
}

function isLasting(samples: readonly Sample[]): boolean {
  const bad = samples.filter(isBad);
  const times = bad.map(({ atMs }) => atMs);
  const isLong = Math.max(...times) - Math.min(...times) >= LASTING.ms;
  return isLong && callsIn(bad) >= LASTING.calls && 2 * bad.length > samples.length;
}

function isSound(samples: readonly Sample[]): boolean {
  return callsIn(samples) >= LASTING.calls && 4 * samples.filter(isBad).length < samples.length;
}

function isBad({ lost, sent }: Loss): boolean {
  return lost >= BAD_SHARE * sent;
}

function callsIn(samples: readonly Sample[]): number {
  return new Set(samples.map(({ call }) => call)).size;
}

function totalOf(samples: readonly Loss[]): Loss {
  return { sent: sumOf(samples, ({ sent }) => sent), lost: sumOf(samples, ({ lost }) => lost) };
}
