import type { AskingLayer } from '../asking/layer.ts';
import type { CalleeChanges } from './callee-changes.ts';
import { InDialogRequests } from './in-dialog.ts';
import { NewRequests } from './new-requests.ts';
import { ReconnectedCallers } from './reconnected-callers.ts';
import { RequestMarks } from './request-marks.ts';
import { Responder } from './responder.ts';
import { TargetChoices } from './target-choices.ts';

/** Passes requests and responses between endpoints. */
export interface ProxyingLayer extends AskingLayer {
  readonly choices: TargetChoices;
  readonly inDialog: InDialogRequests;
  readonly marks: RequestMarks;
  readonly newRequests: NewRequests;
  readonly responder: Responder;
}

export function newProxyingLayer(below: AskingLayer, { consents, formerLegs }: CalleeChanges): ProxyingLayer {
  const { runtime } = below;
  const marks = new RequestMarks(below);
  const responder = new Responder({ ...below, marks });
  const choices = new TargetChoices(runtime, { ...below, marks, responder });
  const parts = {
    ...below,
    choices,
    consents,
    formerLegs,
    marks,
    reconnected: new ReconnectedCallers(below),
    responder,
  };
  return {
    ...below,
    choices,
    inDialog: new InDialogRequests(runtime, parts),
    marks,
    newRequests: new NewRequests(runtime, parts),
    responder,
  };
}
