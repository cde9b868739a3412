import { open, stat, type FileHandle } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import { KubeError, type KubeApi, type ObjectRef } from '../../../src/kube/api.ts';
import { PODS } from '../../../src/kube/kinds.ts';
import type { Pod } from '../../../src/kube/objects.ts';
import { LineSplitter } from './line-splitter.ts';
import { pause } from '../../until.ts';
import type { PodProcesses } from './pod-processes.ts';
import { isTrue } from './watch.ts';

const POLL_MS = 200;
/** Only the end of a longer log is read. */
const MOST_BYTES = 16 * 1024 * 1024;

/** A request for the log of a pod. */
export interface LogRequest {
  ref: ObjectRef;
  query: URLSearchParams;
}

/** Answers with what a pod's process wrote, and with `follow` with all that it goes on to write. */
export async function answerLog(
  { api, processes }: { api: KubeApi; processes?: PodProcesses },
  { ref, query }: LogRequest,
  response: ServerResponse,
): Promise<void> {
  const pod = await api.get(PODS, ref);
  checkContainer(pod, query.get('container') ?? '');
  const previous = isTrue(query, 'previous');
  const file = processes?.logFile(pod.metadata.uid ?? '', previous) ?? '';
  const handle = await open(file).catch(() => {
    const what = previous ? 'previous container' : 'container';
    throw new KubeError(400, 'BadRequest', `${what} of pod "${ref.name}" has written no log`);
  });
  try {
    const log = new LogReader(handle, isTrue(query, 'timestamps'));
    response.writeHead(200, { 'content-type': 'text/plain' });
    response.write(chosen(await log.read(), query).join(''));
    // After a restart the file is another one: the log of a container ends with it.
    while (isTrue(query, 'follow') && !response.destroyed) {
      const isOver = !(await isWritten(api, pod)) || (await stat(file)).ino !== (await handle.stat()).ino;
      response.write((await log.read()).map(({ text }) => text).join(''));
      if (isOver) break;
      await pause(POLL_MS);
    }
  } finally {
    await handle.close();
    response.end();
  }
}

interface Line {
  /** With its end. */
  text: string;
  /** Milliseconds since 1970. */
  atMs: number;
}

/** Reads the lines of a log from where it stopped. */
class LogReader {
  readonly #handle: FileHandle;
  readonly #withTimestamps: boolean;
  readonly #splitter = new LineSplitter();
  #position = -1;
  #atMs = 0;

  constructor(handle: FileHandle, withTimestamps: boolean) {
    this.#handle = handle;
    this.#withTimestamps = withTimestamps;
  }

  async read(): Promise<Line[]> {
    const { size } = await this.#handle.stat();
    const from = this.#position < 0 ? Math.max(0, size - MOST_BYTES) : this.#position;
    if (size <= from) return [];
    const { bytesRead, buffer } = await this.#handle.read(Buffer.alloc(size - from), 0, size - from, from);
    this.#position = from + bytesRead;
    return this.#splitter.push(buffer.subarray(0, bytesRead)).map((line) => this.#lineOf(line));
  }

  /** Log lines of Rehome say their time; others have that of the line before. */
  #lineOf(line: string): Line {
    const [, timestamp = ''] = /"timestamp":"([^"]+)"/.exec(line) ?? [];
    this.#atMs = Date.parse(timestamp) || this.#atMs;
    const stamp = this.#withTimestamps ? `${new Date(this.#atMs).toISOString()} ` : '';
    return { text: `${stamp}${line}\n`, atMs: this.#atMs };
  }
}

/** The lines that `sinceSeconds`, `sinceTime` and `tailLines` leave. */
function chosen(lines: readonly Line[], query: URLSearchParams): string[] {
  const seconds = query.get('sinceSeconds');
  const sinceMs =
    seconds === null ? Date.parse(query.get('sinceTime') ?? '') : Date.now() - Number(seconds) * 1000;
  const recent = lines.filter(({ atMs }) => !(atMs < sinceMs)).map(({ text }) => text);
  const tail = query.get('tailLines');
  return tail === null ? recent : recent.slice(Math.max(0, recent.length - Number(tail)));
}

function checkContainer({ metadata, spec }: Pod, name: string): void {
  if (name === '' || spec.containers.some((container) => container.name === name)) return;
  throw new KubeError(400, 'BadRequest', `container ${name} is not valid for pod ${metadata.name}`);
}

/** Whether the pod is there and its container may still write. */
async function isWritten(api: KubeApi, { metadata }: Pod): Promise<boolean> {
  const { namespace = '', name, uid } = metadata;
  const pod = await api.get(PODS, { namespace, name }).catch(() => undefined);
  return pod?.metadata.uid === uid && !['Succeeded', 'Failed'].includes(pod?.status?.phase ?? '');
}
