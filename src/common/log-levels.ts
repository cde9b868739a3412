/** The levels of the log, the most severe one first. */
export const LOG_LEVELS = ['error', 'warn', 'info', 'debug'] as const;

/** Whether a text names a level of the log. */
export function isLogLevel(text: string): boolean {
  return LOG_LEVELS.some((level) => level === text);
}
