import { join } from 'node:path';
import { ROOT } from '../../scripts/repository.ts';
import type { Kind } from './kinds.ts';
import { linphone } from './linphone.ts';
import { SIPJS_HANDLER } from './manual.ts';

/** Where `.ci/stacks` puts its results. */
const BUILT = join(ROOT, 'node_modules/.cache/stacks');
const SOURCES = join(ROOT, 'test/interop/drivers');

export type Command = 'bye' | 'call' | 'hold' | 'options' | 'resume';
export type StackEvent = 'ended' | 'ready' | 'registered' | 'up';

/** The arguments of a driver. */
export interface Account {
  readonly host: string;
  readonly port: number;
  readonly transport: Kind['transport'];
  readonly server: string;
  readonly user: string;
  readonly password: string;
  readonly expires: number;
}

/** How a stack is started, and how its commands and events differ from those in README.md. */
export interface Driver {
  readonly command: readonly string[];
  readonly env?: object;
  readonly firstLine?: string;
  readonly lines?: Partial<Record<Command, string>>;
  readonly events?: Partial<Record<StackEvent, RegExp>>;
}

export function driverOf({ hasHandler, stack }: Kind, account: Account, folder: string): Driver {
  const { expires, host, password, port, server, transport, user } = account;
  const given = [host, port, transport, server, user, password, expires].map(String);
  switch (stack) {
    case 'linphone':
      return linphone(account, folder);
    case 'diago':
    case 'sofia':
      return { command: [join(BUILT, stack), ...given] };
    case 'pjsip':
      return {
        command: ['python3', '-u', join(SOURCES, 'pjsip.py'), ...given],
        env: { PYTHONPATH: join(BUILT, 'pjsip') },
      };
    case 'jssip':
    case 'sipjs':
      return {
        command: [process.execPath, join(SOURCES, `${stack}.ts`), ...given],
        env: {
          NODE_EXTRA_CA_CERTS: join(folder, 'ca.crt'),
          SIPJS: join(BUILT, 'sipjs/node_modules/sip.js/lib/index.js'),
          PAGE_SCRIPT: hasHandler ? SIPJS_HANDLER : '',
        },
      };
  }
}
