import type { DialogRecord, Leg, LegIndex } from '../../dialog/record.ts';
import { NO_SITE } from '../base/sites.ts';
import type { MediaLayer } from '../media/layer.ts';

/** What a pod may do for its calls while its site is cut off from the others, so that it has no lease (protocol §11). */
export class CutOffCalls {
  readonly #parts: MediaLayer;

  constructor(parts: MediaLayer) {
    this.#parts = parts;
  }

  /** Whether only the pods of this site reach one of the endpoints. Any other site leaves such a call alone while this one is silent. */
  isConfined({ legs }: DialogRecord): boolean {
    return legs.some((leg) => this.#isConfined(leg));
  }

  /** Whether this pod may refresh the sessions of a call, and re-home it: it has the lease, or no other pod can act for the call. */
  mayRefresh(record: DialogRecord): boolean {
    const { mesh } = this.#parts;
    const { legs, replacement, shard } = record;
    if (mesh.mayAct(shard)) return true;
    // Another site may give the caller a new server.
    const isExclusive = replacement ? this.#isConfined(legs[0]) : this.isConfined(record);
    return isExclusive && this.#isWholeSiteCutOff(shard);
  }

  /** Whether no other pod can have sent a request to the endpoint of a leg, so that its 500 says nothing about the owner. */
  isOnlySender(record: DialogRecord, leg: LegIndex): boolean {
    if (this.mayRefresh(record)) return true;
    const isNew = this.#parts.outages.exist && !this.mayBeTakenOver(record);
    return (isNew || this.#isConfined(record.legs[leg])) && this.#isWholeSiteCutOff(record.shard);
  }

  /** Whether a pod of another site may have a call by now, without this one hearing of it. */
  mayBeTakenOver({ answeredMs, shard }: DialogRecord): boolean {
    const { mesh, outages } = this.#parts;
    return outages.exist && !mesh.mayAct(shard) && outages.lengthAfter(answeredMs) !== undefined;
  }

  /** A pod of this site that is heard would tell of a new owner, and only through one of them can another site reach a confined endpoint. */
  #isWholeSiteCutOff(shard: string): boolean {
    const { mesh, sites } = this.#parts;
    if (!mesh.isReady(shard) || mesh.hasJustWoken()) return false;
    const isLocal = (pod: string): boolean => sites.isLocal(pod);
    return mesh.alivePods().every(isLocal) && !mesh.silentPods().some(isLocal);
  }

  #isConfined({ peer, site }: Leg): boolean {
    const { sites } = this.#parts;
    return site === sites.own && !sites.reaches(site, peer.address, NO_SITE);
  }
}
