import { hash } from 'node:crypto';
import type { SipMessage } from '../../src/sip/index.ts';

/** Who may log in at a test server. */
export interface Account {
  user: string;
  password: string;
  realm: string;
}

const sha256 = (text: string): string => hash('sha256', text);

/** A parameter of Digest credentials. */
export function parameter(credentials: string, name: string): string | undefined {
  return new RegExp(`\\b${name}="?([^",]*)`).exec(credentials)?.[1];
}

/** Whether the credentials in a request are correct (RFC 7616 §3.4.1). */
export function isRight(
  { method, requestUri }: SipMessage,
  credentials: string,
  { user, password, realm }: Account,
): boolean {
  const secret = sha256(`${user}:${realm}:${password}`);
  const [nonce = '', nc = '', cnonce = ''] = ['nonce', 'nc', 'cnonce'].map((name) =>
    parameter(credentials, name),
  );
  const middle = `${nonce}:${nc}:${cnonce}:auth`;
  return (
    parameter(credentials, 'response') === sha256(`${secret}:${middle}:${sha256(`${method}:${requestUri}`)}`)
  );
}
