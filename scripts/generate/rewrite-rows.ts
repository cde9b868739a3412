/** Whether a field has its own row: `rewrite` is explained only under routes, and the rules for a URI only under its first address. */
export function isFirstOfKind(path: string): boolean {
  return !/targets\[\]\.rewrite\.|\.rewrite\.(?!requestUri\.)\w+\./.test(path);
}

/** Returns the sentence that stands for the rows which are left out below a field, or an empty text. */
export function referenceOf(path: string, type: string): string {
  if (path === 'targets[].rewrite') return ' It has the fields of `routes[].rewrite`.';
  return type === 'object' && /\.rewrite\.(?!requestUri)/.test(path)
    ? ' It has the fields of `requestUri`.'
    : '';
}
