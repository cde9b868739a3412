import type { OptionSpec } from '../command-spec.ts';

/** The options that only `rehome trace` has. */
export const TRACE_OPTIONS: Readonly<Record<string, OptionSpec>> = {
  since: { value: 'TIME', help: 'only calls that began, moved or ended since then, such as 10m or 14:03' },
  until: { value: 'TIME', help: 'only calls that began by then, such as 14:05 for up to 14:05:59' },
  status: { value: 'STATUS', help: 'only calls with this final response on a leg, such as 403 or 4xx' },
  method: {
    value: 'METHOD',
    help: 'only requests of this method, such as REGISTER; all but OPTIONS by default',
  },
  limit: { value: 'N', help: 'maximum number of ladders, the newest ones (10)' },
  full: { help: 'show the text of each message' },
  follow: { short: 'f', help: 'wait for matching calls, and show each when it has changed, until Ctrl-C' },
  'show-secrets': {
    help: 'do not mask passwords, keys, PINs, keyed digits and, with http.adminToken, tokens',
  },
  output: {
    short: 'o',
    value: 'FORMAT',
    choices: ['json', 'pcap', 'html'],
    help: 'json: the ladders as data; pcap: their messages, for Wireshark; html: one file for a ticket',
  },
};
