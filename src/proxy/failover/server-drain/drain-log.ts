import { formatHostPort } from '../../../common/host-port.ts';
import { LOG_INTERVAL_MS } from '../../base/limit-reports.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { ServerSelector } from '../../cluster/server-messages.ts';

/** The most lines of each kind within `LOG_INTERVAL_MS`. */
const MAX_LINES = 20;

/** Logs drain requests. Anybody may send them, so lines over a bound are only counted, as `skipped` in the next one. */
export class DrainLog {
  readonly #runtime: Runtime;
  readonly #byEvent = new Map<string, { sinceMs: number; lines: number }>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  received(source: string, selector: ServerSelector): void {
    this.#write('drain request received', { source, ...named(selector), drains: selector.drains });
  }

  waiting(selector: ServerSelector, why: string): void {
    this.#write('drain request still waits', { ...named(selector), why });
  }

  answered(source: string, status: number, why: string): void {
    this.#write('drain request answered', { source, status, why });
  }

  #write(event: string, fields: object): void {
    const nowMs = this.#runtime.monotonicMs();
    const { sinceMs = -Infinity, lines = 0 } = this.#byEvent.get(event) ?? {};
    const isOver = nowMs - sinceMs >= LOG_INTERVAL_MS;
    this.#byEvent.set(event, isOver ? { sinceMs: nowMs, lines: 1 } : { sinceMs, lines: lines + 1 });
    if (!isOver && lines >= MAX_LINES) return;
    this.#runtime.log.info(event, lines > MAX_LINES ? { ...fields, skipped: lines - MAX_LINES } : fields);
  }
}

function named({ host, port, target }: ServerSelector): object {
  return target === '' ? { address: port === 0 ? host : formatHostPort(host, port) } : { target };
}
