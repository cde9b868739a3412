import { shownUrl } from '../../../schema/config/proxy-config.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { PreviewedCall } from '../../routing/preview.ts';
import type { TargetChoice } from '../../routing/routes/target-chooser.ts';
import { readHookAnswer } from './hook-answer.ts';
import { hookRequest } from './hook-request.ts';
import { readRedirectAnswer } from './redirect-answer.ts';
import { withFallback } from './hook-chooser.ts';
import { failure } from './hook-gate.ts';

/** The answers that a preview assumes. Without one, a hook has no objection, and a redirect server counts as failed. */
export interface AssumedAnswers {
  readonly hook: string | undefined;
  readonly ask: SipMessage | undefined;
}

const NOT_ASKED = failure('unreachable', 'not asked');

/**
 * The choice that the assumed answers would make. No service is asked; `say` gets a description of what would have been
 * asked.
 */
export function previewChoice(
  call: PreviewedCall,
  answers: AssumedAnswers,
  say: (text: string) => void,
): TargetChoice {
  const { invite, parts } = call;
  const choice = afterHook(call, answers.hook, say);
  if (choice.kind === 'refusal') return choice;
  const { route } = choice;
  const { ask } = route.origin.config;
  if (!ask) return choice;
  say(`The redirect server ${ask.target} is not asked. ${whatCounts(answers.ask, 'its onFailure applies')}`);
  const reply = answers.ask ? readRedirectAnswer(answers.ask, { route, invite }, parts) : NOT_ASKED;
  return withFallback(reply, 'ask', route, parts.routes);
}

function afterHook(
  call: PreviewedCall,
  answer: string | undefined,
  say: (text: string) => void,
): TargetChoice {
  const { flow, invite, parts, route } = call;
  const { hook } = route.origin.config;
  if (!hook) return { kind: 'route', route };
  say(
    `The hook ${shownUrl(hook.url)} is not asked. ${whatCounts(answer, 'the answer {} is assumed')} A pod would post:`,
  );
  say(JSON.stringify(hookRequest(route, invite, flow)));
  const reply = readHookAnswer(answer ?? '', route, parts.routes);
  return withFallback(reply, 'hook', route, parts.routes);
}

function whatCounts(answer: unknown, otherwise: string): string {
  return answer === undefined ? `Without --answer, ${otherwise}.` : 'The file in --answer stands for it.';
}
