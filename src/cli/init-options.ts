import type { OptionSpec } from './command-spec.ts';

/** The options of `rehome init`. */
export const INIT_OPTIONS: Readonly<Record<string, OptionSpec>> = {
  machines: {
    value: 'IP,...',
    isRequired: true,
    repeats: true,
    help: 'the machines of the proxies, as a rule three',
  },
  trunk: { value: 'HOST[:PORT],...', isRequired: true, repeats: true, help: 'the carrier' },
  servers: { value: 'IP[:PORT],...', isRequired: true, repeats: true, help: 'the PBXs or media servers' },
  'trunk-sources': {
    value: 'NETWORK,...',
    repeats: true,
    help: 'from where the carrier calls; --trunk by default',
  },
  public: { value: 'IP,...', repeats: true, help: 'behind NAT, the public address of each machine' },
  name: { value: 'NAME', default: 'edge', help: 'name of the cluster (edge)' },
  dir: { value: 'FOLDER', default: '.', help: 'where the folder of each machine is written (here)' },
};
