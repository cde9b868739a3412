import { placeOf, StaticCluster } from '../../workbench/static/static-cluster.ts';
import { at } from '../../workbench/free-network.ts';
import { hostPort, type SocketAddress } from '../../workbench/phones/phone-address.ts';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { testNetwork } from './network.ts';
import { LeakCheck } from './leak-check.ts';
import { Sipp, type SippOptions, type SippResult } from './sipp.ts';
import type { Step } from './sipp-steps.ts';

const SIP_PORT = 5060;

/** Options of a pair of scenarios. */
export interface PairOptions {
  caller: readonly Step[] | 'uac';
  callee: readonly Step[] | 'uas';
  calls?: number;
  rate?: number;
  lengthMs?: number;
  timeoutS?: number;
  callerTransport?: 'UDP' | 'TCP';
  calleeTransport?: 'UDP' | 'TCP';
}

/**
 * One pod between a sipp caller and a sipp callee. It has the timers of RFC 3261: sipp aborts a call whose INVITE is repeated after its 180 and
 * 200, and with a short T1 any brief pause of a process causes such a repeat.
 */
export class OnePod {
  readonly pod: StaticPod;
  readonly #cluster: StaticCluster;
  readonly #leaks: LeakCheck;
  readonly caller: SocketAddress;
  readonly callee: SocketAddress;

  private constructor(cluster: StaticCluster, leaks: LeakCheck, network: number) {
    const [pod] = cluster.pods;
    if (pod === undefined) throw new Error('no pod');
    this.pod = pod;
    this.#cluster = cluster;
    this.#leaks = leaks;
    this.caller = at(network, 1, SIP_PORT);
    this.callee = at(network, 2, SIP_PORT);
  }

  /** Starts the pod; caller and callee get addresses in its network. */
  static async start(): Promise<OnePod> {
    const network = await testNetwork();
    const cluster = await StaticCluster.start({
      callees: [hostPort(at(network, 2, SIP_PORT))],
      // Linux shares the CPU among sessions. In that of all other tests, the pod may get so little that it has to refuse calls.
      places: [{ ...placeOf(network, 0), launcher: ['setsid'] }],
      network,
    });
    return new OnePod(cluster, await LeakCheck.begin(cluster.pods), network);
  }

  /** Runs a pair of scenarios until both have ended. */
  async run(pair: PairOptions): Promise<{ caller: SippResult; callee: SippResult }> {
    const calls = pair.calls ?? 5;
    const common = { calls, ...pacing(pair) };
    const callee = new Sipp({
      ...common,
      side: 'callee',
      steps: pair.callee,
      local: this.callee,
      ...(pair.calleeTransport === undefined ? {} : { transport: pair.calleeTransport }),
    });
    await callee.listening();
    const caller = new Sipp({
      ...common,
      side: 'caller',
      steps: pair.caller,
      local: this.caller,
      remote: this.pod.place.public,
      ...(pair.callerTransport === undefined ? {} : { transport: pair.callerTransport }),
    });
    const [called, answered] = await Promise.all([caller.result, callee.result]);
    return { caller: called, callee: answered };
  }

  /** Runs one sipp process as the caller. */
  async call(steps: readonly Step[], options: Partial<SippOptions> = {}): Promise<SippResult> {
    const remote = this.pod.place.public;
    const caller = { side: 'caller', steps, local: this.caller, remote, calls: 1, ...options } as const;
    return new Sipp(caller).result;
  }

  /** Waits until the pod has forgotten everything; throws with a list of what is left if it does not. */
  async forgotten(): Promise<void> {
    await this.#leaks.passed([this.pod]);
  }

  async stop(): Promise<void> {
    await this.#cluster.stop();
  }
}

function pacing({ rate, lengthMs, timeoutS }: PairOptions): Partial<SippOptions> {
  return {
    ...(rate === undefined ? {} : { rate }),
    ...(lengthMs === undefined ? {} : { lengthMs }),
    ...(timeoutS === undefined ? {} : { timeoutS }),
  };
}
