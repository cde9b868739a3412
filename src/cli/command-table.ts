import { ACTION_OPTIONS, SELECTION_OPTIONS } from './calls/call-selection.ts';
import type { CommandSpec, OptionSpec } from './command-spec.ts';
import { INIT_OPTIONS } from './init/options.ts';
import { PLAN_OPTIONS } from './plan/plan-options.ts';
import { TRACE_OPTIONS } from './trace/trace-options.ts';

export type CommandName = keyof typeof SPECS;

const PROGRAMS = 'Programs';
const CALLS = 'Calls of a cluster';
const OFFLINE = 'Without a cluster';
const LOCAL = 'On this machine';

/** The options that select a Kubernetes cluster, as in kubectl. */
const CLUSTER_OPTIONS: Readonly<Record<string, OptionSpec>> = {
  namespace: {
    short: 'n',
    value: 'NAMESPACE',
    help: 'namespace of the objects; by default the namespace of the context',
  },
  context: { value: 'NAME', help: 'context of the kubeconfig; the current one by default' },
  kubeconfig: { value: 'FILE', help: 'kubeconfig instead of $KUBECONFIG or ~/.kube/config' },
};

const URL_OPTION: OptionSpec = {
  value: 'URL',
  repeats: true,
  help: 'without Kubernetes: a pod, such as 10.0.0.11:9090, or several with commas ($REHOME_URL, with the token in $REHOME_TOKEN)',
};

const CONFIG_OPTION: OptionSpec = {
  value: 'FILE',
  help: 'take pods and token from the config of a proxy; without a kubeconfig, /etc/rehome/config.yaml',
};

/** The options that select a cluster, with or without Kubernetes. */
const CHANGE_OPTIONS: Readonly<Record<string, OptionSpec>> = {
  url: URL_OPTION,
  config: CONFIG_OPTION,
  ...CLUSTER_OPTIONS,
};

/** The options that select the pods to ask. */
const SOURCE_OPTIONS: Readonly<Record<string, OptionSpec>> = {
  ...CHANGE_OPTIONS,
  'all-namespaces': { short: 'A', help: 'pods of all namespaces' },
};

const POD_OPTIONS: Readonly<Record<string, OptionSpec>> = {
  output: {
    short: 'o',
    value: 'FORMAT',
    choices: ['json'],
    help: 'json: the reports of the pods as they are',
  },
  watch: { short: 'w', help: 'show changes until Ctrl-C' },
  ...SOURCE_OPTIONS,
};

const LIST_OUTPUT: OptionSpec = {
  short: 'o',
  value: 'FORMAT',
  choices: ['wide', 'json'],
  help: 'wide: more details, and nothing truncated; json: the reports of the pods as they are',
};

const NAMED_SIP_CLUSTER = 'In Kubernetes, SIPCLUSTER is required.';

const PARTIAL_MATCHES =
  'A whole number matches in any spelling. Without --exact, a call also matches if it merely contains TEXT, for example in a longer number, a name or a host. The command shows such calls and asks; without a terminal, it does nothing and exits with 2.';

const ONLY_LOCAL = 'Works with "rehome local" only.';

/** The one table of commands, in the order of the overview: dispatch, help, completion and documentation are made from it. */
const SPECS = {
  proxy: {
    group: PROGRAMS,
    operands: [],
    summary: 'run a SIP proxy',
    options: {
      config: {
        short: 'c',
        value: 'FILE',
        isRequired: true,
        help: 'settings as YAML or JSON (docs/reference/settings.md)',
      },
      check: { help: 'only check the settings, and the certificates and credentials that they name' },
    },
    notes: [
      'The exit code is 0 after SIGTERM or SIGINT, 2 if the settings have problems, 3 if the cluster has given the proxy up, and 1 if it cannot run.',
    ],
  },
  operator: {
    group: PROGRAMS,
    operands: [],
    summary: 'run the pods of SipClusters and move their calls',
    options: {
      kubeconfig: {
        value: 'FILE',
        help: 'kubeconfig instead of $KUBECONFIG, the ServiceAccount or ~/.kube/config',
      },
      context: { value: 'NAME', help: 'context of the kubeconfig; the current one by default' },
      'api-server': { value: 'URL', help: 'Kubernetes API without a kubeconfig ($REHOME_API_SERVER)' },
      'token-file': { value: 'FILE', help: 'bearer token for --api-server ($REHOME_API_TOKEN_FILE)' },
      'ca-file': { value: 'FILE', help: 'CA certificates for --api-server ($REHOME_API_CA_FILE)' },
      namespace: { value: 'NAME', help: 'watch only this namespace ($REHOME_NAMESPACE); all by default' },
      'mesh-bind': {
        value: 'HOST:PORT',
        help: 'first port of the votes, at an address that pods reach ($POD_IP:7946)',
      },
      'http-bind': { value: 'HOST:PORT', help: '/healthz, /readyz and /metrics ($POD_IP:9090)' },
      identity: { value: 'NAME', help: 'unique name among operators ($POD_NAME and $POD_UID)' },
      'log-level': { value: 'LEVEL', help: 'error, warn, info or debug ($REHOME_LOG_LEVEL, info)' },
      policy: {
        value: 'JSON',
        help: 'what SipClusters may use, as `policy` of the Helm chart ($REHOME_POLICY); nothing by default',
      },
    },
    notes: [
      'In a pod it needs no options: it uses its ServiceAccount. If there are several operators, one of them leads.',
      'The exit code is 0 after SIGTERM or SIGINT, 2 if an option is wrong, and 1 if the operator cannot run.',
    ],
  },
  status: {
    group: CALLS,
    operands: ['[SIPCLUSTER]'],
    summary: 'show whether calls work and are protected, the problems, the pods and the targets',
    options: {
      check: {
        help: 'show only problems; exit with 0 for none, 1 for warnings, 2 if one is critical, 3 if no pod answers',
      },
      ...POD_OPTIONS,
      output: {
        ...LIST_OUTPUT,
        help: 'wide: also listeners, media relays, re-homes and shards; json: the reports of the pods as they are',
      },
    },
    notes: [
      'The pods are asked through the Kubernetes API; without SIPCLUSTER, the pods of all SipClusters are asked.',
    ],
  },
  calls: {
    group: CALLS,
    operands: ['[SIPCLUSTER]'],
    summary: 'list live calls, or those that have ended',
    options: {
      ...SELECTION_OPTIONS,
      state: {
        value: 'STATE',
        choices: ['early', 'confirmed'],
        help: 'only calls in this state: early or confirmed',
      },
      account: {
        value: 'NAME',
        help: 'only calls from or to this account; with --ended, only calls billed to it',
      },
      target: { value: 'NAME', help: 'only calls to this target' },
      status: {
        value: 'CODE',
        help: 'list the ended calls whose caller got this response, such as 503 or 5xx',
      },
      away: { help: 'only calls with an endpoint that may still send elsewhere' },
      ended: { help: 'list ended and refused calls instead, as far as the pods remember them' },
      since: { value: 'TIME', help: 'list the calls that have ended since then, such as 10m or 14:03' },
      until: { value: 'TIME', help: 'list the ended calls that began by then' },
      limit: { value: 'N', help: 'maximum number of calls of each pod (100, or 10000 as CSV)' },
      ...POD_OPTIONS,
      output: {
        ...LIST_OUTPUT,
        choices: ['wide', 'json', 'csv'],
        help: `${LIST_OUTPUT.help}; csv: for a spreadsheet`,
      },
    },
    notes: [
      'The pods are asked through the Kubernetes API; without SIPCLUSTER, the pods of all SipClusters are asked.',
      'A number may be spelt in any way, such as 030 123456, 004930123456 or tel:+49-30-123456, and its beginning is enough. Times of day are in the time zone of this machine.',
      'For an ended call, TALK is the time from answer to end, IN>OUT the transports of caller and callee, and STATUS the final response that the caller got.',
    ],
  },
  registrations: {
    group: CALLS,
    operands: ['[SIPCLUSTER]'],
    summary: 'list the phones that have registered through the pods',
    options: {
      party: { value: 'TEXT', help: 'only phones with this number or text in their account' },
      source: { value: 'ADDRESS', help: 'only phones that send from this IP address' },
      listener: { value: 'NAME', help: 'only phones at this listener' },
      shard: { value: 'SHARD', help: 'only phones of this shard' },
      limit: { value: 'N', help: 'maximum number of phones of each pod (100)' },
      ...POD_OPTIONS,
      output: LIST_OUTPUT,
    },
    notes: ['"rehome status" shows the registrations of the pods at their targets.'],
  },
  trace: {
    group: CALLS,
    operands: ['[SIPCLUSTER]'],
    summary: 'show the SIP messages of recent calls and registrations, and what the pods decided',
    options: {
      ...SELECTION_OPTIONS,
      ...TRACE_OPTIONS,
      ...SOURCE_OPTIONS,
    },
    notes: [
      'Each call is one ladder, across both legs and all pods. Its last line says who ended it and why, or what is missing. A dotted arrow is a message that the pod wrote itself, "x3" counts retransmissions, and "*" is a decision (docs/operate/tracing.md).',
      'The exit code is 1 if a pod did not answer or keeps no messages; with --url, only the listed pods affect it. The ladders of the other pods are still shown.',
    ],
  },
  report: {
    group: CALLS,
    operands: ['[SIPCLUSTER]'],
    summary: 'write an archive for a bug report, without secrets or telephone numbers',
    options: {
      file: { short: 'f', value: 'FILE', help: 'where to write it; rehome-report-TIME.tar.gz by default' },
      'with-numbers': { help: 'keep telephone numbers, and the CDRs in the logs' },
      log: { value: 'FILE', help: 'without Kubernetes: the log, if it is not in the journal' },
      ...CHANGE_OPTIONS,
    },
    notes: [
      'The archive has the versions, the spec or config, the status of each pod, and the last 5,000 lines of the logs. On Kubernetes, it also has the Events and objects of the SipCluster. Without Kubernetes, config and log are those of this machine.',
      'What cannot be read is named, and left out. The exit code is 1 only if nothing can be read.',
    ],
  },
  ui: {
    group: CALLS,
    operands: ['[SIPCLUSTER]'],
    summary: 'serve a page with pods, targets and relays, and the ladders of calls',
    options: {
      port: { value: 'N', default: '0', help: 'port on 127.0.0.1 (any free port)' },
      open: { help: 'open the page with $BROWSER, or else in the default browser' },
      ...CHANGE_OPTIONS,
    },
    notes: ['It prints the URL, which has a secret, and runs until Ctrl-C. The page changes nothing.'],
  },
  move: {
    group: CALLS,
    operands: ['SHARD', 'POD'],
    summary: 'move the calls of a shard to a pod',
    options: CHANGE_OPTIONS,
    notes: ['"rehome status -w" shows the progress.'],
  },
  'move-calls': {
    group: CALLS,
    operands: ['[SIPCLUSTER]'],
    summary: 'move selected calls to a pod, site or server, or their media to a relay, or show the progress',
    options: {
      'to-pod': { value: 'POD', help: 'pod that gets the calls' },
      'to-site': { value: 'SITE', help: 'site whose pods get the calls' },
      'to-server': { value: 'HOST:PORT', help: 'server that replaces the current server of each call' },
      'to-relay': { value: 'HOST:PORT', help: 'media relay that gets the media of the calls' },
      ...ACTION_OPTIONS,
      rate: {
        value: 'N',
        help: 'maximum calls per second on each pod; as fast as "rehoming" allows by default',
      },
      'dry-run': { help: 'only list the calls that would move' },
      yes: { short: 'y', help: 'ask nothing, and move only whole matches' },
      pause: { help: 'pause the move' },
      resume: { help: 'continue a paused move' },
      cancel: { help: 'end the move; calls that have moved stay there' },
      watch: {
        short: 'w',
        help: 'show changes until the move has ended; with a destination, exit with 1 if a call has failed',
      },
      ...CHANGE_OPTIONS,
    },
    notes: [
      NAMED_SIP_CLUSTER,
      'Calls that begin later stay where they are. A call whose endpoint refuses another relay goes back to its previous relay.',
      'A call moves only to a server of its own target, and only if its server has consented.',
      'A call with a private address in one site does not move to another site. A SipCluster moves the calls of its own site.',
      PARTIAL_MATCHES,
      'To empty a pod, a site or a relay, use "rehome cordon".',
    ],
  },
  drill: {
    group: CALLS,
    operands: ['[SIPCLUSTER]'],
    summary: 'move one test call through all pods, to see whether its peers would survive a failover',
    options: {
      ...ACTION_OPTIONS,
      count: { value: 'N', choices: ['1'], help: '1: if several calls match, take one of them at random' },
      yes: { short: 'y', help: 'ask nothing, and take only a whole match' },
      strict: { help: 'exit with 1 also if the drill is incomplete' },
      output: { short: 'o', value: 'FORMAT', choices: ['json'], help: 'json: the steps and the verdict' },
      ...CHANGE_OPTIONS,
    },
    notes: [
      NAMED_SIP_CLUSTER,
      'It touches no other call, but a peer that does not follow may drop the test call. The exit code is 1 if the drill fails.',
      'On a terminal it waits for the call, and at the end asks you to hold and hang up. Without a terminal it leaves the call up, and its best verdict is INCOMPLETE.',
      PARTIAL_MATCHES,
    ],
  },
  hangup: {
    group: CALLS,
    operands: ['[SIPCLUSTER]'],
    summary: 'end selected calls, answered or ringing',
    options: {
      ...ACTION_OPTIONS,
      account: { value: 'NAME', help: 'only calls from or to this account' },
      'dry-run': { help: 'only list the calls that would end' },
      yes: { short: 'y', help: 'end several calls without asking, but only whole matches' },
      ...CHANGE_OPTIONS,
    },
    notes: [
      NAMED_SIP_CLUSTER,
      'It needs a filter, and waits until the calls have ended. Calls that begin later are not affected. The exit code is 1 if no call matches, or if a call may still be up.',
      PARTIAL_MATCHES,
      'In Kubernetes, you need the right to patch the SipCluster. Elsewhere, the token has to be http.adminToken.',
    ],
  },
  cordon: {
    group: CALLS,
    operands: ['[POD...]'],
    summary: 'send no new calls to a pod or site and move its live calls away',
    options: {
      site: { value: 'SITE', help: 'drain all pods of this site, in static mode' },
      to: { value: 'SITE', help: 'with --site, the site that gets the calls; any other one by default' },
      reason: { value: 'TEXT', default: 'rehome cordon', help: 'reason that status and Events show' },
      force: { help: 'cordon POD even if that drops calls, or leaves no pod for them' },
      'no-wait': { help: 'do not wait to see whether the peers follow' },
      ...CHANGE_OPTIONS,
    },
    notes: [
      'A few calls of each peer move first. If the peer does not follow, its other calls stay, and the exit code is 1.',
      'The cordon of the last ready pod, or of the only pod that reaches a target in use, waits, and the exit code is 1.',
      '"kubectl cordon" and "kubectl drain" do the same for the pods of a node.',
      'In Kubernetes, POD can also be the pod of a media relay, or a node.',
      'POD can also be a server of a target, as ADDRESS:PORT. It keeps its calls.',
      'A media relay, as ADDRESS:PORT of its control port, gets no new calls, and is emptied.',
      'In Kubernetes, spec.sites.drainTo drains a site.',
    ],
  },
  uncordon: {
    group: CALLS,
    operands: ['[POD...]'],
    summary: 'let a pod, a site or a server take calls again',
    options: {
      site: { value: 'SITE', help: 'end the drain of this site; its shards return' },
      ...CHANGE_OPTIONS,
    },
    notes: [],
  },
  restart: {
    group: CALLS,
    operands: ['[SIPCLUSTER]'],
    summary: 'restart the pods one at a time, and stop if calls do not follow',
    options: {
      force: { help: 'go on even if peers do not follow or pods are down, which may drop calls' },
      'no-wait': { help: 'in Kubernetes, only begin the rollout' },
      ...CHANGE_OPTIONS,
    },
    notes: [
      'In Kubernetes, the operator replaces the pods. The command waits for the rollout, and exits with 1 if the rollout is stuck.',
      'Elsewhere, each proxy drains and then runs its own command again, with the installed release and its config file. The token has to be http.adminToken.',
    ],
  },
  admit: {
    group: CALLS,
    operands: ['POD'],
    summary: 'restore the vote of a member that has lost its disk, in static mode',
    options: { url: URL_OPTION, config: CONFIG_OPTION },
    notes: [
      'It issues the roster again, under the next number. No pod restarts. An operator does this by itself.',
    ],
  },
  init: {
    group: OFFLINE,
    operands: [],
    summary: 'write a config, its keys and the files that start it, for machines without Kubernetes',
    options: INIT_OPTIONS,
    notes: [
      'Calls from the trunk go to the servers, and calls from the servers go to the trunk. It overwrites nothing.',
    ],
  },
  plan: {
    group: OFFLINE,
    operands: [],
    summary: 'check a spec, and show what it changes for pods and calls',
    options: { ...PLAN_OPTIONS, ...CLUSTER_OPTIONS },
    notes: [
      'Nothing is changed. The exit code is 2 if a spec has problems.',
      'Without --live or --from, it lists the steps of the operator. Only --live needs a cluster.',
    ],
  },
  crds: {
    group: OFFLINE,
    operands: [],
    summary: 'print the CustomResourceDefinitions of SipCluster and DialogShard',
    options: {},
    notes: ['To install them: rehome crds | kubectl apply --server-side -f -'],
  },
  completion: {
    group: OFFLINE,
    operands: ['SHELL'],
    summary: 'print a completion script for bash, zsh or fish',
    options: {},
    notes: [
      'For the current shell: source <(rehome completion bash)',
      'For fish: rehome completion fish > ~/.config/fish/completions/rehome.fish',
    ],
  },
  local: {
    group: LOCAL,
    operands: [],
    summary: 'run Kubernetes on this machine, with pods as processes and an operator',
    options: {
      filename: {
        short: 'f',
        value: 'FILE',
        repeats: true,
        help: 'apply a file, such as examples/local.yaml; may be repeated',
      },
      nodes: { value: 'N', default: '3', help: 'number of nodes (3)' },
      zones: { value: 'A,B,...', default: 'a,b,c', help: 'zones of the nodes, in turn (a,b,c)' },
      network: { value: 'N', help: 'addresses of pods are 127.0.N.11 and up (the first free N from 60)' },
      port: { value: 'N', default: '0', help: 'port of the API server on 127.0.0.1 (any free port)' },
      'no-operator': { help: 'run no operator' },
      keep: { help: 'keep logs and volumes at the end' },
    },
    notes: [
      'It writes a kubeconfig into $REHOME_LOCAL_DIR, by default in the temporary directory. Ctrl-C ends it and all its pods.',
    ],
  },
  kill: {
    group: LOCAL,
    operands: ['POD...'],
    summary: 'kill the process of a pod (kill -9)',
    options: CLUSTER_OPTIONS,
    notes: [ONLY_LOCAL],
  },
  pause: {
    group: LOCAL,
    operands: ['POD...'],
    summary: 'pause the process of a pod (SIGSTOP), as if its machine hung',
    options: CLUSTER_OPTIONS,
    notes: [ONLY_LOCAL],
  },
  resume: {
    group: LOCAL,
    operands: ['POD...'],
    summary: 'resume the process of a paused pod (SIGCONT)',
    options: CLUSTER_OPTIONS,
    notes: [ONLY_LOCAL],
  },
  phones: {
    group: LOCAL,
    operands: [],
    summary: 'run callers and callees for tests of a cluster',
    options: {
      'sip-bind': {
        value: 'HOST:PORT',
        help: 'callees, over UDP and TCP ($POD_IP:5060); callers get ports of their own',
      },
      'http-bind': {
        value: 'HOST:PORT',
        help: 'API that starts, ends and reports runs of calls ($POD_IP:8080)',
      },
    },
    notes: [
      'Caller and callee of a call must be in one process, which compares what both saw. test/kubernetes/README.md has the API.',
      'To list registered phones, use "rehome registrations".',
    ],
  },
  demo: {
    group: LOCAL,
    operands: [],
    summary: 'watch live calls survive a kill -9, a drain and a scale-out',
    options: {
      calls: { value: 'N', help: 'number of calls (300, or 20 with --media or --servers)' },
      static: { help: 'without Kubernetes: three proxies, one kill -9' },
      media: {
        help: 'the same with audio through two media relays (rtpengine), one of which is killed, too',
      },
      servers: { help: 'two voice agents instead: one is killed, then the other one is drained' },
      sites: { help: 'five pods in three sites instead: one pod is killed, then its whole site dies' },
      phone: {
        help: 'your own call instead: dial an echo number with a softphone, and press a key to kill its pod',
      },
      listen: {
        value: 'ADDRESS',
        help: 'with --phone, an IPv4 address of this machine for a phone in the LAN (127.0.0.1)',
      },
      ui: { help: 'show it in a browser with "rehome ui", and keep the cluster until Ctrl-C' },
      plain: { help: 'no colours and no moving line, as without a terminal' },
    },
    notes: [
      'The exit code is 0 only if nothing was lost. With --phone, the demo runs until you end it, and does not judge your calls.',
    ],
  },
} satisfies Record<string, CommandSpec>;

export const COMMANDS: Readonly<Record<CommandName, CommandSpec>> = SPECS;

export function isCommand(name: string): name is CommandName {
  return Object.hasOwn(COMMANDS, name);
}
