import { afterEach, describe, expect, test } from '@jest/globals';
import { runCordon } from '../../../src/cli/cordon/command.ts';
import { runMove } from '../../../src/cli/moves/move.ts';
import { TestCluster } from './cluster.ts';
import { FakePod } from './fake-pod.ts';

describe('with --url', () => {
  const cluster = new TestCluster();
  let pods: FakePod[] = [];

  async function urlsOf(...answers: [status: number, body: string][]): Promise<string[]> {
    pods = await Promise.all(answers.map(([status, body]) => FakePod.start(status, body)));
    return ['--url', pods.map(({ url }) => `${url}?token=secret`).join()];
  }

  afterEach(() => Promise.all(pods.splice(0).map((pod) => pod.stop())));

  test('cordon asks one pod after the other until one takes the order', async () => {
    const urls = await urlsOf([503, 'this is a witness'], [200, '{"changed":false}'], [200, '{}']);
    const ran = await cluster.run('cordon', runCordon, ['edge-1', '--no-wait', ...urls]);
    expect(ran).toEqual({ code: 0, stdout: 'pod/edge-1 already cordoned\n', stderr: '' });
    expect(pods.map(({ asked }) => asked)).toEqual([['/orders?token=secret'], ['/orders?token=secret'], []]);
  });

  test('move shows why the cluster refuses it, without terminal escapes', async () => {
    const urls = await urlsOf([409, 'edge-1 is \u001b[2Jcordoned'], [200, '{}']);
    const { code, stderr } = await cluster.run('move', runMove, ['edge-3', 'edge-1', ...urls]);
    expect([code, pods[1]?.asked, stderr.includes('\u001b')]).toEqual([1, [], false]);
    expect(stderr).toMatch(/^error: edge-1 is .*cordoned\n$/);
  });

  test('cordon names the trouble of each pod if none takes the order', async () => {
    const urls = await urlsOf([404, 'unknown page'], [403, 'no access'], [200, '<p>']);
    const { code, stderr } = await cluster.run('cordon', runCordon, ['edge-1', ...urls]);
    const causes = ['HTTP 404 unknown page', 'HTTP 403 no access', 'the answer is not JSON'];
    expect([code, stderr]).toEqual([
      1,
      pods.map(({ url }, at) => `error: ${url}: ${causes[at] ?? ''}\n`).join(''),
    ]);
  });

  test.each([
    [['--site', 'fra'], '--site needs --url; in Kubernetes, spec.sites.drainTo'],
    [['--site', 'fra', 'edge-1', '--url', '127.0.0.1'], '--site cannot be combined with the names of pods'],
    [['edge-1', '--to', 'ams'], '--to needs --site'],
    [[], 'POD is missing'],
  ])('cordon refuses %j', async (argv, problem) => {
    const { code, stderr } = await cluster.run('cordon', runCordon, argv);
    expect([code, stderr]).toEqual([2, expect.stringContaining(problem)]);
  });

  test('an empty value does not send the command to Kubernetes', async () => {
    const { code, stderr } = await cluster.run('cordon', runCordon, ['edge-1', '--url', '']);
    expect([code, stderr]).toEqual([2, expect.stringContaining('--url is empty')]);
  });
});
