// Takes secrets and telephone numbers out of all that goes into a report.

import { isPlainObject, jsonIn } from '../../common/plain-object.ts';
import type { JsonSchema } from '../../schema/base/json-schema.ts';
import { maskCredentials } from '../../sip/index.ts';

const REMOVED = '[removed]';

/** The fields that hold secrets, or may: `value` is that of an environment variable or a header, and `headers` has the patterns of a route. */
const SECRET_FIELDS = /^(?:secret|password|(?:admin)?token|value|headers|setParameters)$/i;

/** The fields with a copy of a whole object, which nobody needs. */
const COPIES = ['managedFields', 'kubectl.kubernetes.io/last-applied-configuration'];

/** The fields of a status that have a spec as JSON. */
const SPECS_AS_TEXT = ['json', 'lastGoodFields'];

/** A removed value of this length is also removed wherever a message quotes it. */
const MIN_QUOTED_LENGTH = 6;

/** The login, path and query of a URL may each be a secret. */
const URL_PARTS = /\b([a-z]{2,12}:\/\/)(?:[^\s/"]*@)?([^\s/?#"']*)([^\s"']*)/gi;

/** The uid of a pod is the token of its HTTP API. Member ids have only its first eight digits. */
const UID = /\b([\da-f]{8})(?:-[\da-f]{4}){3}-[\da-f]{12}\b/g;

/** Times, IPv4 addresses, versions and the short uids, which have digits but are no telephone numbers. */
const NO_NUMBER = [
  String.raw`\d{4}-\d\d-\d\dT[\d:.]+`,
  String.raw`(?<![\d.+])(?:\d{1,3}\.){3}\d{1,3}(?:[:/]\d{1,5})?(?!\.?\d)`,
  String.raw`(?<![\d.+])\d{1,2}\.\d{1,2}\.\d{1,2}(?!\.?\d)`,
  String.raw`(?:-\d{1,3}\.|\b)(?=\d{0,7}[a-f])[\da-f]{8}\b`,
].join('|');

/** The user of a SIP or tel URI, digits after a plus, and six or more digits in any usual spelling. */
const NUMBER = [
  String.raw`(?<=\bsips?:)[^\s@<>"]+(?=@)`,
  String.raw`(?<=\btel:)[^\s;<>"]+`,
  String.raw`\+\d(?:[ ()./-]{0,2}\d){2,}`,
  String.raw`\d(?:[ ()./-]{0,2}\d){5,}`,
].join('|');

const NUMBERS = new RegExp(`(${NO_NUMBER})|${NUMBER}`, 'g');

/** YAML reads a telephone number without quotes as a number. Settings are smaller than this. */
const MIN_NUMBER = 100_000;

/** The redaction of one report. The same telephone number gets the same placeholder in all its files. */
export class Redaction {
  readonly #keepsNumbers: boolean;
  readonly #secrets = new Set<string>();
  readonly #numbers = new Map<string, string>();

  constructor(keepsNumbers: boolean) {
    this.#keepsNumbers = keepsNumbers;
  }

  /** Settings as a user wrote them. What their schema does not expect is removed too, since it may be a misplaced secret. */
  settings(given: unknown, schema: JsonSchema): unknown {
    const { items = {}, properties, type } = schema;
    if (Array.isArray(given)) return given.map((each) => this.settings(each, items));
    if (isPlainObject(given)) {
      const entries = Object.entries(given).map(([key, each]) => {
        const field = properties === undefined ? {} : properties[key];
        return [key, field === undefined ? this.#remove(each) : this.settings(each, field)];
      });
      return Object.fromEntries(entries);
    }
    if (given !== null && (type === 'object' || type === 'array')) return this.#remove(given);
    return typeof given === 'number' && given >= MIN_NUMBER ? String(given) : given;
  }

  /** Any value. Values with secrets must come before the texts that may quote them. */
  value(given: unknown): unknown {
    if (typeof given === 'string') return this.text(given);
    if (Array.isArray(given)) return given.map((each) => this.value(each));
    if (!isPlainObject(given)) return given;
    const entries = Object.entries(given).filter(([key]) => !COPIES.includes(key));
    return Object.fromEntries(entries.map(([key, each]) => [this.text(key), this.#field(key, each, given)]));
  }

  /** The lines of a log. CDRs are left out with the numbers, since they also have names. */
  log(text: string): string {
    const lines = text.split('\n').flatMap((line) => {
      const entry = jsonIn(line);
      if (!isPlainObject(entry)) return this.#keepsNumbers || !line.includes('"cdr":') ? this.text(line) : [];
      return this.#keepsNumbers || !('cdr' in entry) ? JSON.stringify(this.value(entry)) : [];
    });
    return lines.join('\n');
  }

  text(given: string): string {
    let text = given;
    for (const secret of this.#secrets) text = text.replaceAll(secret, REMOVED);
    text = maskCredentials(text)
      .replaceAll(
        URL_PARTS,
        (_, scheme: string, host: string, rest: string) =>
          scheme + host + (rest.length > 1 ? `/${REMOVED}` : rest),
      )
      .replaceAll(UID, '$1');
    if (this.#keepsNumbers) return text;
    return text.replaceAll(NUMBERS, (found, kept: string | undefined) => kept ?? this.#placeholder(found));
  }

  #field(key: string, given: unknown, parent: object): unknown {
    if (SECRET_FIELDS.test(key) && !isVolume(given) && !isTaint(parent)) return this.#remove(given);
    const isSpec = SPECS_AS_TEXT.includes(key) && typeof given === 'string';
    return this.value(isSpec ? this.settings(jsonIn(given), {}) : given);
  }

  #remove(given: unknown): string {
    if (typeof given === 'object') for (const each of Object.values(given ?? {})) this.#remove(each);
    const text = typeof given === 'string' || typeof given === 'number' ? String(given) : '';
    if (text.length >= MIN_QUOTED_LENGTH && text !== REMOVED) this.#secrets.add(text);
    return REMOVED;
  }

  #placeholder(number: string): string {
    const placeholder = this.#numbers.get(number) ?? `[number ${this.#numbers.size + 1}]`;
    this.#numbers.set(number, placeholder);
    return placeholder;
  }
}

/** The `value` of a taint or toleration is a label. */
function isTaint(given: object): boolean {
  return 'key' in given && !('name' in given);
}

/** The field `secret` of a pod's volume only names a Secret. */
function isVolume(given: unknown): boolean {
  return isPlainObject(given) && 'secretName' in given;
}
