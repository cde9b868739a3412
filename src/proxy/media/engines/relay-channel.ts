import type { PeerAddress } from '../../../dialog/record/record.ts';

/** How the commands of a kind of relay are written, and its replies read. Both follow a cookie and a space. */
export interface RelayProtocol<Command, Reply> {
  write(command: Command): string;
  /** Parses a reply; undefined if the text is none. */
  read(text: string): Reply | undefined;
  /** A ping to send ahead of a command that may crash the relay. */
  pingAhead?(command: Command): Command | undefined;
}

/**
 * Gets the reply, or undefined if there is none within a second. `wasWorking` then says that the relay has answered the ping ahead of the
 * command, so that this command may be the cause.
 */
export type RelaySettled<Reply> = (reply: Reply | undefined, wasWorking?: boolean) => void;

/** Carries commands to media relays: `RelayClient`, or that of a simulation. */
export interface RelayChannel {
  /** Calls `settled` once. */
  ask<Command, Reply>(
    relay: PeerAddress,
    protocol: RelayProtocol<Command, Reply>,
    command: Command,
    settled: RelaySettled<Reply>,
  ): void;
  close(): Promise<void>;
}
