import { describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { readFile } from '../../scripts/repository.ts';
import LongFirst from '../long-first.mjs';

const CI = './.github/workflows/ci.yml';

function workflow(name) {
  return parse(readFile(`.github/workflows/${name}.yml`));
}

describe('the workflows', () => {
  test('run every part of .ci/run, except for the messages of RFCs, which are not in the repository', () => {
    const { suites, interop, kind } = workflow('ci').jobs;
    const parts = /^parts=\((.+)\)$/m.exec(readFile('.ci/run'))?.[1].split(' ');
    const apart = [interop, kind].flatMap(({ steps }) => steps.at(-1).run.split(' ').slice(1));
    const { include, parts: whole } = suites.strategy.matrix;
    const inMatrix = new Set(
      [...whole, ...include.map((job) => job.parts)].flatMap((names) => names.split(' ')),
    );
    expect([...inMatrix, ...apart, 'rfc'].sort()).toEqual(parts?.sort());
  });

  test('run each test file in exactly one shard, in whatever order a machine finds the files', () => {
    const files = ['a/x', 'b/x', 'c/x', 'sipp/upgrade', 'y'].map((name) => ({
      path: `/test/${name}.test.ts`,
    }));
    const run = workflow('ci').jobs.suites.strategy.matrix.include.flatMap(({ shard }) => {
      const [shardIndex, shardCount] = shard.split('/').map(Number);
      return new LongFirst().shard(shardIndex === 2 ? files.toReversed() : files, { shardIndex, shardCount });
    });
    expect(run.map(({ path }) => path).sort()).toEqual(files.map(({ path }) => path));
  });

  test.each(['ci', 'explore', 'nightly', 'release'])('name each action of %s.yml by its commit', (name) => {
    const actions = Object.values(workflow(name).jobs).flatMap(({ steps = [] }) =>
      steps.flatMap(({ uses }) => uses ?? []),
    );
    expect(actions).not.toEqual([]);
    expect(actions.filter((action) => !/@[\da-f]{40}$/.test(action))).toEqual([]);
  });

  test('publish a release only after CI has passed', () => {
    const { jobs } = workflow('release');
    expect(jobs[jobs.publish.needs].uses).toBe(CI);
    expect(jobs.publish.if).toBeUndefined();
  });

  test('run .ci/nightly on a schedule', () => {
    const { on, jobs } = workflow('nightly');
    expect(on.schedule).toHaveLength(1);
    expect(jobs.tests).toEqual({ uses: CI, with: { script: '.ci/nightly' } });
  });

  test('explore new seeds on a schedule, and let only a job that runs no code of the repository write issues', () => {
    const { on, permissions, jobs } = workflow('explore');
    expect(on.schedule).toHaveLength(1);
    expect([permissions, jobs.play.permissions]).toEqual([{ contents: 'read' }, undefined]);
    expect(jobs.keep.permissions).toEqual({ issues: 'write' });
    expect(jobs.keep.steps.filter(({ uses }) => uses)).toEqual([]);
  });
});

test("the oldest Kubernetes that CI tests, which is that of the operator's chart, is promised everywhere", () => {
  const { kubeVersion } = parse(readFile('helm/rehome-operator/Chart.yaml'));
  const oldest = /^>=(\d+\.\d+)\./.exec(kubeVersion)?.[1];
  expect(parse(readFile('helm/rehome-cluster/Chart.yaml')).kubeVersion).toBe(kubeVersion);
  expect(readFile('docs/start/install-kubernetes.md')).toContain(`Kubernetes ${oldest} or newer`);
});
