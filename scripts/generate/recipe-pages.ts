import { readdirSync } from 'node:fs';
import { ROOT, readFile } from '../repository.ts';

const CONFIG = /(<!-- config of (\S+): made by npm run generate -->\n)[\s\S]*?(<!-- end of config -->)/g;

/** Functions that return each page that shows a config file of examples/recipes, by path. */
export const RECIPE_PAGES: Readonly<Record<string, () => string>> = Object.fromEntries(
  readdirSync(`${ROOT}docs`, { encoding: 'utf8', recursive: true })
    .map((name) => `docs/${name}`)
    .filter((page) => page.endsWith('.md') && readFile(page).search(CONFIG) >= 0)
    .map((page) => [page, () => withConfigs(readFile(page))]),
);

/** The comment at the top of a file only leads to its page. */
function withConfigs(page: string): string {
  return page.replace(CONFIG, (_all, begin: string, name: string, end: string) => {
    const file = readFile(`examples/recipes/${name}`);
    return `${begin}\n\`\`\`yaml\n${file.slice(file.search(/^(?:listeners|targets):/m))}\`\`\`\n\n${end}`;
  });
}
