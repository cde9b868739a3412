import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ROOT } from '../../scripts/repository.ts';
import { trimOwn } from '../../src/operator/trimmed-objects.ts';
import { API_VERSION, parseSipClusterSpec } from '../../src/schema/resources/sip-cluster.ts';
import { ChartApi } from './chart-api.ts';
import { HELM, outputOf, runTool, untilCrdsEstablished } from './chart-tools.ts';

const CHART = 'helm/rehome-cluster';
const api = new ChartApi();
const lastRelease = mkdtempSync(join(tmpdir(), 'rehome-last-release-'));

beforeAll(async () => {
  await api.start();
  await outputOf(api.kubectl(['apply', '--server-side', '-f', 'crds']));
  await untilCrdsEstablished((args) => api.kubectl(args));
});
afterAll(async () => {
  await api.stop();
  rmSync(lastRelease, { recursive: true });
});

/** What the operator makes of the spec of a stored SipCluster. */
async function parsed(name) {
  const stored = await outputOf(api.kubectl(['get', 'sipcluster', name, '-o=json', '--show-managed-fields']));
  return parseSipClusterSpec(trimOwn(JSON.parse(stored)).spec);
}

async function write(name, settings, command = ['apply', '--server-side']) {
  const spec = { listeners: [{ name: 'sip', transports: ['UDP', 'TCP'] }], ...settings };
  const manifest = { apiVersion: API_VERSION, kind: 'SipCluster', metadata: { name }, spec };
  await outputOf(api.kubectl([...command, '-f', '-'], JSON.stringify(manifest)));
  return parsed(name);
}

const trunk = (settings) => ({ targets: [{ name: 'trunk', addresses: ['sips:192.0.2.1'], ...settings }] });

test('after the Helm upgrade of the manual, the operator accepts a cluster of the last release, and it does not drift', async () => {
  const helm = (...args) => outputOf(runTool(HELM, args, { env: api.env }));
  execFileSync(join(ROOT, '.ci/last-release'), [lastRelease]);
  await helm('install', 'calls', join(lastRelease, CHART), '-f', 'examples/helm-values.yaml');
  await helm('upgrade', 'calls', CHART, '--reset-then-reuse-values');
  expect(await parsed('calls')).toMatchObject({ ok: true });
  const manifest = await helm('get', 'manifest', 'calls');
  const diff = await api.kubectl(['diff', '--server-side', '--field-manager=helm', '-f', '-'], manifest);
  expect(diff.stdout).not.toMatch(/^\+ +generation:/m);
  expect(diff.stderr).toBe('');
});

test('sections that a server-side apply changes to {} mean the same as in a new cluster', async () => {
  const emptied = {
    ...trunk({ tls: {}, timeouts: {} }),
    calls: { keepAlive: {} },
    nodeSelector: {},
    ports: {},
  };
  await write('changed', {
    ...trunk({ tls: { serverName: 'carrier.example' }, timeouts: { ringing: '5s' } }),
    calls: { keepAlive: { every: '30s', misses: 2 } },
    nodeSelector: { pool: 'sip' },
    ports: { http: 7000 },
  });
  const fresh = await write('fresh', emptied);
  expect(fresh.ok).toBe(true);
  expect(await write('changed', emptied)).toEqual(fresh);
});

test.each([
  ['routes[0].match', { routes: [{ from: 'sip', match: null, reject: { status: 403 } }] }, undefined],
  ['listeners[0].sources', { listeners: [{ name: 'sip', sources: null }] }, undefined],
  ['listeners[0].accounts', { listeners: [{ name: 'sip', accounts: null }] }, undefined],
  ['targets[0].probe', trunk({ probe: null }), ['create']],
])('%s without a value is still refused, since its author has left it empty', async (path, settings, how) => {
  const { problems } = await write(`empty-${path.split('.')[1]}`, settings, how);
  expect(problems).toMatchObject([{ path: `spec.${path}`, message: expect.stringContaining('is empty') }]);
});
