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
