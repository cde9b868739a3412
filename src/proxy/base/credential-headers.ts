// Applications put credentials into headers of their own, under names that no list can foresee. So a credential is also
// recognised by the form of its value.

import { maskForTrace } from '../../dialog/privacy/mask-secrets.ts';
import { masked } from '../../sip/index.ts';

/** Values that are credentials under any name. Each pattern has two groups: what announces the secret, and the secret. */
const CREDENTIAL_VALUES: readonly RegExp[] = [
  // Schemes of HTTP authentication (RFC 6750 §2.1), also escaped in a URI. "Bearer capability" is a cause of Q.850, and no token.
  /((?:\bbearer|[:=][ \t"]{0,8}(?:token|api-?key|negotiate|ntlm|oauth|dpop))(?:[ \t]{1,8}|%20))(?![a-z]{1,15}[ "]|capab|:)([\w.~+/=%|:-]+)/gi,
  // Basic (RFC 7617 §2) is also a plain word, so its value has to look like Base64.
  /(\b(?:Basic|basic|BASIC)(?:[ \t]+|%20))(?![A-Z]?[a-z]+\b)([A-Za-z\d+/]{6,}={0,2})/g,
];
/** A JSON Web Token (RFC 7519), as what precedes it and the token. */
const WEB_TOKEN = /(^|[^\w.-])(eyJ[\w-]+(?:\.[\w-]*){2,4})/g;

/** A header or a field of JSON, as its name, what follows the name, and its value. */
const NAMED_VALUES: readonly RegExp[] = [
  /^([\w.-]+)([ \t]*:)(.*(?:\r?\n[ \t].*)*)/gm,
  /"([\w.-]+)("[ \t]*:[ \t]*")((?:[^"\\]|\\.)+)/g,
  /"([\w.-]+)("[ \t]*:[ \t]*)(\d+)/g,
];
/** Names that announce a credential, in lower case and without separators. A code is one only after certain words. */
const CREDENTIAL_NAME = new RegExp(
  [
    'bearer|oauth|hmac|saml|assertion$|creds?$|login$|licen[cs]e$|mfa|2fa|totp|hotp|cvv|cvc|csrf|xsrf',
    '(?:access|security|verify|verification|activation|authori[sz]ation|confirmation|unlock|entry|join|invite|login|admin|host' +
      '|moderator|participant|conference|conf|meeting|room|voicemail|onetime|recovery|voucher)code',
    '(?:auth|access|service|login|session|sso)ticket',
  ].join('|'),
);

/** The headers of applications. Those of the standards have random values that are no secrets, such as Call-ID. */
const PRIVATE_HEADER = /^(x-[\w.-]+)([ \t]*:)(.*)/gim;
/** Names of identifiers, by which a call is looked up in other systems. */
const IDENTIFIER_NAME = /(?:id|ids|ref|reference|tag|name|trace)$/i;
/** A word, which may be a host or an address. */
const WORD = /[\w+/@.-]+/g;
/** A generated key is a long word of Base64 with digits and letters of both cases. UUIDs and hex numbers have one case. */
const KEY_TRAITS: readonly RegExp[] = [/^[\w+/-]{20,}$/, /\d/, /[g-z]/, /[G-Z]/];

/** Overwrites the values that have the form of a credential. The length stays. */
export function maskCredentialValues(text: string): string {
  return CREDENTIAL_VALUES.reduce(
    (result, pattern) =>
      result.replace(pattern, (_match, before: string, secret: string) => before + masked(secret)),
    text,
  ).replace(WEB_TOKEN, (match, before: string, token: string) =>
    isPassport(token) ? match : before + masked(token),
  );
}

/** Whether a token is the signed identity of a caller (RFC 8225 §4.1), which is no secret, and which carriers ask for. */
function isPassport(token: string): boolean {
  return Buffer.from(token.slice(0, token.indexOf('.')), 'base64url').includes('"passport"');
}

/** Overwrites all that a trace, a saved file or a HEP collector must not show. The length stays, and a second run changes nothing. */
export function maskForExport(text: string): string {
  const named = NAMED_VALUES.reduce(
    (result, pattern) => result.replace(pattern, maskIfNamed),
    maskCredentialValues(maskForTrace(text)),
  );
  return named.replace(PRIVATE_HEADER, maskIfRandom);
}

type Groups = [name: string, between: string, value: string];

function maskIfNamed(match: string, ...[name, , value]: Groups): string {
  const isCredential = CREDENTIAL_NAME.test(name.toLowerCase().replace(/[._-]/g, ''));
  return isCredential ? match.slice(0, match.length - value.length) + masked(value) : match;
}

function maskIfRandom(match: string, ...[name, between, value]: Groups): string {
  if (IDENTIFIER_NAME.test(name)) return match;
  return (
    name +
    between +
    value.replace(WORD, (word) => (KEY_TRAITS.every((trait) => trait.test(word)) ? masked(word) : word))
  );
}
