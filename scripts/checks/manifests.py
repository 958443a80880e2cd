#!/usr/bin/python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Files for Kubernetes: every field exists and has the right type, and none is missing.

Debian's client for Kubernetes knows them: it is made from the official description. Without names
of files, it checks those in deploy/kubernetes, also that they name this version and that the
manifest is what the Helm chart makes.
"""
import pathlib
import re
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

import kubernetes.client  # type: ignore[import]
import yaml  # type: ignore[import]

import tree

PLACE = tree.ROOT / "deploy/kubernetes"
CHART = tree.ROOT / "deploy/helm/rollcall"
PLAIN: dict[str, tuple[type, ...]] = {"str": (str,), "int": (int,), "bool": (bool,),
                                      "float": (int, float), "object": (object,)}
# Fields that are newer than Debian's client, with their values.
NEWER = {("V1Container", "restartPolicy"): ("Always",),
         ("V1PodDisruptionBudgetSpec", "unhealthyPodEvictionPolicy"):
         ("IfHealthyBudget", "AlwaysAllow"),
         ("V1TopologySpreadConstraint", "nodeTaintsPolicy"): ("Honor", "Ignore")}


def model_of(document: dict[str, Any]) -> Any:
    """The class of apps/v1 StatefulSet is V1StatefulSet."""
    version = str(document.get("apiVersion", "")).rpartition("/")[2]
    name = version.capitalize() + str(document.get("kind", ""))
    return getattr(kubernetes.client, name, None) if version else None


def problems(value: Any, kind: str, path: str) -> Iterator[str]:
    """What is wrong with a value that should be of this kind, as the client's models write it."""
    if several := re.fullmatch(r"list\[(.+)\]", kind):
        if not isinstance(value, list):
            yield f"{path}: found {value!r}; allowed: a list"
            return
        for index, one in enumerate(value):
            yield from problems(one, several[1], f"{path}[{index}]")
    elif named := re.fullmatch(r"dict\(str, (.+)\)", kind):
        if not isinstance(value, dict):
            yield f"{path}: found {value!r}; allowed: names with values"
            return
        for name, one in value.items():
            yield from problems(one, named[1], f"{path}.{name}")
    elif kind in PLAIN:
        if not isinstance(value, PLAIN[kind]) or (kind == "int" and isinstance(value, bool)):
            yield f"{path}: found {value!r}; allowed: {kind}"
    else:
        yield from model_problems(value, getattr(kubernetes.client, kind), path)


def model_problems(value: Any, model: Any, path: str) -> Iterator[str]:
    if not isinstance(value, dict):
        yield f"{path}: found {value!r}; allowed: the fields of {model.__name__}"
        return
    fields = {written: field for field, written in model.attribute_map.items()}
    for name, one in value.items():
        if name in fields:
            yield from problems(one, model.openapi_types[fields[name]], f"{path}.{name}")
        elif allowed := NEWER.get((model.__name__, name)):
            if one not in allowed:
                yield f"{path}.{name}: found {one!r}; allowed: {', '.join(allowed)}"
        else:
            yield f"{path}.{name}: there is no such field; allowed: {', '.join(sorted(fields))}"
    try:
        model(**{fields[name]: one for name, one in value.items() if name in fields})
    except ValueError as error:
        yield f"{path}: {error}"


def check(text: str) -> Iterator[str]:
    for document in yaml.safe_load_all(text):
        model = model_of(document)
        name = document.get("metadata", {}).get("name", "?")
        if model:
            yield from model_problems(document, model, f"{document['kind']} {name}")
        else:
            yield f"{name}: unknown apiVersion or kind"


def other_versions(paths: list[pathlib.Path]) -> Iterator[str]:
    """The places that name another version of rollcall than the sources have."""
    project = (tree.ROOT / "CMakeLists.txt").read_text()
    version = re.findall(r"set\(PROJECT_VERSION (\S+)\)", project)[0]
    for path in paths:
        for found in re.findall(r"(?m)(?:image: rollcall:|^version: )(\S+)", path.read_text()):
            if found != version:
                yield f"{path}: found version {found}; allowed: {version}, as in CMakeLists.txt"


def main(names: list[str]) -> int:
    paths = [pathlib.Path(name) for name in names] or sorted(PLACE.glob("*.yaml"))
    found = [f"{path}: {problem}" for path in paths for problem in check(path.read_text())]
    if not names:
        found += other_versions([*paths, CHART / "Chart.yaml"])
        if subprocess.run([tree.ROOT / "scripts/manifest", "--check"], check=False).returncode:
            found.append(f"{PLACE / 'rollcall.yaml'}: it is not what {CHART} makes")
    return tree.report(found, "mistakes in files for Kubernetes")


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
