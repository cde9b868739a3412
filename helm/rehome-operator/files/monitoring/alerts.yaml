# Alerts of proxies and operators. docs/reference/problems.md says what to do about each of them.
# npm run generate writes the description of each alert that belongs to a problem.
groups:
  - name: rehome
    rules:
      - alert: RehomeCallsLost
        expr: sum by (namespace, job, reason) (increase(rehome_calls_lost_total[5m])) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.job }} lost calls ({{ $labels.reason }})'
          description: '{{ $value | printf "%.0f" }} calls were lost in the last five minutes.'
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#rehomecallslost
      # The time of the loss is used, because increase() misses a loss if Prometheus has no sample from before it.
      - alert: RehomeCallsLost
        expr: >-
          max by (namespace, sipcluster_namespace, sipcluster) (rehome_operator_cluster_last_loss_calls
          and time() - rehome_operator_cluster_last_loss_timestamp_seconds < 900) > 0
        labels: { severity: critical, reason: no_copy }
        annotations:
          summary: '{{ $labels.sipcluster_namespace }}/{{ $labels.sipcluster }} lost {{ $value | printf "%.0f" }} calls'
          description: No replica of these calls was left, or their pod had to stop without a successor.
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#rehomecallslost
      - alert: RehomeNoPodsReady
        expr: >-
          max by (namespace, sipcluster_namespace, sipcluster) (rehome_operator_cluster_pods{state="ready"}) == 0
          and max by (namespace, sipcluster_namespace, sipcluster) (rehome_operator_cluster_pods{state="desired"}) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'no pod of {{ $labels.sipcluster_namespace }}/{{ $labels.sipcluster }} is ready'
          description: "All new calls fail."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#nopodready
      - alert: RehomeMajorityLost
        expr: >-
          max by (namespace, job) (rehome_mesh_members{state="alive"})
          <= max by (namespace, job) (sum without (state) (rehome_mesh_members)) / 2
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'no pod of {{ $labels.job }} reaches a quorum'
          description: "Nobody takes over the calls of a dead pod, and pods without a quorum take no new calls."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#nomajority
      - alert: RehomeShardsUnowned
        expr: >-
          sum by (namespace, job) (rehome_shards_acting)
          < max by (namespace, job) (sum without (role) (rehome_shards))
          unless on (namespace, job) rehome_shards_unowned
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'shards of {{ $labels.job }} have no working owner'
          description: "In-dialog requests of their calls are held, and get 503 after 20 s."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#shardsoutofservice
      # With sites, Prometheus may scrape only some of the owners.
      - alert: RehomeShardsUnowned
        expr: max by (namespace, job, site) (rehome_shards_unowned) > 0
        for: 1m
        labels: { severity: critical, scope: site }
        annotations:
          summary: '{{ $value | printf "%.0f" }} shards of {{ $labels.job }} have no working owner that site {{ $labels.site }} reaches'
          description: "In-dialog requests of their calls are held, and get 503 after 20 s."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#shardsoutofservice
      - alert: RehomeMemberDead
        expr: >-
          max by (namespace, job) (rehome_mesh_members{state="dead"}) > 0
          or max by (namespace, job) (rehome_mesh_listed_proxies{state="dead"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'a pod of {{ $labels.job }} is dead and was not replaced'
          description: "The cluster has less room for calls, and survives fewer failures."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#memberdown
      # The standbys of a site with one pod are in other sites, which Prometheus may not scrape.
      - alert: RehomeCopiesMissing
        expr: >-
          sum by (namespace, job) (rehome_shards{role="standby"})
          < sum by (namespace, job) (rehome_shards{role="owner"})
          unless min by (namespace, job) (rehome_shard_remote_copies) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'calls of {{ $labels.job }} have no replica on another pod'
          description: "Their calls end if this pod fails."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#nocopy
      - alert: RehomeRemoteCopiesMissing
        expr: count by (namespace, job) (rehome_shard_remote_copies == 0)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value | printf "%.0f" }} shards of {{ $labels.job }} have no replica in another site'
          description: "Their calls end if this site fails."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#noremotecopy
      - alert: RehomeAnswersUnprotected
        expr: >-
          sum by (namespace, job) (increase(rehome_unprotected_answers_total[10m]))
          > 0.01 * sum by (namespace, job) (increase(rehome_calls_answered_total[10m]))
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'standbys of {{ $labels.job }} lag'
          description: More than 1 % of the answers were relayed before a standby had a replica of the call.
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#rehomeanswersunprotected
      - alert: RehomeVoteNotWritable
        expr: min by (namespace, job, pod) (rehome_voter_file_writable) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.pod }} of {{ $labels.job }} cannot write its vote'
          description: "Without its voter file a pod cannot vote. Without its call file, calls end if all pods restart."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#diskfailing
      - alert: RehomeCallsNotSaved
        expr: max by (namespace, job, pod) (rehome_call_file_failing) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.pod }} of {{ $labels.job }} cannot save its calls to disk'
          description: "Without its voter file a pod cannot vote. Without its call file, calls end if all pods restart."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#diskfailing
      # The second part counts the lines that a new pod has lost before its first scrape.
      - alert: RehomeCdrsLost
        expr: >-
          sum by (namespace, job) (increase(rehome_output_lost_lines_total{kind="cdr"}[10m]) > 0
          or (rehome_output_lost_lines_total{kind="cdr"} > 0
          and ignoring (kind) (time() - process_start_time_seconds < 600)))
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.job }} lost call detail records'
          description: "Calls go on. Log lines and CDRs wait in memory, and those that do not fit are lost. A CDR receiver still gets all CDRs."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#outputfailing
      - alert: RehomeCdrsWaiting
        expr: >-
          count by (namespace, job) (rehome_cdr_buffer_ratio > 0.1
          or increase(rehome_cdr_deliveries_total{result=~"failed|refused"}[2m]) > 0)
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: 'the receiver of {{ $labels.job }} does not take its call detail records'
          description: "Bills are late, and CDRs are dropped once cdr.buffer is full."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#cdrswaiting
      - alert: RehomeCdrsDropped
        expr: sum by (namespace, job) (increase(rehome_cdr_deliveries_total{result="dropped"}[10m])) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.job }} dropped call detail records'
          description: "The receiver will never get these CDRs."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#cdrsdropped
      - alert: RehomeReceiveBufferCapped
        expr: >-
          count by (namespace, job, socket) (rehome_udp_receive_buffer_bytes < rehome_udp_receive_buffer_wanted_bytes)
        for: 15m
        labels: { severity: info }
        annotations:
          summary: 'the kernel has capped the receive buffers of {{ $labels.job }} ({{ $labels.socket }})'
          description: A pod that stalls for a moment can lose UDP packets.
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#rehomereceivebuffercapped
      - alert: RehomeServiceFailing
        expr: >-
          sum by (namespace, job, kind) (rate(rehome_service_questions_total{result!~"routed|rejected|cancelled"}[5m]))
          / sum by (namespace, job, kind) (rate(rehome_service_questions_total[5m])) > 0.05
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'More than 5% of the requests to routes[].{{ $labels.kind }} in {{ $labels.job }} fail'
          description: "Calls take the route's own target or get 503, as onFailure says."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#servicefailing
      - alert: RehomeCriticalProblem
        expr: max by (namespace, job, kind) (rehome_problems{severity="critical"}) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.job }} has a problem of the kind {{ $labels.kind }}'
          description: '"rehome status" describes the impact, and says what to do.'
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#rehomecriticalproblem
      - alert: RehomeTargetDown
        expr: max by (namespace, job, target, address) (rehome_target_up) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.address }} of the target {{ $labels.target }} answers no pod of {{ $labels.job }}'
          description: "The other servers of the target, if there are any, get its calls."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#serverdown
      - alert: RehomeTargetUnregistered
        expr: max by (namespace, job, target) (rehome_target_registered) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'no pod of {{ $labels.job }} is registered at the target {{ $labels.target }}'
          description: "No calls come in from this target."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#targetunregistered
      - alert: RehomeMediaRelayDown
        expr: min by (namespace, job, relay) (rehome_media_relay_up) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'the media relay {{ $labels.relay }} does not answer every pod of {{ $labels.job }}'
          description: "Calls have to use the other relays of its target. Without one, live calls have no audio, and new calls fail."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#relaydown
      - alert: RehomeCertificateExpiring
        expr: min by (namespace, job, directory) (rehome_certificate_expiration_timestamp_seconds) - time() < 2 * 86400
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'the certificate in {{ $labels.directory }} of {{ $labels.job }} expires in less than two days'
          description: "From then on, new TLS connections fail."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#certificateexpiring
      - alert: RehomeSpecRejected
        expr: >-
          max by (namespace, sipcluster_namespace, sipcluster)
          (rehome_operator_cluster_condition{condition="Accepted", status="False"})
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'the spec of {{ $labels.sipcluster_namespace }}/{{ $labels.sipcluster }} is rejected'
          description: "The change is not in force on all pods."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#specinvalid
      # Pods also report a table that the operator has refused.
      - alert: RehomeNumberTableRefused
        expr: max by (namespace, job, table) (rehome_number_table_refused) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'the number table in {{ $labels.table }} of {{ $labels.job }} is refused'
          description: "Its last good content stays in force."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#tablerefused
      - alert: RehomeRolloutStuck
        expr: >-
          max by (namespace, sipcluster_namespace, sipcluster)
          (rehome_operator_cluster_condition{condition="UpToDate", reason="RolloutStuck"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'the rollout of {{ $labels.sipcluster_namespace }}/{{ $labels.sipcluster }} is stuck'
          description: "The change is not in force on all pods."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#rolloutstuck
      - alert: RehomeNodeHasMajority
        expr: >-
          max by (namespace, sipcluster_namespace, sipcluster)
          (rehome_operator_cluster_condition{condition="Spread", reason="NodeHasMajority"})
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'a majority of the voters of {{ $labels.sipcluster_namespace }}/{{ $labels.sipcluster }} runs on one node'
          description: "If that node fails, the other pods cannot take its calls over."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#nodehasmajority
      - alert: RehomeClusterDegraded
        expr: >-
          max by (namespace, sipcluster_namespace, sipcluster, condition) (rehome_operator_cluster_condition
          {condition=~"Ready|ReferencesFound|SitesAgree|SitesConnected|EvidenceAgrees|TlsReady|LoadBalancersReady", status="False"})
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'the condition {{ $labels.condition }} of {{ $labels.sipcluster_namespace }}/{{ $labels.sipcluster }} is False'
          description: The message of the condition says why.
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#rehomeclusterdegraded
      - alert: RehomeOperatorMissing
        expr: absent(rehome_operator_leading == 1)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: no operator is the leader
          description: "Failover works, but no pod is replaced, no change is applied, and the status of the SipCluster is old."
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#operatorsilent
      - alert: RehomeOperatorWatchesSilent
        # The API server sends a bookmark about once a minute, and the operator renews a watch that is silent for 90 s.
        expr: max by (namespace, job, pod) (rehome_operator_api_silence_seconds) > 120
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'the operator {{ $labels.pod }} hears nothing from the API server'
          description: Failover continues. The status may be outdated, pods are not replaced, and drains and upgrades wait.
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#rehomeoperatorwatchessilent
      - alert: RehomeOperatorFailing
        expr: sum by (namespace, job, type) (increase(rehome_operator_steps_total{outcome="failed"}[15m])) > 5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'the operator cannot perform steps of the type {{ $labels.type }}'
          description: Its log has the reason, with the code STEP_FAILED.
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#rehomeoperatorfailing
