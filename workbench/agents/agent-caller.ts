import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import type { PhoneCall } from '../phones/phone-call.ts';
import { destinationIn } from '../phones/voice.ts';
import { wallClockMs } from '../wall-clock.ts';

const SSRC_OFFSET = 8;
const HEADER_BYTES = 12;

/** A caller that only listens, and tells the agents apart by the SSRC of their packets. */
export class AgentCaller {
  readonly call: PhoneCall;
  readonly #socket: Socket;
  /** When the first packet of each SSRC came, by the wall clock. */
  readonly #firstPacketsMs = new Map<number, number>();

  private constructor(call: PhoneCall, socket: Socket) {
    this.call = call;
    this.#socket = socket;
    socket.on('message', (packet) => {
      if (packet.length < HEADER_BYTES) return;
      const ssrc = packet.readUInt32BE(SSRC_OFFSET);
      if (!this.#firstPacketsMs.has(ssrc)) this.#firstPacketsMs.set(ssrc, wallClockMs());
    });
  }

  static async listen(call: PhoneCall): Promise<AgentCaller> {
    const socket = createSocket('udp4');
    socket.bind(destinationIn(call.sdp.current()).port, call.line.local.address);
    await once(socket, 'listening');
    return new AgentCaller(call, socket);
  }

  /** The number of agents that it has got audio from. */
  get agentsHeard(): number {
    return this.#firstPacketsMs.size;
  }

  /** When the first packet of the latest agent came, by the wall clock. */
  get heardSinceMs(): number {
    return Math.max(...this.#firstPacketsMs.values());
  }

  /** Puts the call on hold and hangs up; resolves to what has failed. */
  async finish(): Promise<string[]> {
    const { call } = this;
    if (call.state !== 'answered') return ['it has ended early', ...call.ledger.errors];
    const outcomes = { hold: await call.hold(), BYE: await call.bye() };
    const failed = Object.entries(outcomes).filter(([, { status }]) => status !== 200);
    return [
      ...failed.map(([step, { status }]) => `its ${step} got ${String(status)}`),
      ...call.ledger.errors,
    ];
  }

  close(): void {
    this.#socket.close();
  }
}
