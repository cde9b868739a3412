import type { X509Certificate } from 'node:crypto';
import { DAY_MS } from '../../../common/time-units.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { LiveConfig } from '../../base/live-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import { openNamedFiles } from './named-files.ts';
import type { Finding } from './problem-list.ts';

const CHECK_MS = 10_000;
/**
 * A certificate is reported within `LAST_MS` of its end. It is reported within `OVERDUE_MS` if that is in the last
 * quarter of its life, since its renewal is overdue by then.
 */
const LAST_MS = 2 * DAY_MS;
const OVERDUE_MS = 14 * DAY_MS;

/** Repeats the check of `rehome proxy --check`, so that an unusable file is noticed before a call needs it. */
export class FileProblems {
  readonly #runtime: Runtime;
  readonly #live: LiveConfig;
  #found: readonly Finding[] = [];
  #isChecking = false;

  constructor(runtime: Runtime, live: LiveConfig) {
    this.#runtime = runtime;
    this.#live = live;
  }

  get found(): readonly Finding[] {
    return this.#found;
  }

  start(): void {
    const check = (): boolean => {
      if (!this.#isChecking) void this.#check();
      return true;
    };
    this.#live.follow(['cdr', 'listeners', 'routes', 'targets'], check);
    new RepeatedTask(this.#runtime.wheel, CHECK_MS, check).wake();
  }

  async #check(): Promise<void> {
    const nowMs = this.#runtime.wallMs() + this.#runtime.clock.offsetMs();
    this.#isChecking = true;
    try {
      const { certificates, unusable } = await openNamedFiles(this.#live.current, nowMs);
      this.#found = [
        ...unusable.map(({ file, message, path }): Finding => ({
          kind: 'FileUnusable',
          subject: file,
          what: `${path}: ${message}`,
        })),
        ...[...certificates].flatMap(([directory, certificate]) => expiryOf(directory, certificate, nowMs)),
      ];
    } finally {
      this.#isChecking = false;
    }
  }
}

function expiryOf(subject: string, { validFrom, validTo }: X509Certificate, nowMs: number): Finding[] {
  const endMs = Date.parse(validTo);
  const soonMs = Math.max(LAST_MS, Math.min(OVERDUE_MS, (endMs - Date.parse(validFrom)) / 4));
  if (endMs < nowMs || endMs - nowMs > soonMs) return [];
  const what = `the certificate in ${subject} expires on ${new Date(endMs).toISOString()}`;
  return [{ kind: 'CertificateExpiring', subject, what }];
}
