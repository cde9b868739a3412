import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { SocketAddress } from '../phones/phone-address.ts';
import { until } from '../until.ts';

const PROGRAM = fileURLToPath(new URL('../../examples/voice-agent/agent.mjs', import.meta.url));
const STARTED_WITHIN_MS = 30_000;

/** How fast an agent talks. */
export interface AgentPace {
  stepSeconds: number;
  /** Interval of its RTP packets in ms; 20 by default. */
  packetMs?: number;
}

/** The SIP URIs that an agent calls at its start, and to which it hands its calls in the end. */
export interface AgentTasks {
  CALL?: string;
  DESK?: string;
}

/** A step of a conversation that an agent has begun. */
export interface AgentStep {
  key: string;
  name: string;
}

/** A process of examples/voice-agent. */
export class ExampleAgent {
  readonly at: SocketAddress;
  readonly steps: AgentStep[] = [];
  /** Resolves when the process has ended. */
  readonly ended: Promise<unknown>;
  readonly #child: ChildProcess;
  #isListening = false;

  private constructor(
    at: SocketAddress,
    folder: string,
    { packetMs = 20, stepSeconds }: AgentPace,
    tasks: AgentTasks = {},
  ) {
    this.at = at;
    const child = spawn(process.execPath, [PROGRAM, at.address, folder], {
      stdio: ['ignore', 'pipe', 'inherit'],
      env: { PACKET_MS: String(packetMs), STEP_SECONDS: String(stepSeconds), ...tasks },
    });
    this.#child = child;
    createInterface(child.stdout).on('line', (line) => {
      const [key = '', name = ''] = line.split(' ');
      if (this.#isListening) this.steps.push({ key, name });
      this.#isListening = true;
    });
    const killAtExit = (): void => {
      child.kill('SIGKILL');
    };
    process.once('exit', killAtExit);
    this.ended = once(child, 'close').finally(() => process.off('exit', killAtExit));
  }

  /** `folder` has the conversations of all agents. */
  static async start(
    at: SocketAddress,
    folder: string,
    pace: AgentPace,
    tasks: AgentTasks = {},
  ): Promise<ExampleAgent> {
    const agent = new ExampleAgent(at, folder, pace, tasks);
    await until(() => agent.#isListening, STARTED_WITHIN_MS, `the agent at ${at.address}`);
    return agent;
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** The number of conversations that it has taken part in. */
  get conversations(): number {
    return new Set(this.steps.map(({ key }) => key)).size;
  }

  /** Sends a signal, and waits for the end of the process. */
  async stop(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    this.#child.kill(signal);
    await this.ended;
  }
}
