import { BoundedMap } from '../../../common/bounded-map.ts';
import type { LimitReports } from '../../base/limit-reports.ts';
import type { Runtime } from '../../base/runtime.ts';
import { unmaskedTextOf } from '../../cdr/cdr-text.ts';
import type { LoginAttempt } from './password-guesses.ts';

/** How long a failure is listed, in ms. */
const LISTED_MS = 300_000;
const MAX_LISTED = 100;

/** A device that cannot log in to an account. */
export interface FailedLogin {
  readonly account: string;
  readonly address: string;
  readonly port: number;
  readonly isDisabled: boolean;
}

export interface FailedLoginsParts {
  readonly limitReports: LimitReports;
  readonly runtime: Runtime;
}

/** Tells the log and the status who cannot log in. A name that no table has is never shown: it may be a password in the wrong field. */
export class FailedLogins {
  readonly #parts: FailedLoginsParts;
  readonly #recent: BoundedMap<string, FailedLogin>;

  constructor(parts: FailedLoginsParts) {
    this.#parts = parts;
    this.#recent = new BoundedMap({
      count: MAX_LISTED,
      age: { ms: LISTED_MS, nowMs: parts.runtime.monotonicMs },
    });
  }

  /** The recent failures, newest first. */
  get recent(): FailedLogin[] {
    return [...this.#recent].map(([, failure]) => failure).reverse();
  }

  add(attempt: LoginAttempt): void {
    if (!attempt.account) return;
    const { limitReports, runtime } = this.#parts;
    const { address, listener, port } = attempt.flow;
    const account = unmaskedTextOf(attempt.account.name);
    this.#recent.set(keyOf(attempt), {
      account,
      address,
      port,
      isDisabled: attempt.account.isDisabled === true,
    });
    limitReports.logRarely('wrong_password', (count) => {
      runtime.log.warn('login failed', { code: 'LOGIN_FAILED', account, source: address, listener, count });
    });
  }

  /**
   * Removes a failure because the device has the right password now. The port must match, since another device of that
   * account at the same address may still have the wrong password.
   */
  clear(attempt: LoginAttempt): void {
    if (this.#recent.get(keyOf(attempt))?.port === attempt.flow.port) this.#recent.delete(keyOf(attempt));
  }
}

function keyOf({ account, flow }: LoginAttempt): string {
  return `${flow.address} ${account?.name ?? ''}`;
}
