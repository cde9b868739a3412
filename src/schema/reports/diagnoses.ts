// The catalogue of diagnoses. Each call gets one, which says how it went and, for a fault, what the likely cause is.

/**
 * The steps at which a call can fail, each with a description of the calls that reach it. The share of a fault is
 * computed among those calls only.
 */
export const CALL_STEPS = {
  admission: 'calls',
  setup: 'calls',
  ack: 'answered calls',
  talk: 'answered calls',
  relayedAudio: 'calls through a media relay',
  directAudio: 'calls with a private media address',
  request: 'calls with a hold, key or transfer',
  refresh: 'calls that needed a session refresh',
  ownBye: 'calls that it has ended',
  bye: 'calls that the other side has ended',
} as const;

export type CallStep = keyof typeof CALL_STEPS;

/** The details of a diagnosis that points to a fault of a peer. */
export interface Fault {
  readonly step: CallStep;
  /**
   * When the fault is listed as a problem. `most`: if most calls have it. `all`: only if no call gets through, because
   * healthy traffic may have any share of it.
   */
  readonly namedAt: 'most' | 'all';
  /** Its likely cause, and what to check. */
  readonly cause: string;
}

interface KindOfDiagnosis {
  /** What the diagnosis means. "The endpoint" in the text stands for the suspect. */
  readonly meaning: string;
  readonly fault?: Fault;
}

/** How a call can go. Traces, CDRs, metrics and the status share these names. */
export const DIAGNOSES = {
  normal: { meaning: 'the call was answered, and showed no fault' },
  busy: { meaning: 'the callee was busy' },
  no_answer: { meaning: 'the call rang, and nobody took it' },
  cancelled: { meaning: 'the caller gave up before the answer' },
  redirected: { meaning: 'the caller was sent to another address' },
  refused: { meaning: 'the pod refused the call by one of its rules' },
  interrupted: { meaning: 'the call ended with a pod, server or site' },
  wrong_number: {
    meaning: 'the endpoint did not know the number',
    fault: {
      step: 'setup',
      namedAt: 'all',
      cause: "The target expects another number format or domain. Check the target's dialing and rewrite.",
    },
  },
  declined: {
    meaning: 'the endpoint was unavailable, or declined the call before it rang',
    fault: {
      step: 'setup',
      namedAt: 'all',
      cause: 'The phones or the PBX are not registered, or the account at the carrier is blocked.',
    },
  },
  challenged: {
    meaning: 'the endpoint asked the caller for credentials',
    fault: {
      step: 'setup',
      namedAt: 'all',
      cause:
        "The target lacks credentials, the caller has a wrong password, or the server does not know the pods' addresses.",
    },
  },
  timer_rejected: {
    meaning: 'the endpoint asked for a longer session interval',
    fault: {
      step: 'setup',
      namedAt: 'all',
      cause: "The caller does not try again after a 422. Raise its Session-Expires to the target's Min-SE.",
    },
  },
  credentials_rejected: {
    meaning: 'the endpoint rejected the user name or password of the pod',
    fault: { step: 'setup', namedAt: 'most', cause: 'The credentials of the target are wrong.' },
  },
  codec_rejected: {
    meaning: 'the endpoint did not accept the media of the offer',
    fault: {
      step: 'setup',
      namedAt: 'most',
      cause: 'The two sides have no codec in common, or only one of them uses SRTP.',
    },
  },
  forbidden: {
    meaning: 'the endpoint did not permit the call',
    fault: {
      step: 'setup',
      namedAt: 'most',
      cause:
        "The target does not accept the password, the pod's address or the caller's number, or the credit is used up.",
    },
  },
  server_error: {
    meaning: 'the endpoint refused the call with a server error',
    fault: {
      step: 'setup',
      namedAt: 'most',
      cause: 'The target is full or broken, or has no route for the number.',
    },
  },
  rejected: {
    meaning: 'the endpoint refused the call with another error',
    fault: {
      step: 'setup',
      namedAt: 'most',
      cause:
        'The target does not accept something in the INVITE, or the call loops. Its response says which.',
    },
  },
  unreachable: {
    meaning: 'the INVITE could not be sent to the endpoint',
    fault: {
      step: 'setup',
      namedAt: 'most',
      cause:
        'The address, port or transport of the target is wrong, its server is down, or its TLS certificate is not valid.',
    },
  },
  no_response: {
    meaning: 'the endpoint did not respond to the INVITE',
    fault: {
      step: 'setup',
      namedAt: 'most',
      cause: 'The server is down, its address is wrong, or a firewall drops the INVITE or its responses.',
    },
  },
  large_no_response: {
    meaning: 'the endpoint did not respond to an INVITE of more than 1,300 bytes over UDP',
    fault: {
      step: 'setup',
      namedAt: 'most',
      cause:
        'Unless the server is down, IP fragments are lost on the way. Open TCP to the target, or remove headers and codecs from the INVITE.',
    },
  },
  no_ringing: {
    meaning: 'the endpoint took the INVITE, but neither rang nor answered in time',
    fault: {
      step: 'setup',
      namedAt: 'most',
      cause: 'The server hangs or waits for its next hop, or its larger responses are lost as IP fragments.',
    },
  },
  no_ack: {
    meaning: 'no ACK came from the endpoint',
    fault: {
      step: 'ack',
      namedAt: 'most',
      cause:
        "The caller cannot reach the pod's Contact, so the callee hangs up after 32 s. Check the listener's advertised address and contact, the firewall, and any SIP ALG.",
    },
  },
  ack_lost: {
    meaning: 'the ACK did not reach the endpoint, which kept repeating its answer',
    fault: {
      step: 'talk',
      namedAt: 'most',
      cause:
        'The Contact or Record-Route in its answer has an address that the pod cannot reach, so it hangs up after 32 s. Check its NAT settings, and the firewall.',
    },
  },
  no_common_codec: {
    meaning: 'the call was answered without a codec that both sides have',
    fault: {
      step: 'talk',
      namedAt: 'most',
      cause: 'The codecs or the SRTP settings of the two sides differ.',
    },
  },
  aborted: {
    meaning: 'the endpoint hung up with an error in its Reason header',
    fault: {
      step: 'talk',
      namedAt: 'most',
      cause: 'The Reason names it. A timeout usually means that the endpoint got no audio.',
    },
  },
  endpoint_gone: {
    meaning: 'the endpoint stopped answering the keep-alive',
    fault: {
      step: 'talk',
      namedAt: 'most',
      cause: 'A NAT or firewall forgets quiet calls, or the Contact of the endpoint cannot be reached.',
    },
  },
  time_limit: {
    meaning: 'the pod ended the call at its maxDuration',
    fault: {
      step: 'talk',
      namedAt: 'most',
      cause: 'calls.maxDuration, or the maxDuration of the route or hook, is too short.',
    },
  },
  one_way_audio: {
    meaning: 'the media relay got no audio from the endpoint',
    fault: {
      step: 'relayedAudio',
      namedAt: 'most',
      cause:
        "A firewall closes the relay's media ports for this side, or this side is given a relay address that it cannot reach.",
    },
  },
  no_audio: {
    meaning: 'the media relay got no audio from either side',
    fault: {
      step: 'relayedAudio',
      namedAt: 'most',
      cause: "The relay advertises a wrong address, or a firewall closes the relay's media ports.",
    },
  },
  audio_stopped: {
    meaning: 'the audio stopped for calls.mediaTimeout',
    fault: {
      step: 'relayedAudio',
      namedAt: 'most',
      cause:
        'The BYEs of the endpoints are lost, a firewall cuts the media, or calls.mediaTimeout is too short.',
    },
  },
  poor_audio: {
    meaning: 'the media relay measured a MOS below 3, or the loss of at least 5 % of the packets',
    fault: {
      step: 'relayedAudio',
      namedAt: 'most',
      cause: 'The network loses or delays packets, or the relay is overloaded.',
    },
  },
  private_media: {
    meaning:
      'the endpoint asked for audio at a private address without a media relay, and the call was short',
    fault: {
      step: 'directAudio',
      namedAt: 'all',
      cause: 'If these calls have no audio, check the NAT settings of the endpoint, or use a media relay.',
    },
  },
  request_failed: {
    meaning: 'the endpoint refused or ignored a hold, key or transfer',
    fault: {
      step: 'request',
      namedAt: 'most',
      cause:
        'The endpoint does not permit the request, or its Contact cannot be reached. Check its settings for re-INVITEs, DTMF and transfers.',
    },
  },
  session_expired: {
    meaning: 'the session timer ended the call',
    fault: {
      step: 'refresh',
      namedAt: 'most',
      cause:
        'The endpoint sends no refresh, refuses it, or cannot be reached. Check its session timers, the advertised address, and the timeouts of NATs.',
    },
  },
  bye_lost: {
    meaning: 'the endpoint had left the call, and its BYE never arrived',
    fault: {
      step: 'ownBye',
      namedAt: 'most',
      cause:
        "Unless it has restarted, the endpoint cannot reach the pod's Contact. Check the listener's advertised address and contact, and the firewall.",
    },
  },
  bye_unanswered: {
    meaning: 'the endpoint did not respond to the BYE',
    fault: {
      step: 'bye',
      namedAt: 'most',
      cause:
        'The Contact of the endpoint cannot be reached, or a NAT or firewall forgets quiet calls. Check its NAT settings, or set calls.keepAlive.',
    },
  },
  bye_refused: {
    meaning: 'the endpoint refused the BYE',
    fault: {
      step: 'bye',
      namedAt: 'most',
      cause: "The endpoint does not admit the pod's address, or wants credentials that the target lacks.",
    },
  },
} as const satisfies Record<string, KindOfDiagnosis>;

/** How a call went, in one word. */
export type Diagnosis = keyof typeof DIAGNOSES;

/** The endpoint that a diagnosis points to; '' for neither or both. */
export type Suspect = 'caller' | 'callee' | '';

const KINDS: ReadonlyMap<string, KindOfDiagnosis> = new Map(Object.entries(DIAGNOSES));

/** The fault behind a diagnosis; undefined for a harmless diagnosis, and for one of a later release. */
export function faultOf(diagnosis: string): Fault | undefined {
  return KINDS.get(diagnosis)?.fault;
}

/** Whether the caller tries again after this diagnosis, so that the attempt does not count as a call. */
export function isRepeated(diagnosis: string): boolean {
  return diagnosis === 'challenged' || diagnosis === 'timer_rejected';
}

/** Whether one call with this diagnosis has failed, although it was answered. */
export function spoilsCall(diagnosis: string): boolean {
  const fault = faultOf(diagnosis);
  return fault?.namedAt === 'most' && fault.step !== 'setup';
}

/** What a diagnosis means, as a part of a sentence. `who` stands for the suspect. */
export function meaningOf(diagnosis: string, who: string): string {
  return (KINDS.get(diagnosis)?.meaning ?? diagnosis).replace('the endpoint', () => who);
}

/** A diagnosis as traces and lists of calls show it, such as `no_ack: no ACK came from the caller`. */
export function diagnosisText(diagnosis: string, suspect: string): string {
  return `${diagnosis}: ${meaningOf(diagnosis, `the ${suspect || 'endpoint'}`)}`;
}

/** Extracts the diagnosis from a result of `diagnosisText`. */
export function diagnosisIn(text: string): string {
  return text.slice(0, text.indexOf(':'));
}
