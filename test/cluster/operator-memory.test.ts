import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { KubeObject } from '../../src/schema/resources/object-type.ts';
import type { ResourceKind } from '../../src/kube/api.ts';
import {
  apiVersionOf,
  CONFIG_MAPS,
  ENDPOINT_SLICES,
  NETWORK_POLICIES,
  NODES,
  POD_DISRUPTION_BUDGETS,
  PODS,
  SECRETS,
  SERVICES,
} from '../../src/kube/kinds.ts';
import type { RestClient } from '../../src/kube/rest-client.ts';
import { until } from '../../workbench/until.ts';
import { nightlyDescribe } from '../nightly.ts';
import { manifestOf } from '../sipp/local/local-fleet.ts';
import { ApiProxy } from './api-proxy.ts';
import { ApiServerProcess } from './api-server-process.ts';
import { KUBECTL, outputOf, runTool, untilCrdsEstablished } from './chart-tools.ts';
import { OperatorProcess } from './operator-process.ts';

const TIMEOUT_MS = 600_000;
const MIB = 2 ** 20;
const BULK = 'x'.repeat(250_000);
const OBJECTS_PER_KIND = 120;
const FOREIGN: [ResourceKind, object][] = [
  [PODS, { spec: { containers: [{ name: 'app', image: 'app' }] } }],
  [CONFIG_MAPS, {}],
  [SECRETS, {}],
  [SERVICES, { spec: { clusterIP: 'None' } }],
  [ENDPOINT_SLICES, { addressType: 'IPv4', endpoints: [] }],
  [NETWORK_POLICIES, { spec: { podSelector: {} } }],
  [POD_DISRUPTION_BUDGETS, { spec: { minAvailable: 1 } }],
];

nightlyDescribe('the peak memory of an operator', () => {
  const server = new ApiServerProcess();
  const folder = mkdtempSync(join(tmpdir(), 'rehome-memory-'));
  const tokenFile = join(folder, 'token');
  let api: RestClient;
  let proxy: ApiProxy;
  let aloneMib = 0;

  beforeAll(async () => {
    await server.start();
    api = server.client();
    proxy = new ApiProxy(server.address);
    await proxy.listen();
    writeFileSync(tokenFile, server.address.adminToken);
    const env = { KUBECONFIG: server.address.kubeconfig };
    await outputOf(runTool(KUBECTL, ['create', '-f', 'crds'], { env }));
    await untilCrdsEstablished((args) => runTool(KUBECTL, args, { env }));
    const input = manifestOf({}, '127.0.0.2:5060');
    await outputOf(runTool(KUBECTL, ['create', '-f', '-'], { env, input }));
    // The first start compiles the sources, which takes memory.
    await peakMib('first start');
    aloneMib = await peakMib('alone');
  }, TIMEOUT_MS);

  afterAll(async () => {
    await proxy.close();
    api.close();
    await server.close();
    rmSync(folder, { recursive: true });
  });

  async function createLarge(kind: ResourceKind, fields: object, prefix: string): Promise<void> {
    for (let index = 0; index < OBJECTS_PER_KIND; index++) {
      const metadata = { name: `${prefix}-${index}`, namespace: 'default', annotations: { bulk: BULK } };
      const object: KubeObject = { apiVersion: apiVersionOf(kind), kind: kind.kind, metadata, ...fields };
      await api.create(kind, object);
    }
  }

  /** Runs an operator until it has made a plan, and during an action. */
  async function peakMib(name: string, act?: () => Promise<void>): Promise<number> {
    const logFile = join(folder, name);
    const operator = new OperatorProcess({
      url: proxy.url,
      tokenFile,
      namespace: 'default',
      watched: '',
      address: '127.0.0.78',
      logFile,
    });
    try {
      const hasPlanned = async (): Promise<boolean> =>
        /^rehome_operator_plans_total\S+ [1-9]/m.test(await operator.metrics());
      await until(hasPlanned, TIMEOUT_MS, 'the first plan');
      await act?.();
      const [, kib] = /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${operator.pid}/status`, 'utf8')) ?? [];
      const mib = Math.round((Number(kib) * 1024) / MIB);
      process.stdout.write(`peak memory of the operator, ${name}: ${mib} MiB\n`);
      return mib;
    } finally {
      await operator.end('SIGTERM');
    }
  }

  test(
    'does not grow with 210 MB of objects of others, created before or after its start',
    async () => {
      const watching = await peakMib('watching objects of others', async () => {
        for (const [kind, fields] of FOREIGN) await createLarge(kind, fields, 'foreign');
      });
      const listing = await peakMib('started after them');
      expect(Math.max(watching, listing)).toBeLessThan(aloneMib + 30);
    },
    TIMEOUT_MS,
  );

  test(
    'stays far below its limit with 120 MB of nodes',
    async () => {
      for (const pool of ['a', 'b', 'c', 'd']) await createLarge(NODES, { spec: {} }, pool);
      expect(await peakMib('with large nodes')).toBeLessThan(aloneMib + 150);
    },
    TIMEOUT_MS,
  );
});
