# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# promtool test rules rollcall.days.test.yml
# These tests span a day, which would take long at the interval of rollcall.test.yml.
rule_files: [rollcall.rules.yml]
evaluation_interval: 10m
tests:
  - name: the last worker of a group goes for good, and an agent that is cut off has an old copy
    interval: 1m
    input_series:
      - {series: 'rollcall_agreement_can_write{job="rollcall",instance="a"}', values: "1x1500"}
      - {series: 'rollcall_shard_workers{job="rollcall",instance="a",group="orders/42"}', values: "2x29 0x1470"}
      - {series: 'rollcall_shards_unowned{job="rollcall",instance="a",group="orders/42"}', values: "0x29 64x1470"}
      - {series: 'rollcall_agreement_can_write{job="rollcall",instance="b"}', values: "0x60"}
      - {series: 'rollcall_shards_unowned{job="rollcall",instance="b",group="orders/42"}', values: "64x60"}
    alert_rule_test:
      - {eval_time: 20m, alertname: RollcallShardsUnowned}
      - eval_time: 23h
        alertname: RollcallShardsUnowned
        exp_alerts:
          - exp_labels: {job: rollcall, group: orders/42, severity: critical}
            exp_annotations:
              summary: "Shards of orders/42 without an owner: 64"
              runbook_url: docs/metrics.md#rollcallshardsunowned
      - {eval_time: 25h, alertname: RollcallShardsUnowned}
