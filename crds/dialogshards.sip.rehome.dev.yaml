apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: dialogshards.sip.rehome.dev
spec:
  group: sip.rehome.dev
  scope: Namespaced
  names:
    kind: DialogShard
    listKind: DialogShardList
    plural: dialogshards
    singular: dialogshard
    shortNames:
      - dsh
    categories:
      - rehome
  versions:
    - name: v1alpha1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          description: "A shard of a SipCluster: a group of calls that one pod owns, that other pods have replicas of, and that moves between pods as a whole. The operator creates as many shards as spec.shards of the SipCluster says. Create additional ones, with a group, for calls that should stay on certain pods or move separately."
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
                - clusterRef
              type: object
              properties:
                clusterRef:
                  description: Name of the SipCluster in the same namespace that the shard belongs to. It cannot be changed.
                  x-kubernetes-validations:
                    - rule: self.matches(r"^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                      message: must be a name of letters, digits, ".", "-" and "_"
                    - rule: self == oldSelf
                      message: "clusterRef cannot be changed: create another DialogShard"
                  maxLength: 63
                  type: string
                group:
                  description: Group of the shard. Only routes with this shardGroup put calls on it. Shards without a group get all other calls.
                  x-kubernetes-validations:
                    - rule: self.matches(r"^(?:[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?$")
                      message: must be a name of letters, digits, ".", "-" and "_", or empty
                  maxLength: 63
                  default: ""
                  nullable: true
                  type: string
                preferredPods:
                  description: Names of the pods that should own the shard whenever possible, best first; any pod if empty.
                  maxItems: 64
                  default: []
                  nullable: true
                  type: array
                  items:
                    x-kubernetes-validations:
                      - rule: self.matches(r"^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$")
                        message: must be a name of letters, digits, ".", "-" and "_"
                    maxLength: 63
                    type: string
                tag:
                  description: "Deprecated: it is ignored; a shard is known by its metadata.name."
                  type: string
                  maxLength: 253
              x-kubernetes-validations:
                - rule: self.preferredPods.all(one, self.preferredPods.exists_one(each, each == one))
                  message: "preferredPods: a pod can be listed only once"
                  fieldPath: .preferredPods
              description: Cluster, calls and preferred pods of the shard.
            status:
              type: object
              properties:
                observedGeneration:
                  description: metadata.generation of the spec that this status refers to.
                  format: int64
                  minimum: 0
                  type: integer
                phase:
                  description: "Pending: it never had an owner, or is invalid. Active: it has a working owner. Moving: it or its calls are moving to another pod. Unowned: its owner is dead and has no successor yet. Isolated: its owner cannot reach a quorum of the voters and only relays."
                  enum:
                    - Pending
                    - Active
                    - Moving
                    - Unowned
                    - Isolated
                  type: string
                owner:
                  description: Pod that owns the shard; empty if there is none.
                  type: string
                ownerUid:
                  description: Uid of that pod.
                  type: string
                ownerSite:
                  description: Site of that pod, if it is not the site of the shard; absent otherwise.
                  type: string
                epoch:
                  description: Number of the current ownership period. Each new owner has a higher epoch.
                  format: int64
                  minimum: 0
                  maximum: 999999999999999
                  type: integer
                  x-kubernetes-validations:
                    - rule: self >= oldSelf
                      message: epoch cannot decrease
                standbys:
                  description: Pods with a replica of the calls, in the order in which they would take over.
                  type: array
                  items:
                    type: string
                standbysInSync:
                  description: Standbys whose replica is complete.
                  type: array
                  items:
                    type: string
                dialogs:
                  description: Number of dialogs (calls) in the shard.
                  format: int64
                  minimum: 0
                  type: integer
                lastMove:
                  description: The last change of owner, planned or not.
                  type: object
                  properties:
                    cause:
                      description: Cause in one word, such as PodDied.
                      type: string
                    from:
                      description: Former owner (pod); empty if there was none.
                      type: string
                    to:
                      description: New owner (pod).
                      type: string
                    epoch:
                      description: Epoch of the new owner.
                      format: int64
                      minimum: 0
                      maximum: 999999999999999
                      type: integer
                    reason:
                      description: What the new owner or the operator observed.
                      type: string
                    dialogs:
                      description: Number of dialogs (calls) that moved with the shard.
                      format: int64
                      minimum: 0
                      type: integer
                    rehomed:
                      description: Number of calls whose endpoints both send to the new owner.
                      format: int64
                      minimum: 0
                      type: integer
                    failed:
                      description: Number of calls that ended because of the move.
                      format: int64
                      minimum: 0
                      type: integer
                    kept:
                      description: Number of calls with an endpoint that still sends to the old address. The pod tries again.
                      format: int64
                      minimum: 0
                      type: integer
                    startedAt:
                      description: When the new owner took over.
                      format: date-time
                      type: string
                    durationMs:
                      description: Milliseconds until every endpoint had answered; absent until then.
                      format: int64
                      minimum: 0
                      type: integer
                lastLoss:
                  description: The last time that no replica of the calls was left; absent if that never happened.
                  type: object
                  properties:
                    dialogs:
                      description: Number of dialogs (calls) that were lost.
                      format: int64
                      minimum: 0
                      type: integer
                    at:
                      description: When the operator learned of the loss.
                      format: date-time
                      type: string
                pendingMove:
                  description: The requested move that has not taken place yet; absent if there is none.
                  type: object
                  properties:
                    cause:
                      description: Cause in one word, such as NodeCordoned.
                      type: string
                    from:
                      description: Current owner (pod).
                      type: string
                    to:
                      description: Next owner (pod).
                      type: string
                    reason:
                      description: What the operator observed.
                      type: string
                    refused:
                      description: Why the move cannot start yet.
                      type: string
                    brakeState:
                      description: "Set if the brake on planned moves delays the move: Trying while a few calls move first, Holding if their peer does not follow."
                      enum:
                        - Trying
                        - Holding
                      type: string
                    requestedAt:
                      description: When the operator requested the move.
                      format: date-time
                      type: string
                    askedAt:
                      description: "Deprecated: use requestedAt."
                      type: string
                      format: date-time
                vote:
                  description: The vote of the operator, which is the third voter in clusters of two pods.
                  type: object
                  properties:
                    epoch:
                      description: Highest epoch that the operator voted for.
                      format: int64
                      minimum: 0
                      maximum: 999999999999999
                      type: integer
                      x-kubernetes-validations:
                        - rule: self >= oldSelf
                          message: the epoch of a vote cannot decrease
                    pod:
                      description: Member id of the candidate that got the vote.
                      type: string
                    boot:
                      description: Identifies the process of the candidate. After a restart it is a different candidate.
                      type: string
                conditions:
                  description: Owned and Protected, each with its reason.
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
              description: Observed state, written by the operator.
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 63
              message: the name must have at most 63 characters
              fieldPath: .metadata.name
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Owner
          type: string
          jsonPath: .status.owner
        - name: Epoch
          type: integer
          jsonPath: .status.epoch
        - name: Standbys
          type: string
          jsonPath: .status.standbys
        - name: Dialogs
          type: integer
          jsonPath: .status.dialogs
        - name: Last Move
          type: string
          jsonPath: .status.lastMove.cause
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Phase
          type: string
          jsonPath: .status.phase
          priority: 1
        - name: Cluster
          type: string
          jsonPath: .spec.clusterRef
          priority: 1
        - name: Group
          type: string
          jsonPath: .spec.group
          priority: 1
        - name: In Sync
          type: string
          jsonPath: .status.standbysInSync
          priority: 1
