import { list, object } from '../base/schema.ts';
import type { ValueOf } from '../base/schema.ts';
import { choice, host, line, objectName } from '../base/schema-value.ts';

// Pods read certificates from directories; a SipCluster names the Secrets that are mounted there.

const MAX_CERTIFICATES = 16;
const MAX_NAMES = 256;

const clientNames = {
  schema: list(host, { minItems: 1, maxItems: MAX_NAMES }),
  doc: 'Domains of clients. The certificate must have one of them, as a DNS name or SIP URI (RFC 5922). Default: any.',
  optional: true,
} as const;

const otherPurpose = choice('serverAuth', 'sipDomain');

const otherPurposes = {
  schema: list(otherPurpose, { minItems: 1, maxItems: 2 }),
  doc: 'Purposes (extended key usage) that are accepted besides clientAuth. serverAuth: the certificate of a server, as public CAs issue it. sipDomain: the purpose of RFC 5924. Chain, dates and names are still checked. Such a client may send only one issuer of each certificate, and TLS sessions are not resumed. With a public CA, also set `names`. Default: none.',
  optional: true,
} as const;

const CLIENTS =
  'Makes clients show a certificate that one of these CAs has issued. Without it, clients need none.';
const LISTENER =
  'Certificates of the listener, for TLS and WSS. Renewed certificates take effect without a restart. Without them, TLS only connects to targets.';
const MOUNTED = 'Pods mount the Secret when they start.';
const FILES = '`tls.crt` and `tls.key`, or as `fullchain.pem` and `privkey.pem` of certbot';
const CHOICE = 'A client gets the one for the server name that it asks for, or else the first.';

/** `tls` of a listener in a config file. */
export const listenerTls = {
  schema: object({
    directories: {
      schema: list(line, { minItems: 1, maxItems: MAX_CERTIFICATES }),
      doc: `Directories with a certificate, as ${FILES}. ${CHOICE}`,
    },
    clients: {
      schema: object({
        directory: { schema: line, doc: 'Directory with the CA certificates, as `ca.crt`.' },
        names: clientNames,
        otherPurposes,
      }),
      doc: CLIENTS,
      optional: true,
    },
  }),
  doc: LISTENER,
  optional: true,
} as const;

/** `tls` of a listener in a SipCluster. */
export const clusterListenerTls = {
  schema: object({
    secretNames: {
      schema: list(objectName, { minItems: 1, maxItems: MAX_CERTIFICATES }),
      doc: `Secrets of type kubernetes.io/tls in the same namespace, as cert-manager creates them. ${CHOICE}`,
      restart: MOUNTED,
    },
    clients: {
      schema: object({
        secretName: {
          schema: objectName,
          doc: 'Name of a Secret in the same namespace with the CA certificates, under `ca.crt`.',
          restart: MOUNTED,
        },
        names: clientNames,
        otherPurposes,
      }),
      doc: CLIENTS,
      optional: true,
    },
  }),
  doc: LISTENER,
  optional: true,
} as const;

const serverName = {
  schema: host,
  doc: 'Domain that the certificate of the target must have. Default: the host in its address.',
  optional: true,
} as const;

const TARGET =
  'How the pods connect to the target over TLS. Its addresses need `;transport=tls`, except for names without a port, which are then reached only by TLS.';
const AUTHORITIES = 'Default: the public CAs that Node.js trusts.';

/** `tls` of a target in a config file. */
export const targetTls = {
  schema: object({
    serverName,
    caDirectory: {
      schema: line,
      doc: `Directory with the CA certificates that verify the certificate of the target, as \`ca.crt\`. ${AUTHORITIES}`,
      optional: true,
    },
    directory: {
      schema: line,
      doc: `Directory with a certificate that the pods show to the target, as ${FILES}.`,
      optional: true,
    },
  }),
  doc: TARGET,
  optional: true,
} as const;

/** `tls` of a target in a SipCluster. */
export const clusterTargetTls = {
  schema: object({
    serverName,
    caSecretName: {
      schema: objectName,
      doc: `Name of a Secret in the same namespace with the CA certificates that verify the certificate of the target, under \`ca.crt\`. ${AUTHORITIES}`,
      mount: 'Secret',
      optional: true,
    },
    secretName: {
      schema: objectName,
      doc: 'Name of a Secret of type kubernetes.io/tls in the same namespace with a certificate that the pods show to the target.',
      mount: 'Secret',
      optional: true,
    },
  }),
  doc: TARGET,
  optional: true,
} as const;

/** A purpose that a client certificate may have instead of clientAuth. */
export type OtherPurpose = ValueOf<typeof otherPurpose>;
/** The certificates of a listener, as a pod gets them. */
export type ListenerTlsSettings = ValueOf<(typeof listenerTls)['schema']>;
/** The certificates of a listener, as a SipCluster names them. */
export type ClusterListenerTls = ValueOf<(typeof clusterListenerTls)['schema']>;
/** The certificates for a target, as a pod gets them. */
export type TargetTlsSettings = ValueOf<(typeof targetTls)['schema']>;
/** The certificates for a target, as a SipCluster names them. */
export type ClusterTargetTls = ValueOf<(typeof clusterTargetTls)['schema']>;
