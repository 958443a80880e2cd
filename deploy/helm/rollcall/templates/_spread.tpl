{{- /*
SPDX-FileCopyrightText: The rollcall authors
SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- /* The pod's topologySpreadConstraints. --reuse-values hides `spread` in a release that was installed with 0.3.0. */ -}}
{{- define "rollcall.spread" }}
{{- $spread := .Values.spread | default dict }}
{{- $nodes := include "rollcall.inheritedSpread" . | default $spread.nodes | default "auto" -}}
- topologyKey: kubernetes.io/hostname
  maxSkew: 1
  whenUnsatisfiable: DoNotSchedule
  {{- if eq $nodes "auto" }}
  # A cordoned node counts, so an evicted member waits for it and does not join another member.
  nodeTaintsPolicy: Ignore
  {{- else }}
  nodeTaintsPolicy: Honor
  {{- end }}
  {{- if eq $nodes "required" }}
  minDomains: 3
  {{- end }}
  labelSelector:
    matchLabels: {{- include "rollcall.selector" . | nindent 6 }}
- topologyKey: topology.kubernetes.io/zone
  maxSkew: 1
  {{- if eq ($spread.zones | default "preferred") "required" }}
  whenUnsatisfiable: DoNotSchedule
  minDomains: 3
  {{- else }}
  # DoNotSchedule would exclude every node that has no zone.
  whenUnsatisfiable: ScheduleAnyway
  {{- end }}
  nodeTaintsPolicy: Honor
  labelSelector:
    matchLabels: {{- include "rollcall.selector" . | nindent 6 }}
{{- end }}

{{- /*
What replaces `auto` in a release whose StatefulSet has the annotation rollcall/spread-nodes; otherwise empty.
The chart of 0.4.0 set it where members shared a node, and `auto` might leave one of them pending.
*/ -}}
{{- define "rollcall.inheritedSpread" }}
{{- if eq ((.Values.spread | default dict).nodes | default "auto") "auto" }}
  {{- $members := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "rollcall.fullname" .) }}
  {{- dig "metadata" "annotations" "rollcall/spread-nodes" "" $members }}
{{- end }}
{{- end }}
