import { describe, expect, it } from '@jest/globals';
import { configMap } from '../../../src/reconcile/config/config-map.ts';
import {
  controlStateText,
  parseControlState,
  readControlStateAhead,
  type ControlState,
} from '../../../src/schema/reports/control.ts';
import { parsedSpec } from '../../../src/schema/resources/parsed-specs.ts';
import { expandEnvironment } from '../../../src/schema/config/proxy-config-environment.ts';
import { parseProxyConfig } from '../../../src/schema/config/proxy-config.ts';
import { checkSipClusterLength } from '../../../src/schema/resources/sip-cluster.ts';
import { fullSpec } from '../../cluster/full-spec.ts';
import { largeSpec } from './large-spec.ts';
import { METADATA, specOf } from './sample-cluster.ts';
import { SimulatedCluster } from './world.ts';

const MIB = 2 ** 20;
const POD = {
  POD_NAME: 'edge-0',
  POD_UID: '1234abcd-0000-4000-8000-000000000000',
  POD_IP: '192.0.2.1',
  NODE_NAME: 'n',
  PORT_OFFSET: '0',
};

function stateFor(written: Record<string, unknown>): ControlState {
  const cluster = new SimulatedCluster({ replicas: 1 });
  cluster.settle();
  cluster.change(written);
  const { state } = cluster.plan().steps.find(({ type }) => type === 'sendState');
  return { ...state, term: 1, revision: 1 };
}

function read(text: string): ControlState {
  const parsed = parseControlState(JSON.parse(text));
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.value;
}

describe('a cluster with 1,000 routes and 10,000 source networks', () => {
  it('is accepted, and read only once', () => {
    expect(checkSipClusterLength(largeSpec())).toEqual([]);
    expect(parsedSpec(largeSpec(), undefined).ok).toBe(true);
    expect(parsedSpec(largeSpec(), undefined)).toBe(parsedSpec(largeSpec(), undefined));
  });

  it('has valid configs for 50 pods with their own addresses in one ConfigMap', () => {
    const large = largeSpec();
    const map = Object.fromEntries(Array.from({ length: 50 }, (_, pod) => [`edge-${pod}`, `192.0.2.${pod}`]));
    const listeners = large.listeners.map((each) => ({ ...each, advertise: { from: 'Map', map } }));
    const spec = specOf({ ...large, listeners });
    const { data } = configMap(METADATA, spec, [{ name: 'edge-0', group: '' }], []);
    expect(Object.values(data).join('').length).toBeLessThan(MIB);
    const { document } = expandEnvironment(JSON.parse(data['edge-0.yaml'] ?? ''), POD);
    expect(parseProxyConfig(document)).toEqual({ ok: true, value: expect.objectContaining({ routes: [] }) });
  });

  it('is read by a pod one entry at a time, with the same result and the same problems', () => {
    const state = stateFor(largeSpec(7));
    const body = JSON.parse(controlStateText(state));
    expect([...readControlStateAhead(body)].length).toBeGreaterThan(11_000);
    expect(parseControlState(body)).toEqual({ ok: true, value: state });
    const broken = JSON.parse(controlStateText(state).replace('"100.64.9.0/24"', '100'));
    Array.from(readControlStateAhead(broken));
    const problems = [{ path: 'settings.listeners[0].sources[2]' }];
    expect(parseControlState(broken)).toMatchObject({ ok: false, problems });
  });

  it('reaches a pod whole, which does not check the same lists again', () => {
    const text = controlStateText(stateFor(largeSpec()));
    const [first, second] = [read(text), read(text)];
    expect(text.length).toBeLessThan(MIB);
    expect([first.routes.length, first.settings?.listeners[0]?.sources?.length]).toEqual([1000, 10_000]);
    expect(second.routes).toBe(first.routes);
    expect(second.settings).toBe(first.settings);
  });
});

it('a pod reads every field of a state as the operator meant it', () => {
  const { routes, targets, listeners, capture, limits, registrations, sip, topologyHiding } =
    fullSpec('edge');
  const state = stateFor({ routes, targets, listeners, capture, limits, registrations, sip, topologyHiding });
  expect(state.capture).toBeDefined();
  expect(read(controlStateText(state))).toEqual(state);
});
