import { connect as connectTcp, createServer } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';
import { afterEach, describe, expect, it } from '@jest/globals';
import { AddressLookup } from '../../../src/runtime/address-lookup.ts';
import { encodeIntroduction } from '../../../src/mesh/node/introduction.ts';
import { KeyRing, type MeshKeyBytes } from '../../../src/mesh/node/key-ring.ts';
import { Links, type MeshAddress } from '../../../src/mesh/node/links.ts';
import { FULL_RECORD_BYTES } from '../../../src/mesh/node/tls-records.ts';
import { clientSettings } from '../../../src/mesh/node/tls-settings.ts';
import { OWN_NETWORK } from '../../own-network.ts';
import { freePort, until } from './mesh-cluster.ts';

const KEY: MeshKeyBytes = { id: 'k1', secret: Buffer.from('the secret of this mesh') };
const OTHER: MeshKeyBytes = { id: 'k2', secret: Buffer.from('another secret') };

interface SideOptions {
  pod: string;
  peers: Record<string, MeshAddress>;
  bind?: MeshAddress;
  keys?: MeshKeyBytes[];
  cluster?: string;
}

/** The links of one pod, with a record of their events. */
class Side {
  readonly events: string[] = [];
  readonly text = new Map<string, string>();
  readonly address: string;
  readonly peers: Map<string, MeshAddress>;
  readonly links: Links;

  constructor(options: SideOptions, bind: MeshAddress) {
    this.address = bind.address;
    this.peers = new Map(Object.entries(options.peers));
    const nowMs = (): number => performance.now();
    this.links = new Links(
      {
        self: { cluster: options.cluster ?? 'edge', pod: options.pod, bootId: `boot-${options.pod}` },
        keys: new KeyRing(options.keys ?? [KEY]),
        bind,
        peers: this.peers,
        lookup: new AddressLookup(bind.address),
        nowMs,
        random: Math.random,
      },
      {
        opened: ({ pod, bootId }) => this.events.push(`opened ${pod} ${bootId}`),
        received: (pod, bytes) =>
          this.text.set(pod, (this.text.get(pod) ?? '') + Buffer.from(bytes).toString('latin1')),
        closed: (pod, how) => this.events.push(`closed ${pod} ${how}`),
        refused: (pod) => this.events.push(`refused ${pod}`),
        rejected: (from, how) => this.events.push(`rejected ${from} ${how}`),
      },
    );
  }

  /** Whether the latest stream is still open. */
  get isOpen(): boolean {
    return this.events.findLast((event) => /^(opened|closed)/.test(event))?.startsWith('opened') === true;
  }

  has(event: string): boolean {
    return this.events.includes(event);
  }

  /** The number of streams that were opened and not closed since. */
  get streams(): number {
    const beginning = (word: string): number => this.events.filter((each) => each.startsWith(word)).length;
    return beginning('opened') - beginning('closed');
  }
}

describe('Links', () => {
  const sides: Side[] = [];
  const sockets: { destroy(): unknown }[] = [];

  afterEach(() => {
    for (const socket of sockets.splice(0)) socket.destroy();
    for (const { links } of sides.splice(0)) links.stop();
  });

  let hosts = 0;

  /** Each place has an address of its own, because a port stays free until its pod starts and may be drawn twice. */
  const place = async (address = `${OWN_NETWORK}.1.${String(++hosts)}`): Promise<MeshAddress> => ({
    address,
    port: await freePort(address),
  });

  const start = async (options: SideOptions): Promise<Side> => {
    const side = new Side(options, options.bind ?? (await place()));
    sides.push(side);
    await side.links.start();
    return side;
  };

  const pair = async (a: Partial<SideOptions> = {}, b: Partial<SideOptions> = {}): Promise<[Side, Side]> => {
    const [at, to] = [await place(), await place()];
    return [
      await start({ pod: 'a', bind: at, peers: { b: to }, ...a }),
      await start({ pod: 'b', bind: to, peers: { a: at }, ...b }),
    ];
  };

  /**
   * Two pods with a stream that stays. If both dial, the first stream may be replaced and lose its bytes, so `b`
   * learns the address of `a` only when the stream is open.
   */
  const connectedPair = async (): Promise<[Side, Side]> => {
    const at = await place();
    const [a, b] = await pair({ bind: at }, { peers: { a: await place() } });
    await until('an open stream', () => a.has('opened b boot-b') && b.has('opened a boot-a'));
    b.peers.set('a', at);
    return [a, b];
  };

  const client = (to: MeshAddress): Promise<TLSSocket> =>
    new Promise((resolve, reject) => {
      const socket = connect(
        { ...clientSettings(new KeyRing([KEY])), host: to.address, port: to.port },
        () => {
          resolve(socket);
        },
      );
      socket.on('error', reject);
      sockets.push(socket);
    });

  it('connects two pods with one stream that carries bytes both ways', async () => {
    const [a, b] = await connectedPair();
    a.links.write('b', Buffer.from('one '));
    a.links.write('b', Buffer.from('two'));
    b.links.write('a', Buffer.from('back'));
    expect(a.links.waitingBytes).toBe(7);
    a.links.flush();
    b.links.flush();
    await until('the bytes to arrive', () => b.text.get('a') === 'one two' && a.text.get('b') === 'back');
    await new Promise((resolve) => setTimeout(resolve, 400));
    expect([a.streams, b.streams]).toEqual([1, 1]);
  });

  it('delivers a full TLS record that a pod sent just before it closed the stream', async () => {
    const [a, b] = await connectedPair();
    a.links.write('b', Buffer.alloc(FULL_RECORD_BYTES));
    a.links.flush();
    a.links.stop();
    await until('the end of the stream', () => !b.isOpen);
    expect(b.text.get('a')).toHaveLength(FULL_RECORD_BYTES);
  });

  it('lets the pod with the higher name dial if the other one cannot', async () => {
    const at = await place();
    const a = await start({ pod: 'a', bind: at, peers: { b: await place() } });
    const b = await start({ pod: 'b', peers: { a: at } });
    expect(await until('an open stream', () => a.has('opened b boot-b') && b.has('opened a boot-a'))).toBe(
      true,
    );
  });

  it('keeps one stream when both pods dial at the same time', async () => {
    const [a, b] = await pair();
    for (let round = 1; round <= 10; round++) {
      await until('an open stream', () => a.isOpen && b.isOpen);
      a.links.close('b');
      b.links.close('a');
    }
    // Bytes written before both ends have agreed on one stream may be lost.
    const isCarried = (): boolean => {
      a.links.write('b', Buffer.from('alive '));
      a.links.flush();
      return b.text.has('a') && a.isOpen;
    };
    expect(await until('the bytes to arrive', isCarried)).toBe(true);
    expect(a.streams).toBe(1);
  });

  it('reports a stopped peer first as closed, then as refused', async () => {
    for (const gone of [0, 1]) {
      const both = await connectedPair();
      const [dead, alive] = gone === 0 ? both : ([both[1], both[0]] as const);
      const name = gone === 0 ? 'a' : 'b';
      // Connections were also refused before the stream was open.
      alive.events.length = 0;
      dead.links.stop();
      await until('a refused connection', () => alive.has(`refused ${name}`));
      expect(alive.events.slice(0, 2)).toEqual([`closed ${name} remote`, `refused ${name}`]);
      expect(dead.events).not.toContain(`closed ${gone === 0 ? 'b' : 'a'} remote`);
    }
  });

  it('keeps dialling until a peer starts', async () => {
    const to = await place();
    const a = await start({ pod: 'a', peers: { b: to } });
    await until('a refused connection', () => a.has('refused b'));
    await start({ pod: 'b', bind: to, peers: { a: await place() } });
    expect(await until('an open stream', () => a.has('opened b boot-b'))).toBe(true);
  });

  it('reports a wrong key at both ends', async () => {
    const [a, b] = await pair({}, { keys: [{ ...KEY, secret: OTHER.secret }] });
    await until(
      'a rejected connection',
      () => a.has('rejected b handshake') && b.has(`rejected ${a.address} handshake`),
    );
    expect([...a.events, ...b.events].filter((event) => event.startsWith('opened'))).toEqual([]);
    expect(a.links.keyFailures.peers).toEqual(['b']);
  });

  it('refuses a key that it does not know, and takes each one that it knows', async () => {
    const [a, b] = await pair({ keys: [OTHER] });
    await until(
      'a rejected connection',
      () => a.has('rejected b handshake') && b.has(`rejected ${a.address} handshake`),
    );
    expect(a.links.keyFailures.peers).toEqual(['b']);
    const [c, d] = await pair({ keys: [OTHER, KEY] }, { keys: [KEY, OTHER] });
    expect(await until('an open stream', () => c.has('opened b boot-b') && d.has('opened a boot-a'))).toBe(
      true,
    );
  });

  it('rejects pods of another cluster and connections for another pod', async () => {
    const [a, b] = await pair({ cluster: 'core' });
    await until('rejection of another cluster', () => b.has('rejected  stranger'));
    const at = await place();
    const d = await start({ pod: 'd', bind: at, peers: {} });
    const e = await start({ pod: 'e', peers: { f: at } });
    await until('rejection of a connection for another pod', () => d.has('rejected  stranger'));
    const all = [a, b, d, e].flatMap(({ events }) => events);
    expect(all.filter((event) => event.startsWith('opened'))).toEqual([]);
  });

  it('accepts the stream of a pod that is not a peer, and writes to it', async () => {
    const at = await place();
    const d = await start({ pod: 'd', bind: at, peers: {} });
    const e = await start({ pod: 'e', peers: { d: at } });
    await until('an open stream', () => d.has('opened e boot-e') && e.has('opened d boot-d'));
    d.links.write('e', Buffer.from('hello'));
    d.links.flush();
    expect(await until('the bytes', () => e.text.get('d') === 'hello')).toBe(true);
  });

  it('rejects connections without TLS, without an introduction, and silent ones', async () => {
    const at = await place();
    const a = await start({ pod: 'a', bind: at, peers: { b: await place() } });
    const plain = connectTcp(at.port, at.address, () => plain.write('GET / HTTP/1.1\r\n\r\n'));
    plain.on('error', () => undefined);
    sockets.push(plain);
    await until('rejection of plain TCP', () => a.has('rejected 127.0.0.1 handshake'));
    const rude = await client(at);
    rude.write('GET / HTTP/1.1\r\n\r\n');
    await until('rejection without an introduction', () => a.has('rejected  stranger'));
    await client(at);
    expect(await until('rejection of a silent client', () => a.has('rejected  timeout'))).toBe(true);
  });

  it('finishes a handshake that the peer continues after a stall', async () => {
    const [at, behind] = [await place(), await place()];
    await start({ pod: 'b', bind: behind, peers: {} });
    const stalling = createServer((socket) => {
      sockets.push(socket.on('error', () => undefined));
      setTimeout(() => {
        const onward = connectTcp(behind.port, behind.address).on('error', () => undefined);
        sockets.push(onward);
        socket.pipe(onward).pipe(socket);
      }, 3_000);
    }).listen(at.port, at.address);
    sockets.push({ destroy: () => stalling.close() });
    const a = await start({ pod: 'a', peers: { b: at } });
    await until('an open stream', () => a.has('opened b boot-b'));
    expect(a.events).toEqual(['opened b boot-b']);
  });

  it('closes the stream with a peer that does not read', async () => {
    const at = await place();
    const a = await start({ pod: 'a', bind: at, peers: { b: await place() } });
    const slow = await client(at);
    slow.write(encodeIntroduction({ cluster: 'edge', pod: 'b', bootId: 'slow' }, 'a'));
    await until('an open stream', () => a.has('opened b slow'));
    slow.pause();
    const chunk = Buffer.alloc(64 * 1024);
    await until('the end of the stream', () => {
      for (let count = 0; count < 32; count++) a.links.write('b', chunk);
      a.links.flush();
      return a.has('closed b error');
    });
    expect(a.links.waitingBytes).toBe(0);
  });

  it('replaces the stream of a restarted pod', async () => {
    const at = await place();
    const a = await start({ pod: 'a', bind: at, peers: { b: await place() } });
    for (const bootId of ['first', 'second']) {
      const socket = await client(at);
      socket.on('close', () => undefined);
      socket.write(encodeIntroduction({ cluster: 'edge', pod: 'b', bootId }, 'a'));
      await until(`a stream of ${bootId}`, () => a.has(`opened b ${bootId}`));
    }
    const streams = a.events.filter((event) => !event.startsWith('refused'));
    expect(streams).toEqual(['opened b first', 'closed b error', 'opened b second']);
  });

  it('works over IPv6', async () => {
    const to = await place('::1');
    const b = await start({ pod: 'b', bind: to, peers: {} });
    const a = await start({ pod: 'a', bind: await place('::1'), peers: { b: to } });
    expect(await until('an open stream', () => a.has('opened b boot-b') && b.has('opened a boot-a'))).toBe(
      true,
    );
  });

  it('rejects if its address is in use', async () => {
    const at = await place();
    await start({ pod: 'a', bind: at, peers: {} });
    await expect(start({ pod: 'b', bind: at, peers: {} })).rejects.toThrow('EADDRINUSE');
  });
});
