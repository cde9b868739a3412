const ATTEMPTS = 3;

/**
 * Sets up exactly `calls` calls. A pod that has just started on a busy machine may reject some as overload, and a benchmark would then
 * measure fewer calls than it reports. `place` makes so many calls, and resolves to the number that were answered. Rejects if calls are
 * still missing after three attempts.
 */
export async function placeAll(
  calls: number,
  place: (count: number) => Promise<number>,
  report: (text: string) => void,
): Promise<void> {
  let missing = calls;
  for (let attempt = 1; ; attempt++) {
    missing -= await place(missing);
    if (missing === 0) return;
    const failure = `${String(missing)} of ${String(calls)} calls were not answered`;
    if (attempt === ATTEMPTS) throw new Error(`${failure} in ${String(ATTEMPTS)} attempts`);
    report(`${failure}; placing new ones`);
  }
}
