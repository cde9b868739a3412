import { TRANSPORTS } from '../../common/transport.ts';
import { list, object, type ValueOf } from '../base/schema.ts';
import { anyLine, choice, host, name, port } from '../base/schema-value.ts';

const endpoint = object({
  address: { schema: host, doc: 'Address.' },
  port: { schema: port, doc: 'Port.' },
  transport: { schema: choice(...TRANSPORTS), doc: 'Transport.' },
  state: {
    schema: choice('unready', 'terminating', 'nodeCordoned'),
    doc: 'Why it should get no new calls.',
  },
});

const serviceName = object({
  target: { schema: name, doc: 'Name of the target.' },
  address: { schema: host, doc: 'DNS name of its Service.' },
  port: { schema: port, doc: 'The port at the addresses of that name.' },
  transport: { schema: choice(...TRANSPORTS), doc: 'Transport.' },
});

/** The schema of what the operator knows about the servers of targets. */
export const observedServersSchema = object({
  services: {
    schema: list(
      object({
        target: { schema: name, doc: 'Name of the target.' },
        endpoints: { schema: list(endpoint), doc: 'Those of its endpoints that are unready or drain.' },
      }),
    ),
    doc: 'The targets with a Service, except media relays.',
  },
  names: {
    schema: list(serviceName),
    doc: 'Where a pod without an operator finds the servers of a target when those that it knows are gone.',
    optional: true,
  },
  cordoned: {
    schema: list(anyLine),
    doc: 'host:port of the servers and media relays that a user has cordoned.',
  },
});

export type ObservedServers = ValueOf<typeof observedServersSchema>;
/** An endpoint of a Service that should get no new calls. */
export type MarkedEndpoint = ValueOf<typeof endpoint>;
/** The DNS name of a target's Service. */
export type ServiceName = ValueOf<typeof serviceName>;
