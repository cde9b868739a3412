import type { ConfigFileStatus } from '../../../schema/reports/pod-report.ts';
import type { TableStatus } from '../../../schema/routing/number-settings.ts';
import type { NumberTables } from '../../routing/numbers/number-tables.ts';
import type { Finding } from './problem-list.ts';

const MAX_NAMED_DECKS = 16;

/** `rehome restart` needs all pods of the roster, and some of them are still to come or have gone. */
export const CHANGE_ROSTER =
  'With the same roster in all configs, run "systemctl restart rehome" on one machine at a time, and wait each time until its pod is ready.';

/** The tables whose newest content is not in force. */
export function tableProblems(statuses: readonly TableStatus[]): Finding[] {
  return statuses.flatMap(({ digest, problem, source: subject }): Finding[] => {
    if (digest === '')
      return [{ kind: 'TableMissing', subject, what: `no table: ${problem ?? `waiting for ${subject}`}` }];
    return problem === undefined
      ? []
      : [{ kind: 'TableRefused', subject, what: `table refused: ${problem}` }];
  });
}

/** The decks that are empty or expired, as of the last survey. Begins the next survey if it is due. */
export function deckProblems(tables: Pick<NumberTables, 'idleDecks' | 'survey'>, nowMs: number): Finding[] {
  void tables.survey(nowMs);
  return [...tables.idleDecks]
    .filter(([, decks]) => decks.length > 0)
    .map(([subject, decks]) => ({
      kind: 'DeckNotInForce',
      subject,
      what: decks.slice(0, MAX_NAMED_DECKS).join('; '),
    }));
}

/** What the last reload of the config file has not put in force. */
export function configProblems(status: ConfigFileStatus | undefined): Finding[] {
  const { needsRestart = [], problems = [] } = status ?? {};
  const waiting = needsRestart.map(({ path }): Finding => ({
    kind: 'RestartNeeded',
    subject: path,
    what: `the change of ${path} needs a restart`,
    ...(/^roster\b/.test(path) && { advice: { action: CHANGE_ROSTER } }),
  }));
  if (problems.length === 0) return waiting;
  return [{ kind: 'ConfigRefused', what: `config file refused: ${problems.join('; ')}` }, ...waiting];
}

export const OPERATOR_SILENT: Finding = {
  kind: 'OperatorSilent',
  what: 'no operator asks for the state of the pod',
};
