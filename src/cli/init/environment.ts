import { isIP, isIPv4 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { isLoopback } from '../../common/ip-address.ts';
import { SYSTEM_NAMES, type FindAddresses } from '../../runtime/address-lookup.ts';
import { podEnvironment } from '../../schema/config/proxy-config-environment.ts';
import type { Machine } from './machine.ts';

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

/** Looks a machine up. On its own machine, a host name often stands for a loopback address, and then gets this machine's addresses. */
export async function findMachine(name: string): Promise<readonly string[]> {
  const found = await SYSTEM_NAMES.find(name);
  if (found.length === 0 || !found.every(isLoopback)) return found;
  return Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address));
}

/**
 * The address of a machine for its listeners; undefined if none needs it. A name is looked up, so that the ACKs and BYEs of peers do
 * not depend on their DNS. It stays a name if it has no single IPv4 address here, as on a workstation outside the machines' network.
 */
export async function addressOf(machine: Machine, find: FindAddresses): Promise<string | undefined> {
  const { host, inside, isWitness, outside } = machine;
  if (isIP(host) !== 0) return host;
  if (isWitness || (inside !== undefined && outside !== undefined)) return undefined;
  const found = await find(host).catch(() => []);
  const [address = host, ...others] = new Set(found.filter((each) => isIPv4(each) && !isLoopback(each)));
  return others.length === 0 ? address : host;
}

/** What to do for a machine whose address is still a name; '' for any other. */
export function addressAdvice(address: string | undefined): string {
  if (address === undefined || isIP(address) !== 0) return '';
  return `  ${address} has no single IPv4 address here. Write its address into POD_IP in the file environment, or its peers need DNS for each BYE.\n`;
}
