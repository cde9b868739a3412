import { parseJson } from '../base/parse-json.ts';
import type { Parsed } from '../base/problem.ts';
import { list, object } from '../base/schema.ts';
import type { ValueOf } from '../base/schema.ts';
import { anyLine, choice, integer, line } from '../base/schema-value.ts';
import { siteName } from '../config/site-settings.ts';

/** The page of a pod that takes an order. */
export const ORDERS_PAGE = '/orders';

/** The page of a pod that lists calls for a hang-up, and the one that takes their keys. */
export const CANDIDATES_PAGE = '/debug/hangup';
export const HANG_UP_PAGE = '/hangup';

/** The page that makes a pod without an operator drain and start again. */
export const RESTART_PAGE = '/restart';

/** The page that makes such a pod only check its files, with the program that a restart would run. */
export const RESTART_CHECK_PAGE = '/restart/check';

/** How long a pod may take to check its files before it answers a request for a restart. */
export const RESTART_CHECK_MS = 180_000;
/** The most calls in one request to hang up. */
export const MAX_HANG_UPS = 1_000;

const name = {
  schema: anyLine,
  doc: 'The pod of an `admit` or `force`, the pod of a `cordon` or the host:port of its server, the site of a `cordonSite`, or the shard of a `move`; empty for `moveCalls`.',
  default: '',
} as const;

const valueDoc =
  'The reason of a `cordon` or `force`, the pod of a `move`, or the JSON of `cordonSite` or `moveCalls`; absent to withdraw it.';

const orderRequest = object({
  kind: {
    schema: choice('admit', 'cordon', 'cordonSite', 'force', 'move', 'moveCalls'),
    doc: 'What is asked for.',
  },
  name,
  value: { schema: line, doc: valueDoc, optional: true },
});

const order = object({
  kind: { schema: anyLine, doc: 'As in a request. Pods keep and pass on kinds that they do not know.' },
  name,
  value: { schema: anyLine, doc: valueDoc, optional: true },
  version: {
    schema: integer(0, Number.MAX_SAFE_INTEGER),
    doc: 'Of two orders with the same kind and name, the one with the higher version is in force.',
  },
});

const siteCordon = object({
  reason: { schema: line, doc: 'Why the site is drained.' },
  to: { schema: siteName, doc: 'The site that gets its calls; absent for any.', optional: true },
});

/** The value of a `cordonSite`. */
export type SiteCordon = ValueOf<typeof siteCordon>;
/** Body of PUT /orders. */
export type OrderRequest = ValueOf<typeof orderRequest>;
/** What a person has asked of a cluster without an operator. It takes the place of an annotation. */
export type Order = ValueOf<typeof order>;

/** Answer to PUT /orders. */
export interface OrderReceipt {
  /** False if the same order was in force already. */
  changed: boolean;
  /** Why the order has no effect yet; absent if nothing is in its way. */
  warning?: string;
}

/** Reads the body of PUT /orders. */
export function parseOrderRequest(text: string): Parsed<OrderRequest> {
  return parseJson(orderRequest, text);
}

/** Reads the file in which a pod keeps the orders. */
export function parseOrders(text: string): Parsed<readonly Order[]> {
  return parseJson(list(order), text);
}

/** Reads the value of an order to drain a site. */
export function parseSiteCordon(text: string): Parsed<SiteCordon> {
  return parseJson(siteCordon, text);
}

/** Reads the comma-separated keys of the calls to hang up; undefined if one is malformed, or there are too many. */
export function parseHangUps(text: string): string[] | undefined {
  const keys = text.trim().split(',');
  return keys.length <= MAX_HANG_UPS && keys.every((key) => /^[\da-f]{16}$/.test(key)) ? keys : undefined;
}
