import { groupBy } from '../../common/group-by.ts';
import { printable } from '../../common/printable.ts';
import { sumOf } from '../../common/sum.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import { mergedNotes } from '../../schema/reports/listed-problem.ts';
import { parseSiteCordon, type Order } from '../../schema/reports/orders.ts';
import type { PodDetails, PodStatus, ShardStatus } from '../../schema/reports/pod-report.ts';
import { advertisedText } from '../advertised-text.ts';
import type { PodSource } from '../ask-pods.ts';
import { problemsIn, checkStatus } from '../check-status.ts';
import type { CommandLine } from '../command-line.ts';
import type { ConsoleContext } from '../console-context.ts';
import { contactsText } from '../contacts-text.ts';
import { nameOfSource } from '../find-pods.ts';
import { newestShards } from '../newest-shards.ts';
import { peerSummaries } from '../peer-summaries.ts';
import { problemListText } from '../problems-text.ts';
import { showReports } from '../show-reports.ts';
import { siteSummaries } from '../site-summaries.ts';
import { table, tableOf, TERMINAL_COLUMNS } from '../table.ts';
import { relaySummaries, targetProblems, targetSummaries } from '../target-summaries.ts';
import { siteStateText } from '../ui/answers.ts';

const SHORT_DIGEST = 8;

const SHARDS_LEGEND =
  'A shard is a share of the calls. If its pod fails, a pod with a replica takes it over.\n';

/** A pod that has sent no report. */
type MissingPod = Pick<PodStatus, 'pod' | 'reason' | 'role' | 'site'> & { state: string };

/** `rehome status` */
export function runStatus(line: CommandLine, context: ConsoleContext): Promise<number> {
  if (line.has('check')) return checkStatus(line, context);
  return showReports<PodDetails>(line, context, {
    page: '/debug/status',
    scope: 'all',
    text: async (pods, silent, source) => {
      // Without any report, standard error names each pod.
      const problems =
        pods.length === 0
          ? await source.problems()
          : await problemsIn(line, { reports: pods, silent }, source);
      return [problemListText([...problems, ...mergedNotes(pods)]), statusText(pods, silent)]
        .filter(Boolean)
        .join('\n');
    },
  });
}

function statusText(pods: readonly PodDetails[], silent: ReadonlyMap<PodSource, string>): string {
  if (pods.length === 0) return '';
  const missing = missingPods(pods, silent);
  const shards = table(
    ['SHARD', 'POD', 'EPOCH', 'IN SERVICE', 'COPIES ON'],
    newestShards(pods).map(shardRow),
  );
  const clusters = [...groupBy(pods, ({ cluster }) => cluster)];
  const ofEachCluster = (tables: (own: PodDetails[], prefix: string) => string[]): string[] =>
    clusters.flatMap(([name, own]) => tables(own, clusters.length > 1 ? `${name}/` : ''));
  const parts = [
    headline(pods, missing),
    ...ofEachCluster(addressTables),
    table(['TARGET', 'POD', 'PROBLEM'], pods.flatMap(targetRows)),
    ...ofEachCluster(siteTables),
    podTable(pods, missing),
    table(['ORDER', 'OF', 'DETAIL'], orderRows(pods)),
    table(['POD', 'CONFIG FILE', 'WHY'], pods.flatMap(configRows)),
    numberTablesText(pods),
    advertisedText(pods),
    ...ofEachCluster((own, prefix) => [contactsText(own, prefix)]),
    shards && shards + SHARDS_LEGEND,
    outdatedText(pods),
  ];
  return parts.filter((each) => each !== '').join('\n');
}

function headline(pods: readonly PodDetails[], missing: readonly MissingPod[]): string {
  const without = missing.filter(({ role }) => role === 'proxy').map(({ pod }) => pod);
  const unknown = missing.filter(({ state }) => state === 'unknown').length;
  const away = sumOf(pods, ({ legs }) => legs.away);
  return [
    `Calls: ${sumOf(pods, ({ dialogs }) => dialogs.confirmed)} answered, ${sumOf(pods, ({ dialogs }) => dialogs.early)} ringing`,
    without.length > 0 ? printable(`, not counting ${without.join(', ')}`) : '',
    `. Pods: ${sumOf(pods, ({ ready }) => Number(ready))} of ${pods.length + missing.length} ready`,
    unknown > 0 ? `, ${unknown} unknown.\n` : '.\n',
    away > 0
      ? `Endpoints that may still send to their former pod: ${away} ("rehome calls --away" lists them).\n`
      : '',
  ].join('');
}

/** The pods that were asked in vain, and the members that the others miss. */
function missingPods(pods: readonly PodDetails[], silent: ReadonlyMap<PodSource, string>): MissingPod[] {
  const reasons = new Map([...silent].map(([source, why]) => [nameOfSource(source, pods), why]));
  const views = groupBy(
    pods.flatMap(({ members }) => members),
    ({ pod }) => podNameOf(pod),
  );
  for (const { pod } of pods) views.delete(podNameOf(pod));
  return [...new Set([...views.keys(), ...reasons.keys()])].flatMap((pod) => {
    const seen = views.get(pod) ?? [];
    const isDead = seen.length > 0 && !seen.some(({ alive }) => alive);
    if (!isDead && !reasons.has(pod)) return [];
    const reason = isDead ? 'the pods above do not hear it' : (reasons.get(pod) ?? '');
    return { role: 'proxy' as const, ...seen[0], pod, state: isDead ? 'dead' : 'unknown', reason };
  });
}

/** The sites of one cluster, also those whose pods were not asked. */
function siteTables(pods: readonly PodDetails[], prefix: string): string[] {
  const sites = siteSummaries(pods);
  const overview = tableOf(sites, {
    SITE: ({ name }) => prefix + name,
    STATE: ({ state }) => siteStateText(state),
    'PODS UP': (site) => site.pods,
    'VOTERS UP': ({ voters }) => voters,
    SHARDS: ({ shards }) => shards,
    'REMOTE COPY IN SYNC': ({ remoteCopies }) => remoteCopies,
  });
  const notes = sites.flatMap(({ name, notes }) =>
    notes.map((note) => `${printable(`${prefix}${name}: ${note}`)}\n`),
  );
  return [overview, notes.join('')];
}

function podTable(pods: readonly PodStatus[], missing: readonly MissingPod[]): string {
  const hasSites = pods.some(({ site }) => site !== undefined);
  const rows: (MissingPod & Partial<PodStatus>)[] = [
    ...pods.map((pod) => ({
      version: '<0.4',
      ...pod,
      pod: podNameOf(pod.pod),
      state: pod.ready ? 'yes' : 'no',
    })),
    ...missing,
  ];
  return tableOf(rows, {
    POD: ({ pod }) => pod,
    ...(hasSites && { SITE: ({ site }) => site }),
    ROLE: ({ role }) => role,
    READY: ({ state }) => state,
    ANSWERED: ({ dialogs }) => dialogs?.confirmed,
    RINGING: ({ dialogs }) => dialogs?.early,
    'TO RE-INVITE': ({ legs }) => legs?.away,
    SHARDS: ({ shards }) => shards?.filter(({ acting }) => acting).length,
    'PEERS UP': ({ members }) =>
      members && `${members.filter(({ alive }) => alive).length} of ${members.length}`,
    VERSION: ({ version }) => version,
    REASON: ({ reason }) => reason,
  });
}

/** The targets and the media relays of one cluster. */
function addressTables(pods: readonly PodDetails[], prefix: string): string[] {
  const summaries = targetSummaries(pods);
  const traffic = new Map(summaries.map((each) => [prefix + each.target, each.traffic]));
  const targets = summaries.map((each) => [
    prefix + each.target,
    each.address,
    String(each.calls),
    each.health,
    each.registration,
  ]);
  const relays = relaySummaries(pods).map((each) => [prefix + each.target, each.address, each.health]);
  return [
    table(['TARGET', 'ADDRESS', 'CALLS', 'HEALTH', 'REGISTRATION'], targets, TERMINAL_COLUMNS),
    table(
      ['TARGET', 'LAST MINUTE'],
      [...traffic].filter(([, text]) => text !== ''),
    ),
    tableOf(peerSummaries(pods), { PEER: ({ peer }) => prefix + peer, 'LAST RE-HOMES': ({ text }) => text }),
    table(['MEDIA RELAYS', 'ADDRESS', 'HEALTH'], relays),
  ];
}

/** The cordons and moves of shards in static mode. They also show for pods that are down or were not asked. */
function orderRows(pods: readonly PodDetails[]): string[][] {
  const orders = pods.flatMap((pod) => pod.orders ?? []).filter(({ kind }) => kind !== 'moveCalls');
  const rows = orders.map((order) => [order.kind, order.name, detailOf(order)]);
  return [...new Map(rows.map((row) => [row.join(' '), row])).values()].sort();
}

function detailOf({ kind, value = '' }: Order): string {
  if (kind === 'move') return `to ${value}`;
  const cordon = kind === 'cordonSite' ? parseSiteCordon(value) : undefined;
  if (cordon?.ok !== true) return value;
  const { reason, to } = cordon.value;
  return to === undefined ? reason : `to ${to}: ${reason}`;
}

function outdatedText(pods: readonly PodDetails[]): string {
  const names = pods.filter(({ targets }) => targets === undefined).map(({ pod }) => podNameOf(pod));
  if (names.length === 0) return '';
  return `Pods of an earlier release list no targets and media relays: ${printable(names.join(', '))}\n`;
}

function targetRows(pod: PodStatus): string[][] {
  return targetProblems(pod).map(({ target, why }) => [target, podNameOf(pod.pod), why]);
}

function configRows({ configFile, pod }: PodStatus): string[][] {
  const { needsRestart = [], problems = [] } = configFile ?? {};
  return [
    ...problems.map((problem) => [podNameOf(pod), 'refused', problem]),
    ...needsRestart.map(({ path, why }) => [podNameOf(pod), 'needs a restart', `${path}: ${why}`]),
  ];
}

function shardRow({ shard, role, epoch, acting, ...status }: ShardStatus): string[] {
  const owner = status.owner === '' ? 'none' : podNameOf(status.owner);
  // Only the owner knows whether it acts and who is in sync.
  if (role !== 'owner') return [shard, owner, String(epoch), 'not asked', 'not asked'];
  const standbys = status.standbys.map((pod) =>
    status.standbysInSync.includes(pod) ? podNameOf(pod) : `(${podNameOf(pod)})`,
  );
  return [shard, owner, String(epoch), acting ? 'yes' : 'no', standbys.join(', ')];
}

/** The number tables in force, with one row for the pods that have the same content, and below them why newer ones are refused. */
function numberTablesText(pods: readonly PodStatus[]): string {
  const rows = new Map<string, { cells: string[]; pods: string[] }>();
  const problems = new Set<string>();
  for (const { numberTables = [], pod } of pods)
    for (const { digest, numbers, problem, source, warning } of numberTables) {
      const cells = [source, String(numbers), digest.slice(0, SHORT_DIGEST) || 'none'];
      const row = rows.get(cells.join()) ?? { cells, pods: [] };
      rows.set(cells.join(), row);
      row.pods.push(podNameOf(pod));
      if (warning !== undefined) problems.add(`Warning: ${printable(warning)}\n`);
      if (problem !== undefined) problems.add(`Refused: ${printable(problem)}\n`);
    }
  const cells = [...rows.values()].map((row) => [...row.cells, row.pods.join(', ')]);
  return table(['NUMBER TABLE', 'ROWS', 'CONTENT', 'PODS'], cells) + [...problems].join('');
}
