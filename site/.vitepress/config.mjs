// Builds ../docs as it is. Its pages are written for GitHub, so anchors, links and diagrams have to work as they do there.
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { slug } from 'github-slugger';
import { defineConfig } from 'vitepress';

const REPOSITORY = 'https://github.com/rehome-dev/rehome';

/** The sections of docs/README.md, with the page in the first cell of each row. */
function sidebar() {
  const [, ...sections] = readFileSync(new URL('../../docs/README.md', import.meta.url), 'utf8').split(
    /^## /m,
  );
  return sections.map((section, at) => ({
    text: section.split('\n')[0],
    collapsed: at > 0,
    items: [...section.matchAll(/^\| \[(.+?)\]\((.+?)\)/gm)].map(([, text, href]) => ({
      text,
      link: linkFor(href, 'README.md'),
    })),
  }));
}

/** A relative link leads to a page of the site, or else into the repository. */
function linkFor(href, page) {
  if (/^(?:\w+:|#)/.test(href)) return href;
  const path = posix.join('docs', posix.dirname(page), href);
  if (!/^docs\/.*\.md(?:#|$)/.test(path)) return `${REPOSITORY}/blob/main/${path}`;
  return asIndex(path.slice('docs'.length));
}

function asIndex(path) {
  return path.replace('README.md', 'index.md');
}

/** Who searches usually has a fault or a task. VitePress sends this function to the browser as text, so it must not use other names of this file. */
function boostDocument(id) {
  if (/\/(?:operate\/troubleshooting|reference\/problems)/.test(id)) return 2;
  return /\/(?:reference|internals)\//.test(id) ? 0.5 : 1;
}

function likeGitHub({ renderer: { rules }, utils }) {
  const { code_inline: code, fence, link_open: link } = rules;
  rules.link_open = (tokens, at, options, page, self) => {
    tokens[at].attrSet('href', linkFor(tokens[at].attrGet('href'), page.relativePath));
    return link(tokens, at, options, page, self);
  };
  rules.fence = (tokens, at, ...rest) =>
    tokens[at].info === 'mermaid'
      ? `<MermaidDiagram source="${utils.escapeHtml(tokens[at].content)}" />`
      : fence(tokens, at, ...rest);
  // Vue would evaluate double braces.
  rules.code_inline = (...all) => code(...all).replace('<code', '<code v-pre');
}

export default defineConfig({
  title: 'Rehome',
  description: 'High availability for live SIP calls',
  base: process.env.SITE_BASE ?? '/',
  srcDir: '../docs',
  rewrites: asIndex,
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  markdown: { anchor: { slugify: (heading) => slug(heading) }, attrs: { disable: true }, config: likeGitHub },
  themeConfig: {
    nav: [
      { text: 'Contents', link: '/' },
      { text: 'Glossary', link: '/reference/glossary' },
      { text: 'Source', link: REPOSITORY },
    ],
    outline: [2, 3],
    search: {
      provider: 'local',
      options: { detailedView: true, miniSearch: { searchOptions: { combineWith: 'AND', boostDocument } } },
    },
    sidebar: sidebar(),
  },
  vite: {
    // The pages are outside this folder, and would not find its packages.
    resolve: { alias: { vue: fileURLToPath(new URL('../node_modules/vue', import.meta.url)) } },
  },
});
