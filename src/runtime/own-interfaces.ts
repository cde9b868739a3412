import { networkInterfaces, type NetworkInterfaceInfo } from 'node:os';
import { keepingLast } from './descriptors.ts';

/** The addresses that this machine has now, on all its interfaces. */
export const ownInterfaces: () => readonly NetworkInterfaceInfo[] = keepingLast(
  () => Object.values(networkInterfaces()).flatMap((each = []) => each),
  [],
);
