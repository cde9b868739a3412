import { without } from '../../common/without.ts';
import { cdr } from './cdr-settings.ts';
import { failoverFields, replicationFields } from './failover-settings.ts';
import { list, object, type ValueOf } from '../base/schema.ts';
import { flag, name } from '../base/schema-value.ts';
import { liveListenerFields, sharedSettings } from './shared-settings.ts';
import { siteFields } from './site-settings.ts';

/**
 * The settings that an operator sends to running pods, except for sockets and for those that have fields of their own
 * in the desired state.
 */
export const podSettings = object({
  ...without(sharedSettings, 'capture', 'rehoming'),
  cdr,
  replication: { schema: object(replicationFields), doc: 'Replicas of dialogs on other pods.', default: {} },
  failover: {
    schema: object(failoverFields),
    doc: 'When the calls of a dead pod are taken over.',
    default: {},
  },
  sites: { schema: object(siteFields), doc: 'How calls move between sites.', optional: true },
  listeners: {
    schema: list(
      object({
        name: { schema: name, doc: 'Name of the listener.' },
        ...liveListenerFields,
        trusted: { schema: flag, doc: 'The operator has filled in the default.', default: false },
      }),
      { keys: ['name'] },
    ),
    doc: 'The listeners. A pod ignores those that it does not have.',
    default: [],
  },
});

/** The settings that an operator sends to running pods. */
export type PodSettings = ValueOf<typeof podSettings>;
