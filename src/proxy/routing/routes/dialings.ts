import type { Dialing } from '../../../common/phone-number.ts';
import type { ListenerConfig, TargetConfig } from '../../../schema/config/proxy-config.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { Flow } from '../../transport/flow.ts';
import { RoutedRequest } from './matching/routed-request.ts';

/** The part of a config with its listeners. If they are left out, all senders count as trusted. */
export interface Listening {
  readonly listeners?: readonly Pick<ListenerConfig, 'dialing' | 'name' | 'trusted'>[];
}

/** Finds the target that has sent a request. */
export type SenderOf = (request: SipMessage, flow: Flow) => Pick<TargetConfig, 'dialing'> | undefined;

/** How the endpoints of each listener and target write numbers. */
export class Dialings {
  readonly #config: Listening;
  readonly #senderOf: SenderOf | undefined;
  #isByTarget = false;

  /** The `listeners` of this config are read at each request. */
  constructor(config: Listening, senderOf: SenderOf | undefined) {
    this.#config = config;
    this.#senderOf = senderOf;
  }

  replace(targets: readonly TargetConfig[]): void {
    this.#isByTarget = targets.some(({ dialing }) => dialing);
  }

  at(listener: string | undefined): Dialing | undefined {
    return this.#config.listeners?.find(({ name }) => name === listener)?.dialing;
  }

  /** A request with what is known of its sender. */
  read(request: SipMessage, flow: Flow): RoutedRequest {
    const listener = this.#config.listeners?.find(({ name }) => name === flow.listener);
    const sender = this.#isByTarget ? this.#senderOf?.(request, flow) : undefined;
    return new RoutedRequest(
      request,
      flow,
      listener?.trusted !== false,
      sender?.dialing ?? listener?.dialing,
    );
  }
}
