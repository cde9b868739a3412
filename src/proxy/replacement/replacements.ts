import type { DialogRecord, ReplacementCause } from '../../dialog/record.ts';
import { doubtConsent } from '../../replacement/consent.ts';
import { FAILURES, obstacleTo, type Failure } from '../../replacement/policy.ts';
import { isUndisturbed, newSearch, noteLoss } from '../../replacement/search.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import { parseMessage, SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import { REPLACEMENT_LEVEL } from '../cluster/pod-message.ts';
import type { Loss } from '../servers/lost-calls.ts';
import { flowTo } from '../transport/flow.ts';
import { policyOf, replacesServers, siteOfCallee } from './policy-of.ts';
import { ServerSearch, type ServerSearchParts } from './server-search.ts';
import { ServerSwitch, type ServerSwitchParts } from './server-switch.ts';
import type { StandIn } from './stand-in.ts';

/** How often the calls that wait for something are looked at, in ms. */
const STEP_MS = 50;

/** Dependencies of `Replacements`. */
export interface ReplacementParts extends ServerSearchParts, ServerSwitchParts {
  readonly standIn: StandIn;
}

/** How a replacement has ended. `interrupted`: the call has ended, or another pod acts for it. */
export type ReplacementResult = 'replaced' | 'interrupted' | Failure;

/** Why a call is to get another server. */
export interface ReplacementRequest {
  readonly cause: ReplacementCause;
  /** host:port of the server; any if left out. */
  readonly wanted?: string | undefined;
  /** The server counts as lost only because its site is silent. The call is not ended if it gets no other one. */
  readonly isStranded?: boolean;
  readonly settled?: (result: ReplacementResult) => void;
}

/** The replacement of one call's server. */
interface Job {
  readonly record: DialogRecord;
  readonly request: ReplacementRequest;
  /** A search, then a switch. After a failure, the call of a lost server waits for its BYE. */
  stage: ServerSearch | ServerSwitch | { readonly failure: Failure } | undefined;
  /** How leg 1 was lost; undefined while its server is there. */
  loss: Loss | undefined;
}

/** Gives calls another server (protocol §10): keeps a job for each, and ends the calls that are left without one. */
export class Replacements {
  readonly #runtime: Runtime;
  readonly #parts: ReplacementParts;
  readonly #jobs = new Map<Call, Job>();
  readonly #steps: RepeatedTask;

  constructor(runtime: Runtime, parts: ReplacementParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#steps = new RepeatedTask(runtime.wheel, STEP_MS, () => {
      for (const [call, job] of [...this.#jobs]) this.#advance(call, job);
      return this.#jobs.size > 0;
    });
  }

  /** Why no replacement begins; undefined if all pods that may take a call over understand them. */
  get whyOff(): string | undefined {
    const { mesh, peers } = this.#parts;
    const pods = [...mesh.alivePods(), ...mesh.silentPods()];
    const outdated = pods.find((pod) => peers.isOutdated(pod, REPLACEMENT_LEVEL));
    return outdated && `no server is replaced while ${podNameOf(outdated)} runs an earlier release`;
  }

  /** The targets whose settings have no effect for that reason. */
  get reports(): { target: string; why: string }[] {
    const why = this.whyOff;
    if (why === undefined) return [];
    return this.#parts.config.targets.filter(replacesServers).map(({ name }) => ({ target: name, why }));
  }

  has(call: Call): boolean {
    return this.#jobs.has(call);
  }

  /** Whether nothing is under way in a call that a replacement would disturb. What a stranded server has left open does not count. */
  mayBegin(call: Call, isStranded = false): boolean {
    const { mesh, rehoming } = this.#parts;
    const { phase, record } = call;
    if (phase.name !== 'up' || this.has(call) || !(isStranded || isUndisturbed(record, 'drain')))
      return false;
    return (
      mesh.mayAct(record.shard) &&
      !rehoming.isAsking(call, isStranded ? 0 : undefined) &&
      this.whyOff === undefined
    );
  }

  /** Begins to replace a server that is still there. */
  begin(call: Call, request: ReplacementRequest): void {
    this.#search(call, this.#newJob(call, request));
  }

  /** The server of a call is gone. Returns whether the call is taken care of: it gets another one, or its BYE if none is found. */
  rescue(call: Call, loss: Loss): boolean {
    const { phase, record } = call;
    const known = this.#jobs.get(call);
    if (loss.leg !== 1 || phase.name !== 'up' || record.hangUp) return false;
    if (!known && !this.#isReplaced(loss.server)) return false;
    // `StrandedCalls` looks after it.
    if (this.#parts.lostCalls.isInDoubt(call, loss)) return true;
    const job = known ?? this.#newJob(call, { cause: 'lost' });
    job.loss ??= loss;
    call.isReplacing = true;
    if (job.stage instanceof ServerSearch) noteLoss(job.stage.search, this.#runtime.monotonicMs());
    if (known) this.#advance(call, job);
    else this.#search(call, job);
    return true;
  }

  /** Whether a callee that is gone would be replaced. If not, whoever finds that out ends the call as in any other. */
  mayRescue(call: Call): boolean {
    if (this.has(call)) return true;
    return this.#isReplaced(call.servers[1]) && obstacleTo(call.record, policyOf(call), 'lost') === undefined;
  }

  #isReplaced(server: Loss['server'] | undefined): boolean {
    return server?.settings?.whenServerLost === 'Replace' && this.whyOff === undefined;
  }

  /** A request within a call has found its callee gone. Returns whether the call is taken care of. */
  calleeGone(call: Call, cause: Loss['cause']): boolean {
    const [, server] = call.servers;
    return server !== undefined && this.mayRescue(call) && this.rescue(call, { leg: 1, server, cause });
  }

  /** Goes on with what the former owner of a call has left. `isDoubtful`: its record may be outdated. */
  resume(call: Call, isDoubtful: boolean): void {
    const { record } = call;
    if (!record.replacement) return;
    const known = this.#jobs.get(call);
    if (known) this.#end(call, known, 'interrupted');
    if (isDoubtful) doubtConsent(record);
    this.#cancelInherited(call);
    const { leaving, switched } = record.replacement;
    if (switched) this.#switch(call, this.#newJob(call, switched), switched.cause).resume(switched);
    else if (leaving.length > 0) this.#parts.formerLegs.end(call);
    if (known?.loss) this.#parts.lostCalls.add(call);
  }

  /** Whatever has caused that attempt causes the next one. The media relay may have the answer of its server. */
  #cancelInherited(call: Call): void {
    const { media, replicator, transactions } = this.#parts;
    const { replacement } = call.record;
    if (!replacement?.calling) return;
    const { cancel: text, server } = replacement.calling;
    replacement.calling = undefined;
    call.record.version++;
    replicator.replicate(call, false);
    const cancel = parseMessage(text);
    if (!(cancel instanceof SipMessage)) return;
    const request = { text, method: 'CANCEL', branch: cancel.branch ?? '', flow: flowTo(server) };
    transactions.openClient(request, { response: () => undefined, failed: () => undefined });
    media.restore(call);
  }

  #newJob(call: Call, request: ReplacementRequest): Job {
    const job: Job = { record: call.record, request, stage: undefined, loss: undefined };
    this.#jobs.set(call, job);
    this.#steps.wake();
    return job;
  }

  #search(call: Call, job: Job): void {
    const { cause, isStranded = false, wanted } = job.request;
    const search = newSearch(job.loss ? 'lost' : cause, policyOf(call), this.#runtime.monotonicMs());
    job.stage = new ServerSearch(this.#runtime, this.#parts, {
      call,
      search,
      wanted,
      isStranded,
      found: (server, accept) => {
        job.loss = undefined;
        if (isStranded) this.#parts.standIn.finish(call);
        this.#switch(call, job, search.cause).commit(server, accept);
      },
      failed: (failure) => {
        this.#fail(call, job, search.cause, failure);
      },
    });
    this.#advance(call, job);
  }

  #switch(call: Call, job: Job, cause: ReplacementCause): ServerSwitch {
    const done = (failure?: Failure, isStranded = false): void => {
      const [, server] = call.servers;
      if (failure === undefined) {
        this.#replaced(call, job, cause);
        return;
      }
      job.loss = isStranded && server ? { leg: 1, server, cause: 'silent' } : undefined;
      this.#fail(call, job, cause, failure);
    };
    const patienceMs = policyOf(call).giveUpAfterMs;
    const stage = new ServerSwitch(this.#runtime, this.#parts, { call, cause, patienceMs, done });
    job.stage = stage;
    call.isReplacing = true;
    return stage;
  }

  /** The new server may be gone already. */
  #replaced(call: Call, job: Job, cause: ReplacementCause): void {
    this.#parts.notes.replaced(call.record, cause);
    this.#end(call, job, 'replaced');
    if (job.loss && !this.rescue(call, job.loss)) this.#parts.lostCalls.add(call);
  }

  #fail(call: Call, job: Job, cause: ReplacementCause, failure: Failure): void {
    this.#parts.notes.failed(call.record, cause, failure);
    this.#stopStage(job);
    job.stage = { failure };
    if (!job.loss) this.#end(call, job, failure);
  }

  #advance(call: Call, job: Job): void {
    const { record } = call;
    const { loss, stage } = job;
    if (this.#jobs.get(call) !== job || !stage) return;
    const mayAct = record === job.record && this.#parts.mesh.mayAct(record.shard);
    if (loss && mayAct) this.#parts.standIn.finish(call);
    if (record !== job.record || !goesOn(call, stage) || this.#isSiteBack(call, job))
      this.#end(call, job, 'interrupted');
    else if (!('failure' in stage)) stage.advance();
    else if (loss && mayAct) this.#hangUp(call, job, loss, stage.failure);
  }

  /** The server of a site that is heard again may still have the call, and may have withdrawn its consent. */
  #isSiteBack(call: Call, { loss, request, stage }: Job): boolean {
    if (request.isStranded !== true || loss || !(stage instanceof ServerSearch)) return false;
    return !this.#parts.otherSites.isSilent(siteOfCallee(call));
  }

  #hangUp(call: Call, job: Job, loss: Loss, failure: Failure): void {
    const { lostCalls } = this.#parts;
    if (lostCalls.isInDoubt(call, loss) || lostCalls.hangUp(call, loss, FAILURES[failure]) === 'sent')
      this.#end(call, job, failure);
  }

  #end(call: Call, job: Job, result: ReplacementResult): void {
    this.#stopStage(job);
    this.#jobs.delete(call);
    call.isReplacing = false;
    job.request.settled?.(result);
  }

  #stopStage({ stage }: Job): void {
    if (stage && !('failure' in stage)) stage.stop();
  }
}

/** A BYE ends a search at once. After the commit it may still be challenged, and the call then goes on. */
function goesOn({ phase }: Call, stage: NonNullable<Job['stage']>): boolean {
  return phase.name === 'up' || (phase.name === 'ending' && stage instanceof ServerSwitch);
}
