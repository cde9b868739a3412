import { expect, test } from '@jest/globals';
import { advertisedText } from '../../../../src/cli/status/advertised-text.ts';
import { podStatusSchema, type PodStatus } from '../../../../src/schema/reports/pod-report.ts';

function podWith(pod: string, ...advertised: object[]): PodStatus {
  const entries = advertised.map((each) => ({
    listener: 'public',
    port: 5060,
    transports: ['UDP'],
    ...each,
  }));
  return { ...podStatusSchema.sanitise({ pod, advertised: entries }), sources: {} } as PodStatus;
}

test('the allow list of a listener has each IP address once, also those behind names', () => {
  const text = advertisedText([
    podWith('a', { address: 'a.example', ip: '203.0.113.1' }, { listener: 'inner', address: 'fd00::1' }),
    podWith('b', { address: '203.0.113.2' }),
    podWith('c', { address: '203.0.113.2', port: 5062 }),
  ]);
  expect(text.split('\n')).toEqual([
    'LISTENER  POD  ADVERTISES                    TRANSPORTS',
    'public    a    a.example:5060 (203.0.113.1)  UDP',
    'public    b    203.0.113.2:5060              UDP',
    'public    c    203.0.113.2:5062              UDP',
    'inner     a    [fd00::1]:5060                UDP',
    '',
    'Listener public sends from 203.0.113.1, 203.0.113.2',
    'Listener inner sends from fd00::1',
    '',
  ]);
});

test('the allow list says which sites it lacks', () => {
  const members = [
    { pod: 'b', site: 'ams', role: 'proxy' },
    { pod: 'w', site: 'par', role: 'witness' },
  ];
  const a = { ...podWith('a', { address: '203.0.113.1' }), site: 'fra', members };
  expect(advertisedText([a])).toContain('Calls also come from the pods of ams: ask');
  expect(advertisedText([a, { ...podWith('b'), site: 'ams' }])).not.toContain('also');
});

test('nothing is shown for pods that advertise nothing', () => {
  expect(advertisedText([podWith('a')])).toBe('');
});
