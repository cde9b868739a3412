import { Writable } from 'node:stream';
import type { Counter, Gauge } from 'prom-client';
import { createLogger, format, transports, type Logger } from 'winston';
import { LINE_KINDS, type LineKind } from './line-output.ts';
import { standardOutput } from './standard-output.ts';

export type { Logger } from 'winston';

/** The metrics of a process's standard output. */
export interface OutputMetrics {
  readonly outputLost: Counter<'kind'>;
  readonly outputWaitingBytes: Gauge;
  onScrape(sample: () => void): void;
}

/** Returns a logger that writes one JSON object per line to standard output, after `mask` has taken the secrets out. */
export function newLogger(
  level: string,
  fields: Record<string, unknown>,
  mask = (line: string): string => line,
): Logger {
  const stream = new Writable({
    decodeStrings: false,
    write: (line: string, _encoding, done) => {
      standardOutput().write('log', mask(line.trimEnd()));
      done();
    },
  });
  return createLogger({
    level,
    defaultMeta: fields,
    format: format.combine(format.timestamp(), format.json()),
    transports: [new transports.Stream({ stream })],
  });
}

/** Counts the lines that standard output does not take, and logs their number once it takes lines again. */
export function reportOutput(log: Logger, metrics: OutputMetrics): void {
  const output = standardOutput();
  const counted: Record<LineKind, number> = { cdr: 0, log: 0 };
  output.onLosses = ({ cdr: cdrs, error, log: logLines }) => {
    log.error('standard output has lost lines', { code: 'OUTPUT_LOST', cdrs, logLines, error });
  };
  metrics.onScrape(() => {
    metrics.outputWaitingBytes.set(output.waitingBytes);
    for (const kind of LINE_KINDS.filter((each) => output.lost[each] > counted[each])) {
      metrics.outputLost.inc({ kind }, output.lost[kind] - counted[kind]);
      counted[kind] = output.lost[kind];
    }
  });
}
