import { withSite } from '../routing/target-address.ts';
import type { RelayReport } from './pod-report.ts';

/** The names by which a user can cordon a media relay. */
export function namesOfRelay({ address, site }: RelayReport): string[] {
  return [address, withSite(address, site)];
}
