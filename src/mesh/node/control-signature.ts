import { createPublicKey, sign, verify, type KeyObject } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import type { MeshKey } from '../../schema/config/proxy-config.ts';

const SCHEME = 'Rehome';
const LABEL = 'EXPORTER-rehome-control';
const BYTES = 32;

/** An Ed25519 key of the operator. */
export interface SigningKey {
  readonly id: string;
  readonly privateKey: KeyObject;
}

/** The `Authorization` of requests to a pod on this connection: a signature with each key, since the pod may not know the newest one yet. */
export function controlAuthorization(
  keys: readonly SigningKey[],
  connection: TLSSocket,
  pod: string,
): string {
  const text = signedText(connection, pod);
  const signatures = keys.map(
    ({ id, privateKey }) => `${id}:${sign(null, text, privateKey).toString('base64url')}`,
  );
  return [SCHEME, ...signatures].join(' ');
}

/** The public keys of operators that may control a pod. */
export class ControlKeys {
  #keys: ReadonlyMap<string, KeyObject> = new Map();

  constructor(keys: readonly MeshKey[]) {
    this.replace(keys);
  }

  /** Replaces the accepted keys; `secret` is the public key. */
  replace(keys: readonly MeshKey[]): void {
    this.#keys = new Map(keys.map(({ id, secret }) => [id, publicKeyOf(secret)]));
  }

  /** Whether one of the keys signed this connection to the pod. */
  accept(authorization: string, connection: TLSSocket, pod: string): boolean {
    const [scheme, ...signatures] = authorization.split(' ');
    if (scheme !== SCHEME) return false;
    const text = signedText(connection, pod);
    return [...this.#keys].some(([id, key]) => {
      const signature = signatures.find((each) => each.startsWith(`${id}:`))?.slice(id.length + 1);
      return signature !== undefined && verify(null, text, key, Buffer.from(signature, 'base64url'));
    });
  }
}

/**
 * The bytes to sign (RFC 5705). They differ for each connection and pod, so a pod cannot reuse a signature that it
 * gets.
 */
function signedText(connection: TLSSocket, pod: string): Buffer {
  return connection.exportKeyingMaterial(BYTES, LABEL, Buffer.from(pod));
}

function publicKeyOf(text: string): KeyObject {
  return createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x: text }, format: 'jwk' });
}
