import { expect, it } from '@jest/globals';
import {
  connectionBytes,
  TLS_HANDSHAKE_BYTES,
  tlsHandshakeBytes,
} from '../../../../src/proxy/transport/connection-bytes.ts';
import {
  ConnectionGroup,
  ConnectionRoom,
  type Slot,
} from '../../../../src/proxy/transport/connection-room.ts';
import { DEFAULT_TCP_LIMITS, type TcpLimits } from '../../../../src/proxy/transport/tcp-limits.ts';
import { MemoryBudget } from '../../../../src/runtime/memory-budget.ts';
import { sharesOf } from '../../../../src/runtime/memory-shares.ts';

const SHARES = sharesOf(512 * 1024 * 1024);
const TARGET = '192.0.2.1';
const PHONE = '203.0.113.1';
const FLOOD = '198.51.100.1';

class Room {
  readonly reported: string[] = [];
  readonly closed: Slot[] = [];
  readonly memory = new MemoryBudget(SHARES);
  readonly room: ConnectionRoom;
  readonly #group = new ConnectionGroup();

  constructor({
    forConnections = Infinity,
    ...limits
  }: Partial<TcpLimits & { forConnections: number }> = {}) {
    this.room = new ConnectionRoom(
      { ...DEFAULT_TCP_LIMITS, handshakeBytes: SHARES.handshakes, ...limits },
      (reason, address) => this.reported.push(`${reason} ${address}`),
      { descriptors: { forConnections }, memory: this.memory, isTarget: (address) => address === TARGET },
    );
  }

  take(address: string, transport: Slot['transport'] = 'TCP', group = this.#group): Slot | undefined {
    const slot = this.room.take(group, address, transport);
    if (slot) slot.close = () => this.closed.push(slot);
    return slot;
  }

  /** Connects phones that register, each at a listener of its own, until one is refused. */
  fill(transport: Slot['transport']): number {
    for (let count = 0; ; count++) {
      const slot = this.take(PHONE, transport, new ConnectionGroup());
      if (!slot) return count;
      this.room.markInUse(slot);
    }
  }

  shakeHands(address: string, bytes: number): Slot | undefined {
    const slot = this.take(address);
    return slot && this.room.beginHandshake(slot, 'TLS', bytes) ? slot : undefined;
  }
}

it.each([
  ['2001:db8:0:1::1', '2001:DB8::1:ffff:0:0:2', false],
  ['2001:db8:0:1::1', '2001:db8:0:2::1', true],
  ['198.51.100.1', '::ffff:198.51.100.1', false],
  ['::ffff:198.51.100.1', '::ffff:198.51.100.2', true],
])('when %s has all connections of a source, %s gets one: %s', (first, second, isAccepted) => {
  const room = new Room({ connectionsPerSource: 1 });
  room.take(first);
  expect(room.take(second) !== undefined).toBe(isAccepted);
  expect(room.reported).toEqual(isAccepted ? [] : [`tcp_source_limit ${second}`]);
});

it.each([
  ['TCP', 20_000],
  ['WS', 14_000],
  ['TLS', 2_700],
  ['WSS', 2_500],
] as const)(
  '512 MiB have room for connections over %s: some %d, at all listeners together',
  (transport, count) => {
    const room = new Room();
    expect(room.fill(transport) / count).toBeCloseTo(1.02, 1);
    expect(room.reported).toEqual([`tcp_memory_limit ${PHONE}`]);
    expect(room.closed).toEqual([]);
    expect(room.take(TARGET, 'TLS')).toBeDefined();
  },
);

it('connections get less memory while calls have much', () => {
  const room = new Room();
  room.memory.open('calls', () => SHARES.calls);
  expect(room.fill('TCP')).toBe(Math.floor((SHARES.pool - SHARES.calls) / connectionBytes('TCP', true)));
});

it.each([
  ['tcp_connection_limit', { connections: 3 }],
  ['tcp_descriptor_limit', { forConnections: 3 }],
  ['tcp_memory_limit', { connectionBytes: 3 * connectionBytes('TCP', false) }],
])('at %s, a flood is refused, and a phone displaces its oldest unused connection', (reason, limits) => {
  const room = new Room(limits);
  const [inUse, oldest] = [room.take(FLOOD), room.take(FLOOD), room.take(FLOOD)];
  if (inUse) room.room.markInUse(inUse);
  expect(room.take(FLOOD)).toBeUndefined();
  expect(room.take(PHONE)).toBeDefined();
  expect(room.closed).toEqual([oldest]);
  expect(room.reported).toEqual([`${reason} ${FLOOD}`, `${reason} ${FLOOD}`]);
});

it('the descriptors bound the phones of all listeners together, but keep no target out', () => {
  const room = new Room({ forConnections: 5 });
  expect([room.fill('TCP'), room.room.descriptorRefusals]).toEqual([5, 1]);
  expect([room.take(TARGET)?.isFree, room.closed]).toEqual([false, []]);
});

it('a phone gets in while each connection of a flood has another source', () => {
  const room = new Room({ connections: 100 });
  for (let host = 0; host < 200; host++) room.take(`198.51.100.${String(host)}`);
  const phone = room.take(PHONE);
  for (let host = 200; host < 250; host++) room.take(`198.51.100.${String(host)}`);
  expect(phone?.isFree).toBe(false);
});

it('unfinished handshakes stay within their share, and a flood displaces only its own', () => {
  const room = new Room();
  const phone = room.shakeHands(PHONE, TLS_HANDSHAKE_BYTES);
  const flood = Array.from({ length: 1000 }, () => room.shakeHands(FLOOD, 200_000));
  const open = flood.filter((slot) => slot?.isFree === false);
  expect(open).toEqual(flood.slice(-Math.floor((SHARES.handshakes - TLS_HANDSHAKE_BYTES) / 200_000)));
  expect(phone?.isFree).toBe(false);
  expect(new Set(room.reported)).toEqual(new Set([`handshake_limit ${FLOOD}`]));
});

it('a handshake that has ended leaves its room to the next', () => {
  const room = new Room({ handshakeBytes: 100 });
  for (const end of ['endHandshake', 'free'] as const) {
    const slot = room.shakeHands(PHONE, 100);
    if (slot) room.room[end](slot);
  }
  room.shakeHands(PHONE, 100);
  expect(room.reported).toEqual([]);
});

it.each([
  ['its length', '160301020001000200', 512],
  ['the most that is read, if it claims more', '160301020001ffffff', 131_396],
  ['that much, if its length has not arrived', '1603010200', 131_396],
  ['that much, if its length is in a later record', '160301000101160301', 131_396],
])('a ClientHello counts with %s', (_, hex, bytes) => {
  expect(tlsHandshakeBytes(Buffer.from(hex, 'hex'))).toBe(TLS_HANDSHAKE_BYTES + bytes);
});
