import type { PhoneCall } from '../phone-call.ts';
import { Callees } from './callees.ts';
import { Callers } from './callers.ts';
import type { PhonesActions } from './phones-server.ts';
import { Run } from './run.ts';
import type { RunContacts, RunLedger, RunRequest } from './run-type.ts';

/** All runs, and the callees that they share. */
export class Phones implements PhonesActions {
  readonly #callers: Callers;
  readonly #callees: Callees;
  readonly #runs = new Map<string, Run>();

  private constructor(address: string, callees: Callees) {
    this.#callers = new Callers(address);
    this.#callees = callees;
  }

  /** Opens the sockets of the callees. Rejects if the port is in use. */
  static async open(address: string, port: number): Promise<Phones> {
    return new Phones(address, await Callees.open(address, port));
  }

  /** Port of the callees. */
  get port(): number {
    return this.#callees.port;
  }

  /** The callee's end of a call. */
  callee(name: string): PhoneCall | undefined {
    return this.#callees.named(name);
  }

  async start(request: RunRequest): Promise<RunLedger> {
    if (this.#runs.has(request.name)) throw new Error(`a run named ${request.name} already exists`);
    const run = await Run.open(request, this.#callers, this.#callees);
    this.#runs.set(request.name, run);
    run.begin();
    return run.ledger();
  }

  ledger(name: string): RunLedger | undefined {
    return this.#runs.get(name)?.ledger();
  }

  contacts(name: string): RunContacts | undefined {
    return this.#runs.get(name)?.contacts();
  }

  stop(name: string): RunLedger | undefined {
    const run = this.#runs.get(name);
    run?.stop();
    return run?.ledger();
  }

  hangUp(name: string): Promise<RunLedger> | undefined {
    return this.#runs.get(name)?.hangUp();
  }

  remove(name: string): Promise<void> | undefined {
    const run = this.#runs.get(name);
    this.#runs.delete(name);
    return run?.end();
  }

  ledgers(): RunLedger[] {
    return [...this.#runs.values()].map((run) => run.ledger());
  }

  strays(): readonly string[] {
    return this.#callees.strays;
  }

  /** Ends all runs and closes the sockets. */
  async close(): Promise<void> {
    const runs = [...this.#runs.values()];
    this.#runs.clear();
    await Promise.all(runs.map((run) => run.end()));
    await Promise.all([this.#callers.close(), this.#callees.close()]);
  }
}
