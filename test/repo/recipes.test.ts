import { describe, expect, test } from '@jest/globals';
import { parseSipClusterSpec } from '../../src/schema/resources/sip-cluster.ts';
import { previewInvite } from '../../src/proxy/routing/preview.ts';
import { readFile } from '../../scripts/repository.ts';
import { configsOfInit } from '../init-files.ts';
import { specOfRecipe } from '../recipe-files.ts';

test('the carrier of docs/configure/trunks.md gets the INVITE that the page shows', () => {
  const page = readFile('docs/configure/trunks.md');
  const [before = '', after = ''] = [...page.matchAll(/^```\n(INVITE [\s\S]*?)^```$/gm)].map(
    ([, text = '']) => text,
  );
  const parsed = parseSipClusterSpec(specOfRecipe('carrier-trunk'));
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const preview = previewInvite(before, parsed.value, { listener: 'inside', address: '10.0.0.20' });
  expect(preview).toMatchObject({ target: 'trunk' });
  const sent = typeof preview === 'string' ? [] : preview.sent.split('\r\n');
  expect(
    after
      .trim()
      .split('\n')
      .filter((line) => !sent.includes(line)),
  ).toEqual([]);
});

test.each(['common.yaml', 'par.yaml'])('docs/configure/sites.md shows %s as it is', (file) => {
  const values = readFile(`examples/recipes/two-sites/${file}`).replace(/^#.*\n/, '');
  expect(readFile('docs/configure/sites.md')).toContain(`\n${values}\`\`\`\n`);
});

describe('examples/recipes/one-address/haproxy.cfg', () => {
  const config = readFile('examples/recipes/one-address/haproxy.cfg');
  const BALANCER = { balancer: '198.51.100.1,10.0.0.1', 'balancer-tls': 'sip.example' };
  const sectionsOf = (kind) => config.match(new RegExp(`^(?:${kind})\\b.*\\n(?: .*\\n)+`, 'gm'));
  const limitOf = (section) => Number(/^ +maxconn (\d+)$/m.exec(section)?.[1]);

  test('gives each frontend its own share of the connections', () => {
    const limits = sectionsOf('listen|frontend').map(limitOf);
    expect(limits.reduce((sum, limit) => sum + limit)).toBe(limitOf(sectionsOf('global')[0]));
  });

  test('leads the contact of each listener to the pods, and limits how long either side may be dead', () => {
    const sections = sectionsOf('listen').join('');
    for (const { contact } of configsOfInit(BALANCER)[0].listeners)
      expect(sections).toContain(`bind ${contact.replace('sip.example', '198.51.100.1')}`);
    expect(sections.match(/^ +(?:bind|server) .*/gm).filter((line) => !line.includes(' tcp-ut '))).toEqual(
      [],
    );
  });
});
