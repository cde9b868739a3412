import { createSocket } from 'node:dgram';
import { writeFileSync } from 'node:fs';
import { connect as connectTcp, type Socket } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { encodeIntroduction } from '../../../src/mesh/node/introduction.ts';
import { KeyRing } from '../../../src/mesh/node/key-ring.ts';
import { ProbeSeal } from '../../../src/mesh/node/probe-seal.ts';
import { clientSettings } from '../../../src/mesh/node/tls-settings.ts';
import { TEST_KEY, TestCluster, until, type TestPod } from './mesh-cluster.ts';

const SHARD = 'edge-00';
const FAKE = { cluster: 'edge', pod: 'edge-1', bootId: 'fake' };

describe('MeshNode with hostile or faulty peers', () => {
  let cluster: TestCluster;
  let pod: TestPod;
  const sockets: { destroy(): unknown }[] = [];
  const keys = new KeyRing([{ id: TEST_KEY.id, secret: Buffer.from(TEST_KEY.secret) }]);

  beforeEach(async () => {
    cluster = await TestCluster.create(['edge-0', 'edge-1', 'edge-2'], [SHARD]);
    pod = await cluster.start(cluster.config('edge-0'));
  });

  afterEach(async () => {
    for (const socket of sockets.splice(0)) socket.destroy();
    await cluster.end();
  });

  const connectAsPeer = async (): Promise<TLSSocket> => {
    const { address, port } = cluster.place('edge-0');
    const socket = connect({ ...clientSettings(keys), host: address, port });
    sockets.push(socket);
    socket.on('error', () => undefined);
    await new Promise((resolve) => socket.once('secureConnect', resolve));
    socket.write(encodeIntroduction(FAKE, 'edge-0'));
    await until('the introduction of the pod', () => socket.bytesRead > 0);
    return socket;
  };

  const datagram = (bytes: Uint8Array): void => {
    const { address, port } = cluster.place('edge-0');
    const socket = createSocket('udp4');
    socket.send(bytes, port, address, () => socket.close());
  };

  it('counts a malformed frame and closes the stream', async () => {
    for (let round = 1; round <= 3; round++) {
      const socket = await connectAsPeer();
      let closed = false;
      socket.on('close', () => (closed = true));
      socket.resume();
      socket.write(Buffer.alloc(200, 0xff));
      await until('the end of the stream', () => closed);
      expect(await pod.drops('frame_broken')).toBe(round);
    }
  });

  it('accepts a peer among more silent connections than it keeps, and closes all of them', async () => {
    const { address, port } = cluster.place('edge-0');
    const silent: Socket[] = Array.from({ length: 100 }, () =>
      connectTcp({ host: address, port })
        .on('error', () => undefined)
        .resume(),
    );
    sockets.push(...silent);
    await until('a displaced connection', async () => (await pod.drops('mesh_handshake')) > 0);
    expect((await connectAsPeer()).destroyed).toBe(false);
    await until('the end of the silent connections', () => silent.every(({ destroyed }) => destroyed));
  });

  it('counts an authenticated datagram that contains no probe', async () => {
    datagram(new ProbeSeal(FAKE, keys, Date.now()).seal('edge-0', Buffer.from('nonsense')));
    await until('the drop to be counted', async () => (await pod.drops('probe_broken')) === 1);
    expect(pod.node.report().members.some(({ alive }) => alive)).toBe(false);
  });

  it('counts random, forged and replayed datagrams', async () => {
    datagram(Buffer.from('noise'));
    await until('the random datagram', async () => (await pod.drops('probe_malformed')) === 1);
    const wrong = new KeyRing([{ id: TEST_KEY.id, secret: Buffer.from('guessed') }]);
    datagram(new ProbeSeal(FAKE, wrong, Date.now()).seal('edge-0', Buffer.from('x')));
    await until('the forged datagram', async () => (await pod.drops('probe_mac')) === 1);
    const recorded = new ProbeSeal(FAKE, keys, Date.now()).seal('edge-0', Buffer.from('x'));
    datagram(recorded);
    await until('the recorded datagram', async () => (await pod.drops('probe_broken')) === 1);
    datagram(recorded);
    await until('its replay', async () => (await pod.drops('probe_replay')) === 1);
    expect(await pod.drops('probe_broken')).toBe(1);
  });

  it('rejects a pod with a wrong key, and accepts one that has a second key in common', async () => {
    const { mesh } = cluster.config('edge-1');
    const wrong = {
      ...mesh,
      bind: cluster.place('edge-1'),
      keys: [{ id: TEST_KEY.id, secret: 'a wrong one' }],
    };
    const stranger = await cluster.start(cluster.config('edge-1', { mesh: wrong }));
    await until('a rejected stream', async () => (await pod.drops('mesh_handshake')) > 0);
    await until('a rejected probe', async () => (await pod.drops('probe_mac')) > 0);
    expect(pod.node.report().members.some(({ alive, linked }) => alive || linked)).toBe(false);
    await cluster.stop(stranger);
    const right = { ...mesh, bind: cluster.place('edge-1'), keys: [{ id: 'k2', secret: 'next' }, TEST_KEY] };
    await cluster.start(cluster.config('edge-1', { mesh: { ...right, keys: right.keys.toReversed() } }));
    await until('the accepted pod', () =>
      pod.node.report().members.some(({ alive, linked }) => alive && linked),
    );
  });

  it('starts as a new voter if its voter file is damaged, and logs it', async () => {
    await cluster.stop(pod);
    writeFileSync(`${cluster.config('edge-0').dataDir}/voter`, 'damaged');
    const again = await cluster.start(cluster.config('edge-0'));
    expect(again.seen('note').map(({ code }) => code)).toContain('voter-file-damaged');
    expect(again.log.join('')).toContain('voter file is damaged');
  });
});
