import type { AdmissionLayer } from '../admission/layer.ts';
import type { TargetChooser } from '../routes/target-chooser.ts';
import { HttpHookClient, type HookClient } from './hook-client.ts';
import { ServiceChooser } from './service-chooser.ts';

/** The services that routes ask about new requests: HTTP hooks and SIP redirect servers. */
export interface AskingLayer extends AdmissionLayer {
  readonly chooser: TargetChooser;
}

export function newAskingLayer(
  below: AdmissionLayer,
  hooks: HookClient = new HttpHookClient(below.monotonicMs),
): AskingLayer {
  return { ...below, chooser: new ServiceChooser(below, hooks) };
}
