import { PROBLEM_KINDS, type KindOfProblem } from '../../src/schema/reports/problem-kinds.ts';
import { ANNOTATIONS, LABELS } from '../../src/schema/resources/annotations.ts';
import { EVENT_REASONS } from '../../src/schema/status/event-reasons.ts';
import { MOVE_CAUSES } from '../../src/schema/status/move-causes.ts';
import { CLUSTER_CONDITIONS, CONDITION_REASONS, SHARD_CONDITIONS } from '../../src/schema/status/reasons.ts';
import { WAIT_REASONS } from '../../src/schema/status/wait-reasons.ts';
import { markdownTable } from './markdown.ts';

const INTRO = `# Conditions, Events, annotations

The operator uses these names in the status, in Events and in its log. A name never changes its meaning.
`;

const ALWAYS_HALTING = Object.entries<KindOfProblem>(PROBLEM_KINDS)
  .flatMap(([kind, { alwaysHalts }]) => (alwaysHalts ? `\`${kind}\`` : []))
  .join(', ');

const PROBLEM_RULES = `- A replacement is planned if the pod has announced its stop, as after SIGTERM. It counts as planned for three minutes, unless another pod is down.
- The operator's \`NodeHasMajority\` is a warning for ten minutes, as during the drain of a node, and then critical unless there is only one node.
- These kinds [halt a rollout or restart](../operate/operations.md#when-a-change-is-bad) at any level: ${ALWAYS_HALTING}.
- A cluster of one pod, or with \`replication.factor: 0\`, is not reported for its lack of replicas.
- \`TargetFailing\`, \`CallsBroken\`, \`CallsFailing\` and \`CallsRefused\` follow from the [diagnoses of calls](diagnoses.md#when-a-fault-is-a-problem). \`CallsBroken\` halts no rollout or restart.
- What strangers or single users cause is a [note](../operate/operations.md#health) instead of a problem. \`PasswordGuessing\` is always a note. \`LoginFailing\` is a note unless three accounts fail, from at least two addresses, and no device has logged in for two hours.
- A hook or redirect server is reported if the last request to it failed within the past five minutes.
- An idle pod checks its CDR receiver every ten seconds: PostgreSQL with an empty batch, HTTP by connecting. Dropped CDRs are listed for an hour.
- A certificate is reported as expiring in its last two days, and in its last two weeks if those are within the last quarter of its life.
`;

type Words = Readonly<Record<string, Record<'meaning' | 'action', string>>>;
type Keys = Readonly<Record<string, Record<'key' | 'on' | 'by' | 'value' | 'meaning', string>>>;

/** Returns the reference of all names in the status and in Events, generated from the tables in src/schema. */
export function reasonsPage(): string {
  const events: Readonly<Record<string, (typeof EVENT_REASONS)[keyof typeof EVENT_REASONS]>> = EVENT_REASONS;
  return [
    INTRO,
    '## Problems\n',
    'A pod looks for these every two seconds, and opens the files of its config every ten. The operator adds some of the reasons below.\n',
    markdownTable(
      ['kind', 'severity', 'impact', 'what to do'],
      Object.entries<KindOfProblem>(PROBLEM_KINDS).map(([kind, { action, cost, otherwise, severity }]) => [
        `\`${kind}\``,
        otherwise === undefined ? severity : `${severity}; ${otherwise}`,
        cost,
        action,
      ]),
    ),
    PROBLEM_RULES,
    wordSection('Conditions of a SipCluster', 'condition', CLUSTER_CONDITIONS),
    wordSection('Conditions of a DialogShard', 'condition', SHARD_CONDITIONS),
    wordSection('Reasons of conditions', 'reason', CONDITION_REASONS),
    '## Reasons of Events\n',
    markdownTable(
      ['reason', 'type', 'meaning', 'what to do'],
      Object.entries(events).map(([word, { type, meaning, action }]) => [
        `\`${word}\``,
        type,
        meaning,
        action,
      ]),
    ),
    wordSection('Causes of a move', 'cause', MOVE_CAUSES),
    wordSection('Reasons why a pod may not leave', 'reason', WAIT_REASONS),
    keySection('Annotations', 'annotation', ANNOTATIONS),
    keySection('Labels', 'label', LABELS),
  ].join('\n');
}

function wordSection(heading: string, what: string, words: Words): string {
  const rows = Object.entries(words).map(([word, { meaning, action }]) => [`\`${word}\``, meaning, action]);
  return `## ${heading}\n\n${markdownTable([what, 'meaning', 'what to do'], rows)}`;
}

function keySection(heading: string, what: string, keys: Keys): string {
  const rows = Object.values(keys).map(({ key, on, by, value, meaning }) => {
    return [`\`${key}\``, on, by === 'you' ? 'you' : 'the operator', value, meaning];
  });
  return `## ${heading}\n\n${markdownTable([what, 'on', 'set by', 'value', 'meaning'], rows)}`;
}
