import { describe, expect, test } from '@jest/globals';
import { RoutedPod } from '../../routed-pod.ts';
import { requestText } from '../../test-pod.ts';

const ADDRESSES = ['10.0.0.9', '10.0.0.10', '10.0.0.11'];
const CREDENTIALS = 'Authorization: Digest username="a", realm="r", nonce="n"\r\n';

const farm = (more = {}) => new RoutedPod([{ name: 'pbx', addresses: ADDRESSES, ...more }]);
const chain = () =>
  new RoutedPod(
    ADDRESSES.map((address, index) => ({ name: `t${index}`, addresses: [address] })),
    { overflow: ['t1', 't2'] },
  );
const addressesOf = ({ attempts }) => attempts.map((attempt) => attempt.split(' ')[0]);

/** The caller sends its request with a CSeq, from 2 on with credentials. The servers that get it reply in turn. */
function send(pod, method, count, statuses) {
  const credentials = count > 1 ? CREDENTIALS : '';
  const text = requestText(method, 'sip:100@203.0.113.1', { branch: `b${count}` });
  pod.receive(text.replace('CSeq: 1 ', `${credentials}Event: presence\r\nCSeq: ${count} `));
  for (const status of statuses) pod.reply(status);
}

describe.each(['INVITE', 'MESSAGE', 'SUBSCRIBE'])('%s with credentials', (method) => {
  test.each([
    ['in order', farm],
    ['by Call-ID', () => farm({ balance: 'CallId' })],
    ['by their calls', () => farm({ balance: 'LeastCalls' })],
    ['by a hash', () => farm({ balance: 'Hash' })],
    ['as overflow', chain],
  ])('goes to its challenger, and then once to each further server: %s', (_, newPod) => {
    const pod = newPod();
    send(pod, method, 1, [401]);
    send(pod, method, 2, [503, 407]);
    send(pod, method, 3, [503, 401]);
    send(pod, method, 4, [503]);
    const servers = [...new Set(addressesOf(pod))];
    expect(addressesOf(pod).map((each) => servers.indexOf(each))).toEqual([0, 0, 1, 1, 2, 2]);
    expect(pod.statuses).toEqual([401, 407, 401, 500]);
  });
});

test('credentials that reach another pod go to their challenger', () => {
  const [first, second] = [chain(), chain()];
  first.mesh.setAlive('b');
  send(first, 'INVITE', 1, [503, 401]);
  second.pod.inbox.deliver('b', first.mesh.sent.find(({ message }) => message.kind === 'challenged').message);
  send(second, 'INVITE', 2, []);
  expect(addressesOf(second)).toEqual([ADDRESSES[1]]);
});

test('a request without credentials, or long after the challenge, begins at the first server', () => {
  const pod = farm();
  send(pod, 'MESSAGE', 1, [503, 401]);
  send(pod, 'MESSAGE', 0, [200]);
  pod.clock.advance(40_000);
  send(pod, 'MESSAGE', 3, [200]);
  expect(addressesOf(pod).slice(2)).toEqual([ADDRESSES[0], ADDRESSES[0]]);
});
