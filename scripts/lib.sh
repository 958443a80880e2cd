# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# What the scripts share. Source it: . "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck shell=bash
set -euo pipefail

rollcall_root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
rollcall_jobs=${ROLLCALL_JOBS:-$(nproc)}
# What scripts/toolchain has fetched.
[[ :$PATH: == *":$rollcall_root/build/toolchain/bin:"* ]] || PATH=$rollcall_root/build/toolchain/bin:$PATH

say() { printf '== %s\n' "$*"; }

die() {
  printf '%s: %s\n' "$(basename "$0")" "$*" >&2
  exit 1
}

# is_at_least MINIMUM VERSION
is_at_least() { printf '%s\n' "$1" "$2" | sort --version-sort --check=quiet; }

# packages_in SECTION…: the names listed under these headings of packages.txt. Of "A | B", it is A
# unless this system's apt has no such package.
packages_in() {
  local section first other
  for section in "$@"; do
    awk -v wanted="[$section]" \
      '/^\[/ { inside = ($1 == wanted); next } inside && NF && !/^#/ { print $1, $3 }' \
      "$rollcall_root/scripts/packages.txt"
  done | while read -r first other; do
    if [ -z "$other" ] || apt-cache show "$first" 2>/dev/null | grep '^Version:' >/dev/null; then
      echo "$first"
    elif [ "$other" != none ]; then
      echo "$other"
    fi
  done
}

# missing_in SECTION…: the packages that are not installed. One question to dpkg, so it is quick.
missing_in() {
  local wanted installed
  mapfile -t wanted < <(packages_in "$@")
  # dpkg-query fails when a name is unknown to it; that name is then simply missing.
  installed=$(dpkg-query --show --showformat='${db:Status-Status} ${Package}\n' "${wanted[@]}" 2>/dev/null |
    sed -n 's/^installed //p') || true
  comm -23 <(printf '%s\n' "${wanted[@]}" | sort -u) <(printf '%s\n' "$installed" | sort -u)
}

# as_root COMMAND…: directly when we are root, else through sudo.
as_root() {
  if [ "$(id -u)" = 0 ]; then
    "$@"
  elif command -v sudo >/dev/null; then
    sudo "$@"
  else
    die "this needs root, and there is no sudo: $*"
  fi
}

# Whether packages can be installed: with apt, and as root or by sudo, which may ask for a password.
can_install() {
  command -v apt-get >/dev/null || return 1
  [ "$(id -u)" = 0 ] || { command -v sudo >/dev/null && sudo true; }
}

# install_packages SECTION…: installs what is missing; does nothing, offline too, when all is there.
# Where it cannot install, it names the packages and goes on, because they may be there by other means.
install_packages() {
  local missing apt=(env DEBIAN_FRONTEND=noninteractive apt-get -qq -o Dpkg::Use-Pty=0)
  mapfile -t missing < <(missing_in "$@")
  [ "${#missing[@]}" -gt 0 ] || return 0
  if ! can_install; then
    say "without apt and root, nothing is installed; the Debian names of what is used: ${missing[*]}"
    return 0
  fi
  as_root "${apt[@]}" update </dev/null ||
    die "cannot reach the package server; install by hand: ${missing[*]}"
  # Only now does apt know which alternatives it has.
  mapfile -t missing < <(missing_in "$@")
  say "installing ${missing[*]}"
  # --no-remove: another Boost on this machine is its owner's to give up, not ours to take.
  without_services as_root "${apt[@]}" install -y --no-install-recommends --no-remove \
    "${missing[@]}" </dev/null ||
    die "apt cannot install these packages without removing others, or for the reason above: ${missing[*]}"
}

# install_tools SECTION…: install_packages and scripts/toolchain, side by side.
install_tools() {
  local fetcher
  # Without micromamba it can only refuse, and nothing should be installed before that.
  command -v micromamba >/dev/null || "$rollcall_root/scripts/toolchain" || exit
  "$rollcall_root/scripts/toolchain" &
  fetcher=$!
  install_packages "$@"
  wait "$fetcher" || exit
}

# without_services COMMAND…: packages that it installs start nothing. Tests start the servers that they
# need themselves, and this machine's owner did not ask for any.
without_services() {
  local policy=/usr/sbin/policy-rc.d
  [ -e "$policy" ] && { "$@"; return; }
  (
    trap 'as_root rm -f "$policy"' EXIT
    printf '#!/bin/sh\nexit 101\n' | as_root install -m 755 /dev/stdin "$policy"
    "$@"
  )
}

# build_jobs: a compiler for each core, as far as the memory goes; one takes up to 3 GB.
build_jobs() {
  local fitting
  fitting=$(awk '/^MemTotal:/ { print int($2 / 3000000) }' /proc/meminfo)
  [ -z "${ROLLCALL_JOBS:-}" ] || fitting=$ROLLCALL_JOBS
  printf '%d\n' $((fitting < 1 ? 1 : fitting < rollcall_jobs ? fitting : rollcall_jobs))
}

# try_configure PRESET: prints what the build lacks, and fails, if CMake cannot configure it.
try_configure() {
  local log=$rollcall_root/build/$1.configure.log
  if ! command -v ninja >/dev/null; then
    echo "  missing: ninja (Debian: ninja-build)"
    echo "With it, CMake can tell which libraries are missing; scripts/packages.txt lists them all."
    return 1
  fi
  mkdir -p "$rollcall_root/build"
  (cd "$rollcall_root" && cmake --preset "$1") >"$log" 2>&1 && return
  grep '^ *missing: ' "$log" || cat "$log"
  # Otherwise CMake would remember what it did not find.
  rm -f "$rollcall_root/build/$1/CMakeCache.txt"
  return 1
}

# configure_preset PRESET: CMake decides whether anything is missing, and only then is apt asked.
configure_preset() {
  local problem
  if ! command -v ninja >/dev/null && can_install; then install_tools build; fi
  "$rollcall_root/scripts/toolchain" || exit
  problem=$(try_configure "$1") && return
  if [ -n "$(missing_in build)" ] && can_install; then
    install_packages build
    problem=$(try_configure "$1") && return
  fi
  die "cannot build on this system yet:"$'\n'"$problem"
}

# compile PRESET ARGUMENT…: cmake --build. With huge pages for its heap, a compiler is a tenth quicker.
compile() {
  (cd "$rollcall_root" && GLIBC_TUNABLES=${GLIBC_TUNABLES:-glibc.malloc.hugetlb=1} \
    cmake --build --preset "$1" -j "$(build_jobs)" "${@:2}")
}

# build_preset PRESET [TARGET…]: configures and builds one preset of CMakePresets.json.
build_preset() {
  local preset=$1 targets=()
  shift
  [ $# -eq 0 ] || targets=(--target "$@")
  (
    configure_preset "$preset"
    # Quiet while all is well: the lines that count are the compiler's.
    compile "$preset" "${targets[@]}" -- --quiet
  )
}
