import { voterOf } from '../../../src/common/voter-names.ts';
import type { IssuedList, Observed, ObservedPod } from '../../../src/reconcile/views/observed.ts';
import { issuedList } from '../../../src/reconcile/sites/site-list.ts';
import type { Plan } from '../../../src/reconcile/step.ts';
import type { MemberStatus, PodStatus } from '../../../src/schema/reports/pod-report.ts';
import { memberOf } from './sim-pod.ts';
import { SimulatedCluster } from './world.ts';

const SITE_NAMES = ['fra', 'ams', 'par'];

/** `spec.sites` of the site fra. */
export const SITES = {
  self: 'fra',
  voters: SITE_NAMES.map((site) => ({ site, mesh: `${site}.example:7946` })),
  keysSecretName: 'shared',
};

/** The only pod of the site ams. */
export const FOREIGN_POD = 'ams-edge-0.0000aaaa';

/** The site fra of a simulated cluster. The site ams has one pod, and par only a voter. */
export class SimulatedSite extends SimulatedCluster {
  /** Sites of which nothing is heard. */
  readonly silent = new Set<string>();
  /** Replaces fields in the status that each pod reports. */
  reported: Partial<PodStatus> = {};
  #issued: IssuedList | undefined;

  constructor(written: Record<string, unknown> = {}, nodes?: readonly string[]) {
    super({ sites: SITES, ...written }, nodes);
    this.isFrozen = (owner): boolean => owner === FOREIGN_POD || this.silent.size > 1;
  }

  /** A site that has settled, with calls in each shard. */
  static running(written: Record<string, unknown> = {}, nodes?: readonly string[]): SimulatedSite {
    const site = new SimulatedSite(written, nodes);
    site.settle();
    for (const shard of site.ownership.values()) shard.dialogs = 5;
    site.run(15);
    site.events.length = 0;
    return site;
  }

  changeSites(fields: Record<string, unknown>): void {
    this.change({ sites: { ...SITES, ...fields } });
  }

  /** The pod of ams gets all shards. */
  sendAbroad(): void {
    for (const shard of this.ownership.values())
      Object.assign(shard, { owner: FOREIGN_POD, epoch: shard.epoch + 1, standbys: [], inSync: [] });
  }

  /** The pod of ams hands all shards to the pods of fra in turn. */
  returnHome(): void {
    for (const [index, [shard, state]] of [...this.ownership].entries()) {
      const pod = this.pods[index % this.pods.length];
      if (pod === undefined) return;
      Object.assign(state, { owner: memberOf(pod), epoch: state.epoch + 1 });
      const { dialogs, epoch } = state;
      const counts = { dialogs, rehomed: dialogs, kept: 0, lost: 0, durationMs: 100 };
      pod.takeovers = [
        ...pod.takeovers,
        { shard, epoch, claim: 'handover', from: FOREIGN_POD, why: '', startedAtMs: this.nowMs, ...counts },
      ];
    }
  }

  condition(type: string): string {
    const found = this.status?.conditions.find((each) => each.type === type);
    return `${found?.status ?? ''} ${found?.reason ?? ''}: ${found?.message ?? ''}`;
  }

  get warnings(): string[] {
    return this.events
      .filter(({ eventType }) => eventType === 'Warning')
      .map(({ eventReason }) => eventReason);
  }

  override perform(planned: Plan): void {
    super.perform(planned);
    for (const step of planned.steps) if (step.type === 'sendState') this.#issued = issuedList(step.state);
  }

  override tick(): void {
    for (const pod of this.pods) {
      pod.sick = pod.state?.settings?.sites?.drainTo !== undefined;
      pod.readiness = pod.sick && pod.state?.cordoned === false ? 'SiteDrained' : 'Unready';
    }
    super.tick();
  }

  override observed(): Observed {
    const { operator, pods, ...rest } = super.observed();
    return {
      ...rest,
      pods: pods.map((pod) => this.#withSites(pod)),
      operator: { ...operator, siteList: this.#issued },
    };
  }

  #withSites(pod: ObservedPod): ObservedPod {
    const { report } = pod;
    if (report === undefined) return pod;
    const { members, roster, shards } = report.status;
    const remote = this.silent.has('ams') ? [] : [FOREIGN_POD];
    const left = [...this.ownership.values()].filter(({ owner }) => owner !== FOREIGN_POD).length;
    const drain = { to: 'ams', shards: left, calls: left, callsThroughPods: left };
    const status: PodStatus = {
      ...report.status,
      site: 'fra',
      roster: { ...roster, majority: 2 },
      members: [...members.map((each) => ({ ...each, site: 'fra', voter: false })), ...this.#others()],
      shards: shards.map((each) => ({
        ...each,
        home: each.shard.slice(0, 3),
        acting: each.acting && this.silent.size < 2,
        copies: each.role === 'owner' ? 0 : (this.ownership.get(each.shard)?.dialogs ?? 0),
        standbysInSync: each.role === 'owner' ? [...each.standbysInSync, ...remote] : [],
      })),
      ...(this.pod(pod.metadata.name).sick && { siteDrain: drain }),
      ...this.reported,
    };
    return { ...pod, report: { ...report, voterId: '', status } };
  }

  #others(): MemberStatus[] {
    const member = (pod: string, role: MemberStatus['role'], site: string): MemberStatus => {
      const alive = !this.silent.has(site);
      return { pod, role, site, alive, linked: alive, voter: role === 'witness' };
    };
    return [
      member(FOREIGN_POD, 'proxy', 'ams'),
      ...SITE_NAMES.map((site) => member(voterOf(site), 'witness', site)),
    ];
  }
}
