import { openTable } from '../../../numbers/table-version.ts';
import type { DesiredTable } from '../../../schema/routing/number-settings.ts';
import type { NumberTables } from '../../routing/numbers/number-tables.ts';
import { Refused } from './control-server.ts';

/** The number tables of a pod with an operator. A state names their digests, and the report asks for those that the pod lacks. */
export class OperatorTables {
  readonly #tables: NumberTables;
  #desired: readonly DesiredTable[] = [];

  constructor(tables: NumberTables) {
    this.#tables = tables;
  }

  /** The digests of the tables that the operator is to send. */
  get wanted(): string[] {
    return this.#desired.flatMap(({ digest, source }) =>
      digest !== undefined && this.#tables.named(source)?.wants(digest) === true ? [digest] : [],
    );
  }

  /** Takes the tables of a state whose routes the pod has been given. */
  expect(desired: readonly DesiredTable[] = []): void {
    if (desired.length + this.#desired.length === 0) return;
    this.#desired = desired;
    for (const { digest, problem, source } of desired) {
      const table = this.#tables.named(source);
      if (table === undefined) continue;
      table.operatorsProblem = problem;
      if (digest === table.inForce?.digest) table.withdraw();
    }
    this.#tables.settle();
  }

  /** Takes a table that the operator has sent. One that the pod no longer wants is ignored. */
  async put(digest: string, bytes: Uint8Array): Promise<Refused | undefined> {
    try {
      const version = await openTable(bytes, digest);
      for (const { source } of this.#desired.filter((each) => each.digest === digest))
        this.#tables.named(source)?.receive(version);
    } catch (error) {
      return new Refused(400, 'CONTROL_BODY', (error as Error).message);
    }
    this.#tables.settle();
    return undefined;
  }

  /** The bytes of a table in force, for an operator that has started while its ConfigMaps are refused. */
  get(digest: string): Buffer | Refused {
    const found = [...this.#tables.versions().values()].find((each) => each.digest === digest);
    return found?.table.bytes ?? new Refused(404, 'CONTROL_PATH', 'the pod has no such number table');
  }
}
