/** The entries of a list by their names; of several with one name, the first. Entries without a name are left out. */
export function byName<Entry extends { readonly name?: string | undefined }>(
  entries: readonly (Entry | undefined)[] = [],
): Map<string | undefined, Entry> {
  const found = new Map<string | undefined, Entry>();
  for (const entry of entries)
    if (entry?.name !== undefined && !found.has(entry.name)) found.set(entry.name, entry);
  return found;
}
