import { sum } from '../cpu-meter.ts';
import { failOverNewCluster, type Failover } from '../failover-time.ts';
import { mustBeZero, type Figure } from '../figure.ts';
import { ALLOWANCE, compareRounds, inTurns, roundLine, SIDES, type Pair, type Version } from './rounds.ts';

/** Time from `kill -9` of one of three pods with default settings until its calls have moved, in both versions. Each turn has a new cluster. */
export async function compareFailover(
  versions: Pair<Version>,
  rounds: number,
  calls: number,
): Promise<Figure[]> {
  const failovers: Pair<Failover>[] = [];
  const times: Pair<number>[] = [];
  for (let round = 0; round < rounds; round++) {
    const both = await inTurns(round, (side) =>
      failOverNewCluster({ calls, signal: 'SIGKILL', program: versions[side].program, isBrief: true }),
    );
    const time = { commit: both.commit.lastSeconds, tree: both.tree.lastSeconds };
    process.stdout.write(roundLine(round, versions, time, 's'));
    failovers.push(both);
    times.push(time);
  }
  const what = `kill -9, ${calls} held calls`;
  const { sides, ratio } = compareRounds({ name: `${what}: last leg's 200`, unit: 's' }, versions, times);
  const total = (name: string, count: (failover: Failover) => number): Figure[] =>
    SIDES.map((side) =>
      mustBeZero(`${what}: ${name}, ${versions[side].name}`, sum(failovers.map((both) => count(both[side])))),
    );
  return [
    ...sides,
    { ...ratio, ...ALLOWANCE },
    ...total('calls lost', ({ ended, held }) => held - ended),
    ...total('legs with a wrong Contact', ({ moved }) => moved.wrong),
  ];
}
