import { isIP, isIPv4 } from 'node:net';
import type { FindAddresses } from '../../runtime/address-lookup.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import { podEnvironment } from '../../schema/config/proxy-config-environment.ts';
import type { Machine } from './setup.ts';

/** The values in which a machine differs from the others, by the names of their variables in the config. */
export type Environment = Readonly<Record<string, string>>;

/** The variables of a machine. `address` is that of its host, if the config needs it. */
export function environmentOf(
  { advertised, inside, outside, pod }: Machine,
  address: string | undefined,
): Environment {
  return podEnvironment({
    POD_NAME: pod,
    POD_IP: address,
    OUTSIDE_IP: outside,
    INSIDE_IP: inside,
    ADVERTISE_OUTSIDE: advertised,
  });
}

/** The file `environment`. */
export function environmentFile(environment: Environment): string {
  const lines = Object.entries(environment).map(([name, value]) => `${name}=${value}\n`);
  return `# The values of this machine for the variables in config.yaml.\n${lines.join('')}`;
}

/**
 * The IP address of a machine. A name is looked up, so that the ACKs and BYEs of peers do not depend on their DNS; undefined
 * if no listener needs its address. Rejects with UsageError.
 */
export async function addressOf(machine: Machine, find: FindAddresses): Promise<string | undefined> {
  const { host, inside, isWitness, outside } = machine;
  if (isIP(host) !== 0) return host;
  if (isWitness || (inside !== undefined && outside !== undefined)) return undefined;
  const found = await find(host).catch(() => []);
  // On its own machine, a host name often stands for a loopback address.
  const [address, ...others] = new Set(found.filter((each) => isIPv4(each) && !each.startsWith('127.')));
  if (address !== undefined && others.length === 0) return address;
  const here = found.length === 0 ? 'has no address here' : `is ${found.join(', ')} here`;
  throw new UsageError(
    `${host} ${here}, but Contact needs the one IPv4 address at which peers reach it: name the machines by their addresses, or add both --outside and --inside`,
  );
}
