import { describe, expect, test } from '@jest/globals';
import { warningsAbout } from '../../../../src/proxy/base/config-warnings/config-warnings.ts';
import { proxyConfig } from '../../proxy/fakes.ts';
import { IN_FRA } from '../../proxy/routing/two-sites.ts';

function configWith(target: object, changes: object = IN_FRA): ReturnType<typeof proxyConfig> {
  return proxyConfig({ ...changes, targets: [{ name: 'pbx', ...target }] });
}

describe('the sites of a target', () => {
  test('one address may be listed for two sites, beside a transport and a weight', () => {
    const addresses = ['10.0.0.9;site=fra;weight=2', '<sip:10.0.0.9;site=us-east-1;transport=tcp>'];
    expect(configWith({ addresses, balance: 'CallId' }).targets[0]?.addresses).toMatchObject([
      { address: '10.0.0.9', site: 'fra', weight: 2 },
      { address: '10.0.0.9', site: 'us-east-1', transport: 'TCP' },
    ]);
  });

  test('scope: Site gives the site of the pod to the addresses that name none', () => {
    const { targets } = configWith({ scope: 'Site', addresses: ['10.0.0.9', '10.0.0.8;site=us-east-1'] });
    expect(targets[0]?.addresses.map(({ site }) => site)).toEqual(['fra', 'us-east-1']);
  });

  test.each([
    ['10.0.0.9;site=fro', 'there is no site fro; did you mean fra?'],
    ['10.0.0.9;site=FRA', 'must be a short name in lower case'],
    ['10.0.0.9;site', 'must be a short name in lower case'],
    ['10.0.0.9;site=fra;site=par', 'has two sites'],
    ['10.0.0.9;sit=fra', 'and weight and site in the addresses of a target'],
  ])('%s is refused', (address, message) => {
    expect(() => configWith({ addresses: [address] })).toThrow(message);
  });

  test.each([{ addresses: ['10.0.0.9;site=fra'] }, { addresses: ['10.0.0.9'], scope: 'Site' }])(
    'a cluster without sites refuses %j',
    (target) => {
      expect(() => configWith(target, {})).toThrow('but the cluster has no sites');
    },
  );

  test('the same address in two sites is refused if it is said to be routed between them', () => {
    const target = { addresses: ['10.0.0.9;site=fra', '10.0.0.9;site=par'] };
    const routed = (network) => ({ ...IN_FRA, sites: { reachable: [network] } });
    expect(() => configWith(target, routed('10.0.0.0/8'))).toThrow('has 10.0.0.9 in a second site');
    expect(warningsAbout(configWith(target, routed('10.1.0.0/16')))).not.toContainEqual(
      expect.stringContaining('10.0.0.9'),
    );
  });

  test('only a private address that has no site and is not routed gets a warning', () => {
    const addresses = ['10.0.0.9', '10.1.0.9', '10.0.0.8;site=fra', '198.51.100.1', 'pbx.example'];
    const aboutTargets = (changes: object): string[] =>
      warningsAbout(configWith({ addresses }, changes)).filter((line) => line.startsWith('target'));
    expect(aboutTargets({ ...IN_FRA, sites: { reachable: ['10.1.0.0/16'] } })).toEqual([
      expect.stringContaining('target pbx has private addresses without a site (10.0.0.9:5060)'),
    ]);
    const roster = { members: [{ pod: 'a', mesh: 'a.example:7946' }] };
    const listed = proxyConfig({ roster, targets: [{ name: 'pbx', addresses: ['10.0.0.9'] }] });
    expect(warningsAbout(listed).filter((line) => line.startsWith('target'))).toEqual([]);
  });
});
