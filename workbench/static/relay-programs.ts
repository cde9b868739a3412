import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import process from 'node:process';
import type { RelayEngineName } from '../../src/schema/config/proxy-config.ts';
import { hostPort, type SocketAddress } from '../phones/phone-address.ts';

/** How a kind of media relay is run on this machine. */
interface RelayProgram {
  isInstalled(): boolean;
  /** `options` name its interfaces; by default it has one, with the address of its control port. */
  start(control: SocketAddress, options?: readonly string[]): ChildProcess;
}

const RTPENGINE_OPTIONS = [
  '--config-file=none',
  '--foreground',
  '--table=-1',
  '--log-stderr',
  '--log-level=4',
];

/** `.ci/rtpproxy` installs the Python package `rtp-io` there, which embeds RTPProxy. */
const PYTHON_ENVIRONMENT = {
  ...process.env,
  PYTHONPATH: join(import.meta.dirname, '../../node_modules/.cache/rtpproxy'),
};
/** Runs until its parent closes the standard input. By default, a module would write a file of records. */
const RUN_RTPPROXY =
  'import sys, rtp.io; relay = rtp.io.rtpproxy(modules=[], extra_args=sys.argv[1:]); input()';

export const RELAY_PROGRAMS: Readonly<Record<RelayEngineName, RelayProgram>> = {
  rtpengine: {
    isInstalled: () => spawnSync('rtpengine', ['--version']).error === undefined,
    start: (control, options = [`--interface=${control.address}`]) =>
      spawn('rtpengine', [...RTPENGINE_OPTIONS, `--listen-ng=${hostPort(control)}`, ...options], {
        stdio: 'ignore',
      }),
  },
  RTPProxy: {
    isInstalled: () =>
      spawnSync('python3', ['-c', 'import rtp.io'], { env: PYTHON_ENVIRONMENT }).status === 0,
    start: (control, options = ['-l', control.address]) => {
      // It takes no commands from the network as root.
      const user = process.getuid?.() === 0 ? ['-u', 'nobody'] : [];
      return spawn('python3', ['-c', RUN_RTPPROXY, '-s', `udp:${hostPort(control)}`, ...user, ...options], {
        env: PYTHON_ENVIRONMENT,
        stdio: ['pipe', 'ignore', 'ignore'],
      });
    },
  },
};
