import { expect, test } from '@jest/globals';
import { readFile } from '../../scripts/repository.ts';

const items = readFile('docs/start/going-live.md').match(/^- \[ \] .*/gm);

test.each([
  'emergency',
  'maxCalls',
  'fraud list',
  'drill',
  'media relays',
  'PostgreSQL',
  'Homer',
  'alerts',
  'rmem_max',
])('the checklist for going live has an item on %s, with a link', (subject) => {
  expect(items.find((item) => item.includes(subject))).toMatch(/\]\(\S+\.md/);
});

test.each(['linux', 'kubernetes'])('the installation on %s leads to that checklist', (platform) => {
  expect(readFile(`docs/start/install-${platform}.md`)).toContain('](going-live.md)');
});

test.each([
  ['Linux', 'linux'],
  ['Kubernetes', 'kubernetes'],
])('the index has the pages for %s in a section of their own', (title, platform) => {
  const section = readFile('docs/README.md')
    .split('\n## ')
    .find((text) => text.startsWith(`Only on ${title}\n`));
  expect(section).toContain(`(start/install-${platform}.md)`);
  expect(section).toContain(`(operate/${platform}.md)`);
});
