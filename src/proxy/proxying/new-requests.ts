import { beginsSubscription } from '../../dialog/subscription.ts';
import type { TokenKeys } from '../base/keys.ts';
import type { Runtime } from '../base/runtime.ts';
import type { RequestLocation, Registering } from '../inbound/request-location.ts';
import type { Refreshes } from '../phones/refreshes.ts';
import type { Destinations } from '../routes/destinations.ts';
import type { ServerHandle } from '../transactions/handles.ts';
import { InitialInvite, type InitialInviteParts } from './initial-invite.ts';
import { InitialSubscribe, type InitialSubscribeParts } from './initial-subscribe.ts';
import { RegisterTranslation, type RegisterParts } from './register-translation.ts';
import { RequestTargets, type RequestTargetParts } from './request-targets.ts';
import { StandaloneRequest } from './standalone-request.ts';

/** Dependencies of `NewRequests`. */
export type NewRequestParts = InitialInviteParts &
  InitialSubscribeParts &
  RegisterParts &
  RequestTargetParts & {
    readonly destinations: Destinations;
    readonly refreshes: Refreshes;
    readonly tokens: TokenKeys;
  };

/** Relays what is outside dialogs: calls, subscriptions, registrations and single requests. */
export class NewRequests {
  readonly #runtime: Runtime;
  readonly #parts: NewRequestParts;

  constructor(runtime: Runtime, parts: NewRequestParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** `isResumed` and `left`: see `NewCall`. */
  begin(
    location: RequestLocation & { kind: 'newCall' | 'standalone' },
    server: ServerHandle,
    { isResumed, left }: { isResumed: boolean; left: () => void },
  ): void {
    const parts = this.#parts;
    const { request } = server;
    const refreshed = location.kind === 'standalone' ? location.register?.refreshes : undefined;
    if (refreshed) {
      parts.transactions.respond(server, 200, parts.refreshes.accept(refreshed, request));
      return;
    }
    const { addressee } = location;
    parts.destinations.find(addressee, request, (destination) => {
      const targets = new RequestTargets(
        parts,
        request,
        { addressee, destination },
        this.#runtime.monotonicMs,
      );
      if (location.kind === 'newCall') {
        const { shard, callerHop } = location;
        const id = this.#newToken(shard);
        const start = { targets, shard, id, callerHop, isResumed, left };
        if (beginsSubscription(request)) new InitialSubscribe(this.#runtime, parts, server, start).start();
        else new InitialInvite(this.#runtime, parts, server, start).start();
      } else {
        const translation = location.register && this.#register(server, location.register);
        new StandaloneRequest(parts, server, targets, translation).start();
      }
    });
  }

  #register(server: ServerHandle, { media, shard }: Registering): RegisterTranslation {
    const newId = (): string => this.#newToken(shard);
    return new RegisterTranslation(this.#runtime, this.#parts, server, { media, newId, shard });
  }

  #newToken(shard: string): string {
    return this.#parts.tokens.mint(shard, (digits) => this.#runtime.random.hex(digits));
  }
}
