import { readFileSync } from 'node:fs';
import type { StaticPod } from '../../workbench/static/static-pod.ts';

/** Sum over all series of a metric of a pod. Throws if the pod has no such metric, which would otherwise read as 0. */
export async function metricOf(pod: StaticPod, name: string, label = ''): Promise<number> {
  const text = await (await fetch(`${pod.url}/metrics`)).text();
  if (!text.includes(`# TYPE ${name} `)) throw new Error(`${pod.name} has no metric ${name}`);
  return text
    .split('\n')
    .filter((line) => (line.startsWith(`${name}{`) || line.startsWith(`${name} `)) && line.includes(label))
    .reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(' ') + 1)), 0);
}

/** Number of messages that a pod has dropped for any reason. */
export async function dropsOf(pod: StaticPod): Promise<number> {
  return metricOf(pod, 'rehome_drops_total');
}

/** Resident memory of a pod's process in MB; 0 on systems without /proc. */
export function residentMb(pod: StaticPod): number {
  const status = readFileSync(`/proc/${String(pod.pid)}/status`, 'utf8');
  return Number(/^VmRSS:\s+(\d+)/m.exec(status)?.[1] ?? 0) / 1024;
}
