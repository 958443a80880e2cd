{{- /*
SPDX-FileCopyrightText: The rollcall authors
SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- /* The pod's topologySpreadConstraints. `spread` is missing after --reuse-values from 0.3.0. */ -}}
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
What replaces `auto` in a release whose members shared a node under the chart of 0.3.0; otherwise empty.
`auto` also counts nodes that never take a member, such as a control plane, so that upgrade might not
complete. The StatefulSet records the choice for later upgrades.
*/ -}}
{{- define "rollcall.inheritedSpread" }}
{{- if eq ((.Values.spread | default dict).nodes | default "auto") "auto" }}
  {{- $members := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "rollcall.fullname" .) }}
  {{- if include "rollcall.isFrom030" $members }}
    {{- $used := list }}
    {{- range until (int $members.spec.replicas) }}
      {{- $pod := lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $members.metadata.name .) }}
      {{- with dig "spec" "nodeName" "" $pod }}{{ $used = append $used . }}{{ end }}
    {{- end }}
    {{- $nodes := uniq $used }}
    {{- if lt (len $nodes) (len $used) }}
      {{- /* Only this case needs the right to list nodes: are there just two, or did a drain cause it? */}}
      {{- if eq (len $nodes) 2 }}
        {{- $nodes = concat $nodes (include "rollcall.untaintedNodes" . | fromJsonArray) | uniq }}
      {{- end }}
      {{- ge (len $nodes) 3 | ternary "required" "preferred" }}
    {{- end }}
  {{- else }}
    {{- dig "metadata" "annotations" "rollcall/spread-nodes" "" $members }}
  {{- end }}
{{- end }}
{{- end }}

{{- /* The names of the nodes that match nodeSelector and have no lasting taint, as JSON. */ -}}
{{- define "rollcall.untaintedNodes" }}
{{- $names := list }}
{{- range $node := (lookup "v1" "Node" "" "").items }}
  {{- $fits := true }}
  {{- range dig "spec" "taints" list $node }}
    {{- $fits = and $fits (or (eq .effect "PreferNoSchedule") (hasPrefix "node.kubernetes.io/" .key)) }}
  {{- end }}
  {{- range $key, $value := $.Values.nodeSelector }}
    {{- $fits = and $fits (eq (dig "metadata" "labels" $key nil $node) $value) }}
  {{- end }}
  {{- if $fits }}{{ $names = append $names $node.metadata.name }}{{ end }}
{{- end }}
{{- toJson $names }}
{{- end }}
