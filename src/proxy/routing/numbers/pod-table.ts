import { defined } from '../../../common/defined.ts';
import type { ReadTable } from '../../../numbers/read-table.ts';
import { checkTable } from '../../../numbers/table-check.ts';
import type { TableOf, TableRouting } from '../../../numbers/table-routing.ts';
import { surveyOf, type TableSurvey } from '../../../numbers/table-survey.ts';
import type { TableVersion } from '../../../numbers/table-version.ts';
import { tableWarnings } from '../../../numbers/table-warnings.ts';
import type { TableStatus } from '../../../schema/routing/number-settings.ts';
import type { Runtime } from '../../base/runtime.ts';

const MIB = 2 ** 20;

type Content = ReadTable | TableVersion;

/** A check of a content, and what it has looked at. `others` has the checksums of the other tables, by their sources. */
interface Checked {
  readonly inputs: readonly unknown[];
  readonly others: ReadonlyMap<string, number | undefined>;
  readonly problem: string | undefined;
}

/** One number table of a pod: the content in force, and a newer one that is not. */
export class PodTable {
  readonly #source: string;
  readonly #tableOf: TableOf;
  readonly #runtime: Pick<Runtime, 'log' | 'metrics'>;
  #inForce: Content | undefined;
  /**
   * The newest content, while it is not in force. A refused one is kept, because the next config may have its missing
   * targets.
   */
  #offered: Content | undefined;
  /** What is left of a refused content that was too large to keep. With `askAtBytes` of room, the operator is to send it again. */
  #dropped: { digest: string; problem: string; askAtBytes: number } | undefined;
  #problem: string | undefined;
  #warning: string | undefined;
  /** The cached result of the last check, so that a change of one table does not repeat the checks of all others. */
  #checked: Checked | undefined;
  /** The last survey of the content in force. */
  #survey: TableSurvey | undefined;
  #isSurveying = false;
  /** Whether the pod has read files of this table itself. */
  #readsFiles = false;
  /** Why the operator refuses the newest content, which the pod then never sees. */
  operatorsProblem: string | undefined;

  /** `tableOf` finds the other tables, whose order in the routes decides whether a block works. */
  constructor(source: string, runtime: Pick<Runtime, 'log' | 'metrics'>, tableOf: TableOf) {
    this.#tableOf = tableOf;
    this.#source = source;
    this.#runtime = runtime;
  }

  get inForce(): TableVersion | undefined {
    return this.#inForce;
  }

  /** The content against which other tables are checked. */
  get table(): TableVersion['table'] | undefined {
    return (this.#inForce ?? this.#offered)?.table;
  }

  /** The memory of the content in force. */
  get bytes(): number {
    return this.#inForce?.table.bytes.length ?? 0;
  }

  /** The memory of a refused content. */
  get refusedBytes(): number {
    return this.#offered?.table.bytes.length ?? 0;
  }

  get status(): TableStatus {
    const { digest = '', table } = this.#inForce ?? {};
    const numbers = table?.size ?? 0;
    return defined<TableStatus>({
      source: this.#source,
      numbers,
      digest,
      problem: this.#problem,
      warning: this.#warning,
    });
  }

  /** Whether the pod needs this content from its operator. A pod that reads the files itself needs it only if it has none. */
  wants(digest: string): boolean {
    return this.#readsFiles ? this.#inForce === undefined : !this.has(digest);
  }

  /** Takes a content from the operator. The refusal of the pod's own files stays in its status. */
  receive(version: TableVersion): void {
    if (!this.#readsFiles) this.offer(version);
    else if (this.#inForce === undefined) this.#take(version);
  }

  /** The operator has gone back to the content in force, from one for which the pod had no room. */
  withdraw(): void {
    if (!this.#readsFiles) this.offer(undefined);
  }

  /** Whether the pod has this content, in force or not. */
  has(digest: string): boolean {
    return digest === this.#inForce?.digest || digest === (this.#offered ?? this.#dropped)?.digest;
  }

  /** Takes the newest content. One without `problems` was accepted before, by the operator or an earlier process. */
  offer(content: Content | undefined): void {
    this.#offered = content;
    this.#readsFiles ||= content !== undefined && 'problems' in content;
    this.#dropped = undefined;
  }

  /** Puts the newest content in force if it fits the routing and `roomBytes`. If not, keeps it if it fits `keepBytes`. */
  settle(routing: TableRouting, roomBytes: number, keepBytes: number): void {
    const offered = this.#offered;
    const refusal = offered && this.#whyRefused(offered, routing, roomBytes);
    if (offered && refusal === undefined) this.#take(offered);
    if (refusal !== undefined) this.#dropBeyond(keepBytes, refusal);
    if (this.#dropped && roomBytes >= this.#dropped.askAtBytes) this.#dropped = undefined;
    // The content in force is checked, too, since the config may have lost one of its targets.
    this.#report(
      this.#dropped?.problem ?? refusal ?? this.operatorsProblem ?? this.#check(this.#inForce, routing),
    );
    this.#warn(routing);
  }

  /** The decks that gave their carriers no calls at the last survey. */
  get idleDecks(): readonly string[] {
    return this.#survey?.idleDecks ?? [];
  }

  /** Surveys the content in force if it is new, or if a row has begun or ended since. Resolves with whether it has done so. */
  async survey(nowMs: number, routing: () => TableRouting): Promise<boolean> {
    const content = this.#inForce;
    if (content?.table.order === undefined || this.#isSurveying || nowMs < (this.#survey?.untilMs ?? 0))
      return false;
    this.#isSurveying = true;
    const survey = await surveyOf(content.table, nowMs);
    this.#isSurveying = false;
    if (content.digest !== this.#inForce?.digest) return false;
    this.#survey = survey;
    this.#warn(routing());
    return true;
  }

  #warn(routing: TableRouting): void {
    const warning =
      this.#inForce && tableWarnings(this.#source, this.#inForce.table, routing, this.#survey).text;
    if (warning !== undefined && warning !== this.#warning)
      this.#runtime.log.warn('number table may not work as meant', {
        code: 'NUMBERS_WARNING',
        table: this.#source,
        warning,
      });
    this.#warning = warning;
  }

  #dropBeyond(keepBytes: number, refusal: string): void {
    const offered = this.#offered;
    if (offered === undefined || this.refusedBytes <= keepBytes) return;
    const { digest } = offered;
    this.#dropped =
      'problems' in offered
        ? {
            digest,
            problem: `${refusal}; it is read again when it changes, or on SIGHUP`,
            askAtBytes: Infinity,
          }
        : { digest, problem: refusal, askAtBytes: this.refusedBytes };
    this.#offered = undefined;
    this.#checked = undefined;
  }

  #whyRefused(offered: Content, routing: TableRouting, roomBytes: number): string | undefined {
    const problem = this.#check(offered, routing);
    const { length } = offered.table.bytes;
    if (problem !== undefined || length <= roomBytes) return problem;
    const [needed, left] = [length, roomBytes].map((bytes) => (bytes / MIB).toFixed(1));
    return `${this.#source} needs ${needed} MiB, but ${left} MiB are left for number tables: give the pod more memory`;
  }

  #check(content: Content | undefined, routing: TableRouting): string | undefined {
    if (content === undefined || !('problems' in content)) return undefined;
    const inputs = [content, routing.listeners, routing.routes, routing.targets];
    const last = this.#checked;
    const isSame = last?.inputs.every((each, index) => each === inputs[index]) === true;
    if (
      isSame &&
      [...last.others].every(([source, checksum]) => this.#tableOf(source)?.checksum === checksum)
    )
      return last.problem;
    const others = new Map<string, number | undefined>();
    const problem = checkTable(this.#source, content, routing, (source) => {
      const table = this.#tableOf(source);
      others.set(source, table?.checksum);
      return table;
    }).text;
    this.#checked = { inputs, others, problem };
    return problem;
  }

  #take(offered: TableVersion): void {
    const { digest, table } = offered;
    const isNew = digest !== this.#inForce?.digest;
    this.#inForce = offered;
    if (offered === this.#offered) this.#offered = undefined;
    if (!isNew) return;
    this.#survey = undefined;
    this.#runtime.log.info('number table in force', { table: this.#source, numbers: table.size, digest });
    this.#runtime.metrics.numberTableChanges.inc({ outcome: 'taken' });
  }

  #report(problem: string | undefined): void {
    const isNew = problem !== undefined && problem !== this.#problem;
    this.#problem = problem;
    if (!isNew) return;
    const outcome = this.#inForce ? 'keeping the previous one' : 'the routes that name it are not in force';
    this.#runtime.log.error(`number table refused; ${outcome}`, {
      code: 'NUMBERS_REFUSED',
      table: this.#source,
      error: problem,
    });
    this.#runtime.metrics.numberTableChanges.inc({ outcome: 'refused' });
  }
}
