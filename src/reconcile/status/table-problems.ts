import type { World } from '../views/world.ts';

/** Why the operator refuses the newest content of number tables, or else why pods have not taken it. */
export function tableProblems({ observed, pods }: World): string[] {
  const statuses = pods
    .filter((pod) => pod.reachable)
    .flatMap(({ report }) => report?.status.numberTables ?? []);
  return (observed.numberTables ?? []).flatMap(({ digest, problem, source }) => {
    const behind = statuses.filter((each) => each.source === source && each.digest !== digest);
    return problem ?? [...new Set(behind.flatMap((each) => each.problem ?? []))];
  });
}
