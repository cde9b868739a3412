/** The user parts of all SIP, SIPS and tel URIs in a text in lower case, without their parameters. */
export function usersIn(text: string): string[] {
  return Array.from(text.matchAll(/(?:sips?|tel):([^@;>:]*)/g), ([, user = '']) => user);
}

/** The parameters in a user part, from the first semicolon on, which some senders escape (RFC 3261 §19.1.6). */
export function userParams(user: string): string {
  return /(?:;|%3b).*/i.exec(user)?.[0] ?? '';
}

/** The number in a user part, and then each of its parameters. */
export function splitUser(user: string): string[] {
  return user.split(/;|%3b/i);
}

/** Each `phone-context` of a URI in lower case and without escapes. Senders write it before or after the host. */
export function phoneContexts(uri: string): string[] {
  return Array.from(uri.matchAll(/;phone-context=([^;@?:]*)/g), ([, context = '']) => context);
}

/** Removes the user from an address in angle brackets, and each URI or header parameter that `keeps` rejects. */
export function withoutUser(address: string, keeps: (parameter: string) => boolean): string {
  return address
    .replace(/(<sips?:)[^@<>]*@/, '$1')
    .replace(/;(?:"[^"]*"|[^;>"])*/g, (parameter) => (keeps(parameter.slice(1)) ? parameter : ''));
}
