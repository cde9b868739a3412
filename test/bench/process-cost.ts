import { readdirSync, readFileSync } from 'node:fs';

const NS_PER_MS = 1e6;

/** User and system CPU time of the running threads of a process, in ms. `/proc/PID/stat` is too coarse: it counts in steps of 10 ms. */
export function cpuMsOf(pid: number): number {
  const threads = `/proc/${String(pid)}/task`;
  const nsOf = (thread: string): number =>
    Number.parseInt(readFileSync(`${threads}/${thread}/schedstat`, 'latin1'), 10);
  return readdirSync(threads).reduce((ns, thread) => ns + nsOf(thread), 0) / NS_PER_MS;
}

/** Resident memory of a process in bytes: now, or with `VmHWM` at its peak. */
export function residentBytesOf(pid: number, field = 'VmRSS'): number {
  const line = new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(
    readFileSync(`/proc/${String(pid)}/status`, 'latin1'),
  );
  return Number(line?.[1] ?? Number.NaN) * 1024;
}

/** Proportional memory (PSS) of a process in bytes: each shared page is divided among the processes that use it. */
export function proportionalBytesOf(pid: number): number {
  const totals = readFileSync(`/proc/${String(pid)}/smaps_rollup`, 'latin1');
  return Number(/^Pss:\s+(\d+) kB$/m.exec(totals)?.[1] ?? Number.NaN) * 1024;
}

/** How often the main thread of a process has gone to sleep, and so has been woken. */
export function wakeUpsOf(pid: number): number {
  const status = readFileSync(`/proc/${String(pid)}/status`, 'latin1');
  return Number(/^voluntary_ctxt_switches:\s+(\d+)$/m.exec(status)?.[1] ?? Number.NaN);
}
