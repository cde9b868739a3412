/** The rows of a table of settings, with `rewrite` only under routes, and the rules for a URI only under its first address. */
export function withRewriteOnce(rows: readonly string[][]): string[][] {
  return rows
    .filter(isFirstOfKind)
    .map(([path = '', type = '', fallback = '', doc = '']) => [
      path,
      type,
      fallback,
      doc + referenceOf(path, type),
    ]);
}

export function isFirstOfKind([path = '']: readonly string[]): boolean {
  return !/targets\[\]\.rewrite\.|\.rewrite\.(?!requestUri\.)\w+\./.test(path);
}

function referenceOf(path: string, type: string): string {
  if (path.endsWith('targets[].rewrite`')) return ' It has the fields of `routes[].rewrite`.';
  return type === 'object' && /\.rewrite\.(?!requestUri)/.test(path)
    ? ' It has the fields of `requestUri`.'
    : '';
}
