/** The rules by which a pod refuses requests, and what each one means. Limits have the names of `rehome_drops_total`. */
export const REFUSAL_RULES = {
  no_route: 'no route matches its listener, method, source, Request-URI and headers',
  route_reject: 'its route rejects it',
  route_redirect: 'its route redirects it',
  no_number_table: 'the pod does not have the number table of its route yet',
  forbidden_source: 'its source is not in the sources of the listener',
  unresolved_source: 'its source is unknown, but may be a host name for which the pod has no address yet',
  forbidden_callee:
    'it names its callee by a Contact of a pod or by Replaces, and no route of its sender leads there',
  account_needed: 'only a route with match.account takes it, and its sender has not logged in',
  no_account_table: 'the pod has no usable table of accounts for the listener',
  wrong_password: 'the user name or password in its credentials is wrong, or the account is disabled',
  login_limit: 'its sender has tried too many wrong passwords, so this one was not checked',
  other_account: 'its From or To has a name or number that its account may not use',
  invalid_request: 'it is malformed or unsupported',
  unrewritable: 'the rewrite rules cannot be applied to it',
  loop: 'it would loop',
  unknown_call: 'no pod knows its call',
  unknown_source: 'it does not come from an endpoint of the call',
  unregistered: 'the phone is not registered, or cannot be reached',
  forged_token: 'it names a phone by a token that no pod has made',
  no_outbound: 'it requires outbound, which the proxy before the pod does not support',
  unavailable: 'no pod can take it now',
  service_reject: 'the hook or the redirect server of its route rejects it',
  service_failure:
    'the hook or the redirect server of its route gave no usable answer, and onFailure is Reject or the answer has an invalid maxDuration',
  target_choice: 'no target was chosen for it',
  no_address: 'no target of its route has an address that the pod can send to',
  insecure_target: 'it is for a SIPS URI, and its target has no address with TLS',
  no_media_relay: 'no media relay has taken the call',
  credentials_rejected: 'the target does not accept the user name and password of the pod',
  overload: 'the pod is overloaded',
  dialog_limit: 'the pod has limits.maxDialogs, or no memory for more calls',
  subscription_limit: 'the pod keeps its remaining room for calls',
  transaction_limit: 'the pod has limits.transactions or limits.transactionBytes',
  registration_limit: 'the pod has limits.registrations, or no memory for more',
  phone_limit: 'the address of record has too many phones',
  source_call_limit: 'its source has limits.callsPerSource or limits.callsPerSecondPerSource',
  account_call_limit: 'its account has maxCalls',
  route_call_limit: 'its route has maxCalls or callsPerSecond',
  server_call_limit: 'each server that may take it has maxCallsPerAddress',
  target_call_limit:
    'each target of its route is at its limit of calls or of calls per second, or the calling target has maxCalls',
} as const;

/** Why a pod has refused a request, in one word. */
export type RefusalRule = keyof typeof REFUSAL_RULES;
