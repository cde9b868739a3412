import { at } from '../../workbench/free-network.ts';
import { hostPort, type SocketAddress } from '../../workbench/phones/phone-address.ts';
import type { ConfigDocument } from '../../workbench/static/static-config.ts';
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
import { Sipp, type SippOptions } from '../sipp/sipp.ts';
import { HANGS_UP, IS_HUNG_UP_ON, SDP } from '../sipp/standard-flows.ts';

const IN_TIME_MS = 2_000;
const INFO_EVERY_MS = 2_000;
const TALKERS_PER_POD = 10;
/** How long the established calls have to begin, before the others. */
const LEAD_MS = 1_000;
/** A step may last longer by the timeout of a request, in s. */
const LATE_S = 35;
const UNLIMITED = 1_000_000_000;
/** The last bytes of the addresses of the callee and the first caller. The name of each kind of call is also its number and its target. */
const HOSTS = { short: { callee: 3, caller: 30 }, talk: { callee: 4, caller: 40 } };
const TIMED = { isTimed: true };

type Kind = keyof typeof HOSTS;

/** What one rate has brought. */
export interface SurgeResult {
  /** Calls a second. */
  readonly offered: number;
  readonly inTime: number;
  /** How long each answered INVITE took. */
  readonly invitesMs: readonly number[];
  /** Of the established calls. */
  readonly failed: number;
  readonly infosMs: readonly number[];
}

/** Calls of one second at any rate, beside established calls that send INFOs. */
export class SurgeLoad {
  readonly #network: number;
  readonly #transport: 'UDP' | 'TCP';
  readonly #seconds: number;
  readonly #running: Sipp[] = [];
  #nextPort = 5060;

  /** Each step lasts for `seconds`. */
  constructor(network: number, transport: 'UDP' | 'TCP', seconds: number) {
    this.#network = network;
    this.#transport = transport;
    this.#seconds = seconds;
    this.#answer('short', []);
    this.#answer('talk', this.#forEachInfo([expectRequest('INFO'), response(200)]));
    process.once('exit', this.stop);
  }

  /** Adds the routes and targets of these calls to the config of a pod. */
  readonly configure = (config: ConfigDocument): void => {
    for (const [name, { callee }] of Object.entries(HOSTS)) {
      const address = `${hostPort(at(this.#network, callee, 5060))};transport=${this.#transport.toLowerCase()}`;
      (config['routes'] as object[]).unshift({
        from: 'public',
        match: { requestUri: name },
        to: name,
        via: 'internal',
      });
      (config['targets'] as object[]).push({ name, addresses: [address] });
    }
  };

  /** Spreads the calls over the pods, or sends them directly to their callees. Resolves when all have ended. */
  async offer(offered: number, to: readonly SocketAddress[] | 'direct'): Promise<SurgeResult> {
    const wayOf = (kind: Kind) => (to === 'direct' ? [at(this.#network, HOSTS[kind].callee, 5060)] : to);
    const pods = wayOf('short');
    const infos = this.#forEachInfo([
      pauseFor(INFO_EVERY_MS),
      request('INFO', TIMED),
      trying(),
      expectResponse(200, TIMED),
    ]);
    const talking = this.#call('talk', wayOf('talk'), {
      steps: callOf({}, infos),
      calls: TALKERS_PER_POD,
      rate: TALKERS_PER_POD,
    });
    await pause(LEAD_MS);
    const rate = Math.round(offered / pods.length);
    const steps = callOf(TIMED, [pauseFor(1_000)]);
    const short = await this.#call('short', pods, { steps, calls: rate * this.#seconds, rate });
    const talks = await talking;
    return {
      offered: rate * pods.length,
      inTime: short.responsesMs.filter((ms) => ms <= IN_TIME_MS).length / this.#seconds,
      invitesMs: short.responsesMs,
      failed: TALKERS_PER_POD * pods.length - talks.successful,
      infosMs: talks.responsesMs,
    };
  }

  readonly stop = (): void => {
    process.off('exit', this.stop);
    for (const sipp of this.#running) sipp.stop();
  };

  #forEachInfo(steps: Step[]): Step[] {
    return Array.from({ length: (1_000 * this.#seconds) / INFO_EVERY_MS }, () => steps).flat();
  }

  #answer(kind: Kind, talk: Step[]): void {
    const answer = [
      expectRequest('INVITE'),
      response(200, { ...SDP, repeatAfterMs: 500 }),
      expectRequest('ACK', { optional: true }),
    ];
    // The BYE may be repeated.
    const steps = [...answer, ...talk, ...IS_HUNG_UP_ON, pauseFor(4_000)];
    const local = at(this.#network, HOSTS[kind].callee, 5060);
    this.#running.push(
      new Sipp({
        side: 'callee',
        steps,
        local,
        transport: this.#transport,
        calls: UNLIMITED,
        timeoutS: 3_600,
      }),
    );
  }

  async #call(
    kind: Kind,
    pods: readonly SocketAddress[],
    how: Pick<SippOptions, 'calls' | 'rate' | 'steps'>,
  ): Promise<{ successful: number; responsesMs: number[] }> {
    const callers = pods.map(
      (remote, index) =>
        new Sipp({
          ...how,
          side: 'caller',
          local: at(this.#network, HOSTS[kind].caller + index, this.#nextPort++),
          remote,
          dialled: kind,
          transport: this.#transport,
          timeoutS: this.#seconds + LATE_S,
          isTimed: true,
        }),
    );
    this.#running.push(...callers);
    const results = await Promise.all(callers.map(({ result }) => result));
    return {
      successful: results.reduce((sum, { successful }) => sum + successful, 0),
      responsesMs: results.flatMap(({ responsesMs }) => responsesMs),
    };
  }
}

function callOf(timing: { isTimed?: boolean }, talk: Step[]): Step[] {
  return [
    request('INVITE', { ...SDP, ...timing }),
    trying(),
    expectResponse(200, timing),
    request('ACK'),
    ...talk,
    ...HANGS_UP,
  ];
}
