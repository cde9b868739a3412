import type { MeshEffect, MeshReport } from '../protocol/index.ts';
import type { MeshInstruments } from './instruments.ts';

const SHARD_ROLES = ['owner', 'standby', 'holder', 'none'] as const;

/** Updates the metrics of the mesh. */
export class MeshMetrics {
  readonly #metrics: MeshInstruments;
  readonly #nowMs: () => number;
  /** When each peer was last heard from. */
  readonly #heardAtMs = new Map<string, number>();
  readonly #deadAtMs = new Map<string, number>();

  constructor(metrics: MeshInstruments, nowMs: () => number) {
    this.#metrics = metrics;
    this.#nowMs = nowMs;
  }

  /** Something has arrived from a peer. */
  received(pod: string, streamBytes: number): void {
    this.#heardAtMs.set(pod, this.#nowMs());
    if (streamBytes > 0) this.#metrics.meshReceivedBytes.inc(streamBytes);
  }

  /** Bytes were written to a stream. */
  sent(streamBytes: number): void {
    this.#metrics.meshBytes.inc(streamBytes);
  }

  /** Updates the metrics that an effect concerns. */
  effect(effect: MeshEffect): void {
    if (effect.kind === 'note') this.#metrics.meshNotes.inc({ code: effect.code });
    else if (effect.kind === 'member') this.#member(effect.pod, effect.alive);
    else if (effect.kind === 'takenOver' && effect.reason === 'dead')
      this.#takenOver(effect.previous?.pod ?? '');
  }

  /** Updates the gauges before a scrape. */
  sample(report: MeshReport, waitingBytes: number): void {
    const { members, shards } = report;
    const metrics = this.#metrics;
    // With fixed voters, only the witnesses are counted, because an alert compares these numbers with a majority.
    const others = report.lists ? members.filter(({ role }) => role === 'witness') : members;
    const alive = others.filter((member) => member.alive).length;
    const isMember = !report.lists || others.length < report.roster.members;
    metrics.meshMembers.set({ state: 'alive' }, alive + Number(isMember));
    metrics.meshMembers.set({ state: 'dead' }, others.length - alive);
    metrics.meshLinks.set(members.filter((member) => member.linked).length);
    metrics.meshWaitingBytes.set(waitingBytes);
    for (const role of SHARD_ROLES)
      metrics.shards.set({ role }, shards.filter((shard) => shard.role === role).length);
    metrics.shardsActing.set(shards.filter((shard) => shard.phase === 'active').length);
    // Only the owner knows what its standbys have acknowledged.
    const replicated = shards.filter((shard) => shard.role === 'owner' && shard.standbys.length > 0);
    metrics.unacknowledgedChanges.set(
      replicated.reduce((sum, shard) => sum + shard.sequence - shard.acknowledged, 0),
    );
    if (report.site !== '') this.#sampleSites(report);
    if (report.lists) this.#sampleListed(report);
  }

  #sampleListed({ members }: MeshReport): void {
    const proxies = members.filter(({ role }) => role === 'proxy');
    const alive = proxies.filter((proxy) => proxy.alive).length;
    this.#metrics.listedProxies.set({ state: 'alive' }, alive);
    this.#metrics.listedProxies.set({ state: 'dead' }, proxies.length - alive);
  }

  /** Each pod counts the unowned shards itself, since a monitor that sees only one site cannot add up the owned ones. */
  #sampleSites({ members, pod, shards, site, wantsRemoteCopies }: MeshReport): void {
    const { remoteCopies, shardsUnowned } = this.#metrics;
    const living = new Set(members.filter(({ alive }) => alive).map((member) => member.pod));
    const unowned = shards.filter(({ owner, phase }) =>
      owner?.pod === pod ? phase !== 'active' : !living.has(owner?.pod ?? ''),
    );
    shardsUnowned.set({ site }, unowned.length);
    remoteCopies.reset();
    for (const { remoteCopiesInSync, role, shard } of shards)
      if (role === 'owner' && wantsRemoteCopies) remoteCopies.set({ shard }, remoteCopiesInSync);
  }

  #member(pod: string, alive: boolean): void {
    if (alive) {
      this.#deadAtMs.delete(pod);
      return;
    }
    const nowMs = this.#nowMs();
    this.#deadAtMs.set(pod, nowMs);
    const heardAtMs = this.#heardAtMs.get(pod);
    if (heardAtMs !== undefined) this.#observe('noticed', nowMs - heardAtMs);
  }

  #takenOver(from: string): void {
    const deadAtMs = this.#deadAtMs.get(from);
    if (deadAtMs !== undefined) this.#observe('taken_over', this.#nowMs() - deadAtMs);
  }

  #observe(stage: string, ms: number): void {
    this.#metrics.failoverSeconds.observe({ stage }, ms / 1000);
  }
}
