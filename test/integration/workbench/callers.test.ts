import { expect, test } from '@jest/globals';
import { openUdp } from '../../../workbench/phones/phone-socket.ts';
import { Phone } from '../../../workbench/phones/phone.ts';
import { openCallers } from '../../../workbench/phones/program/callers.ts';
import { until } from '../../../workbench/until.ts';
import { OWN_NETWORK } from '../../own-network.ts';

const ADDRESS = `${OWN_NETWORK}.0.1`;
const WAIT_MS = 60_000;

test(
  'a caller answers a request that conntrack has delivered to the socket of another caller',
  async () => {
    const [caller, other] = (await openCallers(ADDRESS, 'UDP', 2)) as [Phone, Phone];
    const callee = await Phone.open({
      address: ADDRESS,
      openSocket: async (at, use) => {
        const socket = await openUdp(at, use);
        return {
          ...socket,
          send: (text, to) => {
            socket.send(text, text.startsWith('INFO ') ? other.local : to);
          },
        };
      },
    });
    try {
      caller.place(callee.local, 'alice');
      await until(() => callee.named('alice')?.state === 'answered', WAIT_MS, 'the ACK');
      const response = await callee.named('alice')?.request('INFO');
      expect(response?.status).toBe(200);
    } finally {
      await Promise.all([caller, other, callee].map((phone) => phone.close()));
    }
  },
  2 * WAIT_MS,
);
