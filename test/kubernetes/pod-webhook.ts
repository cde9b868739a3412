import { once } from 'node:events';
import { createServer } from 'node:https';
import { json } from 'node:stream/consumers';
import type { Pod } from '../../src/kube/objects.ts';
import { pemIn, TestAuthority } from '../test-authority.ts';
import { applyObjects, kubectl } from './kubectl.ts';
import { addressOfNode, addressTowards, workerNodes } from './nodes.ts';

const NAME = 'pods.e2e.rehome.dev';

/** Starts an admission webhook on this machine that edits the spec of each new proxy in a namespace. Resolves to a function that removes it. */
export async function startPodWebhook(namespace: string, edit: (pod: Pod) => void) {
  const address = await addressTowards(await addressOfNode((await workerNodes())[0]));
  const authority = new TestAuthority();
  const server = createServer(
    pemIn(authority.issue('webhook', `IP:${address}`)),
    async (request, response) => {
      const { request: asked, ...review } = await json(request);
      edit(asked.object);
      const patch = btoa(JSON.stringify([{ op: 'replace', path: '/spec', value: asked.object.spec }]));
      const verdict = { uid: asked.uid, allowed: true, patchType: 'JSONPatch', patch };
      response
        .setHeader('content-type', 'application/json')
        .end(JSON.stringify({ ...review, response: verdict }));
    },
  ).listen(0, address);
  await once(server, 'listening');
  authority.remove();
  await applyObjects({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'MutatingWebhookConfiguration',
    metadata: { name: NAME },
    webhooks: [
      {
        name: NAME,
        admissionReviewVersions: ['v1'],
        sideEffects: 'None',
        clientConfig: {
          url: `https://${address}:${server.address().port}`,
          caBundle: btoa(authority.certificate),
        },
        rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
        namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
        objectSelector: { matchExpressions: [{ key: 'sip.rehome.dev/cluster', operator: 'Exists' }] },
      },
    ],
  });
  return async () => {
    await kubectl('delete', 'mutatingwebhookconfiguration', NAME);
    server.close();
    server.closeAllConnections();
  };
}
