import { ANNOTATIONS } from '../../schema/annotations.ts';
import { namesNode } from '../../compat/commands.ts';
import type { KubeApi, ObjectRef } from '../../kube/api.ts';
import { NODES, PODS } from '../../kube/kinds.ts';
import { annotationPatch } from '../annotation-patch.ts';
import { bareName } from '../bare-name.ts';
import type { CommandLine } from '../command-line.ts';
import type { ConsoleContext } from '../console-context.ts';

/** `rehome cordon` */
export function runCordon(line: CommandLine, context: ConsoleContext): Promise<number> {
  return setCordon(line, context, line.text('reason'));
}

/** `rehome uncordon` */
export function runUncordon(line: CommandLine, context: ConsoleContext): Promise<number> {
  return setCordon(line, context, undefined);
}

/** Cordons pods or nodes with a reason, or uncordons them without one. */
async function setCordon(
  line: CommandLine,
  context: ConsoleContext,
  reason: string | undefined,
): Promise<number> {
  const { api, namespace } = await context.connect(line);
  const word = reason === undefined ? 'uncordoned' : 'cordoned';
  for (const operand of line.operands) {
    const name = bareName(operand);
    const isNode = namesNode(operand) || (name === operand && (await isOnlyNode(api, namespace, name)));
    const isChanged = isNode
      ? await cordonNode(api, name, reason !== undefined)
      : await cordonPod(api, { namespace, name }, reason);
    context.stdout.write(`${isNode ? 'node' : 'pod'}/${name} ${isChanged ? '' : 'already '}${word}\n`);
  }
  return 0;
}

/** Whether a node has this name, and no pod. Not every user may read nodes. */
async function isOnlyNode(api: KubeApi, namespace: string, name: string): Promise<boolean> {
  const isThere = (object: Promise<unknown>): Promise<boolean> => object.then(Boolean, () => false);
  if (await isThere(api.get(PODS, { namespace, name }))) return false;
  return isThere(api.get(NODES, { namespace: '', name }));
}

/** Resolves to whether the pod has changed. */
async function cordonPod(api: KubeApi, ref: ObjectRef, reason: string | undefined): Promise<boolean> {
  const { key } = ANNOTATIONS.cordon;
  const pod = await api.get(PODS, ref);
  if ((pod.metadata.annotations?.[key] === undefined) === (reason === undefined)) return false;
  await api.patch(PODS, ref, annotationPatch(pod, key, reason));
  return true;
}

/** Resolves to whether the node has changed. */
async function cordonNode(api: KubeApi, name: string, value: boolean): Promise<boolean> {
  const ref = { namespace: '', name };
  const { spec } = await api.get(NODES, ref);
  if ((spec.unschedulable ?? false) === value) return false;
  await api.patch(NODES, ref, [{ op: 'add', path: '/spec/unschedulable', value }]);
  return true;
}
