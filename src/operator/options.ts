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
  /** Empty for the one in the environment. */
  kubeconfig: string;
  /** Context of the kubeconfig; empty for the current one. */
  context: string;
  /** The namespace to watch; empty for all namespaces. */
  namespace: string;
  /** Namespace of the Lease; empty for that of the credentials. */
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
type GivenOption = (name: OptionName) => string;
type OptionName = (typeof OPTION_NAMES)[number];

const OPTION_NAMES = [
  'kubeconfig',
  'context',
  'api-server',
  'token-file',
  'ca-file',
  'namespace',
  'mesh-bind',
  'http-bind',
  'identity',
  'log-level',
  'policy',
] as const;

/** The options of the command line; what it leaves out comes from the environment, then from the defaults. Throws UsageError. */
export function operatorOptions(given: GivenOption, environment: Environment): OperatorOptions {
  const values = fromEnvironment(environment);
  for (const name of OPTION_NAMES) values[name] = given(name) || values[name];
  return checked(values);
}

type Values = Partial<Record<OptionName | 'lease-namespace', string | undefined>>;

function fromEnvironment(environment: Environment): Values {
  const host = environment['POD_IP'] ?? '127.0.0.1';
  return {
    'api-server': environment['REHOME_API_SERVER'],
    'token-file': environment['REHOME_API_TOKEN_FILE'],
    'ca-file': environment['REHOME_API_CA_FILE'],
    namespace: environment['REHOME_NAMESPACE'],
    'lease-namespace': environment['POD_NAMESPACE'],
    'mesh-bind': formatHostPort(host, MESH_PORT),
    'http-bind': formatHostPort(host, HTTP_PORT),
    identity: podIdentity(environment),
    'log-level': environment['REHOME_LOG_LEVEL'],
    policy: environment['REHOME_POLICY'],
  };
}

/** Consecutive processes of a pod have the same identity, and no other pod has its uid. */
function podIdentity({ POD_NAME: name, POD_UID: uid }: Environment): string | undefined {
  return name === undefined || uid === undefined ? undefined : `${name}_${uid}`;
}

function checked(values: Values): OperatorOptions {
  const { 'api-server': apiServer = '', 'log-level': logLevel = 'info' } = values;
  const http = parseHostPort(values['http-bind'] ?? '');
  const mesh = parseHostPort(values['mesh-bind'] ?? '');
  if (apiServer !== '' && !URL.canParse(apiServer)) throw new UsageError('--api-server must be a URL');
  if (http === undefined) throw new UsageError('--http-bind must be host:port');
  if (mesh === undefined) throw new UsageError('--mesh-bind must be host:port');
  if (!isLogLevel(logLevel)) throw new UsageError(`--log-level must be one of ${LOG_LEVELS.join(', ')}`);
  return { apiServer, http, mesh, logLevel, policy: policyIn(values.policy ?? '{}'), ...textsOf(values) };
}

/** Throws UsageError. */
function policyIn(json: string): ClusterPolicy {
  const document = jsonIn(json);
  if (document === undefined) throw new UsageError('--policy must be JSON');
  const parsed = parseClusterPolicy(document);
  if (parsed.ok) return parsed.value;
  throw new UsageError(parsed.problems.map(({ path, message }) => `--${path}: ${message}`).join('; '));
}

function textsOf(
  values: Values,
): Omit<OperatorOptions, 'apiServer' | 'http' | 'mesh' | 'logLevel' | 'policy'> {
  const {
    'token-file': tokenFile = '',
    'ca-file': caFile = '',
    'lease-namespace': leaseNamespace = '',
    kubeconfig = '',
    context = '',
    namespace = '',
    identity = '',
  } = values;
  return { tokenFile, caFile, kubeconfig, context, namespace, leaseNamespace, identity };
}
