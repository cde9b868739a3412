import type { Rewrite } from '../../../dialog/rewriting/rewrite.ts';
import { ASK_TIMEOUT_MS, hookTerms, shownUrl } from '../../../schema/config/proxy-config.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { LiveConfig } from '../../base/live-config.ts';
import type { Route, RouteTable } from '../../routing/routes/routes.ts';
import type {
  StopChoice,
  TargetChoice,
  TargetChooser,
  FailingService,
} from '../../routing/routes/target-chooser.ts';
import type { Flow } from '../../transport/flow.ts';
import { amended, refusal } from './amended-route.ts';
import { readHookAnswer } from './hook-answer.ts';
import type { HookClient } from './hook-client.ts';
import type { HookReach } from './hook-reach.ts';
import { hookRequest } from './hook-request.ts';
import { verstatRules } from './redirect-answer.ts';
import { RedirectQuestion, type RedirectQuestionParts } from './redirect-question.ts';
import { HookGate, type Question, type ServiceReply } from './hook-gate.ts';

type Kind = 'hook' | 'ask';
type Use = (choice: TargetChoice) => void;

export interface HookChooserParts extends RedirectQuestionParts {
  readonly hookReach: HookReach;
  readonly live: LiveConfig;
}

/** Asks the hook of a route, and then its redirect server, which thus signs the numbers that the hook has chosen. */
export class HookChooser implements TargetChooser {
  readonly #parts: HookChooserParts;
  readonly #hooks: HookClient;
  /** The gate of each service, by the URL of a hook, or the name of a redirect server's target. */
  readonly #gates = new Map<string, HookGate>();

  constructor(parts: HookChooserParts, hooks: HookClient) {
    this.#parts = parts;
    this.#hooks = hooks;
    // Idle and unused gates are dropped with their failures, since a change of the routes may have repaired a service.
    parts.live.onChange(['routes'], ({ routes }) => {
      const named = new Set(routes.flatMap(({ ask, hook }) => [ask?.target, hook && shownUrl(hook.url)]));
      for (const [name, gate] of this.#gates) if (gate.isIdle || !named.has(name)) this.#gates.delete(name);
    });
  }

  get failing(): FailingService[] {
    return [...this.#gates.values()].flatMap(({ failing }) => failing ?? []);
  }

  /**
   * Asks the services of a route, if it has any. If the chosen targets have left the config during the wait, the
   * request is routed once more, and the services are asked about the new target.
   */
  choose(route: Route, request: SipMessage, flow: Flow, use: Use): StopChoice | undefined {
    const { ask, hook } = route.origin.config;
    if (!ask && !hook) {
      use({ kind: 'route', route });
      return undefined;
    }
    let stopAgain: StopChoice | undefined;
    const stop = this.#askServices(route, request, flow, (choice) => {
      const isLost = choice.kind === 'refusal' && choice.answer.rule === 'target_choice';
      const found = isLost ? this.#parts.routes.find(request, flow) : undefined;
      if (found === undefined) use(choice);
      else if ('status' in found) use({ kind: 'refusal', answer: found });
      else stopAgain = this.#askServices(found, request, flow, use);
    });
    if (!stop) return stopAgain;
    return () => {
      stop();
      stopAgain?.();
    };
  }

  #askServices(route: Route, request: SipMessage, flow: Flow, use: Use): StopChoice | undefined {
    const { hook } = route.origin.config;
    if (!hook) return this.#askRedirectServer(route, request, use);
    let stopAsking: StopChoice | undefined;
    const { routes, runtime } = this.#parts;
    const json = JSON.stringify(hookRequest(route, request, flow));
    const question: Question = (settle) =>
      this.#hooks.post(hook, json, (body) => {
        settle(readHookAnswer(body, route, routes));
      });
    const name = shownUrl(hook.url);
    runtime.decisions.aboutRequest(request, 'held', `holds the ${request.method} for the hook ${name}`);
    const { timeoutMs } = hookTerms(route.origin.config);
    const stop = this.#gateOf('hook', name).ask(question, timeoutMs, (reply) => {
      this.#parts.hookReach.note(name, reply);
      const choice = withFallback(reply, 'hook', route, routes);
      if (choice.kind === 'route') stopAsking = this.#askRedirectServer(choice.route, request, use);
      else use(choice);
    });
    return () => {
      stop?.();
      stopAsking?.();
    };
  }

  #askRedirectServer(route: Route, invite: SipMessage, use: Use): StopChoice | undefined {
    const { ask } = route.origin.config;
    if (!ask || invite.method !== 'INVITE') {
      use({ kind: 'route', route });
      return undefined;
    }
    const { target, timeoutMs = ASK_TIMEOUT_MS } = ask;
    const question: Question = (settle) => {
      const asked = new RedirectQuestion(this.#parts, { route, invite, timeoutMs, settle });
      asked.start();
      return asked.stop.bind(asked);
    };
    return this.#gateOf('ask', target).ask(question, timeoutMs, (reply) => {
      use(withFallback(reply, 'ask', route, this.#parts.routes));
    });
  }

  #gateOf(kind: Kind, name: string): HookGate {
    const gate = this.#gates.get(name) ?? new HookGate(this.#parts.runtime, kind, name);
    this.#gates.set(name, gate);
    return gate;
  }
}

/** The choice of a service, or else the one that its `onFailure` makes. */
export function withFallback(
  reply: ServiceReply,
  kind: Kind,
  route: Route,
  routes: RouteTable,
): TargetChoice {
  if (reply.kind !== 'failure') return reply;
  const note = `${kind} failed (${reply.why})`;
  const { config } = route.origin;
  const { onFailure } = kind === 'hook' ? hookTerms(config) : { ...config.ask };
  const { limit } = reply;
  if (!route.isEmergency && (onFailure === 'Reject' || limit === 'unreadable'))
    return refusal(route, note, { status: 503, rule: 'service_failure' });
  const rewrite: Rewrite | undefined = kind === 'ask' ? verstatRules(route) : undefined;
  return amended(routes, route, { note, rewrite, maxDurationMs: limit === 'unreadable' ? undefined : limit });
}
