/** The reason for which an address or port takes a restart. */
export const BINDS_SOCKET = 'It decides which sockets the pod binds.';
/** The reason for which the advertised address takes a restart. */
export const KNOWN_TO_ENDPOINTS = 'The endpoints of running calls send to this address.';
/** The reason for which the timers of leases take a restart. */
export const TIMES_LEASES = 'Leases that were granted under the old value must run out first.';
