import { fieldIn } from '../../common/plain-object.ts';
import { isUndecoded, NOT_UTF8 } from '../../common/undecoded.ts';
import { DocumentPosition } from '../base/document-position.ts';
import type { Parsed } from '../base/problem.ts';
import { meshKey } from './proxy-config-schema.ts';
import type { MeshKey } from './proxy-config-schema.ts';
import type { Draft } from '../base/schema.ts';

const KEY_LINE = /^(\S+)\s+(\S+)$/;

/** A section of a config document that has keys, or the name of a file with them. */
export type KeySection = 'mesh' | 'tokens' | 'control';

/** 32 bytes in base64url. */
const PUBLIC_KEY = /^[\w-]{43}$/;

/** The key file of a section, whatever else is wrong with the document. */
export function keyFileOf(document: unknown, name: KeySection): string | undefined {
  const keyFile = fieldIn(fieldIn(document, name), 'keyFile');
  return typeof keyFile === 'string' ? keyFile : undefined;
}

/**
 * Reads a key file: one "id secret" per line; empty lines and lines that start with # are ignored. In the key file of
 * `control`, the second word is a public key.
 */
export function parseKeyFile(text: string, section: KeySection = 'mesh'): Parsed<readonly MeshKey[]> {
  const file = new DocumentPosition(`${section}.keyFile`);
  const keys = new Map<string | undefined, Draft<MeshKey> | undefined>();
  for (const [index, line] of text.split(/\r\n?|\n/).entries()) {
    const content = line.trim();
    if (content === '' || content.startsWith('#')) continue;
    const at = new DocumentPosition(`${file.path} line ${index + 1}`, file.problems);
    const key = readKey(content, section, at);
    if (key?.id !== undefined && keys.has(key.id))
      at.key('id').problem('CONFIG_DUPLICATE', `${key.id} is listed twice`);
    keys.set(key?.id, key);
  }
  if (keys.size === 0) file.problem('CONFIG_REQUIRED', 'has no key: write one per line, "id secret"');
  return file.result([...keys.values()]);
}

/** The text that `parseKeyFile` reads. */
export function keyFileText(keys: readonly MeshKey[]): string {
  return keys.map(({ id, secret }) => `${id} ${secret}\n`).join('');
}

// The message must not quote the line, which may be a secret.
function readKey(line: string, section: KeySection, at: DocumentPosition): Draft<MeshKey> | undefined {
  if (isUndecoded(line)) {
    at.problem('CONFIG_VALUE', NOT_UTF8);
    return undefined;
  }
  const [, id, secret] = KEY_LINE.exec(line) ?? [];
  if (section === 'control' && secret !== undefined && !PUBLIC_KEY.test(secret)) {
    at.problem('CONFIG_VALUE', 'must be an id and an Ed25519 public key in base64url');
    return undefined;
  }
  if (id !== undefined) return meshKey.read({ id, secret }, at);
  at.problem('CONFIG_VALUE', 'must be an id and a secret, separated by a space');
  return undefined;
}
