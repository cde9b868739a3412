import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { at } from '../../workbench/free-network.ts';
import { hostPort, type SocketAddress } from '../../workbench/phones/phone-address.ts';
import type { HolderOrder, HolderReport } from './holders.ts';
import { placeAll } from './place-all.ts';

const HOLDERS = fileURLToPath(new URL('holders.ts', import.meta.url));

/** Phones in a process of their own, so that their CPU time is not measured. */
export class HolderProcess {
  readonly callee: string;
  readonly #child: ChildProcess;

  private constructor(child: ChildProcess, callee: string) {
    this.#child = child;
    this.callee = callee;
  }

  /** Opens the phones: callers at `.1` and callees at `.2` of the network. `talks`: their calls can send requests. */
  static async start(network: number, talks = false): Promise<HolderProcess> {
    const child = fork(HOLDERS, {
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      execArgv: ['--no-warnings', '--max-semi-space-size=16'],
    });
    const callee = at(network, 2, 5060);
    const holders = new HolderProcess(child, hostPort(callee));
    await holders.ask({ do: 'open', caller: at(network, 1, 0), callee, talks });
    return holders;
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** Sets up exactly so many calls through a pod, or rejects. */
  hold(calls: number, perSecond: number, pod: SocketAddress): Promise<void> {
    return placeAll(
      calls,
      async (count) => (await this.ask({ do: 'hold', calls: count, perSecond, pod })).calls,
      (text) => process.stderr.write(`  ${text}\n`),
    );
  }

  /** Sends a command and waits for its result. */
  async ask(order: HolderOrder): Promise<HolderReport> {
    const answer = once(this.#child, 'message');
    this.#child.send(order);
    const [report] = (await answer) as [HolderReport];
    return report;
  }

  stop(): void {
    if (this.#child.connected) this.#child.disconnect();
  }
}
