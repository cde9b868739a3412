import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { isatty } from 'node:tty';
import { KubeconfigError } from '../kube/credentials/access.ts';
import type { CommandLine } from './command-line.ts';
import type { ConsoleContext, Session } from './console-context.ts';

/** The context of a command that a user runs in a terminal. `local`: the kubeconfig to use if there is no other one. */
export function processContext(local?: string): ConsoleContext {
  const interrupted = interruption();
  return {
    stdout: process.stdout,
    stderr: process.stderr,
    connect: (line) => connect(line, local),
    pause: (ms) => setTimeout(ms, undefined, { signal: interrupted }).catch(() => undefined),
    confirm: isatty(0) ? (question) => confirm(question, interrupted) : undefined,
    interrupted,
  };
}

async function confirm(question: string, signal: AbortSignal): Promise<boolean> {
  process.stderr.write(`${question} [y/N] `);
  for await (const answer of createInterface({ input: process.stdin, signal }))
    return /^y(?:es)?$/i.test(answer.trim());
  return false;
}

async function connect(line: CommandLine, local: string | undefined): Promise<Session> {
  const kubeconfig = line.text('kubeconfig');
  const context = line.text('context');
  const named = { kubeconfig: kubeconfig || undefined, context: context || undefined };
  // The Kubernetes library is large, so a command that speaks only to pods does not load it.
  const { findAccess } = await import('../kube/credentials/find-access.ts');
  const { RestClient } = await import('../kube/rest-client.ts');
  const access = findAccess(named) ?? findAccess({ ...named, kubeconfig: local });
  if (access === undefined)
    throw new KubeconfigError(
      'there is no kubeconfig; "rehome local" starts a cluster on this machine. Without Kubernetes, name a pod with --url, --config or REHOME_URL',
    );
  const api = new RestClient({ ...access, random: Math.random });
  return {
    api,
    namespace: line.text('namespace') || (access.namespace ?? 'default'),
    readPod: (pod, port, path, signal) => api.readPod(pod, port, path, signal),
    readPath: (path) => api.readPath(path),
  };
}

/** Aborted at the first Ctrl-C, or when the output is closed; the second Ctrl-C ends the process. */
function interruption(): AbortSignal {
  const controller = new AbortController();
  const abort = (): void => {
    controller.abort();
  };
  process.once('SIGINT', abort);
  process.stdout.once('error', abort);
  return controller.signal;
}
