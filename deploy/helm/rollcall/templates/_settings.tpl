{{- /*
SPDX-FileCopyrightText: The rollcall authors
SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- /* The value `settings` as a list of flags. A list repeats its flag, and null omits it. */ -}}
{{- define "rollcall.settings" }}
{{- range $name, $value := .Values.settings }}
  {{- include "rollcall.flags" (dict "name" $name "value" $value "prefix" "") }}
{{- end }}
{{- end }}

{{- /* The flags of one setting. As in the agent's file, a map holds pairs or continues the name. */ -}}
{{- define "rollcall.flags" }}
{{- $fixed := list "name" "bind" "http" "data-dir" "key-file" "token-file" "http-cert-file" }}
{{- $flag := .name | replace "_" "-" | replace "." "-" }}
{{- if kindIs "map" .value }}
  {{- range $key, $value := .value }}
    {{- if has $flag (list "tag" "tags" "handler" "handlers") }}
      {{- include "rollcall.flags" (dict "name" $.name "value" $value "prefix" (printf "%s=" $key)) }}
    {{- else }}
      {{- include "rollcall.flags" (dict "name" (printf "%s.%s" $.name $key) "value" $value "prefix" "") }}
    {{- end }}
  {{- end }}
{{- else if not (kindIs "invalid" .value) }}
  {{- if or (has $flag $fixed) (eq .name "http.address") }}
    {{- fail (printf "settings.%s: the chart depends on this setting; allowed: all but %s" .name (join ", " $fixed)) }}
  {{- end }}
  {{- range kindIs "slice" .value | ternary .value (list .value) }}
- {{ printf "--%s=%s%s" $flag $.prefix (kindIs "string" . | ternary . (toJson .)) | quote }}
  {{- end }}
{{- end }}
{{- end }}
