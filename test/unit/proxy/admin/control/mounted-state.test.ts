import { describe, expect, test } from '@jest/globals';
import { withState } from '../../../../../src/proxy/admin/control/desired-state.ts';
import { mountedConfig, mountedState } from '../../../../../src/proxy/admin/control/mounted-state.ts';
import { Mounts } from '../../../../../src/proxy/admin/control/mounts.ts';
import { routesOfPods } from '../../../../../src/reconcile/config/config-map.ts';
import { settingsOfPods } from '../../../../../src/reconcile/config/pod-settings.ts';
import { targetsOfPods } from '../../../../../src/reconcile/config/target-addresses.ts';
import { podVolumes } from '../../../../../src/reconcile/pods/pod-template.ts';
import { controlStateText, parseControlState } from '../../../../../src/schema/reports/control.ts';
import { specOf } from '../../../reconcile/sample-cluster.ts';
import { proxyConfig } from '../../fakes.ts';

const URL = 'https://service.example/';
const PUBLIC = { name: 'public', port: 5060, transports: ['UDP'] };
const SECURE = { name: 'secure', port: 5061, transports: ['TLS'] };
const PBX = { name: 'pbx', addresses: ['192.0.2.1'] };
const CARRIER = { name: 'carrier', addresses: ['192.0.2.2;transport=tls'] };
const INBOUND = { from: 'secure', to: 'pbx', via: 'public' };
const OUTBOUND = { from: 'public', to: 'carrier', via: 'secure' };
const PLAIN = { listeners: [PUBLIC, SECURE], targets: [PBX, CARRIER], routes: [INBOUND, OUTBOUND] };

const withPublic = (more) => ({ listeners: [{ ...PUBLIC, ...more }, SECURE] });
const withSecure = (tls) => ({ listeners: [PUBLIC, { ...SECURE, tls }] });
const withCarrier = (more) => ({ targets: [PBX, { ...CARRIER, ...more }] });
const withHook = (hook) => ({ routes: [INBOUND, { ...OUTBOUND, hook: { url: URL, ...hook } }] });

const SETTINGS = {
  accounts: (secretName) => withPublic({ accounts: { secretName } }),
  certificates: (name) => withSecure({ secretNames: [name] }),
  'the CA of clients': (secretName) => withSecure({ secretNames: ['own'], clients: { secretName } }),
  credentials: (secretName) => withCarrier({ credentials: { secretName } }),
  'the CA of a target': (caSecretName) => withCarrier({ tls: { caSecretName } }),
  'the certificate for a target': (secretName) => withCarrier({ tls: { secretName } }),
  'the token of a hook': (secretName) => withHook({ secretName }),
  'the CA of a hook': (caSecretName) => withHook({ caSecretName }),
  'the token for CDRs': (secretName) => ({ cdr: { http: { url: URL, secretName } } }),
  'the CA for CDRs': (caSecretName) => ({ cdr: { http: { url: URL, caSecretName } } }),
  'the URI of a database': (secretName) => ({ cdr: { postgres: { secretName } } }),
  'the CA of a database': (caSecretName) => ({ cdr: { postgres: { secretName: 'uri', caSecretName } } }),
};

function stateOf(written) {
  const spec = specOf({ ...PLAIN, ...written });
  return saved({
    term: 1,
    revision: 1,
    roster: { number: 0, resets: 0, members: [], floor: {} },
    handOver: [],
    cordoned: false,
    cordonReason: '',
    peers: [],
    shards: [],
    routes: routesOfPods(spec.routes),
    targets: targetsOfPods({ spec }),
    settings: settingsOfPods(spec),
  });
}

function saved(state) {
  const parsed = parseControlState(JSON.parse(controlStateText(state)));
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.value;
}

/** The mounts of a pod that was created for a spec. */
function mountsOf(written) {
  const { volumeMounts } = podVolumes('edge', specOf({ ...PLAIN, ...written }));
  return new Mounts((folder) => volumeMounts.some(({ mountPath }) => mountPath === folder));
}

/** What a pod that was created for the first spec has saved after the others. */
function after(first, ...changes) {
  return changes.reduce(
    (last, change) => saved(mountedState(stateOf(change), last, mountsOf(first))),
    stateOf(first),
  );
}

describe.each(Object.entries(SETTINGS))('a Secret with %s', (_, naming) => {
  test('keeps its former name on an old pod, which takes other changes', () => {
    const changed = (written) => ({
      ...written,
      log: { level: 'debug' },
      listeners: (written.listeners ?? PLAIN.listeners).map((each) => ({
        ...each,
        sources: ['192.0.2.0/24'],
      })),
      routes: (written.routes ?? PLAIN.routes).map((each) => ({ ...each, maxCalls: 7 })),
    });
    expect(after(naming('a'), naming('b'), changed(naming('c')))).toEqual(stateOf(changed(naming('a'))));
  });

  test('is not used by a pod from before it was added', () => {
    const { routes, settings, targets } = after({}, naming('b'), naming('b'));
    const former = stateOf({});
    expect([new Set(routes), settings, targets]).toEqual([
      new Set(former.routes),
      former.settings,
      former.targets,
    ]);
  });

  test('is used by a pod that mounts it, and reported by a pod that does not', () => {
    const [former, desired] = ['a', 'b'].map(naming).map(stateOf);
    const [old, current] = ['a', 'b'].map(naming).map(mountsOf);
    mountedState(desired, former, old);
    expect(mountedState(desired, former, current)).toBe(desired);
    expect([old.missing, current.missing]).toEqual([[expect.stringMatching(/\/b$/)], []]);
  });

  test('keeps its former name in a process that restarts with the config of the new pods', () => {
    const { settings } = stateOf(naming('b'));
    const listeners = settings.listeners.map((each, index) => ({ ...PLAIN.listeners[index], ...each }));
    for (const first of [naming('a'), {}]) {
      const restored = withState({ ...proxyConfig(), listeners }, after(first, naming('b')));
      const config = mountedConfig(restored, mountsOf(first));
      expect(JSON.stringify(config)).not.toMatch(/\/b["/]/);
      expect(config.listeners).toMatchObject(stateOf(first).settings.listeners);
    }
  });
});

describe('an old pod', () => {
  test('keeps the sources of a listener that gets its first accounts', () => {
    const first = withPublic({ sources: ['192.0.2.0/24'] });
    const change = withPublic({ sources: ['192.0.2.9'], accounts: { secretName: 'b' } });
    expect(after(first, change).settings).toEqual(stateOf(first).settings);
  });

  test('keeps the routes of the listener that would use a new target, and takes those of others', () => {
    const inbound = { ...INBOUND, maxCalls: 7 };
    const change = {
      targets: [PBX, { ...CARRIER, name: 'other', credentials: { secretName: 'b' } }],
      routes: [inbound, { ...OUTBOUND, to: 'other' }],
    };
    expect(after({}, change, change)).toEqual(stateOf({ routes: [inbound, OUTBOUND] }));
    expect(after({}, change, {})).toEqual(stateOf({}));
  });

  test('sends its credentials and tokens to no new address', () => {
    const first = { ...withCarrier({ credentials: { secretName: 'a' } }), ...withHook({ secretName: 'a' }) };
    const change = {
      ...withCarrier({ addresses: ['192.0.2.9;transport=tls'], credentials: { secretName: 'b' } }),
      ...withHook({ url: 'https://other.example/', secretName: 'b' }),
    };
    expect(after(first, change)).toEqual(stateOf(first));
  });

  test('follows the endpoints of a Service with its former credentials', () => {
    const stateWith = (secretName, address) => ({
      ...stateOf(withCarrier({ addresses: [`${address};transport=tls`], credentials: { secretName } })),
      servers: { services: [{ target: 'carrier', endpoints: [] }], cordoned: [] },
    });
    const mounts = mountsOf(SETTINGS.credentials('a'));
    expect(mountedState(stateWith('b', '10.0.0.2'), stateWith('a', '10.0.0.1'), mounts)).toEqual(
      stateWith('a', '10.0.0.2'),
    );
  });

  test('keeps the accounts of a listener that is renamed with its Secret', () => {
    const renamed = (secretName) => ({
      ...stateOf({
        ...withPublic({ name: 'phones', accounts: { secretName } }),
        routes: [{ ...OUTBOUND, from: 'phones' }],
      }),
      renamedListeners: [{ name: 'phones', formerNames: ['public'] }],
    });
    const first = SETTINGS.accounts('a');
    expect(mountedState(renamed('b'), stateOf(first), mountsOf(first))).toEqual(renamed('a'));
  });

  test('restarts without an added listener whose accounts it cannot have', () => {
    const listeners = [PUBLIC, { ...SECURE, accounts: { file: '/etc/rehome/credentials/b' } }];
    expect(mountedConfig({ listeners }, mountsOf({})).listeners).toEqual([PUBLIC]);
  });
});
