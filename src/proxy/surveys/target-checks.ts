import { RepeatedTask } from '../../runtime/repeated-task.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Server } from '../routes/server.ts';
import type { Servers } from '../routes/servers.ts';
import type { Surveys } from './surveys.ts';
import { pathTo, type TargetPaths } from './target-paths.ts';

const ROUND_MS = 30_000;
/** The time between two checks of one server, in ms. */
const INTERVAL_MS = 300_000;
const MAX_PER_ROUND = 32;

export interface TargetChecksParts {
  readonly config: ProxyConfig;
  readonly runtime: Runtime;
  readonly servers: Servers;
  readonly surveys: Surveys;
  readonly targetPaths: TargetPaths;
}

/** Tries the servers that have no probe, so that a firewall which admits only some pods is found before a call has to move. */
export function startTargetChecks({
  config,
  runtime,
  servers,
  surveys,
  targetPaths,
}: TargetChecksParts): void {
  const checkedMs = new WeakMap<Server, number>();
  const lastMs = (server: Server): number => checkedMs.get(server) ?? -INTERVAL_MS;
  const check = (server: Server): void => {
    checkedMs.set(server, runtime.monotonicMs());
    for (const { address, via } of server.paths) {
      const path = pathTo(server, { ...address, listener: via });
      surveys.take(path, [], ({ reaches }) => {
        if (!reaches) targetPaths.doubt(path);
      });
    }
  };
  new RepeatedTask(runtime.wheel, ROUND_MS, () => {
    if (config.rehoming.checkTargets === false || surveys.neighbours.length === 0) return true;
    const due = [...servers.values()]
      .filter((server) => isUnprobed(server) && runtime.monotonicMs() - lastMs(server) >= INTERVAL_MS)
      .sort((one, other) => lastMs(one) - lastMs(other));
    for (const server of due.slice(0, MAX_PER_ROUND)) check(server);
    return true;
  }).wake();
}

function isUnprobed({ isReached, isWatched, listing, settings }: Server): boolean {
  return isReached && listing === 'ready' && !isWatched && settings?.probe === undefined;
}
