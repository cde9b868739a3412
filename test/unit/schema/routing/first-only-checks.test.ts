import { expect, test } from '@jest/globals';
import { warningsAbout } from '../../../../src/proxy/base/config-warnings/config-warnings.ts';
import { parseProxyConfig } from '../../../../src/schema/config/proxy-config.ts';
import { sampleDocument } from '../sample-document.ts';

const RELAYED = { media: 'relays' };
const CONTACT = { contact: '10.0.0.100:5070' };

/** The problems of a config, or else its warnings. */
function check({
  inbound = RELAYED,
  outbound = RELAYED,
  relays = {},
  inside = CONTACT,
  agents = {},
}): string[] {
  const parsed = parseProxyConfig(
    sampleDocument({
      listeners: [
        { name: 'outside', port: 5060, bind: '10.0.0.1' },
        { name: 'inside', port: 5070, bind: '10.0.0.1', transports: ['UDP', 'TCP'], ...inside },
      ],
      routes: [
        { from: 'outside', to: 'agents', via: 'inside', ...inbound },
        { from: 'inside', to: 'trunk', via: 'outside', ...outbound },
      ],
      targets: [
        { name: 'agents', addresses: ['10.0.0.9'], endpoints: { offers: 'FirstOnly' }, ...agents },
        { name: 'trunk', addresses: ['198.51.100.5'] },
        { name: 'relays', addresses: ['10.0.0.31:2223'], mediaRelays: relays },
      ],
    }),
  );
  return parsed.ok
    ? warningsAbout(parsed.value)
    : parsed.problems.map(({ path, message }) => `${path} ${message}`);
}

test.each([
  {},
  { inbound: {}, outbound: {}, inside: {}, agents: { endpoints: { offers: 'All' } } },
  { inside: {}, agents: CONTACT },
  { outbound: { match: { methods: ['MESSAGE'] } } },
  { outbound: { match: { source: ['10.0.5.0/24'] } } },
])('FirstOnly has nothing to report about %j', (changes) => {
  expect(check(changes)).toEqual([]);
});

test.each([
  [{ inbound: {} }, [0]],
  [{ outbound: {} }, [1]],
  [{ inbound: { match: { methods: ['REGISTER'] } } }, [0]],
  [{ relays: { engine: 'RTPProxy' } }, [0, 1]],
])('FirstOnly is refused without rtpengine: %j', (changes, routes) => {
  expect(check(changes)).toEqual(
    routes.map((index) => expect.stringMatching(`^routes.${index}..media .*target agents .* need rtpengine`)),
  );
});

test.each([{ inside: {} }, { agents: { addresses: ['10.0.0.9;transport=tcp'] } }])(
  'FirstOnly gets a warning without a lasting contact: %j',
  (changes) => {
    expect(check(changes)).toEqual([
      expect.stringMatching(/get a re-INVITE after each failover.*listener inside/),
    ]);
  },
);
