# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# promtool test rules rollcall.test.yml
rule_files: [rollcall.rules.yml]
evaluation_interval: 15s
tests:
  - name: killed workers raise no alert, but a server among them does
    interval: 15s
    input_series:
      - {series: 'rollcall_members{job="rollcall",instance="a",state="failed"}', values: "300 300 301"}
      - {series: 'rollcall_short_lived_members_failed{job="rollcall",instance="a"}', values: "300x2"}
    alert_rule_test:
      - {eval_time: 15s, alertname: RollcallMemberFailed}
      - eval_time: 30s
        alertname: RollcallMemberFailed
        exp_alerts:
          - exp_labels: {job: rollcall, severity: critical}
            exp_annotations:
              summary: "Members that have failed: 1"
              runbook_url: docs/metrics.md#rollcallmemberfailed
  - name: one of three members fails, and its agent is gone
    interval: 15s
    input_series:
      - {series: 'up{job="rollcall",instance="a"}', values: "1x40"}
      - {series: 'up{job="rollcall",instance="b"}', values: "1 1 0x38"}
      - {series: 'rollcall_members{job="rollcall",instance="a",state="failed"}', values: "0 0 1x38"}
      - {series: 'rollcall_short_lived_members_failed{job="rollcall",instance="a"}', values: "0x40"}
      - {series: 'rollcall_members{job="rollcall",instance="a",state="alive"}', values: "3 3 2x38"}
      - {series: 'rollcall_members{job="rollcall",instance="c",state="alive"}', values: "3 3 2x38"}
    alert_rule_test:
      - {eval_time: 15s, alertname: RollcallMemberFailed}
      - eval_time: 30s
        alertname: RollcallMemberFailed
        exp_alerts:
          - exp_labels: {job: rollcall, severity: critical}
            exp_annotations:
              summary: "Members that have failed: 1"
              runbook_url: docs/metrics.md#rollcallmemberfailed
      - {eval_time: 1m, alertname: RollcallAgentDown}
      - eval_time: 2m
        alertname: RollcallAgentDown
        exp_alerts:
          - exp_labels: {job: rollcall, instance: b, severity: critical}
            exp_annotations:
              summary: The agent at b does not answer
              runbook_url: docs/metrics.md#rollcallagentdown
      - {eval_time: 9m, alertname: RollcallMembersDisagree}
  - name: a cluster of two halves, of which neither decides
    interval: 15s
    input_series:
      - {series: 'rollcall_members{job="rollcall",instance="a",state="alive"}', values: "4x40"}
      - {series: 'rollcall_members{job="rollcall",instance="b",state="alive"}', values: "2x40"}
      - {series: 'rollcall_agreement_can_write{job="rollcall",instance="a"}', values: "0x40"}
      - {series: 'rollcall_agreement_can_write{job="rollcall",instance="b"}', values: "0x40"}
    alert_rule_test:
      - eval_time: 3m
        alertname: RollcallMembersDisagree
        exp_alerts:
          - exp_labels: {job: rollcall, severity: critical}
            exp_annotations:
              summary: Agents see different numbers of live members
              runbook_url: docs/metrics.md#rollcallmembersdisagree
      - eval_time: 1m
        alertname: RollcallCannotDecide
        exp_alerts:
          - exp_labels: {job: rollcall, severity: critical}
            exp_annotations:
              summary: "No majority of the voters is there: groups and leaders stall"
              runbook_url: docs/metrics.md#rollcallcannotdecide
  - name: a restored copy runs beside the cluster
    interval: 15s
    input_series:
      - {series: 'rollcall_other_cluster{job="rollcall",instance="a",id="2e",member="db1",copy="true"}', values: "1x20"}
    alert_rule_test:
      - {eval_time: 30s, alertname: RollcallOtherCluster}
      - eval_time: 2m
        alertname: RollcallOtherCluster
        exp_alerts:
          - exp_labels: {job: rollcall, id: 2e, copy: "true", severity: critical}
            exp_annotations:
              summary: "Agents meet another cluster with the same name: 2e"
              runbook_url: docs/metrics.md#rollcallothercluster
  - name: a member leaves on purpose, and its agent runs on
    interval: 15s
    input_series:
      - {series: 'rollcall_members{job="rollcall-test",instance="a",state="alive"}', values: "2x40"}
      - {series: 'rollcall_members{job="rollcall-test",instance="b",state="alive"}', values: "2x40"}
      - {series: 'rollcall_members{job="rollcall-test",instance="c",state="alive"}', values: "0x40"}
      - {series: 'up{job="rollcall-test",instance="c"}', values: "0x40"}
    alert_rule_test:
      - {eval_time: 5m, alertname: RollcallMembersDisagree}
      - eval_time: 5m
        alertname: RollcallAgentDown
        exp_alerts:
          - exp_labels: {job: rollcall-test, instance: c, severity: critical}
            exp_annotations:
              summary: The agent at c does not answer
              runbook_url: docs/metrics.md#rollcallagentdown
  - name: one machine of three is down for long, and another is busy
    interval: 1m
    input_series:
      - {series: 'rollcall_agreement_voters_wanted{job="rollcall",instance="a"}', values: "3x20"}
      - {series: 'rollcall_agreement_voters{job="rollcall",instance="a"}', values: "3 2x19"}
      - {series: 'rollcall_ready{job="rollcall",instance="a"}', values: "1 0x19"}
      - {series: 'rollcall_events_total{job="rollcall",instance="a",type="member-alive"}', values: "0+2x20"}
      - {series: 'rollcall_health_score{job="rollcall",instance="b"}', values: "0 5x19"}
      - {series: 'rollcall_loop_lag_seconds{job="rollcall",instance="b"}', values: "0x20"}
    alert_rule_test:
      - {eval_time: 5m, alertname: RollcallVotersMissing}
      - eval_time: 7m
        alertname: RollcallVotersMissing
        exp_alerts:
          - exp_labels: {job: rollcall, severity: warning}
            exp_annotations:
              summary: Fewer members vote than should
              runbook_url: docs/metrics.md#rollcallvotersmissing
      - eval_time: 7m
        alertname: RollcallNotReady
        exp_alerts:
          - exp_labels: {job: rollcall, instance: a, severity: warning}
            exp_annotations:
              summary: The member at a is not ready
              runbook_url: docs/metrics.md#rollcallnotready
      - {eval_time: 2m, alertname: RollcallSuspicionsRefuted}
      - eval_time: 15m
        alertname: RollcallSuspicionsRefuted
        exp_alerts:
          - exp_labels: {job: rollcall, severity: warning}
            exp_annotations:
              summary: Members are suspected again and again, and are alive
              runbook_url: docs/metrics.md#rollcallsuspicionsrefuted
      - eval_time: 7m
        alertname: RollcallSlowMember
        exp_alerts:
          - exp_labels: {job: rollcall, instance: b, severity: warning}
            exp_annotations:
              summary: The process or machine at b is too slow
              runbook_url: docs/metrics.md#rollcallslowmember
  - name: a service that is critical for a while
    interval: 15s
    input_series:
      - {series: 'rollcall_service_health{job="rollcall",instance="a",service="web",id="web"}', values: "2 0x10 2x20"}
    alert_rule_test:
      - {eval_time: 1m, alertname: RollcallServiceCritical}
      - eval_time: 90s
        alertname: RollcallServiceCritical
        exp_alerts:
          - exp_labels: {job: rollcall, instance: a, service: web, id: web, severity: warning}
            exp_annotations:
              summary: web at a is critical
              runbook_url: docs/metrics.md#rollcallservicecritical
      - {eval_time: 5m, alertname: RollcallServiceCritical}
  - name: the disk of a voter hangs
    interval: 15s
    input_series:
      - {series: 'rollcall_ready_for_serving{job="rollcall",instance="a"}', values: "1 0x20"}
      - {series: 'rollcall_ready_for_serving{job="rollcall",instance="b"}', values: "1x21"}
      - {series: 'rollcall_ready_for_restart{job="rollcall",instance="b"}', values: "1 0x20"}
    alert_rule_test:
      - {eval_time: 1m, alertname: RollcallNotServing}
      - {eval_time: 1m, alertname: RollcallUnsafeToRestart}
      - eval_time: 3m
        alertname: RollcallNotServing
        exp_alerts:
          - exp_labels: {job: rollcall, instance: a, severity: warning}
            exp_annotations:
              summary: The member at a accepts no writes, although others do
              runbook_url: docs/metrics.md#rollcallnotserving
      - eval_time: 3m
        alertname: RollcallUnsafeToRestart
        exp_alerts:
          - exp_labels: {job: rollcall, severity: warning}
            exp_annotations:
              summary: "Not all voters work: stop no member"
              runbook_url: docs/metrics.md#rollcallunsafetorestart
  - name: groups fill up
    interval: 15s
    input_series:
      - {series: 'rollcall_limit_used_ratio{job="rollcall",instance="a",limit="members"}', values: "0.79x8 0.85x12"}
    alert_rule_test:
      - {eval_time: 2m, alertname: RollcallNearLimit}
      - eval_time: 4m
        alertname: RollcallNearLimit
        exp_alerts:
          - exp_labels: {job: rollcall, limit: members, severity: warning}
            exp_annotations:
              summary: The limit members is 85% used
              runbook_url: docs/metrics.md#rollcallnearlimit
  - name: a worker releases nothing until it is gone, and an agent that is cut off misses a release
    interval: 15s
    input_series:
      - {series: 'rollcall_agreement_can_write{job="rollcall",instance="a"}', values: "1x40"}
      - {series: 'rollcall_shard_stuck_seconds{job="rollcall",instance="a",group="user:7"}', values: "0 3 0 0 0 12 27 0x33"}
      - {series: 'rollcall_agreement_can_write{job="rollcall",instance="b"}', values: "1 0x39"}
      - {series: 'rollcall_shard_stuck_seconds{job="rollcall",instance="b",group="user:7"}', values: "0 3+15x39"}
    alert_rule_test:
      - {eval_time: 75s, alertname: RollcallHandOverStuck}
      - eval_time: 4m
        alertname: RollcallHandOverStuck
        exp_alerts:
          - exp_labels: {job: rollcall, group: "user:7", severity: warning}
            exp_annotations:
              summary: A worker of user:7 was asked for shards and released none for 27s
              runbook_url: docs/metrics.md#rollcallhandoverstuck
      - {eval_time: 8m, alertname: RollcallHandOverStuck}
  - name: an outage of 15 s between two scrapes costs a lease
    interval: 1m
    input_series:
      - {series: 'rollcall_agreement_can_write{job="rollcall",instance="a"}', values: "1x20"}
      - {series: 'rollcall_agreement_outage_seconds_total{job="rollcall",instance="a"}', values: "0x2 15x17"}
      - {series: 'rollcall_leases_lost_total{job="rollcall",instance="a",reason="not-renewed"}', values: "0x2 1x17"}
    alert_rule_test:
      - {eval_time: 2m, alertname: RollcallOutage}
      - {eval_time: 3m, alertname: RollcallCannotDecide}
      - eval_time: 3m
        alertname: RollcallOutage
        exp_alerts:
          - exp_labels: {job: rollcall, severity: critical}
            exp_annotations:
              summary: "Agents could not write or renew leases within the last ten minutes"
              runbook_url: docs/metrics.md#rollcalloutage
      - eval_time: 3m
        alertname: RollcallLeasesLost
        exp_alerts:
          - exp_labels: {job: rollcall, reason: not-renewed, severity: warning}
            exp_annotations:
              summary: "Leases were lost within the last ten minutes: not-renewed"
              runbook_url: docs/metrics.md#rollcallleaseslost
      - {eval_time: 14m, alertname: RollcallOutage}
      - {eval_time: 14m, alertname: RollcallLeasesLost}
  - name: one agent is cut off, which matters when a lease is lost
    interval: 15s
    input_series:
      - {series: 'rollcall_agreement_outage_seconds_total{job="rollcall",instance="a"}', values: "0 8x20"}
      - {series: 'rollcall_agreement_outage_seconds_total{job="rollcall",instance="b"}', values: "0x21"}
      - {series: 'rollcall_agreement_outage_seconds_total{job="rollcall",instance="c"}', values: "0x21"}
      - {series: 'rollcall_leases_lost_total{job="rollcall",instance="b",reason="not-renewed"}', values: "0x8 1x12"}
    alert_rule_test:
      - {eval_time: 2m, alertname: RollcallOutage}
      - eval_time: 3m
        alertname: RollcallOutage
        exp_alerts:
          - exp_labels: {job: rollcall, severity: critical}
            exp_annotations:
              summary: "Agents could not write or renew leases within the last ten minutes"
              runbook_url: docs/metrics.md#rollcalloutage
  - name: most agents have an outage, so holders may have stopped although no lease has ended
    interval: 15s
    input_series:
      - {series: 'rollcall_agreement_outage_seconds_total{job="rollcall",instance="a"}', values: "0 9x20"}
      - {series: 'rollcall_agreement_outage_seconds_total{job="rollcall",instance="b"}', values: "0 9x20"}
      - {series: 'rollcall_agreement_outage_seconds_total{job="rollcall",instance="c"}', values: "0x21"}
    alert_rule_test:
      - eval_time: 1m
        alertname: RollcallOutage
        exp_alerts:
          - exp_labels: {job: rollcall, severity: critical}
            exp_annotations:
              summary: "Agents could not write or renew leases within the last ten minutes"
              runbook_url: docs/metrics.md#rollcalloutage
  - name: a lease is lost while the agent restarts, and its counter has the same value again
    interval: 15s
    input_series:
      - {series: 'rollcall_leases_lost_total{job="rollcall",instance="a",reason="not-renewed"}', values: "1x60"}
      - {series: 'rollcall_uptime_seconds{job="rollcall",instance="a"}', values: "9000+15x4 10+15x55"}
    alert_rule_test:
      - {eval_time: 1m, alertname: RollcallLeasesLost}
      - eval_time: 2m
        alertname: RollcallLeasesLost
        exp_alerts:
          - exp_labels: {job: rollcall, reason: not-renewed, severity: warning}
            exp_annotations:
              summary: "Leases were lost within the last ten minutes: not-renewed"
              runbook_url: docs/metrics.md#rollcallleaseslost
      - {eval_time: 12m, alertname: RollcallLeasesLost}
  - name: crashes, removals and drains of holders raise no alert
    interval: 15s
    input_series:
      - {series: 'rollcall_agreement_outage_seconds_total{job="rollcall",instance="a"}', values: "0 2x20"}
      - {series: 'rollcall_uptime_seconds{job="rollcall",instance="a"}', values: "0+15x21"}
      - {series: 'rollcall_leases_lost_total{job="rollcall",instance="a",reason="process-ended"}', values: "0+1x21"}
      - {series: 'rollcall_leases_lost_total{job="rollcall",instance="a",reason="removed"}', values: "0+1x21"}
      - {series: 'rollcall_leases_lost_total{job="rollcall",instance="a",reason="drained"}', values: "0+1x21"}
    alert_rule_test:
      - {eval_time: 3m, alertname: RollcallLeasesLost}
      - {eval_time: 3m, alertname: RollcallOutage}
  - name: a service is drained, and is still critical after its drain
    interval: 15s
    input_series:
      - {series: 'rollcall_service_health{job="rollcall",instance="a",service="web",id="web"}', values: "2 0x40"}
      - {series: 'rollcall_service_drained{job="rollcall",instance="a",service="web",id="web"}', values: "0 1x19 0x20"}
    alert_rule_test:
      - {eval_time: 5m, alertname: RollcallServiceCritical}
      - {eval_time: 6m, alertname: RollcallServiceCritical}
      - eval_time: 7m
        alertname: RollcallServiceCritical
        exp_alerts:
          - exp_labels: {job: rollcall, instance: a, service: web, id: web, severity: warning}
            exp_annotations:
              summary: "web at a is critical"
              runbook_url: docs/metrics.md#rollcallservicecritical
  - name: all workers are drained, and later stopped
    interval: 15s
    input_series:
      - {series: 'rollcall_agreement_can_write{job="rollcall",instance="a"}', values: "1x40"}
      - {series: 'rollcall_shards_unowned{job="rollcall",instance="a",group="clicks"}', values: "0 8x39"}
      - {series: 'rollcall_shard_workers{job="rollcall",instance="a",group="clicks"}', values: "2x20 0x19"}
      - {series: 'rollcall_shard_workers_draining{job="rollcall",instance="a",group="clicks"}', values: "0 2x19 0x19"}
    alert_rule_test:
      - {eval_time: 5m, alertname: RollcallShardsUnowned}
      - eval_time: 7m
        alertname: RollcallShardsUnowned
        exp_alerts:
          - exp_labels: {job: rollcall, group: clicks, severity: critical}
            exp_annotations:
              summary: "Shards of clicks without an owner: 8"
              runbook_url: docs/metrics.md#rollcallshardsunowned
  - name: a client leaks connections
    interval: 15s
    input_series:
      - {series: 'rollcall_agent_limit_used_ratio{job="rollcall",instance="a",limit="connections"}', values: "0.79x8 0.9x12"}
    alert_rule_test:
      - {eval_time: 2m, alertname: RollcallAgentNearLimit}
      - eval_time: 4m
        alertname: RollcallAgentNearLimit
        exp_alerts:
          - exp_labels: {job: rollcall, instance: a, limit: connections, severity: warning}
            exp_annotations:
              summary: "The agent at a uses 90% of its limit connections"
              runbook_url: docs/metrics.md#rollcallagentnearlimit
