import { areEqualSecrets } from '../../../runtime/equal-secrets.ts';
import { expectedResponse, type DigestAnswer } from '../../../sip/index.ts';
import type { Account, AccountTable } from '../../base/accounts/accounts.ts';
import { HASHES } from '../../routing/targets/digest-client.ts';

/** The account that a user name in credentials stands for. Some clients add their domain to the name. */
export function accountNamed(username: string, table: AccountTable): Account | undefined {
  const key = username.toLowerCase();
  const [exact, withoutDomain] = [key, key.replace(/@[^@]*$/, '')].map((each) => table.get(each));
  return exact ?? withoutDomain;
}

/** Whether credentials prove the password of this account. An unknown name takes the same steps as a wrong password. */
export function provesPassword(
  answer: DigestAnswer,
  method: string,
  account: Account | undefined,
): account is Account {
  const { algorithm, realm, response, username } = answer;
  const isExact = username.toLowerCase() === account?.name.toLowerCase();
  const hash = HASHES[algorithm === 'MD5' ? 'MD5' : 'SHA-256'];
  const password = account?.password ?? '';
  const computed = hash(`${username}:${realm}:${password}`);
  const secret = password === '' ? storedSecret(account, algorithm, isExact) : computed;
  const isRight = areEqualSecrets(response, expectedResponse(answer, method, secret || computed, hash));
  return isRight && secret !== '';
}

function storedSecret(account: Account | undefined, algorithm: string, isExact: boolean): string {
  if (!account) return '';
  if (algorithm !== 'MD5') return account.sha256;
  return isExact ? account.ha1 : account.ha1b;
}
