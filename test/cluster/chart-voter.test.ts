import { describe, expect, jest, test } from '@jest/globals';
import { parse } from 'yaml';
import { rosterOf } from '../../src/schema/resources/cluster-sites.ts';
import { parseProxyConfig } from '../../src/schema/config/proxy-config.ts';
import { expandEnvironment } from '../../src/schema/config/proxy-config-environment.ts';
import { HELM, objectsIn, outputOf, runTool, type Ended, type Rendered } from './chart-tools.ts';
import { SITES } from './chart-values.ts';

// The command-line tools are slow on a busy machine.
jest.setTimeout(120_000);

function template(values: object): Promise<Ended> {
  return runTool(HELM, ['template', 'calls', 'helm/rehome-cluster', '-f', '-'], {
    input: JSON.stringify(values),
  });
}

async function rendered(values: object): Promise<Rendered[]> {
  return objectsIn(await outputOf(template(values)));
}

async function kindsOf(values: object): Promise<string[]> {
  return (await rendered(values)).map(({ kind }) => kind).sort();
}

describe('the voter of the chart rehome-cluster', () => {
  test('has a valid config with the roster that the operator sends to its pods', async () => {
    const sites = { ...SITES, rosterNumber: 1_000_000, rosterResets: 2 };
    const objects = await rendered({ spec: { sites, failover: { suspectAfter: '2s' } } });
    const files = objects.find(({ kind }) => kind === 'ConfigMap')?.['data'] as Record<string, string>;
    const environment = { POD_IP: '10.1.0.7', POD_UID: '0b5f9d1e-0000-4000-8000-000000000000' };
    const { document } = expandEnvironment(parse(files['voter.yaml'] ?? ''), environment);
    const { members, ...numbers } = rosterOf(sites);
    expect(document).toHaveProperty(
      'roster.members',
      expect.arrayContaining(members.map((member) => expect.objectContaining(member))),
    );
    expect(parseProxyConfig(document)).toMatchObject({
      ok: true,
      value: {
        cluster: 'calls',
        pod: 'voter-fra',
        site: 'fra',
        shards: [],
        roster: numbers,
        failover: { suspectAfterMs: 2000 },
      },
    });
  });

  test('restarts when its roster changes, but not when the proxies do', async () => {
    const podOf = async (spec: object): Promise<unknown> =>
      (await rendered({ spec })).find(({ kind }) => kind === 'StatefulSet')?.spec;
    const pod = await podOf({ sites: SITES });
    expect(await podOf({ sites: { ...SITES, drainTo: 'ams' }, replicas: 5 })).toEqual(pod);
    expect(await podOf({ sites: { ...SITES, rosterNumber: 2 } })).not.toEqual(pod);
  });

  test('runs alone without any resource of the operator', async () => {
    const others = {
      dialogShards: { 'fra-premium': {} },
      mediaRelays: { enabled: true },
    };
    expect(await kindsOf({ ...others, spec: { sites: SITES }, voter: { alone: true } })).toEqual([
      'ConfigMap',
      'PodDisruptionBudget',
      'Service',
      'StatefulSet',
    ]);
  });

  test('has a PodMonitor of its own, also if it runs alone', async () => {
    const values = { spec: { sites: SITES }, podMonitor: { enabled: true } };
    const both = await rendered(values);
    const alone = await rendered({ ...values, voter: { alone: true } });
    const monitorsIn = (objects: Rendered[]): Rendered[] =>
      objects.filter(({ kind }) => kind === 'PodMonitor');
    const { selector } = both.find(({ kind }) => kind === 'StatefulSet')?.spec as { selector: object };
    const ofProxies = { spec: { selector: { matchLabels: { 'sip.rehome.dev/cluster': 'calls' } } } };
    const ofVoter = { metadata: { name: 'calls-voter-fra' }, spec: { selector } };
    expect(monitorsIn(both)).toMatchObject([ofProxies, ofVoter]);
    expect(monitorsIn(alone)).toMatchObject([ofVoter]);
  });

  test.each([
    ['eks', [['TCP', 'UDP']], undefined],
    ['gke', [['TCP'], ['UDP']], '10.1.0.250'],
    ['aks', [['TCP'], ['UDP']], '10.1.0.250'],
  ])('has internal load balancers with the example for %s', async (cloud, protocols, address) => {
    const files = ['common', 'fra', cloud].flatMap((name) => [
      '-f',
      `examples/recipes/two-sites/${name}.yaml`,
    ]);
    const text = await outputOf(runTool(HELM, ['template', 'edge', 'helm/rehome-cluster', ...files]));
    const services = objectsIn(text).filter(({ kind }) => kind === 'Service');
    expect(services).toMatchObject(
      protocols.map((own) => ({ spec: { ports: own.map((protocol) => ({ protocol, port: 7946 })) } })),
    );
    for (const { metadata, spec } of services) {
      expect(JSON.stringify(metadata.annotations)).toMatch(/internal/i);
      expect((spec as { loadBalancerIP?: string }).loadBalancerIP).toBe(address);
    }
  });

  test('has no Service with a host port', async () => {
    const objects = await rendered({ spec: { sites: SITES }, voter: { hostPort: 7900 } });
    const ports = [
      { protocol: 'TCP', hostPort: 7900 },
      { protocol: 'UDP', hostPort: 7900 },
      { name: 'http' },
    ];
    expect(objects.filter(({ kind }) => ['Service', 'StatefulSet'].includes(kind))).toMatchObject([
      { spec: { template: { spec: { containers: [{ ports }] } } } },
    ]);
  });

  test.each([
    [{}, ['providers refuse', 'may be public']],
    [{ service: { splitProtocols: true, annotations: { 'example.com/lb': 'Internal' } } }, []],
    [{ service: { type: 'NodePort' } }, []],
    [{ hostPort: 7900 }, ['changes with its node']],
  ])('with %j has the warnings %j in the notes', async (voter, warnings) => {
    const input = JSON.stringify({ spec: { sites: SITES }, voter });
    const args = ['install', 'calls', 'helm/rehome-cluster', '--dry-run=client', '-f', '-'];
    const [, notes] = (await outputOf(runTool(HELM, args, { input }))).split('NOTES:');
    expect(notes.match(/providers refuse|may be public|changes with its node/g) ?? []).toEqual(warnings);
  });

  // After `helm upgrade --reuse-values` from an earlier release, the values have no `voter`.
  test.each([{}, { voter: null }, { spec: { sites: SITES }, voter: { enabled: false } }])(
    'is left out with %j',
    async (values) => {
      expect(await kindsOf(values)).toEqual(['Pod', 'SipCluster']);
    },
  );

  test.each([
    [{ voter: { alone: true } }, 'voter.alone needs voter.enabled and spec.sites'],
    [
      { spec: { sites: { ...SITES, self: 'lon' } } },
      'self is lon, but spec.sites.voters has only fra, ams, par',
    ],
    [{ spec: { sites: { ...SITES, voters: SITES.voters.slice(0, 2) } } }, 'an odd number of voters'],
    [{ spec: { sites: SITES }, voter: { service: { splitProtocols: true } } }, 'one address for both'],
    [
      { spec: { sites: SITES }, voter: { service: { splitProtocols: true, nodePort: 30_946 } } },
      'no nodePort',
    ],
  ])('names the mistake in %j', async (values, message) => {
    expect((await template(values)).stderr).toContain(message);
  });
});
