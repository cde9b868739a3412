import { readFile } from '../../scripts/repository.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { until } from '../../workbench/until.ts';
import { helm, kubectl } from './kubectl.ts';
import { addressOfNode, addressTowards, workerNodes } from './nodes.ts';
import { imageParts, readSettings } from './settings.ts';

const WITHIN_MS = 150_000;

/** The values with `hostPort` on each listener instead of `hostNetwork`. */
export const withHostPorts = (text) =>
  text.replace('  hostNetwork: true\n', '').replace(/^( +)advertise:/gm, '$1hostPort: true\n$&');

/** Prepares a namespace and installs a cluster with the commands of the manual, and with the values in a file. */
export async function installAsInManual(namespace: string, file: string): Promise<void> {
  const [steps] = readFile('docs/start/install-kubernetes.md')
    .replaceAll('telephony', namespace)
    .split('\n## Without Helm\n');
  for (const [, command] of steps.matchAll(/^kubectl ((?:create|label) namespace .*)/gm))
    await kubectl(...command.split(' '));
  await helm(.../^helm (install .*) values\.yaml$/m.exec(steps)[1].split(' '), file);
}

/** The carrier and the two PBXs of examples/helm-values.yaml, on this machine. A call is a pair of ends; the first hangs up. */
export class OutsidePeers {
  /** The addresses of the nodes. */
  readonly nodes: string[];
  /** The addresses to which they send new calls. */
  known: string[];
  readonly #carrier: Phone;
  readonly #pbxs: Phone[];
  #placed = 0;

  private constructor(nodes: string[], [carrier, ...pbxs]: Phone[]) {
    this.nodes = nodes;
    this.known = nodes;
    this.#carrier = carrier;
    this.#pbxs = pbxs;
  }

  static async open(): Promise<OutsidePeers> {
    const nodes = await Promise.all((await workerNodes()).map(addressOfNode));
    const address = await addressTowards(nodes[0]);
    return new OutsidePeers(nodes, await Promise.all([0, 1, 2].map(() => Phone.open({ address }))));
  }

  async close(): Promise<void> {
    await Promise.all([this.#carrier, ...this.#pbxs].map((phone) => phone.close()));
  }

  /** The file, with the addresses of this machine, this image, and the `relayWait` of the suite. */
  values(image = readSettings().image): string {
    return readFile('examples/helm-values.yaml')
      .replace(/^spec:\n/m, '$&  relayWait: 10s\n')
      .replace('{ repository: registry.example/rehome }', JSON.stringify(imageParts(image)))
      .replace(/[\d.]+\/24/g, this.#carrier.local.address)
      .replace('192.0.2.10', `'${hostPort(this.#carrier.local)}'`)
      .replace(/10\.0\.0\.2([12])/g, (_, number) => `'${hostPort(this.#pbxs[number - 1].local)}'`);
  }

  /** Places four calls through each known address: in each direction, one for each side to hang up. */
  async placeCalls() {
    const [carrier, pbxs] = [this.#carrier, this.#pbxs];
    const calls = [];
    for (const address of this.known)
      for (const from of [carrier, pbxs[0], carrier, pbxs[1]]) {
        const name = `call-${this.#placed++}`;
        const caller = from.place({ address, port: from === carrier ? 5060 : 5070 }, name);
        const status = await caller.established;
        if (status !== 200) throw new Error(`a call through ${address} got ${status}`);
        const callee = (from === carrier ? pbxs : [carrier]).map((to) => to.named(name)).find(Boolean);
        await until(() => callee.state === 'answered', WITHIN_MS, 'the ACK');
        calls.push(calls.length % 4 < 2 ? [caller, callee] : [callee, caller]);
      }
    return calls;
  }

  /**
   * Ends calls, and resolves to what went wrong. This machine may have routes to pods and Services, so a BYE that arrives does not
   * prove enough, and the Contacts are checked too.
   */
  async hangUp(calls): Promise<string[]> {
    const contacts = calls.flat().map(({ farContact }) => farContact);
    const offNodes = contacts.filter((contact) => !this.nodes.includes(contact.split(':')[0]));
    const outcomes = await Promise.all(calls.map(([end]) => end.bye()));
    const faults = [
      ...offNodes.map((contact) => `${contact} is no address of a node`),
      ...outcomes.flatMap(({ status }) => (status === 200 ? [] : `a BYE got ${status}`)),
    ];
    if (faults.length === 0)
      await until(() => calls.every(([, other]) => other.state === 'ended'), WITHIN_MS, 'the BYEs');
    return faults;
  }

  /** The same for these calls, and then for new calls through each node. */
  async hangUpAndCallAgain(calls): Promise<string[]> {
    return [...(await this.hangUp(calls)), ...(await this.hangUp(await this.placeCalls()))];
  }
}
