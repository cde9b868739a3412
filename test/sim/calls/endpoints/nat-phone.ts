import type { CallWorld } from '../call-world.ts';
import { addressOf, PHONES, podAt, SERVICE } from '../sip-network.ts';
import type { PhoneSurroundings } from './phone-transactions.ts';
import { writeMessage, writeResponse, type SipText } from './sip-text.ts';

/** The NAT forgets a pod to which the phone has sent nothing for this long, in ms. */
const NAT_TIMEOUT_MS = 30_000;

/** An idle phone over UDP behind a port-restricted NAT. It answers each request with 200, and obeys `maddr`. */
export class NatPhone {
  readonly user: string;
  isOn = true;
  /** Its responses go to the Service, whichever pod has asked. */
  respondsToService = false;
  ignoresMaddr = false;
  /** So many requests with `maddr` arrive before one is lost; negative for no loss. */
  openersUntilLoss = -1;
  /** The requests that have passed its NAT. */
  readonly requests: SipText[] = [];
  readonly #run: CallWorld;
  readonly #around: PhoneSurroundings;
  /** When it has last sent to each pod. */
  readonly #sentMs = new Map<string, number>();
  #cseq = 0;

  constructor(run: CallWorld, index: number) {
    const address = `192.0.2.77:${40_000 + index}`;
    this.user = `phone${index}`;
    this.#run = run;
    this.#around = run.sip.surroundings(address);
    run.sip.connect(address, this);
  }

  admits(pod: string): boolean {
    return this.#run.world.nowMs - (this.#sentMs.get(pod) ?? -Infinity) < NAT_TIMEOUT_MS;
  }

  register(pod: string, seconds = 3_600): void {
    const [party, cseq] = [`<sip:${this.user}@callee.test>`, ++this.#cseq];
    const request = writeMessage('REGISTER sip:callee.test SIP/2.0', [
      ['Via', `SIP/2.0/UDP 192.168.1.5:5060;branch=z9hG4bK${this.user}.${cseq};rport`],
      ['Max-Forwards', '70'],
      ['From', `${party};tag=1`],
      ['To', party],
      ['Call-ID', this.user],
      ['CSeq', `${cseq} REGISTER`],
      ['Contact', `<sip:${this.user}@192.168.1.5:5060>;expires=${seconds}`],
    ]);
    this.#send(request, addressOf(pod, PHONES));
  }

  receive(message: SipText, from: string): void {
    if (!this.isOn || !message.isRequest || !this.admits(podAt(from))) return;
    this.requests.push(message);
    const maddr = /;maddr=([^;]+)/.exec(message.get('Via'))?.[1];
    if (maddr && this.openersUntilLoss-- === 0) return;
    this.#send(
      writeResponse(message, 200, { toTag: 'p' }),
      maddr && !this.ignoresMaddr ? `${maddr}:5060` : from,
    );
  }

  #send(message: SipText, to: string): void {
    this.#sentMs.set(podAt(to), this.#run.world.nowMs);
    this.#around.send(message, this.respondsToService ? SERVICE : to);
  }
}
