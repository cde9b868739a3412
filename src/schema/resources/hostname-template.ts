import { isHost } from '../base/address.ts';
import type { Schema } from '../base/schema.ts';
import { text } from '../base/schema-value.ts';

const PLACEHOLDERS = ['pod', 'index', 'node', 'ip', 'site'] as const;
const PLACEHOLDER = new RegExp(`\\{(${PLACEHOLDERS.join('|')})\\}`, 'g');
/** RFC 1035 §2.3.4. */
const MAX_LABEL_LENGTH = 63;

type Placeholder = (typeof PLACEHOLDERS)[number];

/** A host name with placeholders, which gives each pod a name of its own. */
export const hostnameTemplate: Schema<string> = text({
  expected:
    'a host name in lower case with {pod}, {index}, {node} or {ip}, and optionally {site}, such as {pod}.sip.example.com',
  parse: (given) => {
    const isOwn = placeholdersIn(given).some((each) => each !== 'site');
    return isOwn && isDnsName(given.replaceAll(PLACEHOLDER, 'x')) ? given : undefined;
  },
  json: { maxLength: 253 },
});

/** The names between braces in a template. */
export function placeholdersIn(template: string): Placeholder[] {
  return PLACEHOLDERS.filter((each) => template.includes(`{${each}}`));
}

/** A template with values in place of its placeholders. */
export function filledIn(template: string, values: Readonly<Record<Placeholder, string>>): string {
  return template.replaceAll(PLACEHOLDER, (_, name: Placeholder) => values[name]);
}

/** Whether this is a valid DNS name in lower case. */
export function isDnsName(name: string): boolean {
  const isSpelt = /^[a-z0-9.-]+$/.test(name) && isHost(name);
  return isSpelt && name.split('.').every(({ length }) => length <= MAX_LABEL_LENGTH);
}
