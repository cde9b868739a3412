import { spawn, type ChildProcess } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SIP_PORT } from '../../src/common/transport.ts';
import { EVENTS, SIP_CLUSTERS } from '../../src/kube/kinds.ts';
import { HOST_NETWORK_PORTS, MESH_PORT } from '../../src/schema/resources/pod-ports.ts';
import type { SipClusterStatus } from '../../src/schema/resources/sip-cluster.ts';
import { DemoCalls } from '../../workbench/demo/demo-calls.ts';
import { at } from '../../workbench/free-network.ts';
import { localNodes } from '../../workbench/kubernetes/machine/local-nodes.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { pause, until } from '../../workbench/until.ts';
import { ROOT } from '../../scripts/repository.ts';
import { testNetwork } from '../sipp/network.ts';
import { PATIENT } from '../sipp/patient-phones.ts';
import { INTERNET, Wan } from '../wan/wan.ts';
import { objectsIn } from './chart-tools.ts';
import { ClusterFleet, NAMESPACE } from './cluster-fleet.ts';
import { openGateway } from './pod-gateway.ts';

/** The Secret that the recipe allows in the chart of the operator. */
export const SITE_SECRETS = 'policy.siteSecrets={rehome-sites}';

const RECIPE = 'examples/recipes/two-sites';
const RELEASE = 'edge';
const VOTER_HOST = 250;
const NODES = 3;
const WAIT_MS = 180_000;
const POLL_MS = 500;
/** The pods share this machine with two API servers. */
const SUSPECT_AFTER = '6s';
const CONTROLLERS_EVERY_MS = 4000;

/** The sites with pods. The third one, par, has only a voter. */
export type SiteName = 'fra' | 'ams';
type Networks = Record<SiteName | 'par', number>;

/**
 * The recipe for two sites at a WAN. Each has an API server and an operator, and its pods and its voter run in its network namespace. The
 * phones are in the Internet.
 */
export class SiteFleets {
  readonly wan: Wan;
  readonly fra: ClusterFleet;
  readonly ams: ClusterFleet;
  readonly #networks: Networks;
  readonly #folder = mkdtempSync(join(tmpdir(), 'rehome-sites-'));
  readonly #keys = { mesh: newKey(), tokens: newKey() };
  readonly #voters: ChildProcess[] = [];

  private constructor(wan: Wan, networks: Networks, fra: ClusterFleet, ams: ClusterFleet) {
    this.wan = wan;
    this.fra = fra;
    this.ams = ams;
    this.#networks = networks;
  }

  /** Starts the WAN, the API servers and the operators. */
  static async start(): Promise<SiteFleets> {
    const networks = await freeNetworks();
    const wan = await Wan.start(
      Object.fromEntries(Object.entries(networks).map(([site, network]) => [site, `127.0.${network}.0/24`])),
    );
    const phones = await phonesAt(wan);
    const open = async (site: SiteName): Promise<ClusterFleet> => {
      const [network, place] = [networks[site], wan.place(site)];
      await openGateway(
        place,
        localNodes(NODES, [], network).flatMap(({ address }) =>
          [HOST_NETWORK_PORTS.http, HOST_NETWORK_PORTS.control].map((port) => ({ address, port })),
        ),
      );
      const fleet = await ClusterFleet.beside(phones, {
        network,
        nodes: NODES,
        launcher: place.launcher,
        values: `${SITE_SECRETS},policy.hostNetwork=true`,
        controllersEveryMs: CONTROLLERS_EVERY_MS,
      });
      await fleet.install();
      return fleet;
    };
    const [fra, ams] = await Promise.all([open('fra'), open('ams')]);
    return new SiteFleets(wan, networks, fra, ams);
  }

  /** Creates the Secret with the shared keys in a site. */
  async shareKeys(site: SiteName): Promise<void> {
    const entries = Object.entries(this.#keys).map(([ring, key]) => `--from-literal=${ring}=${key}`);
    await this[site].kubectl('create', 'secret', 'generic', 'rehome-sites', ...entries);
  }

  /** Installs or upgrades the chart in a site; `set` has further values. */
  async deploy(site: SiteName, ...set: string[]): Promise<void> {
    await this[site].helm(
      'upgrade',
      '--install',
      ...this.#chart(site),
      ...set.flatMap((each) => ['--set', each]),
    );
  }

  /** Deletes the SipCluster of a site, and leaves its voter. */
  async remove(site: SiteName): Promise<void> {
    await this[site].kubectl('delete', 'sipcluster', RELEASE);
  }

  /** Runs the voter with the config that the chart renders: the nodes of the workbench run no StatefulSets. */
  async startVoter(site: keyof Networks): Promise<void> {
    const [config, keyFile] = [join(this.#folder, `${site}.yaml`), join(this.#folder, 'mesh')];
    writeFileSync(keyFile, this.#keys.mesh);
    const rendered = objectsIn(await this.fra.helm('template', ...this.#chart(site)));
    const data = rendered.find(({ kind }) => kind === 'ConfigMap')?.['data'] as Record<string, string>;
    const text = (data['voter.yaml'] ?? '')
      .replace('/etc/rehome/keys/mesh', keyFile)
      .replace('/var/lib/rehome', join(this.#folder, site));
    writeFileSync(config, text);
    const env = {
      PATH: process.env['PATH'],
      POD_IP: at(this.#networks[site], VOTER_HOST, 0).address,
      POD_UID: randomUUID(),
    };
    const log = openSync(join(this.#folder, `${site}.log`), 'a');
    const [program, ...args] = [
      ...this.wan.place(site).launcher,
      join(ROOT, 'bin/rehome'),
      'proxy',
      '--config',
      config,
    ];
    this.#voters.push(spawn(program, args, { env, stdio: ['ignore', log, log] }));
    closeSync(log);
  }

  /** Ends the operator, the nodes and the voter of a site at once. No packet tells the other sites. */
  async destroy(site: SiteName): Promise<void> {
    await this.wan.kill(site);
    await Promise.all([this[site].machine.stop(), this[site].operator.end('SIGKILL')]);
  }

  async status(site: SiteName): Promise<SipClusterStatus | undefined> {
    return (await this[site].api.get(SIP_CLUSTERS, { namespace: NAMESPACE, name: RELEASE })).status;
  }

  /** Waits until the conditions of a site, each written as `Type Status Reason: message`, begin with these texts. */
  async until(site: SiteName, ...expected: string[]): Promise<void> {
    let conditions: string[] = [];
    const holds = async (): Promise<boolean> => {
      const status = await this.status(site);
      conditions = (status?.conditions ?? []).map(
        (each) => `${each.type} ${each.status} ${each.reason}: ${each.message}`,
      );
      return expected.every((text) => conditions.some((each) => each.startsWith(text)));
    };
    await untilSlowly(holds, `${site} to have ${expected.join(', ')}`).catch((error: unknown) => {
      const voter = readFileSync(join(this.#folder, `${site}.log`), 'utf8').slice(-3000);
      throw new Error([String(error), ...conditions, this[site].logTails(), voter].join('\n'), {
        cause: error,
      });
    });
  }

  /** Reasons of the warnings that the operator of a site has written, without repetitions. */
  async warnings(site: SiteName): Promise<string[]> {
    const { items } = await this[site].api.list(EVENTS, { namespace: NAMESPACE });
    const warnings = items.filter(
      ({ type, reportingController }) => type === 'Warning' && reportingController?.includes('rehome'),
    );
    return [...new Set(warnings.map(({ reason }) => reason))].sort();
  }

  async stop(): Promise<void> {
    for (const voter of this.#voters) voter.kill('SIGKILL');
    await Promise.all([this.fra.stop(), this.ams.stopCluster()]);
    await this.wan.stop();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** Arguments of helm: the files of the recipe, with the addresses and the patience of the test. */
  #chart(site: keyof Networks): string[] {
    const file = join(this.#folder, `values-${site}.json`);
    const spec = {
      sites: { voters: this.#voterList() },
      shards: 4,
      relayWait: '3s',
      failover: { suspectAfter: SUSPECT_AFTER },
      listeners: [{ name: 'public', port: 5060, sources: [this.fra.phones.callers.local.address] }],
      targets: [{ name: 'pbx', addresses: [this.fra.phones.target] }],
    };
    writeFileSync(file, JSON.stringify({ spec }));
    const files = [`${RECIPE}/common.yaml`, `${RECIPE}/${site}.yaml`, file];
    return [RELEASE, 'helm/rehome-cluster', ...files.flatMap((each) => ['-f', each])];
  }

  #voterList(): { site: string; mesh: string }[] {
    return Object.entries(this.#networks).map(([site, network]) => ({
      site,
      mesh: `127.0.${network}.${VOTER_HOST}:${MESH_PORT}`,
    }));
  }
}

/** Waits for a condition that asks an API server. */
export function untilSlowly(holds: () => Promise<boolean>, what: string): Promise<void> {
  return until(() => pause(POLL_MS).then(holds), WAIT_MS, what);
}

function newKey(): string {
  return `first ${randomBytes(32).toString('hex')}`;
}

async function freeNetworks(): Promise<Networks> {
  const found = new Set<number>();
  while (found.size < 3) found.add(await testNetwork());
  const [fra = 0, ams = 0, par = 0] = found;
  return { fra, ams, par };
}

async function phonesAt(wan: Wan): Promise<DemoCalls> {
  const internet = wan.place(INTERNET);
  const open = (host: number): Promise<Phone> =>
    Phone.open({ ...internet.at(host, SIP_PORT), openSocket: internet.openSocket, timing: PATIENT });
  return new DemoCalls(await open(10), await open(20));
}
