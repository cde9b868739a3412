import { afterEach, expect, test } from '@jest/globals';
import { askPod, memberAt, podAt } from '../../../../src/cli/pods/ask-pods.ts';
import { MemberHosts } from '../../../../src/cli/pods/member-hosts.ts';
import { memberHosts } from '../../../../src/proxy/admin/http-addresses.ts';
import { FakePod } from '../fake-pod.ts';

let pods: FakePod[] = [];

afterEach(() => Promise.all(pods.splice(0).map((pod) => pod.stop())));

test('a command reaches a member at the address that the first pod knows for its name', async () => {
  const members = ['b.invalid', 'c.invalid'].map((address) => ({ mesh: { address } }));
  const names = { get: (_use, name) => ({ own: name === 'b.invalid' ? ['::1', '127.0.0.1'] : [] }) };
  const known = memberHosts({ mesh: { bind: { address: '127.0.0.1' } }, roster: { members } }, names);
  expect(known).toEqual({ 'b.invalid': '127.0.0.1' });
  pods = [
    await FakePod.start(200, JSON.stringify({ memberHosts: known })),
    await FakePod.start(200, '{"pod":"b"}'),
  ];
  const member = memberAt('b', `b.invalid:${new URL(pods[1].url).port}`, podAt(pods[0].url, null));
  expect([await askPod(member, '/one'), await askPod(member, '/two')]).toEqual([{ pod: 'b' }, { pod: 'b' }]);
  expect(pods.map(({ asked }) => asked)).toEqual([['/debug/status'], ['/one', '/two']]);
});

test('a name is left to the system if the first pod is down', async () => {
  const hosts = new MemberHosts(() => Promise.reject(new Error('ECONNREFUSED')));
  expect((await hosts.resolve(new URL('http://b.example:9090'))).host).toBe('b.example:9090');
});
