# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# Only calls the scripts, so that all of it can be run by hand. They need Debian 12, and tests make namespaces,
# which takes a privileged container.
name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        # On two slow cores, one after the other takes more than 90 minutes.
        command: [.ci/run, scripts/test tsan]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - &git
        name: Install git, without which the checkout is no clone
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends ca-certificates git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
      # With it, the scripts fetch GCC 16, CMake 4.4, Go and Java 21.
      - &micromamba
        uses: mamba-org/setup-micromamba@v2
        with: {micromamba-binary-path: /usr/local/bin/micromamba, init-shell: none}
      - &node
        uses: actions/setup-node@v4
        with: {node-version: 26}
      - run: ${{ matrix.command }}

  # The other steps of scripts/release take hours. Run them before you publish these files.
  artefacts:
    if: github.ref_type == 'tag' || github.event_name == 'workflow_dispatch'
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - *git
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade starts from earlier commits
      - *micromamba
      - *node
      - run: scripts/release build package debian11 debian12 debian13 mixed upgrade
      - uses: actions/upload-artifact@v4
        with:
          name: rollcall
          path: build/packages
          if-no-files-found: error
