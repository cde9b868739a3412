import { connect, createServer } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { H } from '../../src/sip/index.ts';
import { hostPort } from '../../workbench/phones/phone-address.ts';
import { usualAnswer } from '../../workbench/phones/phone-answer.ts';
import { MediaRelay } from '../../workbench/static/media-relay.ts';
import { until } from '../../workbench/until.ts';
import { nightlyTest } from '../nightly.ts';
import { hostedCarrier, strictTrunk, voicePlatform } from './imitations.ts';
import { RecipeScene, requestsAt, WITHIN_MS } from './recipe-scene.ts';

const TIMEOUT_MS = 300_000;
const ACCOUNT = { user: 'acme', password: 'secret', realm: 'carrier.test' };
/** As a PBX dials: in the national format, at a name of the pods that they do not know. */
const OUTBOUND = { uri: 'sip:2125550199@pods.office.test:5070', from: '<sip:4155550100@pbx.office.test>' };

let scene: RecipeScene;

beforeEach(async () => {
  scene = await RecipeScene.create();
});
afterEach(() => scene.close(), TIMEOUT_MS);

/** A carrier with one edge at its name, and another that only calls. */
async function openCarrier(transport, header = undefined) {
  const named = await scene.atLocalhost();
  const domain = `localhost:${named.port}`;
  const parameter = transport === 'TLS' ? ';transport=tls' : '';
  const open = (at) =>
    scene.open(
      { ...at, transport, recordRoutes: [`<sip:${hostPort(at)}${parameter};r2=on;lr>`] },
      hostedCarrier({ account: ACCOUNT, domain, header }),
    );
  return { domain, named: await open(named), edge: await open(scene.at(3, 5061)) };
}

/** An agent transfers its call to a tel URI. Returns the end of the new party. */
async function transfer(agent, carrier) {
  const before = carrier.calls.length;
  const outcome = await agent.request('REFER', { headers: [[H.ReferTo, 'tel:+12125550177']] });
  expect(outcome.status).toBe(202);
  await until(() => carrier.calls[before]?.state === 'answered', WITHIN_MS, 'the new party');
  expect(requestsAt(carrier.calls[before], 'INVITE')[0]).toMatch(/^INVITE sip:\+12125550177@/);
}

test(
  'with the recipe for Twilio, calls of both directions survive a kill and a drain',
  async () => {
    const { domain, edge, named } = await openCarrier('TLS');
    const pbx = await scene.open(scene.at(2));
    await scene.start(
      'twilio',
      { trunk: domain, servers: pbx.local.address },
      {
        "'acme.pstn.ashburn.twilio.com;transport=tls', 'acme.pstn.umatilla.twilio.com": `'${domain}`,
        '54.172.60.0/30, 54.244.51.0/30': edge.local.address,
        '/etc/rehome/tls': scene.certificate,
        '/etc/rehome/trunk': scene.credentials(ACCOUNT),
      },
    );
    const inbound = ({ place }) => {
      const to = { ...place.public, port: 5061 };
      return scene.call(edge, to, [pbx], { uri: `sip:+14155550100@${hostPort(to)};transport=tls` });
    };
    const outbound = async ({ place }) => {
      // The trunk allows one call a second.
      await pause(1_000);
      return scene.call(pbx, place.internal, [named], OUTBOUND);
    };

    const [first] = scene.pods;
    const [caller, callee] = await inbound(first);
    await callee.request('REFER', {
      headers: [[H.ReferTo, `<sip:2125550177@${hostPort(first.place.internal)}>`]],
    });
    expect(requestsAt(caller, 'REFER')[0]).toContain(`\r\nRefer-To: <sip:+12125550177@${domain}>\r\n`);
    await callee.bye();

    await scene.playFailures([inbound, outbound]);
  },
  TIMEOUT_MS,
);

nightlyTest(
  'with the recipe for Telnyx, calls of both directions survive a kill and a drain',
  async () => {
    const { domain, edge, named } = await openCarrier('UDP', ['X-Telnyx-Username', ACCOUNT.user]);
    const pbx = await scene.open(scene.at(2));
    await scene.start(
      'telnyx',
      { trunk: domain, servers: pbx.local.address },
      {
        'sip.telnyx.com': domain,
        '192.76.120.10': named.local.address,
        '64.16.250.10': edge.local.address,
        '/etc/rehome/trunk': scene.credentials(ACCOUNT),
      },
    );
    await scene.playFailures([
      ({ place }) => scene.call(edge, place.public, [pbx], { uri: 'sip:+13125550100@edge.acme.test' }),
      ({ place }) => scene.call(pbx, place.internal, [named], OUTBOUND),
    ]);
    expect(await edge.place(scene.sparedPod.place.internal, '+12125550199').established).toBe(403);
  },
  TIMEOUT_MS,
);

nightlyTest(
  'with the recipe for OpenAI, calls survive a kill and a drain, and the carrier gets their transfers',
  async () => {
    const relay = new MediaRelay(scene.at(31, 2223));
    scene.closing.push(() => relay.kill());
    const named = await scene.atLocalhost();
    const host = `localhost:${named.port}`;
    const platform = await scene.open({ ...named, transport: 'TLS' }, voicePlatform('proj_example', host));
    const carrier = await scene.open(scene.at(3), strictTrunk(scene.at(3).address));
    await scene.start(
      'openai',
      { trunk: carrier.local.address, servers: scene.at(2).address },
      {
        'sip.api.openai.com': host,
        '10.0.0.31': relay.at.address,
      },
    );
    const inbound = ({ place }) =>
      scene.call(carrier, place.public, [platform], { uri: 'sip:+14155550100@edge.acme.test;user=phone' });
    await scene.playFailures([inbound]);

    const [caller, agent] = await inbound(scene.sparedPod);
    expect(requestsAt(agent, 'INVITE')[0]).toContain('\r\nX-Called-Number: +14155550100\r\n');
    await agent.request('REFER', { headers: [[H.ReferTo, 'tel:+12125550177']] });
    expect(requestsAt(caller, 'REFER')[0]).toMatch(/\r\nRefer-To: .*\+12125550177/);
  },
  TIMEOUT_MS,
);

nightlyTest(
  'with the recipe for voice agents, a server that keeps its first Contact hangs up over TCP after a kill and a drain',
  async () => {
    const shared = scene.at(100, 5070);
    const agents = await scene.open({ ...scene.at(2), transport: 'TCP' });
    agents.rule = (request, call) => {
      call.refreshTarget = () => undefined;
      return ['INFO', 'UPDATE'].includes(request.method) ? { status: 405 } : usualAnswer(request, call);
    };
    const carrier = await scene.open(scene.at(3), strictTrunk(scene.at(3).address));
    // Stands for a Service, which keeps the source address.
    const service = createServer((client) => {
      const { address: host, port } = scene.sparedPod?.place.internal ?? scene.at(13, 5070);
      const pod = connect({ host, port, localAddress: client.remoteAddress });
      for (const socket of [client, pod]) socket.on('error', () => undefined);
      pod.on('close', () => client.destroy());
      client.pipe(pod).pipe(client);
    }).listen(shared.port, shared.address);
    scene.closing.push(() => service.close());
    const options = { trunk: carrier.local.address, servers: `${hostPort(agents.local)};transport=tcp` };
    const lasting = { contact: hostPort(shared), contactTransports: ['UDP', 'TCP'] };
    await scene.start('voice-agents', options, {}, lasting);
    const inbound = ({ place }) => scene.call(carrier, place.public, [agents], {});
    await scene.playFailures([inbound]);

    const [, agent] = await inbound(scene.sparedPod);
    expect(agent.farContact).toBe(hostPort(shared));
    await transfer(agent, carrier);
  },
  TIMEOUT_MS,
);

nightlyTest(
  'with the recipe for PBXs, a call that rings late connects, and calls survive a kill and a drain',
  async () => {
    const pbxs = await Promise.all([21, 22, 23].map((host) => scene.open(scene.at(host))));
    const carrier = await scene.open(scene.at(3), strictTrunk(scene.at(3).address));
    const servers = pbxs.map(({ local }) => local.address).join();
    await scene.start('pbx-farm', { trunk: carrier.local.address, servers });
    const inbound = ({ place }) => scene.call(carrier, place.public, pbxs, {});
    await scene.playFailures([
      inbound,
      ({ place }) => scene.call(pbxs[0], place.internal, [carrier], OUTBOUND),
    ]);

    for (const pbx of pbxs)
      pbx.rule = (request, call) =>
        request.method === 'INVITE'
          ? { status: 200, provisional: [{ status: 100 }], delayMs: 8_000 }
          : usualAnswer(request, call);
    await inbound(scene.sparedPod);
    expect(pbxs.flatMap(({ calls }) => calls).flatMap((call) => requestsAt(call, 'CANCEL'))).toEqual([]);
  },
  TIMEOUT_MS,
);
