import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { SocketAddress } from '../../../workbench/phones/phone-address.ts';
import { openUdp } from '../../../workbench/phones/phone-socket.ts';
import { Phone } from '../../../workbench/phones/phone.ts';
import { Callers } from '../../../workbench/phones/program/callers.ts';
import { until } from '../../../workbench/until.ts';
import { OWN_NETWORK } from '../../own-network.ts';

const ADDRESS = `${OWN_NETWORK}.0.1`;
const WAIT_MS = 60_000;

describe('a caller answers a request that conntrack has delivered to the socket', () => {
  let callers: Callers;
  let caller: Phone;
  let other: Phone;

  beforeEach(async () => {
    callers = new Callers(ADDRESS);
    [caller] = (await callers.open('UDP', 1)) as [Phone];
    [other] = (await callers.open('UDP', 1)) as [Phone];
  });

  afterEach(async () => {
    await caller.close();
    await callers.close();
  });

  test(
    'of a caller in another run',
    async () => {
      const status = await statusOfInfoSentTo(other.local, caller).finally(() => other.close());
      expect(status).toBe(200);
    },
    2 * WAIT_MS,
  );

  test(
    'of a caller whose run has ended',
    async () => {
      await other.close();
      expect(await statusOfInfoSentTo(other.local, caller)).toBe(200);
    },
    2 * WAIT_MS,
  );
});

/** Sets up a call, and sends an INFO of its callee to `place` instead of the socket of the caller. */
async function statusOfInfoSentTo(place: SocketAddress, caller: Phone): Promise<number | undefined> {
  const callee = await Phone.open({
    address: ADDRESS,
    openSocket: async (at, use) => {
      const socket = await openUdp(at, use);
      return {
        ...socket,
        send: (text, to) => {
          socket.send(text, text.startsWith('INFO ') ? place : to);
        },
      };
    },
  });
  try {
    caller.place(callee.local, 'alice');
    await until(() => callee.named('alice')?.state === 'answered', WAIT_MS, 'the ACK');
    return (await callee.named('alice')?.request('INFO'))?.status;
  } finally {
    await callee.close();
  }
}
