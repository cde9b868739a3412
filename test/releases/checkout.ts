import { join } from 'node:path';

/** Imports a source file of the checkout in a folder. */
export async function load<T>(root: string, file: string): Promise<T> {
  return (await import(join(root, 'src', file))) as T;
}
