import type { AskingLayer } from '../asking/layer.ts';
import type { CalleeChanges } from './callee-changes.ts';
import { InDialogRequests } from './in-dialog.ts';
import { NewRequests } from './new-requests.ts';
import { ReconnectedCallers } from './reconnected-callers.ts';
import { Responder } from './responder.ts';
import { TargetChoices } from './target-choices.ts';

/** Passes requests and responses between endpoints. */
export interface ProxyingLayer extends AskingLayer {
  readonly choices: TargetChoices;
  readonly inDialog: InDialogRequests;
  readonly newRequests: NewRequests;
  readonly responder: Responder;
}

export function newProxyingLayer(below: AskingLayer, { consents, formerLegs }: CalleeChanges): ProxyingLayer {
  const { runtime } = below;
  const { decisions, random } = runtime;
  const responder = new Responder({ ...below, decisions, random });
  const choices = new TargetChoices(runtime, { ...below, responder });
  const parts = {
    ...below,
    choices,
    consents,
    formerLegs,
    reconnected: new ReconnectedCallers(below),
    responder,
  };
  return {
    ...below,
    choices,
    inDialog: new InDialogRequests(runtime, parts),
    newRequests: new NewRequests(runtime, parts),
    responder,
  };
}
