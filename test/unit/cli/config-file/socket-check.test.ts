import { expect, test } from '@jest/globals';
import { foreignAddressWarnings } from '../../../../src/cli/config-file/socket-check.ts';
import { checkFiles } from '../../../../src/cli/config-file/start-check.ts';
import { parseProxyConfig } from '../../../../src/schema/config/proxy-config.ts';
import { configsOfInit } from '../../../init-files.ts';

const NAMES = { machines: 'a.example,b.example,c.example' };
const added = (listener) => (config) =>
  config.listeners.push({ name: 'new', bind: '10.0.0.11', ...listener });

function configOf(options, change) {
  const [document] = configsOfInit(options);
  change(document);
  return parseProxyConfig(document).value;
}

test.each([
  ['a roster of names without mesh.bind', NAMES, ({ mesh }) => delete mesh.bind, ['mesh.bind']],
  ['a name in mesh.bind', NAMES, ({ mesh }) => (mesh.bind = 'a.example:7946'), ['mesh.bind']],
  ['a listener at the port of one that binds all addresses', NAMES, added({ port: 5070 }), ['listeners[2]']],
  ['a listener at the port of the mesh', {}, added({ port: 7946 }), ['listeners[2]']],
  ['a TCP listener at the HTTP port', {}, added({ port: 9090, transports: ['TCP'] }), ['listeners[2]']],
  ['a UDP listener at the HTTP port', {}, added({ port: 9090, transports: ['UDP'] }), []],
  ['a listener at the same port of another address', {}, added({ bind: '10.0.1.11' }), []],
  ['an IPv6 listener at the port of one for IPv4', NAMES, added({ bind: 'fd00::1' }), []],
  ['the file of init with names', NAMES, () => undefined, []],
  ['a single pod with a name', { machines: 'a.example' }, ({ mesh }) => delete mesh.bind, []],
])('the check knows whether a pod can start with %s', async (_title, options, change, paths) => {
  const { problems } = await checkFiles(configOf(options, change), 'config.yaml');
  expect([...new Set(problems.map(({ path }) => path))]).toEqual(paths);
});

test.each([
  ['192.0.2.1,192.0.2.2,192.0.2.3', [expect.stringContaining('does not have the address 192.0.2.1')]],
  ['127.0.0.11,127.0.0.12,127.0.0.13', []],
  [NAMES.machines, []],
])('the check warns if the file for %s is of another machine', (machines, warnings) => {
  expect(foreignAddressWarnings(configOf({ machines }, () => undefined))).toEqual(warnings);
});
