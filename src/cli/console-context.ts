import type { KubeApi, ObjectRef } from '../kube/api.ts';
import type { CommandLine } from './command-line.ts';

/** The cluster that a command speaks to. */
export interface Session {
  readonly api: KubeApi;
  /** Namespace of objects for which the command line names none. */
  readonly namespace: string;
  /** What a pod serves over HTTP, read through the API server. Rejects with KubeError. */
  readonly readPod: (pod: ObjectRef, port: number, path: string, signal?: AbortSignal) => Promise<string>;
  /** What the API server itself serves at a path, such as the log of a pod. Rejects with KubeError. */
  readonly readPath: (path: string) => Promise<string>;
}

export interface ConsoleContext extends ConsoleOutput {
  /** The cluster that kubectl would use with the same options. Rejects with KubeconfigError if there is none. */
  readonly connect: (line: CommandLine) => Promise<Session>;
  /** Waits, at most until `interrupted`. */
  readonly pause: (ms: number) => Promise<void>;
  /** Asks the user for a yes; undefined without a terminal. */
  confirm: ((question: string) => Promise<boolean>) | undefined;
  /** Aborted by Ctrl-C. */
  readonly interrupted: AbortSignal;
}

/** Where a command writes. */
export interface ConsoleOutput {
  readonly stdout: { write(text: string | Uint8Array): unknown; readonly isTTY?: boolean };
  readonly stderr: { write(text: string): unknown };
}

/** Exit code when a command failed. */
export const EXIT_FAILED = 1;
/** Exit code when the command line is wrong. */
export const EXIT_USAGE = 2;
