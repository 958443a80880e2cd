# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0

image:
  # Built from deploy/docker/Dockerfile. Another image must have `sh` and `sleep` too.
  repository: rollcall
  # Empty means the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # The names of Secrets for a private registry.
  pullSecrets: []

# The number of members. Three of them vote, unless `rollcall voters` says otherwise.
replicas: 3

spread:
  # auto: members share a node only if every node has one, including cordoned and tainted nodes.
  # required: they use at least three nodes, also after a node is deleted. Use this in production.
  # preferred: they share a node whenever no other can take them, as during a drain.
  nodes: auto
  # preferred, or required: they use at least three zones, and no node without a zone.
  zones: preferred

# The objects are named RELEASE, or RELEASE-rollcall in a dependency. nameOverride makes that RELEASE-NAME,
# and fullnameOverride replaces it all. A release that changes its name starts with empty volumes.
nameOverride: ""
fullnameOverride: ""

# The Secret with the entries key, token and tokens. Empty means the name of the objects.
secretName: ""

# More settings of the agent, such as {log-format: json, tag: {team: a}}. docs/configuration.md lists them.
settings: {}

# Whether the pods run without their agents, so that `rollcall recover` or `restore` can use the volumes.
maintenance: false

# Whether the HTTP API also listens on IPv6. Turn it off on a kernel without IPv6.
ipv6: true

# How long a member still answers after Kubernetes has begun to take it out of the Service.
stopDelaySeconds: 5

# Each member's volume. Kubernetes does not let an upgrade change these values.
storage:
  size: 1Gi
  # Empty means the cluster's default class.
  className: ""

resources:
  requests: {cpu: 50m, memory: 32Mi}
  # Groups may hold 256 MiB, and a snapshot copies them.
  limits: {memory: 1Gi}

# On OpenShift, set runAsUser, runAsGroup and fsGroup to null.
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

# For all objects and the pods.
commonLabels: {}
podLabels: {}
priorityClassName: ""
affinity: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
