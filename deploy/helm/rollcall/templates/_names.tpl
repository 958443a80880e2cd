{{- /*
SPDX-FileCopyrightText: The rollcall authors
SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- /* The chart's name, or its alias in a parent. */ -}}
{{- define "rollcall.name" }}
{{- .Values.nameOverride | default (.Chart.Name | lower | replace "_" "-") }}
{{- end }}

{{- /*
The name of the objects and the value of their label `app`. A StatefulSet with another name gets other
volumes, so the name of an installed release must never change.
*/ -}}
{{- define "rollcall.fullname" }}
{{- $name := include "rollcall.name" . }}
{{- if .Values.fullnameOverride }}
  {{- .Values.fullnameOverride }}
{{- else if contains $name .Release.Name }}
  {{- .Release.Name }}
{{- else if and (not .Values.nameOverride) (or .Chart.IsRoot (include "rollcall.hasReleaseName" .)) }}
  {{- .Release.Name }}
{{- else }}
  {{- /* A StatefulSet with a name of more than 52 characters cannot create pods. */}}
  {{- printf "%s-%s" (trunc (sub 51 (len $name) | int) .Release.Name | trimSuffix "-") $name }}
{{- end }}
{{- end }}

{{- /* Not empty if this dependency is installed under the release's name, as the chart of 0.3.0 did it. */ -}}
{{- define "rollcall.hasReleaseName" }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
  {{- $name := include "rollcall.name" $ }}
  {{- if and (eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" .) $.Release.Name)
             (eq (dig "metadata" "labels" "app.kubernetes.io/name" $name .) $name)
             (eq (first .spec.template.spec.containers).name "rollcall") }}yes{{ end }}
{{- end }}
{{- end }}

{{- /* The labels that the chart sets on every object and pod. */ -}}
{{- define "rollcall.ownLabels" -}}
app: {{ include "rollcall.fullname" . | quote }}
app.kubernetes.io/component: rollcall-member
app.kubernetes.io/instance: {{ quote .Release.Name }}
app.kubernetes.io/name: {{ include "rollcall.name" . | quote }}
{{- end }}

{{- /* Takes the root and the names of values with more labels, of which the last wins. */ -}}
{{- define "rollcall.labels" }}
{{- $own := include "rollcall.ownLabels" (first .) | fromYaml }}
{{- $labels := deepCopy $own }}
{{- range $value := rest . }}
  {{- range $key, $text := index (first $).Values $value }}
    {{- if hasKey $own $key }}
      {{- fail (printf "%s.%s: the chart sets this label; allowed: all but %s" $value $key (keys $own | sortAlpha | join ", ")) }}
    {{- end }}
    {{- $_ := set $labels $key $text }}
  {{- end }}
{{- end }}
{{- toYaml $labels }}
{{- end }}

{{- /* What selects the members. A parent's pods may have the label `app: RELEASE`, so a dependency needs a second label. */ -}}
{{- define "rollcall.selector" }}
{{- $selector := dict "app" (include "rollcall.fullname" .) }}
{{- if not .Chart.IsRoot }}
  {{- $_ := set $selector "app.kubernetes.io/component" "rollcall-member" }}
{{- end }}
{{- toYaml $selector }}
{{- end }}
