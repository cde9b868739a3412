import { fnv1a } from '../../../common/fnv.ts';

/** Of these shards, the one that has the bindings of an address of record or an account. */
export function shardOfAccount(account: string, shards: readonly string[]): string | undefined {
  return shards.toSorted()[fnv1a(account.toLowerCase()) % shards.length];
}
