import { isIP } from 'node:net';
import { parse } from 'yaml';
import { CommandLine } from '../src/cli/command-line.ts';
import { COMMANDS } from '../src/cli/command-table.ts';
import { configsOf } from '../src/cli/init/config-files.ts';
import { environmentOf } from '../src/cli/init/environment.ts';
import { setupIn, type Setup } from '../src/cli/init/setup.ts';
import { expandEnvironment } from '../src/schema/config/proxy-config-environment.ts';

/** The addresses with which the manual runs `rehome init`. */
const USUAL = { machines: '10.0.0.11,10.0.0.12,10.0.0.13', trunk: '198.51.100.9', servers: '10.0.0.21' };

/** What `rehome init` makes of these options. */
export function setupOf(options: Record<string, string>): Setup {
  const words = Object.entries({ ...USUAL, ...options }).map(([name, value]) => `--${name}=${value}`);
  return setupIn(new CommandLine(COMMANDS.init, words));
}

/** The config of each machine as a document, with its variables filled in. A host name gets the address 192.0.2.1. */
export function configsOfInit(options: Record<string, string> = {}) {
  const setup = setupOf(options);
  const { proxy, witness } = configsOf(setup);
  return setup.machines.map((machine) => {
    const environment = environmentOf(machine, isIP(machine.host) ? machine.host : '192.0.2.1');
    return expandEnvironment(parse(machine.isWitness ? witness : proxy), environment).document;
  });
}

/** Follows "Using a recipe" in docs/start/install-linux.md. */
export function withRecipe(config, { listeners = [], routes = [], targets = [], ...sections }) {
  const { advertise, bind, proxyProtocol } = config.listeners.find(({ name }) => name === 'outside');
  return {
    ...config,
    ...sections,
    listeners: merged(config.listeners, listeners, { bind, advertise, proxyProtocol }).map((each) =>
      withContact(each, config.listeners),
    ),
    routes: [...routes, ...config.routes.filter(({ from }) => !routes.some((each) => each.from === from))],
    targets: merged(config.targets, targets, {}),
  };
}

function merged(own, added, ofNewEntries) {
  const extended = own.map((entry) => {
    const { sources, ...settings } = added.find(({ name }) => name === entry.name) ?? {};
    const all = sources && { sources: [...new Set([...(entry.sources ?? []), ...sources])] };
    return { ...entry, ...settings, ...all };
  });
  const fresh = added.filter(({ name }) => !own.some((entry) => entry.name === name));
  return [...extended, ...fresh.map((entry) => ({ ...ofNewEntries, ...entry }))];
}

function withContact(listener, own) {
  const { contact } = own.find(({ name }) => name === listener.name) ?? own[0];
  if (contact === undefined) return listener;
  const { port, transports } = listener;
  return { ...listener, contact: contact.replace(/\d+$/, port), contactTransports: transports };
}
