import { generateKeyPairSync } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { controlAuthorization } from '../src/mesh/node/control-signature.ts';

const { privateKey, publicKey } = generateKeyPairSync('ed25519');

/** Key file of pods that the operator of a test may control. */
export const OPERATOR_KEY_FILE = `test ${publicKey.export({ format: 'jwk' }).x ?? ''}\n`;

/** Signs the requests of the operator of a test. */
export const OPERATOR_SIGNING = {
  authorize: (connection: TLSSocket, pod: string): string =>
    controlAuthorization([{ id: 'test', privateKey }], connection, pod),
};
