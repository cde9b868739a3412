import type { DocumentPosition } from '../base/document-position.ts';
import { checkHeaderName } from './rewrite-checks.ts';
import type { Draft } from '../base/schema.ts';
import type { AskSettings, ClusterHookSettings, HookSettings } from './service-settings.ts';

/** A route of a config file or of a SipCluster. */
interface Asking {
  readonly hook?: Draft<HookSettings & ClusterHookSettings> | undefined;
  readonly ask?: Draft<AskSettings> | undefined;
}

/** Reports a name that is no target for calls. */
type CheckTarget = (name: string | undefined, at: DocumentPosition) => void;

/** Reports what cannot work in the `hook` and `ask` of a route. */
export function checkServices(
  { ask, hook }: Asking,
  route: DocumentPosition,
  checkTarget: CheckTarget,
): void {
  if (hook) checkHook(hook, route.key('hook'), checkTarget);
  if (ask) checkAsk(ask, route.key('ask'), checkTarget);
}

function checkHook(hook: NonNullable<Asking['hook']>, at: DocumentPosition, checkTarget: CheckTarget): void {
  const { targets = [] } = hook;
  for (const [index, name] of targets.entries()) checkTarget(name, at.key('targets').index(index));
  checkAuthority(hook, at);
}

/** Reports a CA for an HTTP service without TLS. */
export function checkAuthority(service: NonNullable<Asking['hook']>, at: DocumentPosition): void {
  for (const key of ['caFile', 'caSecretName'] as const)
    if (service[key] !== undefined && service.url?.startsWith('http:') === true)
      at.key(key).problem('CONFIG_CONFLICT', 'has no effect, because url does not begin with https');
}

function checkAsk(
  { copyHeaders = [], target, targets = [] }: Draft<AskSettings>,
  at: DocumentPosition,
  checkTarget: CheckTarget,
): void {
  checkTarget(target, at.key('target'));
  for (const [index, name] of targets.entries()) checkTarget(name, at.key('targets').index(index));
  for (const [index, name] of copyHeaders.entries())
    checkHeaderName(name, at.key('copyHeaders').index(index));
}
