import { describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { readFile } from '../../scripts/repository.ts';

const CI = './.github/workflows/ci.yml';

function workflow(name) {
  return parse(readFile(`.github/workflows/${name}.yml`));
}

describe('the workflows', () => {
  test('run every part of .ci/run, except for the messages of RFCs, which are not in the repository', () => {
    const { suites, interop, kind } = workflow('ci').jobs;
    const parts = /^parts=\((.+)\)$/m.exec(readFile('.ci/run'))?.[1].split(' ');
    const apart = [interop, kind].flatMap(({ steps }) => steps.at(-1).run.split(' ').slice(1));
    const inMatrix = suites.strategy.matrix.parts.flatMap((names) => names.split(' '));
    expect([...inMatrix, ...apart, 'rfc'].sort()).toEqual(parts?.sort());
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
});

test("the oldest Kubernetes that CI tests, which is that of the operator's chart, is promised everywhere", () => {
  const { kubeVersion } = parse(readFile('helm/rehome-operator/Chart.yaml'));
  const oldest = /^>=(\d+\.\d+)\./.exec(kubeVersion)?.[1];
  expect(parse(readFile('helm/rehome-cluster/Chart.yaml')).kubeVersion).toBe(kubeVersion);
  expect(readFile('docs/start/install.md')).toContain(`Kubernetes ${oldest} or newer`);
});
