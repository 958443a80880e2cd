# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# Alerts for rollcall clusters. The agents of each are scraped by a job of its own, whose name begins with
# "rollcall". Each alert has a section in docs/metrics.md that says what to do. Tested by *.test.yml beside this file.
groups:
  - name: rollcall
    rules:
      - alert: RollcallMemberFailed
        expr: >-
          max by (job) (rollcall_members{state="failed"} - ignoring (state) rollcall_short_lived_members_failed) > 0
        labels: {severity: critical}
        annotations:
          summary: "Members that have failed: {{ $value }}"
          runbook_url: docs/metrics.md#rollcallmemberfailed
      - alert: RollcallAgentDown
        expr: up{job=~"rollcall.*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The agent at {{ $labels.instance }} does not answer"
          runbook_url: docs/metrics.md#rollcallagentdown
      - alert: RollcallCannotDecide
        expr: max by (job) (rollcall_agreement_can_write) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No majority of the voters is there: groups and leaders stall"
          runbook_url: docs/metrics.md#rollcallcannotdecide
      - alert: RollcallOtherCluster
        expr: max by (job, id, copy) (rollcall_other_cluster) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Agents meet another cluster with the same name: {{ $labels.id }}"
          runbook_url: docs/metrics.md#rollcallothercluster
      # The counters also show what happened between two scrapes. One agent's short outage is no alert unless a lease was lost.
      - alert: RollcallOutage
        expr: >-
          max by (job) (increase(rollcall_agreement_outage_seconds_total[10m])) > 0
          and (quantile by (job) (0.5, increase(rollcall_agreement_outage_seconds_total[10m])) >= 5
          or max by (job) (increase(rollcall_leases_lost_total{reason="not-renewed"}[10m])) > 0)
        labels: {severity: critical}
        annotations:
          summary: "Agents could not write or renew leases within the last ten minutes"
          runbook_url: docs/metrics.md#rollcalloutage
      # Every agent counts the whole cluster's losses. After a restart, the first scrape may already have them.
      - alert: RollcallLeasesLost
        expr: >-
          max by (job, reason) (
            increase(rollcall_leases_lost_total{reason=~"not-renewed|check-failed|condemned"}[10m]) > 0
            or rollcall_leases_lost_total{reason=~"not-renewed|check-failed|condemned"} > 0
            and on (job, instance) rollcall_uptime_seconds < 600)
        labels: {severity: warning}
        annotations:
          summary: "Leases were lost within the last ten minutes: {{ $labels.reason }}"
          runbook_url: docs/metrics.md#rollcallleaseslost
      - alert: RollcallVotersMissing
        expr: max by (job) (rollcall_agreement_voters_wanted) > max by (job) (rollcall_agreement_voters)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Fewer members vote than should"
          runbook_url: docs/metrics.md#rollcallvotersmissing
      - alert: RollcallUnsafeToRestart
        expr: max by (job) (rollcall_ready_for_restart) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Not all voters work: stop no member"
          runbook_url: docs/metrics.md#rollcallunsafetorestart
      - alert: RollcallNotServing
        expr: rollcall_ready_for_serving == 0 and on (job) max by (job) (rollcall_ready_for_serving) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The member at {{ $labels.instance }} accepts no writes, although others do"
          runbook_url: docs/metrics.md#rollcallnotserving
      - alert: RollcallMembersDisagree
        expr: >-
          max by (job) (rollcall_members{state="alive"}) - min by (job) (rollcall_members{state="alive"} > 0) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Agents see different numbers of live members"
          runbook_url: docs/metrics.md#rollcallmembersdisagree
      - alert: RollcallNotReady
        expr: rollcall_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The member at {{ $labels.instance }} is not ready"
          runbook_url: docs/metrics.md#rollcallnotready
      - alert: RollcallSuspicionsRefuted
        expr: max by (job) (increase(rollcall_events_total{type="member-alive"}[10m])) > 10
        labels: {severity: warning}
        annotations:
          summary: "Members are suspected again and again, and are alive"
          runbook_url: docs/metrics.md#rollcallsuspicionsrefuted
      - alert: RollcallSlowMember
        expr: rollcall_health_score >= 4 or rollcall_loop_lag_seconds > 0.2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The process or machine at {{ $labels.instance }} is too slow"
          runbook_url: docs/metrics.md#rollcallslowmember
      - alert: RollcallServiceCritical
        expr: rollcall_service_health == 0 unless rollcall_service_drained == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.service }} at {{ $labels.instance }} is critical"
          runbook_url: docs/metrics.md#rollcallservicecritical
      - alert: RollcallNearLimit
        expr: max by (job, limit) (rollcall_limit_used_ratio) >= 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The limit {{ $labels.limit }} is {{ $value | humanizePercentage }} used"
          runbook_url: docs/metrics.md#rollcallnearlimit
      - alert: RollcallAgentNearLimit
        expr: rollcall_agent_limit_used_ratio >= 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The agent at {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its limit {{ $labels.limit }}"
          runbook_url: docs/metrics.md#rollcallagentnearlimit
      # An agent that cannot write may have an old copy. A group counts as retired after a day without workers.
      # If all its workers are drained, the shards are unowned on purpose.
      - alert: RollcallShardsUnowned
        expr: >-
          max by (job, group) (rollcall_shards_unowned and on (job, instance) rollcall_agreement_can_write == 1
            unless (rollcall_shard_workers_draining > 0) == rollcall_shard_workers) > 0
          and max by (job, group) (max_over_time(rollcall_shard_workers[1d])) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Shards of {{ $labels.group }} without an owner: {{ $value }}"
          runbook_url: docs/metrics.md#rollcallshardsunowned
      # It looks back, because by default the worker is condemned after 30 s and gone after 40 s.
      - alert: RollcallHandOverStuck
        expr: >-
          max by (job, group) (max_over_time(rollcall_shard_stuck_seconds[5m])
          and on (job, instance) min_over_time(rollcall_agreement_can_write[5m]) == 1) > 20
        labels: {severity: warning}
        annotations:
          summary: "A worker of {{ $labels.group }} was asked for shards and released none for {{ $value | humanizeDuration }}"
          runbook_url: docs/metrics.md#rollcallhandoverstuck
