// Keeps the cluster registered at its targets (protocol §12).
//
// Invariants:
//
// 1. The pod whose REGISTER was accepted last holds the registration, whichever pod was meant to.
// 2. The holder gives a registration up only when another pod has one, or when the registrar does not serve the holder either.
//
// Example: A is cordoned, and hands over its last shard. All pods now see that B has to register, and let their requests to the carrier wait.
// A firewall drops the REGISTER of B. The requests go on through A, which renews its registration, and may not leave.
import { isDeepStrictEqual } from 'node:util';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { TargetRegistrationStatus } from '../../../schema/reports/pod-report.ts';
import { withSite, type ProxyConfig, type TargetConfig } from '../../../schema/config/proxy-config.ts';
import { uriParam } from '../../../sip/index.ts';
import { nearestFirst } from '../../../policy/sites/distance.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { ShardTable } from '../../cluster/placement.ts';
import { MOVE_MS, type RegisteredGateways } from '../../cluster/registered-trunks/registered-gateways.ts';
import type { Registration } from '../../cluster/registered-trunks/registered-servers.ts';
import { keepFlowOpen, type RegisteredFlowParts } from './registered-flow.ts';
import type { RegisteringTarget } from './register-request.ts';
import { RegisteringPods, type RegisteringPodsParts } from './registering-pods.ts';
import { RegistrationHandover } from './registration-handover.ts';
import { TargetRegistration, type TargetRegistrationParts } from './target-registration.ts';

/** How often a pod looks for what no event tells, such as the expiry of a registration, in ms. */
const CHECK_MS = 1_000;
/** The requests that are on their way through the former pod get this head start on the REGISTER, in ms. */
const LAST_REQUESTS_MS = 300;
/** How long the pod that an order names has for its REGISTER, in ms. */
const ORDER_MS = 2 * MOVE_MS;

/** A registration that this pod keeps up, and what it was made from. */
interface Active {
  readonly registration: TargetRegistration;
  readonly otherSites: readonly string[];
  target: RegisteringTarget;
  /** Set while another pod has to take the registration over. */
  handover?: RegistrationHandover | undefined;
}

export interface TargetRegistrationsParts
  extends RegisteredFlowParts, RegisteringPodsParts, TargetRegistrationParts {
  readonly config: ProxyConfig;
  readonly registeredGateways: RegisteredGateways;
  readonly shards: ShardTable;
  readonly touchReport: () => void;
}

export class TargetRegistrations {
  readonly #runtime: Runtime;
  readonly #parts: TargetRegistrationsParts;
  /** The registrations that this pod keeps up, by the name of the target. */
  readonly #active = new Map<string, Active>();
  /** The targets whose registration is not at the pod that should have it. */
  readonly #misplaced = new Set<string>();
  /** The pods that orders have named for targets. */
  readonly #ordered = new Map<string, { pod: string; untilMs: number }>();
  readonly #checks: RepeatedTask;
  #targets: readonly RegisteringTarget[];
  #isStarted = false;

  constructor(runtime: Runtime, parts: TargetRegistrationsParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#targets = parts.config.targets.filter(wantsRegister);
    this.#checks = new RepeatedTask(runtime.wheel, CHECK_MS, () => {
      this.update();
      return this.#isStarted && this.#targets.length > 0;
    });
  }

  /** Begins to register. To be called when the listeners are open. */
  start(): void {
    this.#isStarted = true;
    this.update();
  }

  /** Replaces the targets. */
  replace(targets: readonly TargetConfig[]): void {
    this.#targets = targets.filter(wantsRegister);
    const names = new Set(this.#targets.map(({ name }) => name));
    for (const name of this.#active.keys()) if (!names.has(name)) this.#stop(name);
    for (const name of this.#misplaced) if (!names.has(name)) this.#misplaced.delete(name);
    this.update();
  }

  /**
   * Starts or hands over this pod's registrations, after a change of shard owners, living pods or a registration's
   * holder.
   */
  update(): void {
    if (!this.#isStarted || this.#targets.length === 0) return;
    const { registered, shards } = this.#parts;
    const pods = new RegisteringPods(this.#parts, shards.all.sort());
    this.#checks.wake();
    for (const target of this.#targets) {
      const present = registered.of({ target: target.name, account: target.register.address });
      const due = this.#orderedFor(target.name, present) ?? pods.at(target.name, present);
      this.#noteMove(target.name, present, due);
      if (due === this.#parts.mesh.pod) this.#hold(target, present, pods.otherSites);
      else this.#handOver(target.name, present, due);
    }
  }

  /** An order gives the registrations at these targets to a pod of this site. All pods get that order. */
  moveTo(pod: string, targets: readonly string[]): void {
    const untilMs = this.#runtime.monotonicMs() + ORDER_MS;
    for (const { name } of this.#targets)
      if (targets.includes(name)) this.#ordered.set(name, { pod, untilMs });
    this.update();
  }

  /** Lets the registration at a target move to another server, after one of its servers has changed its state. */
  followServers(name: string): void {
    this.#active.get(name)?.registration.followServers();
  }

  stop(): void {
    this.#isStarted = false;
    for (const name of this.#active.keys()) this.#stop(name);
  }

  get reports(): TargetRegistrationStatus[] {
    return [...this.#active].map(([target, { handover, registration }]) => ({
      target,
      registered: registration.isRegistered,
      why: registration.why,
      ...(handover?.state && { handover: handover.state }),
    }));
  }

  #orderedFor(target: string, present: Registration | undefined): string | undefined {
    const order = this.#ordered.get(target);
    if (order && (order.pod === present?.pod || order.untilMs <= this.#runtime.monotonicMs()))
      this.#ordered.delete(target);
    return this.#ordered.get(target)?.pod;
  }

  /**
   * Holds the requests to a target when its registration has to move. Only once per move, or a dead registrar would
   * keep holding them.
   */
  #noteMove(target: string, present: Registration | undefined, due: string | undefined): void {
    const { registered, registeredGateways } = this.#parts;
    const isInPlace = !present || (registered.isAlive(present) && present.pod === (due ?? present.pod));
    if (isInPlace) {
      if (this.#misplaced.delete(target)) registeredGateways.endMove(target);
    } else if (!this.#misplaced.has(target)) {
      this.#misplaced.add(target);
      registeredGateways.beginMove(target);
    }
  }

  /**
   * Makes this pod hold the registration at a target. It registers anew if the target's settings have changed, if
   * another pod has registered since, or if the other sites have changed, so that the Contact of a site that is gone is
   * removed.
   */
  #hold(target: RegisteringTarget, present: Registration | undefined, otherSites: readonly string[]): void {
    const { mesh } = this.#parts;
    const active = this.#active.get(target.name);
    const isDisplaced = active?.registration.isRegistered === true && present && present.pod !== mesh.pod;
    if (
      active &&
      !isDisplaced &&
      isDeepStrictEqual([active.target, active.otherSites], [target, otherSites])
    ) {
      active.target = target;
      this.#endHandover(active);
      return;
    }
    this.#stop(target.name);
    if (mesh.ownedShards().length === 0) return;
    const registration = this.#add(target, otherSites);
    const hasOtherHolder = present && present.pod !== mesh.pod && this.#parts.registered.isAlive(present);
    if (hasOtherHolder) registration.startIn(LAST_REQUESTS_MS);
    else registration.start();
  }

  #add(target: RegisteringTarget, otherSites: readonly string[]): TargetRegistration {
    const { mesh, sites, touchReport } = this.#parts;
    const inOrder = { ...target, addresses: [...nearestFirst(target.addresses, sites.own)] };
    const registration = new TargetRegistration(this.#runtime, this.#parts, inOrder, {
      mayAct: () =>
        active.handover ? mesh.hearsMajority() : mesh.ownedShards().some((shard) => mesh.mayAct(shard)),
      mark: (contact) => withSite(contact, sites.own),
      // Some registrars drop the parameters of a Contact.
      isInUse: (contact, pod) => otherSites.includes(uriParam(contact, 'site') ?? sites.siteOf(pod)),
      keepOpen: keepFlowOpen.bind(undefined, this.#parts),
      changed: touchReport,
    });
    const active: Active = { registration, otherSites, target };
    this.#active.set(target.name, active);
    return registration;
  }

  /** Another pod has to register. This pod keeps the registration up until then, unless there is nothing to keep. */
  #handOver(name: string, present: Registration | undefined, due: string | undefined): void {
    const { mesh } = this.#parts;
    const active = this.#active.get(name);
    if (!active) return;
    const { handover, registration, target } = active;
    const { flow } = registration;
    const isServed = !handover || (handover.state !== undefined && registration.why === '');
    if (!flow || !isServed || present?.pod !== mesh.pod || due === undefined) {
      this.#stop(name);
      return;
    }
    if (handover) return;
    const changed = (): void => {
      this.update();
      this.#parts.touchReport();
    };
    const listed = registration.renewUnlessListed.bind(registration);
    active.handover = new RegistrationHandover(this.#runtime, this.#parts, { target, flow, changed, listed });
    this.#parts.touchReport();
  }

  #endHandover(active: Active): void {
    if (!active.handover) return;
    active.handover.stop();
    active.handover = undefined;
    this.#parts.touchReport();
  }

  #stop(name: string): void {
    const active = this.#active.get(name);
    if (!active) return;
    this.#active.delete(name);
    active.handover?.stop();
    active.registration.stop();
    this.#parts.touchReport();
  }
}

function wantsRegister(target: TargetConfig): target is RegisteringTarget {
  return target.register !== undefined;
}
