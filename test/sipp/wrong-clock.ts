/** Node options that shift the wall clock of a process. */
export function wrongBy(ms: number): string {
  const script = `
    const Right = Date;
    const now = () => Right.now() + ${String(ms)};
    globalThis.Date = class extends Right {
      constructor(...parts) {
        super(...(parts.length > 0 ? parts : [now()]));
      }
      static now = now;
    };
    Object.defineProperty(performance, 'timeOrigin', { value: performance.timeOrigin + ${String(ms)} });`;
  return `--import=data:text/javascript,${encodeURIComponent(script)}`;
}

/** Node options that make the system clock of a process step a day ahead at each SIGURG. */
export const STEPPING_CLOCK = `--import=data:text/javascript,${encodeURIComponent(`
  const right = Date.now;
  let aheadMs = 0;
  Date.now = () => right() + aheadMs;
  process.on("SIGURG", () => (aheadMs += 86400000));`)}`;
