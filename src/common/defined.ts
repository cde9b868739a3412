/** The fields of an object, of which the optional ones may be given as undefined. */
type Given<T> = { [Key in keyof T]: object extends Pick<T, Key> ? T[Key] | undefined : T[Key] };

/** An object without the fields that are undefined. */
export function defined<T extends object>(fields: NoInfer<Given<T>>): T {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as T;
}

/** Undefined for an empty list. */
export function unlessEmpty<List extends readonly unknown[]>(list: List): List | undefined {
  return list.length > 0 ? list : undefined;
}
