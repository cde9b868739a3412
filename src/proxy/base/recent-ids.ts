import { BoundedMap } from '../../common/bounded-map.ts';
import { flat } from '../../common/flat.ts';

/** The ids that were added last. */
export class RecentIds extends BoundedMap<string, true> {
  constructor(count: number) {
    super({ count });
  }

  add(id: string): void {
    this.set(flat(id), true);
  }
}
