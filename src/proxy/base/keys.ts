import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { RANDOM_DIGITS } from '../../common/dialog-id.ts';
import { memoised } from '../../common/memoised.ts';
import { MAC_DIGITS, mintToken, shardHash, verifyToken, type Sign } from '../../dialog/addresses/token.ts';
import { ControlKeys } from '../../mesh/node/control-signature.ts';
import { KeyRing } from '../../mesh/node/key-ring.ts';
import type { Logger } from '../../runtime/logger.ts';
import { readTextFile } from '../../runtime/text-file.ts';
import { WatchedFiles } from '../../runtime/watched-files.ts';
import type { MeshKey, ProxyConfig } from '../../schema/config/proxy-config.ts';
import { parseKeyFile, type KeySection } from '../../schema/config/proxy-config-keys.ts';
import type { KeyReport } from '../../schema/reports/pod-report.ts';
import type { ProxyMetrics } from './metrics.ts';

type KeyConfig = Pick<ProxyConfig, 'mesh' | 'tokens' | 'control'>;

/** The keys of a pod. They follow the key files, if there are any, without an effect on calls or streams. */
export class PodKeys {
  readonly mesh: KeyRing;
  readonly tokens: TokenKeys;
  readonly control: ControlKeys;
  /** Why the newest content of a key file is not in force, by its path. */
  readonly refused = new Map<string, string>();
  #config: KeyConfig;
  readonly #log: Logger;
  readonly #metrics: ProxyMetrics;
  readonly #files: WatchedFiles<string>[] = [];
  /** Called after each change of the keys. Undefined while the key files are not watched. */
  #changed: (() => void) | undefined;

  constructor(config: KeyConfig, log: Logger, metrics: ProxyMetrics) {
    this.mesh = KeyRing.of(config.mesh.keys);
    this.tokens = new TokenKeys(config.tokens.keys ?? config.mesh.keys);
    this.control = new ControlKeys(config.control?.keys ?? []);
    this.#config = config;
    this.#log = log;
    this.#metrics = metrics;
  }

  /** Starts to follow the key files; `changed` is called after each change of the keys. */
  follow(changed: () => void): void {
    const { mesh, tokens, control } = this.#config;
    this.#changed = changed;
    this.#follow('mesh', mesh.keyFile, (keys) => {
      this.mesh.replaceBy(KeyRing.of(keys));
      if (tokens.keys === undefined) this.tokens.replace(keys);
      changed();
    });
    this.#follow('tokens', tokens.keyFile, (keys) => {
      this.tokens.replace(keys);
      changed();
    });
    this.#follow('control', control?.keyFile, (keys) => {
      this.control.replace(keys);
    });
  }

  /** Takes the keys of another config, and follows its key files instead. */
  replace(config: KeyConfig): void {
    const changed = this.#changed;
    this.stop();
    this.#config = config;
    this.mesh.replaceBy(KeyRing.of(config.mesh.keys));
    this.tokens.replace(config.tokens.keys ?? config.mesh.keys);
    this.control.replace(config.control?.keys ?? []);
    if (changed) this.follow(changed);
    changed?.();
  }

  /** What each key is needed for, with these calls. Without `tokens.keys`, the mesh keys also sign the tokens. */
  reports(calls: Iterable<TokenHolder>): KeyReport[] {
    const ofCalls = this.tokens.inUse(calls);
    const reportsOf = (section: KeyReport['section'], ids: string[], used: string[]): KeyReport[] =>
      ids.map((id, index) => ({
        section,
        id,
        use: index === 0 ? 'first' : used.includes(id) ? 'calls' : 'none',
      }));
    if (this.#config.tokens.keys === undefined) return reportsOf('mesh', this.mesh.ids, ofCalls);
    return [...reportsOf('mesh', this.mesh.ids, []), ...reportsOf('tokens', this.tokens.ids, ofCalls)];
  }

  stop(): void {
    this.#changed = undefined;
    this.refused.clear();
    for (const file of this.#files.splice(0)) file.stop();
  }

  #follow(section: KeySection, path: string | undefined, take: (keys: readonly MeshKey[]) => void): void {
    if (path === undefined) return;
    let known = this.#config[section]?.keys ?? [];
    const file = new WatchedFiles(async () => (await readTextFile(path)).text, {
      changed: (text) => {
        const parsed = parseKeyFile(text, section);
        this.refused.delete(path);
        if (!parsed.ok) {
          this.#reject(
            section,
            path,
            parsed.problems.map((each) => `${each.path}: ${each.message}`).join('; '),
          );
        } else if (!isDeepStrictEqual(known, parsed.value)) {
          known = parsed.value;
          take(known);
          this.#metrics.keyReloads.inc({ ring: section, outcome: 'taken' });
          this.#log.info('keys changed', { ring: section, keys: known.map(({ id }) => id) });
        }
      },
      failed: (error) => {
        this.#reject(section, path, String(error));
      },
    });
    this.#files.push(file);
    void file.start();
  }

  #reject(ring: KeySection, path: string, error: string): void {
    this.refused.set(path, error);
    this.#metrics.keyReloads.inc({ ring, outcome: 'refused' });
    this.#log.error('invalid key file; keeping the previous keys', { code: 'KEY_FILE', ring, error });
  }
}

/** The part of a call that has its token. */
interface TokenHolder {
  readonly record: { readonly id: string };
}

/** Creates and verifies the tokens in Contacts: the first key signs, all are accepted. */
export class TokenKeys {
  #signs: ReadonlyMap<string, Sign> = new Map();
  /** The id of the key that signed a call's token, or '' if no current key did. Cached, since calls are counted often. */
  #keyOfCall: (call: TokenHolder) => string = () => '';

  constructor(keys: readonly MeshKey[]) {
    this.replace(keys);
  }

  /** Replaces the keys. Tokens of other keys are refused. */
  replace(keys: readonly MeshKey[]): void {
    this.#signs = new Map(keys.map(({ id, secret }) => [id, signWith(tokenKey(secret))]));
    this.#keyOfCall = memoised(({ record }: TokenHolder) => this.keyOf(record.id) ?? '');
  }

  /** Ids of the keys; the first one signs. */
  get ids(): string[] {
    return [...this.#signs.keys()];
  }

  /** A new token of a shard, without its last letter. Throws RangeError if there is no key. */
  mint(shard: string, randomHex: (digits: number) => string): string {
    const [sign] = this.#signs.values();
    if (sign === undefined) throw new RangeError('tokens need at least one key');
    return mintToken(shardHash(shard), randomHex(RANDOM_DIGITS), sign);
  }

  /** A keyed hash of a text, in hex, that is the same on all pods. It does not reveal the text, and cannot sign a token. */
  digestOf(text: string, keyId?: string): string {
    const [sign] = keyId === undefined ? this.#signs.values() : [this.#signs.get(keyId)];
    return sign?.(`digest ${hash('sha256', text)}`).slice(0, MAC_DIGITS) ?? '';
  }

  /** Id of the key that made a token; undefined if none of the current ones did. */
  keyOf(id: string): string | undefined {
    for (const [key, sign] of this.#signs) if (verifyToken(id, sign)) return key;
    return undefined;
  }

  /** Ids of the keys that made the tokens of these calls, in the order of the ring. */
  inUse(calls: Iterable<TokenHolder>): string[] {
    const unused = new Set(this.ids);
    for (const call of calls) {
      unused.delete(this.#keyOfCall(call));
      // Each new call costs a hash. Except during a rotation there is one key, so the first call is enough.
      if (unused.size === 0) break;
    }
    return this.ids.filter((id) => !unused.has(id));
  }
}

/** Derives the key that signs tokens. The secret may also be a mesh key, and one use must tell nothing about the other. */
function tokenKey(secret: string): string {
  return hash('sha256', `rehome token ${secret}`);
}

/** Signs with a plain hash. HMAC is not needed: only a part of the hash is shown, which rules out length extension. */
function signWith(key: string): Sign {
  return (text) => hash('sha256', key + text);
}
