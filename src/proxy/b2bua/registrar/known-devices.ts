import { BoundedMap } from '../../../common/bounded-map.ts';
import { flat } from '../../../common/flat.ts';
import type { Flow } from '../../transport/flow.ts';

/**
 * For how long a device is remembered, in ms: twice the longest binding, so that a registered device is always known.
 */
const KNOWN_MS = 7_200_000;
/** The limit on the remembered pairs of account and address. Only senders with a password add entries. */
const MAX_ENTRIES = 30_000;
const MAX_PORTS = 10;

/** The addresses and ports from which each account has lately logged in, at any pod. */
export class KnownDevices {
  readonly #ports: BoundedMap<string, readonly number[]>;

  constructor(nowMs: () => number) {
    this.#ports = new BoundedMap({ count: MAX_ENTRIES, age: { ms: KNOWN_MS, nowMs } });
  }

  get isEmpty(): boolean {
    return this.#ports.size === 0;
  }

  /** Notes the flow of a request that has proven a password. */
  add({ address, login = '', port }: Flow): void {
    const others = this.portsOf(login, address).filter((each) => each !== port);
    this.#ports.set(flat(`${address} ${login}`), [port, ...others].slice(0, MAX_PORTS));
  }

  portsOf(account: string, address: string): readonly number[] {
    return this.#ports.get(`${address} ${account}`) ?? [];
  }
}
