import { UsageError } from '../../runtime/usage-error.ts';
import { bareName, type CommandLine } from '../command-line.ts';
import type { ConsoleContext } from '../console-context.ts';
import { directPods } from '../pods/find-pods.ts';
import { giveOrder } from '../pods/give-order.ts';

/** `rehome admit` */
export async function runAdmit(line: CommandLine, context: ConsoleContext): Promise<number> {
  const [name = ''] = line.operands.map(bareName);
  const pods = await directPods(line);
  if (pods.length === 0)
    throw new UsageError('name a pod with --url; in Kubernetes, the operator admits pods');
  const isChanged = await giveOrder(pods, { kind: 'admit', name }, context);
  context.stdout.write(`pod/${name} ${isChanged ? 'admitted' : 'has a vote already'}\n`);
  return 0;
}
