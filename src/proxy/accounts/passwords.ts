import { areEqualSecrets } from '../../runtime/equal-secrets.ts';
import { expectedResponse, type DigestAnswer } from '../../sip/index.ts';
import type { Account, AccountTable } from '../base/accounts.ts';
import { HASHES } from '../routes/digest-client.ts';

/** The account whose password these credentials prove. An unknown name takes the same steps as a wrong password. */
export function provenAccount(
  answer: DigestAnswer,
  method: string,
  table: AccountTable,
): Account | undefined {
  const { algorithm, realm, response, username } = answer;
  const key = username.toLowerCase();
  // Some clients add their domain to the name.
  const [exact, withoutDomain] = [key, key.replace(/@[^@]*$/, '')].map((each) => table.get(each));
  const account = exact ?? withoutDomain;
  const hash = HASHES[algorithm === 'MD5' ? 'MD5' : 'SHA-256'];
  const password = account?.password ?? '';
  const computed = hash(`${username}:${realm}:${password}`);
  const secret = password === '' ? storedSecret(account, algorithm, exact !== undefined) : computed;
  const isRight = areEqualSecrets(response, expectedResponse(answer, method, secret || computed, hash));
  return isRight && secret !== '' ? account : undefined;
}

function storedSecret(account: Account | undefined, algorithm: string, isExact: boolean): string {
  if (!account) return '';
  if (algorithm !== 'MD5') return account.sha256;
  return isExact ? account.ha1 : account.ha1b;
}
