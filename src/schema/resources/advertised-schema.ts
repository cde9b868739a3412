import { list, object, type ValueOf } from '../base/schema.ts';
import { anyText } from '../base/schema-value.ts';
import { count } from '../status/status-schema.ts';

const advertised = object({
  listener: { schema: anyText, doc: 'Name of the listener.' },
  address: { schema: anyText, doc: 'IP address or host name in Contact and Via.' },
  port: { schema: count, doc: 'Port in Contact and Via.' },
  transports: { schema: list(anyText), doc: 'Transports of the listener.', default: [] },
  ip: {
    schema: anyText,
    doc: 'The address that an `advertise.hostname` stands for; absent without one.',
    optional: true,
  },
});

/** Field `advertised` in the status of a pod. */
export const advertisedList = list(advertised);

/** Where endpoints reach one listener of a pod. */
export type AdvertisedStatus = ValueOf<typeof advertised>;
