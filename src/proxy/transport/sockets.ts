import type { Socket } from 'node:net';
import type { LimitReports } from '../base/limit-reports.ts';
import type { Flow, Send } from './flow.ts';

/** Receives a message as it came, and the flow over which it came. */
export type Receive = (text: string, flow: Flow) => void;

/** What other folders may ask about the sockets of the pod. */
export interface SipConnections {
  /** The live connection for a flow. */
  connectionTo(flow: Flow): object | undefined;
  /** Whether there is a live connection for a flow. */
  hasConnection(flow: Flow): boolean;
  /** Opens a connection for a flow, and tells `settled` later whether that has worked. */
  open(flow: Flow, settled: (isOpen: boolean) => void): void;
  /** Whether the far end of a flow has a live connection that it opened itself. */
  isConnected(flow: Flow): boolean;
  /**
   * Whether the client of a flow's connection has shown a verified certificate for a host. Sockets without TLS leave it
   * out.
   */
  isCertifiedFor?(flow: Flow, host: string): boolean;
  /** Whether an IP address is in the network of an interface of this machine. Simulated sockets leave it out. */
  isOnLink?(address: string): boolean;
  /** Whether this machine has a floating address now; undefined for any other address. Simulated sockets leave it out. */
  holdsFloating?(address: string): boolean | undefined;
  /** Passes on the messages that wait for their batch, and returns how many messages the sockets have read so far. */
  finishReading(): number;
  /** Why a request along a flow to a target has got no answer, if TLS is the cause. */
  tlsFailureOf(flow: Flow): string | undefined;
}

/** The SIP sockets of a pod: `Transports`, or those of a simulation. */
export interface Sockets extends SipConnections {
  /** Binds every listener and passes on what arrives. Rejects, with nothing left open, if one cannot be bound. */
  start(receive: Receive): Promise<void>;
  /** Sends from a flow's listener; over TCP on the open connection, or on a new one. It never calls `failed` before it returns. */
  readonly send: Send;
  /** Runs a function when all that was sent so far has left the process. Sockets that send at once leave it out. */
  afterSending?(run: () => void): void;
  /** Closes all sockets; sending fails from then on. */
  close(): Promise<void>;
}

/** Where the sockets report what they drop, refuse or give up. */
export type TransportEvents = Pick<LimitReports, 'add' | 'broken' | 'drop' | 'refuse' | 'unconnected'>;

/** Reports that one step of a handshake closes a socket, and why; `error` says more, if there is one. */
export type RefuseSocket = (reason: string, socket: Socket, error?: Error) => void;
