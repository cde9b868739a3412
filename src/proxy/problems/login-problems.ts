import type { AccountServices } from '../accounts/services.ts';
import type { Finding } from './problem-list.ts';

/** The devices that have lately failed to log in, and the addresses that have guessed. */
export function loginProblems({ failedLogins, guesses }: AccountServices): Finding[] {
  return [
    ...failedLogins.recent.map(({ account, address, isDisabled }): Finding => ({
      kind: 'LoginFailing',
      subject: `${account} at ${address}`,
      what: isDisabled
        ? `a device at ${address} tries to log in to the disabled account ${account}`
        : `a device at ${address} sends a wrong password for the account ${account}`,
    })),
    ...guesses.bannedAddresses.map((address): Finding => ({
      kind: 'PasswordGuessing',
      subject: address,
      what: `${address} has sent wrong passwords for many user names`,
    })),
  ];
}
