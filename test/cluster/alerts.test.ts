import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { parse } from 'yaml';
import { readFile } from '../../scripts/repository.ts';
import { outputOf, runTool } from './chart-tools.ts';

const PROMTOOL = process.env['REHOME_PROMTOOL'] ?? 'promtool';
const ALERTS = 'helm/rehome-operator/files/monitoring/alerts.yaml';
const SAMPLES_PER_MINUTE = 4;
const MINUTES = 25;
const OF_CLUSTER = { namespace: 'telephony', job: 'telephony/calls' };
const OF_SIP_CLUSTER = { namespace: 'rehome-system', sipcluster_namespace: 'telephony', sipcluster: 'calls' };

// The command-line tools are slow on a busy machine.
jest.setTimeout(120_000);

interface Rules {
  groups: { name: string; rules: { alert: string; labels: { severity: string }; annotations?: object }[] }[];
}

/** The value of a metric by the minute; undefined while the pod does not exist. */
type Course = (minute: number) => number | undefined;

interface Series {
  metric: string;
  labels: Record<string, string>;
  course: Course;
}

const rules = parse(readFile(ALERTS)) as Rules;
let folder = '';

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'rehome-alerts-'));
});
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

function textOf({ metric, labels, course }: Series): { series: string; values: string } {
  const named = Object.entries(labels).map(([key, value]) => `${key}="${value}"`);
  const values = Array.from({ length: MINUTES * SAMPLES_PER_MINUTE }, (_, sample) =>
    course(sample / SAMPLES_PER_MINUTE),
  );
  return {
    series: `${metric}{${named.join(',')}}`,
    values: values.map((value) => value ?? 'stale').join(' '),
  };
}

/** The metrics of a pod of three. */
function podSeries(pod: string, metrics: Record<string, Course>): Series[] {
  return Object.entries(metrics).map(([name, course]) => {
    const [metric = '', label = '', value = ''] = name.split(/[ =]/);
    return { metric, labels: { ...OF_CLUSTER, pod, ...(label !== '' && { [label]: value }) }, course };
  });
}

const operator = (course: Course): Series => ({
  metric: 'rehome_operator_leading',
  labels: { namespace: 'rehome-system', job: 'rehome-system/operator', pod: 'operator-a' },
  course,
});

/** The metrics of the SipCluster as two operators report them. The second one replaces the first one between the minutes 7 and 8. */
function clusterSeries(metric: string, labels: Record<string, string>, course: Course): Series[] {
  const lives: [string, (minute: number) => boolean][] = [
    ['operator-a', (minute) => minute < 8],
    ['operator-b', (minute) => minute >= 7],
  ];
  return lives.map(([pod, isAlive]) => ({
    metric: `rehome_operator_cluster_${metric}`,
    labels: { ...OF_SIP_CLUSTER, ...labels, pod },
    course: (minute) => (isAlive(minute) ? course(minute) : undefined),
  }));
}

/** Plays metrics, and compares all alerts at some minutes. Resolves to those that are missing or not expected. */
async function differences(
  series: Series[],
  expected: Record<number, Record<string, object>>,
): Promise<string> {
  const groups = rules.groups.map((group) => ({
    ...group,
    // promtool compares annotations word by word.
    rules: group.rules.map((rule) => ({ ...rule, annotations: {} })),
  }));
  writeFileSync(join(folder, 'alerts.json'), JSON.stringify({ groups }));
  const all = groups.flatMap((group) => group.rules);
  const names = [...new Set(all.map(({ alert }) => alert))];
  const checks = Object.entries(expected).flatMap(([minute, alerts]) =>
    names.map((name) => {
      // Where rules share a name, the expectation has the labels in which the later ones differ.
      const labels = all.find(({ alert }) => alert === name)?.labels;
      return {
        eval_time: `${minute}m`,
        alertname: name,
        exp_alerts: Object.hasOwn(alerts, name) ? [{ exp_labels: { ...labels, ...alerts[name] } }] : [],
      };
    }),
  );
  const interval = `${60 / SAMPLES_PER_MINUTE}s`;
  const scene = { interval, input_series: series.map(textOf), alert_rule_test: checks };
  const file = join(folder, 'scene.json');
  writeFileSync(
    file,
    JSON.stringify({ rule_files: ['alerts.json'], evaluation_interval: interval, tests: [scene] }),
  );
  const { code, stdout, stderr } = await runTool(PROMTOOL, ['test', 'rules', file]);
  return code === 0 && stdout.includes('SUCCESS') ? '' : `${stdout}${stderr}`;
}

const from =
  (minute: number, before: number, after: number | undefined, until = Infinity): Course =>
  (now) =>
    now >= minute && now < until ? after : before;
const always =
  (value: number): Course =>
  () =>
    value;

/** A pod that owns 4 of 12 shards, and has copies of the 8 others. */
function survivor(pod: string, changes: Record<string, Course> = {}): Series[] {
  return podSeries(pod, {
    'rehome_mesh_members state=alive': always(3),
    'rehome_mesh_members state=dead': always(0),
    rehome_shards_acting: always(4),
    'rehome_shards role=owner': always(4),
    'rehome_shards role=standby': always(8),
    'rehome_calls_lost_total reason=ringing': always(0),
    rehome_calls_answered_total: (minute) => minute * 60,
    'rehome_unprotected_answers_total reason=timeout': always(0),
    'rehome_target_up target=media': always(1),
    ...changes,
  });
}

test('the alerts are valid', async () => {
  const file = join(folder, 'whole.yaml');
  writeFileSync(file, readFile(ALERTS));
  expect(await outputOf(runTool(PROMTOOL, ['check', 'rules', file]))).toContain('SUCCESS');
});

test('a pod that dies and is replaced raises an alert only for its ringing calls', async () => {
  const gone = (value: number): Course => from(5, value, undefined, 7);
  const seen = {
    'rehome_mesh_members state=alive': from(5, 3, 2, 7),
    'rehome_mesh_members state=dead': from(5, 0, 1, 7),
    rehome_shards_acting: from(5.5, 4, 6, 7),
  };
  const series = [
    operator(always(1)),
    ...survivor('calls-0').map((each) => ({ ...each, course: gone(each.course(0) ?? 0) })),
    ...survivor('calls-1', { ...seen, 'rehome_calls_lost_total reason=ringing': from(5, 0, 2) }),
    ...survivor('calls-2', seen),
  ];
  const lost = { RehomeCallsLost: { ...OF_CLUSTER, reason: 'ringing' } };
  expect(await differences(series, { 4: {}, 6: lost, 8: lost, 15: {} })).toBe('');
});

test('two pods of three that are lost for good raise the alerts for a lost majority', async () => {
  const gone = survivor('calls-0').map((each) => ({
    ...each,
    course: from(5, each.course(0) ?? 0, undefined),
  }));
  const series = [
    operator(always(1)),
    ...gone,
    ...gone.map((each) => ({ ...each, labels: { ...each.labels, pod: 'calls-1' } })),
    ...survivor('calls-2', {
      'rehome_mesh_members state=alive': from(5, 3, 1),
      'rehome_mesh_members state=dead': from(5, 0, 2),
      rehome_shards_acting: from(5, 4, 0),
    }),
  ];
  const soon = { RehomeMajorityLost: OF_CLUSTER, RehomeShardsUnowned: OF_CLUSTER };
  expect(await differences(series, { 4: {}, 7: soon, 12: { ...soon, RehomeMemberDead: OF_CLUSTER } })).toBe(
    '',
  );
});

test('a dead proxy raises an alert although the fixed voters are alive', async () => {
  const series = [
    operator(always(1)),
    ...survivor('calls-0', {
      'rehome_shards_unowned site=fra': always(0),
      'rehome_mesh_listed_proxies state=dead': from(5, 0, 1, 15),
    }),
  ];
  expect(await differences(series, { 9: {}, 12: { RehomeMemberDead: OF_CLUSTER }, 17: {} })).toBe('');
});

test('a site that sees only its own pods raises alerts while it is cut off from the other one', async () => {
  const series = [
    operator(always(1)),
    ...survivor('calls-0', {
      'rehome_shards_unowned site=fra': from(7, 0, 8, 15),
      'rehome_shard_remote_copies shard=calls-0': from(7, 1, 0, 15),
      'rehome_shard_remote_copies shard=calls-1': always(1),
    }),
  ];
  const soon = { RehomeShardsUnowned: { ...OF_CLUSTER, site: 'fra', scope: 'site' } };
  const later = { ...soon, RehomeRemoteCopiesMissing: OF_CLUSTER };
  expect(await differences(series, { 6: {}, 9: soon, 13: later, 17: {} })).toBe('');
});

test('the only pod of a site raises alerts only while a shard has no copy in another site', async () => {
  const series = [
    operator(always(1)),
    ...survivor('calls-0', {
      'rehome_shards role=standby': always(2),
      'rehome_shards_unowned site=fra': always(0),
      'rehome_shard_remote_copies shard=calls-0': from(10, 2, 0),
      'rehome_shard_remote_copies shard=calls-1': always(2),
    }),
  ];
  const missing = { RehomeCopiesMissing: OF_CLUSTER, RehomeRemoteCopiesMissing: OF_CLUSTER };
  expect(await differences(series, { 9: {}, 16: missing })).toBe('');
});

test('the only pod of a cluster without sites raises an alert', async () => {
  const series = [operator(always(1)), ...survivor('calls-0', { 'rehome_shards role=standby': always(0) })];
  expect(await differences(series, { 6: { RehomeCopiesMissing: OF_CLUSTER } })).toBe('');
});

test('a missing leader and a target that does not answer raise an alert', async () => {
  const down = { 'rehome_target_up target=media': from(5, 1, 0) };
  const series = [
    operator(from(5, 1, 0)),
    ...['calls-0', 'calls-1', 'calls-2'].flatMap((pod) => survivor(pod, down)),
  ];
  expect(
    await differences(series, {
      4: {},
      12: { RehomeTargetDown: { ...OF_CLUSTER, target: 'media' }, RehomeOperatorMissing: {} },
    }),
  ).toBe('');
});

test('an operator raises an alert when a watch stays silent, but not for the pause between two bookmarks', async () => {
  const leading = operator(() => 1);
  const silence = (kind: string, course: Course): Series => ({
    metric: 'rehome_operator_api_silence_seconds',
    labels: { ...leading.labels, kind },
    course,
  });
  const series = [
    leading,
    silence('nodes', () => 90),
    silence('pods', (minute) => 60 * Math.max(0, minute - 5)),
  ];
  expect(await differences(series, { 7: {}, 12: { RehomeOperatorWatchesSilent: leading.labels } })).toBe('');
});

test('a hook raises an alert once more than 5% of its questions fail', async () => {
  const questions = (result: string, course: Course): Series => ({
    metric: 'rehome_service_questions_total',
    labels: { ...OF_CLUSTER, pod: 'calls-0', kind: 'hook', result },
    course,
  });
  const series = [
    operator(() => 1),
    questions('rejected', (minute) => 100 * minute),
    questions('timeout', (minute) => minute + 200 * Math.max(0, minute - 5)),
  ];
  expect(
    await differences(series, { 5: {}, 12: { RehomeServiceFailing: { ...OF_CLUSTER, kind: 'hook' } } }),
  ).toBe('');
});

test('a media relay that does not answer a pod raises an alert until it answers again', async () => {
  const metric = 'rehome_media_relay_up relay=10.0.0.7:2223';
  const series = [
    operator(always(1)),
    ...survivor('calls-0', { [metric]: from(5, 1, 0, 10) }),
    ...survivor('calls-1', { [metric]: from(10, 1, undefined) }),
    ...survivor('calls-2', { [metric]: always(1) }),
  ];
  const down = { RehomeMediaRelayDown: { ...OF_CLUSTER, relay: '10.0.0.7:2223' } };
  expect(await differences(series, { 4: {}, 6: {}, 8: down, 11: {} })).toBe('');
});

test('a certificate that is not renewed in time raises an alert', async () => {
  const directory = '/etc/rehome/tls/sip';
  const expires = {
    [`rehome_certificate_expiration_timestamp_seconds directory=${directory}`]: from(10, 170_000, 900_000),
  };
  const series = [
    operator(always(1)),
    ...['calls-0', 'calls-1', 'calls-2'].flatMap((pod) => survivor(pod, expires)),
  ];
  const late = { RehomeCertificateExpiring: { ...OF_CLUSTER, directory } };
  expect(await differences(series, { 8: late, 12: {} })).toBe('');
});

test.each([0, 5])(
  'lost calls raise one alert for 15 minutes, if the first scrape is in minute %i',
  async (first) => {
    const atLoss =
      (value: number): Course =>
      (minute) =>
        minute < first ? undefined : from(4, 0, value)(minute);
    const series = [
      operator(always(1)),
      ...clusterSeries('last_loss_calls', {}, atLoss(30)),
      ...clusterSeries('last_loss_timestamp_seconds', {}, atLoss(4 * 60)),
    ];
    const lost = { RehomeCallsLost: { ...OF_SIP_CLUSTER, severity: 'critical', reason: 'no_copy' } };
    expect(await differences(series, { 3: {}, 5: lost, 7: lost, 18: lost, 20: {} })).toBe('');
  },
);

test('a cluster without ready pods raises an alert until it is deleted', async () => {
  const series = [
    operator(always(1)),
    ...clusterSeries('pods', { state: 'desired' }, from(12, 3, undefined)),
    ...clusterSeries('pods', { state: 'ready' }, (minute) =>
      minute < 12 ? from(5, 3, 0)(minute) : undefined,
    ),
  ];
  const none = { RehomeNoPodsReady: OF_SIP_CLUSTER };
  expect(await differences(series, { 6: {}, 7: none, 9: none, 13: {} })).toBe('');
});

test('a cluster that never had a valid spec raises only the alert for that', async () => {
  const series = [
    operator(always(1)),
    ...['desired', 'ready'].flatMap((state) => clusterSeries('pods', { state }, always(0))),
    ...clusterSeries(
      'condition',
      { condition: 'Accepted', status: 'False', reason: 'SpecInvalid' },
      always(1),
    ),
  ];
  expect(await differences(series, { 10: { RehomeSpecRejected: OF_SIP_CLUSTER } })).toBe('');
});

test.each([
  ['UpToDate', 'RolloutStuck', 5, { RehomeRolloutStuck: OF_SIP_CLUSTER }],
  ['UpToDate', 'RollingOut', 15, {}],
  ['Spread', 'NodeHasMajority', 10, { RehomeNodeHasMajority: OF_SIP_CLUSTER }],
  ['Ready', 'PodsMissing', 15, { RehomeClusterDegraded: { ...OF_SIP_CLUSTER, condition: 'Ready' } }],
  [
    'SitesConnected',
    'VoterUnreachable',
    15,
    { RehomeClusterDegraded: { ...OF_SIP_CLUSTER, condition: 'SitesConnected' } },
  ],
  ['Moving', 'NothingMoves', 15, {}],
])(
  'the condition %s with the reason %s for %i minutes raises the right alert',
  async (condition, reason, minutes, alerts) => {
    const course: Course = (minute) => (minute >= 4 && minute < 21 ? 1 : undefined);
    const series = [
      operator(always(1)),
      ...clusterSeries('condition', { condition, status: 'False', reason }, course),
    ];
    expect(await differences(series, { [3 + minutes]: {}, [4 + minutes]: alerts, 22: {} })).toBe('');
  },
);

test('a pod that cannot vote, cannot save its calls or has a capped buffer raises an alert for each', async () => {
  const series = [
    operator(always(1)),
    ...['calls-1', 'calls-2'].flatMap((pod) => survivor(pod, { rehome_voter_file_writable: always(1) })),
    ...survivor('calls-0', {
      rehome_voter_file_writable: from(5, 1, 0, 12),
      rehome_call_file_failing: from(5, 0, 1, 12),
      'rehome_udp_receive_buffer_bytes socket=sip': always(212_992),
      'rehome_udp_receive_buffer_wanted_bytes socket=sip': always(4_194_304),
      'rehome_udp_receive_buffer_bytes socket=mesh': always(1024),
      'rehome_udp_receive_buffer_wanted_bytes socket=mesh': always(1024),
    }),
  ];
  const ofPod = { ...OF_CLUSTER, pod: 'calls-0' };
  const broken = { RehomeVoteNotWritable: ofPod, RehomeCallsNotSaved: ofPod };
  const capped = { RehomeReceiveBufferCapped: { ...OF_CLUSTER, socket: 'sip' } };
  expect(await differences(series, { 5: {}, 11: broken, 16: capped })).toBe('');
});

test.each([
  ['after', from(5, 0, 3), -3600],
  ['before', always(3), 0],
])('CDRs that are lost %s the first scrape of a pod raise an alert', async (_, lost, startS) => {
  const series = [
    operator(always(1)),
    ...podSeries('calls-0', {
      'rehome_output_lost_lines_total kind=cdr': lost,
      process_start_time_seconds: always(startS),
    }),
  ];
  expect(await differences(series, { 6: { RehomeCdrsLost: OF_CLUSTER }, 16: {} })).toBe('');
});

test('a number table that one pod refuses raises an alert after a minute', async () => {
  const refused = 'rehome_number_table_refused table=dids';
  const series = [
    operator(always(1)),
    ...['calls-1', 'calls-2'].flatMap((pod) => survivor(pod, { [refused]: always(0) })),
    ...survivor('calls-0', { [refused]: from(5, 0, 1, 12) }),
  ];
  const alerts = { RehomeNumberTableRefused: { ...OF_CLUSTER, table: 'dids' } };
  expect(await differences(series, { 5: {}, 6: alerts, 14: {} })).toBe('');
});

test('a receiver of CDRs that fails raises an alert before any CDR is dropped', async () => {
  const failed = { 'rehome_cdr_deliveries_total result=failed': (minute) => Math.min(minute, 10) };
  const dropped = { 'rehome_cdr_deliveries_total result=dropped': from(9, 0, 1) };
  const series = [operator(always(1)), ...podSeries('calls-0', { ...failed, ...dropped })];
  const alerts = { 2: {}, 5: { RehomeCdrsWaiting: OF_CLUSTER }, 15: { RehomeCdrsDropped: OF_CLUSTER } };
  expect(await differences(series, alerts)).toBe('');
});
