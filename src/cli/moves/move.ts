import { annotationPatch } from '../../kube/patches.ts';
import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import { DIALOG_SHARDS, PODS } from '../../kube/kinds.ts';
import { bareName, type CommandLine } from '../command-line.ts';
import type { ConsoleContext } from '../console-context.ts';
import { directPods } from '../pods/find-pods.ts';
import { giveOrder } from '../pods/give-order.ts';

/** `rehome move` */
export async function runMove(line: CommandLine, context: ConsoleContext): Promise<number> {
  const [name = '', pod = ''] = line.operands.map(bareName);
  const pods = await directPods(line);
  if (pods.length > 0) {
    await giveOrder(pods, { kind: 'move', name, value: pod }, context);
    context.stdout.write(`shard/${name} moves to pod/${pod}\n`);
    return 0;
  }
  const { api, namespace } = await context.connect(line);
  const shard = await api.get(DIALOG_SHARDS, { namespace, name });
  // Fails if the pod does not exist, since the operator could not carry out such a move.
  await api.get(PODS, { namespace, name: pod });
  const patch = annotationPatch(shard, ANNOTATIONS.moveTo.key, pod);
  await api.patch(DIALOG_SHARDS, { namespace, name }, patch);
  context.stdout.write(`dialogshard.sip.rehome.dev/${name} moves to pod/${pod}\n`);
  return 0;
}
