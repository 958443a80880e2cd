{{- /*
SPDX-FileCopyrightText: The rollcall authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- $name := include "rollcall.fullname" . }}
{{- $secret := .Values.secretName | default $name }}
{{- /* A new agent would not start beside agents before 0.4.0, whose charts did not set this label. */}}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if and .Release.IsUpgrade (dig "status" "replicas" 0 $installed)
           (not (dig "metadata" "labels" "app.kubernetes.io/component" "" $installed)) }}
  {{- fail (printf "the StatefulSet %s runs an older release, and a running cluster can only be upgraded from 0.4.0; upgrade to 0.4.0 first, or stop all agents with 'kubectl scale statefulset %s --replicas=0' and upgrade once its pods are gone" $name $name) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ quote $name }}
  labels: {{- include "rollcall.labels" (list . "commonLabels") | nindent 4 }}
  {{- with include "rollcall.inheritedSpread" . }}
  annotations: {rollcall/spread-nodes: {{ . }}}
  {{- end }}
spec:
  serviceName: {{ quote $name }}
  replicas: {{ .Values.replicas }}
  # No member is ready before a majority runs, so the second must not wait for the first.
  # An update still replaces one member at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: {{ quote $name }}}
  template:
    metadata:
      labels: {{- include "rollcall.labels" (list . "commonLabels" "podLabels") | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      # Kubernetes would set variables that begin with ROLLCALL_, as the agent's settings do.
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: {{ add .Values.stopDelaySeconds 25 }}
      securityContext: {{- include "rollcall.securityContext" (list . "podSecurityContext") | nindent 8 }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ quote . }}
        {{- end }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints: {{- include "rollcall.spread" . | nindent 8 }}
      containers:
        - name: rollcall
          image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          {{- if .Values.maintenance }}
          command: [sh, -c, "trap exit TERM; sleep infinity & wait"]
          {{- else }}
          args:
            - agent
            - --join={{ $name }}
            # On a kernel without IPv6, this must be 0.0.0.0:7480.
            - --http={{ .Values.ipv6 | ternary "[::]" "0.0.0.0" }}:7480
            - --token-file=/etc/rollcall/tokens
            {{- with include "rollcall.settings" . }}{{ trim . | nindent 12 }}{{ end }}
          {{- end }}
          env:
            - name: ROLLCALL_KEY
              valueFrom:
                secretKeyRef: {name: {{ quote $secret }}, key: key}
            # For commands in this container: kubectl exec {{ $name }}-0 -- rollcall members
            - name: ROLLCALL_TOKEN
              valueFrom:
                secretKeyRef: {name: {{ quote $secret }}, key: token}
          ports:
            - {name: member, containerPort: 7420, protocol: TCP}
            - {name: member-udp, containerPort: 7420, protocol: UDP}
            - {name: http, containerPort: 7480, protocol: TCP}
          # A member is in the Service while writes through it succeed.
          readinessProbe:
            httpGet: {path: "/readyz?for=serving", port: http}
            periodSeconds: 2
          {{- if not .Values.maintenance }}
          # This holds an update back until the cluster has all its voters again. The wait has a
          # limit, because one broken voter must not keep the others out of the Service.
          startupProbe:
            exec:
              command: [sh, -c, rollcall health ready --wait 30s || rollcall health alive]
            periodSeconds: 2
            timeoutSeconds: 45
            failureThreshold: 10
          # This asks only whether the process answers, because a restart brings no majority back.
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Nodes send new connections here until they learn that the pod is stopping.
          lifecycle:
            preStop:
              exec:
                command: [sleep, {{ quote .Values.stopDelaySeconds }}]
          {{- end }}
          {{- with .Values.resources }}
          resources: {{- toYaml . | nindent 12 }}
          {{- end }}
          securityContext: {{- include "rollcall.securityContext" (list . "securityContext") | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/rollcall}
            - {name: tokens, mountPath: /etc/rollcall, readOnly: true}
      volumes:
        - name: tokens
          secret:
            secretName: {{ quote $secret }}
            items: [{key: tokens, path: tokens}]
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
