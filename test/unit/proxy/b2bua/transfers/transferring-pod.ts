import type { HookClient } from '../../../../../src/proxy/b2bua/hooks/hook-client.ts';
import { decodeRecord, encodeRecord } from '../../../../../src/dialog/record/snapshot.ts';
import { buildResponse, H } from '../../../../../src/sip/index.ts';
import { CALLER } from '../../test-pod.ts';
import {
  ONE,
  PLAIN,
  ReplacingPod,
  sdpAt,
  takingCalls,
  TWO,
  type Content,
} from '../../failover/server-replacement/replacing-pod.ts';

export const [DESK, CARRIER] = ['10.0.0.40', '198.51.100.7'];
export const HOOK = { url: 'http://router.example/' };
export const BLOCK = {
  from: 'trunk',
  match: { requestUris: ['0900*', '+1900*', 'admin'] },
  reject: { status: 404 },
};

/** Further settings of the parts of the config, and what the hook answers. */
interface Setup {
  inbound?: object;
  outbound?: object;
  agents?: object;
  carrier?: object;
  /** The listener of the caller. */
  outside?: object;
  routes?: object[];
  hasRelay?: boolean;
  answer?: (request) => object;
  resolve?: () => Promise<string[]>;
}

/** A pod with agents and a desk whose transfers it handles, and a carrier that it does not trust. */
export class TransferringPod extends ReplacingPod {
  constructor({
    agents,
    answer = () => ({}),
    carrier,
    hasRelay = false,
    inbound,
    outbound,
    outside,
    resolve,
    routes,
  }: Setup = {}) {
    const post: HookClient['post'] = (_hook, json, use) => {
      const respond = () => use(JSON.stringify(answer(JSON.parse(json))));
      // The first call is answered at once.
      if (JSON.parse(json).listener === 'public') respond();
      else this.runtime.wheel.set(50, respond);
      return () => undefined;
    };
    const probe = { intervalSeconds: 1, timeoutSeconds: 1 };
    super({}, false, resolve, {
      hook: { post },
      listeners: [
        { name: 'public', bind: '203.0.113.1', sources: ['any'], ...outside },
        { name: 'trunk', bind: '10.0.0.1', transports: ['UDP', 'TCP'] },
        { name: 'untrusted', bind: '203.0.113.2', trusted: false },
      ],
      targets: [
        {
          name: 'agents',
          addresses: [ONE, TWO],
          transfers: 'Handle',
          whenServerLost: 'Replace',
          probe,
          ...agents,
        },
        { name: 'desk', addresses: [DESK], transfers: 'Handle' },
        { name: 'carrier', addresses: [CARRIER], ...carrier },
        ...(hasRelay ? [{ name: 'relays', addresses: ['10.0.0.31:2223'], mediaRelays: {} }] : []),
      ],
      routes: [
        { from: 'public', to: 'agents', via: 'trunk', ...(hasRelay && { media: 'relays' }), ...inbound },
        ...(routes ?? [
          BLOCK,
          { from: 'trunk', match: { requestUri: '2*' }, to: 'desk', via: 'trunk' },
          {
            from: 'trunk',
            match: { requestUris: ['0*', '1*'] },
            to: 'carrier',
            via: 'untrusted',
            ...outbound,
          },
        ]),
      ],
    });
    for (const address of [DESK, CARRIER]) this.behaviours.set(address, PLAIN);
  }

  /** The server at `address` sends a REFER. Returns the status of its response. */
  refer(user: string, { headers = [], ...content }: Content = {}, address = ONE): number | undefined {
    const referTo = user.includes(':') ? user : `<sip:${user}@example.com>`;
    this.serverSends(address, 'REFER', { ...content, headers: [[H.ReferTo, referTo], ...headers] });
    this.run(200);
    const responses = this.sentTo(content.source?.address ?? address, 'SIP/2.0');
    return responses.findLast(({ method }) => method === 'REFER')?.status;
  }

  /** The statuses in the NOTIFYs to the first agent, and its BYEs. */
  get told(): string[] {
    return this.sentTo(ONE)
      .filter(({ isRequest, method }) => isRequest && ['NOTIFY', 'BYE'].includes(method))
      .map(({ body, method }) => body.slice(8, 11) || method);
  }

  /** The desk answers the INVITE for which it rings. */
  pickUp(sdp: string = sdpAt(DESK)): void {
    const content = {
      toTag: 'far',
      headers: [[H.Contact, `<sip:${DESK}>`] as const],
      body: { type: 'application/sdp', text: sdp },
    };
    this.receive(buildResponse(this.callsAt(DESK).at(-1), 200, content), {
      ...CALLER,
      listener: 'trunk',
      address: DESK,
    });
    this.run(200);
  }

  /** Begins a call whose media cannot move, so that its REFERs are passed on. */
  talkWith(sdp: string = sdpAt(ONE, 'a=ice-ufrag:abcd')): void {
    this.behaviours.set(ONE, takingCalls({ status: 200, sdp }));
    this.talk();
  }

  /** The call goes on with only what a standby has of it. */
  restoreFromCopy(): void {
    const copy = decodeRecord(encodeRecord(this.call.record));
    this.pod.routes.completeRewrites(copy);
    Object.assign(this.call.record, copy);
  }
}
