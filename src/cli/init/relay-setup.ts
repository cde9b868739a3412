import { isIP } from 'node:net';
import { splitHostPort } from '../../common/host-port.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import type { Machine } from './machine.ts';

/** A media relay of `--relays`. */
export interface Relay {
  /** Its control port, as the user has written it. */
  readonly control: string;
  /** The machine of a pod on which it runs, or else a name for its own machine. */
  readonly folder: string;
  readonly host: string;
  readonly port: number;
  /** Its addresses for the servers and for the trunk, as rtpengine takes them; undefined if they are not known. */
  readonly interfaces: { readonly private: string; readonly public: string } | undefined;
}

/** Whether the trunk reaches the machines at other addresses than the servers do. */
export function hasTwoSides(machines: readonly Machine[]): boolean {
  return machines.some(({ advertised, inside, outside }) => (advertised ?? inside ?? outside) !== undefined);
}

/** Reads the entries of `--relays`. `further` has the public addresses of the relays that run on no pod's machine. Throws UsageError. */
export function relaysIn(
  entries: readonly string[],
  {
    cluster,
    further,
    machines,
  }: { cluster: string; further: readonly string[]; machines: readonly Machine[] },
): Relay[] {
  const controls = [...new Set(entries)].map(controlIn);
  const apart = controls.filter(({ host }) => !machines.some((machine) => machine.host === host));
  if (new Set(controls.map(({ host }) => host)).size < controls.length)
    return controls.map((each) => ({ ...each, folder: '', interfaces: undefined }));
  if (![0, apart.length].includes(further.length))
    throw new UsageError(
      '--public must have one IP address for each machine in --machines, and then one for each relay on another machine',
    );
  return controls.map((control) => {
    const index = apart.indexOf(control);
    const machine = machines.find(({ host }) => host === control.host) ?? {
      pod: `${cluster}-relay-${index}`,
      host: control.host,
      advertised: further[index],
    };
    return { ...control, folder: machine.pod, interfaces: interfacesOf(machine, hasTwoSides(machines)) };
  });
}

function controlIn(control: string): Pick<Relay, 'control' | 'host' | 'port'> {
  const { host = '', port } = splitHostPort(control) ?? {};
  if (port !== undefined) return { control, host, port };
  throw new UsageError(
    `"${control}" has no port: --relays takes the address of listen-ng, such as 10.0.0.31:2223`,
  );
}

function interfacesOf(machine: Omit<Machine, 'isWitness'>, needsTwo: boolean): Relay['interfaces'] {
  const { advertised, host, inside = host, outside = host } = machine;
  if (isIP(host) === 0 || (needsTwo && !hasTwoSides([{ ...machine, isWitness: false }]))) return undefined;
  return { private: inside, public: advertised === undefined ? outside : `${outside}!${advertised}` };
}
