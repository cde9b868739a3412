import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { stringify } from 'yaml';
import { DemoCluster } from '../../../workbench/demo/demo-cluster.ts';
import { openTls } from '../../../workbench/phones/phone-socket.ts';
import { Phone } from '../../../workbench/phones/phone.ts';
import { until } from '../../../workbench/until.ts';
import { pemIn, TestAuthority } from '../../test-authority.ts';
import { Carrier } from '../carrier.ts';
import { testNetwork } from '../network.ts';
import { carrierOfRecipe } from '../../recipe-files.ts';

const TIMEOUT_MS = 400_000;
const WITHIN_MS = 180_000;
const ACCOUNT = { user: '4930123', password: 'of the trunk', realm: 'carrier.example' };
const SERVER_NAME = 'sip.carrier.example';

const authority = new TestAuthority();
const carrier = new Carrier(ACCOUNT);
let address: string;
let phone: Phone;
let cluster: DemoCluster;

function secret(name: string, entries: Record<string, string>): object {
  const data = Object.entries(entries).map(
    ([key, text]) => [key, Buffer.from(text).toString('base64')] as const,
  );
  return { apiVersion: 'v1', kind: 'Secret', metadata: { name }, data: Object.fromEntries(data) };
}

/** The carrier of the recipe over TLS, and its Secrets. */
function manifest(ca: string): string {
  const target = {
    ...carrierOfRecipe(),
    addresses: [`${address}:5061;transport=tls`],
    tls: { caSecretName: 'carrier-ca', serverName: SERVER_NAME },
  };
  const spec = {
    replicas: 1,
    shards: 1,
    listeners: [{ name: 'public' }, { name: 'internal', port: 5070, dialing: { country: 'DE' } }],
    targets: [target],
    routes: [{ from: 'internal', to: 'carrier', via: 'public' }],
  };
  return [
    secret('carrier', { username: ACCOUNT.user, password: ACCOUNT.password }),
    secret('carrier-ca', { 'ca.crt': ca }),
    { apiVersion: 'sip.rehome.dev/v1alpha1', kind: 'SipCluster', metadata: { name: 'calls' }, spec },
  ]
    .map((each) => stringify(each))
    .join('---\n');
}

/** Waits until a condition of the SipCluster has a status, and a message with this text. */
async function untilCondition(type: string, status: string, text = ''): Promise<void> {
  const holds = async (): Promise<boolean> => {
    const found = (await cluster.sipCluster()).status?.conditions.find((each) => each.type === type);
    return found?.status === status && found.message.includes(text);
  };
  await until(holds, WITHIN_MS, `${type} to be ${status} ${text}`);
}

beforeAll(async () => {
  const network = await testNetwork();
  address = `127.0.${String(network)}.2`;
  const openSocket = openTls({
    ...pemIn(authority.issue('sip', `DNS:${SERVER_NAME}`)),
    ca: authority.certificate,
  });
  phone = await Phone.open({ address, port: 5061, openSocket, outsideRule: carrier.rule });
  cluster = await DemoCluster.start({ network, manifest: manifest('no certificate'), nodes: 1 });
}, TIMEOUT_MS);

afterAll(async () => {
  await cluster.stop();
  await phone.close();
  authority.remove();
}, TIMEOUT_MS);

test(
  'the conditions name an invalid CA file and the failed handshake, and the pod registers once the Secret is right',
  async () => {
    await untilCondition('ReferencesFound', 'False', '/etc/rehome/tls/carrier-ca/ca.crt has no certificate');
    const failure = `carrier: TLS to ${address}:5061 fails: its certificate is not trusted`;
    await untilCondition('TargetsRegistered', 'False', failure);
    await untilCondition('TlsReady', 'False', 'of target carrier fails: its certificate is not trusted');
    await cluster.steps.apply(manifest(authority.certificate));
    for (const type of ['TargetsRegistered', 'TlsReady', 'ReferencesFound'])
      await untilCondition(type, 'True');
    expect(carrier.contacts).toEqual([expect.stringMatching(/^sip:4930123@.*;transport=tls$/)]);
  },
  TIMEOUT_MS,
);
