import type { KubeConfig } from '@kubernetes/client-node';

/** A file, or its content. */
export type TextSource = { file: string } | { text: string };

/** Address of the API server, and the credentials for it. Files are read again every minute. */
export interface ApiAccess {
  /** http or https URL, with the base path of the API. */
  server: string;
  /** Default namespace. */
  namespace?: string;
  token?: TextSource;
  /** CA certificates in PEM; default: those of the system. */
  ca?: TextSource;
  /** Provides the credentials, the CA certificates and the proxy in place of `token` and `ca`. */
  kubeconfig?: KubeConfig;
}

/** A kubeconfig is invalid or unsupported. The message is one line for the user. */
export class KubeconfigError extends Error {
  override readonly name = 'KubeconfigError';
}
