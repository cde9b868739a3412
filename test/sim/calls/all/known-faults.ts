import { CRASH_FAULTS } from './known/crash-faults.ts';
import { OWNER_FAULTS } from './known/owner-faults.ts';
import { SERVER_FAULTS } from './known/server-faults.ts';
import { SETUP_FAULTS } from './known/setup-faults.ts';
import { SITE_FAULTS } from './known/site-faults.ts';

/** Faults of the proxy that are not fixed yet, by their cause. The first one that fits counts. */
export const KNOWN_FAULTS = {
  ...CRASH_FAULTS,
  ...SETUP_FAULTS,
  ...SERVER_FAULTS,
  ...SITE_FAULTS,
  ...OWNER_FAULTS,
};
