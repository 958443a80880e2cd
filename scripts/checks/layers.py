#!/usr/bin/env python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The dependency rule of ARCHITECTURE.md, on every #include of the tree.

The pure rooms see neither the operating system nor a third party, except that seal has libsodium
and base Boost's decoder of UTF-8.
A room's code is in the room's namespace.
"""
import pathlib
import re
import sys

import tree

# The folder in src/ of each room. A room with the name of one of the eight lies directly in it.
FOLDERS = {
    "base": "base", "schema": "base/schema", "documents": "base/documents", "charts": "base/charts",
    "gossip": "protocol/gossip", "wire": "protocol/wire", "seal": "protocol/seal",
    "registry": "protocol/registry", "consensus": "protocol/consensus", "member": "protocol/member",
    "os": "system/os", "io": "system/io", "http": "system/http", "terminal": "system/terminal",
    "client": "client", "api": "client/api", "election": "client/election", "lease": "client/lease",
    "lease_server": "embedded/lease_server", "runtime": "embedded/runtime", "capi": "embedded/capi",
    "agent": "daemon/agent", "discovery": "daemon/discovery",
    "cli": "cli", "launcher": "cli/launcher",
    "lab": "lab", "sim": "lab/sim", "lab_cli": "lab/cli",
}
ROOM_IN = {folder: room for room, folder in FOLDERS.items()}
# room: the rooms (and the public headers, "rollcall") that its files may include.
ROOMS = {
    "base": {"base"},
    "schema": {"base", "schema", "rollcall"},
    "wire": {"base", "wire"},
    "seal": {"base", "seal"},
    "os": {"base", "os"},
    "io": {"base", "schema", "os", "io", "rollcall"},
    "gossip": {"base", "schema", "wire", "gossip", "rollcall"},
    "registry": {"base", "registry"},
    "election": {"base", "registry", "election", "rollcall"},
    "lease": {"base", "schema", "os", "io", "registry", "election", "lease", "rollcall"},
    "consensus": {"base", "registry", "consensus"},
    "member": {
        "base", "schema", "wire", "gossip", "registry", "consensus", "seal", "member", "rollcall"},
    "lease_server": {
        "base", "schema", "registry", "consensus", "member", "election", "lease_server",
        "rollcall"},
    "sim": {
        "base", "schema", "wire", "gossip", "registry", "consensus", "seal", "member", "sim",
        "rollcall"},
    "documents": {"base", "documents"},
    "charts": {"base", "charts"},
    "lab": {"base", "schema", "wire", "gossip", "documents", "charts", "sim", "lab"},
    "runtime": {
        "base", "schema", "wire", "gossip", "registry", "consensus", "runtime", "rollcall",
        "seal", "os", "io", "election", "lease", "lease_server", "member"},
    "launcher": {"base", "launcher", "os"},
    "http": {"base", "http", "io", "rollcall"},
    "discovery": {"base", "discovery", "io", "runtime", "rollcall"},
    "api": {"base", "api", "schema", "election", "rollcall"},
    "client": {
        "base", "schema", "api", "client", "http", "os", "io", "election", "lease", "rollcall"},
    "capi": {"base", "schema", "api", "capi", "io", "lease", "runtime", "rollcall"},
    "agent": {
        "base", "schema", "agent", "api", "discovery", "documents", "http", "runtime", "rollcall",
        "io", "election", "lease", "lease_server", "seal", "member"},
    "terminal": {"base", "documents", "terminal"},
    "cli": {
        "base", "schema", "agent", "charts", "cli", "documents", "http", "launcher", "rollcall",
        "os", "seal", "terminal", "api", "client", "lease"},
    "lab_cli": {"base", "lab", "lab_cli", "terminal"},
    "rollcall": {"rollcall"},
}
# The rooms inside a room: which others of it each may include. Tests may include all.
INNER_ROOMS = {
    "io/process": {"process"},
    "io/tls": {"tls"},
    "io/http": {"http", "process", "tls"},
    "runtime/storage": {"storage"},
    "runtime/network": {"network"},
    "runtime/agreement": {"agreement", "network", "storage"},
    "runtime/quic": {"quic", "network"},
    "runtime/etcd": {"etcd", "agreement"},
    "runtime/node": {"quic", "node", "agreement", "network", "storage"},
    "runtime/embedding": {
        "embedding", "quic", "node", "etcd", "agreement", "network", "storage"},
}
PURE = {
    "election", "lease_server", "base", "schema", "sim", "rollcall",
    *(room for room, folder in FOLDERS.items() if folder.startswith("protocol/"))}
# Threads share an Identity, so it locks the set of certificates that it has verified.
MUTEX_OF_IDENTITY = ("src/protocol/seal/identity.hpp", "mutex")

# third party: the rooms that may see it, or the folder of a room.
PARTIES = {
    "boost": {
        "runtime/agreement", "runtime/embedding", "runtime/etcd", "runtime/network",
        "runtime/quic",
        "runtime/node", "io/process", "io/tls", "http", "discovery", "agent", "cli",
        "api", "io/http"},
    "sodium.h": {"seal"},
    "sqlite3.h": {"runtime/storage"},
    "nghttp2/nghttp2.h": {"runtime/network"},
    "re2/re2.h": {"agent/consul", "agent/logs"},
    "zlib.h": {"agent/logs"},
    "yaml-cpp": {"agent", "cli", "documents", "lab"},
    "nlohmann": {
        "api", "http", "agent", "cli", "lab", "lab_cli", "launcher", "runtime/etcd", "terminal",
        "capi"},
    "gnutls": {"runtime/quic"},
    "ngtcp2": {"runtime/quic"},
    "openssl": {"io/tls"},
    "CLI": {"agent", "cli", "lab_cli", "terminal"},
}
# Parts of a third party that other rooms may see than the rest of it.
PARTS = {
    "boost/locale/utf.hpp": {"base"},
    "boost/asio/ssl": {"io/tls"},
    "boost/beast/ssl": {"io/tls"},
}
TEST_PARTIES = {"gtest", "gmock", "rapidcheck.h", "rapidcheck", "benchmark"}

# Headers of the system that only compute.
COMPUTING = {"arpa/inet.h", "netinet/in.h"}
# Standard headers that would let the world into a pure room.
WORLDLY = {
    "atomic", "condition_variable", "coroutine", "csignal", "ctime", "filesystem",
    "fstream", "future", "iostream", "latch", "mutex", "random", "semaphore", "shared_mutex",
    "stop_token", "thread",
}

NAMESPACE = re.compile(r"^namespace rollcall::([\w:]+) \{\n(.*?)^\}  // namespace rollcall",
                       re.MULTILINE | re.DOTALL)
DECLARATIONS = re.compile(r"(?:(?:class|struct|enum class) [\w :]+;\n)+")
CLASS = re.compile(r"^class (\w+)(?: final)?(?: :[^{;]*)? \{", re.MULTILINE)
INCLUDE = re.compile(r'^\s*#\s*include\s*([<"])([^>"]+)[>"]')


def place_of(header: str) -> tuple[str, ...]:
    """The room of a path below src/ or include/, and the folders in that room; () if none has it.

    For "embedded/runtime/etcd/api.hpp", it is ("runtime", "etcd").
    """
    folders = header.split("/")[:-1]
    if folders[:1] == ["rollcall"]:
        return tuple(folders)
    for depth in (2, 1):
        if room := ROOM_IN.get("/".join(folders[:depth])):
            return (room, *folders[depth:])
    return ()


def place_of_file(path: pathlib.PurePath) -> tuple[str, ...]:
    """The same, for a path from the project's root."""
    return place_of("/".join(path.parts[1:])) if path.parts[0] in ("src", "include") else ()


def room_of(path: pathlib.PurePath) -> str | None:
    """The room a file belongs to; None for tests, benches and examples, which may see all."""
    return next(iter(place_of_file(path)), None)


def keepers_of(header: str) -> set[str] | None:
    """The rooms and folders that may see this part of a third party; None if it is none."""
    for part, keepers in PARTS.items():
        if header.startswith(part):
            return keepers
    return PARTIES.get(header.split("/")[0])


def inner_problem_with(folder: str, inner: str) -> str | None:
    """Why a file of this inner room must not include one of that inner room; None if it may."""
    allowed = INNER_ROOMS.get(folder)
    if allowed is None:
        return f"'{folder}' is no inner room of scripts/checks/layers.py"
    return None if inner in allowed else f"{folder} must not include {inner}"


def problem_with(room: str, folder: str, is_test: bool, bracket: str, header: str) -> str | None:
    """Why this file must not include this header; None if it may."""
    first = header.split("/")[0]
    if place := place_of(header):
        if place[0] not in ROOMS[room]:
            return f"{room} must not include {place[0]}"
        has_inner_rooms = place[0] == room and any(of.startswith(f"{room}/") for of in INNER_ROOMS)
        return inner_problem_with(folder, place[-1]) if has_inner_rooms and not is_test else None
    if bracket == '"':
        if is_test and first == "tests":
            return None
        return f"no room has '{header}'; include from src/, as \"protocol/gossip/node.hpp\""
    if first in TEST_PARTIES:
        return None if is_test else f"{first} belongs in tests"
    keepers = keepers_of(header)
    if keepers is not None:
        allowed = room in keepers or folder in keepers or (
            is_test and any(keeper.startswith(f"{room}/") for keeper in keepers))
        return None if allowed else f"{folder} must not include the third party {first}"
    if room in PURE and not is_test:
        # Public calls take a std::stop_token, which starts and waits for nothing.
        if header in WORLDLY and (room, header) != ("rollcall", "stop_token"):
            return f"{room} is pure: no <{header}>"
        if header in COMPUTING:
            return None
        if "/" in header or header.endswith(".h"):
            return f"{room} is pure: no header of the operating system"
    return None


def namespace_problems(path: pathlib.PurePath, room: str, text: str) -> list[str]:
    """The namespace rollcall is open to all rooms, because the public types are in it."""
    own = "lab::cli" if room == "lab_cli" else room
    problems = []
    for match in NAMESPACE.finditer(text):
        is_own = room == "base" or f"{match[1]}::".startswith(f"{own}::")
        # Boost.Describe finds a description only in the namespace of its type.
        if not (is_own or DECLARATIONS.fullmatch(match[2]) or "BOOST_DESCRIBE" in match[2]):
            number = text.count("\n", 0, match.start()) + 1
            problems.append(f"{path}:{number}: {room} must not use the namespace {match[1]}")
    return problems


def check(path: pathlib.PurePath, text: str) -> list[str]:
    room = room_of(path)
    if room is None:
        is_stray = path.parts[0] == "src"
        return [f"{path}:1: its room is not in scripts/checks/layers.py"] if is_stray else []
    folder = "/".join(place_of_file(path))
    is_test = is_test_file(path)
    problems = []
    for number, line in enumerate(text.splitlines(), 1):
        match = INCLUDE.match(line)
        if match:
            problem = problem_with(room, folder, is_test, match.group(1), match.group(2))
            if problem and (path.as_posix(), match.group(2)) != MUTEX_OF_IDENTITY:
                problems.append(f"{path}:{number}: {problem}")
    return problems + namespace_problems(path, room, text)


def shared_class_names(headers: dict[pathlib.PurePath, str]) -> list[str]:
    """A class may not have the name of one in another header. Structs are plain data, and may."""
    first: dict[str, pathlib.PurePath] = {}
    problems = []
    for path, text in headers.items():
        for match in CLASS.finditer(text):
            name, line = match[1], text.count("\n", 0, match.start()) + 1
            if first.setdefault(name, path) != path:
                problems.append(f"{path}:{line}: {first[name]} has a class {name} already")
    return problems


def is_test_file(path: pathlib.PurePath) -> bool:
    return "_test." in path.name or "_test_" in path.name or path.name.startswith("test_")


def main() -> int:
    problems = shared_class_names({
        path: (tree.ROOT / path).read_text() for path in tree.files(".hpp")
        if room_of(path) and not is_test_file(path)})
    for path in tree.files(".cpp", ".hpp"):
        problems += check(path, (tree.ROOT / path).read_text())
    return tree.report(problems, "includes, namespaces or names against the rules")


if __name__ == "__main__":
    sys.exit(main())
