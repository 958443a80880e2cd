{{- /*
SPDX-FileCopyrightText: The rollcall authors
SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- /*
Takes the root and the name of a security context in the values. The defaults in values.yaml are repeated
here, because --reuse-values hides them at every upgrade of a release that was installed with 0.3.0.
*/ -}}
{{- define "rollcall.securityContext" }}
{{- $values := (first .).Values }}
{{- $context := dict }}
{{- if not (hasKey $values "nameOverride") }}
  {{- $context = index (include "rollcall.securityDefaults" . | fromYaml) (last .) }}
{{- end }}
{{- range $key, $value := index $values (last .) }}
  {{- $_ := set $context $key $value }}
  {{- if kindIs "invalid" $value }}{{ $_ := unset $context $key }}{{ end }}
{{- end }}
{{- toYaml $context }}
{{- end }}

{{- define "rollcall.securityDefaults" -}}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 7420
  runAsGroup: 7420
  fsGroup: 7420
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}
