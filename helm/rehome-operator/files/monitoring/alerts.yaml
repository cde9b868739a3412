# Alerts of proxies and operators. docs/reference/problems.md says what to do about each of them.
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
          description: The cluster accepts no new calls.
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#nopodready
      - alert: RehomeMajorityLost
        expr: >-
          max by (namespace, job) (rehome_mesh_members{state="alive"})
          <= max by (namespace, job) (sum without (state) (rehome_mesh_members)) / 2
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'no pod of {{ $labels.job }} reaches a quorum'
          description: Existing calls continue. Calls of dead pods are not taken over, and new calls are rejected.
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
          description: '{{ $value | printf "%.0f" }} shards have an owner. In-dialog requests for the other shards are held, and then fail.'
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#shardsoutofservice
      # With sites, Prometheus may scrape only some of the owners.
      - alert: RehomeShardsUnowned
        expr: max by (namespace, job, site) (rehome_shards_unowned) > 0
        for: 1m
        labels: { severity: critical, scope: site }
        annotations:
          summary: 'shards of {{ $labels.job }} have no working owner that site {{ $labels.site }} reaches'
          description: 'Requests that arrive there for calls of {{ $value | printf "%.0f" }} shards are held, and then fail.'
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#shardsoutofservice
      - alert: RehomeMemberDead
        expr: >-
          max by (namespace, job) (rehome_mesh_members{state="dead"}) > 0
          or max by (namespace, job) (rehome_mesh_listed_proxies{state="dead"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'a pod of {{ $labels.job }} is dead and was not replaced'
          description: Its calls have moved. The next loss may cost the quorum.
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
          description: If their pod dies now, they are lost.
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#nocopy
      - alert: RehomeRemoteCopiesMissing
        expr: count by (namespace, job) (rehome_shard_remote_copies == 0)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value | printf "%.0f" }} shards of {{ $labels.job }} have no replica in another site'
          description: If their site dies now, their calls are lost.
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
          description: Shards change their owner only while a quorum of the pods can vote.
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#diskfailing
      - alert: RehomeCallsNotSaved
        expr: max by (namespace, job, pod) (rehome_call_file_failing) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.pod }} of {{ $labels.job }} cannot save its calls to disk'
          description: They may not survive a restart of all pods.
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
          description: The standard output of a pod was blocked, full or closed.
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#outputfailing
      - alert: RehomeCdrsWaiting
        expr: >-
          count by (namespace, job) (rehome_cdr_buffer_ratio > 0.1
          or increase(rehome_cdr_deliveries_total{result=~"failed|refused"}[2m]) > 0)
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: 'the receiver of {{ $labels.job }} does not take its call detail records'
          description: They wait in the pods, which drop some once cdr.buffer is full.
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#cdrswaiting
      - alert: RehomeCdrsDropped
        expr: sum by (namespace, job) (increase(rehome_cdr_deliveries_total{result="dropped"}[10m])) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.job }} dropped call detail records'
          description: They will never reach the receiver. Only the standard output of the pods has them.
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
          description: These calls take the route's own target, or get 503, as onFailure says.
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
          summary: '{{ $labels.address }} of the target {{ $labels.target }} does not answer'
          description: 'No pod of {{ $labels.job }} gets an answer to its probes. New calls try this address last.'
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#serverdown
      - alert: RehomeTargetUnregistered
        expr: max by (namespace, job, target) (rehome_target_registered) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'no pod is registered at the target {{ $labels.target }}'
          description: 'No calls come in from there to {{ $labels.job }}.'
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#targetunregistered
      - alert: RehomeMediaRelayDown
        expr: min by (namespace, job, relay) (rehome_media_relay_up) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'the media relay {{ $labels.relay }} does not answer every pod of {{ $labels.job }}'
          description: Its calls have moved to the other relays. If there are none, new calls are rejected.
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#relaydown
      - alert: RehomeCertificateExpiring
        expr: min by (namespace, job, directory) (rehome_certificate_expiration_timestamp_seconds) - time() < 2 * 86400
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'a certificate of {{ $labels.job }} expires in less than two days'
          description: 'The pods read it from {{ $labels.directory }}. New TLS connections will fail.'
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#certificateexpiring
      - alert: RehomeSpecRejected
        expr: >-
          max by (namespace, sipcluster_namespace, sipcluster)
          (rehome_operator_cluster_condition{condition="Accepted", status="False"})
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'the spec of {{ $labels.sipcluster_namespace }}/{{ $labels.sipcluster }} is rejected'
          description: The last valid spec stays in force, if there is one.
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#specinvalid
      # Pods also report a table that the operator has refused.
      - alert: RehomeNumberTableRefused
        expr: max by (namespace, job, table) (rehome_number_table_refused) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'the number table in {{ $labels.table }} of {{ $labels.job }} is refused'
          description: The last good content stays in force, if there is one.
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#tablerefused
      - alert: RehomeRolloutStuck
        expr: >-
          max by (namespace, sipcluster_namespace, sipcluster)
          (rehome_operator_cluster_condition{condition="UpToDate", reason="RolloutStuck"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'the rollout of {{ $labels.sipcluster_namespace }}/{{ $labels.sipcluster }} is stuck'
          description: Pods with an older template keep running.
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#rolloutstuck
      - alert: RehomeNodeHasMajority
        expr: >-
          max by (namespace, sipcluster_namespace, sipcluster)
          (rehome_operator_cluster_condition{condition="Spread", reason="NodeHasMajority"})
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'a majority of the voters of {{ $labels.sipcluster_namespace }}/{{ $labels.sipcluster }} runs on one node'
          description: If that node dies, its calls are not taken over.
          runbook_url: https://github.com/rehome-dev/rehome/blob/main/docs/reference/problems.md#nodehasmajority
      - alert: RehomeClusterDegraded
        expr: >-
          max by (namespace, sipcluster_namespace, sipcluster, condition) (rehome_operator_cluster_condition
          {condition=~"Ready|ReferencesFound|EvidenceAgrees|TlsReady|LoadBalancersReady|SitesAgree|SitesConnected", status="False"})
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
          description: Failover continues. Pods are not replaced, and drains and upgrades wait.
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
