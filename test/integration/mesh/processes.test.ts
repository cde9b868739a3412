import { spawn, type ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { TestCluster, until } from './mesh-cluster.ts';

const PODS = ['edge-0', 'edge-1', 'edge-2'];
const SHARD = 'edge-00';
const MEMBER = fileURLToPath(new URL('member.ts', import.meta.url));
const LIMIT_MS = 60_000;
/** On a busy machine, an owner may have missed responses to its own probes before it was paused. */
const SILENCE = /silent|receives no probe responses/;
/** Members of other processes may have to wait for their turn on a busy machine. */
const FAILOVER = { suspectAfterMs: 3000, delayMs: 0, trustReset: true };

/** A line of a member's output, and when it arrived. */
interface Line {
  kind: string;
  pod?: string;
  alive?: boolean;
  mayAct?: boolean;
  why?: string;
  keys?: string[];
  atMs: number;
}

class Member {
  readonly name: string;
  readonly lines: Line[] = [];
  readonly child: ChildProcess;

  constructor(name: string, config: object) {
    this.name = name;
    this.child = spawn(process.execPath, ['--no-warnings', MEMBER, JSON.stringify(config)], {
      stdio: ['ignore', 'pipe', 'inherit'],
      env: { ...process.env, NODE_OPTIONS: '' },
    });
    const { stdout } = this.child;
    if (stdout === null) throw new Error('no output');
    createInterface(stdout).on('line', (line) => {
      this.lines.push({ ...(JSON.parse(line) as Line), atMs: performance.now() });
    });
  }

  /** Whether it may act for the shard. */
  get isActing(): boolean {
    return this.lines.findLast(({ kind }) => kind === 'acting' || kind === 'idle')?.kind === 'acting';
  }

  since(atMs: number, kind: string): Line[] {
    return this.lines.filter((line) => line.kind === kind && line.atMs >= atMs);
  }

  signal(signal: NodeJS.Signals): number {
    this.child.kill(signal);
    return performance.now();
  }
}

describe('A mesh of three processes', () => {
  let cluster: TestCluster;
  let members: Member[];

  beforeEach(async () => {
    cluster = await TestCluster.create(PODS, [SHARD]);
    members = PODS.map((pod) => new Member(pod, cluster.config(pod, { failover: FAILOVER })));
  });

  afterEach(async () => {
    for (const member of members) member.signal('SIGKILL');
    await cluster.end();
  });

  const settled = async (): Promise<[Member, Member, Member]> => {
    const owner = await until('an owner', () => members.find((member) => member.isActing), LIMIT_MS);
    await until('an acknowledged record', () => owner.since(0, 'acknowledged').length > 0, LIMIT_MS);
    const [b, c] = members.filter((member) => member !== owner);
    if (b === undefined || c === undefined) throw new Error('three members');
    return [owner, b, c];
  };

  it(
    'replaces a killed owner as soon as connections to it are refused',
    async () => {
      const [owner, ...others] = await settled();
      const killedMs = owner.signal('SIGKILL');
      const next = await until('another owner', () => others.find(({ isActing }) => isActing), LIMIT_MS);
      const [takeover] = next.since(killedMs, 'takenOver');
      expect(takeover?.why).toContain('refuses connections');
      expect(takeover?.keys).toEqual([`by ${owner.name}`]);
    },
    LIMIT_MS * 2,
  );

  it(
    'replaces a paused owner after its silence; when it wakes up, it does not act',
    async () => {
      const [owner, ...others] = await settled();
      const stoppedMs = owner.signal('SIGSTOP');
      const next = await until('another owner', () => others.find(({ isActing }) => isActing), LIMIT_MS);
      expect(next.since(stoppedMs, 'takenOver')[0]?.why).toMatch(SILENCE);
      const awakeMs = owner.signal('SIGCONT');
      const awake = await until('the former owner to wake up', () => owner.since(0, 'awake')[0], LIMIT_MS);
      expect(awake.mayAct).toBe(false);
      await until(
        'the former owner to learn of its successor',
        () => owner.since(awakeMs, 'lost').length > 0 && !owner.isActing,
        LIMIT_MS,
      );
      expect(owner.since(awakeMs, 'acting')).toEqual([]);
      await until(
        'the former owner to be alive again',
        () => next.since(awakeMs, 'member').some(({ alive }) => alive),
        LIMIT_MS,
      );
    },
    LIMIT_MS * 2,
  );

  it(
    'does not consider its peers dead after a pause of its own',
    async () => {
      const [owner, sleeper] = await settled();
      sleeper.signal('SIGSTOP');
      await until(
        'the paused pod to count as dead',
        () => owner.lines.some(({ pod, alive }) => pod === sleeper.name && alive === false),
        LIMIT_MS,
      );
      const awakeMs = sleeper.signal('SIGCONT');
      await until(
        'the paused pod to be alive again',
        () => owner.since(awakeMs, 'member').some(({ pod, alive }) => pod === sleeper.name && alive),
        LIMIT_MS,
      );
      await new Promise((resolve) => setTimeout(resolve, 500));
      expect(sleeper.since(awakeMs, 'member').filter(({ alive }) => alive === false)).toEqual([]);
      expect(owner.isActing).toBe(true);
    },
    LIMIT_MS * 2,
  );
});
