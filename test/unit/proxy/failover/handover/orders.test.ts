import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { OrderFile } from '../../../../../src/proxy/failover/orders/order-file.ts';
import { MAX_ORDERS, Orders } from '../../../../../src/proxy/failover/handover/orders.ts';
import type { Logger } from '../../../../../src/runtime/logger.ts';
import type { Order } from '../../../../../src/schema/reports/orders.ts';
import { proxyConfig } from '../../fakes.ts';
import { TestPod } from '../../test-pod.ts';

function ordersOf(given: readonly Order[]): Orders {
  const orders = new Orders();
  for (const order of given) orders.merge([order]);
  return orders;
}

describe('Orders', () => {
  it('are the same in whatever sequence a pod learns them', () => {
    const order = fc.record(
      {
        kind: fc.constantFrom('cordon', 'move'),
        name: fc.constantFrom('a', 'b'),
        value: fc.constantFrom('a', 'b'),
        version: fc.nat(3),
      },
      { requiredKeys: ['kind', 'name', 'version'] },
    );
    fc.assert(
      fc.property(fc.array(order), (given) => {
        expect(ordersOf(given.toReversed()).digest).toBe(ordersOf(given).digest);
      }),
    );
  });

  it('end the moves to a pod that was cordoned after them', () => {
    const move = (name: string, version: number): Order => ({ kind: 'move', name, value: 'a', version });
    const orders = ordersOf([move('early', 1), { kind: 'cordon', name: 'a', version: 2 }, move('late', 3)]);
    expect([orders.valueOf('move', 'early'), orders.inForce]).toEqual([undefined, [move('late', 3)]]);
  });

  it('get a higher version even if the clock is behind', () => {
    expect(ordersOf([{ kind: 'cordon', name: 'a', version: 500 }]).nextVersion(100)).toBe(501);
  });

  it('are bounded, and those that were withdrawn go first', () => {
    const orders = ordersOf([{ kind: 'cordon', name: 'a', value: 'why', version: 0 }]);
    orders.merge(
      Array.from({ length: MAX_ORDERS }, (_, at) => ({ kind: 'move', name: String(at), version: at + 1 })),
    );
    expect([orders.all.length, orders.valueOf('cordon', 'a')]).toEqual([MAX_ORDERS, 'why']);
  });
});

describe('OrderFile', () => {
  it('reports a damaged file and a failed write, and goes on', async () => {
    const codes: string[] = [];
    const log = { warn: (_: string, { code }: { code: string }) => codes.push(code) } as unknown as Logger;
    const store = {
      read: () => Promise.resolve(Buffer.from('[{"ki')),
      write: () => Promise.reject(new Error('ENOSPC')),
    };
    const file = new OrderFile(store, log);
    expect(await file.read()).toEqual([]);
    file.save([]);
    expect([await file.written, codes]).toEqual(['Error: ENOSPC', ['ORDERS_FILE', 'ORDERS_FILE']]);
  });
});

describe('a pod takes no order', () => {
  it('from another pod if it has an operator', () => {
    const { pod } = new TestPod({ ...proxyConfig(), managed: true });
    pod.inbox.deliver('b', {
      kind: 'orders',
      orders: [{ kind: 'cordon', name: 'a', value: 'x', version: 1 }],
    });
    expect(pod.orders.all).toEqual([]);
  });

  const CORDON = JSON.stringify({ kind: 'cordon', name: 'b', value: 'why' });

  it.each([
    [{ managed: true }, 409, 'an operator controls this pod; leave out --url'],
    [{ role: 'witness' }, 503, 'this is a witness; ask a proxy'],
  ] as const)('with %j', async (settings, status, problem) => {
    const { pod } = new TestPod({ ...proxyConfig(), ...settings });
    expect(await pod.desk.take(CORDON, '127.0.0.1')).toEqual({ status, problem });
  });
});
