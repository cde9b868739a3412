import type { BaseLayer } from '../base/layer.ts';
import type { ClusterLayer } from '../cluster/layer.ts';
import type { TransactionsLayer } from '../transactions/layer.ts';
import type { TransportLayer } from '../transport/layer.ts';
import { FlowProbes } from './flow-probes.ts';
import { Phones } from './phones.ts';
import { Refreshes } from './refreshes.ts';
import { RegistrationRoom } from './registration-room.ts';
import { Registrations } from './registrations.ts';

/** Registered phones: their bindings, and the way to each. */
export interface PhonesLayer {
  readonly finder: Phones;
  readonly flowProbes: FlowProbes;
  readonly refreshes: Refreshes;
  readonly registrations: Registrations;
  readonly room: RegistrationRoom;
}

interface Below {
  readonly base: BaseLayer;
  readonly transport: TransportLayer;
  readonly cluster: ClusterLayer;
  readonly transactions: TransactionsLayer;
}

export function newPhonesLayer({ base, transport, cluster, transactions }: Below): PhonesLayer {
  const { config, memory, runtime } = base;
  const { connections, listeners } = transport;
  const { mesh, peers, records, shards } = cluster;
  const registrations = new Registrations(runtime, { mesh, peers, records }, config.replication.factor);
  return {
    finder: new Phones(runtime, { connections, mesh, registrations, shards }),
    flowProbes: new FlowProbes(runtime, { listeners, mesh, registrations, transactions: transactions.table }),
    refreshes: new Refreshes(runtime, { mesh, registrations }),
    registrations,
    room: new RegistrationRoom(config.limits, registrations, memory),
  };
}
