import { hostPortKey } from '../../../common/host-port.ts';
import type { EditableLeg, Leg, PeerAddress } from '../../../dialog/record/record.ts';
import type { ServerState } from '../../../schema/reports/pod-report.ts';
import { withSite, type TargetConfig } from '../../../schema/config/proxy-config.ts';
import type { TargetServer } from '../../transport/dns/target-hosts.ts';
import type { CallTraits } from './probe-request.ts';

/** Why a server drains, and how logs and reports say it. */
export const DRAIN_CAUSES = {
  unlisted: 'no longer in its target',
  terminating: 'its pod is terminating',
  cordoned: 'cordoned',
  nodeCordoned: 'its node is cordoned',
  requested: 'a drain request waits for it',
} as const;

export type DrainCause = keyof typeof DRAIN_CAUSES;

/** How the pod reaches a server. */
export interface ServerPath {
  /** The listener that sends there. */
  readonly via: string;
  readonly address: TargetServer;
  readonly calls: CallTraits;
}

/** One address and port of one target, as this pod knows it. `Servers` changes its state. */
export class Server implements PeerAddress {
  readonly target: string;
  readonly address: string;
  readonly port: number;
  /** The address and port, as users write them. */
  readonly name: string;
  /** The site that it belongs to; '' for none. */
  site = '';
  /** Whether the server is in another site than this pod. */
  isRemote = false;
  /** Whether this pod may send there. If not, its address may also be that of another server. */
  isReached = true;
  /** Why it drains, as the pods of its site say, if it is remote. */
  toldDrain: DrainCause | undefined;
  /** The last settings of its target; undefined if this pod has never had any. */
  settings: TargetConfig | undefined;
  /** One path for each listener and transport; none if no route leads to the server and it has no calls. */
  paths: readonly ServerPath[] = [];
  state: ServerState = 'up';
  /** Why it gets no new calls, also while it is lost; undefined if it does. */
  drainCause: DrainCause | undefined;
  /** What the config, DNS or its Service says of it. */
  listing: 'ready' | 'unready' | Exclude<DrainCause, 'cordoned' | 'requested'> = 'unlisted';
  /** Whether a user has cordoned it. */
  isCordoned = false;
  /** Whether a drain request waits for it. */
  isRequested = false;
  /** Whether it is, or was, an endpoint of a Service. */
  isEndpoint = false;
  /** How its probes fail; '' if they do not. */
  whyDown = '';
  /** Whether it has ever answered a probe, of any pod. The silence of a server that ignores OPTIONS proves nothing. */
  hasAnswered = false;
  /** Whether it has ever responded to a request other than a probe, or has placed a call, at any pod. */
  isHeard = false;
  /** When it last left a new call of this pod without a response, by `monotonicMs`. Any later response resets it. */
  missedCallMs = -Infinity;
  /** The servers of its target, itself included. */
  siblings: readonly Server[] = [this];
  /** When it last answered a probe of this pod, by `wallMs`. */
  answeredMs = 0;
  /** Probes in a row that it has not answered, and that this pod has no reason to blame itself for. */
  silences = 0;
  /** Whether the server has left its Service. Its pod has ended or has only lost a label, and one probe tells which. */
  mayHaveEnded = false;
  isLost = false;
  /** Why a restart between two probes cannot be noticed; '' if it can, or if that is not known. */
  whyRestartsUnnoticed = '';
  /** Its calls on this pod, ringing ones included. */
  ownCalls = 0;
  /** Its calls on the other pods. */
  otherCalls = 0;

  constructor(target: string, { address, port }: PeerAddress) {
    this.target = target;
    this.address = address;
    this.port = port;
    this.name = hostPortKey(address, port);
  }

  /** `name` with its site. */
  get fullName(): string {
    return withSite(this.name, this.site);
  }

  /** How messages between pods name it. */
  get identity(): Pick<Server, 'address' | 'port' | 'site' | 'target'> {
    const { address, port, site, target } = this;
    return { target, address, port, site };
  }

  /**
   * Whether a leg names this server. The site counts, since a server may have replaced one with the same address in
   * another site.
   */
  isOf({ server, site, target }: Leg): boolean {
    const isThere = this.target === target && this.address === server?.address && this.port === server.port;
    return isThere && (site === this.site || (site === '' && this.isReached));
  }

  /** Has a leg name this server. */
  assignTo(leg: EditableLeg): void {
    leg.server = { address: this.address, port: this.port };
    leg.site ||= this.site;
  }

  /**
   * The names that users may give the server: `name`, and the host names that lead to it, each with its port. If this
   * pod does not reach the server, a name counts only together with the site.
   */
  get names(): string[] {
    const hosts = this.paths.flatMap(({ address }) => address.serverName ?? []);
    const plain = [this.name, ...hosts.map((host) => hostPortKey(host, this.port))];
    if (this.site === '') return plain;
    const sited = plain.map((name) => withSite(name, this.site));
    return this.isReached ? [...plain, ...sited] : sited;
  }

  /** Whether only the config of another site counts for it: this pod does not reach it, or does not list it. */
  get isForeign(): boolean {
    return this.isRemote && (!this.isReached || this.listing === 'unlisted');
  }

  isNear(other: Server): boolean {
    return this.site === other.site;
  }

  /** Its calls on all pods. */
  get calls(): number {
    return this.ownCalls + this.otherCalls;
  }

  /** Whether new calls may still go there. A cordoned node must not take the last server of a target out of service. */
  get mayGetCalls(): boolean {
    if (!this.isReached) return false;
    return this.drainCause === undefined || this.drainCause === 'nodeCordoned';
  }

  /** Whether its target may ignore OPTIONS, because none of its servers has ever answered one. */
  get mayIgnoreProbes(): boolean {
    return !this.hasAnswered && !this.siblings.some(({ hasAnswered }) => hasAnswered);
  }

  /** Whether the pod does anything about its calls when it is lost. */
  get isWatched(): boolean {
    return (this.settings?.whenServerLost ?? 'Keep') !== 'Keep';
  }
}
