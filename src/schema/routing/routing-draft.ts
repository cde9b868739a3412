import type { Transport } from '../../common/transport.ts';
import type { Draft } from '../base/schema.ts';
import type { BalanceSettings } from './balance-settings.ts';
import type { RewriteConfig } from './rewrite-settings.ts';
import type { RouteConfig } from './route-settings.ts';
import type { TargetAddress } from './target-address.ts';

// What the checks read of a config file or a SipCluster.

export type DraftListener = Draft<{
  name: string;
  bind: string;
  accounts: object;
  dialing: object;
  endpoints: { media: string };
  proxyProtocol: { from: readonly string[]; terminatesTls: boolean };
  sources: readonly string[];
  tls: { clients: object };
  transports: readonly Transport[];
  trusted: boolean;
}>;

interface Target extends BalanceSettings {
  name: string;
  account: string;
  addresses: readonly TargetAddress[];
  sources: readonly string[];
  calledDomains: readonly string[];
  probe: object;
  contact: string;
  credentials: object;
  dialing: object;
  endpoints: { media: string; mediaFlags: readonly string[]; offers: string };
  mediaRelays: { engine: string; flags: readonly string[]; whenUnavailable: string };
  redirects: { to: readonly string[]; copyHeaders: readonly string[] };
  register: { via: string };
  requestHost: string;
  rewrite: RewriteConfig;
  service: object;
  tls: object;
}

export type DraftTarget = Draft<Target>;
export type DraftRoute = Draft<RouteConfig>;

/** Routes, and the listeners and targets that they refer to. */
export interface DraftRouting {
  readonly listeners?: readonly (DraftListener | undefined)[] | undefined;
  readonly routes?: readonly (DraftRoute | undefined)[] | undefined;
  readonly targets?: readonly (DraftTarget | undefined)[] | undefined;
  readonly topologyHiding?: Draft<{ untrustedHeaders: readonly string[] }> | undefined;
}
