import { bareName, type CommandLine } from '../command-line.ts';
import type { ConsoleContext } from '../console-context.ts';
import { withOtherMembers, directPods } from '../pods/find-pods.ts';
import { restartProcesses } from './restart-processes.ts';
import { restartSipCluster } from './restart-sip-cluster.ts';

/** `rehome restart` */
export async function runRestart(line: CommandLine, context: ConsoleContext): Promise<number> {
  const [name] = line.operands.map(bareName);
  const named = await directPods(line, name, 'all');
  if (named.length > 0)
    await restartProcesses(await withOtherMembers(named, 'all')(), context, line.has('force'));
  else
    await restartSipCluster(await context.connect(line), name, {
      ...context,
      isForced: line.has('force'),
      waits: !line.has('no-wait'),
    });
  return 0;
}
