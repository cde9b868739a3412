import { expect, jest, test } from '@jest/globals';
import { askPods, type PodSource } from '../../../../src/cli/pods/ask-pods.ts';
import { runUi } from '../../../../src/cli/ui/command.ts';
import { explainRefusal } from '../../../../src/cli/pods/missing-role.ts';
import { KubeError } from '../../../../src/kube/api.ts';
import { TestCluster } from '../cluster.ts';

const REFUSAL = 'User "ann" cannot get resource "pods/proxy" in API group "" in the namespace "sip"';

function forbidden(name: string, message = `pods "${name}:9090" is forbidden: ${REFUSAL}`): PodSource {
  return { name, read: () => Promise.reject(new KubeError(403, 'Forbidden', message)).catch(explainRefusal) };
}

test('pods that may not be asked share one line, and the others are still shown', async () => {
  const pods = [forbidden('a'), forbidden('b'), { name: 'c', read: () => Promise.resolve('{}') }];
  expect(await askPods(pods, '/')).toMatchObject({
    reports: [{}],
    failures: [expect.stringContaining(`${REFUSAL}; ask for a binding to the role`)],
  });
});

test('a 403 of the pod itself is not blamed on the role', async () => {
  expect((await askPods([forbidden('a', 'wrong token')], '/')).failures).toEqual(['a: wrong token']);
});

test('rehome ui does not start without the role', async () => {
  const cluster = new TestCluster();
  const refusal = new KubeError(
    403,
    'Forbidden',
    'pods is forbidden: User "ann" cannot list resource "pods"',
  );
  jest.spyOn(cluster.api, 'list').mockRejectedValue(refusal);
  cluster.interrupt();
  expect(await cluster.run('ui', runUi, [])).toEqual({
    code: 1,
    stdout: '',
    stderr: expect.stringMatching(/^error: User "ann" .*rehome-operator-commands.*\n$/),
  });
});
