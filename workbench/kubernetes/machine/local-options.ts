import type { CommandLine } from '../../../src/cli/command-line.ts';
import { MAX_PORT } from '../../../src/common/host-port.ts';
import { UsageError } from '../../../src/runtime/usage-error.ts';
import { LAST_NETWORK } from '../../free-network.ts';

/** How `rehome local` runs. */
export interface LocalOptions {
  files: readonly string[];
  nodes: number;
  zones: string[];
  /** Undefined for the first free one. */
  network: number | undefined;
  port: number;
  withOperator: boolean;
  keep: boolean;
}

const MAX_NODES = 50;

/** Reads the options of `rehome local`. Throws UsageError. */
export function localOptions(line: CommandLine): LocalOptions {
  const number = (option: string, least: number, most: number): number =>
    numberOf(option, line.text(option), { least, most });
  return {
    files: line.texts('filename'),
    nodes: number('nodes', 1, MAX_NODES),
    zones: line
      .text('zones')
      .split(',')
      .filter((zone) => zone !== ''),
    network: line.has('network') ? number('network', 0, LAST_NETWORK) : undefined,
    port: number('port', 0, MAX_PORT),
    withOperator: !line.has('no-operator'),
    keep: line.has('keep'),
  };
}

function numberOf(option: string, given: string, { least, most }: { least: number; most: number }): number {
  const value = /^\d{1,5}$/.test(given) ? Number(given) : NaN;
  if (value >= least && value <= most) return value;
  throw new UsageError(`--${option} must be a number from ${least} to ${most}, not ${given}`);
}
