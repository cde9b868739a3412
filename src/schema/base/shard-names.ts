const DIGITS = 2;

/** Names of a cluster's shards, `<cluster>-NN`. A higher count only adds names. */
export function numberedShards(cluster: string, count: number): readonly string[] {
  return Array.from({ length: count }, (_, index) => `${cluster}-${String(index).padStart(DIGITS, '0')}`);
}
