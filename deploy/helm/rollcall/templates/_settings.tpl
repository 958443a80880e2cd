{{- /*
SPDX-FileCopyrightText: The rollcall authors
SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- /* The value `settings` as a list of flags. A list repeats its flag, and null omits it. */ -}}
{{- define "rollcall.settings" }}
{{- $fixed := list "name" "bind" "http" "data-dir" "key-file" "token-file" "http-cert-file" }}
{{- range $name, $value := .Values.settings }}
{{- if kindIs "invalid" $value }}{{ continue }}{{ end }}
{{- if has $name $fixed }}
{{- fail (printf "settings.%s: the chart depends on this setting; allowed: all but %s" $name (join ", " $fixed)) }}
{{- end }}
{{- range kindIs "slice" $value | ternary $value (list $value) }}
- {{ printf "--%s=%s" $name (kindIs "string" . | ternary . (toJson .)) | quote }}
{{- end }}
{{- end }}
{{- end }}
