import { beforeEach, describe, expect, it } from '@jest/globals';
import { createLogger, transports } from 'winston';
import { Writable } from 'node:stream';
import { MeshLog } from '../../../../src/mesh/node/mesh-log.ts';
import { ProxyMetrics } from '../../../../src/proxy/base/metrics.ts';

describe('MeshLog', () => {
  let nowMs: number;
  let lines: string[];
  let log: MeshLog;

  beforeEach(() => {
    nowMs = 0;
    lines = [];
    const stream = new Writable({
      write: (line: Buffer, _encoding, done) => {
        lines.push(line.toString());
        done();
      },
    });
    const logger = createLogger({ transports: [new transports.Stream({ stream })] });
    log = new MeshLog(logger, new ProxyMetrics(), () => nowMs);
  });

  it('logs the same warning at most once in 10 s', () => {
    log.dropped('mac', '192.0.2.1');
    log.dropped('mac', '192.0.2.1');
    log.dropped('mac', '192.0.2.2');
    expect(lines).toHaveLength(2);
    nowMs = 9_999;
    log.dropped('mac', '192.0.2.1');
    expect(lines).toHaveLength(2);
    nowMs = 10_000;
    log.dropped('mac', '192.0.2.1');
    expect(lines).toHaveLength(3);
  });

  it('logs each of 5,000 different warnings', () => {
    for (let port = 0; port < 5_000; port++) log.dropped('mac', `192.0.2.1:${String(port)}`);
    expect(lines).toHaveLength(5_000);
  });
});
