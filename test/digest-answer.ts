import { createHash } from 'node:crypto';

export interface Login {
  username: string;
  password: string;
}

/** Answers a challenge as RFC 7616 §3.4 says, without the product's code. `nc` 0 leaves out `qop`, as old clients do. */
export function digestAnswer(
  challenge: string,
  { username, password }: Login,
  { method, uri }: { method: string; uri: string },
  nc = 1,
): string {
  const [realm, nonce, algorithm] = ['realm', 'nonce', 'algorithm'].map(
    (name) => new RegExp(`${name}="?([^",]*)`).exec(challenge)?.[1],
  );
  const hash = (...parts: string[]): string =>
    createHash(algorithm === 'MD5' ? 'md5' : 'sha256')
      .update(parts.join(':'))
      .digest('hex');
  const count = String(nc).padStart(8, '0');
  const response = hash(
    hash(username, realm, password),
    nonce,
    ...(nc ? [count, 'c1', 'auth'] : []),
    hash(method, uri),
  );
  const name = Buffer.from(username).toString('latin1');
  const counted = nc ? `, qop=auth, nc=${count}, cnonce="c1"` : '';
  return `Digest username="${name}", realm="${realm}", nonce="${nonce}", uri="${uri}", response="${response}", algorithm=${algorithm}${counted}`;
}
