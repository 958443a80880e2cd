{{- /*
SPDX-FileCopyrightText: The rollcall authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
# Members find each other by this name, also while they are not ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {app: {{ .Release.Name }}}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: {{ .Release.Name }}}
  ports:
    - {name: member, port: 7420, protocol: TCP}
    - {name: member-udp, port: 7420, protocol: UDP}
---
# Each connection reaches any ready member, which suits groups and lookups. A program that offers a
# service needs an agent of its own, as a sidecar.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-api
  labels: {app: {{ .Release.Name }}}
spec:
  selector: {app: {{ .Release.Name }}}
  ports:
    - {name: http, port: 7480, targetPort: http}
