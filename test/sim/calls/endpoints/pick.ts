/** One of the choices; `chance` is at least 0 and below 1. Throws Error if there are none. */
export function pick<T>(choices: readonly T[], chance: number): T {
  const choice = choices[Math.floor(chance * choices.length)];
  if (choice === undefined) throw new Error('there is nothing to pick from');
  return choice;
}
