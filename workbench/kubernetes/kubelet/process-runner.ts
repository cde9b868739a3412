/** How a process ended. */
export interface ProcessEnd {
  /** 128 and the signal's number if a signal ended it. */
  exitCode: number;
  signal?: number;
}

/** A process to start. */
export interface ProcessStart {
  image: string;
  argv: readonly string[];
  env: Readonly<Record<string, string>>;
  folder: string;
  /** Receives its output; an existing file becomes `previousLog`. */
  logFile: string;
}

/** A started process. */
export interface RunningProcess {
  readonly pid: number;
  signal(signal: NodeJS.Signals): void;
}

/** Starts processes of the program `rehome`. */
export interface ProcessRunner {
  /** Throws Error if it cannot be started; `onEnd` is called once, later. */
  start(what: ProcessStart, onEnd: (end: ProcessEnd) => void): RunningProcess;
}

/** File with the output of the previous process. */
export function previousLog(logFile: string): string {
  return `${logFile}.previous`;
}
