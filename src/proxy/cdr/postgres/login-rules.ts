import type { UriOptions } from './uri-options.ts';

const METHODS = ['none', 'password', 'md5', 'scram-sha-256', 'gss', 'sspi', 'oauth'];
/** The authentication methods that pods support, by the message with which a server asks for them. */
const REQUESTS = new Map([
  ['authenticationCleartextPassword', 'password'],
  ['authenticationMD5Password', 'md5'],
  ['authenticationSASL', 'scram-sha-256'],
]);

/** How a server may log a pod in. */
export interface LoginRules {
  readonly methods: readonly string[];
  readonly channelBinding: 'disable' | 'prefer' | 'require';
}

/** A message of the server, as the library has parsed it. */
export interface ServerMessage {
  readonly name: string;
  readonly mechanisms?: readonly string[];
}

/** The rules of `require_auth` and `channel_binding`. Throws FileError if no server could meet them. */
export function loginRulesOf(uri: UriOptions): LoginRules {
  const channelBinding = uri.oneOf('channel_binding', 'disable', 'prefer', 'require') ?? 'disable';
  const listed = uri.get('require_auth')?.split(',') ?? [];
  const isNegated = listed.every((each) => each.startsWith('!'));
  const named = listed.map((each) => each.slice(isNegated ? 1 : 0));
  if (!named.every((each) => METHODS.includes(each)))
    throw uri.error(`require_auth must list some of ${METHODS.join(', ')}, either all with ! or none`);
  const possible = channelBinding === 'require' ? ['scram-sha-256'] : ['none', ...REQUESTS.values()];
  const methods = possible.filter((each) => named.includes(each) !== isNegated);
  if (methods.length === 0) throw uri.error(`require_auth must allow one of ${possible.join(', ')}`);
  return { methods, channelBinding };
}

/** Follows one login, and says when the server breaks the rules. */
export class LoginWatch {
  readonly #rules: LoginRules;
  #method = 'none';
  #hasProof = false;

  constructor(rules: LoginRules) {
    this.#rules = rules;
  }

  /**
   * Why a message of the server breaks the login rules, or undefined if it does not. Such a message must not be
   * answered.
   */
  objectionTo({ mechanisms = [], name }: ServerMessage): string | undefined {
    const requested = REQUESTS.get(name);
    this.#method = requested ?? this.#method;
    // Only the arrival of the server's SCRAM proof is noted here. The library verifies it.
    if (name === 'authenticationSASLFinal') this.#hasProof = true;
    if (name === 'readyForQuery' && this.#method === 'scram-sha-256' && !this.#hasProof)
      return 'the server has not proved that it knows the password';
    return requested !== undefined || name === 'readyForQuery'
      ? this.#objection(name, mechanisms)
      : undefined;
  }

  #objection(name: string, mechanisms: readonly string[]): string | undefined {
    const { channelBinding, methods } = this.#rules;
    const option = channelBinding === 'require' ? 'channel_binding=require' : 'require_auth';
    if (!methods.includes(this.#method))
      return `the server uses the authentication method "${this.#method}", which ${option} forbids`;
    const isUnbound = name === 'authenticationSASL' && !mechanisms.includes('SCRAM-SHA-256-PLUS');
    return isUnbound && channelBinding === 'require'
      ? `the server does not offer what ${option} needs`
      : undefined;
  }
}
