import type { Network } from '../network.ts';

/** What waits for a process. */
interface Task {
  readonly run: () => void;
  /** Its CPU time, as a share of that of a SIP message. */
  readonly weight: number;
  readonly isMessage?: true;
}

/** libuv reads this many datagrams from each socket in one turn, and up to 2 MiB from each stream of the mesh. */
const READS_PER_TURN = 32;
/** Timers and messages of the mesh take less time than SIP messages. */
export const LIGHT = 0.1;
/** The CPU time of each step, as a share of that of a SIP message that is read, handled and passed on. */
export const COSTS = { read: 0.2, locate: 0.1, request: 0.5, response: 0.6, send: 0.2 } as const;

/**
 * The event loop of one simulated process. Each turn runs the timers that are due, some input of each socket, and then what was put off. The
 * process may be slow, or stop between any two tasks, or between a task and the sending of what it wrote. The clock of a
 * slow process advances within a task, by what is charged to the task.
 */
export class EventLoop {
  /** CPU time of a SIP message; 0 for a process that has all the time it needs. */
  messageMs = 0;
  /** Other work fills the time between its tasks, so the process never waits for input. */
  isBusy = false;
  /** A SIP socket drops datagrams beyond this number. */
  capacity = Infinity;
  /** Is called once after the next SIP message has been handled, before anything is sent for it. */
  onMessage: (() => void) | undefined;
  /** The process has ended with its host, so no kernel answers for it. */
  isHostDown = false;
  readonly #network: Network;
  readonly #random: () => number;
  readonly #timers: Task[] = [];
  readonly #sockets = new Map<string, Task[]>();
  readonly #immediates: Task[] = [];
  /** How many tasks wait for the next turn. */
  #queued = 0;
  #turn: Task[] = [];
  #output: (() => void)[] = [];
  #state: 'idle' | 'running' | 'waiting' | 'ended' = 'idle';
  #stoppedUntilMs = 0;
  /** When the work that has been charged so far is done. */
  #busyUntilMs = 0;
  #idleSinceMs = 0;
  #idleMs = 0;

  constructor(network: Network, random: () => number) {
    this.#random = random;
    this.#network = network;
  }

  /** Whether the process is stopped, or has work that it has no time for. */
  get isBehind(): boolean {
    return this.#state === 'waiting';
  }

  get hasEnded(): boolean {
    return this.#state === 'ended';
  }

  /** The clock of the process. */
  get nowMs(): number {
    return Math.max(this.#network.nowMs, this.#busyUntilMs);
  }

  /** How long the process has waited for input so far. */
  get idleMs(): number {
    return this.#idleMs;
  }

  /** Lets the current task take longer, by a share of `messageMs`. */
  charge(share: number): void {
    this.#busyUntilMs = this.nowMs + share * this.messageMs;
  }

  timer(run: () => void): void {
    this.#add(this.#timers, { run, weight: LIGHT });
  }

  /** Input at a socket of the mesh. */
  input(socket: string, run: () => void): void {
    this.#add(this.#queueOf(socket), { run, weight: LIGHT });
  }

  /** A message at a SIP socket; false if the process has ended, or a datagram finds no room. */
  message(socket: string, run: () => void, isDatagram = true): boolean {
    const queue = this.#queueOf(socket);
    if (this.hasEnded || (isDatagram && queue.length >= this.capacity)) return false;
    this.#add(queue, { run, weight: COSTS.read, isMessage: true });
    return true;
  }

  immediate(run: () => void): void {
    this.#add(this.#immediates, { run, weight: LIGHT });
  }

  /** Sends something when the current task has ended. */
  output(send: () => void): void {
    if (this.#state === 'idle') send();
    else this.#output.push(send);
  }

  /** Runs a task right after the output of the current one. */
  afterOutput(run: () => void): void {
    this.#turn.unshift({ run, weight: LIGHT });
    if (this.#state === 'idle') this.#run();
  }

  /** SIGSTOP, and SIGCONT after a while. */
  stop(forMs: number): void {
    this.#stoppedUntilMs = Math.max(this.#stoppedUntilMs, this.#network.nowMs + forMs);
    if (this.#state === 'idle') this.#wait(0);
  }

  /** The process has ended, with all that it has not read or sent. */
  end(withHost = false): void {
    this.isHostDown = withHost;
    this.#state = 'ended';
  }

  #queueOf(socket: string): Task[] {
    let queue = this.#sockets.get(socket);
    if (!queue) this.#sockets.set(socket, (queue = []));
    return queue;
  }

  #add(queue: Task[], task: Task): void {
    if (this.#state === 'idle') {
      this.#run(task);
      return;
    }
    queue.push(task);
    this.#queued++;
  }

  #run(first = this.#next()): void {
    this.#enter('running');
    for (let task = first; task; task = this.#next()) {
      this.#perform(task);
      this.charge(task.weight);
      if (task.isMessage) this.#notify();
      if (this.hasEnded) return;
      if (this.messageMs === 0 && !this.isStopped) this.#flush();
      if (this.hasEnded) return;
      if (this.messageMs > 0 || this.isStopped) {
        this.#wait(this.nowMs - this.#network.nowMs);
        return;
      }
    }
    this.#state = 'idle';
    this.#idleSinceMs = this.#network.nowMs;
  }

  #enter(state: 'running' | 'waiting'): void {
    if (this.#state === 'idle' && !this.isBusy) this.#idleMs += this.#network.nowMs - this.#idleSinceMs;
    this.#state = state;
  }

  get isStopped(): boolean {
    return this.#network.nowMs < this.#stoppedUntilMs;
  }

  /** Node would run what a task gives to `process.nextTick` only after the whole simulation. */
  #perform({ run }: Task): void {
    const { nextTick } = process;
    process.nextTick = this.#nextTick;
    try {
      run();
    } finally {
      process.nextTick = nextTick;
    }
  }

  readonly #nextTick = (run: (...args: unknown[]) => void, ...args: unknown[]): void => {
    this.immediate(() => run(...args));
  };

  #notify(): void {
    const { onMessage } = this;
    this.onMessage = undefined;
    onMessage?.();
  }

  #wait(forMs: number): void {
    this.#enter('waiting');
    this.#network.after(Math.max(forMs, this.#stoppedUntilMs - this.#network.nowMs), () => {
      if (this.hasEnded) return;
      if (this.#network.nowMs + 0.001 < this.#stoppedUntilMs) {
        this.#wait(0);
        return;
      }
      this.#stoppedUntilMs = 0;
      this.#flush();
      if (this.hasEnded) return;
      if (this.isStopped) this.#wait(0);
      else this.#run();
    });
  }

  #flush(): void {
    if (this.#output.length === 0) return;
    const output = this.#output;
    this.#output = [];
    for (const send of output) if (!this.hasEnded) send();
  }

  #next(): Task | undefined {
    if (this.#turn.length > 0) return this.#turn.shift();
    if (this.#queued === 0) return undefined;
    // After a pause, the sockets may come before the overdue timers, or after them.
    const isTimersFirst = this.#timers.length > 0 && this.#random() < 0.5;
    this.#turn = isTimersFirst ? this.#timers.splice(0) : [];
    for (const [socket, queue] of this.#sockets)
      if (queue.length > 0)
        this.#turn.push(...queue.splice(0, socket === 'streams' ? Infinity : READS_PER_TURN));
    this.#turn.push(...this.#immediates.splice(0), ...this.#timers.splice(0));
    this.#queued -= this.#turn.length;
    return this.#turn.shift();
  }
}
