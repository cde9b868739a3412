import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import type { Node } from '../../src/kube/objects.ts';
import { kubectl, kubectlWait } from './kubectl.ts';
import { mustRun } from './run-command.ts';
import { readSettings, type NodeCommand } from './settings.ts';

const COMMAND_MS = 120_000;
const LOAD_MS = 300_000;
/** Kubernetes marks a silent node as unready after 50 s (node-monitor-grace-period) and the interval between two checks. */
const NOTICED_WITHIN_SECONDS = 180;

/** Names of the nodes that take ordinary pods, in order. Rejects if there is none. */
export async function workerNodes(): Promise<string[]> {
  const { items } = JSON.parse(await kubectl('get', 'nodes', '-o', 'json')) as { items: Node[] };
  const names = items
    .filter((node) => isReady(node) && isOrdinary(node))
    .map(({ metadata }) => metadata.name);
  if (names.length === 0) throw new Error('the cluster has no ready node that takes ordinary pods');
  return names.sort();
}

/** Whether the node accepts pods without tolerations. */
function isOrdinary({ spec }: Node): boolean {
  const { taints = [], unschedulable } = spec;
  return unschedulable !== true && taints.every(({ effect }) => effect === 'PreferNoSchedule');
}

function isReady({ status }: Node): boolean {
  return status?.conditions?.some(({ type, status: is }) => type === 'Ready' && is === 'True') === true;
}

/** Whether the settings have a command for each of these actions. */
export function nodesCan(...commands: NodeCommand[]): boolean {
  return commands.every((command) => readSettings().node[command] !== '');
}

/** Runs the command of the settings for an action on a node. Rejects if it fails. */
export async function doToNode(command: NodeCommand, node: string): Promise<void> {
  const line = readSettings().node[command].replaceAll('{}', node);
  await mustRun('bash', ['-c', line], { timeoutMs: COMMAND_MS });
}

/** Runs a line of the shell on a node, and resolves to its output. */
export function runOnNode(node: string, script: string): Promise<string> {
  const line = `${readSettings().node.exec.replaceAll('{}', node)} sh -c "$0"`;
  return mustRun('bash', ['-c', line, script], { timeoutMs: COMMAND_MS });
}

/** Waits until the Ready condition of a node has this status. */
export async function nodeReady(node: string, ready: boolean): Promise<void> {
  const waited = ready ? 'condition=Ready' : 'condition=Ready=Unknown';
  await kubectlWait(NOTICED_WITHIN_SECONDS, `node/${node}`, `--for=${waited}`);
}

/** Loads the archives of the settings into all nodes. */
export async function loadImages(): Promise<void> {
  const { archives, load } = readSettings();
  for (const archive of archives)
    await mustRun('bash', ['-c', load.replaceAll('{}', archive)], { timeoutMs: LOAD_MS });
}

/** Adds the spare nodes of the settings to the cluster. */
export async function startSpareNodes(): Promise<void> {
  const { spareNodes } = readSettings();
  for (const node of spareNodes) await doToNode('start', node);
  await loadImages();
  for (const node of spareNodes) await nodeReady(node, true);
}

/** Removes them again, since the other tests count on three nodes. */
export async function stopSpareNodes(): Promise<void> {
  for (const node of readSettings().spareNodes) {
    await doToNode('kill', node);
    await kubectl('delete', 'node', node, '--ignore-not-found');
  }
}

export function addressOfNode(node) {
  return kubectl('get', 'node', node, '-o', 'jsonpath={.status.addresses[?(@.type=="InternalIP")].address}');
}

/** The address of this machine as a node sees it. */
export async function addressTowards(node) {
  const socket = createSocket('udp4');
  socket.connect(5060, node);
  await once(socket, 'connect');
  const { address } = socket.address();
  socket.close();
  return address;
}
