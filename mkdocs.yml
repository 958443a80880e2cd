# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# The manual as a site: scripts/manual builds it, and scripts/manual --serve shows it while you write.
site_name: rollcall
docs_dir: docs
site_dir: build/manual
# Pages can be read from the disk; only the search needs a server.
use_directory_urls: false
hooks: [scripts/manual_hooks.py]
theme:
  name: material
  # Nothing comes from other hosts.
  font: false
  features: [navigation.sections, navigation.top, navigation.indexes]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: indigo
      toggle: {icon: material/weather-night, name: Dark}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: indigo
      toggle: {icon: material/weather-sunny, name: Light}
extra:
  generator: false
extra_css: [style.css]
markdown_extensions:
  - pymdownx.superfences
  - pymdownx.highlight
  - toc: {permalink: true, toc_depth: 3}
nav:
  - Start:
      - index.md
      - Getting started: getting-started.md
      - Installing: packages.md
      - Concepts: concepts.md
      - Guarantees and limits: guarantees.md
      - Coming from another system: coming-from.md
  - Operate:
      - Operations: operations.md
      - Upgrading: upgrading.md
      - Networks: networks.md
      - Many machines over ssh: rollout.md
      - Containers: containers.md
      - Troubleshooting: troubleshooting.md
      - Metrics and alerts: metrics.md
      - Security: SECURITY.md
      - The dashboard: dashboard.md
  - Use:
      - A guide for programmers: guide.md
      - Programs in Python, C++ and C: programs.md
      - Python and C: python.md
      - Clients for Go, TypeScript and Java: clients.md
      - Go: go.md
      - TypeScript and JavaScript: typescript.md
      - Java: java.md
      - Services: services.md
      - Consul's API: consul.md
      - Searching logs: logs.md
      - The command line: cli.md
      - Configuration: configuration.md
      - The HTTP API: http.md
      - Elections, locks and shards over HTTP: holds.md
      - Testing a client of your own: conformance.md
      - Groups in etcd: registry-etcd.md
      - About rollcall: README.md
  - Reference:
      - Commands: reference/commands.md
      - HTTP paths: reference/http.md
      - List of metrics: reference/metrics.md
      - Python: reference/python.md
      - C++: reference/cpp.md
      - C: reference/c.md
  - Measure and predict:
      - Benchmarks: benchmarks.md
      - Planning a cluster: plan.md
      - The simulator: simulator.md
      - Experiments: experiments.md
  - Develop:
      - Changes: CHANGELOG.md
      - Architecture: ARCHITECTURE.md
      - Protocol: PROTOCOL.md
      - Contributing: CONTRIBUTING.md
