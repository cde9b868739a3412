import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectSecurely, type TLSSocket } from 'node:tls';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { ControlReport } from '../../../src/schema/reports/control.ts';
import { parseKeyFile } from '../../../src/schema/config/proxy-config-keys.ts';
import { ControlKeys } from '../../../src/mesh/node/control-signature.ts';
import { KeyRing } from '../../../src/mesh/node/key-ring.ts';
import { clientSettings, serverSettings } from '../../../src/mesh/node/tls-settings.ts';
import { ControlClient } from '../../../src/operator/links/control-client.ts';
import { ControlServer } from '../../../src/proxy/admin/control/control-server.ts';
import { newLogger } from '../../../src/runtime/logger.ts';
import { OPERATOR_KEY_FILE, OPERATOR_SIGNING } from '../../operator-key.ts';
import { freePort } from '../mesh/mesh-cluster.ts';

const ADDRESS = '127.0.0.1';
/** Far above the handshake timeout of 2 s, and far below the 120 s of Node. */
const WITHIN_MS = 20_000;
/** More than the server keeps. */
const MANY = 80;

const ring = new KeyRing([{ id: 'k', secret: Buffer.from('the secret of this mesh') }]);
const report = { version: 'v1' } as ControlReport;

describe('the server of the control API', () => {
  let server: ControlServer;
  let port: number;
  let strangers: string[];
  let used: Set<TLSSocket>;
  const sockets: Socket[] = [];
  const clients: ControlClient[] = [];

  beforeEach(async () => {
    const parsed = parseKeyFile(OPERATOR_KEY_FILE, 'control');
    const keys = new ControlKeys(parsed.ok ? parsed.value : []);
    strangers = [];
    used = new Set();
    const actions = {
      put: () => report,
      report: () => Promise.resolve(report),
      isOperator: (connection: TLSSocket, authorization: string) => {
        used.add(connection);
        return keys.accept(authorization, connection, 'edge-0');
      },
      displaced: () => undefined,
      stranger: (reason: string) => strangers.push(reason),
    };
    server = new ControlServer(serverSettings(ring), actions, newLogger('error', {}));
    port = await freePort(ADDRESS);
    await server.start({ address: ADDRESS, port });
  });

  afterEach(async () => {
    for (const client of clients.splice(0)) client.close();
    for (const socket of sockets.splice(0)) socket.destroy();
    await server.stop();
  });

  /** An operator that signs its connections for a pod. */
  function operatorOf(pod: string): ControlClient {
    const client = new ControlClient(pod, { address: ADDRESS, port }, { ring, signing: OPERATOR_SIGNING });
    clients.push(client);
    return client;
  }

  test(
    'closes a silent connection within seconds',
    async () => {
      const silent = connect(port, ADDRESS);
      silent.on('error', () => undefined);
      await once(silent, 'close');
      expect(strangers).toEqual([expect.stringMatching(/handshake timeout/i)]);
    },
    WITHIN_MS,
  );

  test('answers only requests that are signed for this pod', async () => {
    expect(await operatorOf('edge-0').report('', 0)).toEqual(report);
    const refusal = { status: 401, problem: { code: 'CONTROL_SIGNATURE' } };
    await expect(operatorOf('edge-1').report('', 0)).rejects.toMatchObject(refusal);
    expect(strangers).toHaveLength(1);
  });

  test('gets one poll after the other on the same connection', async () => {
    const operator = operatorOf('edge-0');
    for (let count = 0; count < 3; count++) await operator.report('', 0);
    expect(used.size).toBe(1);
  });

  test('answers the operator while others with a key of the mesh open more connections than it keeps', async () => {
    const operator = operatorOf('edge-0');
    await operator.report('', 0);
    for (let count = 0; count < MANY; count++) {
      const other = connectSecurely({ ...clientSettings(ring), host: ADDRESS, port });
      other.on('error', () => undefined);
      sockets.push(other);
      await once(other, 'secureConnect');
    }
    expect(await operator.report('', 0)).toEqual(report);
    expect(await operatorOf('edge-0').report('', 0)).toEqual(report);
  });
});
