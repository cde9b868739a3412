import { describe, expect, test } from '@jest/globals';
import { parseProxyConfig } from '../../../../src/schema/config/proxy-config.ts';
import { parseSipClusterSpec } from '../../../../src/schema/resources/sip-cluster.ts';
import { sampleDocument } from '../sample-document.ts';
import { sampleSpec } from '../sample-spec.ts';

const CONFIG_FILE = {
  accounts: { file: 'accounts.csv' },
  credentials: { directory: 'trunk' },
  mutualTls: { directories: ['tls'], clients: { directory: 'ca' } },
  numbers: { file: 'numbers.csv' },
  parse: ({ listeners, ...others }) =>
    parseProxyConfig(
      sampleDocument({ listeners: listeners.map((each) => ({ bind: '10.0.0.1', ...each })), ...others }),
    ),
};
const SIP_CLUSTER = {
  accounts: { secretName: 'accounts' },
  credentials: { secretName: 'trunk' },
  mutualTls: { secretNames: ['tls'], clients: { secretName: 'ca' } },
  numbers: { configMaps: ['numbers'] },
  parse: (settings) => parseSipClusterSpec(sampleSpec(settings)),
};

const OPEN = ['any', 'ANY', '0.0.0.0/0', '10.0.0.0/0', '128.0.0.0/1', '::/0', '2000::/3', '::ffff:0:0/96'];
const NAMED = ['10.0.0.0/8', 'fd00::/8', '2001:db8::/32', '::1/128', 'pbx.example'];
const SRTP = { endpoints: { media: 'SRTP' } };

describe.each([
  ['a config file', CONFIG_FILE],
  ['a SipCluster', SIP_CLUSTER],
])('in %s,', (_kind, { accounts, credentials, mutualTls, numbers, parse }) => {
  /** Parses a document with one route, from the listener `inside` via `outside` to a trunk. */
  const read = ({ inside, outside, route, trunk, relays, ...others }) =>
    parse({
      listeners: [
        { name: 'inside', port: 5070, ...inside },
        { name: 'outside', ...outside },
      ],
      routes: [{ from: 'inside', to: 'trunk', via: 'outside', ...route }],
      targets: [
        { name: 'trunk', addresses: ['192.0.2.1'], ...trunk },
        { name: 'second', addresses: ['192.0.2.2'], credentials },
        { name: 'relays', addresses: ['10.0.0.31:2223'], mediaRelays: { ...relays } },
      ],
      ...others,
    });
  const problemsOf = (changes) =>
    (read(changes).problems ?? []).map(({ message, path }) => `${path.replace('spec.', '')}: ${message}`);
  const refusal = (pattern) => [expect.stringMatching(pattern)];

  test.each(OPEN)('a listener with accounts cannot have the source %s', (source) => {
    expect(problemsOf({ inside: { accounts, sources: ['192.0.2.0/24', source] } })).toEqual(
      refusal(/^listeners\[0\]\.sources: .*without a password: remove that entry/),
    );
  });

  test('a listener with accounts may name its sources', () => {
    expect(problemsOf({ inside: { accounts, sources: NAMED } })).toEqual([]);
  });

  test.each(['UDP', 'TCP', 'WS'])('a listener that only certificates guard cannot have %s', (plain) => {
    const inside = { tls: mutualTls, transports: ['TLS', plain] };
    expect(problemsOf({ inside: { ...inside, sources: ['any'] } })).toEqual(
      refusal(new RegExp(`^listeners\\[0\\]\\.transports: has ${plain}, .*another listener`)),
    );
    expect(problemsOf({ inside: { ...inside, sources: NAMED } })).toEqual([]);
  });

  test('not everyone can be a load balancer, or a source of a target', () => {
    const inside = { transports: ['TCP'], proxyProtocol: { from: ['0.0.0.0/0'] } };
    expect(problemsOf({ inside })).toEqual(refusal(/proxyProtocol\.from: .*claim any address/));
    expect(problemsOf({ trunk: { sources: ['0.0.0.0/1'] } })).toEqual(refusal(/stands for everybody/));
  });

  test.each([
    ['its target', { trunk: { credentials } }],
    ['its overflow', { route: { overflow: ['second'] } }],
    ['a redirect', { trunk: { redirects: { to: ['second'] } } }],
    ['a pattern that anyone can meet', { trunk: { credentials }, route: { match: { from: '100' } } }],
  ])('a route cannot lead strangers to a trunk with credentials by %s', (_how, changes) => {
    expect(problemsOf({ inside: { sources: ['any'] }, ...changes })).toEqual(
      refusal(
        /^routes\[0\]\.match\.source: is missing: anyone may call at listener inside.*list the networks/,
      ),
    );
  });

  test.each([
    ['names its sources', { trunk: { credentials }, route: { match: { source: ['10.0.0.0/8'] } } }],
    ['says that everyone may', { trunk: { credentials }, route: { match: { source: ['0.0.0.0/0'] } } }],
    ['leads to a target without credentials', {}],
    ['only asks a redirect server with credentials', { route: { ask: { target: 'second' } } }],
    [
      'takes only callers with a certificate',
      { trunk: { credentials }, inside: { sources: ['any'], tls: mutualTls, transports: ['TLS'] } },
    ],
  ])('a listener with any may have a route that %s', (_what, changes) => {
    expect(problemsOf({ inside: { sources: ['any'] }, ...changes })).toEqual([]);
  });

  test('a listener with accounts does not let the addresses of a target call through a trunk by default', () => {
    const targets = [
      { name: 'trunk', addresses: ['192.0.2.1'], credentials },
      { name: 'agent', addresses: ['agents.example'] },
    ];
    const problemsWith = (inside, match) =>
      problemsOf({
        inside,
        targets,
        routes: [
          { from: 'inside', to: 'trunk', via: 'outside', ...(match && { match }) },
          { from: 'outside', to: 'agent', via: 'inside' },
        ],
      });
    expect(problemsWith({ accounts })).toEqual(
      refusal(/target agent without a password.*add match\.account/),
    );
    expect(problemsWith({ accounts }, { account: '*' })).toEqual([]);
    expect(problemsWith({ accounts, sources: NAMED })).toEqual([]);
    expect(problemsWith({})).toEqual([]);
  });

  test('a trunk cannot be led back to itself by a listener without sources', () => {
    const back = { trunk: { credentials }, route: { via: 'inside' } };
    expect(problemsOf(back)).toEqual(refusal(/match\.source: .*admits the addresses of target trunk/));
    expect(problemsOf({ ...back, inside: { sources: NAMED } })).toEqual([]);
    expect(problemsOf({ trunk: { credentials } })).toEqual([]);
  });

  test.each([
    ['listener outside', { outside: SRTP }],
    ['listener outside', { outside: SRTP, route: { to: undefined, numbers } }],
    ['listener inside', { inside: { endpoints: { media: 'WebRTC' } } }],
    ['target trunk', { trunk: SRTP }],
    [
      'listener phones',
      {
        trunk: { addresses: [], account: '*' },
        listeners: [
          { name: 'inside' },
          { name: 'outside', port: 5070 },
          { name: 'phones', port: 5080, accounts, ...SRTP },
        ],
      },
    ],
  ])('the encrypted media of %s needs a relay that cannot be bypassed', (side, changes) => {
    const relayed = { ...changes, route: { ...changes.route, media: 'relays' } };
    expect(problemsOf(changes)).toEqual(
      refusal(new RegExp(`^routes\\[0\\]\\.media: is missing: ${side} .*name a target with mediaRelays`)),
    );
    expect(problemsOf({ ...relayed, relays: { whenUnavailable: 'Bypass' } })).toEqual(
      refusal(/^routes\[0\]\.media: may be bypassed: .*whenUnavailable: Reject/),
    );
    expect(problemsOf(relayed)).toEqual([]);
  });

  test.each([
    ['takes no calls', { route: { match: { methods: ['REGISTER'] } } }],
    ['rejects', { route: { to: undefined, reject: { status: 403 } } }],
    ['leads to a target with plain RTP', { trunk: { endpoints: { media: 'RTP' } } }],
  ])('a route via a listener with SRTP needs no relay if it %s', (_why, changes) => {
    expect(problemsOf({ outside: SRTP, ...changes })).toEqual([]);
  });

  test('a target with tls cannot be in plain text if a hook may name it', () => {
    const changes = (hook) => ({ route: { to: 'second', hook }, trunk: { tls: {} } });
    const url = 'http://router.example/';
    expect(problemsOf(changes({ url }))).toEqual(refusal(/^targets\[0\]\.tls: has no effect/));
    expect(problemsOf(changes({ url, targets: ['second'] }))).toEqual([]);
  });

  test('a collector with settings for TLS cannot be in plain text', () => {
    const hep = { address: 'homer.example', serverName: 'homer.example' };
    expect(problemsOf({ capture: { hep } })).toEqual(refusal(/^capture\.hep\.serverName: .*transport: TLS/));
    expect(problemsOf({ capture: { hep: { ...hep, transport: 'TLS' } } })).toEqual([]);
  });

  test.each([
    ['routes[0].match', { route: { match: null } }],
    ['routes[0].match.source', { route: { match: { source: null } } }],
    ['routes[0].match.account', { route: { match: { account: null } } }],
    ['routes[0].maxCalls', { route: { maxCalls: null } }],
    ['listeners[0].sources', { inside: { sources: null } }],
    ['listeners[0].transports', { inside: { transports: null } }],
    ['listeners[0].endpoints.media', { inside: { endpoints: { media: null } } }],
    ['listeners[0].tls.clients', { inside: { transports: ['TLS'], tls: { ...mutualTls, clients: null } } }],
    ['targets[0].tls', { trunk: { tls: null } }],
    ['limits', { limits: null }],
  ])('an empty %s is refused', (path, changes) => {
    expect(problemsOf(changes)).toEqual([expect.stringMatching(/: is empty: .*or remove it$/)]);
    expect(problemsOf(changes)[0].split(':')[0]).toBe(path);
  });

  test('a condition on headers needs a header', () => {
    expect(problemsOf({ route: { match: { headers: {} } } })).toEqual(refusal(/match\.headers: must have/));
  });

  test.each([
    [{}, true],
    [{ sources: NAMED }, true],
    [{ sources: ['any'], tls: mutualTls, transports: ['TLS'] }, true],
    [{ accounts }, false],
    [{ sources: ['any'] }, false],
    [{ sources: ['192.0.2.1', '::/0'] }, false],
    [{ accounts, trusted: true }, true],
    [{ sources: ['any'], trusted: true }, true],
    [{ trusted: false }, false],
  ])('a listener with %j has trusted: %s', (inside, trusted) => {
    expect(read({ inside }).value.listeners[0].trusted).toBe(trusted);
  });
});
