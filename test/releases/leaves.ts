/** The values in an object by their paths, such as `legs.0.peer.port`, without the empty ones. Bytes are in hex. */
export function leavesOf(value: unknown, path = ''): Record<string, unknown> {
  if (value instanceof Uint8Array) return leavesOf(Buffer.from(value).toString('hex'), path);
  if (typeof value !== 'object' || value === null) return value ? { [path]: value } : {};
  const inner = Object.entries(value).map(([key, each]) =>
    leavesOf(each, path === '' ? key : `${path}.${key}`),
  );
  return Object.assign({}, ...inner) as Record<string, unknown>;
}

/** The paths of all fields in a JSON value with their types, such as `shards[].epoch: number`. */
export function shapeOf(value: unknown, path = ''): string[] {
  if (Array.isArray(value)) return [...new Set(value.flatMap((each) => shapeOf(each, `${path}[]`)))];
  if (typeof value !== 'object' || value === null) return [`${path}: ${typeof value}`];
  return Object.entries(value).flatMap(([key, each]) => shapeOf(each, `${path}.${key}`));
}
