import type { FixedLimit } from './fixed-limits.ts';

const REFUSED = 'The file is refused.';

/** The fixed limits of config files, and of the manifests that commands read. */
export const FILE_LIMITS: readonly FixedLimit[] = [
  {
    what: 'a file, as a fraction of the memory of the process: one part in',
    constant: ['runtime/load-config.ts', 'MEMORY_PER_FILE_BYTE'],
    beyond: 'The file is refused. With 512 MiB, the limit is 8 MiB.',
  },
  {
    what: 'memory that is counted for each character of a file',
    constant: ['runtime/yaml-bounds.ts', 'CHARACTER_BYTES'],
    unit: 'bytes',
    beyond:
      'A file that needs more than the memory of the process is refused. 512 MiB hold about 14,000 short routes. `--check` counts with the memory of its own machine.',
  },
  {
    what: 'further memory that is counted for each line break, and for each punctuation mark of YAML',
    constant: ['runtime/yaml-bounds.ts', 'MARK_BYTES'],
    unit: 'bytes',
    beyond: REFUSED,
  },
  {
    what: 'lists, maps and merge keys within each other, also through aliases',
    constant: ['runtime/yaml-bounds.ts', 'MAX_DEPTH'],
    beyond: REFUSED,
  },
  {
    what: 'values that all aliases and merge keys expand to',
    constant: ['runtime/yaml-bounds.ts', 'MAX_ALIASED_VALUES'],
    beyond: REFUSED,
  },
  { what: 'characters of a key', constant: ['runtime/yaml-bounds.ts', 'MAX_KEY_LENGTH'], beyond: REFUSED },
  {
    what: 'syntax errors of a file',
    constant: ['runtime/yaml-documents.ts', 'MAX_ERRORS'],
    beyond: 'Further ones are not reported.',
  },
  {
    what: 'problems of a document',
    constant: ['schema/base/document-position.ts', 'MAX_PROBLEMS'],
    beyond: 'Further ones are not reported.',
  },
  {
    what: 'a config file that a running pod [reloads](../operate/changes.md#changing-the-config)',
    constant: ['cli/config-file/reread-config.ts', 'MAX_RELOAD_BYTES'],
    unit: 'bytes',
    beyond: 'The file is refused until the next start.',
  },
  {
    what: 'addresses of all targets in that file',
    constant: ['cli/config-file/config-file.worker.ts', 'MAX_ADDRESSES'],
    beyond: 'The file is refused until the next start.',
  },
  {
    what: 'percent of the memory for the routes and targets of a config file: about 1.4 kB for a route or an address, and 2.8 kB for a pattern. With number tables, routes count twice.',
    constant: ['cli/config-file/proxy-config-file.ts', 'MAX_ROUTING_PERCENT'],
    beyond:
      'The file is refused. At a reload, they get at most 20 %, and must fit beside the calls and the routes in force.',
  },
  {
    what: 'percent of its memory that a pod may reach during a reload',
    constant: ['runtime/resident-memory.ts', 'PEAK_PERCENT'],
    beyond: 'The file is refused. Send SIGHUP when the pod has fewer calls, or restart it.',
  },
  {
    what: 'milliseconds to parse a config file for a reload',
    constant: ['cli/config-file/reread-config.ts', 'MAX_RELOAD_MS'],
    beyond: REFUSED,
  },
];
