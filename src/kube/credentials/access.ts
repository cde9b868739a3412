import type { OutgoingHttpHeaders } from 'node:http';
import type { RequestOptions } from 'node:https';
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

/**
 * Options of an agent with persistent connections. It closes a connection after 30 s without a request, before an API server (90 s) or a
 * load balancer (often 60 s) does: a request that is sent just as they close it would fail.
 */
export const KEEP_ALIVE = { keepAlive: true, timeout: 30_000 } as const;

/** Agent, credentials and certificates of a request. */
export interface ConnectionOptions extends RequestOptions {
  headers?: OutgoingHttpHeaders;
}

/** Provides agents and credentials for requests. */
export interface ApiConnections {
  /** Returns the options of a request. Watches have connections of their own, because they occupy them for minutes. */
  optionsFor(purpose: 'request' | 'watch'): ConnectionOptions | Promise<ConnectionOptions>;
  /** Called when the server rejected the credentials in these options: the next request gets the latest ones. */
  renew(rejected: ConnectionOptions): void;
  /** Closes all connections; pending requests fail. */
  close(): void;
}
