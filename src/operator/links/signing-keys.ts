import { createPrivateKey, createPublicKey, generateKeyPairSync } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { unchanged } from '../../kube/patches.ts';
import { parseKeyFile } from '../../schema/config/proxy-config-keys.ts';
import type { MeshKey } from '../../schema/config/proxy-config.ts';
import { failedWith, type KubeApi } from '../../kube/api.ts';
import { SECRETS } from '../../kube/kinds.ts';
import type { Secret } from '../../kube/objects.ts';
import { controlAuthorization, type SigningKey } from '../../mesh/node/control-signature.ts';
import { createdAtMs, newKeyId } from '../../reconcile/config/key-id.ts';
import { keyData } from '../steps/key-secret.ts';
import { OPERATOR_LABELS } from '../../schema/resources/recommended-labels.ts';

/** Name of the Secret in the namespace of the operator, and the entry with one "id key" per line, the newest first. */
const SECRET_NAME = 'rehome-operator';
const ENTRY = 'control';
/**
 * The age at which a signing key is rotated. Pods learn a new key within minutes, and accept the previous one until the
 * next rotation.
 */
const ROTATE_AFTER_MS = 30 * 24 * 3_600_000;

export interface SigningKeysParts {
  readonly api: KubeApi;
  readonly namespace: string;
  /** Milliseconds since 1970. */
  readonly wallMs: () => number;
}

/** The keys by which pods recognise the operator. Pods have only the public ones, so no pod can control another. */
export class SigningKeys {
  readonly #parts: SigningKeysParts;
  #text = '';
  #keys: readonly SigningKey[] = [];

  constructor(parts: SigningKeysParts) {
    this.#parts = parts;
  }

  /** The public keys in the form of a key file, the newest first. */
  get publicKeys(): readonly MeshKey[] {
    return this.#keys.map(({ id, privateKey }) => {
      const { x = '' } = createPublicKey(privateKey).export({ format: 'jwk' });
      return { id, secret: x };
    });
  }

  /** The `Authorization` of requests to a pod on this connection. */
  authorize(connection: TLSSocket, pod: string): string {
    return controlAuthorization(this.#keys, connection, pod);
  }

  /** Reads the keys, and creates or rotates them if that is due. Resolves to whether they have changed; rejects with KubeError. */
  async load(): Promise<boolean> {
    return this.#adopt(await this.#readOrRenew());
  }

  /** Only reads the keys, as an operator does that is not the leader. Rejects with KubeError. */
  async read(): Promise<void> {
    const { api, namespace } = this.#parts;
    this.#adopt(await api.get(SECRETS, { namespace, name: SECRET_NAME }));
  }

  #adopt(secret: Secret): boolean {
    const text = textIn(secret);
    if (text === this.#text) return false;
    this.#text = text;
    this.#keys = linesOf(text).map(({ id, secret: key }) => ({ id, privateKey: privateKeyOf(key) }));
    return true;
  }

  async #readOrRenew(): Promise<Secret> {
    const { api, namespace } = this.#parts;
    const ref = { namespace, name: SECRET_NAME };
    try {
      const secret = await api.get(SECRETS, ref);
      return this.#isOutdated(secret) ? await this.#rotate(secret) : secret;
    } catch (error) {
      if (!failedWith(error, 'NotFound')) throw error;
      const data = { [ENTRY]: keyData([newLine(this.#parts.wallMs())]) };
      const metadata = { ...ref, labels: OPERATOR_LABELS };
      return api.create(SECRETS, { apiVersion: 'v1', kind: 'Secret', metadata, type: 'Opaque', data });
    }
  }

  #isOutdated(secret: Secret): boolean {
    const [newest] = linesOf(textIn(secret));
    return this.#parts.wallMs() - (createdAtMs(newest?.id) ?? -Infinity) > ROTATE_AFTER_MS;
  }

  async #rotate(secret: Secret): Promise<Secret> {
    const { api, namespace, wallMs } = this.#parts;
    const before = linesOf(textIn(secret));
    return api.patch(SECRETS, { namespace, name: SECRET_NAME }, [
      unchanged(secret),
      {
        op: 'add',
        path: '/data',
        value: { [ENTRY]: keyData([newLine(wallMs(), before), ...before.slice(0, 1)]) },
      },
    ]);
  }
}

function textIn({ data }: Secret): string {
  return Buffer.from(data?.[ENTRY] ?? '', 'base64').toString();
}

/** Parses the signing keys. Empty if the text is malformed, so that the keys are then replaced. */
function linesOf(text: string): readonly MeshKey[] {
  const parsed = parseKeyFile(text);
  return parsed.ok && parsed.value.every(({ secret }) => isPrivateKey(secret)) ? parsed.value : [];
}

function newLine(nowMs: number, before: readonly MeshKey[] = []): MeshKey {
  const { privateKey } = generateKeyPairSync('ed25519');
  const key = privateKey.export({ format: 'der', type: 'pkcs8' });
  return { id: newKeyId(nowMs, before[0]?.id), secret: key.toString('base64url') };
}

function privateKeyOf(text: string): SigningKey['privateKey'] {
  return createPrivateKey({ key: Buffer.from(text, 'base64url'), format: 'der', type: 'pkcs8' });
}

function isPrivateKey(text: string): boolean {
  try {
    return privateKeyOf(text).asymmetricKeyType === 'ed25519';
  } catch {
    return false;
  }
}
