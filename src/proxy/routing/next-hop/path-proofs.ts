import { hasStableContact } from '../../../dialog/addresses/hop.ts';
import type { DialogRecord, Leg, PeerAddress } from '../../../dialog/record/record.ts';
import { pathKey, type Path } from '../../transport/path.ts';
import type { SipConnections } from '../../transport/sockets.ts';

interface Proof {
  readonly key: string;
  /**
   * The connection for which the proof holds, as a load balancer may lead the next one elsewhere. Undefined for any
   * connection.
   */
  readonly connection: object | undefined;
}

/** Remembers the guessed path on which the endpoint of each leg has shown that it knows the dialog. */
export class PathProofs {
  readonly #self: string;
  readonly #connections: SipConnections;
  /** The proofs by the `peer` object of each leg, which the leg's copies for a BYE or a check share. */
  readonly #proofs = new WeakMap<PeerAddress, Proof | undefined>();

  constructor(self: string, connections: SipConnections) {
    this.#self = self;
    this.#connections = connections;
  }

  /** Marks the flow of a leg as a guess if it is a connection that this pod has opened, perhaps for another call. */
  markOwn(record: DialogRecord, leg: Leg, own: Path): void {
    const isHere = (own.via ?? this.#self) === this.#self;
    if (!this.#proofs.has(leg.peer)) {
      // At the pod that has called the endpoint, the first request of the dialog finds the connection that has brought the answer.
      if (isHere && this.#hasCalled(record, leg) && this.#connections.hasConnection(own))
        this.confirm(leg, own);
      else this.#proofs.set(leg.peer, undefined);
    }
    if (isHere) own.guess = this.holds(leg, own) ? 'confirmed' : 'open';
  }

  /**
   * Whether this pod has itself called the endpoint, judged by the leg's `home`. An inherited leg is not home before
   * its first request, unless it has a lasting Contact.
   */
  #hasCalled({ epoch, formerPods }: DialogRecord, leg: Leg): boolean {
    const isHome = leg.home.pod === this.#self && leg.home.epoch === epoch;
    return isHome && (formerPods.length === 0 || !hasStableContact(leg));
  }

  confirm(leg: Leg, path: Path, { isLasting = false } = {}): void {
    if (!isLasting && this.holds(leg, path)) return;
    const connection = isLasting ? undefined : this.#connections.connectionTo(path);
    this.#proofs.set(leg.peer, { key: pathKey(path, this.#self), connection });
  }

  holds(leg: Leg, path: Path): boolean {
    const proof = this.#proofs.get(leg.peer);
    if (proof?.key !== pathKey(path, this.#self)) return false;
    return proof.connection === undefined || proof.connection === this.#connections.connectionTo(path);
  }
}
