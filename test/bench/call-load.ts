import { at } from '../../workbench/free-network.ts';
import { hostPort, type SocketAddress } from '../../workbench/phones/phone-address.ts';
import { pause } from '../../workbench/until.ts';
import {
  expectRequest,
  expectResponse,
  pauseFor,
  request,
  response,
  trying,
  type Step,
} from '../sipp/sipp-steps.ts';
import { Sipp } from '../sipp/sipp.ts';
import { HANGS_UP, IS_HUNG_UP_ON, SDP } from '../sipp/standard-flows.ts';

const SIP_PORT = 5060;
const CALLEE_STARTS_MS = 500;
const CALLEE_REMEMBERS_MS = 4000;
/** The callee answers until it is stopped. */
const UNLIMITED = 1_000_000_000;
const DAY_S = 86_400;
/** How long a run may take beyond the duration of its calls, in s: some of them may have to retransmit messages. */
const LATE_S = 10;
const RECORD_ROUTE = { headers: ['[last_Record-Route:]'] };
const waitFor = (seconds: number): Step[] => (seconds > 0 ? [pauseFor(seconds * 1000)] : []);
// The caller retransmits, because a busy machine may lose messages.
const callerSteps = (talkSeconds: number): Step[] => [
  request('INVITE', SDP),
  trying(),
  expectResponse(180, { optional: true }),
  expectResponse(200),
  request('ACK'),
  ...waitFor(talkSeconds),
  ...HANGS_UP,
];
const calleeSteps = (ringSeconds: number): Step[] => [
  expectRequest('INVITE'),
  response(180, RECORD_ROUTE),
  ...waitFor(ringSeconds),
  response(200, { ...SDP, ...RECORD_ROUTE }),
  expectRequest('ACK', { optional: true }),
  ...IS_HUNG_UP_ON,
  // The BYE may be repeated.
  pauseFor(CALLEE_REMEMBERS_MS),
];

/** How the calls are made; by default over UDP, and answered at once. */
export interface LoadOptions {
  ringSeconds?: number;
  dialled?: string | undefined;
  /** Of the caller and of the callee. Over TCP, all calls of a side share one connection. */
  transports?: readonly [caller: 'UDP' | 'TCP', callee: 'UDP' | 'TCP'];
}

/** The outcomes of the calls of one run. */
export interface LoadResult {
  successful: number;
  /** Includes calls that had not ended when the time was up. */
  failed: number;
  /** Those of the failed calls that got an unexpected response, such as 503. */
  readonly refused: number;
  /** Messages that sipp has repeated. */
  repeats: number;
}

/**
 * Calls from sipp to sipp at a fixed rate: INVITE, 100, 180, 200, ACK, BYE and 200. Requests follow the Contact and the route set of
 * the dialog, so that any proxy can be between them.
 */
export class CallLoad {
  /** The address that the proxies under load send calls to. */
  readonly callee: string;
  readonly #caller: SocketAddress;
  readonly #callerTransport: 'UDP' | 'TCP';
  readonly #dialled: string | undefined;
  readonly #answering: Sipp;
  #calling: Sipp | undefined;
  #isCutOff = false;
  readonly #kill = (): void => {
    this.#calling?.stop();
    this.#answering.stop();
  };

  private constructor(
    network: number,
    { dialled, ringSeconds = 0, transports = ['UDP', 'UDP'] }: LoadOptions,
  ) {
    const [callerTransport, transport] = transports;
    const local = at(network, 2, SIP_PORT);
    this.callee = hostPort(local) + (transport === 'TCP' ? ';transport=tcp' : '');
    this.#dialled = dialled;
    this.#callerTransport = callerTransport;
    this.#caller = at(network, 1, SIP_PORT);
    this.#answering = new Sipp({
      side: 'callee',
      steps: calleeSteps(ringSeconds),
      local,
      transport,
      calls: UNLIMITED,
      timeoutS: DAY_S,
    });
    process.once('exit', this.#kill);
  }

  /** Starts the callee; caller and callee are `.1` and `.2` of the network. */
  static async start(network: number, options: LoadOptions = {}): Promise<CallLoad> {
    const load = new CallLoad(network, options);
    await pause(CALLEE_STARTS_MS);
    return load;
  }

  /** Makes calls through a proxy, and resolves when all have ended. */
  async run(proxy: SocketAddress, perSecond: number, seconds: number, talkSeconds = 0): Promise<LoadResult> {
    const calls = Math.ceil(perSecond * seconds);
    this.#isCutOff = false;
    this.#calling = new Sipp({
      side: 'caller',
      steps: callerSteps(talkSeconds),
      local: this.#caller,
      remote: proxy,
      dialled: this.#dialled,
      transport: this.#callerTransport,
      calls,
      rate: perSecond,
      timeoutS: seconds + talkSeconds + LATE_S,
    });
    const { successful, failed, retransmissions, unexpected } = await this.#calling.result;
    if (successful === 0) throw new Error(`no call through ${hostPort(proxy)} succeeded`);
    const counts = { successful, refused: unexpected, repeats: retransmissions };
    return { ...counts, failed: this.#isCutOff ? failed : calls - successful };
  }

  /** Ends the current run at once. The calls that are still up count neither as successful nor as failed. */
  cutOff(): void {
    this.#isCutOff = true;
    this.#calling?.stop();
  }

  async stop(): Promise<void> {
    process.off('exit', this.#kill);
    this.#kill();
    await this.#answering.result;
  }
}
