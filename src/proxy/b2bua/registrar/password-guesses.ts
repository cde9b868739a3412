import { BoundedMap } from '../../../common/bounded-map.ts';
import { flat } from '../../../common/flat.ts';
import { subscriberOf } from '../../../common/ip-address.ts';
import { SECOND_MS } from '../../../common/time-units.ts';
import { TokenBucket } from '../../../common/token-bucket.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { CallSources } from '../admission/call-sources.ts';
import type { Account } from '../../base/accounts/accounts.ts';
import type { LimitReports } from '../../base/limit-reports.ts';
import type { Flow } from '../../transport/flow.ts';
import type { KnownDevices } from './known-devices.ts';

/** How many wrong passwords are allowed: `burst` at once, and then one in each interval. */
interface Allowance {
  readonly burst: number;
  readonly everyMs: number;
}

const OF_DEVICE: Allowance = { burst: 10, everyMs: 30_000 };
const OF_NAME: Allowance = { burst: 30, everyMs: 10_000 };
/** After this time, both allowances are whole again. */
const FORGET_MS = 300_000;
/** An address may have wrong passwords for so many names within `bans.duration`. */
const MAX_NAMES = 50;

const MAX_BUCKETS = 20_000;
const MAX_ADDRESSES = 2_000;
const MAX_NAME_LENGTH = 64;

/**
 * An attempt to log in with a valid nonce. The nonce proves that its sender gets responses at its address, so nobody
 * can use up the allowance of another address.
 */
export interface LoginAttempt {
  readonly username: string;
  /** The named account, or undefined if the table has no such name. A stranger cannot tell the two cases apart. */
  readonly account: Account | undefined;
  readonly flow: Flow;
}

export interface GuessesParts {
  readonly config: ProxyConfig;
  readonly devices: KnownDevices;
  readonly limitReports: LimitReports;
  readonly monotonicMs: () => number;
  readonly sources: CallSources;
}

/**
 * Bounds the guessing of passwords at three levels: a device (name, address and port), a name at an address, and an
 * address. A password beyond an allowance is not checked, and counts at no level. So a device with an old password uses
 * up only its own allowance. An account that has logged in from an address is exempt from that address's ban, and from
 * the same port also from the allowance of its name.
 */
export class PasswordGuesses {
  readonly #parts: GuessesParts;
  readonly #buckets: BoundedMap<string, TokenBucket>;
  /** For each address, when each name last had a wrong password. */
  readonly #names = new BoundedMap<string, Map<string, number>>({ count: MAX_ADDRESSES });

  constructor(parts: GuessesParts) {
    this.#parts = parts;
    this.#buckets = new BoundedMap({ count: MAX_BUCKETS, age: { ms: FORGET_MS, nowMs: parts.monotonicMs } });
  }

  /** The banned addresses. From such an address, an account may only log in if it has done so before. */
  get bannedAddresses(): string[] {
    return [...this.#names].map(([address]) => address).filter((address) => this.#isBanned(address));
  }

  /** Whether the password of an attempt may be checked. */
  allows(attempt: LoginAttempt): boolean {
    const { devices, monotonicMs, sources } = this.#parts;
    const { account, flow } = attempt;
    const { address, device, name } = keysOf(attempt);
    const hasToken = (key: string): boolean => this.#buckets.get(key)?.has(monotonicMs()) !== false;
    if (!hasToken(device)) return false;
    const ports = devices.portsOf(account?.name ?? '', flow.address);
    if (ports.includes(flow.port)) return true;
    return hasToken(name) && (ports.length > 0 || !this.#isBanned(address) || sources.isNamed(flow));
  }

  /** Counts a password that was checked, and is wrong. */
  noteWrong(attempt: LoginAttempt): void {
    const { limitReports, monotonicMs, sources } = this.#parts;
    const { address, device, name } = keysOf(attempt);
    this.#spend(device, OF_DEVICE);
    this.#spend(name, OF_NAME);
    // A source that the config names is never banned, since it may be a proxy with any number of phones behind it.
    if (sources.isNamed(attempt.flow) || this.#isBanned(address)) return;
    const names = this.#names.get(address) ?? new Map<string, number>();
    this.#names.set(address, names.set(flat(name), monotonicMs()));
    if (this.#isBanned(address)) limitReports.ban('password', attempt.flow);
  }

  #spend(key: string, { burst, everyMs }: Allowance): void {
    const nowMs = this.#parts.monotonicMs();
    const bucket = this.#buckets.get(key) ?? new TokenBucket(SECOND_MS / everyMs, nowMs, burst * everyMs);
    if (bucket.has(nowMs)) bucket.take(nowMs);
    this.#buckets.set(flat(key), bucket);
  }

  #isBanned(address: string): boolean {
    const names = this.#names.get(address);
    if (!names || names.size < MAX_NAMES) return false;
    const sinceMs = this.#parts.monotonicMs() - this.#parts.config.bans.durationMs;
    for (const [name, atMs] of names) if (atMs <= sinceMs) names.delete(name);
    return names.size >= MAX_NAMES;
  }
}

/**
 * The keys of an attempt at the three levels. All spellings of a user name that may stand for one account get the same
 * keys.
 */
function keysOf({ flow, username }: LoginAttempt): Record<'address' | 'device' | 'name', string> {
  const address = subscriberOf(flow.address);
  const user = username.slice(0, MAX_NAME_LENGTH).toLowerCase().replace(/@.*/s, '');
  return { address, name: `${address} * ${user}`, device: `${address} ${flow.port} ${user}` };
}
