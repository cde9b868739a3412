/** Short SIP timers, so that the pod forgets everything within seconds (64*T1 = 6.4 s). */
export const QUICK_TIMERS = { t1: '100ms', t2: '400ms', t4: '500ms' };
