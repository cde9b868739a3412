import { newCallParts, type CallParts } from './parts/call-parts.ts';
import { newHandoverParts, type HandoverParts } from './parts/handover-parts.ts';
import type { PodBase } from './parts/pod-base.ts';
import { newRoutingParts, type RoutingParts } from './parts/routing-parts.ts';
import { newTransportParts, type TransportParts } from './parts/transport-parts.ts';
import { Drain } from './takeover/drain.ts';
import { FinalByes } from './takeover/final-byes.ts';
import type { PlannedMove } from './takeover/handovers.ts';
import type { MeshReceivers } from './takeover/mesh-events.ts';

/**
 * The SIP side of a pod. Its parts are built from the sockets up: each one gets those that it needs, and none refers to a
 * later one.
 */
export class Pod {
  readonly transport: TransportParts;
  readonly calls: CallParts;
  readonly routing: RoutingParts;
  readonly handover: HandoverParts;
  readonly #base: PodBase;

  constructor(base: PodBase) {
    this.#base = base;
    this.transport = newTransportParts(base);
    this.calls = newCallParts(base, this.transport);
    this.routing = newRoutingParts(base, this.transport, this.calls);
    this.handover = newHandoverParts(base, this.transport, this.calls, this.routing);
  }

  /** The parts that act on what the mesh reports. */
  get receivers(): MeshReceivers {
    const { mesh, touchReport, transports } = this.#base;
    const { addresses, backlog, sharedConnections, peers, reconnections, transactions } = this.transport;
    const { absent, moved, registrations, replicator, ringing, table } = this.calls;
    const { dispatcher, forwarded, limitedCalls, targetRegistrations } = this.routing;
    const { handovers, leaving, owners, pendingLegs } = this.handover;
    return {
      absent,
      addresses,
      backlog,
      calls: table,
      dispatcher,
      forwarded,
      handovers,
      leaving,
      sharedConnections,
      mesh,
      moved,
      owners,
      peers,
      pendingLegs,
      reconnections,
      registrations,
      replicator,
      ringing,
      limitedCalls,
      targetRegistrations,
      transactions,
      send: transports.send.bind(transports),
      touchReport,
    };
  }

  /** Binds the listeners and accepts calls. */
  async start(): Promise<void> {
    await this.#base.transports.start(this.routing.dispatcher.receive);
    this.transport.addresses.start();
    this.calls.timers.start();
    this.calls.relays.start(this.#base.config.targets, () => {
      this.calls.mediaMoves.check(this.routing.placement.isHandingOver());
    });
    this.routing.targets.start(this.#base.config);
    this.routing.targetRegistrations.start();
  }

  async stop(): Promise<void> {
    this.routing.targets.stop();
    this.routing.targetRegistrations.stop();
    this.transport.backlog.flush();
    // The last batch of messages may end calls, and the CDRs of those may wait for a media relay.
    await this.#base.transports.close();
    await this.calls.relays.stop();
    this.calls.cdrs.flush();
  }

  /** What drains the pod before it stops; `planned` returns the moves that an operator has planned. */
  newDrain(planned: () => readonly PlannedMove[]): Drain {
    const { config, mesh, runtime } = this.#base;
    const { table, ...calls } = this.calls;
    const parts = {
      config,
      mesh,
      calls: table,
      ...this.transport,
      ...this.routing,
      ...this.handover,
      finalByes: new FinalByes(runtime, { ...calls, mesh, calls: table }),
    };
    return new Drain(runtime, parts, planned);
  }
}
