import { failureText } from '../../runtime/failure-text.ts';
import { VERSION } from '../../runtime/version.ts';
import type { PodDetails } from '../../schema/reports/pod-report.ts';
import { askPod, type PodSource } from '../pods/ask-pods.ts';
import type { Redaction } from './redaction.ts';

/** How many lines of each log a report has. */
export const LOG_LINES = 5000;

/** The files of a report. Nothing gets in without its redaction, and what cannot be read is noted instead of failing the report. */
export class ReportFiles {
  readonly redaction: Redaction;
  readonly texts: Map<string, string> = new Map();
  /** A line for each part that could not be read. */
  readonly missing: string[] = [];
  /** The version of each part of the installation. */
  readonly versions: Record<string, string> = { command: VERSION, 'Node of the command': process.version };

  constructor(redaction: Redaction) {
    this.redaction = redaction;
  }

  add(name: string, value: unknown): void {
    this.texts.set(name, `${JSON.stringify(this.redaction.value(value), undefined, 2)}\n`);
  }

  addLog(name: string, text: string): void {
    this.texts.set(`logs/${name}.log`, this.redaction.log(text));
  }

  /** Resolves to the result of `read`, or to undefined if it fails. */
  async attempt<T>(what: string, read: () => Promise<T> | T): Promise<T | undefined> {
    try {
      return await read();
    } catch (error) {
      this.missing.push(this.redaction.text(`${what}: ${failureText(error)}`));
      return undefined;
    }
  }

  /** Adds what these pods say about themselves. */
  async addStatuses(pods: readonly PodSource[]): Promise<void> {
    const asked = pods.map((pod) =>
      this.attempt(`status of ${pod.name}`, () => askPod<PodDetails>(pod, '/debug/status')),
    );
    const statuses = (await Promise.all(asked)).filter((status) => status !== undefined);
    for (const { pod, version = 'unknown' } of statuses) this.versions[pod] = version;
    if (statuses.length > 0) this.add('status.json', statuses);
  }
}
