import { abilitiesOf } from '../../../dialog/record/leg-abilities.ts';
import type { LegIndex } from '../../../dialog/record/record.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import { type Call, type KeepAliveState, BOTH_LEGS } from '../call.ts';
import type { Ending } from '../ending/call-closer.ts';
import type { Answer } from '../liveness/cross-check.ts';
import type { EndProofs } from '../liveness/end-proofs.ts';
import type { Liveness } from '../liveness/liveness.ts';
import { KEEP_ALIVE } from '../liveness/purposes.ts';
import type { LostCalls } from '../ending/lost-calls.ts';
import type { SilentEndpoints } from '../../routing/paths/silent-endpoints.ts';
import { offersOf } from '../rehoming/call-offers.ts';

/** How often to check whether the other pods have tried to reach a call's silent endpoint, in ms. */
const OPINION_POLL_MS = 1_000;

type Settings = NonNullable<ProxyConfig['calls']['keepAlive']>;

export interface KeepAliveParts {
  readonly config: ProxyConfig;
  readonly endProofs: EndProofs;
  readonly liveness: Liveness;
  /** Ends a call whose endpoint is silent. */
  readonly lost: (call: Call, ending: Ending) => void;
  readonly lostCalls: LostCalls;
  /**
   * Sends a re-INVITE or UPDATE to a leg, and tells `done` whether its endpoint has responded. Returns false if the
   * request has to wait.
   */
  readonly refresh: (call: Call, leg: LegIndex, done: (hasResponded: boolean) => void) => boolean;
  readonly silentEndpoints: SilentEndpoints;
}

/** Asks endpoints that have been silent for a response, and finds calls whose endpoints are gone (RFC 5057 §5.1). */
export class KeepAlive {
  readonly #runtime: Runtime;
  readonly #parts: KeepAliveParts;

  constructor(runtime: Runtime, parts: KeepAliveParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** When the keep-alive has to look at an answered call next. */
  dueMs({ keepAlive: states, record: { legs } }: Call): number {
    const settings = this.#parts.config.calls.keepAlive;
    if (!settings) return Infinity;
    if (!states) return 0;
    return Math.min(
      ...BOTH_LEGS.map((leg) =>
        abilitiesOf(legs[leg]).takesChecks ? dueMsOf(states[leg], settings) : Infinity,
      ),
    );
  }

  /**
   * Sends a request to each endpoint that is due. An endpoint that is being re-homed gets requests anyway, which
   * take the place of the OPTIONS.
   */
  perform(call: Call, nowMs: number): void {
    const { config, liveness } = this.#parts;
    const settings = config.calls.keepAlive;
    if (!settings) return;
    const states = (call.keepAlive ??= this.#newStates(settings));
    for (const leg of BOTH_LEGS) {
      const state = states[leg];
      if (state.isHeard && !state.isAsked) noteAlive(state, nowMs);
      if (dueMsOf(state, settings) > nowMs) continue;
      if (!liveness.mayAsk(call, leg)) {
        if (hasMissedOffers(call, leg, nowMs - state.atMs, settings)) this.#silent(call, leg, state);
      } else if (state.answers === false) this.#refresh(call, leg, state);
      else this.#ask(call, leg, state);
    }
  }

  /** The first OPTIONS come at a random time within the interval, so that the calls of a takeover do not get them at once. */
  #newStates({ everyMs }: Settings): readonly [KeepAliveState, KeepAliveState] {
    const atMs = this.#runtime.wallMs() - this.#runtime.random.next() * everyMs;
    const state: KeepAliveState = { isHeard: false, atMs, isAsked: false, misses: 0, answers: undefined };
    return [state, { ...state }];
  }

  #ask(call: Call, leg: LegIndex, state: KeepAliveState): void {
    let askedMs = state.atMs;
    const isWanted = (): boolean => {
      askedMs = this.#runtime.wallMs();
      return !state.isHeard;
    };
    const done = (answer: Answer | undefined): void => {
      state.isAsked = false;
      if (!answer) return;
      state.atMs = askedMs;
      if (answer !== 'gone') this.#answered(call, leg, state, answer);
    };
    state.isAsked = true;
    this.#parts.liveness.ask(call, leg, 'keepAlive', { isWanted, done });
  }

  #answered(call: Call, leg: LegIndex, state: KeepAliveState, answer: Answer): void {
    const { config, liveness } = this.#parts;
    const { misses = Infinity } = config.calls.keepAlive ?? {};
    // The result is outdated if the call has got another server meanwhile, which replaces its keep-alive states.
    if (call.keepAlive?.[leg] !== state) return;
    if (answer !== 'silent') {
      state.answers = !liveness.deniesAll(call.record.legs[leg]);
      noteAlive(state, state.atMs);
    } else if (call.may('act')) {
      // Silence towards a pod without the lease proves nothing about the endpoint.
      state.misses++;
      if (state.isHeard) noteAlive(state, this.#runtime.wallMs());
      else if (state.misses < misses) return;
      else if (state.answers) this.#silent(call, leg, state);
      else if (!this.#refresh(call, leg, state)) state.misses--;
    }
  }

  /**
   * Tests an endpoint with a session refresh. Some endpoints ignore OPTIONS within calls, such as Asterisk without
   * res_pjsip_dlg_options, but none ignores a re-INVITE. Returns false if the refresh has to wait.
   */
  #refresh(call: Call, leg: LegIndex, state: KeepAliveState): boolean {
    return this.#parts.refresh(call, leg, (hasResponded) => {
      if (hasResponded) noteAlive(state, this.#runtime.wallMs());
      else this.#silent(call, leg, state);
    });
  }

  /**
   * Ends the call of a silent endpoint, unless another pod reaches the endpoint, or it is heard while that pod tries.
   */
  #silent(call: Call, leg: LegIndex, state: KeepAliveState): void {
    const { silentEndpoints } = this.#parts;
    if (!call.may('act') || call.keepAlive?.[leg] !== state) return;
    const silence = silentEndpoints.of(call.record, leg);
    if (silence === 'confirmed') this.#endUnlessAudio(call, leg, state);
    if (silence !== 'open') return;
    state.isAsked = true;
    this.#runtime.wheel.set(OPINION_POLL_MS, () => {
      state.isAsked = false;
      call.noteChange();
      if (!state.isHeard) this.#silent(call, leg, state);
    });
  }

  #endUnlessAudio(call: Call, leg: LegIndex, state: KeepAliveState): void {
    const { endProofs, lost, lostCalls } = this.#parts;
    state.isAsked = true;
    endProofs.hasAudio(call, (hasAudio) => {
      state.isAsked = false;
      call.noteChange();
      if (hasAudio) noteAlive(state, this.#runtime.wallMs());
      else if (call.keepAlive?.[leg] === state && !lostCalls.serverGone(call, leg, 'silent'))
        lost(call, KEEP_ALIVE);
    });
  }
}

/**
 * When an endpoint is due for a request, or at once if it has been heard. If it ignores OPTIONS, it is only due after
 * `misses` intervals, which is when any other endpoint would count as gone.
 */
function dueMsOf({ answers, atMs, isAsked, isHeard }: KeepAliveState, { everyMs, misses }: Settings): number {
  if (isAsked) return Infinity;
  return isHeard ? 0 : atMs + (answers === false ? misses * everyMs : everyMs);
}

/** Whether an endpoint has left as many of the pod's offers unanswered as it may miss OPTIONS, and for as long. */
function hasMissedOffers(
  call: Call,
  leg: LegIndex,
  silentMs: number,
  { everyMs, misses }: Settings,
): boolean {
  const offers = offersOf(call);
  return offers?.isDue(leg) === true && offers.misses[leg] >= misses && silentMs >= misses * everyMs;
}

/** The endpoint has sent something. If it has ignored every OPTIONS so far, it gets re-INVITEs instead. */
function noteAlive(state: KeepAliveState, atMs: number): void {
  if (state.misses > 0) state.answers ??= false;
  Object.assign(state, { isHeard: false, atMs, misses: 0 } satisfies Partial<KeepAliveState>);
}
