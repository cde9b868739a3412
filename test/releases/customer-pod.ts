import { hash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { H } from '../../src/sip/index.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import type { ConfigDocument } from '../../workbench/static/static-config.ts';
import { until } from '../../workbench/until.ts';
import { Fleet } from '../sipp/fleet.ts';
import { PhoneRegistration } from '../sipp/phone-registration.ts';
import { wrongBy } from '../sipp/wrong-clock.ts';
import { load } from './checkout.ts';
import { filesIn, recordsIn, unpack, WRITTEN_AFTER_MS } from './data-directory.ts';

/** A pod with accounts and rate decks, killed while each account and the phone of another registrar were registered. */
export interface CustomerRecording {
  /** When it was killed, in ms since 1970. */
  killedMs: number;
  /** The table of accounts and the decks, by the names of their files. */
  tables: Record<string, string>;
  /** Its data directory in base64, by paths. */
  files: Record<string, string>;
  /** The bindings in its call file, as the release reads them. */
  bindings: Record<string, unknown>[];
  /** What its decks have made of each number. */
  routed: Record<string, object>;
}

export const PASSWORDS = { office: 'recorded, with a comma', agent: 'recorded-as-a-hash' };
/** No test has a socket there, so a later pod that calls these phones disturbs nobody. */
export const PHONES = { address: '127.255.255.3', port: 5060 };

const REALM = 'sip.example';
const WITHIN_MS = 60_000;
const NUMBERS = ['+49301234', '+491511234', '+491521234', '+499001234', '+44201234', '+3311234', '+8821234'];

const TABLES = {
  'accounts.csv': [
    'username,domain,password,ha1,maxCalls',
    `office,${REALM},"${PASSWORDS.office}",,10`,
    `agent,${REALM},NULL,${hash('md5', `agent:${REALM}:${PASSWORDS.agent}`)},`,
  ].join('\n'),
  'budget.csv': [
    'Destination,Prefix,Rate,Effective Date,Status,Origination Prefixes',
    'Germany,49,0.004,2026-01-01,,',
    'Germany mobile,4915,0.024,2026-01-01,,',
    'Germany mobile,4915,0.001,2099-06-01,Decrease,',
    'Germany premium,49900,0.001,2026-01-01,Blocked,',
    'Germany from the UK,49,0.002,2026-01-01,,44',
    'France,33,0.011,2026-01-01,,',
  ].join('\n'),
  'standard.csv': [
    'Code;Country;Price (EUR/min);Valid from;Valid to',
    '49;Germany;0,006;01.01.2026;',
    '49151;Germany Telekom;0,019;01.01.2026;31.12.2099',
    '44;United Kingdom;0,008;01.01.2026;',
    '33;France;0,002;01.01.2025;31.12.2025',
    '882;Networks;2,5;01.01.2026;',
  ].join('\r\n'),
  'fraud.csv': 'prefix,reject\n+882,603\n',
};

/** Runs the checkout in a folder. */
export async function customerPodOf(root: string): Promise<CustomerRecording> {
  let folder = '';
  const fleet = await Fleet.start({
    pods: 1,
    program: join(root, 'bin/rehome'),
    callee: { outsideRule: acceptRegister },
    configure: (config) => {
      folder = config.dataDir;
      configure(config, TABLES);
    },
  });
  const phone = await Phone.open(PHONES);
  try {
    const desk = new PhoneRegistration(phone, { user: 'desk', domain: 'pbx.example', password: '' });
    const statuses = [
      ...(await logIn(phone, fleet)),
      (await desk.register(fleet.pod(0).place.internal)).status,
    ];
    if (statuses.some((status) => status !== 200)) throw new Error(`the phones got ${statuses.join()}`);
    const routed = await routedBy(fleet, NUMBERS);
    await setTimeout(WRITTEN_AFTER_MS);
    await fleet.pod(0).kill();
    const [files, bindings] = [filesIn(folder), await bindingsIn(folder, root)];
    return { killedMs: Date.now(), tables: TABLES, files, bindings, routed };
  } finally {
    await phone.close();
    await fleet.stop();
  }
}

/** Starts a pod of today on these files. Its clock goes on from the kill, because bindings and rates expire. */
export function resume({ files, killedMs, tables }: CustomerRecording): Promise<Fleet> {
  return Fleet.start({
    pods: 1,
    configure: (config, place) => {
      place.launcher = ['env', `NODE_OPTIONS=${wrongBy(killedMs - Date.now())}`];
      unpack({ files }, config.dataDir);
      configure(config, tables);
    },
  });
}

/** Registers each account, and returns the statuses. */
export function logIn(phone: Phone, fleet: Fleet): Promise<number[]> {
  return Promise.all(
    Object.entries(PASSWORDS).map(async ([user, password]) => {
      const registration = new PhoneRegistration(phone, { user, domain: REALM, password });
      return (await registration.register(fleet.pod(0).place.public)).status;
    }),
  );
}

/** Calls each number, and returns its status with the target and the rate in its CDR. */
export async function routedBy(fleet: Fleet, numbers: string[]): Promise<CustomerRecording['routed']> {
  const { place, url } = fleet.pod(0);
  const routed = numbers.map(async (number) => {
    const call = fleet.callers.place(place.internal, number);
    const status = await call.established;
    if (status === 200) await call.bye();
    const cdr = async () => {
      const { cdrs } = await (await fetch(`${url}/debug/cdrs`)).json();
      return cdrs.find(({ callId }) => callId === call.identity.callId);
    };
    await until(async () => (await cdr()) !== undefined, WITHIN_MS, `the CDR of ${number}`);
    const { rate, target } = await cdr();
    return [number, { status, target, rate }];
  });
  return Object.fromEntries(await Promise.all(routed));
}

/** The bindings in a data directory, as the checkout in `root` reads them. */
export async function bindingsIn(folder: string, root: string): Promise<CustomerRecording['bindings']> {
  const { decodeBinding } = await load(root, 'proxy/routing/location/binding.ts');
  return recordsIn(folder, root, decodeBinding, 'phone:');
}

function acceptRegister(request) {
  if (request.method !== 'REGISTER') return undefined;
  return { status: 200, parts: { headers: [[H.Contact, `${request.get(H.Contact)};expires=600`]] } };
}

function configure(config: ConfigDocument, tables: CustomerRecording['tables']): void {
  for (const [file, text] of Object.entries(tables)) writeFileSync(join(dirname(config.dataDir), file), text);
  const [{ addresses }] = config.targets;
  const decks = ['budget', 'standard'].map((target) => ({ target, file: `${target}.csv` }));
  Object.assign(config.listeners[0], {
    sources: undefined,
    accounts: { file: 'accounts.csv', realm: REALM },
  });
  config.targets = [
    ...['budget', 'standard', 'registrar'].map((name) => ({ name, addresses })),
    { name: 'dialled', account: '*' },
  ];
  config.routes = [
    { from: 'internal', match: { methods: ['REGISTER'] }, to: 'registrar', via: 'internal' },
    { from: 'internal', numbers: { file: 'fraud.csv', international: true }, via: 'internal' },
    { from: 'internal', numbers: { decks, international: true }, via: 'internal' },
    { from: 'internal', to: 'dialled', via: 'public' },
  ];
  config.replication = { factor: 0 };
}
