const METHODS = [
  'every',
  'filter',
  'find',
  'findIndex',
  'findLast',
  'flatMap',
  'forEach',
  'includes',
  'indexOf',
  'map',
  'reduce',
  'some',
  Symbol.iterator,
] as const;

/** How many entries of arrays `work` may visit: each search or loop counts with the length of its array. Unlike time, that has no noise. */
export function visitsOf(work: () => void): number {
  let visits = 0;
  const formers = METHODS.map(
    (name) => Reflect.get(Array.prototype, name) as (...args: unknown[]) => unknown,
  );
  const set = (wrap: (former: (typeof formers)[number]) => unknown): void => {
    for (let index = 0; index < formers.length; index++)
      Reflect.set(Array.prototype, METHODS[index] ?? '', wrap(formers[index] ?? Array));
  };
  set(
    (former) =>
      function (this: unknown[], ...args: unknown[]): unknown {
        visits += this.length;
        return Reflect.apply(former, this, args);
      },
  );
  try {
    work();
  } finally {
    set((former) => former);
  }
  return visits;
}
