import { join } from 'node:path';
import { driverOf, type Account, type Command, type Driver, type StackEvent } from './drivers.ts';
import { addTrunk, DOMAIN, ONE_ADDRESS, PHONES } from './hosts.ts';
import { KINDS, type Kind } from './kinds.ts';
import { Program } from './program.ts';

export type Role = 'callee' | 'caller';

const SERVERS = {
  udp: `${ONE_ADDRESS}:5060`,
  tcp: `${ONE_ADDRESS}:5060`,
  tls: `${DOMAIN}:5061`,
  wss: `${DOMAIN}:8443`,
};
const OPTIONS_MS = 2_000;

/** A process of a stack, which has one call. */
export class Endpoint {
  readonly title: string;
  readonly kind: Kind;
  readonly role: Role;
  readonly account: Account;
  program: Program;
  #driver: Driver;

  constructor(title: string, role: Role, index: number) {
    this.title = title;
    this.kind = KINDS[title];
    this.role = role;
    const { expires = 3_600, stack, transport, trunk } = this.kind;
    this.account = {
      host: trunk ? addTrunk(index, trunk === 'open') : PHONES,
      port: trunk ? 5060 : 6000 + 10 * index,
      transport,
      server: SERVERS[transport],
      user: `${stack}-${transport}-${index}-${role}`,
      password: `password-of-${index}`,
      expires,
    };
  }

  start(folder: string): void {
    const { account, kind } = this;
    this.#driver = driverOf(kind, account, folder);
    const { command, env, firstLine } = this.#driver;
    this.program = new Program(
      kind.trunk ? 'router' : 'phones',
      command,
      join(folder, `${account.user}.log`),
      env,
    );
    if (firstLine) this.program.type(firstLine);
    if (kind.trunk === 'closed') setInterval(() => this.perform('options'), OPTIONS_MS);
  }

  perform(command: Command): void {
    this.program.type(this.#driver.lines?.[command] ?? command);
  }

  /** How often the stack has reported an event. */
  count(event: StackEvent): number {
    return this.program.output.split(this.#driver.events?.[event] ?? `@${event}\n`).length - 1;
  }
}
