import { urlToHttpOptions } from 'node:url';
import type { Core } from '../../calls/core.ts';
import type { TargetChooser } from '../../routing/routes/target-chooser.ts';
import { HttpHookClient, type HookClient } from './hook-client.ts';
import { HookReach } from './hook-reach.ts';
import { HookChooser } from './hook-chooser.ts';

/** The services that routes ask about new requests: HTTP hooks and SIP redirect servers. */
export interface HookServices {
  readonly chooser: TargetChooser;
}

export function buildHooks(given: Core, hooks: HookClient = newHttpClient(given)): HookServices {
  return { chooser: new HookChooser({ ...given, hookReach: new HookReach(given, hooks) }, hooks) };
}

/** Creates the HTTP client, and has the host names of the hooks resolved before the first call needs them. */
function newHttpClient({ hostNames, live, monotonicMs }: Core): HookClient {
  const names = hostNames.of('hook');
  live.follow(['routes'], ({ routes }) => {
    names.keep(routes.flatMap(({ hook }) => (hook && urlToHttpOptions(new URL(hook.url)).hostname) ?? []));
  });
  return new HttpHookClient(monotonicMs, names.find);
}
