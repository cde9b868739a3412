import { backOffMs } from '../../common/back-off.ts';

/**
 * Wait after a 491 in ms (RFC 3261 §14.1): 2.1 to 4 s for the party that chose the Call-ID, 0 to 2 s for the other.
 * `isPatient`: the upper half of that, for an endpoint that has refused several requests.
 */
export function glareWaitMs(endpointChoseCallId: boolean, isPatient: boolean, random: () => number): number {
  const [least, most] = endpointChoseCallId ? [0, 2_000] : [2_100, 4_000];
  const from = isPatient ? (least + most) / 2 : least;
  return from + 10 * randomInteger(random, (most - from) / 10);
}

/** A random integer from 0 to `most`. */
function randomInteger(random: () => number, most: number): number {
  return Math.floor(random() * (most + 1));
}

/**
 * How long after a takeover an endpoint may refuse requests because the dead pod has not answered one of its own, in ms. It gives up
 * after 64*T1.
 */
const UNSETTLED_MS = 35_000;
/** How endpoints refuse requests while one of their own is open. */
const BUSY_STATUSES: ReadonlySet<number> = new Set([488, 491, 500]);

/** Whether a refusal `sinceTakeoverMs` after the takeover is probably temporary. */
export function isTemporary(status: number, sinceTakeoverMs: number): boolean {
  return sinceTakeoverMs < UNSETTLED_MS && BUSY_STATUSES.has(status);
}

const REFUSED_MS = { first: 33_000, most: 600_000 };
const UNREACHED_MS = { first: 5_000, most: 60_000 };

/** Wait in ms before a leg that has rejected `refusals` attempts is tried again. */
export function refusedWaitMs(refusals: number): number {
  return backOffMs(REFUSED_MS.first, refusals - 1, REFUSED_MS.most);
}

/** Wait in ms before a leg that has not responded to `silences` attempts is tried again. */
export function unreachedWaitMs(silences: number): number {
  return backOffMs(UNREACHED_MS.first, silences - 1, UNREACHED_MS.most);
}
