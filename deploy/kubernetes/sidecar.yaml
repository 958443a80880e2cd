# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# An application with its own agent, for Kubernetes 1.29 or later. It joins the members of
# rollcall.yaml or of the Helm chart. Set both images, or copy the sidecar into your own pod.
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: my-app
spec:
  replicas: 2
  selector:
    matchLabels: {app: my-app}
  template:
    metadata:
      labels: {app: my-app}
    spec:
      # Kubernetes would set variables that begin with ROLLCALL_, as the agent's settings do.
      enableServiceLinks: false
      containers:
        # The agent needs no token, and also answers at 127.0.0.1:7480.
        - name: app
          image: my-app:1
          # Only over this socket can the agent see a program in Java or Node die.
          env:
            - {name: ROLLCALL_HTTP, value: "unix:/run/rollcall/http.sock"}
          volumeMounts:
            - {name: rollcall-socket, mountPath: /run/rollcall, readOnly: true}
      initContainers:
        - name: rollcall
          image: rollcall:0.5.0
          # This makes it a sidecar, which starts before the application and stops after it.
          restartPolicy: Always
          args: [agent, --join=rollcall, --vote=never, --http-socket=/run/rollcall/http.sock]
          env:
            - name: ROLLCALL_KEY
              valueFrom:
                secretKeyRef: {name: rollcall, key: key}
          # The application starts when the agent has joined.
          startupProbe:
            exec:
              command: [rollcall, health, member, --wait, 10s]
            periodSeconds: 1
            timeoutSeconds: 15
            failureThreshold: 30
          livenessProbe:
            exec:
              command: [rollcall, health, alive]
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            requests: {cpu: 20m, memory: 32Mi}
            # Every member has a copy of all groups.
            limits: {memory: 1Gi}
          securityContext:
            runAsNonRoot: true
            runAsUser: 7420
            runAsGroup: 7420
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
          volumeMounts:
            - {name: rollcall, mountPath: /var/lib/rollcall}
            - {name: rollcall-socket, mountPath: /run/rollcall}
      volumes:
        # Registered services survive a restart of the sidecar, and end with the pod.
        - name: rollcall
          emptyDir: {}
        - name: rollcall-socket
          emptyDir: {medium: Memory}
