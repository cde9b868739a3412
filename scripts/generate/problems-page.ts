import { kindOfReason, KINDS, type KindOfProblem } from '../../src/schema/reports/problem-kinds.ts';
import { EVENT_REASONS } from '../../src/schema/status/event-reasons.ts';
import { MOVE_CAUSES } from '../../src/schema/status/move-causes.ts';
import {
  CLUSTER_CONDITIONS,
  OTHER_REASONS,
  REASONS_AT_REST,
  SHARD_CONDITIONS,
} from '../../src/schema/status/reasons.ts';
import { WAIT_REASONS } from '../../src/schema/status/wait-reasons.ts';
import { alertRules, entryOf, type AlertRule } from './alert-rules.ts';
import { diagnosesSection } from './diagnoses-section.ts';
import { markdownTable } from './markdown.ts';
import { readFile } from '../repository.ts';

const INTRO = `# Problems and alerts

<!-- npm run generate writes this page, but keeps the text of each entry below its list of facts. Write that text here. -->

Look up a name from \`rehome status\`, an alert, a CDR, \`kubectl describe\` or the operator's log here. A name never changes its meaning. If you have only a symptom, begin with
[troubleshooting](../operate/troubleshooting.md), which also [lists all alerts](../operate/troubleshooting.md#alerts). The codes in log lines are in [errors](errors.md).

- On Linux and on Kubernetes: [problems](#problems), [other alerts](#other-alerts), [why a pod may not leave](#reasons-why-a-pod-may-not-leave), and the [diagnoses of calls](#diagnoses).
- Only on Kubernetes: the conditions of a [SipCluster](#conditions-of-a-sipcluster) and of a [DialogShard](#conditions-of-a-dialogshard), their [reasons](#reasons-of-conditions),
  [Events](#reasons-of-events), and the [causes of a move](#causes-of-a-move).
`;

const PROBLEMS = `## Problems

A pod looks for these every two seconds, and opens the files of its config every ten. The operator adds the problems from [NoPodReady](#nopodready) on.
If a condition or an alert reports the same fault as a problem, the entry of the problem names it.

- A replacement is planned if the pod has announced its stop, as after SIGTERM. It counts as planned for three minutes, unless another pod is down.
- What strangers or single users cause is a [note](../operate/monitoring.md#health) instead of a problem.
- \`TargetFailing\`, \`CallsBroken\`, \`CallsFailing\` and \`CallsRefused\` follow from the [diagnoses of calls](#when-a-fault-is-a-problem).
`;

const CONDITIONS = `\`kubectl describe sipcluster NAME\` shows each condition with its [reason](#reasons-of-conditions).
\`Moving\`, \`Reconciling\`, \`Stalled\` and \`SiteDrained\` are normally False.
`;

type Words = Readonly<Record<string, Record<'meaning' | 'action', string>>>;

/** The generated lines of entries, by their heading. */
type Entries = ReadonlyMap<string, readonly string[]>;

/** Returns docs/reference/problems.md, generated from the tables in src/schema, the alerts, and the text that its entries have now. */
export function problemsPage(): string {
  const page = readFile('docs/reference/problems.md');
  const rules = alertRules();
  const entries = (all: Entries): string[] =>
    [...all].map(([name, facts]) => {
      const list = [...facts, ...alertFacts(name, rules)].join('\n');
      return `${[`### ${name}`, list, writtenTextOf(page, name)].join('\n\n').trimEnd()}\n`;
    });
  const alone = rules.filter((rule) => entryOf(rule) === rule.alert.toLowerCase());
  const atRest = Object.entries(REASONS_AT_REST).map(([reason, meaning]) => [`\`${reason}\``, meaning]);
  return [
    INTRO,
    PROBLEMS,
    ...entries(new Map([...KINDS].map(([kind, problem]) => [kind, problemFacts(problem)]))),
    '## Other alerts\n\nThese alerts belong to no single problem or reason.\n',
    ...entries(new Map(alone.map(({ alert }) => [alert, []]))),
    '## Reasons why a pod may not leave\n',
    wordTable('reason', WAIT_REASONS),
    diagnosesSection(),
    `## Conditions of a SipCluster\n\n${CONDITIONS}`,
    wordTable('condition', CLUSTER_CONDITIONS),
    '## Conditions of a DialogShard\n',
    wordTable('condition', SHARD_CONDITIONS),
    '## Reasons of conditions\n\nThese reasons need no action:\n',
    markdownTable(['reason', 'meaning'], atRest),
    `A condition with any other reason needs attention. Those reasons have their own entry below, or are those of a problem: ${sharedReasons()}.\n`,
    ...entries(
      new Map(Object.entries(OTHER_REASONS).map(([name, text]) => [name, [`- **Meaning:** ${text}`]])),
    ),
    '## Reasons of Events\n',
    eventTable(),
    '## Causes of a move\n',
    wordTable('cause', MOVE_CAUSES),
  ].join('\n');
}

/** Returns the text of an entry below its list of facts, which is not generated. Empty if there is none. */
export function writtenTextOf(page: string, name: string): string {
  const [, rest = ''] = page.split(`\n### ${name}\n`);
  const [entry = ''] = rest.split(/\n#{2,3} /, 1);
  return entry.replace(/^\n(?:- \*\*.*\n)*/, '').trim();
}

function problemFacts(problem: KindOfProblem): string[] {
  const { action, alwaysHalts, condition, cost, otherwise, severity } = problem;
  const halts =
    ' It halts a [rollout](../operate/kubernetes.md#when-a-change-is-bad) or [restart](../operate/linux.md#restarting-and-upgrading) at any level.';
  return [
    `- **Severity:** ${severity}${otherwise === undefined ? '' : `; ${otherwise}`}.${alwaysHalts ? halts : ''}`,
    `- **Impact:** ${cost}`,
    `- **What to do:** ${action}`,
    ...(condition ? [`- **Condition:** \`${condition[0]}\`, with the reason \`${condition[1]}\`.`] : []),
  ];
}

function alertFacts(name: string, rules: readonly AlertRule[]): string[] {
  const own = rules.filter((rule) => entryOf(rule) === name.toLowerCase());
  return [...Map.groupBy(own, ({ alert }) => alert)].map(([alert, same]) => {
    const levels = same.map(({ labels, for: wait }) => `${labels.severity}${wait ? ` after ${wait}` : ''}`);
    return `- **Alert:** \`${alert}\`, ${[...new Set(levels)].join(' or ')}.`;
  });
}

function sharedReasons(): string {
  return [...KINDS]
    .flatMap(([kind, { condition }]) => (condition ? linkTo(condition[1], kind) : []))
    .join(', ');
}

function eventTable(): string {
  const rows = Object.entries(EVENT_REASONS).map(([word, event]) => {
    const remedy = 'action' in event ? event.action : `See ${linkTo(word, kindOfReason(word) ?? word)}.`;
    return [`\`${word}\``, event.type, event.meaning, remedy];
  });
  return markdownTable(['reason', 'type', 'meaning', 'what to do'], rows);
}

function linkTo(name: string, entry: string): string {
  return `[${name}](#${entry.toLowerCase()})`;
}

function wordTable(what: string, words: Words): string {
  const rows = Object.entries(words).map(([word, { meaning, action }]) => [`\`${word}\``, meaning, action]);
  return markdownTable([what, 'meaning', 'what to do'], rows);
}
