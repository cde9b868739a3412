import type { RegistrarServices } from '../../b2bua/registrar/services.ts';
import type { Finding } from './problem-list.ts';

/** Failed logins of this many accounts, from this many addresses, cannot be due to one scanner or one wrong password. */
const WIDESPREAD = { accounts: 3, addresses: 2 };

/**
 * The devices that have lately failed to log in, and the addresses that have guessed passwords. These are only notes
 * while other devices can log in.
 */
export function loginProblems({ devices, failedLogins, guesses }: RegistrarServices): Finding[] {
  const { recent } = failedLogins;
  const isEverybodyOut =
    devices.isEmpty &&
    new Set(recent.map(({ account }) => account)).size >= WIDESPREAD.accounts &&
    new Set(recent.map(({ address }) => address)).size >= WIDESPREAD.addresses;
  const advice = {
    cost: 'No device has logged in lately, so nobody can register or call.',
    action:
      'Check the passwords in the table of accounts, and that its hashes were computed with the realm of the listener.',
  };
  return [
    ...recent.map(({ account, address, isDisabled }): Finding => ({
      kind: 'LoginFailing',
      subject: `${account} at ${address}`,
      what: isDisabled
        ? `a device at ${address} tries to log in to the disabled account ${account}`
        : `a device at ${address} sends a wrong password for the account ${account}`,
      ...(isEverybodyOut ? { advice } : { isNote: true }),
    })),
    ...guesses.bannedAddresses.map((address): Finding => ({
      kind: 'PasswordGuessing',
      subject: address,
      what: `${address} has sent wrong passwords for many user names`,
      isNote: true,
    })),
  ];
}
