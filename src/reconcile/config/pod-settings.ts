import { memoised } from '../../common/memoised.ts';
import { readAccepted } from '../../schema/base/accepted.ts';
import { OWN_SERVICE } from '../../schema/config/contact-settings.ts';
import { podSettings, type PodSettings } from '../../schema/config/pod-settings.ts';
import type { SipClusterSpec } from '../../schema/resources/sip-cluster.ts';
import { accountsOfPods, cdrOfPods, listenerTlsOfPods } from './config-map.ts';

/**
 * The settings of a spec as running pods get them. Omitted settings are sent with their defaults, so that a setting
 * that is removed from the spec returns to its default.
 */
export const settingsOfPods: (spec: SipClusterSpec) => PodSettings = memoised((spec) => {
  const listeners = spec.listeners.map(({ accounts, tls, ...listener }) => ({
    ...listener,
    ...(accounts && { accounts: accountsOfPods(accounts) }),
    // This placeholder only serves to tell which fields a pod must know. The pods get the real address from
    // `withListenerContacts`.
    ...(listener.contact === OWN_SERVICE && { contact: `service.invalid:${listener.port}` }),
    ...(tls && { tls: listenerTlsOfPods(tls) }),
  }));
  const cdr = spec.cdr && cdrOfPods(spec.cdr);
  // The schema picks its fields from the spec.
  return readAccepted(podSettings, podSettings.write({ ...spec, cdr, listeners })) as PodSettings;
});
