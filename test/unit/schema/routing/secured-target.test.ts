import { describe, expect, test } from '@jest/globals';
import type { Parsed } from '../../../../src/schema/base/problem.ts';
import {
  formatTarget,
  parseProxyConfig,
  type TargetAddress,
} from '../../../../src/schema/config/proxy-config.ts';
import { parseSipClusterSpec } from '../../../../src/schema/resources/sip-cluster.ts';
import { sampleDocument } from '../sample-document.ts';
import { sampleSpec } from '../sample-spec.ts';

type Routed = Parsed<{ targets: readonly { addresses: readonly TargetAddress[] }[] }>;

const tls = { serverName: 'sip.carrier.example' };
const ROUTE = { from: 'public', to: 'carrier', via: 'public' };

function settings(
  target: object,
  listener: object = {},
  routes: object[] = [ROUTE],
): Record<string, unknown> {
  return { listeners: [{ name: 'public', ...listener }], targets: [{ name: 'carrier', ...target }], routes };
}

function problemsOf(parsed: Parsed<unknown>): string[] {
  const problems = parsed.ok ? [] : parsed.problems;
  return problems.map(({ path, message }) => `${path.replace('spec.', '')}: ${message}`);
}

describe.each<[string, (target: object, listener?: object, routes?: object[]) => Routed]>([
  [
    'a config file',
    (target, listener, routes) =>
      parseProxyConfig(sampleDocument(settings(target, { bind: '10.0.0.1', ...listener }, routes))),
  ],
  ['a SipCluster', (...given) => parseSipClusterSpec(sampleSpec(settings(...given)))],
])('in %s', (_kind, parse) => {
  test.each([
    [['192.0.2.1:5061'], 'addresses[0] is reached in plain text over UDP: write it with ;transport=tls'],
    [['carrier.example:5061'], 'addresses[0] is reached in plain text over UDP'],
    [['carrier.example;transport=tcp'], 'addresses[0] is reached in plain text over TCP'],
    [['192.0.2.1;transport=tls', '192.0.2.2'], 'addresses[1] is reached in plain text over UDP'],
    [['192.0.2.1;transport=ws'], 'over WS: write it with ;transport=wss'],
  ])('a target with tls at %j is refused', (addresses, cause) => {
    const problems = problemsOf(parse({ addresses, tls }, { transports: ['UDP', 'TCP', 'WS'] }));
    expect(problems).toEqual([expect.stringContaining(cause)]);
    expect(problems[0]).toMatch(/^targets\[0\]\.tls: /);
  });

  test('a target with tls is refused if only its REGISTER would be plain text, but not if it only calls in', () => {
    const register = { address: 'account@carrier.example', via: 'public' };
    expect(problemsOf(parse({ addresses: ['192.0.2.1'], tls, register }, {}, []))).toHaveLength(1);
    expect(problemsOf(parse({ addresses: ['192.0.2.1'], tls }, {}, []))).toEqual([]);
  });

  test('DNS can choose only TLS for a target with tls', () => {
    const addresses = (target: object): unknown => {
      const parsed = parse({ addresses: ['carrier.example'], ...target });
      return parsed.ok && parsed.value.targets[0]?.addresses.map((each) => [formatTarget(each), each.port]);
    };
    expect(addresses({ tls })).toEqual([['carrier.example;transport=tls', 5061]]);
    expect(addresses({})).toEqual([['carrier.example', 5060]]);
  });

  test.each([[['UDP']], [['UDP', 'TCP']], [['TLS']], [['UDP', 'TLS']]])(
    'a listener with %j needs no certificate to connect to a target by TLS',
    (transports) => {
      expect(problemsOf(parse({ addresses: ['192.0.2.1;transport=tls'] }, { transports }))).toEqual([]);
    },
  );

  test('a listener needs a certificate for WSS, and for TLS if it connects to no target by TLS', () => {
    expect(problemsOf(parse({ addresses: ['pbx.example'] }, { transports: ['UDP', 'TLS'] }))).toEqual([
      expect.stringContaining('listeners[0].tls: is missing: TLS needs a certificate'),
    ]);
    expect(problemsOf(parse({ addresses: ['192.0.2.1;transport=tls'] }, { transports: ['WSS'] }))).toEqual([
      'listeners[0].tls: is missing: WSS needs a certificate',
    ]);
  });
});

test('a Service with tls is refused, because its endpoints are reached in plain text', () => {
  const spec = sampleSpec(settings({ service: { name: 'pbx', port: 5061 }, tls }));
  expect(problemsOf(parseSipClusterSpec(spec))).toEqual([
    expect.stringContaining('a Service is reached in plain text'),
  ]);
});
