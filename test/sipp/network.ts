import { freeNetwork } from '../../workbench/free-network.ts';
import { OWN_NETWORK } from '../own-network.ts';

const FIRST_NETWORK = 64;
/** How many jest workers on this machine get networks of their own, and how many each: a test may need several at a time. */
const WORKERS = 15;
const NETWORKS_OF_WORKER = 12;
const NETWORKS_AT_A_TIME = 4;

/** A free loopback network. No two workers get the same one, even if the suite runs several times at once. */
export function testNetwork(): Promise<number> {
  const worker = Number(OWN_NETWORK.split('.')[1]) % WORKERS;
  const chosen = Math.floor(Math.random() * (NETWORKS_OF_WORKER - NETWORKS_AT_A_TIME));
  return freeNetwork(FIRST_NETWORK + worker * NETWORKS_OF_WORKER + chosen);
}
