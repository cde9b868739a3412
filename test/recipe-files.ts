import { readdirSync } from 'node:fs';
import { parseAllDocuments } from 'yaml';
import { ROOT, readFile } from '../scripts/repository.ts';

interface Target {
  name: string;
  [setting: string]: unknown;
}

/** The image of a SipCluster, and the parts that a config file has, too. */
interface Spec {
  image: string;
  listeners: object[];
  routes: object[];
  targets: Target[];
  registrations?: object;
}

/** The name of each recipe. examples/recipes/NAME.yaml has its settings for a config file. */
export const RECIPES: readonly string[] = readdirSync(`${ROOT}examples/recipes`)
  .filter((file) => file.endsWith('.yaml'))
  .map((file) => file.replace(/\.yaml$/, ''));

/** The path of a recipe's manifests, which begin with its SipCluster. */
export function manifestsOfRecipe(recipe: string): string {
  return `examples/recipes/${recipe}/kubernetes.yaml`;
}

/** The spec of the SipCluster of a recipe. */
export function specOfRecipe(recipe: string): Spec {
  const [cluster] = parseAllDocuments(readFile(manifestsOfRecipe(recipe)));
  return (cluster.toJS() as { spec: Spec }).spec;
}

/** A target of that SipCluster. */
export function targetOfRecipe(recipe: string, name: string): Target {
  const target = specOfRecipe(recipe).targets.find((each) => each.name === name);
  if (!target) throw new Error(`${recipe} has no target ${name}`);
  return target;
}

/** The trunk of the recipe for a carrier, with the names that the clusters of the tests use. */
export function carrierOfRecipe(): Target {
  const trunk = targetOfRecipe('carrier-trunk', 'trunk');
  return { ...trunk, name: 'carrier', register: { ...(trunk['register'] as object), via: 'public' } };
}
