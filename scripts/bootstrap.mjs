// Runs a command of this repository on the Node that is one of its dependencies, and installs those first if
// they are missing or stale. Needs Node 20 and npm, nothing else.
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const NODE = join(ROOT, 'node_modules/.bin/node');
const OLDEST_NODE = [24, 12];
const JEST = ['--experimental-vm-modules', '--no-warnings', 'node_modules/jest/bin/jest.js'];

/** Each simulated pod makes V8 discard optimised code. Optimising later, and collecting garbage in one thread, saves a fifth of the CPU time. */
const THRIFTY = [
  '--invocation-count-for-turbofan=30000',
  '--no-allocation-site-pretenuring',
  '--single-threaded-gc',
];

/** For suites that start processes and wait for them. On two cores, more would delay messages, and fewer would leave the CPU idle. */
const TWO_AT_A_TIME = ['--maxWorkers', '2'];
const THREE_AT_A_TIME = ['--maxWorkers', '3'];

/** Folders of test/ that need sipp, SIP stacks, messages of RFCs, a registry of packages, an API server or a cluster. `npm test` leaves them out. */
const APART = ['rfc', 'sipp', 'interop', 'package', 'cluster', 'kubernetes'];

/** Folders of test/ with tests. */
const SUITES = ['unit', 'wire', 'sim', 'integration', 'repo', 'releases', ...APART];

/** The tests of test/sipp without the endpoints, registrars and media relays of other projects. */
const NO_INTEROP = '/test/sipp/(?!baresip|chromium|media|registrar|replaced-servers)';

/** The path of a folder of tests. Jest reads it as a regular expression, so it must have no special characters. */
const TEST_FOLDER = /^test\/[\w/-]+$/;

/** Suites whose pods, operators and commands run a bundle instead of the sources. */
const BUNDLED = ['test:sipp', 'test:interop', 'test:cluster'];

/** What each command runs. */
const COMMANDS = {
  node: [],
  demo: ['--no-warnings', 'src/main.ts', 'demo'],
  test: [...THRIFTY, ...JEST],
  'test:rfc': JEST,
  'test:package': [...JEST, ...TWO_AT_A_TIME],
  'test:sipp': [...JEST, ...THREE_AT_A_TIME],
  'test:interop': [...JEST, ...TWO_AT_A_TIME],
  'test:cluster': [
    ...JEST,
    ...TWO_AT_A_TIME,
    '--globalSetup',
    './test/cluster/global-setup.ts',
    '--globalTeardown',
    './test/cluster/global-teardown.ts',
  ],
  'test:kubernetes': [
    ...JEST,
    '--runInBand',
    '--verbose',
    '--globalSetup',
    '<rootDir>/test/kubernetes/global-setup.ts',
  ],
  bench: ['--no-warnings', 'test/bench/main.ts'],
  sim: [...THRIFTY, '--no-warnings', 'test/sim/main.ts'],
};

/** Arguments that follow those of the user. */
const LAST = {
  test: without(APART),
  'test:rfc': allBut('rfc'),
  'test:package': allBut('package'),
  'test:sipp': allBut('sipp'),
  'test:interop': [...allBut('interop', 'sipp'), NO_INTEROP],
  'test:cluster': allBut('cluster'),
  'test:kubernetes': allBut('kubernetes'),
};

/** Leaves out all suites but these. */
function allBut(...suites) {
  return without(SUITES.filter((each) => !suites.includes(each)));
}

function without(suites) {
  return ['--testPathIgnorePatterns', '/node_modules/', `/test/(${suites.join('|')})/`];
}

/** Why the dependencies must be installed; undefined if what is there is what the lock file names. */
function staleReason() {
  const wanted = readPackages('package-lock.json');
  const installed = readPackages('node_modules/.package-lock.json');
  if (installed === undefined) return 'node_modules is missing';
  for (const [path, entry] of Object.entries(wanted)) {
    if (path === '') continue;
    const found = installed[path]?.version;
    if (found === undefined && isForAll(entry)) return `${path} is missing`;
    if (found !== undefined && found !== entry.version) return `${path} is ${found}, not ${entry.version}`;
  }
  return existsSync(NODE) ? undefined : 'Node is missing';
}

/** npm passes over packages of other platforms, and over entries that nothing needs. */
function isForAll({ optional, extraneous, os, cpu }) {
  return !optional && !extraneous && os === undefined && cpu === undefined;
}

function readPackages(file) {
  const path = join(ROOT, file);
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')).packages : undefined;
}

function install(reason) {
  console.log(`Installing dependencies (${reason}); this takes about half a minute.`);
  const [command, ...first] = npm();
  const { status, error } = spawnSync(
    command,
    [...first, 'ci', '--include=dev', '--no-audit', '--no-fund', '--loglevel=error'],
    { cwd: ROOT, stdio: ['ignore', 'ignore', 'inherit'] },
  );
  if (status !== 0) fail(`npm ci failed${error ? `: ${error.message}` : ''}`);
}

// Inside `npm run` the Node at hand may be the one that npm is about to replace.
function npm() {
  const { npm_execpath: npmCli, npm_node_execpath: node } = process.env;
  return npmCli && node && existsSync(node) ? [node, npmCli] : ['npm'];
}

function checkNode() {
  const { stdout, error } = spawnSync(NODE, ['--version'], { encoding: 'utf8' });
  if (error) fail(`${NODE} does not run: ${error.message}`);
  const [major, minor] = stdout.slice(1).split('.').map(Number);
  const isOld = major < OLDEST_NODE[0] || (major === OLDEST_NODE[0] && minor < OLDEST_NODE[1]);
  if (isOld || Number.isNaN(major))
    fail(`node_modules/.bin/node is ${stdout.trim()}, and ${OLDEST_NODE.join('.')} or newer is needed`);
}

/** Whether test files run in their groups (test/groups/folders.mjs). They do unless an argument is not a folder of tests. */
function runsGroups(name, args) {
  return name === 'test' && args.every((each) => TEST_FOLDER.test(each) && existsSync(join(ROOT, each, '/')));
}

/** Variables that make a command faster. Those of the user come first. */
function variablesOf(name, args) {
  if (BUNDLED.includes(name)) return { REHOME_BUNDLED: 'true' };
  // V8 counts no runs of functions that come from the cache.
  const counts = args.some((each) => /^--(?:branches|coverage)/.test(each));
  if (counts || !['test', 'sim'].includes(name)) return {};
  return {
    NODE_COMPILE_CACHE: join(ROOT, 'node_modules/.cache/node'),
    ...(runsGroups(name, args) && { REHOME_GROUPS: 'true', REHOME_FOLDERS: args.join(' ') }),
  };
}

function run(argv, variables) {
  const child = spawn(NODE, argv, { cwd: ROOT, stdio: 'inherit', env: { ...variables, ...process.env } });
  // The terminal sends SIGINT to the child, too. This process stays until the child exits, and returns its exit code.
  process.on('SIGINT', () => {});
  process.on('SIGTERM', () => child.kill('SIGTERM'));
  child.on('error', (error) => fail(error.message));
  child.on('exit', (code, signal) => process.exit(code ?? 128 + constants.signals[signal]));
}

function fail(message) {
  console.error(message);
  process.exit(1);
}

const [name, ...args] = process.argv.slice(2);
const command = Object.hasOwn(COMMANDS, name ?? '') ? COMMANDS[name] : undefined;
if (command === undefined)
  fail(`usage: node scripts/bootstrap.mjs ${Object.keys(COMMANDS).join('|')} [ARGUMENTS]`);
const reason = staleReason();
if (reason !== undefined) install(reason);
checkNode();
if (BUNDLED.includes(name)) await (await import('./bundle-program.mjs')).bundleProgram(join(ROOT, 'dist'));
const groups = args.length > 0 && runsGroups(name, args) ? ['test/groups/'] : [];
run([...command, ...args, ...groups, ...(LAST[name] ?? [])], variablesOf(name, args));
