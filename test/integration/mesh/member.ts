import { join } from 'node:path';
import { createLogger, transports } from 'winston';
import type { MeshConfig } from '../../../src/mesh/node/mesh-config.ts';
import { MeshNode } from '../../../src/mesh/node/mesh-node.ts';
import { VoterFile } from '../../../src/mesh/node/voter-file.ts';
import { ProxyMetrics } from '../../../src/proxy/base/metrics.ts';

// A member as a process. Its argument is the config as JSON; it prints each effect as a line of JSON.
const { dataDir, ...config } = JSON.parse(process.argv[2] ?? '') as MeshConfig & { dataDir: string };
const acting = new Map<string, boolean>();

const node = await MeshNode.open({
  config,
  store: new VoterFile(join(dataDir, 'voter')),
  source: { read: () => Buffer.from('record') },
  onEffect: (effect) => {
    if (effect.kind === 'takenOver') {
      node.put({ shard: effect.shard, key: `by ${config.pod}`, version: 1, prompt: true });
      print({ kind: effect.kind, keys: effect.records.map(({ key }) => key), why: effect.why });
    } else if (effect.kind === 'member') {
      print({ kind: effect.kind, pod: effect.pod, alive: effect.alive, why: effect.reason });
    } else {
      print({ kind: effect.kind });
    }
  },
  log: createLogger({ silent: true, transports: [new transports.Console()] }),
  metrics: new ProxyMetrics(),
  clock: { nowMs: () => performance.now() },
  random: Math.random,
});

setInterval(() => {
  for (const shard of config.shards) {
    const mayAct = node.mayAct(shard);
    if (acting.get(shard) !== mayAct) print({ kind: mayAct ? 'acting' : 'idle' });
    acting.set(shard, mayAct);
  }
}, 5);
// The interval prints changes only, so it cannot show what holds at the moment of waking up.
process.on('SIGCONT', () => {
  print({ kind: 'awake', mayAct: config.shards.some((shard) => node.mayAct(shard)) });
});
await node.start();

function print(line: object): void {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}
