import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

const TABLES = ['udp', 'udp6', 'tcp', 'tcp6'];

/** Whether a process has a socket with this local port. False while its files change. */
export function hasBound(pid: number, port: number): boolean {
  try {
    const files = readdirSync(`/proc/${pid}/fd`).map((fd) => readlinkSync(`/proc/${pid}/fd/${fd}`));
    return TABLES.flatMap((table) => readFileSync(`/proc/${pid}/net/${table}`, 'latin1').split('\n'))
      .map((row) => row.trim().split(/\s+/))
      .filter(([, local = '']) => Number.parseInt(local.split(':')[1], 16) === port)
      .some((columns) => files.includes(`socket:[${columns[9]}]`));
  } catch {
    return false;
  }
}
