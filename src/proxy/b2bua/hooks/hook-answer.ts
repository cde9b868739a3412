import { jsonIn } from '../../../common/plain-object.ts';
import { IDENTITY_HEADERS, withLastingPrivacy } from '../../../dialog/privacy/lasting-privacy.ts';
import type { Rewrite } from '../../../dialog/rewriting/rewrite.ts';
import {
  durationLimitIn,
  parseHookAnswer,
  rejectionIn,
  type HookAnswer,
} from '../../../schema/routing/hook-messages.ts';
import type { HeaderLine } from '../../../sip/index.ts';
import type { Route, RouteTable } from '../../routing/routes/routes.ts';
import { amended, refusal, targetsOf } from './amended-route.ts';
import { failure, type ServiceFailure, type ServiceReply } from './hook-gate.ts';

/**
 * What a hook's response means for a request on this route. An empty body changes nothing. A rejection or a limit on
 * the duration holds even in a response that is otherwise a failure.
 */
export function readHookAnswer(
  response: string | ServiceFailure,
  route: Route,
  routes: RouteTable,
): ServiceReply {
  const [body = '', failed] = typeof response === 'string' ? [response] : [response.body, response];
  // `trim` also removes a byte order mark.
  const document = jsonIn(body.trim() || '{}');
  if (document === undefined) return failed ?? failure('invalid', 'the answer is not JSON');
  const rejection = rejectionIn(document);
  if (rejection) return follow(rejection, route, routes);
  const reply = failed ?? replyTo(document, route, routes);
  const limit = durationLimitIn(document);
  return reply.kind === 'failure' && limit !== undefined ? { ...reply, limit } : reply;
}

function replyTo(document: unknown, route: Route, routes: RouteTable): ServiceReply {
  const parsed = parseHookAnswer(document);
  if (parsed.ok) return follow(parsed.value, route, routes);
  const problems = parsed.problems.map(({ message, path }) => `${path || 'the answer'}: ${message}`);
  return failure('invalid', problems.join('; '));
}

function follow(answer: HookAnswer, route: Route, routes: RouteTable): ServiceReply {
  const { hashKey, maxDurationMs, reject, targets } = answer;
  // Empty fields are left out, since pods recognise the CDR of an unanswered call by the text `"answer":""`, which a
  // field named `answer` could fake.
  const fields = Object.entries(answer.fields ?? {}).flatMap(([name, value]) =>
    value === '' ? [] : { name, value: encoded(value) },
  );
  const headers = Object.entries(answer.headers ?? {}).map(([name, value]): HeaderLine => [
    name,
    encoded(value),
  ]);
  if (reject) {
    const { reason, status } = reject;
    const response = {
      status,
      headers,
      fields,
      phrase: reason && encoded(reason),
      rule: 'service_reject',
    } as const;
    return refusal(route, `hook rejected with ${String(status)}`, response);
  }
  const unusable = targets?.find((name) => !mayName(name, route) || !routes.withTargets(route, [name]));
  if (unusable !== undefined) {
    const why = mayName(unusable, route) ? 'is no target for calls' : 'is not in hook.targets';
    return failure('invalid', `targets: ${unusable} ${why}`);
  }
  const note = targets ? `hook chose ${targets.join(', ')}` : 'hook kept the target';
  return amended(routes, route, {
    note,
    targets,
    hashKey,
    maxDurationMs,
    fields,
    rewrite: rewriteOf(answer, headers),
  });
}

function mayName(name: string, route: Route): boolean {
  const { hook, overflow = [], to } = route.origin.config;
  return (
    hook?.targets === undefined || [...hook.targets, to, ...overflow, ...targetsOf(route)].includes(name)
  );
}

function rewriteOf({ rewrite }: HookAnswer, firstHeaders: readonly HeaderLine[]): Rewrite | undefined {
  if (!rewrite && firstHeaders.length === 0) return undefined;
  const setHeaders = (rewrite?.setHeaders ?? []).map(({ name, value }) => ({ name, value: encoded(value) }));
  return withLastingPrivacy({ removeHeaders: [], ...rewrite, setHeaders, firstHeaders }, IDENTITY_HEADERS);
}

/**
 * Encodes text as SIP messages hold it: one character for each byte of its UTF-8. Otherwise the low byte of U+010A
 * would be sent as a line feed.
 */
function encoded(text: string): string {
  return Buffer.from(text).toString('latin1');
}
