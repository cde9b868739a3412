import type { ClusterPolicy } from '../../../src/schema/resources/cluster-policy.ts';

/** A part of a spec that needs consent. */
export interface PolicyCase {
  spec: Record<string, unknown>;
  /** Path of the field, without `spec.`. */
  path: string;
  /** The policy that allows it. */
  consent: Partial<ClusterPolicy>;
}

const containers = (context: object): Record<string, unknown> => ({
  podTemplate: { containerSecurityContext: context },
});
const pods = (context: object): Record<string, unknown> => ({ podTemplate: { securityContext: context } });
const media = { name: 'media', addresses: ['10.0.3.10'] };
const secure = { name: 'public', transports: ['TLS'] };
const privileged = { privileged: true };

/** Everything that needs consent, for the check of the operator and that of the API server. */
export const POLICY_CASES: readonly PolicyCase[] = [
  { spec: { hostNetwork: true }, path: 'hostNetwork', consent: { hostNetwork: true } },
  {
    spec: { podTemplate: { priorityClassName: 'system-node-critical' } },
    path: 'podTemplate.priorityClassName',
    consent: { priorityClasses: ['system-node-critical'] },
  },
  {
    spec: { podTemplate: { serviceAccountName: 'billing' } },
    path: 'podTemplate.serviceAccountName',
    consent: { serviceAccounts: ['billing'] },
  },
  ...['registry', { name: 'registry' }].map((secret) => ({
    spec: { podTemplate: { imagePullSecrets: [secret] } },
    path: 'podTemplate.imagePullSecrets[0]',
    consent: { secrets: ['registry'] },
  })),
  {
    spec: {
      podTemplate: {
        env: [{ name: 'A', valueFrom: { secretKeyRef: { name: 'billing', key: 'password' } } }],
      },
    },
    path: 'podTemplate.env[0].valueFrom.secretKeyRef',
    consent: { secrets: ['sip/billing'] },
  },
  {
    spec: { targets: [{ ...media, credentials: { secretName: 'trunk' } }] },
    path: 'targets[0].credentials.secretName',
    consent: { secrets: ['trunk'] },
  },
  {
    spec: {
      targets: [media],
      listeners: [{ name: 'public' }],
      routes: [
        { from: 'public', to: 'media', via: 'public', hook: { url: 'http://router:8080/route?a=/b' } },
      ],
    },
    path: 'routes[0].hook.url',
    consent: { hooks: ['sip/router:8080'] },
  },
  {
    spec: {
      targets: [media],
      listeners: [{ name: 'public' }],
      routes: [{ from: 'public', numbers: { claimName: 'decks', file: 'n.csv' }, via: 'public' }],
    },
    path: 'routes[0].numbers.claimName',
    consent: { volumeClaims: ['sip/decks'] },
  },
  {
    spec: { cdr: { http: { url: 'http://router:8080/cdrs' } } },
    path: 'cdr.http.url',
    consent: { hooks: ['sip/router:8080'] },
  },
  {
    spec: { cdr: { postgres: { secretName: 'web' } } },
    path: 'cdr.postgres.secretName',
    consent: { secrets: ['web'] },
  },
  {
    spec: { listeners: [{ ...secure, tls: { secretNames: ['web'] } }] },
    path: 'listeners[0].tls.secretNames[0]',
    consent: { secrets: ['web'] },
  },
  {
    spec: { targets: [{ ...media, tls: { caSecretName: 'own-ca' } }] },
    path: 'targets[0].tls.caSecretName',
    consent: { secrets: ['own-ca'] },
  },
  {
    spec: { targets: [{ ...media, tls: { secretName: 'client' } }] },
    path: 'targets[0].tls.secretName',
    consent: { secrets: ['client'] },
  },
  {
    spec: containers({ capabilities: { add: ['NET_ADMIN'] } }),
    path: 'podTemplate.containerSecurityContext.capabilities.add[0]',
    consent: { capabilities: ['NET_ADMIN'] },
  },
  ...(
    [
      ['privileged', true],
      ['allowPrivilegeEscalation', true],
      ['capabilities', { drop: [] }],
      ['procMount', 'Unmasked'],
      ['runAsNonRoot', false],
      ['runAsUser', 0],
      ['seccompProfile', { type: 'Unconfined' }],
      ['appArmorProfile', { type: 'Unconfined' }],
      ['seLinuxOptions', { type: 'spc_t' }],
      ['windowsOptions', { hostProcess: true }],
    ] as const
  ).map(([key, value]) => ({
    spec: containers({ [key]: value }),
    path: `podTemplate.containerSecurityContext.${key}`,
    consent: privileged,
  })),
  ...(
    [
      ['runAsUser', 0],
      ['runAsNonRoot', false],
      ['sysctls', [{ name: 'kernel.msgmax', value: '1' }]],
      ['seccompProfile', { type: 'Unconfined' }],
    ] as const
  ).map(([key, value]) => ({
    spec: pods({ [key]: value }),
    path: `podTemplate.securityContext.${key}`,
    consent: privileged,
  })),
  {
    spec: {
      podTemplate: { annotations: { 'container.apparmor.security.beta.kubernetes.io/proxy': 'unconfined' } },
    },
    path: 'podTemplate.annotations.container.apparmor.security.beta.kubernetes.io/proxy',
    consent: privileged,
  },
];

/** A spec that needs no consent, although it sets the same fields. */
export const HARMLESS_SPEC: Readonly<Record<string, unknown>> = {
  hostNetwork: false,
  listeners: [{ name: 'public', hostPort: true }],
  targets: [media],
  podTemplate: {
    env: [{ name: 'NODE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } }],
    securityContext: {
      runAsNonRoot: true,
      runAsUser: 2000,
      runAsGroup: 2000,
      fsGroup: 2000,
      supplementalGroups: [5],
      seccompProfile: { type: 'Localhost', localhostProfile: 'sip.json' },
    },
    containerSecurityContext: {
      privileged: false,
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: false,
      capabilities: { drop: ['ALL'] },
      procMount: 'Default',
    },
  },
};
