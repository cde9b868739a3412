import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { parse } from 'yaml';
import { formatHostPort } from '../../common/host-port.ts';
import { SIP_PORT } from '../../common/transport.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import { parseJson } from '../../schema/base/parse-json.ts';
import { parseProxyConfig } from '../../schema/config/proxy-config.ts';
import { longTargetAddress, type TargetAddress } from '../../schema/routing/target-address.ts';
import type { CommandLine } from '../command-line.ts';
import { configsOf, STEPS, UNIT, type Setup } from '../init-files.ts';
import type { ConsoleOutput } from '../console-context.ts';

/** `rehome init` */
export function runInit(line: CommandLine, { stdout }: ConsoleOutput): number {
  const setup = setupIn(line);
  const configs = configsOf(setup);
  const folderOf = (pod: string): string => join(line.text('dir'), pod);
  for (const [pod, config] of configs) {
    const parsed = parseProxyConfig(parse(config));
    const [problem] = parsed.ok ? (parsed.value.mistakes ?? []) : parsed.problems;
    if (problem) throw new UsageError(`the config would be wrong: ${problem.path}: ${problem.message}`);
    if (existsSync(folderOf(pod)))
      throw new UsageError(
        `${folderOf(pod)} exists, and may have the key of a cluster; choose another --dir`,
      );
  }
  for (const { address, pod } of setup.machines) {
    mkdirSync(folderOf(pod), { recursive: true });
    writeFileSync(join(folderOf(pod), 'config.yaml'), configs.get(pod) ?? '', { mode: 0o600 });
    writeFileSync(join(folderOf(pod), 'rehome.service'), UNIT);
    stdout.write(`Wrote ${folderOf(pod)}/ for ${address}\n`);
  }
  stdout.write(`\n${STEPS}`);
  return 0;
}

/** Throws UsageError. */
function setupIn(line: CommandLine): Setup {
  const listIn = (option: string): string[] =>
    line
      .texts(option)
      .flatMap((each) => each.split(','))
      .map((each) => each.trim());
  const cluster = line.text('name');
  if (!/^[a-z][a-z\d-]*$/.test(cluster))
    throw new UsageError('--name must have only a-z, digits and "-", and begin with a letter');
  const [addresses, advertised] = [listIn('machines'), listIn('public')];
  checkIps([...addresses, ...advertised], 'machines are named by their IP addresses, without ports');
  if (addresses.length % 2 === 0 || new Set(addresses).size < addresses.length)
    throw new UsageError(
      '--machines must be an odd number of different addresses, as a rule three, because a failover needs a quorum',
    );
  if (![0, addresses.length].includes(advertised.length))
    throw new UsageError('--public must have one address for each machine');
  const [trunk, servers] = [listIn('trunk').map(targetIn), listIn('servers').map(targetIn)];
  checkIps(
    servers.map(({ address }) => address),
    'the addresses of the servers also say who may call the trunk',
  );
  const hosts = trunk.map(({ address }) => address);
  if (!line.has('trunk-sources'))
    checkIps(hosts, 'add --trunk-sources with the networks from which the carrier calls');
  return {
    cluster,
    machines: addresses.map((address, index) => ({
      pod: `${cluster}-${index}`,
      address,
      advertised: advertised[index],
    })),
    trunk,
    trunkSources: line.has('trunk-sources') ? listIn('trunk-sources') : hosts,
    servers,
  };
}

function checkIps(texts: readonly string[], advice: string): void {
  const wrong = texts.find((text) => isIP(text) === 0);
  if (wrong !== undefined) throw new UsageError(`"${wrong}" is not an IP address: ${advice}`);
}

function targetIn(text: string): TargetAddress {
  const parsed = parseJson(
    longTargetAddress,
    JSON.stringify(isIP(text) === 0 ? text : formatHostPort(text, SIP_PORT)),
  );
  if (parsed.ok) return parsed.value;
  throw new UsageError(`"${text}": ${parsed.problems[0]?.message ?? ''}`);
}
