import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from '../../common/time-units.ts';
import { duration } from '../base/duration-schema.ts';
import { object } from '../base/schema.ts';
import { choice, hostPort } from '../base/schema-value.ts';

/** Registrations of phones. */
export const registrations = {
  schema: object({
    header: {
      schema: choice('Path', 'Contact'),
      doc: 'How the registrar finds the way back to a phone. Path: by a Path header (RFC 3327), for Kamailio, OpenSIPS and Asterisk with `support_path`. Contact: the Contact names a pod instead of the phone, for registrars that ignore Path, and for FreeSWITCH.',
      default: 'Path',
    },
    address: {
      schema: hostPort,
      doc: 'The address in that header, as host:port. Any pod can take the calls that come there, so name a load balancer, or a name that resolves to all pods. Default: the `contact` of the listener towards the registrar, or else the address of the pod that relayed the REGISTER.',
      optional: true,
    },
    expiresMs: {
      schema: duration(20 * SECOND_MS, DAY_MS),
      doc: 'How long a registration lasts for a phone, if the registrar grants more. The pod answers the refreshes in between, so that phones notice a dead pod soon, without load on the registrar. Without it, a phone gets what the registrar grants.',
      optional: true,
    },
    keepAliveMs: {
      schema: duration(0, HOUR_MS),
      doc: 'Time between the OPTIONS that keep the NAT of a phone over UDP open; 20s if left out. 0 turns them off.',
      optional: true,
    },
    registrarExpiresMs: {
      schema: duration(MINUTE_MS, DAY_MS),
      doc: 'With `expires`, how long a registration shall last at the registrar.',
      default: '1h',
    },
  }),
  doc: 'Registrations that pass through the pods, where a route takes REGISTER.',
  default: {},
} as const;
