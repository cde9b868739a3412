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

  it('logs the same warning at most once in 10 s, from whichever address the datagrams come', () => {
    log.dropped('mac', '192.0.2.1');
    log.dropped('mac', '192.0.2.2');
    log.dropped('replay', '192.0.2.1');
    expect(lines).toHaveLength(2);
    nowMs = 9_999;
    log.dropped('mac', '192.0.2.1');
    expect(lines).toHaveLength(2);
    nowMs = 10_000;
    log.dropped('mac', '192.0.2.1');
    expect(lines).toHaveLength(3);
  });

  it('logs the leases of 100 shards in 10 s, and says that there are more', () => {
    for (let shard = 0; shard < 1024; shard++)
      log.effect({ kind: 'lease', shard: String(shard), epoch: 1, held: false });
    expect(lines).toHaveLength(101);
    expect(lines.at(-1)).toContain('more shards');
    nowMs = 10_000;
    log.effect({ kind: 'lease', shard: '0', epoch: 1, held: true });
    expect(lines.at(-1)).toContain('gained lease');
  });

  const warnings = (): string[] => lines.filter((line) => line.includes('"level":"warn"'));

  it('warns of nothing that every planned drain causes', () => {
    log.rejected('', 'handshake', 'ECONNRESET');
    log.effect({ kind: 'note', code: 'copies-discarded', shard: 'T', pod: 'B', text: 'deleted copies' });
    log.effect({ kind: 'note', code: 'roster-adopted', shard: '', pod: '', text: 'adopted roster 2' });
    log.effect({ kind: 'lease', shard: 'T', epoch: 1, held: false });
    log.effect({ kind: 'member', pod: 'B', alive: false, reason: 'B is silent' });
    log.rejected('B', 'timeout', '');
    log.rejected('B', 'given-up', '');
    expect(warnings()).toEqual([]);
  });

  it('warns of a lease that is lost otherwise, of a living peer that cannot be reached, and of wrong keys', () => {
    log.effect({ kind: 'note', code: 'roster-adopted', shard: '', pod: '', text: 'adopted roster 2' });
    nowMs = 2000;
    log.effect({ kind: 'lease', shard: 'T', epoch: 1, held: false });
    for (const alive of [false, true]) log.effect({ kind: 'member', pod: 'B', alive, reason: '' });
    log.rejected('B', 'timeout', '');
    log.effect({ kind: 'member', pod: 'C', alive: false, reason: '' });
    log.rejected('C', 'handshake', 'ERR_SSL_TLSV1_ALERT_UNKNOWN_PSK_IDENTITY');
    expect(warnings()).toHaveLength(3);
  });

  it('logs each of 5,000 different warnings', () => {
    for (let pod = 0; pod < 5_000; pod++) log.unsent(`pod-${String(pod)}`, 'ENETUNREACH');
    expect(lines).toHaveLength(5_000);
  });
});
