# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# Three members that vote, each with its own volume, for Kubernetes 1.27 or later. docs/containers.md explains
# how to make the Secret and the image:
#   kubectl apply -f deploy/kubernetes/rollcall.yaml
#   kubectl rollout status statefulset/rollcall
#   kubectl exec rollcall-0 -- rollcall bootstrap    # only the first time
---
# The members find each other by this name. A member that starts is not ready yet, but must be found.
apiVersion: v1
kind: Service
metadata:
  name: rollcall
  labels: {app: rollcall}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: rollcall}
  ports:
    - {name: member, port: 7420, protocol: TCP}
    - {name: member-udp, port: 7420, protocol: UDP}
---
# Programs ask any member that is ready.
apiVersion: v1
kind: Service
metadata:
  name: rollcall-api
  labels: {app: rollcall}
spec:
  selector: {app: rollcall}
  ports:
    - {name: http, port: 7480, targetPort: http}
---
# Two of three voters are a majority, so nodes are drained one at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rollcall
  labels: {app: rollcall}
spec:
  maxUnavailable: 1
  # Pods that are not ready must not block a drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: rollcall}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: rollcall
  labels: {app: rollcall}
spec:
  serviceName: rollcall
  replicas: 3
  # After an outage of all, none is ready before two run. In order, the second would wait for the first for ever.
  # Updates still go on to the next member only when the last one is ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: rollcall}
  template:
    metadata:
      labels: {app: rollcall}
    spec:
      # Kubernetes would set variables that begin with ROLLCALL_, as the agent's settings do.
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 7420
        runAsGroup: 7420
        fsGroup: 7420
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          # Voters share a node only if there are fewer nodes than voters.
          whenUnsatisfiable: DoNotSchedule
          # Nodes that take no pods, such as the control plane, do not count.
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: {app: rollcall}
      containers:
        - name: rollcall
          image: rollcall:0.3.0
          args:
            - agent
            - --join=rollcall
            # IPv6 and IPv4. On a kernel without IPv6, write 0.0.0.0:7480.
            - --http=[::]:7480
            - --token-file=/etc/rollcall/tokens
          env:
            - name: ROLLCALL_KEY
              valueFrom:
                secretKeyRef: {name: rollcall, key: key}
            # For commands in this container: kubectl exec rollcall-0 -- rollcall members
            - name: ROLLCALL_TOKEN
              valueFrom:
                secretKeyRef: {name: rollcall, key: token}
          ports:
            - {name: member, containerPort: 7420, protocol: TCP}
            - {name: member-udp, containerPort: 7420, protocol: UDP}
            - {name: http, containerPort: 7480, protocol: TCP}
          # Whether the cluster can decide, and has all its voters again: an update waits for this.
          # A hanging disk fails it too. ?for=serving would not hold an update back, and ?for=restart
          # would take all pods out of service while one is missing.
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
          # Whether the process answers, and no more: a restart brings no majority back.
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            requests: {cpu: 50m, memory: 32Mi}
            # Groups may hold 256 MiB, and a snapshot copies them.
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/rollcall}
            - {name: tokens, mountPath: /etc/rollcall, readOnly: true}
      volumes:
        - name: tokens
          secret:
            secretName: rollcall
            items: [{key: tokens, path: tokens}]
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
