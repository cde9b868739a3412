/** A machine of the cluster. */
export interface Machine {
  readonly pod: string;
  /** An IP address or a host name. */
  readonly host: string;
  /** Its addresses for the trunk and for the servers, if they are not that of `host`. */
  readonly outside?: string | undefined;
  readonly inside?: string | undefined;
  /** Its public address behind NAT. */
  readonly advertised?: string | undefined;
  readonly isWitness: boolean;
}
