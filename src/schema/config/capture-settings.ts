import { parsePeer, PEER, type AddressAndPort } from '../base/address.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import { memorySize } from '../base/memory-size.ts';
import { list, MAX_ENTRIES, object, type Draft, type Schema, type ValueOf } from '../base/schema.ts';
import { choice, flag, host, line, matching, text } from '../base/schema-value.ts';

const HEP_PORT = 9060;
const MAX_CA_LENGTH = 32_768;

/**
 * The address of the HEP collector. It stays text, because the operator sends it to pods, which read it with this
 * schema again.
 */
const collectorAddress: Schema<string> = text({
  expected: 'host or host:port such as homer.monitoring:9060',
  parse: (given) => parsePeer(given, HEP_PORT) && given,
  json: { pattern: `^${PEER}$`, maxLength: 260 },
});

const hep = object({
  address: {
    schema: collectorAddress,
    doc: `Address or DNS name of the collector, with its port unless that is ${String(HEP_PORT)}.`,
  },
  transport: {
    schema: choice('UDP', 'TCP', 'TLS'),
    doc: 'Transport to the collector. Default: UDP.',
    optional: true,
  },
  serverName: {
    schema: host,
    doc: 'With TLS, the domain that the certificate of the collector must have. Default: the host in `address`.',
    optional: true,
  },
  ca: {
    schema: matching('certificates in PEM', '-----BEGIN CERTIFICATE-----', MAX_CA_LENGTH),
    doc: 'With TLS, the CA certificates that verify the collector, as PEM text. Default: the public CAs that Node.js trusts.',
    optional: true,
  },
  password: {
    schema: line,
    doc: 'Authentication key for collectors that ask for one. It is no secret: each packet contains it, and collectors may store it.',
    optional: true,
  },
  excludeMethods: {
    schema: list(matching('a method such as OPTIONS', '^[A-Za-z]+$', 32), { maxItems: MAX_ENTRIES }),
    doc: 'Methods whose requests and responses are not sent. Default: OPTIONS.',
    optional: true,
  },
});

/** What pods keep and export of their messages. */
export const capture = {
  schema: object({
    recent: {
      schema: memorySize,
      doc: 'Memory in which each pod keeps its recent messages and decisions for `rehome trace`, such as `64Mi`; 0 keeps none. A pod takes at most an eighth of its memory limit. Default: 16Mi, or 1/32 of the memory limit if that is less.',
      optional: true,
    },
    maskInput: {
      schema: flag,
      doc: 'Masks keyed digits and `X-Rehome-State` before a message is kept, so that not even `rehome trace --show-secrets` reveals them. Default: false.',
      optional: true,
    },
    hep: {
      schema: hep,
      doc: 'Sends SIP messages, decisions and CDRs to a collector such as Homer, as HEP version 3. Secrets are masked.',
      optional: true,
    },
  }),
  doc: 'Traces of calls. Running pods follow a change.',
  optional: true,
} as const;

/** The collector, and what it gets. */
export type HepSettings = ValueOf<typeof hep>;

/** The host and port of the collector. */
export function collectorOf({ address }: HepSettings): AddressAndPort {
  return parsePeer(address, HEP_PORT) ?? { address, port: HEP_PORT };
}

/** Reports settings for TLS at a collector that gets plain text. */
export function checkCollector(given: Draft<HepSettings> | undefined, at: DocumentPosition): void {
  if (given === undefined || given.transport === 'TLS' || at.key('transport').hasProblem()) return;
  for (const key of ['ca', 'serverName'] as const)
    if (given[key] !== undefined)
      at.key(key).conflict(
        'has no effect, because the collector is reached in plain text: set transport: TLS, or remove it',
      );
}
