// The page of `rehome ui` on a real API server. That server reads no pod on a loopback address, so this program runs in a
// network namespace, where the pods have addresses of 10.0.0.0/24. It prints what the page has shown as JSON.
import { at } from '../../workbench/free-network.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { Phone } from '../../workbench/phones/phone.ts';
import { LABELS } from '../../src/schema/resources/annotations.ts';
import { placeOf, StaticCluster } from '../../workbench/static/static-cluster.ts';
import { ip } from '../sipp/nat-hosts.ts';
import { ladderOf, openUi, search } from '../sipp/ui-page.ts';
import { ApiServerProcess } from './api-server-process.ts';
import { KUBECTL, outputOf, runTool } from './chart-tools.ts';

const NUMBER = '+4930123456';
const places = [0, 1, 2].map((index) => ({
  ...placeOf(1, index),
  http: { address: `10.0.0.1${index}`, port: 9090 },
}));

if (process.pid !== 1) throw new Error('this program needs namespaces of its own');
ip('link set lo up', 'link add lan type bridge', 'link set lan up');
for (const { http } of places) ip(`address add ${http.address}/24 dev lan`);
// The API server takes its own address from the default route.
ip('route add default via 10.0.0.1');
const server = new ApiServerProcess();
const [callers, callees] = await Promise.all([1, 2].map((host) => Phone.open(at(1, host, 5060))));
await server.start();
const env = { KUBECONFIG: server.address.kubeconfig };
const kubectl = (...args: string[]) => outputOf(runTool(KUBECTL, args, { env }));
const uids = new Map<string, string>();
for (const { pod } of places) {
  const options = ['--image=rehome', `--labels=${LABELS.cluster.key}=edge`, '-o=jsonpath={.metadata.uid}'];
  uids.set(pod, await kubectl('run', pod, ...options));
}
const cluster = await StaticCluster.start({
  network: 1,
  callees: [hostPort(callees.local)],
  places,
  configure: (config, { pod }) => {
    // Under an operator, the token of a pod is its uid.
    config.http.token = uids.get(pod);
    config.failover = { suspectAfter: '6s', warmUp: false };
  },
});

/** Does what a kubelet does when it has started a pod. */
async function announce({ http, pod }): Promise<void> {
  const status = JSON.stringify({ status: { podIP: http.address, podIPs: [{ ip: http.address }] } });
  await kubectl('patch', 'pod', pod, '--subresource=status', '--type=merge', '-p', status);
}

await Promise.all(places.slice(0, 2).map(announce));
await callers.place(places[2].public, NUMBER).established;
const traffic = setInterval(() => callers.place(places[0].public, `call-${callers.calls.length}`), 500);
const { close, page } = await openUi(process.argv[2], ['edge'], env);
const summary = page.locator('.top p:not(:empty)');
const first = await summary.innerText();
await page.locator('.results label').first().click();
const outcome = await page.locator('.outcome').innerText();

await announce(places[2]);
await search(page, NUMBER);
await ladderOf(page, NUMBER);
const grown = await summary.getByText('of 3').innerText();

await server.stopServer();
const alert = await page.getByRole('alert').innerText();
const verdict = await page.locator('.verdict.bad').innerText();
const ladder = await page.locator('.ladder h2').innerText();
await server.start();
const back = await page.locator('.verdict.good').innerText();

clearInterval(traffic);
await close();
await Promise.all([server.close(), cluster.stop(), callers.close(), callees.close()]);
process.stdout.write(JSON.stringify({ first, outcome, grown, alert, verdict, ladder, back }));
process.exit();
