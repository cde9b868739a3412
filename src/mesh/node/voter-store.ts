/** Durable storage of a voter's state: a file for pods, API objects for the operator. */
export interface VoterStore {
  /** Returns the last bytes written, undefined if there are none. Rejects if they cannot be read. */
  read(): Promise<Uint8Array | undefined>;
  /** Replaces the bytes; resolves once they are durable. Calls do not overlap. */
  write(bytes: Uint8Array): Promise<void>;
}
