import type { AskingLayer } from '../asking/layer.ts';
import { CallTimers } from './call-timers.ts';
import { InDialogRequests } from './in-dialog.ts';
import { NewRequests } from './new-requests.ts';
import { PhoneLegs } from './phone-legs.ts';
import { ReconnectedCallers } from './reconnected-callers.ts';
import { Responder } from './responder.ts';
import { TargetChoices } from './target-choices.ts';

/** Passes requests and responses between endpoints, and ends the calls that are over. */
export interface ProxyingLayer extends AskingLayer {
  readonly choices: TargetChoices;
  readonly inDialog: InDialogRequests;
  readonly newRequests: NewRequests;
  readonly responder: Responder;
  readonly timers: CallTimers;
}

export function newProxyingLayer(below: AskingLayer): ProxyingLayer {
  const { runtime } = below;
  const { decisions, monotonicMs, random } = runtime;
  const responder = new Responder({ ...below, decisions, random });
  const choices = new TargetChoices(runtime, { ...below, responder });
  const parts = { ...below, choices, reconnected: new ReconnectedCallers(below), responder };
  return {
    ...below,
    choices,
    inDialog: new InDialogRequests(runtime, parts),
    newRequests: new NewRequests(runtime, parts),
    responder,
    timers: new CallTimers(runtime, { ...below, phoneLegs: new PhoneLegs(below, monotonicMs) }),
  };
}
