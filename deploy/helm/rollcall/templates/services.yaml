{{- /*
SPDX-FileCopyrightText: The rollcall authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- $name := include "rollcall.fullname" . -}}
# Members find each other by this name, also while they are not ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ quote $name }}
  labels: {{- include "rollcall.labels" (list . "commonLabels") | nindent 4 }}
spec:
  clusterIP: None
  # Members that have IPv4 use it, also if the cluster prefers IPv6.
  ipFamilyPolicy: PreferDualStack
  publishNotReadyAddresses: true
  selector: {{- include "rollcall.selector" . | nindent 4 }}
  ports:
    - {name: member, port: 7420, protocol: TCP}
    - {name: member-udp, port: 7420, protocol: UDP}
---
# Each connection reaches any ready member, which suits groups and lookups. A program that offers a
# service needs an agent of its own, as a sidecar.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-api
  labels: {{- include "rollcall.labels" (list . "commonLabels") | nindent 4 }}
spec:
  selector: {{- include "rollcall.selector" . | nindent 4 }}
  ports:
    - {name: http, port: 7480, targetPort: http}
