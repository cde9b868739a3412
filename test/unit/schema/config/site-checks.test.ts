import { describe, expect, test } from '@jest/globals';
import { misspeltSites } from '../../../../src/schema/config/misspelt-sites.ts';
import { siteRisks } from '../../../../src/schema/config/site-risks.ts';
import { parseProxyConfig } from '../../../../src/schema/config/proxy-config.ts';
import { sampleDocument } from '../sample-document.ts';

const SITES = ['fra', 'ams', 'par'];

/** The problems, or else the risks, of the first of two proxies and a witness in these sites. */
function findings(sites: (string | undefined)[], changes: object = {}): string[] {
  const members = sites.map((site, index) => ({
    pod: `edge-${index}`,
    mesh: `10.0.0.${index + 1}:7946`,
    role: index === 2 ? 'witness' : 'proxy',
    zone: 'z1',
    ...(site !== undefined && { site }),
  }));
  const parsed = parseProxyConfig(sampleDocument({ roster: { members }, ...changes }));
  return parsed.ok
    ? siteRisks(parsed.value)
    : parsed.problems.map(({ path, message }) => `${path} ${message}`);
}

describe('a static config with sites', () => {
  test('may repeat the location of its pod, and drain to any site with a proxy', () => {
    expect(findings(SITES, { site: 'fra', zone: 'z1', node: 'n1', sites: { drainTo: 'ams' } })).toEqual([]);
    expect(findings(SITES, { sites: { drainTo: 'fra' } })).toEqual([]);
  });

  test('needs a site for all members or for none', () => {
    expect(findings(['fra', 'ams', undefined])).toEqual([
      'roster.members[2].site is missing: edge-0 has a site, so all members need one',
    ]);
    expect(findings([undefined, undefined, undefined], { site: 'fra', sites: { remoteCopies: 2 } })).toEqual([
      'site needs a site for each of roster.members',
      'sites needs a site for each of roster.members',
    ]);
  });

  test('reports a misspelt site only once', () => {
    expect(findings(['fra', 'AMS 1', 'par'], { sites: { drainTo: 'ams' } })).toEqual([
      expect.stringContaining('roster.members[1].site must be'),
    ]);
  });

  test('must not contradict the roster about the location of its pod', () => {
    expect(findings(SITES, { site: 'ams', zone: 'z2' })).toEqual([
      'site is ams, but edge-0 has the site fra in the roster',
      'zone is z2, but edge-0 has the zone z1 in the roster',
    ]);
  });

  test('cannot drain to a site that has no proxy', () => {
    expect(findings(SITES, { sites: { drainTo: 'par' } })).toEqual([
      expect.stringContaining('sites.drainTo there is no proxy in the site par'),
    ]);
  });

  test('gets a warning if one site has a majority of the voters', () => {
    expect(findings(['fra', 'ams', 'ams'])).toEqual([
      expect.stringContaining('site ams has 2 of the 3 voters'),
    ]);
  });

  test('gets one warning if the sites of two members differ by a typing error', () => {
    expect(findings(['fra', 'fre', 'par'])).toEqual([
      expect.stringContaining('edge-0 is the only member of the site fra, and there is also a site fre'),
    ]);
  });
});

test.each([
  ['a:ams b:ams c:asm', 'c asm ams'],
  ['a:ams b:ams c:am', 'c am ams'],
  ['a:dc-1 b:dc-1 c:dc1', 'c dc1 dc-1'],
  ['fra-0:fra fra-1:far par-0:par', 'fra-1 far fra'],
  ['fra-0:fra fra-1:frankfurt', 'fra-1 frankfurt fra'],
  ['a:dc1 b:dc2 c:dc3', ''],
  ['a:nyc b:nyc2 c:site-a d:site-b e:us-east-1a f:us-east-1b', ''],
  ['a:sfo b:sfo c:sjo d:sjo', ''],
  ['voter-sfo:sfo voter-sjo:sjo', ''],
])('of the members %s, the misspelt one is "%s"', (roster, expected) => {
  const members = roster.split(' ').map((each) => each.split(':') as [string, string]);
  const warnings = misspeltSites(members.map(([pod, site]) => ({ pod, site })));
  const named = warnings.map((text) => /^(\S+) .* site (\S+), .* site (\S+);/.exec(text)?.slice(1).join(' '));
  expect(named.join()).toBe(expected);
});
