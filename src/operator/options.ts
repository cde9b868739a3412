import { isLogLevel, LOG_LEVELS } from '../common/log-levels.ts';
import { jsonIn } from '../common/plain-object.ts';
import { parseHostPort, type AddressAndPort } from '../schema/base/address.ts';
import { parseClusterPolicy, type ClusterPolicy } from '../schema/resources/cluster-policy.ts';
import { HTTP_PORT, MESH_PORT } from '../schema/resources/pod-ports.ts';
import { formatHostPort } from '../common/host-port.ts';
import { UsageError } from '../runtime/usage-error.ts';

/** Options of `rehome operator`. */
export interface OperatorOptions {
  /** URL of the Kubernetes API; empty to use a kubeconfig or the ServiceAccount of the pod. */
  apiServer: string;
  /** Files with a bearer token and the CA of the API; empty for none. */
  tokenFile: string;
  caFile: string;
  /** The path of the kubeconfig; empty for the one that the environment names. */
  kubeconfig: string;
  /** Context of the kubeconfig; empty for the current one. */
  context: string;
  /** The namespace to watch; empty for all namespaces. */
  namespace: string;
  /** The namespace of the Lease; empty for the default namespace of the credentials. */
  leaseNamespace: string;
  /**
   * Identity in the leader election; empty for a random one. A process with the identity of its predecessor takes over the Lease at once, so
   * the predecessor must have ended.
   */
  identity: string;
  http: AddressAndPort;
  /** First address for the operator's votes, one port per cluster. Pods must be able to reach it. */
  mesh: AddressAndPort;
  logLevel: string;
  /** What SipClusters may use. */
  policy: ClusterPolicy;
}

type Environment = Readonly<Record<string, string | undefined>>;

/** The value of an option on the command line; '' if it was not given. */
type GivenOption = (name: string) => string;

/** The options of the command line; what it leaves out comes from the environment, then from the defaults. Throws UsageError. */
export function operatorOptions(given: GivenOption, environment: Environment): OperatorOptions {
  const text = (option: string, variable: string, fallback = ''): string =>
    given(option) || (environment[variable] ?? fallback);
  const address = (option: string, port: number): AddressAndPort => {
    const parsed = parseHostPort(given(option) || formatHostPort(environment['POD_IP'] ?? '127.0.0.1', port));
    if (parsed === undefined) throw new UsageError(`--${option} must be host:port`);
    return parsed;
  };
  const apiServer = text('api-server', 'REHOME_API_SERVER');
  if (apiServer !== '' && !URL.canParse(apiServer)) throw new UsageError('--api-server must be a URL');
  const [http, mesh] = [address('http-bind', HTTP_PORT), address('mesh-bind', MESH_PORT)];
  const logLevel = text('log-level', 'REHOME_LOG_LEVEL', 'info');
  if (!isLogLevel(logLevel)) throw new UsageError(`--log-level must be one of ${LOG_LEVELS.join(', ')}`);
  return {
    apiServer,
    tokenFile: text('token-file', 'REHOME_API_TOKEN_FILE'),
    caFile: text('ca-file', 'REHOME_API_CA_FILE'),
    kubeconfig: given('kubeconfig'),
    context: given('context'),
    namespace: text('namespace', 'REHOME_NAMESPACE'),
    leaseNamespace: environment['POD_NAMESPACE'] ?? '',
    identity: given('identity') || podIdentity(environment),
    http,
    mesh,
    logLevel,
    policy: policyIn(text('policy', 'REHOME_POLICY', '{}')),
  };
}

/**
 * The identity for the leader election, from the pod's name and uid; empty outside a pod. It stays the same when the
 * container restarts, and no other pod has it.
 */
function podIdentity({ POD_NAME: name, POD_UID: uid }: Environment): string {
  return name === undefined || uid === undefined ? '' : `${name}_${uid}`;
}

/** Parses the value of `--policy`. Throws UsageError. */
function policyIn(json: string): ClusterPolicy {
  const document = jsonIn(json);
  if (document === undefined) throw new UsageError('--policy must be JSON');
  const parsed = parseClusterPolicy(document);
  if (parsed.ok) return parsed.value;
  throw new UsageError(parsed.problems.map(({ path, message }) => `--${path}: ${message}`).join('; '));
}
