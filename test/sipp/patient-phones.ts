import type { PhoneTiming } from '../../workbench/phones/phone-client-transaction.ts';

/**
 * Long timers, because tests share the machine with other processes. A request counts as late after its second
 * retransmission, which takes 6 s here. Real delays are measured by the benchmarks, with the timers of RFC 3261.
 */
export const PATIENT: PhoneTiming = { t1Ms: 2000, t2Ms: 4000 };
