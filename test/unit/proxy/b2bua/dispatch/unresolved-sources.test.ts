import { expect, test } from '@jest/globals';
import { proxyConfig } from '../../fakes.ts';
import { requestText, TestPod } from '../../test-pod.ts';

/** The final response to a stranger's call. `resolve` answers for all host names. */
async function statusAt({ others, server = '10.0.0.9', sources }, resolve): Promise<string[]> {
  const listeners = [
    { name: 'public', bind: '203.0.113.1', sources },
    { name: 'trunk', bind: '10.0.0.1', sources: others },
  ];
  const pod = new TestPod(
    proxyConfig({ listeners, targets: [{ name: 'pbx', addresses: [`${server}:5060`] }] }),
    undefined,
    resolve,
  );
  await new Promise(setImmediate);
  pod.receive(requestText('INVITE', 'sip:1@203.0.113.1'));
  return pod.finalStatuses;
}

const silent = () => Promise.reject(new Error('ETIMEOUT'));
const answering = () => Promise.resolve(['198.51.100.77']);

test.each([{ sources: ['carrier.example'] }, { server: 'pbx.example' }])(
  'with %j, an unknown sender gets 503 until the name has had an address',
  async (settings) => {
    expect([await statusAt(settings, silent), await statusAt(settings, answering)]).toEqual([
      ['503'],
      ['403'],
    ]);
  },
);

test('names that admit nobody at a listener leave its 403 as it is', async () => {
  const settings = { sources: ['198.51.100.0/24'], others: ['carrier.example'], server: 'pbx.example' };
  expect(await statusAt(settings, silent)).toEqual(['403']);
});
