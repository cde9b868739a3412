apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: sipclusters.sip.rehome.dev
spec:
  group: sip.rehome.dev
  scope: Namespaced
  names:
    kind: SipCluster
    listKind: SipClusterList
    plural: sipclusters
    singular: sipcluster
    shortNames:
      - sipc
    categories:
      - rehome
  versions:
    - name: v1alpha1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          description: "A cluster of SIP proxy pods that keeps calls alive when a pod or its node is lost: each call is replicated to other pods, one of which takes it over and sends its own address to both endpoints. The operator creates the pods, a Service for new calls, and the DialogShards."
          required:
            - spec
          properties:
            apiVersion:
              type: string
              description: Version of the schema of this object.
            kind:
              type: string
              description: Kind of this object.
            metadata:
              type: object
              properties:
                name:
                  type: string
            spec:
              required:
                - listeners
              type: object
              properties:
                replicas:
                  description: "Number of proxy pods; `kubectl scale` changes it. Calls are moved off a pod before it is removed. From 1 to 50. Default: 3."
                  minimum: 1
                  maximum: 50
                  default: 3
                  nullable: true
                  type: integer
                shards:
                  description: "Number of shards (DialogShards) that the operator creates. Calls are distributed over the shards and move with them. Use at least one per pod, preferably four. The number can only grow, because the calls of a removed shard would have no owner. From 1 to 1024. Default: 12."
                  minimum: 1
                  maximum: 1024
                  default: 12
                  nullable: true
                  type: integer
                  x-kubernetes-validations:
                    - rule: self >= oldSelf
                      message: "shards can only grow: the calls of a removed shard would have no owner"
                image:
                  description: "Container image of the pods. A change replaces the pods. It is part of the manifest of a pod. Default: rehome:0.10.0."
                  x-kubernetes-validations:
                    - rule: self.matches(r"^([A-Za-z0-9.-]+(:[0-9]+)?/)?[a-z0-9]+([._/-]+[a-z0-9]+)*(:[A-Za-z0-9_][A-Za-z0-9_.-]*)?(@[a-z0-9]+:[0-9a-f]+)?$")
                      message: must be the name of an image, such as registry.example/rehome:0.10.0
                  maxLength: 512
                  default: rehome:0.10.0
                  nullable: true
                  type: string
                podTemplate:
                  description: Additional fields of the pods, named as in a PodSpec. After a change the pods are drained and replaced one at a time. If the API server rejects a pod, the Event PodRefused says why, and the existing pods keep running. A change replaces the pods. It is part of the manifest of a pod.
                  default: {}
                  nullable: true
                  type: object
                  properties:
                    labels:
                      description: Additional labels of the pods. Keys that start with sip.rehome.dev/ are reserved for the operator.
                      maxProperties: 64
                      default: {}
                      nullable: true
                      type: object
                      additionalProperties:
                        x-kubernetes-validations:
                          - rule: self.matches(r"^(?:[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?$")
                            message: must be a name of letters, digits, ".", "-" and "_", or empty
                        maxLength: 63
                        type: string
                      x-kubernetes-validations:
                        - rule: self.all(key, !key.startsWith('sip.rehome.dev/'))
                          message: keys that start with sip.rehome.dev/ are reserved for the operator
                    annotations:
                      description: Additional annotations of the pods. Keys that start with sip.rehome.dev/ are reserved for the operator.
                      maxProperties: 64
                      default: {}
                      nullable: true
                      type: object
                      additionalProperties:
                        type: string
                      x-kubernetes-validations:
                        - rule: self.all(key, !key.startsWith('sip.rehome.dev/'))
                          message: keys that start with sip.rehome.dev/ are reserved for the operator
                    resources:
                      description: CPU and memory of a pod, in quantities such as 500m and 256Mi.
                      default: {}
                      nullable: true
                      type: object
                      properties:
                        requests:
                          description: Resources that the scheduler reserves for a pod. A new pod requests 250m of CPU and 256Mi of memory, each unless a request, a limit or a LimitRange says otherwise. With a CPU request of 0, a pod on a full node can be starved until the others consider it dead.
                          maxProperties: 64
                          nullable: true
                          type: object
                          additionalProperties:
                            pattern: ^\+?([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][+-]?[0-9]+|[numkMGTPE]|[KMGTPE]i)?$
                            maxLength: 32
                            minimum: 0
                            maximum: 9007199254740991
                            x-kubernetes-preserve-unknown-fields: true
                        limits:
                          description: "Maximum resources of a pod. Avoid a CPU limit: throttling causes pauses that the others can mistake for its death."
                          maxProperties: 64
                          nullable: true
                          type: object
                          additionalProperties:
                            pattern: ^\+?([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][+-]?[0-9]+|[numkMGTPE]|[KMGTPE]i)?$
                            maxLength: 32
                            minimum: 0
                            maximum: 9007199254740991
                            x-kubernetes-preserve-unknown-fields: true
                    nodeSelector:
                      description: Labels that a node must have, in addition to those in `spec.nodeSelector`.
                      maxProperties: 64
                      nullable: true
                      type: object
                      additionalProperties:
                        x-kubernetes-validations:
                          - rule: self.matches(r"^(?:[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?$")
                            message: must be a name of letters, digits, ".", "-" and "_", or empty
                        maxLength: 63
                        type: string
                    affinity:
                      description: Scheduling constraints (core/v1 Affinity). Unless it has a `podAntiAffinity`, the pods prefer different nodes and zones.
                      nullable: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    tolerations:
                      description: Taints that the pods tolerate.
                      maxItems: 64
                      default: []
                      nullable: true
                      type: array
                      items:
                        type: object
                        properties:
                          key:
                            description: Key of the taint; any key if left out.
                            x-kubernetes-validations:
                              - rule: self.matches(r"^(?:[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?/)?[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                                message: must be a name, optionally after a domain, such as example.org/name
                            maxLength: 317
                            nullable: true
                            type: string
                          operator:
                            description: "Exists ignores the value of the taint. Default: Equal. Values: Exists, Equal."
                            nullable: true
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.upperAscii() in ['EXISTS', 'EQUAL']
                                message: must be one of Exists, Equal
                          value:
                            description: Value of the taint; only for operator Equal.
                            x-kubernetes-validations:
                              - rule: self.matches(r"^(?:[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?$")
                                message: must be a name of letters, digits, ".", "-" and "_", or empty
                            maxLength: 63
                            nullable: true
                            type: string
                          effect:
                            description: "Effect of the taint; any effect if left out. Values: NoSchedule, PreferNoSchedule, NoExecute."
                            nullable: true
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.upperAscii() in ['NOSCHEDULE', 'PREFERNOSCHEDULE', 'NOEXECUTE']
                                message: must be one of NoSchedule, PreferNoSchedule, NoExecute
                          tolerationSeconds:
                            description: Seconds that a pod stays on a node with a NoExecute taint; forever if left out. A duration from 0s to 8760h.
                            nullable: true
                            pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                            maxLength: 40
                            minimum: 0
                            maximum: 31536000
                            x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                          - rule: has(self.key) || (has(self.operator) && self.operator.upperAscii() in ['EXISTS'])
                            message: "a toleration without key needs operator: Exists"
                          - rule: "!(has(self.operator) && self.operator.upperAscii() in ['EXISTS']) || !has(self.value) || self.value == ''"
                            message: "value is only for operator: Equal"
                          - rule: "!has(self.tolerationSeconds) || (has(self.effect) && self.effect.upperAscii() in ['NOEXECUTE'])"
                            message: "tolerationSeconds is only for effect: NoExecute"
                    topologySpreadConstraints:
                      description: How the pods of this cluster are spread over nodes and zones.
                      maxItems: 64
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - topologyKey
                        - whenUnsatisfiable
                      default: []
                      nullable: true
                      type: array
                      items:
                        required:
                          - topologyKey
                        type: object
                        properties:
                          maxSkew:
                            description: "Maximum difference between the numbers of pods in two domains. From 1 to 64. Default: 1."
                            minimum: 1
                            maximum: 64
                            default: 1
                            nullable: true
                            type: integer
                          topologyKey:
                            description: Node label whose values are the domains.
                            x-kubernetes-validations:
                              - rule: self.matches(r"^(?:[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?/)?[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                                message: must be a name, optionally after a domain, such as example.org/name
                            maxLength: 317
                            type: string
                          whenUnsatisfiable:
                            description: "Whether a pod that would exceed maxSkew is scheduled. Values: DoNotSchedule, ScheduleAnyway. Default: ScheduleAnyway."
                            default: ScheduleAnyway
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.upperAscii() in ['DONOTSCHEDULE', 'SCHEDULEANYWAY']
                                message: must be one of DoNotSchedule, ScheduleAnyway
                    priorityClassName:
                      description: PriorityClass of the pods.
                      x-kubernetes-validations:
                        - rule: self.matches(r"^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$")
                          message: 'must be the name of a Kubernetes object: lower-case letters, digits, "." and "-"'
                      maxLength: 253
                      nullable: true
                      type: string
                    serviceAccountName:
                      description: ServiceAccount of the pods; its token is not mounted.
                      x-kubernetes-validations:
                        - rule: self.matches(r"^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$")
                          message: 'must be the name of a Kubernetes object: lower-case letters, digits, "." and "-"'
                      maxLength: 253
                      nullable: true
                      type: string
                    imagePullPolicy:
                      description: "When the image is pulled. Default: as Kubernetes decides. Values: Always, IfNotPresent, Never."
                      nullable: true
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.upperAscii() in ['ALWAYS', 'IFNOTPRESENT', 'NEVER']
                          message: must be one of Always, IfNotPresent, Never
                    imagePullSecrets:
                      description: "The Secrets with the credentials of the image registry, each as `{ name: NAME }` or as its name."
                      maxItems: 64
                      default: []
                      nullable: true
                      type: array
                      items:
                        x-kubernetes-preserve-unknown-fields: true
                        required:
                          - name
                    dnsConfig:
                      description: Additional name servers, search domains and options (core/v1 PodDNSConfig).
                      nullable: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    hostAliases:
                      description: Additional entries of /etc/hosts (core/v1 HostAlias).
                      maxItems: 64
                      nullable: true
                      type: array
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    env:
                      description: Additional environment variables. They cannot replace those that the operator sets, such as POD_NAME.
                      maxItems: 64
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      default: []
                      nullable: true
                      type: array
                      items:
                        required:
                          - name
                        type: object
                        properties:
                          name:
                            description: Name of the variable.
                            x-kubernetes-validations:
                              - rule: self.matches(r"^[-._a-zA-Z][-._a-zA-Z0-9]*$")
                                message: must be the name of an environment variable, such as LOG_LEVEL
                            maxLength: 253
                            type: string
                          value:
                            description: Value of the variable.
                            nullable: true
                            type: string
                          valueFrom:
                            description: Source of the value (core/v1 EnvVarSource).
                            nullable: true
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                        x-kubernetes-validations:
                          - rule: "!(has(self.value) && has(self.valueFrom))"
                            message: a variable has either value or valueFrom
                    securityContext:
                      description: core/v1 PodSecurityContext. Fields that it leaves out keep their defaults, which satisfy Pod Security restricted.
                      nullable: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    containerSecurityContext:
                      description: core/v1 SecurityContext of the container. Fields that it leaves out keep their defaults, which satisfy Pod Security restricted.
                      nullable: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                nodeSelector:
                  description: Labels that a node must have to run the pods. A change replaces the pods. It is part of the manifest of a pod.
                  maxProperties: 64
                  default: {}
                  nullable: true
                  type: object
                  additionalProperties:
                    x-kubernetes-validations:
                      - rule: self.matches(r"^(?:[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?$")
                        message: must be a name of letters, digits, ".", "-" and "_", or empty
                    maxLength: 63
                    type: string
                  x-kubernetes-validations:
                    - rule: self.all(key, !key.startsWith('sip.rehome.dev/'))
                      message: keys that start with sip.rehome.dev/ are reserved for the operator
                hostNetwork:
                  description: "Whether the pods use the network and the address of their node. A node then has room for one pod, or for several with a portStep, and a NetworkPolicy has no effect. A change replaces the pods. It is part of the manifest of a pod. Default: false."
                  default: false
                  nullable: true
                  type: boolean
                ports:
                  description: The ports of the pods that are not listeners. A cluster whose pods already have 7946, 7947 or 9090 with hostNetwork keeps that port until you set another. A change replaces the pods. It decides which sockets the pod binds.
                  nullable: true
                  type: object
                  properties:
                    mesh:
                      description: "UDP and TCP port of the mesh. Default: 7946, or 7613 with hostNetwork. From 1024 to 65535."
                      minimum: 1024
                      maximum: 65535
                      nullable: true
                      type: integer
                    control:
                      description: "TCP port of the control API. Default: 7947, or 7614 with hostNetwork. From 1024 to 65535."
                      minimum: 1024
                      maximum: 65535
                      nullable: true
                      type: integer
                    http:
                      description: "TCP port for health, metrics and the commands. Default: 9090, or 8757 with hostNetwork. From 1024 to 65535."
                      minimum: 1024
                      maximum: 65535
                      nullable: true
                      type: integer
                portStep:
                  description: "Lets pods share an address: pod CLUSTER-K adds K times this number to all of its ports. 0 if each pod has its own address. A change replaces the pods. It decides which sockets the pod binds. From 0 to 1000. Default: 0."
                  minimum: 0
                  maximum: 1000
                  default: 0
                  nullable: true
                  type: integer
                listeners:
                  description: Ports that receive SIP. They are the same on every pod, so that calls can move.
                  minItems: 1
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  type: array
                  items:
                    required:
                      - name
                    type: object
                    properties:
                      name:
                        description: Name of the listener. Routes refer to it, and calls that move keep it. A change replaces the pods. It decides which sockets the pod binds.
                        x-kubernetes-validations:
                          - rule: self.matches(r"^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                            message: must be a name of letters, digits, ".", "-" and "_"
                        maxLength: 63
                        type: string
                      transports:
                        description: "Transports of the listener, all on its port. A change replaces the pods. It decides which sockets the pod binds. Values: UDP, TCP, TLS, WS, WSS. Default: UDP."
                        minItems: 1
                        maxItems: 5
                        default:
                          - UDP
                        nullable: true
                        type: array
                        items:
                          type: string
                          maxLength: 32
                          x-kubernetes-validations:
                            - rule: self.upperAscii() in ['UDP', 'TCP', 'TLS', 'WS', 'WSS']
                              message: must be one of UDP, TCP, TLS, WS, WSS
                      sources:
                        description: "Networks, addresses and host names that may send out-of-dialog requests, such as an INVITE; others get 403, or a challenge if the listener has `accounts`. A name stands for all its addresses and for the servers in its SRV records. `any` stands for everyone; it cannot be combined with `accounts`, and routes from such a listener to a trunk need a `match.source`. Default: the addresses of the targets on this side of the proxy, and the `sources` of the targets that this listener faces (docs/start/concepts.md#who-may-call). Everyone gets an answer to OPTIONS."
                        minItems: 1
                        maxItems: 10000
                        nullable: true
                        type: array
                        items:
                          pattern: ^(((25[0-5]|2[0-4]\d|[01]?\d?\d)[.]){3}(25[0-5]|2[0-4]\d|[01]?\d?\d)(/0?([0-2]?\d|3[0-2]))?|[0-9A-Fa-f]*:[0-9A-Fa-f:.]*(/(0?\d?\d|1[01]\d|12[0-8]))?|([A-Za-z]|\d+[Xx-]|\d[0-9.Xx-]*[A-WYZa-wyz])[A-Za-z0-9.-]*)$
                          maxLength: 253
                          type: string
                      accounts:
                        description: Lets endpoints outside `sources` in with a user name and password, and accepts their REGISTER unless a route takes it.
                        required:
                          - secretName
                        nullable: true
                        type: object
                        properties:
                          secretName:
                            description: Name of a Secret in the same namespace. Each of its keys is a CSV table with the columns `username`, either `password` or `ha1`, and optionally `number`, `enabled` and `maxCalls`. Changes need no restart. Pods mount the Secret, so a name that is new to the cluster, or no longer used in it, replaces the pods. New contents do not.
                            x-kubernetes-validations:
                              - rule: self.matches(r"^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$")
                                message: 'must be the name of a Kubernetes object: lower-case letters, digits, "." and "-"'
                            maxLength: 253
                            type: string
                          realm:
                            description: "Realm of the challenges. A column `ha1` must have been computed with it. Default: rehome."
                            x-kubernetes-validations:
                              - rule: self.matches(r"^[^\r\n]+$")
                                message: must be a single line of text
                            maxLength: 1024
                            nullable: true
                            type: string
                          algorithms:
                            description: "The algorithms that are offered, in this order. Many clients read only the first challenge, and know only MD5. SHA-256 needs a column `password` or `ha1_sha256`, and is always accepted. Default: MD5. Values: MD5, SHA-256."
                            minItems: 1
                            maxItems: 2
                            nullable: true
                            type: array
                            items:
                              type: string
                              maxLength: 32
                              x-kubernetes-validations:
                                - rule: self.upperAscii() in ['MD5', 'SHA-256']
                                  message: must be one of MD5, SHA-256
                      trusted:
                        description: "Whether the endpoints of the listener are trusted (RFC 3325). If not, the headers in `topologyHiding.untrustedHeaders` and any `verstat` are removed from their messages, and they are not shown an identity whose Privacy header withholds it. Default: false for a listener that has `accounts` or is open to anyone, otherwise true."
                        nullable: true
                        type: boolean
                      dialing:
                        description: How the endpoints write telephone numbers. Routes, tables, hooks, hash keys, searches and CDRs then have their public numbers in E.164. What is sent changes only with `format` in a `rewrite`.
                        required:
                          - country
                        nullable: true
                        type: object
                        properties:
                          country:
                            description: ISO 3166 code, such as DE, GB or US. Put 'NO' in quotes.
                            pattern: ^[A-Za-z]{2}$
                            maxLength: 2
                            type: string
                          areaCode:
                            description: Area code of local numbers, in quotes. Without it, they stay as they are.
                            x-kubernetes-validations:
                              - rule: type(self) in [string]
                                message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                            pattern: ^[0-9]{1,6}$
                            maxLength: 6
                            x-kubernetes-int-or-string: true
                            nullable: true
                          international:
                            description: Whether a public number without `+` or `0` begins with its country code.
                            nullable: true
                            type: boolean
                      endpoints:
                        description: How the endpoints of the listener are reached.
                        default: {}
                        nullable: true
                        type: object
                        properties:
                          reach:
                            description: "Where requests to an endpoint go if no proxy has put itself into the route. Contact: to the address in its Contact. Source: to the address that it last sent from. Auto: to the source if the Contact is not where the endpoint is, as behind NAT, otherwise to the Contact. Set Contact if endpoints send through a gateway that lets nothing back in. Values: Auto, Contact, Source. Default: Auto."
                            default: Auto
                            nullable: true
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.upperAscii() in ['AUTO', 'CONTACT', 'SOURCE']
                                message: must be one of Auto, Contact, Source
                          media:
                            description: "What the endpoints are offered first. SRTP and WebRTC need `media` in each route from or via the listener. A call keeps what it has negotiated. RTP: plain RTP. SRTP: keys in the session description (RFC 4568). WebRTC: DTLS-SRTP with ICE, as browsers do. Values: RTP, SRTP, WebRTC. Default: RTP."
                            default: RTP
                            nullable: true
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.upperAscii() in ['RTP', 'SRTP', 'WEBRTC']
                                message: must be one of RTP, SRTP, WebRTC
                          mediaInterface:
                            description: "Interface of the media relays that the endpoints send their media to. For rtpengine, a name from `--interface=NAME/ADDRESS`. For RTPProxy, `internal` or `external` for the addresses of `-l INTERNAL/EXTERNAL`, or a label from `-l LABEL@ADDRESS`. Default: the default interface of the relay."
                            x-kubernetes-validations:
                              - rule: self.matches(r"^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                                message: must be a name of letters, digits, ".", "-" and "_"
                            maxLength: 63
                            nullable: true
                            type: string
                      origins:
                        description: "Origins of the web pages that may open a WebSocket, such as https://phone.example; others get 403. Clients other than browsers send none and may connect. Default: any."
                        minItems: 1
                        maxItems: 64
                        nullable: true
                        type: array
                        items:
                          x-kubernetes-validations:
                            - rule: self.matches(r"^[Hh][Tt][Tt][Pp][Ss]?://[A-Za-z0-9.:\[\]-]+/?$")
                              message: must be an origin such as https://phone.example
                          maxLength: 300
                          type: string
                      proxyProtocol:
                        description: Reads the address of each client from the header of the PROXY protocol, version 1 or 2, over TCP, TLS, WS and WSS. `sources`, bans, limits, CDRs and logs then see the client instead of the load balancer.
                        required:
                          - from
                        nullable: true
                        type: object
                        properties:
                          from:
                            description: Networks and addresses of the load balancers. Each of their connections must begin with the header. Others may connect directly, without the header. Whoever is listed here can claim any address.
                            minItems: 1
                            maxItems: 10000
                            type: array
                            items:
                              pattern: ^(((25[0-5]|2[0-4]\d|[01]?\d?\d)[.]){3}(25[0-5]|2[0-4]\d|[01]?\d?\d)(/0?([0-2]?\d|3[0-2]))?|[0-9A-Fa-f]*:[0-9A-Fa-f:.]*(/(0?\d?\d|1[01]\d|12[0-8]))?)$
                              maxLength: 49
                              type: string
                          terminatesTls:
                            description: "Whether the load balancers terminate TLS, and pass on plain text. All their connections then count as TLS or WSS, and the listener needs no certificate. It cannot have TCP, WS or `tls.clients`. Default: false."
                            nullable: true
                            type: boolean
                      tls:
                        description: Certificates of the listener, for TLS and WSS. Renewed certificates take effect without a restart. Without them, TLS only connects to targets.
                        required:
                          - secretNames
                        nullable: true
                        type: object
                        properties:
                          secretNames:
                            description: Secrets of type kubernetes.io/tls in the same namespace, as cert-manager creates them. A client gets the one for the server name that it asks for, or else the first. A change replaces the pods. Pods mount the Secret when they start.
                            minItems: 1
                            maxItems: 16
                            type: array
                            items:
                              x-kubernetes-validations:
                                - rule: self.matches(r"^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$")
                                  message: 'must be the name of a Kubernetes object: lower-case letters, digits, "." and "-"'
                              maxLength: 253
                              type: string
                          clients:
                            description: Makes clients show a certificate that one of these CAs has issued. Without it, clients need none.
                            required:
                              - secretName
                            nullable: true
                            type: object
                            properties:
                              secretName:
                                description: Name of a Secret in the same namespace with the CA certificates, under `ca.crt`. A change replaces the pods. Pods mount the Secret when they start.
                                x-kubernetes-validations:
                                  - rule: self.matches(r"^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$")
                                    message: 'must be the name of a Kubernetes object: lower-case letters, digits, "." and "-"'
                                maxLength: 253
                                type: string
                              names:
                                description: "Domains of clients. The certificate must have one of them, as a DNS name or SIP URI (RFC 5922). Default: any."
                                minItems: 1
                                maxItems: 256
                                nullable: true
                                type: array
                                items:
                                  type: string
                              otherPurposes:
                                description: "Purposes (extended key usage) that are accepted besides clientAuth. serverAuth: the certificate of a server, as public CAs issue it. sipDomain: the purpose of RFC 5924. Chain, dates and names are still checked. Such a client may send only one issuer of each certificate, and TLS sessions are not resumed. With a public CA, also set `names`. Default: none. Values: serverAuth, sipDomain."
                                minItems: 1
                                maxItems: 2
                                nullable: true
                                type: array
                                items:
                                  type: string
                                  maxLength: 32
                                  x-kubernetes-validations:
                                    - rule: self.upperAscii() in ['SERVERAUTH', 'SIPDOMAIN']
                                      message: must be one of serverAuth, sipDomain
                      port:
                        description: "Port on the address of the pod, for all transports of the listener. A change replaces the pods. It decides which sockets the pod binds. From 1 to 65535. Default: 5060."
                        minimum: 1
                        maximum: 65535
                        default: 5060
                        nullable: true
                        type: integer
                      hostPort:
                        description: "Whether the port is also opened on the node (hostPort). A node then has room for one such pod, or for several with a portStep. A change replaces the pods. It is part of the manifest of a pod. Default: false."
                        default: false
                        nullable: true
                        type: boolean
                      advertise:
                        description: Address and port that a pod puts into Contact and Via. Endpoints send all later messages of a call there, unless the listener has a `contact`. A change replaces the pods. The endpoints of running calls send to this address.
                        default: {}
                        nullable: true
                        type: object
                        properties:
                          from:
                            description: "Source of the address. PodIP: the pod. HostIP: the internal address of its node. NodeExternalIP: the external address of its node. Annotation: an annotation of the pod. Map: a map by pod name. Values: PodIP, HostIP, NodeExternalIP, Annotation, Map. Default: PodIP."
                            default: PodIP
                            nullable: true
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.upperAscii() in ['PODIP', 'HOSTIP', 'NODEEXTERNALIP', 'ANNOTATION', 'MAP']
                                message: must be one of PodIP, HostIP, NodeExternalIP, Annotation, Map
                          annotation:
                            description: "Name of the annotation with host or host:port; only for `from: Annotation`. The pod is unready until it has the annotation."
                            x-kubernetes-validations:
                              - rule: self.matches(r"^(?:[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?/)?[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                                message: must be a name, optionally after a domain, such as example.org/name
                            maxLength: 317
                            nullable: true
                            type: string
                          map:
                            description: "host or host:port by pod name (CLUSTER-0, CLUSTER-1 and so on), IPv6 in brackets; only for `from: Map`. Every pod needs an entry."
                            maxProperties: 64
                            nullable: true
                            type: object
                            additionalProperties:
                              x-kubernetes-validations:
                                - rule: self.matches(r"^<?([A-Za-z]+:/*)?(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9.-]+)(:[1-9][0-9]{0,4})?( *;[\w =;-]*)?>?$")
                                  message: must be host or host:port such as 192.0.2.1:5060, IPv6 in brackets
                              maxLength: 261
                              type: string
                          hostname:
                            description: "A name that is advertised in place of the address, as trunks with TLS need it, such as `{pod}.sip.example.com`. {pod}: the name of the pod. {index}: the number at its end. {node}: the name of its node, up to the first dot. {ip}: the address, with hyphens for dots and colons. {site}: `sites.self`."
                            maxLength: 253
                            nullable: true
                            type: string
                          port:
                            description: "Advertised port, if a NAT or firewall changes it. Default: the port of the listener. From 1 to 65535."
                            minimum: 1
                            maximum: 65535
                            nullable: true
                            type: integer
                        x-kubernetes-validations:
                          - rule: (has(self.from) && self.from.upperAscii() in ['MAP']) == has(self.map)
                            message: "map is required for from: Map, and only for that"
                          - rule: (has(self.from) && self.from.upperAscii() in ['ANNOTATION']) == has(self.annotation)
                            message: "annotation is required for from: Annotation, and only for that"
                      contact:
                        description: "An address that outlives pods: host:port, or, for endpoints inside Kubernetes, Service: the cluster IP of the first Service that exposes the listener. Endpoints that use UDP, or the transports in `contactTransports`, get it in Contact instead of the address of a pod, so that a retransmitted request reaches a living pod. It must lead to any living pod, as a load balancer does. The `contact` of a target takes precedence, and applies to all transports."
                        maxLength: 270
                        nullable: true
                        type: string
                      contactTransports:
                        description: "The transports whose endpoints get the `contact`. Add TCP or TLS if endpoints cannot reach the pods, or keep sending to the first Contact of a call. The load balancer must then close the connections of a pod that fails. Default: UDP. Values: UDP, TCP, TLS, WS, WSS."
                        minItems: 1
                        maxItems: 5
                        nullable: true
                        type: array
                        items:
                          type: string
                          maxLength: 32
                          x-kubernetes-validations:
                            - rule: self.upperAscii() in ['UDP', 'TCP', 'TLS', 'WS', 'WSS']
                              message: must be one of UDP, TCP, TLS, WS, WSS
                      reservedAddresses:
                        description: "The addresses or networks that the listener may advertise, such as those that a carrier allows; only for `advertise.from` NodeExternalIP and Annotation. A pod is unready until it has one of them. Default: any."
                        minItems: 1
                        maxItems: 64
                        nullable: true
                        type: array
                        items:
                          x-kubernetes-validations:
                            - rule: self.matches(r"^(((25[0-5]|2[0-4]\d|[01]?\d?\d)[.]){3}(25[0-5]|2[0-4]\d|[01]?\d?\d)(/0?([0-2]?\d|3[0-2]))?|[0-9A-Fa-f]*:[0-9A-Fa-f:.]*(/(0?\d?\d|1[01]\d|12[0-8]))?)$")
                              message: must be an address or a network such as 10.0.0.0/8
                          maxLength: 49
                          type: string
                    x-kubernetes-validations:
                      - rule: self.transports.all(one, self.transports.exists_one(each, each.upperAscii() == one.upperAscii()))
                        message: "transports: a transport can be listed only once"
                      - rule: "!(self.transports.exists(word, word.upperAscii() in ['UDP']) && self.port in [7946]) && !(self.transports.exists(word, word.upperAscii() != 'UDP') && self.port in [7946, 7947, 9090])"
                        message: ports 7946 (UDP and TCP), 7947 and 9090 (TCP) are reserved for the mesh, the control API, and health and metrics
                      - rule: "has(self.tls) ? self.transports.exists(word, word.upperAscii() in ['TLS', 'WSS']) : !(self.transports.exists(word, word.upperAscii() in ['WSS'])) || (has(self.proxyProtocol) && has(self.proxyProtocol.terminatesTls) && self.proxyProtocol.terminatesTls)"
                        message: tls is required for WSS, and is only for TLS and WSS
                routes:
                  description: Where new requests are sent. The first matching route wins; a request without a matching route is rejected with 404. In-dialog requests need no route.
                  maxItems: 4096
                  default: []
                  nullable: true
                  type: array
                  items:
                    required:
                      - from
                    type: object
                    properties:
                      from:
                        description: Name of the listener that received the request.
                        x-kubernetes-validations:
                          - rule: self.matches(r"^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                            message: must be the name of a listener
                        maxLength: 63
                        type: string
                      match:
                        description: Further conditions. All of them must hold.
                        nullable: true
                        type: object
                        properties:
                          methods:
                            description: "Methods of the requests. Without it, INVITE and MESSAGE. OPTIONS that no route takes, or that ask for the pod itself, are answered by the pod; PUBLISH, REFER, REGISTER and SUBSCRIBE without a route get 405. NOTIFY and INFO mean those outside dialogs, such as a notice of voicemail; without a route they get 481. A REFER makes phones call any number: name its sources. Values: INFO, INVITE, MESSAGE, NOTIFY, OPTIONS, PUBLISH, REFER, REGISTER, SUBSCRIBE."
                            minItems: 1
                            maxItems: 64
                            nullable: true
                            type: array
                            items:
                              type: string
                              maxLength: 32
                              x-kubernetes-validations:
                                - rule: self.upperAscii() in ['INFO', 'INVITE', 'MESSAGE', 'NOTIFY', 'OPTIONS', 'PUBLISH', 'REFER', 'REGISTER', 'SUBSCRIBE']
                                  message: must be one of INFO, INVITE, MESSAGE, NOTIFY, OPTIONS, PUBLISH, REFER, REGISTER, SUBSCRIBE
                          requestUri:
                            description: "Pattern for the Request-URI, in any letter case: `user`, `user@host` or `user@host:port`, such as `+49*` or `*@example.com`. The only wildcard is `*`, for any text; `%2A` is the star key. The number of a tel URI counts as its user. A pattern without `@` is also compared with all of user@host, or with the host if there is no user. `sips:`, `tel:` or `urn:` before a pattern limits it to that scheme. URI parameters are not compared. For a list of patterns, use `requestUris`."
                            x-kubernetes-validations:
                              - rule: type(self) in [string]
                                message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                            pattern: ^[^\r\n]+$
                            maxLength: 1024
                            x-kubernetes-int-or-string: true
                            nullable: true
                          requestUris:
                            description: Patterns as in `requestUri`, one of which matches the Request-URI. If a route has both settings, a pattern of either is enough.
                            nullable: true
                            x-kubernetes-preserve-unknown-fields: true
                          from:
                            description: Pattern for the URI in From (the caller ID), as in `requestUri`, or a list of which one matches. Any caller can forge its From.
                            nullable: true
                            x-kubernetes-preserve-unknown-fields: true
                          to:
                            description: The same for the URI in To.
                            nullable: true
                            x-kubernetes-preserve-unknown-fields: true
                          assertedIdentity:
                            description: The same for the SIP and tel URIs in P-Asserted-Identity; one of them is enough. It needs a trusted listener.
                            nullable: true
                            x-kubernetes-preserve-unknown-fields: true
                          account:
                            description: Pattern for the account whose password the sender has proven, in any letter case, or a list of which one matches. The only wildcard is `*`, so `'*'` takes every account, and no sender without an account.
                            nullable: true
                            x-kubernetes-preserve-unknown-fields: true
                          headers:
                            description: Headers that the request has, by name, each with a pattern for its value or a list of which one matches. The only wildcard is `*`, so `'*'` asks only for the header. Letter case does not count. Each field of a repeated header, and each element of a comma list, is a value.
                            maxProperties: 16
                            nullable: true
                            type: object
                            additionalProperties:
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                          source:
                            description: Networks, one of which contains the source address.
                            minItems: 1
                            maxItems: 10000
                            nullable: true
                            type: array
                            items:
                              pattern: ^(((25[0-5]|2[0-4]\d|[01]?\d?\d)[.]){3}(25[0-5]|2[0-4]\d|[01]?\d?\d)(/0?([0-2]?\d|3[0-2]))?|[0-9A-Fa-f]*:[0-9A-Fa-f:.]*(/(0?\d?\d|1[01]\d|12[0-8]))?)$
                              maxLength: 49
                              type: string
                      to:
                        description: Name of the target that the request is sent to. A route has exactly one of `to`, `numbers`, `reject` and `redirect`, or both `to` and `numbers`.
                        x-kubernetes-validations:
                          - rule: self.matches(r"^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                            message: must be the name of a target
                        maxLength: 63
                        nullable: true
                        type: string
                      numbers:
                        description: A CSV table with the columns `number` and `target`, which chooses the target by the dialled number. With `to`, all rows lead to that target, and need none of their own. A number is exact, a range, or a prefix that ends in `*`. With a column `priority`, it may have several rows, which are tried in turn. The longest match wins, and without a match the route does not apply. A table has at most 500,000 numbers of 32 characters, and names at most 4,096 targets. Changes apply while the pods run.
                        nullable: true
                        type: object
                        properties:
                          file:
                            description: Path of the CSV file, relative to the config file, or in a SipCluster to the volume of `claimName`. It has at most 32 MiB.
                            x-kubernetes-validations:
                              - rule: self.matches(r"^[^\r\n]+$")
                                message: must be a single line of text
                            maxLength: 1024
                            nullable: true
                            type: string
                          configMaps:
                            description: "In a SipCluster: names of ConfigMaps in its namespace. Each of their keys is a CSV file with a header, and all make one table. A ConfigMap holds 1 MiB."
                            minItems: 1
                            maxItems: 16
                            nullable: true
                            type: array
                            items:
                              pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                              maxLength: 253
                              type: string
                          claimName:
                            description: "In a SipCluster, instead of ConfigMaps: name of a PersistentVolumeClaim with `file`, or with the files of `decks`. Pods on all nodes must be able to read it. Pods mount the PersistentVolumeClaim, so a name that is new to the cluster, or no longer used in it, replaces the pods. New contents do not."
                            pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                            maxLength: 253
                            nullable: true
                            type: string
                          decks:
                            description: "Instead of `file` or `configMaps`: the rate deck of each carrier, which needs no column for the target. `order` is then Rate by default."
                            minItems: 1
                            maxItems: 16
                            nullable: true
                            type: array
                            items:
                              required:
                                - target
                              type: object
                              properties:
                                target:
                                  description: The target of all its rows.
                                  pattern: ^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$
                                  maxLength: 63
                                  type: string
                                file:
                                  description: Path of the CSV file, like `numbers.file`.
                                  pattern: ^[^\r\n]+$
                                  maxLength: 1024
                                  nullable: true
                                  type: string
                                configMap:
                                  description: "In a SipCluster: name of the ConfigMap with its files."
                                  pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                                  maxLength: 253
                                  nullable: true
                                  type: string
                                columns:
                                  description: The columns of this deck, in place of `numbers.columns`.
                                  nullable: true
                                  type: object
                                  properties:
                                    prefix:
                                      description: Prefixes, which need no `*`.
                                      nullable: true
                                      maxLength: 128
                                      pattern: ^[^\r\n]+$
                                      minimum: 1
                                      maximum: 256
                                      x-kubernetes-int-or-string: true
                                    number:
                                      description: "Instead of `prefix`: numbers or ranges."
                                      nullable: true
                                      maxLength: 128
                                      pattern: ^[^\r\n]+$
                                      minimum: 1
                                      maximum: 256
                                      x-kubernetes-int-or-string: true
                                    priority:
                                      description: Priorities.
                                      nullable: true
                                      maxLength: 128
                                      pattern: ^[^\r\n]+$
                                      minimum: 1
                                      maximum: 256
                                      x-kubernetes-int-or-string: true
                                    rate:
                                      description: Prices of a minute.
                                      nullable: true
                                      maxLength: 128
                                      pattern: ^[^\r\n]+$
                                      minimum: 1
                                      maximum: 256
                                      x-kubernetes-int-or-string: true
                                    callers:
                                      description: Prefixes of the callers that a row is for.
                                      nullable: true
                                      maxLength: 128
                                      pattern: ^[^\r\n]+$
                                      minimum: 1
                                      maximum: 256
                                      x-kubernetes-int-or-string: true
                                    firstDay:
                                      description: The day on which a row begins.
                                      nullable: true
                                      maxLength: 128
                                      pattern: ^[^\r\n]+$
                                      minimum: 1
                                      maximum: 256
                                      x-kubernetes-int-or-string: true
                                    lastDay:
                                      description: The day after which a row ends.
                                      nullable: true
                                      maxLength: 128
                                      pattern: ^[^\r\n]+$
                                      minimum: 1
                                      maximum: 256
                                      x-kubernetes-int-or-string: true
                                    state:
                                      description: Words such as new, blocked or deleted.
                                      nullable: true
                                      maxLength: 128
                                      pattern: ^[^\r\n]+$
                                      minimum: 1
                                      maximum: 256
                                      x-kubernetes-int-or-string: true
                                    blocked:
                                      description: Yes for a row that is blocked.
                                      nullable: true
                                      maxLength: 128
                                      pattern: ^[^\r\n]+$
                                      minimum: 1
                                      maximum: 256
                                      x-kubernetes-int-or-string: true
                                    enabled:
                                      description: No for a row that is blocked.
                                      nullable: true
                                      maxLength: 128
                                      pattern: ^[^\r\n]+$
                                      minimum: 1
                                      maximum: 256
                                      x-kubernetes-int-or-string: true
                                    weight:
                                      description: Weights.
                                      nullable: true
                                      maxLength: 128
                                      pattern: ^[^\r\n]+$
                                      minimum: 1
                                      maximum: 256
                                      x-kubernetes-int-or-string: true
                                    reject:
                                      description: Yes or a status for a row that rejects.
                                      nullable: true
                                      maxLength: 128
                                      pattern: ^[^\r\n]+$
                                      minimum: 1
                                      maximum: 256
                                      x-kubernetes-int-or-string: true
                                    ignore:
                                      description: Columns that are not read, whatever their names and cells say.
                                      maxItems: 64
                                      nullable: true
                                      type: array
                                      items:
                                        maxLength: 128
                                        pattern: ^[^\r\n]+$
                                        minimum: 1
                                        maximum: 256
                                        x-kubernetes-int-or-string: true
                                countryCode:
                                  description: "The country code that its prefixes lack. Default: 1 for a column `NPANXX`, and otherwise none. From 1 to 999."
                                  minimum: 1
                                  maximum: 999
                                  nullable: true
                                  type: integer
                          columns:
                            description: What the columns mean, each named by its header or by its position from 1 on. A file without a header needs positions. Other columns are recognised by their usual headers.
                            nullable: true
                            type: object
                            properties:
                              target:
                                description: Targets.
                                nullable: true
                                maxLength: 128
                                pattern: ^[^\r\n]+$
                                minimum: 1
                                maximum: 256
                                x-kubernetes-int-or-string: true
                              prefix:
                                description: Prefixes, which need no `*`.
                                nullable: true
                                maxLength: 128
                                pattern: ^[^\r\n]+$
                                minimum: 1
                                maximum: 256
                                x-kubernetes-int-or-string: true
                              number:
                                description: "Instead of `prefix`: numbers or ranges."
                                nullable: true
                                maxLength: 128
                                pattern: ^[^\r\n]+$
                                minimum: 1
                                maximum: 256
                                x-kubernetes-int-or-string: true
                              priority:
                                description: Priorities.
                                nullable: true
                                maxLength: 128
                                pattern: ^[^\r\n]+$
                                minimum: 1
                                maximum: 256
                                x-kubernetes-int-or-string: true
                              rate:
                                description: Prices of a minute.
                                nullable: true
                                maxLength: 128
                                pattern: ^[^\r\n]+$
                                minimum: 1
                                maximum: 256
                                x-kubernetes-int-or-string: true
                              callers:
                                description: Prefixes of the callers that a row is for.
                                nullable: true
                                maxLength: 128
                                pattern: ^[^\r\n]+$
                                minimum: 1
                                maximum: 256
                                x-kubernetes-int-or-string: true
                              firstDay:
                                description: The day on which a row begins.
                                nullable: true
                                maxLength: 128
                                pattern: ^[^\r\n]+$
                                minimum: 1
                                maximum: 256
                                x-kubernetes-int-or-string: true
                              lastDay:
                                description: The day after which a row ends.
                                nullable: true
                                maxLength: 128
                                pattern: ^[^\r\n]+$
                                minimum: 1
                                maximum: 256
                                x-kubernetes-int-or-string: true
                              state:
                                description: Words such as new, blocked or deleted.
                                nullable: true
                                maxLength: 128
                                pattern: ^[^\r\n]+$
                                minimum: 1
                                maximum: 256
                                x-kubernetes-int-or-string: true
                              blocked:
                                description: Yes for a row that is blocked.
                                nullable: true
                                maxLength: 128
                                pattern: ^[^\r\n]+$
                                minimum: 1
                                maximum: 256
                                x-kubernetes-int-or-string: true
                              enabled:
                                description: No for a row that is blocked.
                                nullable: true
                                maxLength: 128
                                pattern: ^[^\r\n]+$
                                minimum: 1
                                maximum: 256
                                x-kubernetes-int-or-string: true
                              weight:
                                description: Weights.
                                nullable: true
                                maxLength: 128
                                pattern: ^[^\r\n]+$
                                minimum: 1
                                maximum: 256
                                x-kubernetes-int-or-string: true
                              reject:
                                description: Yes or a status for a row that rejects.
                                nullable: true
                                maxLength: 128
                                pattern: ^[^\r\n]+$
                                minimum: 1
                                maximum: 256
                                x-kubernetes-int-or-string: true
                              ignore:
                                description: Columns that are not read, whatever their names and cells say.
                                maxItems: 64
                                nullable: true
                                type: array
                                items:
                                  maxLength: 128
                                  pattern: ^[^\r\n]+$
                                  minimum: 1
                                  maximum: 256
                                  x-kubernetes-int-or-string: true
                          order:
                            description: "Which rows are used, and in which order. Longest: the rows with the longest matching prefix, by `priority`. Priority: the longest matching prefix of each target, by `priority`. Rate: the same, the cheapest first. Default: as Longest, but rows for the same numbers need a `priority`. Values: Longest, Priority, Rate."
                            nullable: true
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.upperAscii() in ['LONGEST', 'PRIORITY', 'RATE']
                                message: must be one of Longest, Priority, Rate
                          lookUp:
                            description: "The field whose number is looked up. Default: RequestUri. Values: RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion."
                            nullable: true
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.upperAscii() in ['REQUESTURI', 'FROM', 'TO', 'ASSERTEDIDENTITY', 'PREFERREDIDENTITY', 'REMOTEPARTYID', 'DIVERSION']
                                message: must be one of RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion
                          international:
                            description: "Whether digits without `+` or `0` begin with a country code: in the rows, and in the calls of senders without `dialing`. If false, they are compared as they are written. A deck or a list of blocked prefixes needs either this setting or `dialing`, and its rows then begin with a country code by default. A table with a bare prefix that could be meant either way needs this setting."
                            nullable: true
                            type: boolean
                        x-kubernetes-validations:
                          - rule: "has(self.claimName) ? has(self.file) != has(self.decks) && !has(self.configMaps) : has(self.configMaps) != has(self.decks) && !has(self.file)"
                            message: numbers needs configMaps or decks, or else claimName with file or decks
                      reject:
                        description: The pod refuses the request with this response.
                        required:
                          - status
                        nullable: true
                        type: object
                        properties:
                          status:
                            description: Status code, such as 403. 401 and 407 are not possible. From 400 to 699.
                            minimum: 400
                            maximum: 699
                            type: integer
                          reason:
                            description: Reason phrase. Without it, the standard phrase of the status.
                            pattern: ^[^\x00-\x1f\x7f]+$
                            maxLength: 100
                            nullable: true
                            type: string
                      redirect:
                        description: The pod answers the request with 302 and these Contacts.
                        required:
                          - contacts
                        nullable: true
                        type: object
                        properties:
                          contacts:
                            description: SIP or tel URIs, the preferred one first. One without a user gets the dialled user, after the `rewrite.requestUri` of the route.
                            minItems: 1
                            maxItems: 10
                            type: array
                            items:
                              pattern: ^(sips?:(([A-Za-z0-9_.!~*'()&=+$,;?/-]|%[0-9A-Fa-f]{2})+@)?([A-Za-z0-9][A-Za-z0-9.-]*|\[[0-9A-Fa-f:.]+\])(:[0-9]{1,5})?|tel:[0-9+*().-]+)(;[A-Za-z0-9_.!~*'()%/:&+$=\[\]-]+)*$
                              maxLength: 256
                              type: string
                      overflow:
                        description: "Further targets, in this order, for calls and other out-of-dialog requests that the target in `to` or `numbers` cannot take: it has no room (its `maxCalls` or `callsPerSecond`), cannot be reached, or answers 408 or 5xx before the callee rings (`nextOn` chooses other statuses). If all are full, the caller gets 503 with Retry-After. REGISTER needs a route of its own then, whose `overflow` names registrars."
                        maxItems: 64
                        nullable: true
                        type: array
                        items:
                          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$
                          maxLength: 63
                          type: string
                      nextOn:
                        description: Takes the place of the `nextOn` of each target, for the requests of this route.
                        maxItems: 64
                        nullable: true
                        type: array
                        items:
                          pattern: ^([456]([0-9]{2}|[xX]{2})|cause ([1-9][0-9]?|1[01][0-9]|12[0-7]))$
                          maxLength: 9
                          minimum: 400
                          maximum: 699
                          x-kubernetes-int-or-string: true
                      timeouts:
                        description: Each takes the place of that in the `timeouts` of a target, for the calls of this route.
                        nullable: true
                        type: object
                        properties:
                          ringing:
                            description: Time from the INVITE until a response other than 100 Trying. A duration from 100ms to 1h.
                            nullable: true
                            pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                            maxLength: 40
                            minimum: 0.1
                            maximum: 3600
                            x-kubernetes-preserve-unknown-fields: true
                          answer:
                            description: Time from the INVITE until the final response. A duration from 100ms to 1h.
                            nullable: true
                            pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                            maxLength: 40
                            minimum: 0.1
                            maximum: 3600
                            x-kubernetes-preserve-unknown-fields: true
                      maxDuration:
                        description: Maximum duration of its answered calls, which then get a BYE. If a hook or `calls.maxDuration` sets a shorter limit, the shortest limit applies. A duration from 1s to 720h.
                        nullable: true
                        pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                        maxLength: 40
                        minimum: 1
                        maximum: 2592000
                        x-kubernetes-preserve-unknown-fields: true
                      via:
                        description: Name of the listener that sends the request. This leg of the call stays on it. A route needs none if it has `reject`, `redirect`, or a table whose rows all reject.
                        x-kubernetes-validations:
                          - rule: self.matches(r"^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                            message: must be the name of a listener
                        maxLength: 63
                        nullable: true
                        type: string
                      media:
                        description: Name of a target with `mediaRelays`. The media of the calls then flows through one of these relays. Without it, the endpoints send their media to each other.
                        x-kubernetes-validations:
                          - rule: self.matches(r"^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                            message: must be the name of a target
                        maxLength: 63
                        nullable: true
                        type: string
                      shardGroup:
                        description: Group of DialogShards that carry the calls of this route. Without it, the calls get shards of no group.
                        x-kubernetes-validations:
                          - rule: self.matches(r"^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                            message: must be a name of letters, digits, ".", "-" and "_"
                        maxLength: 63
                        nullable: true
                        type: string
                      rewrite:
                        description: "Changes to what is sent to the target in calls to it, not in calls from it. The other end of the call does not see them: it keeps its own From and To. `rehome plan --message` shows a request before and after."
                        nullable: true
                        type: object
                        properties:
                          requestUri:
                            description: Changes to the Request-URI.
                            nullable: true
                            type: object
                            properties:
                              copyFrom:
                                description: "Field whose user, as it was received, replaces the current user part. A missing header is created. Only a transfer has `FirstCalled`. Values: RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['REQUESTURI', 'FROM', 'TO', 'ASSERTEDIDENTITY', 'PREFERREDIDENTITY', 'REMOTEPARTYID', 'DIVERSION', 'FIRSTCALLED']
                                    message: must be one of RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled
                              format:
                                description: "Form of public numbers before `prefixes` apply, by `dialing`: +4930123456, 004930123456 or 030123456. Values: E164, International, National."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['E164', 'INTERNATIONAL', 'NATIONAL']
                                    message: must be one of E164, International, National
                              prefixes:
                                description: Prefixes of telephone numbers. Only the first entry that matches the number applies. User parts that are not numbers stay.
                                maxItems: 10000
                                default: []
                                nullable: true
                                type: array
                                items:
                                  type: object
                                  properties:
                                    strip:
                                      description: Prefix to remove, in quotes. Without it, all numbers match.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    add:
                                      description: Prefix to add instead, in quotes. `#` is sent as `%23`.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    length:
                                      description: Digits that the whole number must have. From 1 to 32.
                                      minimum: 1
                                      maximum: 32
                                      nullable: true
                                      type: integer
                              user:
                                description: New user part, such as the name of an account.
                                x-kubernetes-validations:
                                  - rule: type(self) in [string]
                                    message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                                pattern: ^([A-Za-z0-9_.!~*'()&=+$,/#-]|%23)+$
                                maxLength: 256
                                x-kubernetes-int-or-string: true
                                nullable: true
                              domain:
                                description: Host name or address, instead of the given one and its port. A tel URI becomes a SIP URI.
                                nullable: true
                                type: string
                              removeParameters:
                                description: Parameters of the URI or its number that are removed, such as `npdi`. * at the end matches any rest.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^([A-Za-z0-9_.!~'+-]+|[A-Za-z0-9_.!~'+-]*\*)$
                                  maxLength: 64
                                  type: string
                              setParameters:
                                description: URI parameters that are then added or replaced, such as `user=phone`. Only a SIP URI with a user part gets `user`.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^[A-Za-z0-9_.!~'+-]+(=([A-Za-z0-9_.!~*'()/:&+$\[\]-]|%[0-9A-Fa-f]{2})+)?$
                                  maxLength: 256
                                  type: string
                          from:
                            description: Changes to the URI in From. An anonymous one (RFC 3323) stays.
                            nullable: true
                            type: object
                            properties:
                              copyFrom:
                                description: "Field whose user, as it was received, replaces the current user part. A missing header is created. Only a transfer has `FirstCalled`. Values: RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['REQUESTURI', 'FROM', 'TO', 'ASSERTEDIDENTITY', 'PREFERREDIDENTITY', 'REMOTEPARTYID', 'DIVERSION', 'FIRSTCALLED']
                                    message: must be one of RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled
                              format:
                                description: "Form of public numbers before `prefixes` apply, by `dialing`: +4930123456, 004930123456 or 030123456. Values: E164, International, National."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['E164', 'INTERNATIONAL', 'NATIONAL']
                                    message: must be one of E164, International, National
                              prefixes:
                                description: Prefixes of telephone numbers. Only the first entry that matches the number applies. User parts that are not numbers stay.
                                maxItems: 10000
                                default: []
                                nullable: true
                                type: array
                                items:
                                  type: object
                                  properties:
                                    strip:
                                      description: Prefix to remove, in quotes. Without it, all numbers match.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    add:
                                      description: Prefix to add instead, in quotes. `#` is sent as `%23`.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    length:
                                      description: Digits that the whole number must have. From 1 to 32.
                                      minimum: 1
                                      maximum: 32
                                      nullable: true
                                      type: integer
                              user:
                                description: New user part, such as the name of an account.
                                x-kubernetes-validations:
                                  - rule: type(self) in [string]
                                    message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                                pattern: ^([A-Za-z0-9_.!~*'()&=+$,/#-]|%23)+$
                                maxLength: 256
                                x-kubernetes-int-or-string: true
                                nullable: true
                              domain:
                                description: Host name or address, instead of the given one and its port. A tel URI becomes a SIP URI.
                                nullable: true
                                type: string
                              removeParameters:
                                description: Parameters of the URI or its number that are removed, such as `npdi`. * at the end matches any rest.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^([A-Za-z0-9_.!~'+-]+|[A-Za-z0-9_.!~'+-]*\*)$
                                  maxLength: 64
                                  type: string
                              setParameters:
                                description: URI parameters that are then added or replaced, such as `user=phone`. Only a SIP URI with a user part gets `user`.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^[A-Za-z0-9_.!~'+-]+(=([A-Za-z0-9_.!~*'()/:&+$\[\]-]|%[0-9A-Fa-f]{2})+)?$
                                  maxLength: 256
                                  type: string
                          to:
                            description: Changes to the URI in To.
                            nullable: true
                            type: object
                            properties:
                              copyFrom:
                                description: "Field whose user, as it was received, replaces the current user part. Values: RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['REQUESTURI', 'FROM', 'TO', 'ASSERTEDIDENTITY', 'PREFERREDIDENTITY', 'REMOTEPARTYID', 'DIVERSION', 'FIRSTCALLED']
                                    message: must be one of RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled
                              format:
                                description: "Form of public numbers before `prefixes` apply, by `dialing`: +4930123456, 004930123456 or 030123456. Values: E164, International, National."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['E164', 'INTERNATIONAL', 'NATIONAL']
                                    message: must be one of E164, International, National
                              prefixes:
                                description: Prefixes of telephone numbers.
                                maxItems: 10000
                                default: []
                                nullable: true
                                type: array
                                items:
                                  type: object
                                  properties:
                                    strip:
                                      description: Prefix to remove, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    add:
                                      description: Prefix to add instead, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    length:
                                      description: Digits that the whole number must have. From 1 to 32.
                                      minimum: 1
                                      maximum: 32
                                      nullable: true
                                      type: integer
                              user:
                                description: New user part, such as the name of an account.
                                x-kubernetes-validations:
                                  - rule: type(self) in [string]
                                    message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                                pattern: ^([A-Za-z0-9_.!~*'()&=+$,/#-]|%23)+$
                                maxLength: 256
                                x-kubernetes-int-or-string: true
                                nullable: true
                              domain:
                                description: Host name or address, instead of the given one and its port.
                                nullable: true
                                type: string
                              removeParameters:
                                description: Parameters of the URI or its number that are removed, such as `npdi`. * at the end matches any rest.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^([A-Za-z0-9_.!~'+-]+|[A-Za-z0-9_.!~'+-]*\*)$
                                  maxLength: 64
                                  type: string
                              setParameters:
                                description: URI parameters that are then added or replaced, such as `user=phone`.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^[A-Za-z0-9_.!~'+-]+(=([A-Za-z0-9_.!~*'()/:&+$\[\]-]|%[0-9A-Fa-f]{2})+)?$
                                  maxLength: 256
                                  type: string
                          assertedIdentity:
                            description: Changes to the URIs in P-Asserted-Identity.
                            nullable: true
                            type: object
                            properties:
                              copyFrom:
                                description: "Field whose user, as it was received, replaces the current user part. Values: RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['REQUESTURI', 'FROM', 'TO', 'ASSERTEDIDENTITY', 'PREFERREDIDENTITY', 'REMOTEPARTYID', 'DIVERSION', 'FIRSTCALLED']
                                    message: must be one of RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled
                              format:
                                description: "Form of public numbers before `prefixes` apply, by `dialing`: +4930123456, 004930123456 or 030123456. Values: E164, International, National."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['E164', 'INTERNATIONAL', 'NATIONAL']
                                    message: must be one of E164, International, National
                              prefixes:
                                description: Prefixes of telephone numbers.
                                maxItems: 10000
                                default: []
                                nullable: true
                                type: array
                                items:
                                  type: object
                                  properties:
                                    strip:
                                      description: Prefix to remove, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    add:
                                      description: Prefix to add instead, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    length:
                                      description: Digits that the whole number must have. From 1 to 32.
                                      minimum: 1
                                      maximum: 32
                                      nullable: true
                                      type: integer
                              user:
                                description: New user part, such as the name of an account.
                                x-kubernetes-validations:
                                  - rule: type(self) in [string]
                                    message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                                pattern: ^([A-Za-z0-9_.!~*'()&=+$,/#-]|%23)+$
                                maxLength: 256
                                x-kubernetes-int-or-string: true
                                nullable: true
                              domain:
                                description: Host name or address, instead of the given one and its port.
                                nullable: true
                                type: string
                              removeParameters:
                                description: Parameters of the URI or its number that are removed, such as `npdi`. * at the end matches any rest.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^([A-Za-z0-9_.!~'+-]+|[A-Za-z0-9_.!~'+-]*\*)$
                                  maxLength: 64
                                  type: string
                              setParameters:
                                description: URI parameters that are then added or replaced, such as `user=phone`.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^[A-Za-z0-9_.!~'+-]+(=([A-Za-z0-9_.!~*'()/:&+$\[\]-]|%[0-9A-Fa-f]{2})+)?$
                                  maxLength: 256
                                  type: string
                          preferredIdentity:
                            description: Changes to the URIs in P-Preferred-Identity.
                            nullable: true
                            type: object
                            properties:
                              copyFrom:
                                description: "Field whose user, as it was received, replaces the current user part. Values: RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['REQUESTURI', 'FROM', 'TO', 'ASSERTEDIDENTITY', 'PREFERREDIDENTITY', 'REMOTEPARTYID', 'DIVERSION', 'FIRSTCALLED']
                                    message: must be one of RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled
                              format:
                                description: "Form of public numbers before `prefixes` apply, by `dialing`: +4930123456, 004930123456 or 030123456. Values: E164, International, National."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['E164', 'INTERNATIONAL', 'NATIONAL']
                                    message: must be one of E164, International, National
                              prefixes:
                                description: Prefixes of telephone numbers.
                                maxItems: 10000
                                default: []
                                nullable: true
                                type: array
                                items:
                                  type: object
                                  properties:
                                    strip:
                                      description: Prefix to remove, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    add:
                                      description: Prefix to add instead, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    length:
                                      description: Digits that the whole number must have. From 1 to 32.
                                      minimum: 1
                                      maximum: 32
                                      nullable: true
                                      type: integer
                              user:
                                description: New user part, such as the name of an account.
                                x-kubernetes-validations:
                                  - rule: type(self) in [string]
                                    message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                                pattern: ^([A-Za-z0-9_.!~*'()&=+$,/#-]|%23)+$
                                maxLength: 256
                                x-kubernetes-int-or-string: true
                                nullable: true
                              domain:
                                description: Host name or address, instead of the given one and its port.
                                nullable: true
                                type: string
                              removeParameters:
                                description: Parameters of the URI or its number that are removed, such as `npdi`. * at the end matches any rest.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^([A-Za-z0-9_.!~'+-]+|[A-Za-z0-9_.!~'+-]*\*)$
                                  maxLength: 64
                                  type: string
                              setParameters:
                                description: URI parameters that are then added or replaced, such as `user=phone`.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^[A-Za-z0-9_.!~'+-]+(=([A-Za-z0-9_.!~*'()/:&+$\[\]-]|%[0-9A-Fa-f]{2})+)?$
                                  maxLength: 256
                                  type: string
                          diversion:
                            description: Changes to the URIs in Diversion.
                            nullable: true
                            type: object
                            properties:
                              copyFrom:
                                description: "Field whose user, as it was received, replaces the current user part. Values: RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['REQUESTURI', 'FROM', 'TO', 'ASSERTEDIDENTITY', 'PREFERREDIDENTITY', 'REMOTEPARTYID', 'DIVERSION', 'FIRSTCALLED']
                                    message: must be one of RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled
                              format:
                                description: "Form of public numbers before `prefixes` apply, by `dialing`: +4930123456, 004930123456 or 030123456. Values: E164, International, National."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['E164', 'INTERNATIONAL', 'NATIONAL']
                                    message: must be one of E164, International, National
                              prefixes:
                                description: Prefixes of telephone numbers.
                                maxItems: 10000
                                default: []
                                nullable: true
                                type: array
                                items:
                                  type: object
                                  properties:
                                    strip:
                                      description: Prefix to remove, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    add:
                                      description: Prefix to add instead, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    length:
                                      description: Digits that the whole number must have. From 1 to 32.
                                      minimum: 1
                                      maximum: 32
                                      nullable: true
                                      type: integer
                              user:
                                description: New user part, such as the name of an account.
                                x-kubernetes-validations:
                                  - rule: type(self) in [string]
                                    message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                                pattern: ^([A-Za-z0-9_.!~*'()&=+$,/#-]|%23)+$
                                maxLength: 256
                                x-kubernetes-int-or-string: true
                                nullable: true
                              domain:
                                description: Host name or address, instead of the given one and its port.
                                nullable: true
                                type: string
                              removeParameters:
                                description: Parameters of the URI or its number that are removed, such as `npdi`. * at the end matches any rest.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^([A-Za-z0-9_.!~'+-]+|[A-Za-z0-9_.!~'+-]*\*)$
                                  maxLength: 64
                                  type: string
                              setParameters:
                                description: URI parameters that are then added or replaced, such as `user=phone`.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^[A-Za-z0-9_.!~'+-]+(=([A-Za-z0-9_.!~*'()/:&+$\[\]-]|%[0-9A-Fa-f]{2})+)?$
                                  maxLength: 256
                                  type: string
                          identities:
                            description: Changes to From, P-Asserted-Identity, P-Preferred-Identity and Remote-Party-ID, as far as their own rules set nothing else. Its `format` and `prefixes` also hold for Diversion, History-Info and Referred-By, and its `domain` for Referred-By.
                            nullable: true
                            type: object
                            properties:
                              copyFrom:
                                description: "Field whose user, as it was received, replaces the current user part. Values: RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['REQUESTURI', 'FROM', 'TO', 'ASSERTEDIDENTITY', 'PREFERREDIDENTITY', 'REMOTEPARTYID', 'DIVERSION', 'FIRSTCALLED']
                                    message: must be one of RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled
                              format:
                                description: "Form of public numbers before `prefixes` apply, by `dialing`: +4930123456, 004930123456 or 030123456. Values: E164, International, National."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['E164', 'INTERNATIONAL', 'NATIONAL']
                                    message: must be one of E164, International, National
                              prefixes:
                                description: Prefixes of telephone numbers.
                                maxItems: 10000
                                default: []
                                nullable: true
                                type: array
                                items:
                                  type: object
                                  properties:
                                    strip:
                                      description: Prefix to remove, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    add:
                                      description: Prefix to add instead, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    length:
                                      description: Digits that the whole number must have. From 1 to 32.
                                      minimum: 1
                                      maximum: 32
                                      nullable: true
                                      type: integer
                              user:
                                description: New user part, such as the name of an account.
                                x-kubernetes-validations:
                                  - rule: type(self) in [string]
                                    message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                                pattern: ^([A-Za-z0-9_.!~*'()&=+$,/#-]|%23)+$
                                maxLength: 256
                                x-kubernetes-int-or-string: true
                                nullable: true
                              domain:
                                description: Host name or address, instead of the given one and its port.
                                nullable: true
                                type: string
                              removeParameters:
                                description: Parameters of the URI or its number that are removed, such as `npdi`. * at the end matches any rest.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^([A-Za-z0-9_.!~'+-]+|[A-Za-z0-9_.!~'+-]*\*)$
                                  maxLength: 64
                                  type: string
                              setParameters:
                                description: URI parameters that are then added or replaced, such as `user=phone`.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^[A-Za-z0-9_.!~'+-]+(=([A-Za-z0-9_.!~*'()/:&+$\[\]-]|%[0-9A-Fa-f]{2})+)?$
                                  maxLength: 256
                                  type: string
                          removeHeaders:
                            description: Headers that are removed. * at the end matches any rest. Headers that SIP itself needs, such as Via, are never removed.
                            maxItems: 16
                            default: []
                            nullable: true
                            type: array
                            items:
                              pattern: ^[A-Za-z0-9.!%_+`'~-]+\*?$
                              maxLength: 128
                              type: string
                          setHeaders:
                            description: Headers that are added, or replaced if the request has them.
                            maxItems: 16
                            x-kubernetes-list-type: map
                            x-kubernetes-list-map-keys:
                              - name
                            default: []
                            nullable: true
                            type: array
                            items:
                              required:
                                - name
                                - value
                              type: object
                              properties:
                                name:
                                  description: Name of the header.
                                  pattern: ^[A-Za-z0-9.!%_+`'~-]+$
                                  maxLength: 128
                                  type: string
                                value:
                                  description: Its value. In a config, `{caller}`, `{called}`, `{account}` and `{header:Name}` stand for parts of the first request. If the request lacks a part, or withholds it for privacy, the header is removed.
                                  x-kubernetes-validations:
                                    - rule: type(self) in [string]
                                      message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                                  pattern: ^[^\r\n]+$
                                  maxLength: 1024
                                  x-kubernetes-int-or-string: true
                      maxCalls:
                        description: Maximum number of concurrent calls, on all pods of a site together; further calls are rejected with 503. Pods tell each other their numbers every 100 ms, so calls that begin within this time at several pods may exceed it. Pods that cannot reach each other count separately. From 1 to 10000000.
                        minimum: 1
                        maximum: 10000000
                        nullable: true
                        type: integer
                      callsPerSecond:
                        description: Maximum number of new calls and MESSAGEs per second, on each pod; further ones are rejected with 503. A target also has `clusterCallsPerSecond`. From 1 to 1000000.
                        minimum: 1
                        maximum: 1000000
                        nullable: true
                        type: integer
                      admitFirst:
                        description: An overloaded pod takes the requests that this route leads to a target before all other new requests, and refuses them last. Emergency numbers get that without this setting. Limits such as `maxCalls` still apply to other numbers.
                        nullable: true
                        type: boolean
                      ask:
                        description: Sends each INVITE to a SIP redirect server first, such as a STIR/SHAKEN service, and copies Identity and `verstat` from its 302 (docs/configure/routing.md).
                        required:
                          - target
                        nullable: true
                        type: object
                        properties:
                          target:
                            description: Name of the target with the redirect servers.
                            pattern: ^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$
                            maxLength: 63
                            type: string
                          timeout:
                            description: "Time for the final response. Default: 2s. A duration from 10ms to 10s."
                            nullable: true
                            pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                            maxLength: 40
                            minimum: 0.01
                            maximum: 10
                            x-kubernetes-preserve-unknown-fields: true
                          onFailure:
                            description: "What becomes of a request without a valid answer in time. Default: it goes on as if the service had no objection. Reject: its sender gets 503. Without the setting, Default. Values: Default, Reject."
                            nullable: true
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.upperAscii() in ['DEFAULT', 'REJECT']
                                message: must be one of Default, Reject
                          copyHeaders:
                            description: Names of headers that are copied from a 302, or from the URI in its Contact, into the INVITE, besides Identity. Headers with these names from the caller are removed, except P-Asserted-Identity.
                            maxItems: 16
                            nullable: true
                            type: array
                            items:
                              pattern: ^[A-Za-z0-9.!%_+`'~-]+$
                              maxLength: 128
                              type: string
                          targets:
                            description: Targets to which the Contacts of a 302 may lead the call. Without it, or if no Contact names an address of such a target, the call keeps its targets.
                            maxItems: 64
                            nullable: true
                            type: array
                            items:
                              pattern: ^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$
                              maxLength: 63
                              type: string
                      hook:
                        description: Asks an HTTP service, which rejects the request or names its targets, rewrites and headers (docs/configure/routing.md). Its host needs `policy.hooks` in the Helm chart of the operator.
                        required:
                          - url
                        nullable: true
                        type: object
                        properties:
                          url:
                            description: HTTP or HTTPS URL that gets a POST for each request that the route takes.
                            pattern: ^https?://([A-Za-z0-9_.-]+|\[[0-9A-Fa-f:.]+\])(:[0-9]{1,5})?(/[!-"$-~]*)?$
                            maxLength: 1024
                            type: string
                          timeout:
                            description: "Time for the whole answer. Default: 2s. A duration from 10ms to 10s."
                            nullable: true
                            pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                            maxLength: 40
                            minimum: 0.01
                            maximum: 10
                            x-kubernetes-preserve-unknown-fields: true
                          onFailure:
                            description: "What becomes of a request without a valid answer in time. Default: it goes on as if the service had no objection. Reject: its sender gets 503. Without the setting, Reject, but Default on a route with `admitFirst`. Values: Default, Reject."
                            nullable: true
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.upperAscii() in ['DEFAULT', 'REJECT']
                                message: must be one of Default, Reject
                          targets:
                            description: Targets that an answer may name, besides the targets of the route. Without it, all targets; but a target is probed, and checked against `via`, only if some route names it.
                            maxItems: 64
                            nullable: true
                            type: array
                            items:
                              pattern: ^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$
                              maxLength: 63
                              type: string
                          sendHeaders:
                            description: Names of further headers that the hook gets.
                            maxItems: 16
                            nullable: true
                            type: array
                            items:
                              pattern: ^[A-Za-z0-9.!%_+`'~-]+$
                              maxLength: 128
                              type: string
                          secretName:
                            description: "Secret with the key `token`, which is sent as `Authorization: Bearer`. Running pods follow its content. Pods mount the Secret, so a name that is new to the cluster, or no longer used in it, replaces the pods. New contents do not."
                            pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                            maxLength: 253
                            nullable: true
                            type: string
                          caSecretName:
                            description: "With HTTPS, a Secret whose `ca.crt` has the CA certificates that verify the service. Default: the public CAs that Node.js trusts. Pods mount the Secret, so a name that is new to the cluster, or no longer used in it, replaces the pods. New contents do not."
                            pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                            maxLength: 253
                            nullable: true
                            type: string
                    x-kubernetes-validations:
                      - rule: "!has(self.overflow) || size(self.overflow) == 0 || !has(self.match) || !has(self.match.methods) || !sets.contains(self.match.methods.map(word, word.upperAscii()), ['INVITE', 'REGISTER'])"
                        message: a route with overflow takes either INVITE or REGISTER, so that no carrier gets the registrations of phones
                      - rule: "(has(self.to) || has(self.numbers) ? 1 : 0) + (has(self.reject) ? 1 : 0) + (has(self.redirect) ? 1 : 0) == 1"
                        message: a route needs exactly one of to, numbers, reject, redirect, or to and numbers
                      - rule: has(self.via) || has(self.numbers) || has(self.reject) || has(self.redirect)
                        message: via is required, unless the route rejects or redirects, or has a table that only rejects
                targets:
                  description: Groups of addresses that new calls are sent to, such as media servers, PBXs and trunks.
                  maxItems: 2048
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  default: []
                  nullable: true
                  type: array
                  items:
                    required:
                      - name
                    type: object
                    properties:
                      name:
                        description: Name of the target; routes refer to it.
                        x-kubernetes-validations:
                          - rule: self.matches(r"^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                            message: must be a name of letters, digits, ".", "-" and "_"
                        maxLength: 63
                        type: string
                      account:
                        description: "Instead of addresses: the account whose bindings get the requests, the newest first, with the dialled number. With `'*'`, the dialled user is the name or a number of the account. Without a binding, the target fails with 480."
                        x-kubernetes-validations:
                          - rule: type(self) in [string]
                            message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                        pattern: ^[^\r\n]+$
                        maxLength: 1024
                        x-kubernetes-int-or-string: true
                        nullable: true
                      sources:
                        description: Networks and addresses from which the target calls, besides its `addresses`. These calls get its `tls`, `contact`, `dialing` and `transfers`, and count towards its `maxCalls`. In its own calls, its credentials are used only if both the caller and the next hop are in `addresses`. A listener without `sources` admits these networks if routes lead to the target via that listener, and none from it.
                        minItems: 1
                        maxItems: 1024
                        nullable: true
                        type: array
                        items:
                          pattern: ^(((25[0-5]|2[0-4]\d|[01]?\d?\d)[.]){3}(25[0-5]|2[0-4]\d|[01]?\d?\d)(/0?([0-2]?\d|3[0-2]))?|[0-9A-Fa-f]*:[0-9A-Fa-f:.]*(/(0?\d?\d|1[01]\d|12[0-8]))?)$
                          maxLength: 49
                          type: string
                      calledDomains:
                        description: "Hosts in the Request-URI of calls from the target. A call with another host does not belong to the target, so that several tenants can share addresses and `sources`. Default: any host, but of several such targets, the one whose `contact` has the host is chosen."
                        minItems: 1
                        maxItems: 64
                        nullable: true
                        type: array
                        items:
                          type: string
                      rehoming:
                        description: How the endpoints of the target are re-homed.
                        nullable: true
                        type: object
                        properties:
                          method:
                            description: "The request that re-homes the legs of this target, whatever their User-Agent prefers. Set Update for a server that passes re-INVITEs on, such as FreeSWITCH under another name. Default: `rehoming.method`. Values: Reinvite, Update, Auto, Challenge."
                            nullable: true
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.upperAscii() in ['REINVITE', 'UPDATE', 'AUTO', 'CHALLENGE']
                                message: must be one of Reinvite, Update, Auto, Challenge
                      endpoints:
                        description: The media of the servers in calls with a media relay, both to the target and from it.
                        nullable: true
                        type: object
                        properties:
                          media:
                            description: "What the servers are offered first. A call keeps what it has negotiated. Default: `endpoints.media` of the listener. Values: RTP, SRTP, WebRTC."
                            nullable: true
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.upperAscii() in ['RTP', 'SRTP', 'WEBRTC']
                                message: must be one of RTP, SRTP, WebRTC
                          mediaInterface:
                            description: "Interface of the media relays that the servers send their media to. Default: `endpoints.mediaInterface` of the listener."
                            x-kubernetes-validations:
                              - rule: self.matches(r"^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                                message: must be a name of letters, digits, ".", "-" and "_"
                            maxLength: 63
                            nullable: true
                            type: string
                          mediaFlags:
                            description: Flags of rtpengine for the session descriptions that the servers get, in addition to `mediaRelays.flags`. Codecs that they remove are also removed from the offers of the servers, unless no codec would remain. Flags about the source of media, such as `strict-source`, apply to the media that the servers send.
                            maxItems: 16
                            nullable: true
                            type: array
                            items:
                              pattern: ^[^\r\n]+$
                              maxLength: 1024
                              type: string
                          offers:
                            description: "Which offers the servers get. FirstOnly: a server needs only one INVITE with an offer, its answer, ACK, CANCEL and BYE. The pods answer holds, UPDATE, PRACK and session timers in its place, make an offer for a caller that sends none, and turn DTMF by INFO into RTP. The routes of the target need rtpengine. Default: All. Values: All, FirstOnly."
                            nullable: true
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.upperAscii() in ['ALL', 'FIRSTONLY']
                                message: must be one of All, FirstOnly
                      mediaRelays:
                        description: "Makes the target a group of media relays: its addresses are their UDP ports for commands, `--listen-ng` of rtpengine or `-s` of RTPProxy. Routes name it in `media`, not in `to`."
                        nullable: true
                        type: object
                        properties:
                          engine:
                            description: "The program that the relays run. RTPProxy cannot translate, so the listeners and targets of its routes must have `endpoints.media: RTP`. Default: rtpengine. Values: rtpengine, RTPProxy."
                            nullable: true
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.upperAscii() in ['RTPENGINE', 'RTPPROXY']
                                message: must be one of rtpengine, RTPProxy
                          flags:
                            description: Flags for the relays, in addition to those that the calls need, as in the ng protocol of rtpengine. RTPProxy takes none.
                            maxItems: 16
                            default: []
                            nullable: true
                            type: array
                            items:
                              pattern: ^[^\r\n]+$
                              maxLength: 1024
                              type: string
                          whenUnavailable:
                            description: "What happens to a new call if no relay takes it. Reject: the caller gets 503. Bypass: the endpoints send their media to each other; not for routes with SRTP or WebRTC. Values: Reject, Bypass. Default: Reject."
                            default: Reject
                            nullable: true
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.upperAscii() in ['REJECT', 'BYPASS']
                                message: must be one of Reject, Bypass
                      scope:
                        description: "To which site the addresses without ;site= belong, and the endpoints of a Service. Global: to none. Site: to the site of the pod that has this config, so that each site has its own servers at them. Default: Global. Values: Global, Site."
                        nullable: true
                        type: string
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.upperAscii() in ['GLOBAL', 'SITE']
                            message: must be one of Global, Site
                      balance:
                        description: "Which address is tried first. Ordered: the first one. CallId: one chosen by a hash of the Call-ID, which spreads the calls and sends a retransmitted INVITE to the same address. LeastCalls: the server with the fewest calls on all pods. Hash: the server that has calls with the same key (`hashBy`), or else one chosen by a hash of the key. Default: Ordered with addresses, CallId with a service. Values: Ordered, CallId, LeastCalls, Hash."
                        nullable: true
                        type: string
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.upperAscii() in ['ORDERED', 'CALLID', 'LEASTCALLS', 'HASH']
                            message: must be one of Ordered, CallId, LeastCalls, Hash
                      hashBy:
                        description: "The key of `balance: Hash`. CalledUser: the user in the Request-URI. CallingUser: the user in From. Both count after rewriting. Header: the value of `hashHeader` as it arrives. Calls without a key are spread over all addresses. Default: CalledUser. Values: CalledUser, CallingUser, Header."
                        nullable: true
                        type: string
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.upperAscii() in ['CALLEDUSER', 'CALLINGUSER', 'HEADER']
                            message: must be one of CalledUser, CallingUser, Header
                      hashHeader:
                        description: "Name of the header for `hashBy: Header`."
                        pattern: ^[A-Za-z0-9.!%_+`'~-]+$
                        maxLength: 128
                        nullable: true
                        type: string
                      maxCallsPerAddress:
                        description: Most calls of each server on all pods, including ringing ones and those that it has made. A full server is skipped. If all are full, a call goes to the `overflow` of its route, or gets 503 with Retry-After. Without it, there is no limit. From 1 to 1000000.
                        minimum: 1
                        maximum: 1000000
                        nullable: true
                        type: integer
                      largeRequests:
                        description: "How requests of more than 1,300 bytes go to a server of the target that is reached over UDP. TryTCP: over TCP at the same port, if the listener has TCP and the server takes it, and otherwise over UDP (RFC 3261, section 18.1.1). UDP: always over UDP, in fragments. Default: TryTCP. Values: TryTCP, UDP."
                        nullable: true
                        type: string
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.upperAscii() in ['TRYTCP', 'UDP']
                            message: must be one of TryTCP, UDP
                      probe:
                        description: Checks each address with OPTIONS. Addresses that are down are tried last.
                        nullable: true
                        type: object
                        properties:
                          intervalSeconds:
                            description: "Seconds from one OPTIONS to the next. A duration from 1s to 1h. Default: 5."
                            default: 5
                            nullable: true
                            pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                            maxLength: 40
                            minimum: 1
                            maximum: 3600
                            x-kubernetes-int-or-string: true
                          timeoutSeconds:
                            description: "Seconds without an answer that count as a failure. 408 and 503 are failures, too. A duration from 1s to 30s. Default: 2."
                            default: 2
                            nullable: true
                            pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                            maxLength: 40
                            minimum: 1
                            maximum: 30
                            x-kubernetes-int-or-string: true
                          failureThreshold:
                            description: "Consecutive failures after which an address counts as down. From 1 to 100. Default: 3."
                            minimum: 1
                            maximum: 100
                            default: 3
                            nullable: true
                            type: integer
                          successThreshold:
                            description: "Consecutive answers after which it counts as up again. From 1 to 100. Default: 1."
                            minimum: 1
                            maximum: 100
                            default: 1
                            nullable: true
                            type: integer
                      whenServerLost:
                        description: "What happens to the calls of a server that no longer answers, or has restarted. Keep: they stay until an endpoint or a timer ends them. HangUp: the other endpoint gets a BYE with a Reason at once. Replace: each call that `replacement.calls` allows goes on at another address of the target, and the others end as with HangUp. With HangUp and Replace, a target without `probe` is probed with its defaults. Default: Keep. Values: Keep, HangUp, Replace."
                        nullable: true
                        type: string
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.upperAscii() in ['KEEP', 'HANGUP', 'REPLACE']
                            message: must be one of Keep, HangUp, Replace
                      whenServerDrains:
                        description: "What happens to the calls of an address that drains. Wait: they stay until they end. Replace: each call that `replacement.calls` allows goes on at another address of the target, and the others stay. Default: Wait. Values: Wait, Replace."
                        nullable: true
                        type: string
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.upperAscii() in ['WAIT', 'REPLACE']
                            message: must be one of Wait, Replace
                      replacement:
                        description: "How a call gets another server, with `whenServerLost: Replace`, `whenServerDrains: Replace` or `rehome move-calls --to-server`."
                        nullable: true
                        type: object
                        properties:
                          calls:
                            description: "Which calls may get another server. WithState: calls whose server has sent a key in `X-Rehome-State`. All: also calls whose server has sent no such header; use it only if a second call does no harm. An empty value always withdraws the consent. Default: WithState. Values: WithState, All."
                            nullable: true
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.upperAscii() in ['WITHSTATE', 'ALL']
                                message: must be one of WithState, All
                          keepHeaders:
                            description: "Headers of the caller's INVITE that the new server gets again, up to 2,048 bytes for each call. * at the end matches any rest. Credentials, Identity and the headers of the dialog are never repeated. Default: none."
                            maxItems: 16
                            nullable: true
                            type: array
                            items:
                              pattern: ^[A-Za-z0-9.!%_+`'~-]+\*?$
                              maxLength: 128
                              type: string
                          giveUpAfter:
                            description: "How long the pod looks for a new server. After that, the caller of a lost server gets a BYE, and the call of a draining server stays there. If there is a further server, a silent server is given up after 4s, and a ringing server after half of this time. Default: 10s. A duration from 1s to 5m."
                            nullable: true
                            pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                            maxLength: 40
                            minimum: 1
                            maximum: 300
                            x-kubernetes-preserve-unknown-fields: true
                          maxPerCall:
                            description: "Maximum number of new servers for one call, since one call may crash every server. A server counts unless it has refused the call or could not be reached. Moves by hand do not count. Default: 3. From 1 to 100."
                            minimum: 1
                            maximum: 100
                            nullable: true
                            type: integer
                      transfers:
                        description: "What happens to an in-dialog REFER from a server. Pass: the other endpoint gets it. Handle: the pod calls the new party by the routes of the listener of that server, and connects the other endpoint within its dialog. Default: Pass. Values: Pass, Handle."
                        nullable: true
                        type: string
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.upperAscii() in ['PASS', 'HANDLE']
                            message: must be one of Pass, Handle
                      dtmf:
                        description: "How the servers get DTMF digits that the other endpoint sends by SIP INFO. Pass: as that INFO. RFC4733: as RTP events, if the call goes through rtpengine. Default: Pass. Values: Pass, RFC4733."
                        nullable: true
                        type: string
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.upperAscii() in ['PASS', 'RFC4733']
                            message: must be one of Pass, RFC4733
                      contact:
                        description: "An address that outlives pods: host:port, or Service for the cluster IP of the cluster's own Service, with the port of the listener that sends to the target. For servers that keep sending to the first Contact of a call, such as LiveKit SIP. Their calls in both directions get this address in Contact instead of the address of the pod or listener. It must lead to any living pod, as a load balancer does. A change affects only new calls."
                        maxLength: 270
                        nullable: true
                        type: string
                      nextOn:
                        description: "Statuses of this target after which its next address is tried, and then the next target, even if the callee has rung: codes such as 404, or the classes 4xx, 5xx and 6xx. 4xx leaves out 401, 407, 422 and 423. An address that cannot be reached is always passed over. Default: 408 and 503 for the next address, and 408 and 5xx before ringing for the next target."
                        maxItems: 64
                        nullable: true
                        type: array
                        items:
                          pattern: ^([456]([0-9]{2}|[xX]{2})|cause ([1-9][0-9]?|1[01][0-9]|12[0-7]))$
                          maxLength: 9
                          minimum: 400
                          maximum: 699
                          x-kubernetes-int-or-string: true
                      timeouts:
                        description: How long a new call waits at each address. The pod then cancels it there, and tries the next address or target; after the last, the caller gets 408. Without them, an address that has responded has 190 s for each further response.
                        nullable: true
                        type: object
                        properties:
                          ringing:
                            description: Time from the INVITE until a response other than 100 Trying. A duration from 100ms to 1h.
                            nullable: true
                            pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                            maxLength: 40
                            minimum: 0.1
                            maximum: 3600
                            x-kubernetes-preserve-unknown-fields: true
                          answer:
                            description: Time from the INVITE until the final response. A duration from 100ms to 1h.
                            nullable: true
                            pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                            maxLength: 40
                            minimum: 0.1
                            maximum: 3600
                            x-kubernetes-preserve-unknown-fields: true
                      dialing:
                        description: Takes the place of the `dialing` of a listener, for requests from this target and for the `format` of requests to it.
                        required:
                          - country
                        nullable: true
                        type: object
                        properties:
                          country:
                            description: ISO 3166 code, such as DE, GB or US. Put 'NO' in quotes.
                            pattern: ^[A-Za-z]{2}$
                            maxLength: 2
                            type: string
                          areaCode:
                            description: Area code of local numbers, in quotes. Without it, they stay as they are.
                            x-kubernetes-validations:
                              - rule: type(self) in [string]
                                message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                            pattern: ^[0-9]{1,6}$
                            maxLength: 6
                            x-kubernetes-int-or-string: true
                            nullable: true
                          international:
                            description: Whether a public number without `+` or `0` begins with its country code.
                            nullable: true
                            type: boolean
                      redirects:
                        description: Makes the pod follow a 300, 301 or 302 of this target to an out-of-dialog request. The credentials, TLS settings, `rewrite` and limits of the target that is then called apply. Without it, or if no Contact names such a target, the sender gets the redirect.
                        required:
                          - to
                        nullable: true
                        type: object
                        properties:
                          to:
                            description: Names of the targets, which may include this one. A Contact must name an address of one of them, or its host name as the config has it.
                            minItems: 1
                            maxItems: 64
                            type: array
                            items:
                              pattern: ^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$
                              maxLength: 63
                              type: string
                          copyHeaders:
                            description: Names of headers that the request gets from the URI in the Contact, or else from the redirect.
                            maxItems: 16
                            nullable: true
                            type: array
                            items:
                              pattern: ^[A-Za-z0-9.!%_+`'~-]+$
                              maxLength: 128
                              type: string
                      register:
                        description: Registers at the target, for carriers that send calls to where a REGISTER came from. One pod in each site does so; if that pod leaves or dies, another pod registers at once. `credentials` answer the challenge.
                        required:
                          - address
                          - via
                        nullable: true
                        type: object
                        properties:
                          address:
                            description: Address of record, as user@domain or a SIP URI. The REGISTER is for this domain, and calls come in for this user.
                            x-kubernetes-validations:
                              - rule: self.matches(r"^<?([A-Za-z]+:/*)?[A-Za-z0-9_.!~*'()&=+$,/-]{1,128}@[A-Za-z0-9.:\[\]-]{1,255}( *;[\w =;-]*)?>?$")
                                message: must be an address of record such as account@carrier.example
                            maxLength: 420
                            type: string
                          via:
                            description: Name of the listener that sends the REGISTER, and that receives the calls of the target.
                            x-kubernetes-validations:
                              - rule: self.matches(r"^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                                message: must be a name of letters, digits, ".", "-" and "_"
                            maxLength: 63
                            type: string
                          contact:
                            description: "The address that is registered. Pod: the address of the pod. Listener: the `contact` of the listener, for a carrier that cannot reach the pods; over a transport that does not use `contact`, the address of the pod. Default: Pod. Values: Pod, Listener."
                            nullable: true
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.upperAscii() in ['POD', 'LISTENER']
                                message: must be one of Pod, Listener
                          sendFrom:
                            description: "The pods from which requests leave for the target. RegisteredPod: all go through the pod that has registered. AllPods: each pod sends its own, for a trunk that needs more than one pod can carry; the target must then accept all pods. Default: RegisteredPod. Values: RegisteredPod, AllPods."
                            nullable: true
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.upperAscii() in ['REGISTEREDPOD', 'ALLPODS']
                                message: must be one of RegisteredPod, AllPods
                          expiresSeconds:
                            description: "Requested duration of the registration. The target may grant another duration. The pod registers again after 50 to 90 % of the duration. A duration from 1m to 24h. Default: 600."
                            default: 600
                            nullable: true
                            pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                            maxLength: 40
                            minimum: 60
                            maximum: 86400
                            x-kubernetes-int-or-string: true
                      requestHost:
                        description: "The host in the Request-URI of requests to the target, before `rewrite`. An address of the cluster always gives way to the host in the address of the target. Auto: so does a name of the cluster, except for a registrar; a transfer to a tel URI gets that host, too. Own: every Request-URI has that host, and so has To in a call, as most carriers require. Dialled: names, tel URIs and Refer-To stay. Default: Auto. Values: Auto, Own, Dialled."
                        nullable: true
                        type: string
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.upperAscii() in ['AUTO', 'OWN', 'DIALLED']
                            message: must be one of Auto, Own, Dialled
                      rewrite:
                        description: "Changes to what is sent to the target in calls to it, not in calls from it. The other end of the call does not see them: it keeps its own From and To. `rehome plan --message` shows a request before and after."
                        nullable: true
                        type: object
                        properties:
                          requestUri:
                            description: Changes to the Request-URI.
                            nullable: true
                            type: object
                            properties:
                              copyFrom:
                                description: "Field whose user, as it was received, replaces the current user part. Values: RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['REQUESTURI', 'FROM', 'TO', 'ASSERTEDIDENTITY', 'PREFERREDIDENTITY', 'REMOTEPARTYID', 'DIVERSION', 'FIRSTCALLED']
                                    message: must be one of RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled
                              format:
                                description: "Form of public numbers before `prefixes` apply, by `dialing`: +4930123456, 004930123456 or 030123456. Values: E164, International, National."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['E164', 'INTERNATIONAL', 'NATIONAL']
                                    message: must be one of E164, International, National
                              prefixes:
                                description: Prefixes of telephone numbers.
                                maxItems: 10000
                                default: []
                                nullable: true
                                type: array
                                items:
                                  type: object
                                  properties:
                                    strip:
                                      description: Prefix to remove, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    add:
                                      description: Prefix to add instead, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    length:
                                      description: Digits that the whole number must have. From 1 to 32.
                                      minimum: 1
                                      maximum: 32
                                      nullable: true
                                      type: integer
                              user:
                                description: New user part, such as the name of an account.
                                x-kubernetes-validations:
                                  - rule: type(self) in [string]
                                    message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                                pattern: ^([A-Za-z0-9_.!~*'()&=+$,/#-]|%23)+$
                                maxLength: 256
                                x-kubernetes-int-or-string: true
                                nullable: true
                              domain:
                                description: Host name or address, instead of the given one and its port.
                                nullable: true
                                type: string
                              removeParameters:
                                description: Parameters of the URI or its number that are removed, such as `npdi`. * at the end matches any rest.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^([A-Za-z0-9_.!~'+-]+|[A-Za-z0-9_.!~'+-]*\*)$
                                  maxLength: 64
                                  type: string
                              setParameters:
                                description: URI parameters that are then added or replaced, such as `user=phone`.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^[A-Za-z0-9_.!~'+-]+(=([A-Za-z0-9_.!~*'()/:&+$\[\]-]|%[0-9A-Fa-f]{2})+)?$
                                  maxLength: 256
                                  type: string
                          from:
                            description: Changes to the URI in From. An anonymous one (RFC 3323) stays.
                            nullable: true
                            type: object
                            properties:
                              copyFrom:
                                description: "Field whose user, as it was received, replaces the current user part. Values: RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['REQUESTURI', 'FROM', 'TO', 'ASSERTEDIDENTITY', 'PREFERREDIDENTITY', 'REMOTEPARTYID', 'DIVERSION', 'FIRSTCALLED']
                                    message: must be one of RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled
                              format:
                                description: "Form of public numbers before `prefixes` apply, by `dialing`: +4930123456, 004930123456 or 030123456. Values: E164, International, National."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['E164', 'INTERNATIONAL', 'NATIONAL']
                                    message: must be one of E164, International, National
                              prefixes:
                                description: Prefixes of telephone numbers.
                                maxItems: 10000
                                default: []
                                nullable: true
                                type: array
                                items:
                                  type: object
                                  properties:
                                    strip:
                                      description: Prefix to remove, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    add:
                                      description: Prefix to add instead, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    length:
                                      description: Digits that the whole number must have. From 1 to 32.
                                      minimum: 1
                                      maximum: 32
                                      nullable: true
                                      type: integer
                              user:
                                description: New user part, such as the name of an account.
                                x-kubernetes-validations:
                                  - rule: type(self) in [string]
                                    message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                                pattern: ^([A-Za-z0-9_.!~*'()&=+$,/#-]|%23)+$
                                maxLength: 256
                                x-kubernetes-int-or-string: true
                                nullable: true
                              domain:
                                description: Host name or address, instead of the given one and its port.
                                nullable: true
                                type: string
                              removeParameters:
                                description: Parameters of the URI or its number that are removed, such as `npdi`. * at the end matches any rest.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^([A-Za-z0-9_.!~'+-]+|[A-Za-z0-9_.!~'+-]*\*)$
                                  maxLength: 64
                                  type: string
                              setParameters:
                                description: URI parameters that are then added or replaced, such as `user=phone`.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^[A-Za-z0-9_.!~'+-]+(=([A-Za-z0-9_.!~*'()/:&+$\[\]-]|%[0-9A-Fa-f]{2})+)?$
                                  maxLength: 256
                                  type: string
                          to:
                            description: Changes to the URI in To.
                            nullable: true
                            type: object
                            properties:
                              copyFrom:
                                description: "Field whose user, as it was received, replaces the current user part. Values: RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['REQUESTURI', 'FROM', 'TO', 'ASSERTEDIDENTITY', 'PREFERREDIDENTITY', 'REMOTEPARTYID', 'DIVERSION', 'FIRSTCALLED']
                                    message: must be one of RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled
                              format:
                                description: "Form of public numbers before `prefixes` apply, by `dialing`: +4930123456, 004930123456 or 030123456. Values: E164, International, National."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['E164', 'INTERNATIONAL', 'NATIONAL']
                                    message: must be one of E164, International, National
                              prefixes:
                                description: Prefixes of telephone numbers.
                                maxItems: 10000
                                default: []
                                nullable: true
                                type: array
                                items:
                                  type: object
                                  properties:
                                    strip:
                                      description: Prefix to remove, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    add:
                                      description: Prefix to add instead, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    length:
                                      description: Digits that the whole number must have. From 1 to 32.
                                      minimum: 1
                                      maximum: 32
                                      nullable: true
                                      type: integer
                              user:
                                description: New user part, such as the name of an account.
                                x-kubernetes-validations:
                                  - rule: type(self) in [string]
                                    message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                                pattern: ^([A-Za-z0-9_.!~*'()&=+$,/#-]|%23)+$
                                maxLength: 256
                                x-kubernetes-int-or-string: true
                                nullable: true
                              domain:
                                description: Host name or address, instead of the given one and its port.
                                nullable: true
                                type: string
                              removeParameters:
                                description: Parameters of the URI or its number that are removed, such as `npdi`. * at the end matches any rest.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^([A-Za-z0-9_.!~'+-]+|[A-Za-z0-9_.!~'+-]*\*)$
                                  maxLength: 64
                                  type: string
                              setParameters:
                                description: URI parameters that are then added or replaced, such as `user=phone`.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^[A-Za-z0-9_.!~'+-]+(=([A-Za-z0-9_.!~*'()/:&+$\[\]-]|%[0-9A-Fa-f]{2})+)?$
                                  maxLength: 256
                                  type: string
                          assertedIdentity:
                            description: Changes to the URIs in P-Asserted-Identity.
                            nullable: true
                            type: object
                            properties:
                              copyFrom:
                                description: "Field whose user, as it was received, replaces the current user part. Values: RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['REQUESTURI', 'FROM', 'TO', 'ASSERTEDIDENTITY', 'PREFERREDIDENTITY', 'REMOTEPARTYID', 'DIVERSION', 'FIRSTCALLED']
                                    message: must be one of RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled
                              format:
                                description: "Form of public numbers before `prefixes` apply, by `dialing`: +4930123456, 004930123456 or 030123456. Values: E164, International, National."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['E164', 'INTERNATIONAL', 'NATIONAL']
                                    message: must be one of E164, International, National
                              prefixes:
                                description: Prefixes of telephone numbers.
                                maxItems: 10000
                                default: []
                                nullable: true
                                type: array
                                items:
                                  type: object
                                  properties:
                                    strip:
                                      description: Prefix to remove, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    add:
                                      description: Prefix to add instead, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    length:
                                      description: Digits that the whole number must have. From 1 to 32.
                                      minimum: 1
                                      maximum: 32
                                      nullable: true
                                      type: integer
                              user:
                                description: New user part, such as the name of an account.
                                x-kubernetes-validations:
                                  - rule: type(self) in [string]
                                    message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                                pattern: ^([A-Za-z0-9_.!~*'()&=+$,/#-]|%23)+$
                                maxLength: 256
                                x-kubernetes-int-or-string: true
                                nullable: true
                              domain:
                                description: Host name or address, instead of the given one and its port.
                                nullable: true
                                type: string
                              removeParameters:
                                description: Parameters of the URI or its number that are removed, such as `npdi`. * at the end matches any rest.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^([A-Za-z0-9_.!~'+-]+|[A-Za-z0-9_.!~'+-]*\*)$
                                  maxLength: 64
                                  type: string
                              setParameters:
                                description: URI parameters that are then added or replaced, such as `user=phone`.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^[A-Za-z0-9_.!~'+-]+(=([A-Za-z0-9_.!~*'()/:&+$\[\]-]|%[0-9A-Fa-f]{2})+)?$
                                  maxLength: 256
                                  type: string
                          preferredIdentity:
                            description: Changes to the URIs in P-Preferred-Identity.
                            nullable: true
                            type: object
                            properties:
                              copyFrom:
                                description: "Field whose user, as it was received, replaces the current user part. Values: RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['REQUESTURI', 'FROM', 'TO', 'ASSERTEDIDENTITY', 'PREFERREDIDENTITY', 'REMOTEPARTYID', 'DIVERSION', 'FIRSTCALLED']
                                    message: must be one of RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled
                              format:
                                description: "Form of public numbers before `prefixes` apply, by `dialing`: +4930123456, 004930123456 or 030123456. Values: E164, International, National."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['E164', 'INTERNATIONAL', 'NATIONAL']
                                    message: must be one of E164, International, National
                              prefixes:
                                description: Prefixes of telephone numbers.
                                maxItems: 10000
                                default: []
                                nullable: true
                                type: array
                                items:
                                  type: object
                                  properties:
                                    strip:
                                      description: Prefix to remove, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    add:
                                      description: Prefix to add instead, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    length:
                                      description: Digits that the whole number must have. From 1 to 32.
                                      minimum: 1
                                      maximum: 32
                                      nullable: true
                                      type: integer
                              user:
                                description: New user part, such as the name of an account.
                                x-kubernetes-validations:
                                  - rule: type(self) in [string]
                                    message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                                pattern: ^([A-Za-z0-9_.!~*'()&=+$,/#-]|%23)+$
                                maxLength: 256
                                x-kubernetes-int-or-string: true
                                nullable: true
                              domain:
                                description: Host name or address, instead of the given one and its port.
                                nullable: true
                                type: string
                              removeParameters:
                                description: Parameters of the URI or its number that are removed, such as `npdi`. * at the end matches any rest.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^([A-Za-z0-9_.!~'+-]+|[A-Za-z0-9_.!~'+-]*\*)$
                                  maxLength: 64
                                  type: string
                              setParameters:
                                description: URI parameters that are then added or replaced, such as `user=phone`.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^[A-Za-z0-9_.!~'+-]+(=([A-Za-z0-9_.!~*'()/:&+$\[\]-]|%[0-9A-Fa-f]{2})+)?$
                                  maxLength: 256
                                  type: string
                          diversion:
                            description: Changes to the URIs in Diversion.
                            nullable: true
                            type: object
                            properties:
                              copyFrom:
                                description: "Field whose user, as it was received, replaces the current user part. Values: RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['REQUESTURI', 'FROM', 'TO', 'ASSERTEDIDENTITY', 'PREFERREDIDENTITY', 'REMOTEPARTYID', 'DIVERSION', 'FIRSTCALLED']
                                    message: must be one of RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled
                              format:
                                description: "Form of public numbers before `prefixes` apply, by `dialing`: +4930123456, 004930123456 or 030123456. Values: E164, International, National."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['E164', 'INTERNATIONAL', 'NATIONAL']
                                    message: must be one of E164, International, National
                              prefixes:
                                description: Prefixes of telephone numbers.
                                maxItems: 10000
                                default: []
                                nullable: true
                                type: array
                                items:
                                  type: object
                                  properties:
                                    strip:
                                      description: Prefix to remove, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    add:
                                      description: Prefix to add instead, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    length:
                                      description: Digits that the whole number must have. From 1 to 32.
                                      minimum: 1
                                      maximum: 32
                                      nullable: true
                                      type: integer
                              user:
                                description: New user part, such as the name of an account.
                                x-kubernetes-validations:
                                  - rule: type(self) in [string]
                                    message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                                pattern: ^([A-Za-z0-9_.!~*'()&=+$,/#-]|%23)+$
                                maxLength: 256
                                x-kubernetes-int-or-string: true
                                nullable: true
                              domain:
                                description: Host name or address, instead of the given one and its port.
                                nullable: true
                                type: string
                              removeParameters:
                                description: Parameters of the URI or its number that are removed, such as `npdi`. * at the end matches any rest.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^([A-Za-z0-9_.!~'+-]+|[A-Za-z0-9_.!~'+-]*\*)$
                                  maxLength: 64
                                  type: string
                              setParameters:
                                description: URI parameters that are then added or replaced, such as `user=phone`.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^[A-Za-z0-9_.!~'+-]+(=([A-Za-z0-9_.!~*'()/:&+$\[\]-]|%[0-9A-Fa-f]{2})+)?$
                                  maxLength: 256
                                  type: string
                          identities:
                            description: Changes to From, P-Asserted-Identity, P-Preferred-Identity and Remote-Party-ID, as far as their own rules set nothing else. Its `format` and `prefixes` also hold for Diversion, History-Info and Referred-By, and its `domain` for Referred-By.
                            nullable: true
                            type: object
                            properties:
                              copyFrom:
                                description: "Field whose user, as it was received, replaces the current user part. Values: RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['REQUESTURI', 'FROM', 'TO', 'ASSERTEDIDENTITY', 'PREFERREDIDENTITY', 'REMOTEPARTYID', 'DIVERSION', 'FIRSTCALLED']
                                    message: must be one of RequestUri, From, To, AssertedIdentity, PreferredIdentity, RemotePartyId, Diversion, FirstCalled
                              format:
                                description: "Form of public numbers before `prefixes` apply, by `dialing`: +4930123456, 004930123456 or 030123456. Values: E164, International, National."
                                nullable: true
                                type: string
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.upperAscii() in ['E164', 'INTERNATIONAL', 'NATIONAL']
                                    message: must be one of E164, International, National
                              prefixes:
                                description: Prefixes of telephone numbers.
                                maxItems: 10000
                                default: []
                                nullable: true
                                type: array
                                items:
                                  type: object
                                  properties:
                                    strip:
                                      description: Prefix to remove, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    add:
                                      description: Prefix to add instead, in quotes.
                                      pattern: ^[+*#0-9]*$
                                      maxLength: 32
                                      default: ""
                                      nullable: true
                                      type: string
                                    length:
                                      description: Digits that the whole number must have. From 1 to 32.
                                      minimum: 1
                                      maximum: 32
                                      nullable: true
                                      type: integer
                              user:
                                description: New user part, such as the name of an account.
                                x-kubernetes-validations:
                                  - rule: type(self) in [string]
                                    message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                                pattern: ^([A-Za-z0-9_.!~*'()&=+$,/#-]|%23)+$
                                maxLength: 256
                                x-kubernetes-int-or-string: true
                                nullable: true
                              domain:
                                description: Host name or address, instead of the given one and its port.
                                nullable: true
                                type: string
                              removeParameters:
                                description: Parameters of the URI or its number that are removed, such as `npdi`. * at the end matches any rest.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^([A-Za-z0-9_.!~'+-]+|[A-Za-z0-9_.!~'+-]*\*)$
                                  maxLength: 64
                                  type: string
                              setParameters:
                                description: URI parameters that are then added or replaced, such as `user=phone`.
                                maxItems: 16
                                nullable: true
                                type: array
                                items:
                                  pattern: ^[A-Za-z0-9_.!~'+-]+(=([A-Za-z0-9_.!~*'()/:&+$\[\]-]|%[0-9A-Fa-f]{2})+)?$
                                  maxLength: 256
                                  type: string
                          removeHeaders:
                            description: Headers that are removed. * at the end matches any rest. Headers that SIP itself needs, such as Via, are never removed.
                            maxItems: 16
                            default: []
                            nullable: true
                            type: array
                            items:
                              pattern: ^[A-Za-z0-9.!%_+`'~-]+\*?$
                              maxLength: 128
                              type: string
                          setHeaders:
                            description: Headers that are added, or replaced if the request has them.
                            maxItems: 16
                            x-kubernetes-list-type: map
                            x-kubernetes-list-map-keys:
                              - name
                            default: []
                            nullable: true
                            type: array
                            items:
                              required:
                                - name
                                - value
                              type: object
                              properties:
                                name:
                                  description: Name of the header.
                                  pattern: ^[A-Za-z0-9.!%_+`'~-]+$
                                  maxLength: 128
                                  type: string
                                value:
                                  description: Its value. In a config, `{caller}`, `{called}`, `{account}` and `{header:Name}` stand for parts of the first request. If the request lacks a part, or withholds it for privacy, the header is removed.
                                  x-kubernetes-validations:
                                    - rule: type(self) in [string]
                                      message: "must be in quotes: without them, YAML reads a number and drops a + or leading zeros"
                                  pattern: ^[^\r\n]+$
                                  maxLength: 1024
                                  x-kubernetes-int-or-string: true
                      maxCalls:
                        description: Maximum number of concurrent calls to the target, on all pods of a site together; further calls go to the `overflow` targets of the route, or are rejected with 503. If the target has `sources`, its own calls count, too. Pods tell each other their numbers every 100 ms, so calls that begin within this time at several pods may exceed it. Pods that cannot reach each other count separately. From 1 to 10000000.
                        minimum: 1
                        maximum: 10000000
                        nullable: true
                        type: integer
                      callsPerSecond:
                        description: Maximum number of new calls and MESSAGEs per second, on each pod; further ones are rejected with 503. A target also has `clusterCallsPerSecond`. From 1 to 1000000.
                        minimum: 1
                        maximum: 1000000
                        nullable: true
                        type: integer
                      clusterCallsPerSecond:
                        description: Maximum number of new calls and MESSAGEs per second to the target, from all pods and sites together; further ones go to the `overflow` targets of the route, or are rejected with 503. Pods tell each other of each call. Calls that begin at several pods before that news arrives may exceed the rate, and are deducted from the following seconds. Pods that cannot reach each other count separately. From 1 to 1000000.
                        minimum: 1
                        maximum: 1000000
                        nullable: true
                        type: integer
                      addresses:
                        description: "host:port or a SIP URI, optionally with ;transport=tcp; sips: means TLS. They are tried in order, unless `balance` says otherwise. For that, an address can have ;weight= with 0 to 1000 (default 1); an address with 0 is tried last. With ;site= it belongs to that site, whose pods prefer it. The servers of a name without a port are found by its NAPTR and SRV records (RFC 3263). If a name has several addresses, each call begins with one of them, and goes on to the others. A target has either addresses, a service or an account."
                        maxItems: 32
                        default: []
                        nullable: true
                        type: array
                        items:
                          pattern: ^<?([A-Za-z]+:/*)?(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9.-]+)(:[1-9][0-9]{0,4})?( *;[\w =;-]*)?>?$
                          maxLength: 120
                          type: string
                      service:
                        description: A Service whose ready endpoints are the addresses, or all of its endpoints while none is ready. The operator follows its EndpointSlices.
                        required:
                          - name
                          - port
                        nullable: true
                        type: object
                        properties:
                          name:
                            description: Name of the Service.
                            x-kubernetes-validations:
                              - rule: self.matches(r"^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$")
                                message: 'must be the name of a Kubernetes object: lower-case letters, digits, "." and "-"'
                            maxLength: 253
                            type: string
                          namespace:
                            description: "Namespace of the Service. Default: the namespace of the SipCluster."
                            x-kubernetes-validations:
                              - rule: self.matches(r"^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$")
                                message: 'must be the name of a Kubernetes object: lower-case letters, digits, "." and "-"'
                            maxLength: 253
                            nullable: true
                            type: string
                          port:
                            description: Number or name of a port of the Service. The protocol of the port is the transport.
                            pattern: ^[a-z0-9-]+$
                            maxLength: 15
                            minimum: 1
                            maximum: 65535
                            x-kubernetes-int-or-string: true
                      tls:
                        description: How the pods connect to the target over TLS. Its addresses need `;transport=tls`, except for names without a port, which are then reached only by TLS.
                        nullable: true
                        type: object
                        properties:
                          serverName:
                            description: "Domain that the certificate of the target must have. Default: the host in its address."
                            nullable: true
                            type: string
                          caSecretName:
                            description: "Name of a Secret in the same namespace with the CA certificates that verify the certificate of the target, under `ca.crt`. Default: the public CAs that Node.js trusts. Pods mount the Secret, so a name that is new to the cluster, or no longer used in it, replaces the pods. New contents do not."
                            x-kubernetes-validations:
                              - rule: self.matches(r"^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$")
                                message: 'must be the name of a Kubernetes object: lower-case letters, digits, "." and "-"'
                            maxLength: 253
                            nullable: true
                            type: string
                          secretName:
                            description: Name of a Secret of type kubernetes.io/tls in the same namespace with a certificate that the pods show to the target. Pods mount the Secret, so a name that is new to the cluster, or no longer used in it, replaces the pods. New contents do not.
                            x-kubernetes-validations:
                              - rule: self.matches(r"^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$")
                                message: 'must be the name of a Kubernetes object: lower-case letters, digits, "." and "-"'
                            maxLength: 253
                            nullable: true
                            type: string
                      credentials:
                        description: "Digest credentials, with which the pods answer 401 and 407 of the target: to new calls, to other out-of-dialog requests except REGISTER, to in-dialog requests, and to requests of the pods themselves. The callers do not see these responses. Supported are MD5, SHA-256 and SHA-512-256, each also with `-sess`; `qop` with `auth`, `auth-int` or none; `userhash`; and names and passwords in UTF-8 (RFC 7616, RFC 8760)."
                        required:
                          - secretName
                        nullable: true
                        type: object
                        properties:
                          secretName:
                            description: Name of a Secret in the same namespace with the keys `username` and `password`. Pods mount the Secret, so a name that is new to the cluster, or no longer used in it, replaces the pods. New contents do not.
                            x-kubernetes-validations:
                              - rule: self.matches(r"^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$")
                                message: 'must be the name of a Kubernetes object: lower-case letters, digits, "." and "-"'
                            maxLength: 253
                            type: string
                          realm:
                            description: "Realm that the credentials are for. Challenges for another realm are not answered. Set it if the target passes on challenges of others, such as its customers. Default: any realm."
                            x-kubernetes-validations:
                              - rule: self.matches(r"^[^\r\n]+$")
                                message: must be a single line of text
                            maxLength: 1024
                            nullable: true
                            type: string
                    x-kubernetes-validations:
                      - rule: "size(self.addresses) > 0 ? !has(self.service) && !has(self.account) : has(self.service) != has(self.account)"
                        message: a target needs either addresses, a service or an account
                service:
                  description: The Service for new calls. It has the name of the cluster and leads to any pod. Later messages of a call go to the address that its pod advertises, or to the `contact` of the listener.
                  default: {}
                  nullable: true
                  type: object
                  properties:
                    enabled:
                      description: "Whether the operator creates the Service. Default: true."
                      default: true
                      nullable: true
                      type: boolean
                    type:
                      description: "Type of the Service: reachable inside the Kubernetes cluster, on a port of every node, or through a load balancer. Values: ClusterIP, NodePort, LoadBalancer. Default: ClusterIP."
                      default: ClusterIP
                      nullable: true
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.upperAscii() in ['CLUSTERIP', 'NODEPORT', 'LOADBALANCER']
                          message: must be one of ClusterIP, NodePort, LoadBalancer
                    annotations:
                      description: Annotations of the Service. Cloud load balancers are configured with them.
                      maxProperties: 64
                      default: {}
                      nullable: true
                      type: object
                      additionalProperties:
                        type: string
                      x-kubernetes-validations:
                        - rule: self.all(key, !key.startsWith('sip.rehome.dev/'))
                          message: keys that start with sip.rehome.dev/ are reserved for the operator
                    labels:
                      description: Additional labels of the Service.
                      maxProperties: 64
                      default: {}
                      nullable: true
                      type: object
                      additionalProperties:
                        x-kubernetes-validations:
                          - rule: self.matches(r"^(?:[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?$")
                            message: must be a name of letters, digits, ".", "-" and "_", or empty
                        maxLength: 63
                        type: string
                      x-kubernetes-validations:
                        - rule: self.all(key, !key.startsWith('sip.rehome.dev/'))
                          message: keys that start with sip.rehome.dev/ are reserved for the operator
                    externalTrafficPolicy:
                      description: "Local: only pods on the receiving node get traffic, and they see the source address. Cluster: any pod may get it, and the source address is lost. Ignored for type ClusterIP. Values: Local, Cluster. Default: Local."
                      default: Local
                      nullable: true
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.upperAscii() in ['LOCAL', 'CLUSTER']
                          message: must be one of Local, Cluster
                    loadBalancerClass:
                      description: Load balancer implementation; only for type LoadBalancer.
                      x-kubernetes-validations:
                        - rule: self.matches(r"^(?:[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?/)?[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                          message: must be a name, optionally after a domain, such as example.org/name
                      maxLength: 317
                      nullable: true
                      type: string
                    loadBalancerSourceRanges:
                      description: Networks (CIDR) that may use the load balancer, all if empty; only for type LoadBalancer.
                      maxItems: 64
                      default: []
                      nullable: true
                      type: array
                      items:
                        x-kubernetes-validations:
                          - rule: self.matches(r"^[0-9A-Fa-f:.]+/[0-9]{1,3}$")
                            message: must be a network in CIDR notation, such as 10.0.0.0/8
                        maxLength: 49
                        type: string
                    listeners:
                      description: Names of the listeners that the Service exposes; all if empty.
                      maxItems: 64
                      default: []
                      nullable: true
                      type: array
                      items:
                        x-kubernetes-validations:
                          - rule: self.matches(r"^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                            message: must be the name of a listener
                        maxLength: 63
                        type: string
                    nodePorts:
                      description: "The port on the nodes for each listener, by its name, such as `{ public: 30060 }`; only for the types NodePort and LoadBalancer. It holds for UDP and TCP, and must be in the range of the Kubernetes cluster, usually 30000 to 32767. Default: Kubernetes chooses."
                      maxProperties: 64
                      nullable: true
                      type: object
                      additionalProperties:
                        minimum: 1
                        maximum: 65535
                        type: integer
                    protocols:
                      description: "Protocols that the Service exposes; TCP includes TLS and WebSocket. Many load balancers take only one. Default: both. Values: UDP, TCP."
                      minItems: 1
                      maxItems: 2
                      nullable: true
                      type: array
                      items:
                        type: string
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.upperAscii() in ['UDP', 'TCP']
                            message: must be one of UDP, TCP
                  x-kubernetes-validations:
                    - rule: "!has(self.loadBalancerClass) || self.type.upperAscii() in ['LOADBALANCER']"
                      message: "loadBalancerClass is only for type: LoadBalancer"
                    - rule: "!has(self.loadBalancerSourceRanges) || size(self.loadBalancerSourceRanges) == 0 || self.type.upperAscii() in ['LOADBALANCER']"
                      message: "loadBalancerSourceRanges is only for type: LoadBalancer"
                services:
                  description: Further Services for new calls, such as a second load balancer for TCP, or an internal Service for the PBXs. The operator deletes one that is no longer listed.
                  maxItems: 8
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  nullable: true
                  type: array
                  items:
                    required:
                      - name
                    type: object
                    properties:
                      name:
                        description: The Service is named CLUSTER-NAME. `mesh`, `ready` and `pods` are taken.
                        x-kubernetes-validations:
                          - rule: self.matches(r"^[a-z0-9]([a-z0-9-]*[a-z0-9])?$")
                            message: must be a short name in lower case, such as tcp
                        maxLength: 14
                        type: string
                      type:
                        description: "Type of the Service: reachable inside the Kubernetes cluster, on a port of every node, or through a load balancer. Values: ClusterIP, NodePort, LoadBalancer. Default: ClusterIP."
                        default: ClusterIP
                        nullable: true
                        type: string
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.upperAscii() in ['CLUSTERIP', 'NODEPORT', 'LOADBALANCER']
                            message: must be one of ClusterIP, NodePort, LoadBalancer
                      annotations:
                        description: Annotations of the Service. Cloud load balancers are configured with them.
                        maxProperties: 64
                        default: {}
                        nullable: true
                        type: object
                        additionalProperties:
                          type: string
                      labels:
                        description: Additional labels of the Service.
                        maxProperties: 64
                        default: {}
                        nullable: true
                        type: object
                        additionalProperties:
                          x-kubernetes-validations:
                            - rule: self.matches(r"^(?:[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?$")
                              message: must be a name of letters, digits, ".", "-" and "_", or empty
                          maxLength: 63
                          type: string
                      externalTrafficPolicy:
                        description: "Local: only pods on the receiving node get traffic, and they see the source address. Cluster: any pod may get it, and the source address is lost. Ignored for type ClusterIP. Values: Local, Cluster. Default: Local."
                        default: Local
                        nullable: true
                        type: string
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.upperAscii() in ['LOCAL', 'CLUSTER']
                            message: must be one of Local, Cluster
                      loadBalancerClass:
                        description: Load balancer implementation; only for type LoadBalancer.
                        x-kubernetes-validations:
                          - rule: self.matches(r"^(?:[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?/)?[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                            message: must be a name, optionally after a domain, such as example.org/name
                        maxLength: 317
                        nullable: true
                        type: string
                      loadBalancerSourceRanges:
                        description: Networks (CIDR) that may use the load balancer, all if empty; only for type LoadBalancer.
                        maxItems: 64
                        default: []
                        nullable: true
                        type: array
                        items:
                          x-kubernetes-validations:
                            - rule: self.matches(r"^[0-9A-Fa-f:.]+/[0-9]{1,3}$")
                              message: must be a network in CIDR notation, such as 10.0.0.0/8
                          maxLength: 49
                          type: string
                      listeners:
                        description: Names of the listeners that the Service exposes; all if empty.
                        maxItems: 64
                        default: []
                        nullable: true
                        type: array
                        items:
                          x-kubernetes-validations:
                            - rule: self.matches(r"^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                              message: must be the name of a listener
                          maxLength: 63
                          type: string
                      nodePorts:
                        description: "The port on the nodes for each listener, by its name, such as `{ public: 30060 }`; only for the types NodePort and LoadBalancer. It holds for UDP and TCP, and must be in the range of the Kubernetes cluster, usually 30000 to 32767. Default: Kubernetes chooses."
                        maxProperties: 64
                        nullable: true
                        type: object
                        additionalProperties:
                          minimum: 1
                          maximum: 65535
                          type: integer
                      protocols:
                        description: "Protocols that the Service exposes; TCP includes TLS and WebSocket. Many load balancers take only one. Default: both. Values: UDP, TCP."
                        minItems: 1
                        maxItems: 2
                        nullable: true
                        type: array
                        items:
                          type: string
                          maxLength: 32
                          x-kubernetes-validations:
                            - rule: self.upperAscii() in ['UDP', 'TCP']
                              message: must be one of UDP, TCP
                dns:
                  description: "Headless Services from which the DNS of the cluster, or external-dns, publishes the pods. `dns: {}` creates CLUSTER-ready."
                  nullable: true
                  type: object
                  properties:
                    annotations:
                      description: Annotations of CLUSTER-ready, the headless Service of the ready pods, such as those for external-dns.
                      maxProperties: 64
                      nullable: true
                      type: object
                      additionalProperties:
                        type: string
                    listeners:
                      description: "Names of the listeners whose ports the headless Services have. Default: all."
                      minItems: 1
                      maxItems: 64
                      nullable: true
                      type: array
                      items:
                        x-kubernetes-validations:
                          - rule: self.matches(r"^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                            message: must be the name of a listener
                        maxLength: 63
                        type: string
                    podNames:
                      description: "Whether each pod has a DNS name from its start to its end, ready or not: POD.CLUSTER-pods.NAMESPACE.svc. Pods then have `hostname` and `subdomain`, and the headless Service CLUSTER-pods lists them all. Default: false. A change replaces the pods. It is part of the manifest of a pod."
                      nullable: true
                      type: boolean
                    podAnnotations:
                      description: Annotations of CLUSTER-pods; only with `podNames`.
                      maxProperties: 64
                      nullable: true
                      type: object
                      additionalProperties:
                        type: string
                    lag:
                      description: "How long DNS may lag behind the pods: the TTL, plus the time until a change is published. A pod that shuts down passes new calls on for this long. A new pod whose `advertise.hostname` has {pod} or {index} stays unready for this long. Default: 0s. A change replaces the pods. It is part of the termination grace period of a pod. A duration from 0s to 1h."
                      nullable: true
                      pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                      maxLength: 40
                      minimum: 0
                      maximum: 3600
                      x-kubernetes-preserve-unknown-fields: true
                networkPolicy:
                  description: The NetworkPolicy of the pods.
                  default: {}
                  nullable: true
                  type: object
                  properties:
                    enabled:
                      description: "Whether a NetworkPolicy restricts the mesh and the control API to the pods and the operator. Default: true."
                      default: true
                      nullable: true
                      type: boolean
                    httpFrom:
                      description: Peers that may connect to health, metrics and `/servers/drain` (networking/v1 NetworkPolicyPeer); all if empty. `rehome status` connects from the API server.
                      maxItems: 64
                      default: []
                      nullable: true
                      type: array
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    meshFrom:
                      description: "With `sites`: the voters and the pods of other sites, which may connect to the mesh (networking/v1 NetworkPolicyPeer). Default: all; the mesh still requires its key."
                      maxItems: 64
                      nullable: true
                      type: array
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                keys:
                  description: "Keys in the Secret `rehome-keys`: those of the mesh, and of the tokens by which pods recognise their calls."
                  default: {}
                  nullable: true
                  type: object
                  properties:
                    rotateEvery:
                      description: "Age at which the operator replaces a key that it created; 0s disables that. No pod restarts, and an old key is kept while a call uses it. A duration from 0s to 8760h. Default: 0s."
                      default: 0s
                      nullable: true
                      pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                      maxLength: 40
                      minimum: 0
                      maximum: 31536000
                      x-kubernetes-preserve-unknown-fields: true
                    meshSecret:
                      description: "Deprecated: it is ignored, and the operator creates keys; to use your own, copy them to the entry CLUSTER.mesh of the Secret rehome-keys."
                      type: string
                      maxLength: 253
                    tokenSecret:
                      description: "Deprecated: it is ignored, and the operator creates keys; to use your own, copy them to the entry CLUSTER.tokens of the Secret rehome-keys."
                      type: string
                      maxLength: 253
                deletionWait:
                  description: "How long a pod that is shutting down keeps calls that no other pod can take. After that it ends them with BYE. A change replaces the pods. It is part of the termination grace period of a pod. A duration from 0s to 1h. Default: 30s."
                  default: 30s
                  nullable: true
                  pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                  maxLength: 40
                  minimum: 0
                  maximum: 3600
                  x-kubernetes-preserve-unknown-fields: true
                relayWait:
                  description: "How long a drained pod forwards the messages that endpoints still send to it. Endpoints retransmit a request for 32 s (64*T1). With less, rollouts take less time, and a late message may get lost. The pod stays longer while other pods still re-home its calls, until about a minute after the handover. A change replaces the pods. It is part of the termination grace period of a pod. A duration from 0s to 1m. Default: 32s."
                  default: 32s
                  nullable: true
                  pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                  maxLength: 40
                  minimum: 0
                  maximum: 60
                  x-kubernetes-preserve-unknown-fields: true
                drain:
                  description: How the pods of a node are drained.
                  default: {}
                  nullable: true
                  type: object
                  properties:
                    taints:
                      description: "Keys of taints that drain a node like `kubectl cordon` does, if their effect is NoSchedule or NoExecute. Default: node.kubernetes.io/unschedulable, ToBeDeletedByClusterAutoscaler, karpenter.sh/disrupted, karpenter.sh/disruption."
                      maxItems: 64
                      default:
                        - node.kubernetes.io/unschedulable
                        - ToBeDeletedByClusterAutoscaler
                        - karpenter.sh/disrupted
                        - karpenter.sh/disruption
                      nullable: true
                      type: array
                      items:
                        x-kubernetes-validations:
                          - rule: self.matches(r"^(?:[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?/)?[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                            message: must be a name, optionally after a domain, such as example.org/name
                        maxLength: 317
                        type: string
                    callWait:
                      description: "How long calls that cannot move keep their pod from being evicted, unless the eviction comes before the operator has seen the cordon, as it usually does with `kubectl drain`. On a node that is drained, they then move even if their peer drops them. Keep it at least 3 minutes below the drain timeout of your provider. Default: 10m. A duration from 0s to 24h."
                      nullable: true
                      pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                      maxLength: 40
                      minimum: 0
                      maximum: 86400
                      x-kubernetes-preserve-unknown-fields: true
                replication:
                  description: How dialogs are replicated to other pods, which take the calls over when their pod dies.
                  default: {}
                  nullable: true
                  type: object
                  properties:
                    factor:
                      description: "Number of standbys with a replica of each dialog. Calls survive as long as the owner or one standby is left. It must be below spec.replicas, the number of pods. Default: 2, or as many as there are other pods. From 0 to 16."
                      minimum: 0
                      maximum: 16
                      nullable: true
                      type: integer
                    durability:
                      description: "acknowledged: an answer is relayed only when a standby has a replica of the dialog that it sets up. async: answers are relayed at once; a call that is answered just before its pod dies may be lost. Values: acknowledged, async. Default: acknowledged."
                      default: acknowledged
                      nullable: true
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.upperAscii() in ['ACKNOWLEDGED', 'ASYNC']
                          message: must be one of acknowledged, async
                    protectTimeout:
                      description: "Maximum time that an answer waits for a standby. After that it is relayed and counted as unprotected. A busy pod spends up to 70% of this time, and at most 70ms, on batching. Raising it up to 100ms saves CPU time, but delays answers longer. A duration from 1ms to 1m. Default: 50ms."
                      default: 50ms
                      nullable: true
                      pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                      maxLength: 40
                      minimum: 0.001
                      maximum: 60
                      x-kubernetes-preserve-unknown-fields: true
                    saveToDisk:
                      description: "Whether pods save their calls and replicas in dataDir, so that these survive a restart of all pods. With false, a pod removes its saved calls. Default: true."
                      nullable: true
                      type: boolean
                failover:
                  description: When the calls of a dead or unready pod are taken over.
                  default: {}
                  nullable: true
                  type: object
                  properties:
                    suspectAfter:
                      description: "Silence after which a pod counts as dead. A process that dies closes its connections and is detected at once. Below 1s, pauses of a busy node are taken for deaths. A change replaces the pods. Leases that were granted under the old value must run out first. A duration from 100ms to 1m. Default: 1s."
                      default: 1s
                      nullable: true
                      pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                      maxLength: 40
                      minimum: 0.1
                      maximum: 60
                      x-kubernetes-preserve-unknown-fields: true
                    delay:
                      description: "Time between the detection of a death and the claim to the shards of the dead pod. A pod that was stalled or unreachable, and is heard again within this time, keeps them. A duration from 0s to 1h. Default: 0s."
                      default: 0s
                      nullable: true
                      pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                      maxLength: 40
                      minimum: 0
                      maximum: 3600
                      x-kubernetes-preserve-unknown-fields: true
                    trustReset:
                      description: "Whether a pod counts as dead, without waiting for silence, when its connection closes and a new one is refused. Default: true."
                      default: true
                      nullable: true
                      type: boolean
                    warmUp:
                      description: "Whether a pod of a busy cluster simulates takeovers, so that their code is compiled before another pod dies. This takes up to 10% of a core for a few minutes, and some memory. Without it, the first takeover of a pod is slower. Default: true."
                      nullable: true
                      type: boolean
                    unreadyAfter:
                      description: "How long a running pod may be unready before its calls are moved. A duration from 0s to 1h. Default: 5s."
                      default: 5s
                      nullable: true
                      pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                      maxLength: 40
                      minimum: 0
                      maximum: 3600
                      x-kubernetes-preserve-unknown-fields: true
                rollout:
                  description: How pods are replaced after a change of image or template. They are always drained first, one at a time.
                  default: {}
                  nullable: true
                  type: object
                  properties:
                    maxSurge:
                      description: "Number of additional pods during a rollout. 1: the new pod starts first; if no node has room for it within 30 s (2 minutes with one or two replicas), an old pod is drained and deleted to make room. 0: the old pod is always drained and deleted first. 0 is also used while an `advertise.map` has no entry for another pod. From 0 to 1. Default: 1."
                      minimum: 0
                      maximum: 1
                      default: 1
                      nullable: true
                      type: integer
                    progressDeadline:
                      description: "How long a rollout may make no progress, or no pod may be ready, before the cluster is `Stalled`. `dns.lag`, or the grace period of a pod that is stopping, is added. The rollout still goes on when it can. Default: 10m. A duration from 30s to 24h."
                      nullable: true
                      pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                      maxLength: 40
                      minimum: 30
                      maximum: 86400
                      x-kubernetes-preserve-unknown-fields: true
                rebalance:
                  description: How calls are distributed again when a pod joins.
                  default: {}
                  nullable: true
                  type: object
                  properties:
                    enabled:
                      description: "Whether a new pod gets its share of the shards, with their calls. Default: true."
                      default: true
                      nullable: true
                      type: boolean
                    maxShardsInFlight:
                      description: "Maximum number of shards that move at the same time to balance the load. From 1 to 1024. Default: 2."
                      minimum: 1
                      maximum: 1024
                      default: 2
                      nullable: true
                      type: integer
                    maxTagsInFlight:
                      description: "Deprecated: use maxShardsInFlight."
                      type: integer
                      minimum: 1
                      maximum: 1024
                sites:
                  description: Joins the SipClusters of this name in several Kubernetes clusters, so that calls move between them. It cannot be added or removed later.
                  required:
                    - self
                    - voters
                    - keysSecretName
                  nullable: true
                  type: object
                  properties:
                    self:
                      description: The site of this SipCluster. It cannot be changed. A change replaces the pods. It is part of the names of pods and shards.
                      x-kubernetes-validations:
                        - rule: self.matches(r"^[a-z0-9]([a-z0-9-]*[a-z0-9])?$")
                          message: must be a short name in lower case, such as fra or us-east-1
                      maxLength: 16
                      type: string
                    voters:
                      description: "The voters, one for each site: three, or five or seven with more sites. All SipClusters and voters list the same sites. With only two locations, run the third voter in one of them, under a site name of its own."
                      minItems: 1
                      maxItems: 7
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - site
                      type: array
                      items:
                        required:
                          - site
                          - mesh
                        type: object
                        properties:
                          site:
                            description: Site of the voter.
                            x-kubernetes-validations:
                              - rule: self.matches(r"^[a-z0-9]([a-z0-9-]*[a-z0-9])?$")
                                message: must be a short name in lower case, such as fra or us-east-1
                            maxLength: 16
                            type: string
                          mesh:
                            description: host:port at which the pods of this site reach it, by TCP and UDP.
                            x-kubernetes-validations:
                              - rule: self.matches(r"^(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9.-]+):[1-9][0-9]{0,4}$")
                                message: must be host:port such as voter.example:7946, IPv6 in brackets
                            maxLength: 261
                            type: string
                    rosterNumber:
                      description: "Number of the list of voters. Raise it everywhere when a voter is replaced or has lost its volume. Default: 1. From 1 to 1000000."
                      minimum: 1
                      maximum: 1000000
                      nullable: true
                      type: integer
                    rosterResets:
                      description: "How often a quorum of the voters was lost for good. Raise it together with `rosterNumber`, and only when they are off. Default: 0. From 0 to 999999."
                      minimum: 0
                      maximum: 999999
                      nullable: true
                      type: integer
                    keysSecretName:
                      description: Name of a Secret in the same namespace with the keys `mesh` and `tokens`, which have the same content in all sites. The operator reads it, and never changes it. Pods mount the Secret, so a name that is new to the cluster, or no longer used in it, replaces the pods. New contents do not.
                      x-kubernetes-validations:
                        - rule: self.matches(r"^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$")
                          message: 'must be the name of a Kubernetes object: lower-case letters, digits, "." and "-"'
                      maxLength: 253
                      type: string
                    meshAddress:
                      description: "The address at which voters and pods of all sites reach a pod of this site. Default: the address of the pod."
                      nullable: true
                      type: object
                      properties:
                        from:
                          description: "Source of the address. PodIP: the pod, if pod networks are routed between the sites. HostIP: the internal address of its node, on which the mesh port is then opened. Map: a map by pod name. A change replaces the pods. It decides whether the mesh port is opened on the node. Values: PodIP, HostIP, Map. Default: PodIP."
                          default: PodIP
                          nullable: true
                          type: string
                          maxLength: 32
                          x-kubernetes-validations:
                            - rule: self.upperAscii() in ['PODIP', 'HOSTIP', 'MAP']
                              message: must be one of PodIP, HostIP, Map
                        map:
                          description: "host:port by pod name (SITE-CLUSTER-0 and so on); only for `from: Map`. Every pod needs an entry, which must forward TCP and UDP to its mesh port."
                          maxProperties: 64
                          nullable: true
                          type: object
                          additionalProperties:
                            x-kubernetes-validations:
                              - rule: self.matches(r"^(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9.-]+):[1-9][0-9]{0,4}$")
                                message: must be host:port such as voter.example:7946, IPv6 in brackets
                            maxLength: 261
                            type: string
                    takeoverAfter:
                      description: "How long a site may be silent before another one takes its calls. A shorter outage of the WAN moves nothing. Default: 5s. A duration from 0s to 1h."
                      nullable: true
                      pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                      maxLength: 40
                      minimum: 0
                      maximum: 3600
                      x-kubernetes-preserve-unknown-fields: true
                    remoteCopies:
                      description: "Number of standbys of each shard in other sites than its owner, besides replication.factor in its own. If that site has too few pods, other sites provide the missing standbys. With 0, calls die with their site. Default: 1. From 0 to 4."
                      minimum: 0
                      maximum: 4
                      nullable: true
                      type: integer
                    reachable:
                      description: "Private networks that are routed between all sites, so that an address means the same host in each. A pod sends nothing to other private addresses of another site. Default: none."
                      maxItems: 64
                      nullable: true
                      type: array
                      items:
                        x-kubernetes-validations:
                          - rule: self.matches(r"^(((25[0-5]|2[0-4]\d|[01]?\d?\d)[.]){3}(25[0-5]|2[0-4]\d|[01]?\d?\d)(/0?([0-2]?\d|3[0-2]))?|[0-9A-Fa-f]*:[0-9A-Fa-f:.]*(/(0?\d?\d|1[01]\d|12[0-8]))?)$")
                            message: must be an address or a network such as 10.0.0.0/8
                        maxLength: 49
                        type: string
                    drainTo:
                      description: The site that gets the calls of this site, for maintenance. They return when the setting is removed. Pods of that site ignore it.
                      x-kubernetes-validations:
                        - rule: self.matches(r"^[a-z0-9]([a-z0-9-]*[a-z0-9])?$")
                          message: must be a short name in lower case, such as fra or us-east-1
                      maxLength: 16
                      nullable: true
                      type: string
                  x-kubernetes-validations:
                    - rule: self.voters.exists(each, each.site == self.self)
                      message: self must be the site of a voter
                    - rule: "!has(self.drainTo) || (self.drainTo != self.self && self.voters.exists(each, each.site == self.drainTo))"
                      message: drainTo must be the site of a voter, and another one than self
                dnsNames:
                  description: Further names and addresses by which endpoints dial the cluster, at any port. In a Request-URI or Refer-To, a target gets its own host instead; see `requestHost`. The names of the Services of a SipCluster and the hosts of each `contact` need not be listed.
                  minItems: 1
                  maxItems: 256
                  nullable: true
                  type: array
                  items:
                    type: string
                rehoming:
                  description: "How endpoints learn their new address when a call moves to another pod: by which request, and how fast."
                  default: {}
                  nullable: true
                  type: object
                  properties:
                    method:
                      description: "The request that re-homes a leg. Reinvite: a re-INVITE with the last SDP, which every phone supports. Update: an UPDATE without SDP, for endpoints that list it in Allow and are not known to ignore its Contact. An endpoint that ignores it anyway is lost: what it sends goes to the dead pod. Auto: as Update, but followed by a re-INVITE after 5 s, unless the endpoint has sent something to the new pod; if one is rejected, the other is tried once. Challenge: a re-INVITE without SDP to the caller, whose new offer then goes to the callee; for endpoints whose addresses or codecs may have changed. With a media relay, Challenge is the same as Reinvite. FreeSWITCH gets an UPDATE with Reinvite and Auto too, if `body` is Outbound. A target can set its own method. Values: Reinvite, Update, Auto, Challenge. Default: Reinvite."
                      default: Reinvite
                      nullable: true
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.upperAscii() in ['REINVITE', 'UPDATE', 'AUTO', 'CHALLENGE']
                          message: must be one of Reinvite, Update, Auto, Challenge
                    body:
                      description: "The session description in a re-INVITE that re-homes a leg. Outbound: what this endpoint was last sent. Inbound: what the other endpoint sent last; the media relay translates it again, and a call without a relay gets one if its route names some by now. None: none; the endpoint makes an offer, and gets what it was last sent as the answer. Inbound and None need method Reinvite or Auto. Values: Outbound, Inbound, None. Default: Outbound."
                      default: Outbound
                      nullable: true
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.upperAscii() in ['OUTBOUND', 'INBOUND', 'NONE']
                          message: must be one of Outbound, Inbound, None
                    brake:
                      description: "Whether a restart, rollout, cordon or rebalance first moves a few calls of each peer, and stops if the peer does not follow. Default: true."
                      nullable: true
                      type: boolean
                    checkCalls:
                      description: "Whether the endpoints of a re-homed call are asked every 40 to 60 s if they still know it, in case their BYE has gone to the old pod. Also turns on the checks behind a load balancer after a lost node, and the checks of failed moves. Default: true."
                      nullable: true
                      type: boolean
                    checkTargets:
                      description: "Whether each pod sends an OPTIONS to the servers of targets without a `probe` at its start and every five minutes, to find a firewall that admits only some pods. A pod with calls also checks one server of a listener that has been silent for ten seconds, and each pod tests every `contact` twice a minute. Default: true."
                      nullable: true
                      type: boolean
                    stepBack:
                      description: "Whether a pod that has lost its SIP network, DNS or its link to another pod becomes unready and hands all its calls to the others. With false, it only passes on the calls that need a broken path. Default: true."
                      nullable: true
                      type: boolean
                    legsPerSecond:
                      description: "Maximum number of requests that one pod sends by itself per second in its calls: re-homes, refreshes, INVITEs to new servers, BYEs and keep-alives together. It limits the burst after a failover. A pod re-homes at most about 12,000 legs per second, whatever the value is. From 1 to 1000000. Default: 4000."
                      minimum: 1
                      maximum: 1000000
                      default: 4000
                      nullable: true
                      type: integer
                    perPeer:
                      description: Limits for a single address, so that a trunk with a rate limit is not flooded.
                      default: {}
                      nullable: true
                      type: object
                      properties:
                        legsPerSecond:
                          description: "Maximum number of re-home requests per second to one address. From 1 to 1000000. Default: 1000."
                          minimum: 1
                          maximum: 1000000
                          default: 1000
                          nullable: true
                          type: integer
                        maxInFlight:
                          description: "Maximum number of unanswered re-home requests to one address. From 1 to 1000000. Default: 200."
                          minimum: 1
                          maximum: 1000000
                          default: 200
                          nullable: true
                          type: integer
                  x-kubernetes-validations:
                    - rule: "!has(self.body) || self.body.upperAscii() in ['OUTBOUND'] || !has(self.method) || self.method.upperAscii() in ['REINVITE', 'AUTO']"
                      message: body Inbound and None need method Reinvite or Auto
                calls:
                  description: When a pod ends a call by itself.
                  default: {}
                  nullable: true
                  type: object
                  properties:
                    maxDuration:
                      description: "Maximum duration of an answered call. After that, both sides get a BYE. 0s: no limit. A duration from 0s to 720h. Default: 12h."
                      default: 12h
                      nullable: true
                      pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                      maxLength: 40
                      minimum: 0
                      maximum: 2592000
                      x-kubernetes-preserve-unknown-fields: true
                    mediaTimeout:
                      description: "Ends a call whose media relay has got no RTP from either endpoint for this long, unless it is on hold. For a server with `offers: FirstOnly`, its own silence is enough, and `whenServerLost` applies. The pod asks the relay four times in that time. Default: never. A duration from 2s to 1h."
                      nullable: true
                      pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                      maxLength: 40
                      minimum: 2
                      maximum: 3600
                      x-kubernetes-preserve-unknown-fields: true
                    checkLongCalls:
                      description: "Whether the endpoints of a call are asked about every five minutes if they still know it. Only a 481 ends the call, and silence never does. `keepAlive` takes the place of these checks. Default: true."
                      nullable: true
                      type: boolean
                    keepAlive:
                      description: Checks with OPTIONS whether the endpoints of each call are still there. Unlike the checks of `checkLongCalls`, it also ends a call whose endpoint stays silent.
                      nullable: true
                      type: object
                      properties:
                        every:
                          description: "Time without a message from an endpoint after which it gets an OPTIONS request. A duration from 1s to 1h. Default: 1m."
                          default: 1m
                          nullable: true
                          pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                          maxLength: 40
                          minimum: 1
                          maximum: 3600
                          x-kubernetes-preserve-unknown-fields: true
                        misses:
                          description: "Number of consecutive OPTIONS requests without an answer after which the call is ended. A 481 ends the call at once if the endpoint has accepted an OPTIONS in this call, or also answers a re-INVITE with 481. From 1 to 100. Default: 3."
                          minimum: 1
                          maximum: 100
                          default: 3
                          nullable: true
                          type: integer
                capture:
                  description: Traces of calls. Running pods follow a change.
                  nullable: true
                  type: object
                  properties:
                    recent:
                      description: "Memory in which each pod keeps its recent messages and decisions for `rehome trace`, such as `64Mi`; 0 keeps none. A pod takes at most an eighth of its memory limit. Default: 16Mi, or 1/32 of the memory limit if that is less."
                      nullable: true
                      pattern: ^(0|[0-9]{1,4}[MG]i)$
                      maxLength: 6
                      minimum: 0
                      maximum: 0
                      x-kubernetes-int-or-string: true
                    maskInput:
                      description: "Masks keyed digits and `X-Rehome-State` before a message is kept, so that not even `rehome trace --show-secrets` reveals them. Default: false."
                      nullable: true
                      type: boolean
                    hep:
                      description: Sends SIP messages, decisions and CDRs to a collector such as Homer, as HEP version 3. Secrets are masked.
                      required:
                        - address
                      nullable: true
                      type: object
                      properties:
                        address:
                          description: Address or DNS name of the collector, with its port unless that is 9060.
                          x-kubernetes-validations:
                            - rule: self.matches(r"^(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9.-]+)(:[1-9][0-9]{0,4})?$")
                              message: must be host or host:port such as homer.monitoring:9060
                          maxLength: 260
                          type: string
                        transport:
                          description: "Transport to the collector. Default: UDP. Values: UDP, TCP, TLS."
                          nullable: true
                          type: string
                          maxLength: 32
                          x-kubernetes-validations:
                            - rule: self.upperAscii() in ['UDP', 'TCP', 'TLS']
                              message: must be one of UDP, TCP, TLS
                        serverName:
                          description: "With TLS, the domain that the certificate of the collector must have. Default: the host in `address`."
                          nullable: true
                          type: string
                        ca:
                          description: "With TLS, the CA certificates that verify the collector, as PEM text. Default: the public CAs that Node.js trusts."
                          x-kubernetes-validations:
                            - rule: self.matches(r"-----BEGIN CERTIFICATE-----")
                              message: must be certificates in PEM
                          maxLength: 32768
                          nullable: true
                          type: string
                        password:
                          description: "Authentication key for collectors that ask for one. It is no secret: each packet contains it, and collectors may store it."
                          x-kubernetes-validations:
                            - rule: self.matches(r"^[^\r\n]+$")
                              message: must be a single line of text
                          maxLength: 1024
                          nullable: true
                          type: string
                        excludeMethods:
                          description: "Methods whose requests and responses are not sent. Default: OPTIONS."
                          maxItems: 64
                          nullable: true
                          type: array
                          items:
                            x-kubernetes-validations:
                              - rule: self.matches(r"^[A-Za-z]+$")
                                message: must be a method such as OPTIONS
                            maxLength: 32
                            type: string
                topologyHiding:
                  description: What one side of a call can see of the other. Via, Record-Route, Route and Contact are always hidden.
                  default: {}
                  nullable: true
                  type: object
                  properties:
                    callId:
                      description: "pass: both legs have the same Call-ID and tags. mask: each leg has its own. Values: pass, mask. Default: pass."
                      default: pass
                      nullable: true
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.upperAscii() in ['PASS', 'MASK']
                          message: must be one of pass, mask
                    untrustedHeaders:
                      description: "Headers that are removed from the messages of endpoints at untrusted listeners. * at the end matches any rest. Headers that SIP itself needs, such as Via, are never removed. Default: P-*, X-*, Remote-Party-ID, Diversion, History-Info."
                      maxItems: 64
                      default:
                        - P-*
                        - X-*
                        - Remote-Party-ID
                        - Diversion
                        - History-Info
                      nullable: true
                      type: array
                      items:
                        x-kubernetes-validations:
                          - rule: self.matches(r"^[A-Za-z0-9.!%_+`'~-]+\*?$")
                            message: must be the name of a header, or its beginning and * as in X-*
                        maxLength: 128
                        type: string
                sip:
                  description: Timers of SIP transactions (RFC 3261, section 17), and the batching of messages.
                  default: {}
                  nullable: true
                  type: object
                  properties:
                    t1:
                      description: "Timer T1: estimated round-trip time. A message over UDP is sent again after T1. A duration from 10ms to 1m. Default: 500ms."
                      default: 500ms
                      nullable: true
                      pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                      maxLength: 40
                      minimum: 0.01
                      maximum: 60
                      x-kubernetes-preserve-unknown-fields: true
                    t2:
                      description: "Timer T2: longest interval between two retransmissions. A duration from 10ms to 1m. Default: 4s."
                      default: 4s
                      nullable: true
                      pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                      maxLength: 40
                      minimum: 0.01
                      maximum: 60
                      x-kubernetes-preserve-unknown-fields: true
                    t4:
                      description: "Timer T4: longest time that a message stays in the network. A duration from 10ms to 1m. Default: 5s."
                      default: 5s
                      nullable: true
                      pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                      maxLength: 40
                      minimum: 0.01
                      maximum: 60
                      x-kubernetes-preserve-unknown-fields: true
                    batchDelay:
                      description: "How long a pod that receives more than 500 messages a second collects them before it handles them. This saves up to a third of its CPU time, and delays each message by up to this time. 0s turns it off. A duration from 0s to 50ms. Default: 8ms."
                      default: 8ms
                      nullable: true
                      pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                      maxLength: 40
                      minimum: 0
                      maximum: 0.05
                      x-kubernetes-preserve-unknown-fields: true
                log:
                  description: Log lines on standard output.
                  default: {}
                  nullable: true
                  type: object
                  properties:
                    level:
                      description: "Lowest level that is logged. Values: error, warn, info, debug. Default: info."
                      default: info
                      nullable: true
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.upperAscii() in ['ERROR', 'WARN', 'INFO', 'DEBUG']
                          message: must be one of error, warn, info, debug
                limits:
                  description: Limits that protect a pod from overload.
                  default: {}
                  nullable: true
                  type: object
                  properties:
                    maxDialogs:
                      description: "Maximum number of dialogs per pod; further calls are rejected with 503. New subscriptions are rejected when 90 % of it is reached. From 1 to 10000000. Default: 200000."
                      minimum: 1
                      maximum: 10000000
                      default: 200000
                      nullable: true
                      type: integer
                    callBytes:
                      description: Maximum memory for calls, with the same effect; long session descriptions fill it sooner. Without it, calls get up to 23 % of the memory limit of the pod, and their replicas 14 %. From 1000000 to 1000000000000.
                      minimum: 1000000
                      maximum: 1000000000000
                      nullable: true
                      type: integer
                    registrations:
                      description: "Maximum number of phones whose registrations a pod keeps; further ones are rejected with 503. So are registrations that do not fit into its memory. From 1 to 10000000. Default: 200000."
                      minimum: 1
                      maximum: 10000000
                      default: 200000
                      nullable: true
                      type: integer
                    heldMessages:
                      description: "Maximum number of messages that a pod holds while the new owner of their call is being elected. From 0 to 1000000. Default: 10000."
                      minimum: 0
                      maximum: 1000000
                      default: 10000
                      nullable: true
                      type: integer
                    transactions:
                      description: "Maximum number of open SIP transactions per pod. Further calls are rejected with 503; requests of existing calls have a reserve of a quarter. From 100 to 100000000. Default: 200000."
                      minimum: 100
                      maximum: 100000000
                      default: 200000
                      nullable: true
                      type: integer
                    transactionBytes:
                      description: Maximum memory for open SIP transactions, with the same effect; the requests of one call may take a fiftieth. Without it, up to 12 % of the memory limit of the pod. From 1000000 to 1000000000000.
                      minimum: 1000000
                      maximum: 1000000000000
                      nullable: true
                      type: integer
                    messageBytes:
                      description: "Maximum size of a request outside a dialog; longer ones are rejected with 513. Inside a dialog it is 64 KiB. Default: 32768. In a SipCluster, 16384 also stands for the default, because the API server has filled in that number for earlier releases. From 1000 to 65536."
                      minimum: 1000
                      maximum: 65536
                      nullable: true
                      type: integer
                    callsPerSource:
                      description: "Maximum number of concurrent calls from one source, such as a phone with an account or a caller that `any` admits. Listed networks and targets have no limits per source. A source is an IPv4 address or an IPv6 /64. The same limit applies to its subscriptions, which are counted separately. From 1 to 10000000. Default: 1000."
                      minimum: 1
                      maximum: 10000000
                      default: 1000
                      nullable: true
                      type: integer
                    callsPerSecondPerSource:
                      description: "Maximum number of new calls, MESSAGEs, registrations and the like per second from such a source; further ones are rejected with 503. Subscriptions are counted separately. From 1 to 1000000. Default: 100."
                      minimum: 1
                      maximum: 1000000
                      default: 100
                      nullable: true
                      type: integer
                    connections:
                      description: "Maximum number of TCP connections that a listener accepts. At the default, the memory limit of the pod also bounds the connections of all listeners: to some 20,000 over TCP or 2,500 over TLS with 512 MiB. Any other number lifts that bound. From 1 to 1000000. Default: 20000."
                      minimum: 1
                      maximum: 1000000
                      default: 20000
                      nullable: true
                      type: integer
                    connectionsPerSource:
                      description: "Maximum number of TCP connections that a listener accepts from one IPv4 address or IPv6 /64. Increase it if many phones share an address. From 1 to 1000000. Default: 1000."
                      minimum: 1
                      maximum: 1000000
                      default: 1000
                      nullable: true
                      type: integer
                bans:
                  description: Bans of sources that flood a pod or scan for open proxies. A banned source gets no answer, but its existing calls go on. Networks in `sources` of a listener, targets and pods are never banned.
                  default: {}
                  nullable: true
                  type: object
                  properties:
                    requestsPerSecond:
                      description: "Requests outside calls per second that one source may send, on average over 5 s. From 1 to 1000000. Default: 2000."
                      minimum: 1
                      maximum: 1000000
                      default: 2000
                      nullable: true
                      type: integer
                    userAgents:
                      description: "Parts of the User-Agent headers of scanners, in upper or lower case. A source is banned at its first such request. Default: friendly-request, friendly-scanner, pplsip, sip-scan, siparmyknife, sipcli, sipvicious, sundayddr, VaxIPUserAgent, VaxSIPUserAgent."
                      maxItems: 64
                      default:
                        - friendly-request
                        - friendly-scanner
                        - pplsip
                        - sip-scan
                        - siparmyknife
                        - sipcli
                        - sipvicious
                        - sundayddr
                        - VaxIPUserAgent
                        - VaxSIPUserAgent
                      nullable: true
                      type: array
                      items:
                        x-kubernetes-validations:
                          - rule: self.matches(r"^[^\r\n]+$")
                            message: must be a single line of text
                        maxLength: 1024
                        type: string
                    duration:
                      description: "How long a source is banned. A duration from 1s to 24h. Default: 5m."
                      default: 5m
                      nullable: true
                      pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                      maxLength: 40
                      minimum: 1
                      maximum: 86400
                      x-kubernetes-preserve-unknown-fields: true
                registrations:
                  description: Registrations that pass through the pods, where a route takes REGISTER.
                  default: {}
                  nullable: true
                  type: object
                  properties:
                    header:
                      description: "How the registrar finds the way back to a phone. Path: by a Path header (RFC 3327), for Kamailio, OpenSIPS and Asterisk with `support_path`. Contact: the Contact names a pod instead of the phone, for registrars that ignore Path, and for FreeSWITCH. Values: Path, Contact. Default: Path."
                      default: Path
                      nullable: true
                      type: string
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.upperAscii() in ['PATH', 'CONTACT']
                          message: must be one of Path, Contact
                    address:
                      description: "The address in that header, as host:port. Any pod can take the calls that come there, so name a load balancer, or a name that resolves to all pods. Default: the `contact` of the listener towards the registrar, or else the address of the pod that relayed the REGISTER."
                      nullable: true
                      type: string
                    expires:
                      description: How long a registration lasts for a phone, if the registrar grants more. The pod answers the refreshes in between, so that phones notice a dead pod soon, without load on the registrar. Without it, a phone gets what the registrar grants. A duration from 20s to 24h.
                      nullable: true
                      pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                      maxLength: 40
                      minimum: 20
                      maximum: 86400
                      x-kubernetes-preserve-unknown-fields: true
                    keepAlive:
                      description: Time between the OPTIONS that keep the NAT of a phone over UDP open; 20s if left out. 0 turns them off. A duration from 0s to 1h.
                      nullable: true
                      pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                      maxLength: 40
                      minimum: 0
                      maximum: 3600
                      x-kubernetes-preserve-unknown-fields: true
                    registrarExpires:
                      description: "With `expires`, how long a registration shall last at the registrar. A duration from 1m to 24h. Default: 1h."
                      default: 1h
                      nullable: true
                      pattern: ^[0-9.]+$|^([0-9.]+ *((m|milli)?s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?|d(ays?)?|w(eeks?)?|[a-z]*[A-Z]\w*) *)+$
                      maxLength: 40
                      minimum: 60
                      maximum: 86400
                      x-kubernetes-preserve-unknown-fields: true
                cdr:
                  description: "The receiver of CDRs: `postgres` or `http`. A CDR has replicas until the receiver has confirmed it (docs/configure/cdrs.md#delivery-to-a-receiver)."
                  nullable: true
                  type: object
                  properties:
                    postgres:
                      description: Writes each CDR to a row of a PostgreSQL table.
                      required:
                        - secretName
                      nullable: true
                      type: object
                      properties:
                        secretName:
                          description: Secret whose key `uri` has the connection URI, such as `postgresql://USER:PASSWORD@HOST/DATABASE`. Running pods follow its content. Pods mount the Secret, so a name that is new to the cluster, or no longer used in it, replaces the pods. New contents do not.
                          pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                          maxLength: 253
                          type: string
                        caSecretName:
                          description: Secret whose `ca.crt` has the CA certificates that verify the server. It implies `sslmode=verify-full`. Running pods follow its content, and get no `ca.key`. Pods mount the Secret, so a name that is new to the cluster, or no longer used in it, replaces the pods. New contents do not.
                          pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                          maxLength: 253
                          nullable: true
                          type: string
                        table:
                          description: "The table, with or without its schema. Pods create it if it is missing. Default: cdrs."
                          x-kubernetes-validations:
                            - rule: self.matches(r"^([a-z_][a-z0-9_]{0,62}[.])?[a-z_][a-z0-9_]{0,62}$")
                              message: must be a name in lower case, such as billing.cdrs
                          maxLength: 127
                          nullable: true
                          type: string
                    http:
                      description: Posts CDRs in batches, as lines of JSON. A 2xx response confirms them. Its host needs `policy.hooks` in the Helm chart of the operator.
                      required:
                        - url
                      nullable: true
                      type: object
                      properties:
                        url:
                          description: HTTP or HTTPS URL that gets the batches.
                          pattern: ^https?://([A-Za-z0-9_.-]+|\[[0-9A-Fa-f:.]+\])(:[0-9]{1,5})?(/[!-"$-~]*)?$
                          maxLength: 1024
                          type: string
                        secretName:
                          description: "Secret with the key `token`, which is sent as `Authorization: Bearer`. Running pods follow its content. Pods mount the Secret, so a name that is new to the cluster, or no longer used in it, replaces the pods. New contents do not."
                          pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                          maxLength: 253
                          nullable: true
                          type: string
                        caSecretName:
                          description: "With HTTPS, a Secret whose `ca.crt` has the CA certificates that verify the service. Default: the public CAs that Node.js trusts. Pods mount the Secret, so a name that is new to the cluster, or no longer used in it, replaces the pods. New contents do not."
                          pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$
                          maxLength: 253
                          nullable: true
                          type: string
                    buffer:
                      description: "Memory for the CDRs that wait at each pod; its standbys need as much again. A pod takes at most an eighth of its memory limit. Default: 64Mi, which holds an hour of 10 calls a second."
                      nullable: true
                      pattern: ^(0|[0-9]{1,4}[MG]i)$
                      maxLength: 6
                      minimum: 0
                      maximum: 0
                      x-kubernetes-int-or-string: true
                    headers:
                      description: Headers of the INVITE that each CDR keeps, such as P-Charge-Info, with up to 256 bytes each. This needs no receiver. An untrusted listener has removed `P-*` and `X-*` by then.
                      maxItems: 8
                      nullable: true
                      type: array
                      items:
                        pattern: ^[A-Za-z0-9.!%_+`'~-]+$
                        maxLength: 128
                        type: string
              x-kubernetes-validations:
                - rule: self.replicas <= self.shards
                  message: "replicas must be at most shards: each pod needs a shard"
                  fieldPath: .replicas
                - rule: self.replicas == 1 || !has(self.replication.factor) || self.replication.factor < self.replicas || (oldSelf.hasValue() && has(oldSelf.value().replication.factor) && oldSelf.value().replication.factor == self.replication.factor)
                  message: "replication.factor must be below replicas: the owner is not a standby"
                  fieldPath: .replication.factor
                  optionalOldSelf: true
                - rule: "has(self.sites) ? has(oldSelf.sites) && self.sites.self == oldSelf.sites.self : !has(oldSelf.sites)"
                  message: "a SipCluster cannot join, leave or change its site, because pods and shards are named after it: create a second SipCluster, and delete this one when its calls have ended"
                  fieldPath: .sites
                - rule: self.routes.all(route, !has(route.from) || self.listeners.exists(each, each.name == route.from))
                  message: "routes: from must be the name of a listener"
                  fieldPath: .routes
                - rule: self.routes.all(route, !has(route.via) || self.listeners.exists(each, each.name == route.via))
                  message: "routes: via must be the name of a listener"
                  fieldPath: .routes
                - rule: size(self.routes) * size(self.targets) > 250000 || sets.contains(self.targets.map(each, each.name), self.routes.map(route, has(route.to), route.to))
                  message: "routes: to must be the name of a target"
                  fieldPath: .routes
                - rule: '[0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17,18,19,20,21,22,23,24,25,26,27,28,29,30,31].all(at, at >= size(self.targets) || self.targets[at].addresses.all(each, each.matches(r"^<?([A-Za-z]+:/*)?(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9.-]+)(:[1-9][0-9]{0,4})?( *;[\w =;-]*)?>?$")))'
                  message: "targets: an address must be host:port such as 192.0.2.1:5060 or a SIP URI without a user, optionally with ;transport= and one of udp, tcp, tls, ws, wss"
                  fieldPath: .targets
                - rule: self.service.listeners.all(name, self.listeners.exists(each, each.name == name))
                  message: service.listeners must be names of listeners
                  fieldPath: .service.listeners
                - rule: self.listeners.all(one, !one.transports.exists(word, word.upperAscii() in ['UDP']) || self.listeners.exists_one(each, each.port == one.port && each.transports.exists(word, word.upperAscii() in ['UDP']))) && self.listeners.all(one, !one.transports.exists(word, word.upperAscii() != 'UDP') || self.listeners.exists_one(each, each.port == one.port && each.transports.exists(word, word.upperAscii() != 'UDP')))
                  message: "listeners: two listeners cannot use the same port and protocol"
                  fieldPath: .listeners
                - rule: self.listeners.all(each, !has(each.advertise.map) || size(each.advertise.map) >= self.replicas)
                  message: "listeners: advertise.map needs an entry for every pod"
                  fieldPath: .listeners
                - rule: self.portStep == 0 || self.listeners.all(each, each.port + self.portStep * self.replicas <= 65535)
                  message: portStep moves a listener of the last pod above port 65535
                  fieldPath: .portStep
                - rule: self.portStep == 0 || self.listeners.all(one, self.listeners.all(each, !(one.transports.exists(word, word.upperAscii() in ['UDP']) && each.transports.exists(word, word.upperAscii() in ['UDP']) || one.transports.exists(word, word.upperAscii() != 'UDP') && each.transports.exists(word, word.upperAscii() != 'UDP')) || !((each.port - one.port) > 0 && (each.port - one.port) % self.portStep == 0 && (each.port - one.port) / self.portStep <= self.replicas)))
                  message: portStep moves a listener of one pod to the port of a listener of another pod
                  fieldPath: .portStep
                - rule: self.portStep == 0 || (!(((7947 - 7946) > 0 && (7947 - 7946) % self.portStep == 0 && (7947 - 7946) / self.portStep <= self.replicas) || ((9090 - 7946) > 0 && (9090 - 7946) % self.portStep == 0 && (9090 - 7946) / self.portStep <= self.replicas) || ((9090 - 7947) > 0 && (9090 - 7947) % self.portStep == 0 && (9090 - 7947) / self.portStep <= self.replicas)) && self.listeners.all(each, !(each.transports.exists(word, word.upperAscii() in ['UDP']) && (((7946 - each.port) > 0 && (7946 - each.port) % self.portStep == 0 && (7946 - each.port) / self.portStep <= self.replicas) || ((each.port - 7946) > 0 && (each.port - 7946) % self.portStep == 0 && (each.port - 7946) / self.portStep <= self.replicas))) && !(each.transports.exists(word, word.upperAscii() != 'UDP') && (((7946 - each.port) > 0 && (7946 - each.port) % self.portStep == 0 && (7946 - each.port) / self.portStep <= self.replicas) || ((each.port - 7946) > 0 && (each.port - 7946) % self.portStep == 0 && (each.port - 7946) / self.portStep <= self.replicas) || ((7947 - each.port) > 0 && (7947 - each.port) % self.portStep == 0 && (7947 - each.port) / self.portStep <= self.replicas) || ((each.port - 7947) > 0 && (each.port - 7947) % self.portStep == 0 && (each.port - 7947) / self.portStep <= self.replicas) || ((9090 - each.port) > 0 && (9090 - each.port) % self.portStep == 0 && (9090 - each.port) / self.portStep <= self.replicas) || ((each.port - 9090) > 0 && (each.port - 9090) % self.portStep == 0 && (each.port - 9090) / self.portStep <= self.replicas)))))
                  message: portStep moves a port of one pod to 7946, 7947 or 9090 of another pod
                  fieldPath: .portStep
              description: "Desired state of the cluster; only listeners are required. An invalid spec changes nothing: the condition Accepted lists its problems, and the pods keep the last valid spec."
            status:
              type: object
              properties:
                observedGeneration:
                  description: metadata.generation of the spec that this status refers to.
                  format: int64
                  minimum: 0
                  type: integer
                phase:
                  description: "Summary of the conditions. Pending, Starting: not ready yet. Ready: all pods accept calls and every shard has an owner. Moving: calls are moving between pods. Degraded: no longer ready; the condition Ready says why, and Available whether any pod is left. Failed: there was no valid spec yet; see the condition Accepted. Deleting: the cluster is being deleted."
                  enum:
                    - Pending
                    - Starting
                    - Ready
                    - Degraded
                    - Moving
                    - Failed
                    - Deleting
                  type: string
                message:
                  description: What needs attention, or that all pods accept calls.
                  type: string
                version:
                  description: Version of Rehome that the pods run; several, separated by commas, during an upgrade.
                  type: string
                replicas:
                  description: Number of existing pods.
                  format: int64
                  minimum: 0
                  type: integer
                selector:
                  description: Label selector of the pods, for the scale subresource.
                  type: string
                readyReplicas:
                  description: Number of pods that accept calls.
                  format: int64
                  minimum: 0
                  type: integer
                dialogs:
                  description: Number of dialogs (calls) in all pods. A shard without an owner keeps its last count.
                  format: int64
                  minimum: 0
                  type: integer
                shards:
                  description: Number of valid shards (DialogShards).
                  format: int64
                  minimum: 0
                  type: integer
                pods:
                  description: The pods, each with its phase and the reason for it.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  type: array
                  items:
                    required:
                      - name
                    type: object
                    properties:
                      name:
                        description: Name of the pod.
                        type: string
                      uid:
                        description: Uid of the pod.
                        type: string
                      node:
                        description: Node that the pod runs on.
                        type: string
                      address:
                        description: IP address of the pod.
                        type: string
                      version:
                        description: Version of Rehome that the pod runs; absent until the pod has reported it.
                        type: string
                      advertised:
                        description: The addresses that endpoints must reach and allow, by listener. A listener is missing until it has one.
                        type: array
                        items:
                          required:
                            - listener
                            - address
                            - port
                          type: object
                          properties:
                            listener:
                              description: Name of the listener.
                              type: string
                            address:
                              description: IP address or host name in Contact and Via.
                              type: string
                            port:
                              description: Port in Contact and Via.
                              format: int64
                              minimum: 0
                              type: integer
                            transports:
                              description: Transports of the listener.
                              type: array
                              items:
                                type: string
                            ip:
                              description: The address that an `advertise.hostname` stands for; absent without one.
                              type: string
                      ready:
                        description: Whether the pod accepts new calls.
                        type: boolean
                      phase:
                        description: "Starting: it has no node or address, or has not answered yet. Joining: it answers, but is not a voter yet. Ready: it accepts calls. Unready: it runs, but accepts no calls. Draining: its shards are moving to other pods. Dead: its containers have exited, or its node is gone."
                        enum:
                          - Starting
                          - Joining
                          - Ready
                          - Unready
                          - Draining
                          - Dead
                        type: string
                      reason:
                        description: Why the pod is in this phase.
                        type: string
                      cause:
                        description: Why the pod is being drained, in one word such as NodeCordoned; absent otherwise.
                        type: string
                      waitsFor:
                        description: Why the pod may not leave yet, in one word such as OnlyPath; absent if nothing keeps it.
                        type: string
                      callsKeptSince:
                        description: Since when calls have kept the pod from leaving. `drain.callWait` counts from then.
                        format: date-time
                        type: string
                      nodeDrained:
                        description: Whether its node is cordoned, or has a taint that drains it.
                        type: boolean
                      wasReady:
                        description: Whether the pod was ready before its drain, or until a moment ago.
                        type: boolean
                      outdated:
                        description: Whether the pod was created from an older template.
                        type: boolean
                      fixedSettings:
                        description: Whether any change of the settings replaces the pod, because its image, or the operator that created it, is of an earlier release.
                        type: boolean
                      dialogs:
                        description: Number of dialogs (calls) in the shards that the pod owns.
                        format: int64
                        minimum: 0
                        type: integer
                      shards:
                        description: Number of shards (DialogShards) that the pod owns.
                        format: int64
                        minimum: 0
                        type: integer
                nodes:
                  description: The remembered nodes, to which pods return, the oldest first; absent unless a listener advertises an address of its node.
                  type: array
                  items:
                    required:
                      - name
                    type: object
                    properties:
                      name:
                        description: Name of the node.
                        type: string
                      addresses:
                        description: Its addresses that listeners advertise.
                        type: array
                        items:
                          type: string
                      vacantSince:
                        description: Since when it has had no pod; absent if it has one.
                        format: date-time
                        type: string
                      triedAt:
                        description: When the last pod was created that could not run there.
                        format: date-time
                        type: string
                      tries:
                        description: Number of such pods in a row. Each doubles the pause.
                        format: int64
                        minimum: 0
                        type: integer
                roster:
                  description: The numbered list of voters, a quorum of which elects the owner of a shard. It is stored here before it is sent to the pods.
                  required:
                    - number
                    - members
                  type: object
                  properties:
                    number:
                      description: Increases with every change.
                      format: int64
                      minimum: 0
                      maximum: 999999999999999
                      type: integer
                    resets:
                      description: How often the roster was reset because a quorum was lost for good (annotation sip.rehome.dev/new-roster).
                      format: int64
                      minimum: 0
                      maximum: 999999
                      type: integer
                    members:
                      description: "The voters: the pods, and the operator while there are exactly two."
                      minItems: 1
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - pod
                      type: array
                      items:
                        required:
                          - pod
                        type: object
                        properties:
                          pod:
                            description: "Member id: the name of the pod, a dot and the first 8 characters of its uid."
                            type: string
                          role:
                            description: "proxy: a pod. witness: the operator, which votes while there are two pods, and carries no calls."
                            enum:
                              - proxy
                              - witness
                            type: string
                          mesh:
                            description: host:port of its mesh.
                            type: string
                    floor:
                      description: Per shard, the highest epoch in which no pod can become its owner any more.
                      type: object
                      additionalProperties:
                        format: int64
                        minimum: 0
                        maximum: 999999999999999
                        type: integer
                    handledRequest:
                      description: Last value of the annotation sip.rehome.dev/new-roster that was acted on.
                      type: string
                    adoptedAt:
                      description: When a quorum of the members was known to have adopted the roster.
                      format: date-time
                      type: string
                    generation:
                      description: "Deprecated: it is ignored; resets counts the resets of the roster."
                      type: integer
                      format: int64
                targetRegistrations:
                  description: The targets with `register`; absent if there are none.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - target
                  type: array
                  items:
                    required:
                      - target
                    type: object
                    properties:
                      target:
                        description: Name of the target.
                        type: string
                      pod:
                        description: Pod that registers there; empty if there is none yet.
                        type: string
                      registered:
                        description: Whether the target sends its calls to the pod.
                        type: boolean
                      why:
                        description: Why the last REGISTER failed; empty if it did not.
                        type: string
                appliedConfigMaps:
                  description: For each ConfigMap of a number table, its resourceVersion when the condition Applied was last True.
                  type: object
                  additionalProperties:
                    type: string
                callMove:
                  description: The last move of calls to a pod or media relay that a user has requested (annotation sip.rehome.dev/move-calls).
                  required:
                    - id
                    - startedAt
                  type: object
                  properties:
                    id:
                      description: Id in the request.
                      type: string
                    to:
                      description: Pod that gets the calls, or media relay that gets their media.
                      type: string
                    phase:
                      description: "Moving: calls are moving. Paused: no further calls move for now. Finished: all selected calls have moved, ended or failed. Cancelled: the request was removed. Rejected: see the reason."
                      enum:
                        - Moving
                        - Paused
                        - Finished
                        - Cancelled
                        - Rejected
                      type: string
                    reason:
                      description: Why the request was rejected; empty if it was not.
                      type: string
                    waiting:
                      description: Number of selected calls that have not moved yet.
                      format: int64
                      minimum: 0
                      type: integer
                    moved:
                      description: Number of calls that have moved.
                      format: int64
                      minimum: 0
                      type: integer
                    failed:
                      description: Number of calls that stay where they are.
                      format: int64
                      minimum: 0
                      type: integer
                    failures:
                      description: The first 20 of them.
                      type: array
                      items:
                        required:
                          - callId
                        type: object
                        properties:
                          callId:
                            description: Call-ID of the caller.
                            type: string
                          reason:
                            description: What went wrong.
                            type: string
                    processes:
                      description: The counts of each process of a pod, including those that have exited.
                      type: array
                      items:
                        required:
                          - boot
                        type: object
                        properties:
                          boot:
                            description: Identifies the process.
                            type: string
                          moved:
                            description: Number of calls that it has moved.
                            format: int64
                            minimum: 0
                            type: integer
                          failed:
                            description: Number of calls that it could not move.
                            format: int64
                            minimum: 0
                            type: integer
                    startedAt:
                      description: When the operator started the move. Later calls stay where they are.
                      format: date-time
                      type: string
                    finishedAt:
                      description: When the move ended; absent until then.
                      format: date-time
                      type: string
                callsEnded:
                  description: Calls that a stopping pod has ended, because no other pod could take them; absent if there were none.
                  type: object
                  properties:
                    total:
                      description: Number of calls in all losses.
                      format: int64
                      minimum: 0
                      type: integer
                    last:
                      description: Number of calls in the last loss.
                      format: int64
                      minimum: 0
                      type: integer
                    at:
                      description: When the operator learned of the last loss.
                      format: date-time
                      type: string
                callsLost:
                  description: Calls that were lost because no replica of them was left; absent if there were none.
                  type: object
                  properties:
                    total:
                      description: Number of calls in all losses.
                      format: int64
                      minimum: 0
                      type: integer
                    last:
                      description: Number of calls in the last loss.
                      format: int64
                      minimum: 0
                      type: integer
                    at:
                      description: When the operator learned of the last loss.
                      format: date-time
                      type: string
                problems:
                  description: What is wrong now, worst first; at most 20 entries, and absent if there are none.
                  type: array
                  items:
                    required:
                      - kind
                      - since
                    type: object
                    properties:
                      kind:
                        description: Kind of the problem, such as CdrsWaiting.
                        type: string
                      severity:
                        description: With a critical problem, calls or CDRs are being lost, or will be with the next failure. With a warning, calls work.
                        enum:
                          - critical
                          - warning
                        type: string
                      subject:
                        description: The pod, target or file that it is about, if any.
                        type: string
                      what:
                        description: What is wrong.
                        type: string
                      count:
                        description: Of CallsEnded, the number of calls. Of MemberDown, the calls that have moved to other pods.
                        format: int64
                        minimum: 0
                        type: integer
                      dropped:
                        description: Of MemberDown, the calls that have dropped during their move.
                        format: int64
                        minimum: 0
                        type: integer
                      unmoved:
                        description: Of MemberDown, the calls that have not moved yet.
                        format: int64
                        minimum: 0
                        type: integer
                      cost:
                        description: What it costs.
                        type: string
                      action:
                        description: What to do.
                        type: string
                      since:
                        description: When it was first seen.
                        format: date-time
                        type: string
                      pods:
                        description: The pods that report it; empty if the operator does.
                        type: array
                        items:
                          type: string
                lastFailover:
                  description: The last time that pods took over the shards of a dead pod; absent if they never did.
                  required:
                    - pod
                    - at
                  type: object
                  properties:
                    pod:
                      description: Pod that failed.
                      type: string
                    at:
                      description: When its first shard was taken over.
                      format: date-time
                      type: string
                    cause:
                      description: PodDied or PodRestarted.
                      type: string
                    reason:
                      description: What the other pods and Kubernetes observed.
                      type: string
                    moved:
                      description: Number of calls that other pods took over.
                      format: int64
                      minimum: 0
                      type: integer
                    lost:
                      description: Number of calls that ended because of the failure.
                      format: int64
                      minimum: 0
                      type: integer
                    epochs:
                      description: Per shard, the epoch up to which failovers are counted.
                      type: object
                      additionalProperties:
                        format: int64
                        minimum: 0
                        maximum: 999999999999999
                        type: integer
                lastRestart:
                  description: The last time that all pods restarted together; absent if they never did.
                  type: object
                  properties:
                    at:
                      description: When the operator saw that all shards had owners again.
                      format: date-time
                      type: string
                    restoredCalls:
                      description: Number of calls that were restored from disk.
                      format: int64
                      minimum: 0
                      type: integer
                processes:
                  description: Identifies the process of each pod, by member id, when all shards last had owners. It reveals a restart of all pods.
                  type: object
                  additionalProperties:
                    type: string
                relocation:
                  description: The last attempt to move a pod off a node with a majority of the voters. It is repeated after 10 minutes; absent while the pods are spread.
                  required:
                    - pod
                    - startedAt
                  type: object
                  properties:
                    pod:
                      description: New pod on another node.
                      type: string
                    node:
                      description: Node with the majority.
                      type: string
                    startedAt:
                      description: When the new pod was created.
                      format: date-time
                      type: string
                rollout:
                  description: The progress of the rollout; absent if there is none.
                  type: object
                  properties:
                    oldPodSteps:
                      description: The fewest steps that were left so far for old pods. Each must be deleted, and end.
                      format: int64
                      minimum: 0
                      type: integer
                    newPodSteps:
                      description: The fewest steps that were left so far for new pods. Each must become ready, and show no new problem.
                      format: int64
                      minimum: 0
                      type: integer
                    progressedAt:
                      description: When one of these numbers last fell, or the spec changed; absent while the operator is paused.
                      format: date-time
                      type: string
                    knownProblems:
                      description: Kind and subject of each halting problem that the pods had before the rollout, or that you have accepted. These do not halt it.
                      type: array
                      items:
                        type: string
                    halted:
                      description: Whether the new template has failed, so that missing pods are created from the last good spec.
                      type: boolean
                    lastGoodFields:
                      description: The fields in which the last good spec differs from `specInForce`, as JSON.
                      type: string
                sites:
                  description: All sites, as the pods of this one see them; absent without `spec.sites`.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  type: array
                  items:
                    required:
                      - name
                    type: object
                    properties:
                      name:
                        description: Name of the site.
                        type: string
                      own:
                        description: Whether it is the site of this SipCluster.
                        type: boolean
                      voterHeard:
                        description: Whether a pod of this SipCluster hears its voter.
                        type: boolean
                      pods:
                        description: Number of its pods; 0 for a site with only a voter.
                        format: int64
                        minimum: 0
                        type: integer
                      alivePods:
                        description: Number of those that a pod of this SipCluster hears; in the own site, of those that answer the operator.
                        format: int64
                        minimum: 0
                        type: integer
                      shards:
                        description: Number of the shards that belong to it.
                        format: int64
                        minimum: 0
                        type: integer
                      shardsAt:
                        description: How many of these shards have a living owner in each site; absent if none has.
                        type: object
                        additionalProperties:
                          format: int64
                          minimum: 0
                          type: integer
                      remoteCopiesInSync:
                        description: How many of the shards that its pods own have a complete replica in another site; only for the own site.
                        format: int64
                        minimum: 0
                        type: integer
                      drainTo:
                        description: The site that gets its calls; absent unless it is drained.
                        type: string
                specInForce:
                  description: The last valid spec, which the pods run on.
                  required:
                    - json
                  type: object
                  properties:
                    generation:
                      description: metadata.generation of this spec.
                      format: int64
                      minimum: 0
                      type: integer
                    json:
                      description: The spec as it was written, as JSON.
                      type: string
                conditions:
                  description: Accepted, Ready, Protected, Quorum, Moving and others, each with its reason.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                  type: array
                  items:
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                    type: object
                    properties:
                      type:
                        description: Type of the condition, such as Ready.
                        type: string
                      status:
                        description: Whether the condition holds.
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                        type: string
                      reason:
                        description: Reason in one word.
                        type: string
                      message:
                        description: Human-readable details.
                        type: string
                      observedGeneration:
                        description: metadata.generation of the spec that the condition refers to.
                        format: int64
                        minimum: 0
                        type: integer
                      lastTransitionTime:
                        description: When the status of the condition last changed.
                        format: date-time
                        type: string
                countedAt:
                  description: When the dialogs were counted. A change of the counts alone is written at most once in ten seconds.
                  format: date-time
                  type: string
                accepted:
                  description: "Deprecated: use specInForce."
                  type: object
                  properties:
                    generation:
                      type: integer
                      format: int64
                      description: metadata.generation of this spec.
                    spec:
                      type: object
                      description: The spec as it was written.
                      x-kubernetes-preserve-unknown-fields: true
              default:
                observedGeneration: 0
              description: Observed state, written by the operator.
          x-kubernetes-validations:
            - rule: self.metadata.name.matches('^[a-z]([a-z0-9-]*[a-z0-9])?$') && size(self.metadata.name) <= 48
              message: "the name must have at most 48 lower-case letters, digits and hyphens, and start with a letter: pods, Services and shards are named after it"
              fieldPath: .metadata.name
            - rule: has(self.spec.sites) || self.spec.listeners.all(each, !has(each.advertise.map) || (self.metadata.name + '-0') in each.advertise.map)
              message: "listeners: advertise.map needs an entry for every pod, by its name: the name of the SipCluster with -0, -1 and so on"
              fieldPath: .spec.listeners
      subresources:
        status: {}
        scale:
          specReplicasPath: .spec.replicas
          statusReplicasPath: .status.replicas
          labelSelectorPath: .status.selector
      additionalPrinterColumns:
        - name: Ready
          type: integer
          jsonPath: .status.readyReplicas
        - name: Pods
          type: integer
          jsonPath: .spec.replicas
        - name: Dialogs
          type: integer
          jsonPath: .status.dialogs
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: Protected
          type: string
          jsonPath: .status.conditions[?(@.type=="Protected")].status
        - name: Healthy
          type: string
          jsonPath: .status.conditions[?(@.type=="Healthy")].status
        - name: Version
          type: string
          jsonPath: .status.version
        - name: Accepted
          type: string
          jsonPath: .status.conditions[?(@.type=="Accepted")].status
          priority: 1
        - name: Applied
          type: string
          jsonPath: .status.conditions[?(@.type=="Applied")].status
          priority: 1
        - name: UpToDate
          type: string
          jsonPath: .status.conditions[?(@.type=="UpToDate")].status
          priority: 1
        - name: Shards
          type: integer
          jsonPath: .status.shards
          priority: 1
        - name: Reason
          type: string
          jsonPath: .status.message
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
