# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: rollcall
description: Cluster membership, failure detection, service discovery and leader election
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.27.0-0"
