import { request, type RequestOptions } from 'node:https';
import type { TLSSocket } from 'node:tls';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { ControlProblem, ControlReport } from '../../../src/schema/reports/control.ts';
import { clientSettings } from '../../../src/mesh/node/tls-settings.ts';
import { KeyRing } from '../../../src/mesh/node/key-ring.ts';
import { pause, until } from '../../../workbench/until.ts';
import { Fleet } from '../../sipp/fleet.ts';
import { OPERATOR_SIGNING } from '../../operator-key.ts';
import { controlPort, Steering, withControl } from '../../sipp/steering.ts';

const TIMEOUT_MS = 300_000;
const WITHIN_MS = 60_000;
const MIB = 1024 * 1024;
const SHARDS = ['one', 'two', 'three'];

interface Answer {
  status: number;
  body: ControlReport & ControlProblem;
}

describe('the control API of a pod', () => {
  let fleet: Fleet;
  let steering: Steering;

  beforeAll(async () => {
    fleet = await Fleet.start({
      configure: (config, place) => {
        withControl(config, place);
        config['shards'] = SHARDS;
        config['failover'] = { suspectAfter: '4s' };
      },
    });
    const shards = SHARDS.map((shard) => ({ shard, group: '', placement: [] }));
    steering = new Steering(fleet.pods, shards, '127.0.0.1:5999');
  }, TIMEOUT_MS);

  afterAll(async () => {
    steering.close();
    await fleet.stop();
  });

  /** Sends one request on a new connection, signed for a pod. */
  function send(
    options: RequestOptions,
    body = '',
    { secret = 'a-key-of-this-machine-only-32-bytes', signedFor = 'edge-0' } = {},
  ): Promise<Answer> {
    const ring = new KeyRing([{ id: 'local', secret: Buffer.from(secret) }]);
    const where = { host: fleet.pod(0).place.http.address, port: controlPort, agent: false as const };
    return new Promise((resolve, reject) => {
      const sent = request({ ...clientSettings(ring), ...where, ...options }, (response) => {
        const chunks: Buffer[] = [];
        response.on('data', (chunk: Buffer) => chunks.push(chunk));
        response.once('end', () => {
          const text = Buffer.concat(chunks).toString();
          resolve({ status: response.statusCode ?? 0, body: JSON.parse(text) as Answer['body'] });
        });
      });
      sent.once('error', reject);
      sent.once('socket', (socket) => {
        socket.once('secureConnect', () => {
          const authorization = OPERATOR_SIGNING.authorize(socket as TLSSocket, signedFor);
          if (signedFor !== '') sent.setHeader('Authorization', authorization);
          sent.end(body);
        });
      });
    });
  }

  function state(change: object = {}): string {
    const zero = { term: 0, revision: 0, handOver: [], cordoned: false, cordonReason: '' };
    return JSON.stringify({ ...zero, ...steering.shared, ...change });
  }

  const put: RequestOptions = { method: 'PUT', path: '/v1/state' };

  test('accepts a state, and rejects an older one from any sender', async () => {
    expect(await send(put, state({ term: 7, revision: 3 }))).toMatchObject({
      status: 200,
      body: { term: 7, revision: 3, status: { pod: 'edge-0', ready: true } },
    });
    for (const older of [
      { term: 7, revision: 2 },
      { term: 6, revision: 9 },
    ])
      expect(await send(put, state(older))).toMatchObject({ status: 409, body: { code: 'CONTROL_STALE' } });
    for (const newer of [
      { term: 7, revision: 3 },
      { term: 8, revision: 1 },
    ])
      expect(await send(put, state(newer))).toMatchObject({ status: 200, body: newer });
  });

  test('reports every problem of an invalid state', async () => {
    const answer = await send(
      put,
      state({ cordoned: 'yes', shards: [{ shard: 'one', group: '', placement: 'x' }] }),
    );
    expect(answer).toMatchObject({ status: 400, body: { code: 'CONTROL_BODY' } });
    expect(answer.body.message).toContain('cordoned: ');
    expect(answer.body.message).toContain('shards[0].placement: ');
    expect(await send(put, '{"term":')).toMatchObject({ status: 400, body: { code: 'CONTROL_BODY' } });
  });

  test('rejects long bodies, unknown paths and other methods', async () => {
    for (const excess of [1, MIB])
      expect(await send(put, ' '.repeat(4 * MIB + excess))).toMatchObject({
        status: 413,
        body: { code: 'CONTROL_TOO_LARGE' },
      });
    expect(await send({ path: '/v1/other' })).toMatchObject({ status: 404, body: { code: 'CONTROL_PATH' } });
    expect(await send({ method: 'POST', path: '/v1/state' })).toMatchObject({
      status: 405,
      body: { code: 'CONTROL_METHOD' },
    });
  });

  test('rejects clients without a key, and counts them', async () => {
    await expect(send(put, state(), { secret: 'a-key-of-someone-else-32-bytes-long' })).rejects.toThrow();
    const metrics = await (await fetch(`${fleet.pod(0).url}/metrics`)).text();
    expect(metrics).toMatch(/rehome_drops_total\{reason="control_stranger"\} [1-9]/);
  });

  test.each(['', 'edge-1'])(
    'rejects a client with a key of the mesh and a signature for %j',
    async (signedFor) => {
      for (const [options, body] of [
        [put, ' '.repeat(MIB)],
        [{ path: '/v1/report' }, ''],
      ] as const)
        expect(await send(options, body, { signedFor })).toMatchObject({
          status: 401,
          body: { code: 'CONTROL_SIGNATURE' },
        });
    },
  );

  test('rejects a term that would shut out all operators', async () => {
    const far = state({ term: Number.MAX_SAFE_INTEGER });
    expect(await send(put, far)).toMatchObject({ status: 409, body: { code: 'CONTROL_TERM' } });
  });

  test('sends a report when something changes, or when the time is over', async () => {
    // The report also changes by itself, for example when the pod has settled.
    let first;
    const staysTheSame = async () => {
      ({ body: first } = await send({ path: '/v1/report' }));
      const { body } = await send({ path: `/v1/report?since=${first.version}&wait=0.2` });
      return body.version === first.version;
    };
    await until(staysTheSame, WITHIN_MS, 'a wait that ends without a change');
    // A pod that did not wait would answer with the same version.
    const next = send({ path: `/v1/report?since=${first.version}&wait=30` }).then(({ body }) => body);
    await pause(200);
    await send(put, state({ term: 9, cordoned: true, cordonReason: 'the node is cordoned' }));
    expect((await next).version).not.toBe(first.version);
    // Another change may have ended the wait just before this one.
    const { body: last } = await send({ path: '/v1/report' });
    expect(last.status).toMatchObject({ ready: false, reason: 'cordoned: the node is cordoned' });
    await send(put, state({ term: 9, revision: 1 }));
  });

  test('adds a shard, which then gets an owner', async () => {
    const shards = [...SHARDS, 'four'].map((shard) => ({
      shard,
      group: '',
      placement: ['edge-1', 'edge-2'],
    }));
    steering.shared.shards = shards;
    for (const pod of fleet.pods)
      await steering.client(pod).putState(JSON.parse(state({ term: 10 })) as never);
    const owned = (): Promise<string[][]> => Promise.all(fleet.pods.map((pod) => steering.owned(pod)));
    await until(async () => (await owned()).flat().includes('four'), WITHIN_MS, 'an owner of four');
    expect((await owned()).flat().filter((shard) => shard === 'four')).toHaveLength(1);
  });
});
