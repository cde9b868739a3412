import type { OptionSpec } from '../command-spec.ts';

/** The options of `rehome init`. */
export const INIT_OPTIONS: Readonly<Record<string, OptionSpec>> = {
  machines: {
    value: 'HOST,...',
    isRequired: true,
    repeats: true,
    help: 'the machines of the proxies: three, or two with --witness',
  },
  witness: { value: 'HOST', help: 'a further machine that only votes' },
  trunk: { value: 'HOST[:PORT],...', isRequired: true, repeats: true, help: 'the carrier' },
  servers: { value: 'HOST[:PORT],...', isRequired: true, repeats: true, help: 'the PBXs or media servers' },
  country: {
    value: 'CODE',
    help: 'the country in which numbers are dialled, such as DE or US; rate decks and fraud lists need it',
  },
  'trunk-sources': {
    value: 'NETWORK,...',
    repeats: true,
    help: 'from where the carrier calls; --trunk by default',
  },
  'trunk-user': { value: 'NAME', help: 'the user name with which the proxies log in at the carrier' },
  'trunk-password-file': { value: 'FILE', help: 'a file with the password of that user' },
  'trunk-register': { help: 'also register as that user, to get the calls of the carrier' },
  relays: {
    value: 'HOST:PORT,...',
    repeats: true,
    help: 'the control ports of rtpengine, to relay all audio; its config is written too',
  },
  outside: {
    value: 'IP,...',
    repeats: true,
    help: "each machine's address for the trunk, if it is not that in --machines",
  },
  inside: { value: 'IP,...', repeats: true, help: 'the same for the servers' },
  public: {
    value: 'IP,...',
    repeats: true,
    help: 'behind NAT, the public address of each machine, and then of each relay on another machine',
  },
  floating: { value: 'IP', help: "a free IPv4 address in the machines' subnet, which keepalived moves" },
  interface: { value: 'NAME', default: 'eth0', help: 'the network interface for that address (eth0)' },
  balancer: {
    value: 'IP,IP',
    repeats: true,
    help: "a machine for HAProxy: its address for the trunk, and that in the machines' subnet; with --public, only the private address of your own balancer",
  },
  'balancer-tls': { value: 'HOST', help: 'also take TLS and WSS there, with a certificate for this name' },
  compose: { help: 'also write a file for Docker Compose' },
  image: { value: 'IMAGE', help: 'the image in that file; by default rehome, with this version as its tag' },
  name: { value: 'NAME', default: 'edge', help: 'name of the cluster (edge)' },
  dir: { value: 'FOLDER', default: '.', help: 'where the folder of each machine is written (here)' },
};
