/** Number of names in a message; the rest is counted. */
const MAX_NAMES = 5;

/** The first names, and the number of the others. */
export function listed(names: readonly string[]): string {
  const more = names.length - MAX_NAMES;
  return `${names.slice(0, MAX_NAMES).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}
