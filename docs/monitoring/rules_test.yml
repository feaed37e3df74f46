# promtool test rules rules_test.yml
rule_files:
  - rules.yml

evaluation_interval: 1m

# Alerts read what the records have just written.
group_eval_order:
  - circuit-breaker-records
  - circuit-breaker-alerts

tests:
  - name: CircuitOpen fires once a circuit has not been closed for two minutes, be it probed meanwhile
    interval: 1m
    input_series:
      - series: 'circuit_breaker_state{job="circuits", instance="node-1", peer_id="node-2"}'
        values: '0 1 2 1 1'
    alert_rule_test:
      - eval_time: 4m
        alertname: CircuitOpen
        exp_alerts:
          - exp_labels:
              severity: warning
              job: circuits
              peer_id: node-2
            exp_annotations:
              summary: "node-2 has been cut off for two minutes, by 1 nodes"
              runbook_url: docs/runbook.md#circuitopen

  - name: CircuitOpen and PeerSuspected fire, and the latency is known, where metrics come through OpenTelemetry
    interval: 1m
    input_series:
      - series: 'circuit_breaker_state_ratio{job="circuits", instance="node-1", peer_id="node-2"}'
        values: '0 1x9'
      - series: 'circuit_breaker_suspected_ratio{job="circuits", instance="node-1", peer_id="node-3"}'
        values: '0 1x9'
      - series: 'circuit_breaker_state_ratio{job="circuits", instance="node-4", peer_id="node-1"}'
        values: '0 1x9'
      - series: 'circuit_breaker_local_isolation_ratio{job="circuits", instance="node-4"}'
        values: '0 1x9'
      - series: 'circuit_breaker_latency_seconds_bucket{job="circuits", instance="node-1", peer_id="node-2", le="0.1"}'
        values: '0+50x10'
      - series: 'circuit_breaker_latency_seconds_bucket{job="circuits", instance="node-1", peer_id="node-2", le="0.2"}'
        values: '0+100x10'
      - series: 'circuit_breaker_latency_seconds_bucket{job="circuits", instance="node-1", peer_id="node-2", le="+Inf"}'
        values: '0+100x10'
    alert_rule_test:
      - eval_time: 4m
        alertname: CircuitOpen
        exp_alerts:
          - exp_labels:
              severity: warning
              job: circuits
              peer_id: node-2
            exp_annotations:
              summary: "node-2 has been cut off for two minutes, by 1 nodes"
              runbook_url: docs/runbook.md#circuitopen
      - eval_time: 4m
        alertname: PeerSuspected
        exp_alerts:
          - exp_labels:
              severity: warning
              job: circuits
              peer_id: node-3
            exp_annotations:
              summary: "node-3 fails, and no more peers may be cut off"
              runbook_url: docs/runbook.md#peersuspected
    promql_expr_test:
      - expr: peer:circuit_breaker_latency_seconds:p99_5m
        eval_time: 10m
        exp_samples:
          - labels: 'peer:circuit_breaker_latency_seconds:p99_5m{job="circuits", instance="node-1", peer_id="node-2"}'
            value: 0.198

  - name: one hung node of four is one alert, and what it says of the others is none
    interval: 1m
    external_labels:
      runbook: https://example.org/runbook
    input_series:
      - series: 'circuit_breaker_state{job="circuits", instance="127.0.0.1:5080", peer_id="node-4"}'
        values: '0 1x5'
      - series: 'circuit_breaker_state{job="circuits", instance="127.0.0.1:5081", peer_id="node-4"}'
        values: '0 1x5'
      - series: 'circuit_breaker_state{job="circuits", instance="127.0.0.1:5082", peer_id="node-4"}'
        values: '0 1x5'
      - series: 'circuit_breaker_state{job="circuits", instance="127.0.0.1:5083", peer_id="node-1"}'
        values: '0 1x5'
      - series: 'circuit_breaker_suspected{job="circuits", instance="127.0.0.1:5083", peer_id="node-2"}'
        values: '0 1x5'
      - series: 'circuit_breaker_local_isolation{job="circuits", instance="127.0.0.1:5083"}'
        values: '0 1x5'
    alert_rule_test:
      - eval_time: 5m
        alertname: CircuitOpen
        exp_alerts:
          - exp_labels:
              severity: warning
              job: circuits
              peer_id: node-4
            exp_annotations:
              summary: "node-4 has been cut off for two minutes, by 3 nodes"
              runbook_url: https://example.org/runbook#circuitopen
      - eval_time: 5m
        alertname: PeerSuspected
        exp_alerts: []

  - name: QuorumAtRisk fires where no node reaches a quorum, though all seem to be cut off themselves
    interval: 1m
    input_series:
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="reached"}'
        values: '4 2 2 2'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="quorum"}'
        values: '3x3'
      - series: 'circuit_breaker_local_isolation{job="circuits", instance="node-1"}'
        values: '0 1x2'
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorumAtRisk
        exp_alerts:
          - exp_labels:
              severity: critical
              job: circuits
            exp_annotations:
              summary: "The group circuits tolerates not one faulty member more"
              runbook_url: docs/runbook.md#quorumatrisk

  - name: CircuitOpen does not fire where the circuit closes within two minutes
    interval: 1m
    input_series:
      - series: 'circuit_breaker_state{job="circuits", instance="node-1", peer_id="node-2"}'
        values: '0 1 1 0 1 2'
    alert_rule_test:
      - eval_time: 5m
        alertname: CircuitOpen
        exp_alerts: []

  - name: QuorumLost fires where a group is lost, although the declared members have a quorum
    interval: 1m
    input_series:
      - series: 'circuit_breaker_groups{job="circuits", instance="node-1", state="lost"}'
        values: '2x3'
      - series: 'circuit_breaker_groups{job="circuits", instance="node-1", state="at-risk"}'
        values: '9x3'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="reached"}'
        values: '7x3'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="quorum"}'
        values: '5x3'
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorumLost
        exp_alerts:
          - exp_labels:
              severity: critical
              job: circuits
              of: groups
            exp_annotations:
              summary: "A node of circuits reaches no quorum in 2 of its groups"
              runbook_url: docs/runbook.md#quorumlost

  - name: QuorumLost does not fire where all groups have a quorum, although the declared members have none
    interval: 1m
    input_series:
      - series: 'circuit_breaker_groups{job="circuits", instance="node-1", state="lost"}'
        values: '0x3'
      - series: 'circuit_breaker_groups{job="circuits", instance="node-1", state="at-risk"}'
        values: '9x3'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="reached"}'
        values: '4x3'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="quorum"}'
        values: '5x3'
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorumLost
        exp_alerts: []

  - name: QuorumAtRisk fires where a group is at risk
    interval: 1m
    input_series:
      - series: 'circuit_breaker_groups{job="circuits", instance="node-1", state="lost"}'
        values: '0x3'
      - series: 'circuit_breaker_groups{job="circuits", instance="node-1", state="at-risk"}'
        values: '1x3'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="reached"}'
        values: '8x3'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="quorum"}'
        values: '5x3'
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorumAtRisk
        exp_alerts:
          - exp_labels:
              severity: critical
              job: circuits
              of: groups
            exp_annotations:
              summary: "A group of circuits tolerates not one faulty member more"
              runbook_url: docs/runbook.md#quorumatrisk

  - name: QuorumAtRisk stays on where that group is lost
    interval: 1m
    input_series:
      - series: 'circuit_breaker_groups{job="circuits", instance="node-1", state="lost"}'
        values: '1x3'
      - series: 'circuit_breaker_groups{job="circuits", instance="node-1", state="at-risk"}'
        values: '0x3'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="reached"}'
        values: '7x3'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="quorum"}'
        values: '5x3'
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorumAtRisk
        exp_alerts:
          - exp_labels:
              severity: critical
              job: circuits
              of: groups
            exp_annotations:
              summary: "A group of circuits tolerates not one faulty member more"
              runbook_url: docs/runbook.md#quorumatrisk

  - name: QuorumAtRisk does not fire where all groups are safe, although the declared members have no quorum
    interval: 1m
    input_series:
      - series: 'circuit_breaker_groups{job="circuits", instance="node-1", state="lost"}'
        values: '0x3'
      - series: 'circuit_breaker_groups{job="circuits", instance="node-1", state="at-risk"}'
        values: '0x3'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="reached"}'
        values: '4x3'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="quorum"}'
        values: '5x3'
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorumAtRisk
        exp_alerts: []

  - name: QuorumAtRisk fires where as much is cut off as may be
    interval: 1m
    input_series:
      - series: 'circuit_breaker_quorum_margin{job="circuits", instance="node-1"}'
        values: '1 0 0 0'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="cut-off"}'
        values: '0 1 1 1'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="suspected"}'
        values: '0 0 0 0'
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorumAtRisk
        exp_alerts:
          - exp_labels:
              severity: critical
              job: circuits
            exp_annotations:
              summary: "The group circuits tolerates not one faulty member more"
              runbook_url: docs/runbook.md#quorumatrisk

  - name: QuorumAtRisk fires where peers that fail use up what may be cut off
    interval: 1m
    input_series:
      - series: 'circuit_breaker_quorum_margin{job="circuits", instance="node-1"}'
        values: '1 1 1 1'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="cut-off"}'
        values: '0 0 0 0'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="suspected"}'
        values: '0 1 1 1'
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorumAtRisk
        exp_alerts:
          - exp_labels:
              severity: critical
              job: circuits
            exp_annotations:
              summary: "The group circuits tolerates not one faulty member more"
              runbook_url: docs/runbook.md#quorumatrisk

  - name: QuorumAtRisk fires where the heaviest reached member would cost the quorum
    interval: 1m
    input_series:
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="members"}'
        values: '40x3'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="reached"}'
        values: '30x3'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="heaviest"}'
        values: '10x3'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="quorum"}'
        values: '27x3'
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorumAtRisk
        exp_alerts:
          - exp_labels:
              severity: critical
              job: circuits
            exp_annotations:
              summary: "The group circuits tolerates not one faulty member more"
              runbook_url: docs/runbook.md#quorumatrisk

  - name: QuorumAtRisk does not fire where the others are a quorum without the heaviest
    interval: 1m
    input_series:
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="members"}'
        values: '70x3'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="reached"}'
        values: '60x3'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="heaviest"}'
        values: '10x3'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="quorum"}'
        values: '50x3'
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorumAtRisk
        exp_alerts: []

  - name: QuorumAtRisk does not fire where one member is indispensable and all are reached
    interval: 1m
    input_series:
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="members"}'
        values: '40x3'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="reached"}'
        values: '40x3'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="heaviest"}'
        values: '20x3'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="quorum"}'
        values: '27x3'
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorumAtRisk
        exp_alerts: []

  - name: QuorumAtRisk does not fire where one more may fail
    interval: 1m
    input_series:
      - series: 'circuit_breaker_quorum_margin{job="circuits", instance="node-1"}'
        values: '1x5'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="cut-off"}'
        values: '1x5'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="suspected"}'
        values: '0x5'
    alert_rule_test:
      - eval_time: 5m
        alertname: QuorumAtRisk
        exp_alerts: []

  - name: QuorumAtRisk does not fire where nothing is tolerated and nothing fails
    interval: 1m
    input_series:
      - series: 'circuit_breaker_quorum_margin{job="circuits", instance="node-1"}'
        values: '0x5'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="cut-off"}'
        values: '0x5'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="suspected"}'
        values: '0x5'
    alert_rule_test:
      - eval_time: 5m
        alertname: QuorumAtRisk
        exp_alerts: []

  - name: CircuitFlapping fires at the fourth opening in a quarter of an hour
    interval: 1m
    input_series:
      - series: 'circuit_breaker_transitions_total{job="circuits", instance="node-1", peer_id="node-2", from="closed", to="open"}'
        values: '0 0 1 1 2 2 3 3 4 4 5 5 5 5 5 5'
    alert_rule_test:
      - eval_time: 15m
        alertname: CircuitFlapping
        exp_alerts:
          - exp_labels:
              severity: warning
              job: circuits
              peer_id: node-2
            exp_annotations:
              summary: "node-2 was cut off 5 times in a quarter of an hour"
              runbook_url: docs/runbook.md#circuitflapping

  - name: CircuitFlapping does not fire for the openings of a node that was itself cut off
    interval: 1m
    input_series:
      - series: 'circuit_breaker_transitions_total{job="circuits", instance="node-1", peer_id="node-2", from="closed", to="open"}'
        values: '0 0 1 1 2 2 3 3 4 4 4 4 4 4 4 4'
      - series: 'circuit_breaker_local_isolation{job="circuits", instance="node-1"}'
        values: '0 0 0 0 0 0 1 0 1 0 0 0 0 0 0 0'
    alert_rule_test:
      - eval_time: 15m
        alertname: CircuitFlapping
        exp_alerts: []

  - name: CircuitFlapping does not fire at the third opening
    interval: 1m
    input_series:
      - series: 'circuit_breaker_transitions_total{job="circuits", instance="node-1", peer_id="node-2", from="closed", to="open"}'
        values: '0 0 1 1 2 2 3 3 3 3 3 3 3 3 3 3'
    alert_rule_test:
      - eval_time: 15m
        alertname: CircuitFlapping
        exp_alerts: []

  - name: CircuitFlapping does not fire for a peer that stays away and whose probes fail
    interval: 1m
    input_series:
      - series: 'circuit_breaker_transitions_total{job="circuits", instance="node-1", peer_id="node-2", from="closed", to="open"}'
        values: '0 1x20'
      - series: 'circuit_breaker_transitions_total{job="circuits", instance="node-1", peer_id="node-2", from="half-open", to="open"}'
        values: '0+1x20'
    alert_rule_test:
      - eval_time: 15m
        alertname: CircuitFlapping
        exp_alerts: []

  - name: PeerSuspected fires for a peer that fails and may not be cut off
    interval: 1m
    input_series:
      - series: 'circuit_breaker_suspected{job="circuits", instance="node-1", peer_id="node-2"}'
        values: '0 1 1 1'
    alert_rule_test:
      - eval_time: 3m
        alertname: PeerSuspected
        exp_alerts:
          - exp_labels:
              severity: warning
              job: circuits
              peer_id: node-2
            exp_annotations:
              summary: "node-2 fails, and no more peers may be cut off"
              runbook_url: docs/runbook.md#peersuspected

  - name: PeerSuspected does not fire where the peer is soon trusted again
    interval: 1m
    input_series:
      - series: 'circuit_breaker_suspected{job="circuits", instance="node-1", peer_id="node-2"}'
        values: '0 1 0 0'
    alert_rule_test:
      - eval_time: 3m
        alertname: PeerSuspected
        exp_alerts: []

  - name: LinkCut fires for each end of a cut link, also where metrics come through OpenTelemetry
    interval: 1m
    input_series:
      - series: 'circuit_breaker_detour{job="circuits", instance="node-1", peer_id="node-2"}'
        values: '0 1x5'
      - series: 'circuit_breaker_detour_ratio{job="circuits", instance="node-2", peer_id="node-1"}'
        values: '0 1x5'
    alert_rule_test:
      - eval_time: 4m
        alertname: LinkCut
        exp_alerts:
          - exp_labels:
              severity: warning
              job: circuits
              instance: node-1
              peer_id: node-2
            exp_annotations:
              summary: "node-1 reaches node-2 only through another member"
              runbook_url: docs/runbook.md#linkcut
          - exp_labels:
              severity: warning
              job: circuits
              instance: node-2
              peer_id: node-1
            exp_annotations:
              summary: "node-2 reaches node-1 only through another member"
              runbook_url: docs/runbook.md#linkcut

  - name: LinkCut does not fire where the detour soon ends
    interval: 1m
    input_series:
      - series: 'circuit_breaker_detour{job="circuits", instance="node-1", peer_id="node-2"}'
        values: '0 1 0 0'
    alert_rule_test:
      - eval_time: 3m
        alertname: LinkCut
        exp_alerts: []

  - name: SafetyAlarm fires at once where more is proven faulty than is tolerated
    interval: 1m
    input_series:
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="charged"}'
        values: '0 2'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="tolerated"}'
        values: '1 1'
    alert_rule_test:
      - eval_time: 1m
        alertname: SafetyAlarm
        exp_alerts:
          - exp_labels:
              severity: critical
              job: circuits
            exp_annotations:
              summary: "More members of circuits are proven faulty than the protocol tolerates"
              runbook_url: docs/runbook.md#safetyalarm

  - name: SafetyAlarm does not fire where as much is proven faulty as is tolerated
    interval: 1m
    input_series:
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="charged"}'
        values: '0 1 1'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="tolerated"}'
        values: '1 1 1'
    alert_rule_test:
      - eval_time: 2m
        alertname: SafetyAlarm
        exp_alerts: []

  - name: QueueOverflowing fires where messages are dropped
    interval: 1m
    input_series:
      - series: 'circuit_breaker_queue_outcomes_total{job="circuits", instance="node-1", peer_id="node-2", reason="overflowed"}'
        values: '0 0 3 6 9'
    alert_rule_test:
      - eval_time: 4m
        alertname: QueueOverflowing
        exp_alerts:
          - exp_labels:
              severity: warning
              job: circuits
              peer_id: node-2
            exp_annotations:
              summary: "Messages for node-2 are dropped: a queue is full"
              runbook_url: docs/runbook.md#queueoverflowing

  - name: QueueOverflowing does not fire for messages that newer ones replaced, nor for what was dropped long ago
    interval: 1m
    input_series:
      - series: 'circuit_breaker_queue_outcomes_total{job="circuits", instance="node-1", peer_id="node-2", reason="overflowed"}'
        values: '0 5 5x20'
      - series: 'circuit_breaker_queue_outcomes_total{job="circuits", instance="node-1", peer_id="node-2", reason="superseded"}'
        values: '0+9x20'
    alert_rule_test:
      - eval_time: 15m
        alertname: QueueOverflowing
        exp_alerts: []

  - name: MessagesLost fires for one message, also on a node that is cut off
    interval: 1m
    input_series:
      - series: 'circuit_breaker_messages_lost_total{job="circuits", instance="node-1", peer_id="node-2"}'
        values: '0 0 1x10'
      - series: 'circuit_breaker_local_isolation{job="circuits", instance="node-1"}'
        values: '1x12'
    alert_rule_test:
      - eval_time: 3m
        alertname: MessagesLost
        exp_alerts:
          - exp_labels: {severity: warning, job: circuits, peer_id: node-2}
            exp_annotations:
              summary: "Messages for node-2 were lost in the last five minutes"
              runbook_url: "docs/runbook.md#messageslost"

  - name: MessagesLost fires for a loss before the first scrape
    interval: 1m
    input_series:
      - series: 'circuit_breaker_messages_lost_total{job="circuits", instance="node-1", peer_id="node-2"}'
        values: '_ _ 112x10'
    alert_rule_test:
      - eval_time: 3m
        alertname: MessagesLost
        exp_alerts:
          - exp_labels: {severity: warning, job: circuits, peer_id: node-2}
            exp_annotations:
              summary: "Messages for node-2 were lost in the last five minutes"
              runbook_url: "docs/runbook.md#messageslost"

  - name: MessagesLost fires for a loss before the first scrape after a restart
    interval: 1m
    input_series:
      - series: 'circuit_breaker_messages_lost_total{job="circuits", instance="node-1", peer_id="node-2"}'
        values: '0x20 stale _x10 112x10'
    alert_rule_test:
      - eval_time: 34m
        alertname: MessagesLost
        exp_alerts:
          - exp_labels: {severity: warning, job: circuits, peer_id: node-2}
            exp_annotations:
              summary: "Messages for node-2 were lost in the last five minutes"
              runbook_url: "docs/runbook.md#messageslost"

  - name: MessagesLost does not fire for an old loss, nor for a restart
    interval: 1m
    input_series:
      - series: 'circuit_breaker_messages_lost_total{job="circuits", instance="node-1", peer_id="node-2"}'
        values: '0 5x10 0x5'
    alert_rule_test:
      - eval_time: 14m
        alertname: MessagesLost
        exp_alerts: []

  - name: QuorumLost fires when the second of three members fails
    interval: 1m
    input_series:
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="reached"}'
        values: '3 2 1x5'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="quorum"}'
        values: '2x7'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-2", part="reached"}'
        values: '3 2 stale'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-2", part="quorum"}'
        values: '2 2 stale'
      - series: 'circuit_breaker_local_isolation{job="circuits", instance="node-1"}'
        values: '0 0 1x5'
    alert_rule_test:
      - eval_time: 3m
        alertname: QuorumLost
        exp_alerts:
          - exp_labels: {severity: critical, job: circuits}
            exp_annotations:
              summary: "No node of circuits reaches a quorum"
              runbook_url: "docs/runbook.md#quorumlost"

  - name: QuorumLost does not fire while another node reaches a quorum
    interval: 1m
    input_series:
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="reached"}'
        values: '1x7'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="quorum"}'
        values: '2x7'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-2", part="reached"}'
        values: '2x7'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-2", part="quorum"}'
        values: '2x7'
    alert_rule_test:
      - eval_time: 5m
        alertname: QuorumLost
        exp_alerts: []

  - name: the records say what their comments promise
    interval: 1m
    input_series:
      - series: 'circuit_breaker_failure_total{job="circuits", instance="node-1", peer_id="node-2"}'
        values: '0+6x10'
      - series: 'circuit_breaker_success_total{job="circuits", instance="node-1", peer_id="node-2"}'
        values: '0+18x10'
      - series: 'circuit_breaker_quorum_margin{job="circuits", instance="node-1"}'
        values: '1x10'
      - series: 'circuit_breaker_quorum_weight{job="circuits", instance="node-1", part="suspected"}'
        values: '1x10'
      - series: 'circuit_breaker_latency_bucket{job="circuits", instance="node-1", peer_id="node-2", status="success", le="0.1"}'
        values: '0+50x10'
      - series: 'circuit_breaker_latency_bucket{job="circuits", instance="node-1", peer_id="node-2", status="success", le="0.2"}'
        values: '0+100x10'
      - series: 'circuit_breaker_latency_bucket{job="circuits", instance="node-1", peer_id="node-2", status="success", le="+Inf"}'
        values: '0+100x10'
    promql_expr_test:
      - expr: peer:circuit_breaker_failure:ratio_rate5m
        eval_time: 10m
        exp_samples:
          - labels: 'peer:circuit_breaker_failure:ratio_rate5m{job="circuits", instance="node-1", peer_id="node-2"}'
            value: 0.25
      - expr: peer:circuit_breaker_latency_seconds:p99_5m
        eval_time: 10m
        exp_samples:
          - labels: 'peer:circuit_breaker_latency_seconds:p99_5m{job="circuits", instance="node-1", peer_id="node-2"}'
            value: 0.198
      - expr: instance:circuit_breaker_quorum_slack:weight
        eval_time: 10m
        exp_samples:
          - labels: 'instance:circuit_breaker_quorum_slack:weight{job="circuits", instance="node-1"}'
            value: 0

  - name: QuorumLost fires for its group alone, although a healthy group in another namespace has the same job
    interval: 1m
    input_series:
      - series: 'circuit_breaker_quorum_weight{job="raft", namespace="prod", instance="p1", part="reached"}'
        values: '1x10'
      - series: 'circuit_breaker_quorum_weight{job="raft", namespace="prod", instance="p1", part="quorum"}'
        values: '2x10'
      - series: 'circuit_breaker_local_isolation{job="raft", namespace="prod", instance="p1"}'
        values: '1x10'
      - series: 'circuit_breaker_state{job="raft", namespace="prod", instance="p1", peer_id="node-2"}'
        values: '2x10'
      - series: 'circuit_breaker_suspected{job="raft", namespace="prod", instance="p1", peer_id="node-3"}'
        values: '1x10'
      - series: 'circuit_breaker_quorum_weight{job="raft", namespace="staging", instance="s1", part="reached"}'
        values: '3x10'
      - series: 'circuit_breaker_quorum_weight{job="raft", namespace="staging", instance="s1", part="quorum"}'
        values: '2x10'
    alert_rule_test:
      - eval_time: 9m
        alertname: QuorumLost
        exp_alerts:
          - exp_labels:
              severity: critical
              job: raft
              namespace: prod
            exp_annotations:
              summary: "No node of prod/raft reaches a quorum"
              runbook_url: docs/runbook.md#quorumlost

  - name: A client that comes and goes fires no alert, not even after the node has forgotten it
    interval: 1m
    input_series:
      - series: 'circuit_breaker_client{job="circuits", instance="node-1", peer_id="job"}'
        values: '1x8 stale'
      - series: 'circuit_breaker_state{job="circuits", instance="node-1", peer_id="job"}'
        values: '0 1x7 stale'
      - series: 'circuit_breaker_transitions_total{job="circuits", instance="node-1", peer_id="job", from="closed", to="open"}'
        values: '0+1x8 stale'
      - series: 'circuit_breaker_messages_lost_total{job="circuits", instance="node-1", peer_id="job"}'
        values: '0+1x8 stale'
      - series: 'circuit_breaker_queue_outcomes_total{job="circuits", instance="node-1", peer_id="job", reason="overflowed"}'
        values: '0+1x8 stale'
      - series: 'circuit_breaker_client_ratio{job="circuits", instance="node-2", peer_id="job"}'
        values: '1x8'
      - series: 'circuit_breaker_suspected_ratio{job="circuits", instance="node-2", peer_id="job"}'
        values: '1x8'
    alert_rule_test:
      - eval_time: 8m
        alertname: CircuitOpen
        exp_alerts: []
      - eval_time: 8m
        alertname: PeerSuspected
        exp_alerts: []
      - eval_time: 8m
        alertname: CircuitFlapping
        exp_alerts: []
      - eval_time: 8m
        alertname: MessagesLost
        exp_alerts: []
      - eval_time: 8m
        alertname: QueueOverflowing
        exp_alerts: []
      - eval_time: 11m
        alertname: MessagesLost
        exp_alerts: []
      - eval_time: 16m
        alertname: CircuitFlapping
        exp_alerts: []

  - name: MessagesLost fires for a running client, and CircuitOpen for a former client that the node has added
    interval: 1m
    input_series:
      - series: 'circuit_breaker_client{job="circuits", instance="node-1", peer_id="job"}'
        values: '1x3 0x5'
      - series: 'circuit_breaker_state{job="circuits", instance="node-1", peer_id="job"}'
        values: '0x3 1x5'
      - series: 'circuit_breaker_messages_lost_total{job="circuits", instance="node-1", peer_id="job"}'
        values: '0 0 1x7'
    alert_rule_test:
      - eval_time: 3m
        alertname: MessagesLost
        exp_alerts:
          - exp_labels:
              severity: warning
              job: circuits
              peer_id: job
            exp_annotations:
              summary: "Messages for job were lost in the last five minutes"
              runbook_url: docs/runbook.md#messageslost
      - eval_time: 8m
        alertname: CircuitOpen
        exp_alerts:
          - exp_labels:
              severity: warning
              job: circuits
              peer_id: job
            exp_annotations:
              summary: "job has been cut off for two minutes, by 1 nodes"
              runbook_url: docs/runbook.md#circuitopen

  - name: CallLimitReached fires where a closed circuit refuses calls
    interval: 1m
    input_series:
      - series: 'circuit_breaker_rejected_total{job="circuits", instance="node-1", peer_id="store"}'
        values: '0 0 282 564 846'
      - series: 'circuit_breaker_trips_total{job="circuits", instance="node-1", peer_id="store"}'
        values: '3x4'
      - series: 'circuit_breaker_state{job="circuits", instance="node-1", peer_id="store"}'
        values: '0x4'
    alert_rule_test:
      - eval_time: 4m
        alertname: CallLimitReached
        exp_alerts:
          - exp_labels: {severity: warning, job: circuits, peer_id: store}
            exp_annotations:
              summary: "Calls to store are refused: too many wait for it"
              runbook_url: docs/runbook.md#calllimitreached

  - name: CallLimitReached does not fire for an open circuit, nor for one that was open between two scrapes
    interval: 1m
    input_series:
      - series: 'circuit_breaker_rejected_total{job="circuits", instance="node-1", peer_id="open"}'
        values: '0+100x7 700x4'
      - series: 'circuit_breaker_trips_total{job="circuits", instance="node-1", peer_id="open"}'
        values: '1x12'
      - series: 'circuit_breaker_state{job="circuits", instance="node-1", peer_id="open"}'
        values: '1x6 0x5'
      - series: 'circuit_breaker_rejected_total{job="circuits", instance="node-1", peer_id="brief"}'
        values: '0x4 100x7'
      - series: 'circuit_breaker_trips_total{job="circuits", instance="node-1", peer_id="brief"}'
        values: '0x4 1x7'
      - series: 'circuit_breaker_state{job="circuits", instance="node-1", peer_id="brief"}'
        values: '0x12'
    alert_rule_test:
      - eval_time: 7m
        alertname: CallLimitReached
        exp_alerts: []
      - eval_time: 10m
        alertname: CallLimitReached
        exp_alerts: []
