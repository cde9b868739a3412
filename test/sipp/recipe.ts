import { readFileSync } from 'node:fs';
import { parse } from 'yaml';

interface Target {
  name: string;
  [setting: string]: unknown;
}

/** A target of the SipCluster on a page of docs/recipes. */
export function targetOfRecipe(page: string, name: string): Target {
  const text = readFileSync(new URL(`../../docs/recipes/${page}.md`, import.meta.url), 'utf8');
  const [, yaml = ''] = /^```yaml\n([\s\S]*?)^```$/m.exec(text) ?? [];
  const { spec } = parse(yaml) as { spec: { targets: Target[] } };
  const target = spec.targets.find((each) => each.name === name);
  if (!target) throw new Error(`${page} has no target ${name}`);
  return target;
}
