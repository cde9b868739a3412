/** The name in `KIND/NAME`, which users of kubectl write. */
export function bareName(word: string): string {
  return word.slice(word.indexOf('/') + 1);
}
