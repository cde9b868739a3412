import type { Container, Pod } from '../../../src/kube/objects.ts';
import { expand } from './environment.ts';
import { rewriteMountPaths, type Mount } from '../../../src/runtime/mount-paths.ts';

const PROGRAM = 'rehome';

/** Why this kubelet cannot run a pod; undefined if it can. */
export function refusalOf({ spec }: Pod): string | undefined {
  const [container, ...others] = spec.containers;
  if (container === undefined || others.length > 0)
    return `rehome local runs pods of one container, and this one has ${spec.containers.length}`;
  const [program] = container.command ?? [];
  if (program === PROGRAM) return undefined;
  const named = program === undefined ? 'the command of an image' : `the command ${program}`;
  return `rehome local runs the command ${PROGRAM} only, not ${named}`;
}

/** Arguments of the program `rehome` for a container. */
export function argumentsOf(
  { command = [], args = [] }: Container,
  env: Readonly<Record<string, string>>,
  mounts: readonly Mount[],
): string[] {
  return [...command.slice(1), ...args].map((each) => rewriteMountPaths(expand(each, env), mounts));
}
