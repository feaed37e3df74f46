# Recording rules and alerts of circuits. ../monitoring.md says what the metrics mean, and ../runbook.md what to do at
# each alert. rules_test.yml holds a case in which each alert fires and one in which it does not.
#
# A node that is cut off itself counts only for critical alerts, LinkCut, MessagesLost and CallLimitReached.
# In the modes observe-only and off, no circuit opens, so only QuorumLost and QuorumAtRisk tell of dead members.
groups:
  - name: circuit-breaker-records
    rules:
      # Through OpenTelemetry, a gauge with the unit 1 often arrives as a "ratio". These rules give it the name that
      # alerts and the dashboard use.
      - record: circuit_breaker_state
        expr: circuit_breaker_state_ratio
      - record: circuit_breaker_mode
        expr: circuit_breaker_mode_ratio
      - record: circuit_breaker_suspected
        expr: circuit_breaker_suspected_ratio
      - record: circuit_breaker_detour
        expr: circuit_breaker_detour_ratio
      - record: circuit_breaker_client
        expr: circuit_breaker_client_ratio
      - record: circuit_breaker_local_isolation
        expr: circuit_breaker_local_isolation_ratio

      # Failures among successes and failures, 0 to 1; absent where there are neither.
      - record: peer:circuit_breaker_failure:ratio_rate5m
        expr: |
          rate(circuit_breaker_failure_total[5m])
            / (rate(circuit_breaker_failure_total[5m]) + rate(circuit_breaker_success_total[5m]) > 0)

      # Seconds within which 99 of 100 uses of a peer ended, however they ended. OpenTelemetry adds "_seconds" to the
      # name of the histogram.
      - record: peer:circuit_breaker_latency_seconds:p99_5m
        expr: |
          histogram_quantile(0.99,
            sum by (job, namespace, instance, peer_id, le) (
              rate({__name__=~"circuit_breaker_latency(_seconds)?_bucket"}[5m])))

      # Times a circuit opened that had been closed.
      - record: peer:circuit_breaker_opened:increase15m
        expr: increase(circuit_breaker_transitions_total{from="closed", to="open"}[15m])

      # Clients, whose end is no fault. They stay here for as long as the alerts look back, even if the node has
      # forgotten them.
      - record: peer:circuit_breaker_client:last15m
        expr: last_over_time(circuit_breaker_client[15m]) == 1

      # Clients that were away lately. Their replies have no receiver, but a running client must lose no messages.
      - record: peer:circuit_breaker_client:away5m
        expr: peer:circuit_breaker_client:last15m and max_over_time(circuit_breaker_state[5m]) > 0

      # Weight that may still fail before a node has to keep sending to peers that fail: what may be cut off, less what
      # would be.
      - record: instance:circuit_breaker_quorum_slack:weight
        expr: circuit_breaker_quorum_margin - ignoring (part) circuit_breaker_quorum_weight{part="suspected"}

  # One alert a peer, or one for the whole group, however many nodes see it. A node that is itself cut off complains of
  # all others: it does not count. A group is a job within a namespace, if the series have that label.
  - name: circuit-breaker-alerts
    rules:
      - alert: CircuitOpen
        expr: |
          count by (job, namespace, peer_id) (
            circuit_breaker_state > 0 unless peer:circuit_breaker_client:last15m
              unless on (job, namespace, instance) circuit_breaker_local_isolation == 1)
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.peer_id }} has been cut off for two minutes, by {{ $value }} nodes"
          runbook_url: '{{ with $externalLabels.runbook }}{{ . }}{{ else }}docs/runbook.md{{ end }}#circuitopen'

      # Nodes that seem to be cut off count here, because the last member that runs cannot tell the difference.
      # Where nodes have named groups, this alert and the next follow those instead of the declared members.
      - alert: QuorumLost
        expr: |
          label_replace(max by (job, namespace) (circuit_breaker_groups{state="lost"}) > 0, "of", "groups", "", "")
          or
          max by (job, namespace) (
            circuit_breaker_quorum_weight{part="reached"}
              - ignoring (part) circuit_breaker_quorum_weight{part="quorum"}) < 0
            unless on (job, namespace) circuit_breaker_groups
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ if $labels.of }}A{{ else }}No{{ end }} node of
            {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} reaches
            {{ if $labels.of }}no quorum in {{ $value }} of its groups{{ else }}a quorum{{ end }}
          runbook_url: '{{ with $externalLabels.runbook }}{{ . }}{{ else }}docs/runbook.md{{ end }}#quorumlost'

      # Where nothing is tolerated at all (fewer than four nodes, byzantine) there is no slack to lose. The second part
      # is true if a member is missing, and the heaviest of the others would cost the quorum. The third is true if no
      # node reaches a quorum: then all of them may seem to be cut off.
      - alert: QuorumAtRisk
        expr: |
          label_replace(
            max by (job, namespace) (sum without (state) (circuit_breaker_groups{state=~"at-risk|lost"})) > 0,
            "of", "groups", "", "")
          or
          (count by (job, namespace) (
            (instance:circuit_breaker_quorum_slack:weight <= 0
              and on (job, namespace, instance)
              sum by (job, namespace, instance) (circuit_breaker_quorum_weight{part=~"cut-off|suspected"}) > 0)
            unless on (job, namespace, instance) circuit_breaker_local_isolation == 1)
          or
          count by (job, namespace) (
            (circuit_breaker_quorum_weight{part="reached"}
                < ignoring (part) circuit_breaker_quorum_weight{part="members"})
              - ignoring (part) circuit_breaker_quorum_weight{part="heaviest"}
              < ignoring (part) circuit_breaker_quorum_weight{part="quorum"}
            unless on (job, namespace, instance) circuit_breaker_local_isolation == 1)
          or
          max by (job, namespace) (
            circuit_breaker_quorum_weight{part="reached"}
              - ignoring (part) circuit_breaker_quorum_weight{part="quorum"}) < 0)
            unless on (job, namespace) circuit_breaker_groups
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ if $labels.of }}A group of{{ else }}The group{{ end }}
            {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} tolerates not one faulty member more
          runbook_url: '{{ with $externalLabels.runbook }}{{ . }}{{ else }}docs/runbook.md{{ end }}#quorumatrisk'

      # An increase is extrapolated: three openings may count as 3.2. A node that was itself cut off is no witness.
      - alert: CircuitFlapping
        expr: |
          max by (job, namespace, peer_id) (
            round(peer:circuit_breaker_opened:increase15m)
              unless ignoring (from, to) peer:circuit_breaker_client:last15m
              unless on (job, namespace, instance) max_over_time(circuit_breaker_local_isolation[15m]) == 1) > 3
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.peer_id }} was cut off {{ $value }} times in a quarter of an hour"
          runbook_url: '{{ with $externalLabels.runbook }}{{ . }}{{ else }}docs/runbook.md{{ end }}#circuitflapping'

      - alert: PeerSuspected
        expr: |
          count by (job, namespace, peer_id) (
            circuit_breaker_suspected == 1 unless peer:circuit_breaker_client:last15m
              unless on (job, namespace, instance) circuit_breaker_local_isolation == 1)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.peer_id }} fails, and no more peers may be cut off"
          runbook_url: '{{ with $externalLabels.runbook }}{{ . }}{{ else }}docs/runbook.md{{ end }}#peersuspected'

      # A link has two ends, so this alert keeps the instance that reports it.
      - alert: LinkCut
        expr: |
          max by (job, namespace, instance, peer_id) (circuit_breaker_detour) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reaches {{ $labels.peer_id }} only through another member"
          runbook_url: '{{ with $externalLabels.runbook }}{{ . }}{{ else }}docs/runbook.md{{ end }}#linkcut'

      - alert: SafetyAlarm
        expr: |
          count by (job, namespace) (
            circuit_breaker_quorum_weight{part="charged"}
              > ignoring (part) circuit_breaker_quorum_weight{part="tolerated"})
        labels:
          severity: critical
        annotations:
          summary: "More members of {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} are proven faulty than the protocol tolerates"
          runbook_url: '{{ with $externalLabels.runbook }}{{ . }}{{ else }}docs/runbook.md{{ end }}#safetyalarm'

      # A node that is cut off counts here, because its messages are lost all the same. An increase misses a loss
      # before the first scrape of a process, so a value that is new counts too.
      - alert: MessagesLost
        expr: |
          sum by (job, namespace, peer_id) (
            (increase(circuit_breaker_messages_lost_total[5m]) > 0
              or (circuit_breaker_messages_lost_total > 0
                unless circuit_breaker_messages_lost_total
                  == last_over_time(circuit_breaker_messages_lost_total[1h] offset 5m)))
            unless peer:circuit_breaker_client:away5m)
        labels:
          severity: warning
        annotations:
          summary: "Messages for {{ $labels.peer_id }} were lost in the last five minutes"
          runbook_url: '{{ with $externalLabels.runbook }}{{ . }}{{ else }}docs/runbook.md{{ end }}#messageslost'

      - alert: QueueOverflowing
        expr: |
          sum by (job, namespace, peer_id) (
            increase(circuit_breaker_queue_outcomes_total{reason="overflowed"}[5m])
              unless ignoring (reason) peer:circuit_breaker_client:away5m
              unless on (job, namespace, instance) circuit_breaker_local_isolation == 1) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Messages for {{ $labels.peer_id }} are dropped: a queue is full"
          runbook_url: '{{ with $externalLabels.runbook }}{{ . }}{{ else }}docs/runbook.md{{ end }}#queueoverflowing'

      # A circuit that has been closed all the time refuses only the calls over its limit.
      - alert: CallLimitReached
        expr: |
          sum by (job, namespace, peer_id) (
            increase(circuit_breaker_rejected_total[5m]) > 0
              unless increase(circuit_breaker_trips_total[5m]) > 0
              unless max_over_time(circuit_breaker_state[5m]) > 0)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Calls to {{ $labels.peer_id }} are refused: too many wait for it"
          runbook_url: '{{ with $externalLabels.runbook }}{{ . }}{{ else }}docs/runbook.md{{ end }}#calllimitreached'
