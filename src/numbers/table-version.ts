import { subtle } from 'node:crypto';
import { NumberTable } from './number-table.ts';

/** A digest has this many hex digits of SHA-256. */
export const DIGEST_LENGTH = 32;

/** A table, and the digest by which pods and the operator name its content. */
export interface TableVersion {
  readonly table: NumberTable;
  readonly digest: string;
}

/** The digest of a table's bytes. The hash is computed on another thread. */
export async function digestOf(bytes: Uint8Array): Promise<string> {
  const hash = await subtle.digest('SHA-256', bytes);
  return Buffer.from(hash).toString('hex').slice(0, DIGEST_LENGTH);
}

/** The table in bytes that come from a disk or another process. Rejects if they are damaged, or have another format. */
export async function openTable(bytes: Uint8Array, digest: string): Promise<TableVersion> {
  if ((await digestOf(bytes)) !== digest) throw new Error('the number table does not match its digest');
  return { table: new NumberTable(bytes), digest };
}
