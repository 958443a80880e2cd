# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# Three members that vote, each with its own volume, for Kubernetes 1.27 or later. docs/containers.md
# explains how to make the Secret and the image, and how to found the cluster.
# scripts/manifest generates this file from deploy/helm/rollcall.
---
# Two of three voters are a majority, so nodes are drained one at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "rollcall"
  labels:
    app: rollcall
    app.kubernetes.io/component: rollcall-member
    app.kubernetes.io/instance: rollcall
    app.kubernetes.io/name: rollcall
spec:
  maxUnavailable: 1
  # Pods that are not ready must not block a drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app: rollcall
---
# Members find each other by this name, also while they are not ready.
apiVersion: v1
kind: Service
metadata:
  name: "rollcall"
  labels:
    app: rollcall
    app.kubernetes.io/component: rollcall-member
    app.kubernetes.io/instance: rollcall
    app.kubernetes.io/name: rollcall
spec:
  clusterIP: None
  # Members that have IPv4 use it, also if the cluster prefers IPv6.
  ipFamilyPolicy: PreferDualStack
  publishNotReadyAddresses: true
  selector:
    app: rollcall
  ports:
    - {name: member, port: 7420, protocol: TCP}
    - {name: member-udp, port: 7420, protocol: UDP}
---
# Each connection reaches any ready member, which suits groups and lookups. A program that offers a
# service needs an agent of its own, as a sidecar.
apiVersion: v1
kind: Service
metadata:
  name: rollcall-api
  labels:
    app: rollcall
    app.kubernetes.io/component: rollcall-member
    app.kubernetes.io/instance: rollcall
    app.kubernetes.io/name: rollcall
spec:
  selector:
    app: rollcall
  ports:
    - {name: http, port: 7480, targetPort: http}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: "rollcall"
  labels:
    app: rollcall
    app.kubernetes.io/component: rollcall-member
    app.kubernetes.io/instance: rollcall
    app.kubernetes.io/name: rollcall
spec:
  serviceName: "rollcall"
  replicas: 3
  # No member is ready before a majority runs, so the second must not wait for the first.
  # An update still replaces one member at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: "rollcall"}
  template:
    metadata:
      labels:
        app: rollcall
        app.kubernetes.io/component: rollcall-member
        app.kubernetes.io/instance: rollcall
        app.kubernetes.io/name: rollcall
    spec:
      # Kubernetes would set variables that begin with ROLLCALL_, as the agent's settings do.
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      securityContext:
        fsGroup: 7420
        runAsGroup: 7420
        runAsNonRoot: true
        runAsUser: 7420
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          # A cordoned node counts, so an evicted member waits for it and does not join another member.
          nodeTaintsPolicy: Ignore
          labelSelector:
            matchLabels:
              app: rollcall
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          # DoNotSchedule would exclude every node that has no zone.
          whenUnsatisfiable: ScheduleAnyway
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              app: rollcall
      containers:
        - name: rollcall
          image: rollcall:0.5.0
          imagePullPolicy: IfNotPresent
          args:
            - agent
            - --join=rollcall
            # On a kernel without IPv6, this must be 0.0.0.0:7480.
            - --http=[::]:7480
            - --token-file=/etc/rollcall/tokens
          env:
            - name: ROLLCALL_KEY
              valueFrom:
                secretKeyRef: {name: "rollcall", key: key}
            # For commands in this container: kubectl exec rollcall-0 -- rollcall members
            - name: ROLLCALL_TOKEN
              valueFrom:
                secretKeyRef: {name: "rollcall", key: token}
          ports:
            - {name: member, containerPort: 7420, protocol: TCP}
            - {name: member-udp, containerPort: 7420, protocol: UDP}
            - {name: http, containerPort: 7480, protocol: TCP}
          # A member is in the Service while writes through it succeed.
          readinessProbe:
            httpGet: {path: "/readyz?for=serving", port: http}
            periodSeconds: 2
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
                command: [sleep, "5"]
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 50m
              memory: 32Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: data, mountPath: /var/lib/rollcall}
            - {name: tokens, mountPath: /etc/rollcall, readOnly: true}
      volumes:
        - name: tokens
          secret:
            secretName: "rollcall"
            items: [{key: tokens, path: tokens}]
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
