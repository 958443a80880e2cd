# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The chart without a cluster: what it makes of its values, and that it refuses bad ones."""
import json
import pathlib
import shutil
import subprocess
import tempfile

import yaml  # type: ignore[import]

from box import SOURCE, expect, run
from kube import Object
from members import CHART

COMMITS = {"0.3.0": "5ef8bc01", "0.4.0": "60cb6325"}
# A value, and what the refusal must name.
BAD_VALUES = {"replica=3": "'replica'", "replicas=0": "/replicas", "ipv6=no": "/ipv6",
              "storage.size=1GB": "/storage/size", "image.pullPolicy=never": "/image/pullPolicy",
              "image.repository=rollcall:1": "/image/repository",
              "resources.limits.memory=lots": "/resources/limits/memory",
              "settings.data-dir=/data": "settings.data-dir",
              "settings.bind=:7000": "settings.bind",
              "settings.data_dir=/data": "settings.data_dir",
              "settings.http.cert_file=/cert": "settings.http.cert_file",
              "settings.tag.rack=7": "/settings/tag/rack",
              "spread.nodes=always": "/spread/nodes",
              "fullnameOverride=Shop": "/fullnameOverride",
              "podLabels.app=shop": "podLabels.app",
              "commonLabels.app=shop": "commonLabels.app"}


def released(place: pathlib.Path, version: str = "0.4.0") -> str:
    """Unpacks that release's chart below `place`."""
    archive = place / "released.tar"
    run("git", "-c", f"safe.directory={SOURCE}", "archive", f"--output={archive}",
        f"--prefix=chart-{version}/", f"{COMMITS[version]}:deploy/helm/rollcall", cwd=SOURCE)
    run("tar", "--extract", f"--file={archive}", cwd=place)
    return str(place / f"chart-{version}")


def parent_of(dependency: str, place: pathlib.Path) -> str:
    """Makes a chart below `place` that has nothing but this dependency."""
    parent = pathlib.Path(tempfile.mkdtemp(dir=place))
    (parent / "Chart.yaml").write_text("apiVersion: v2\nname: shop\nversion: 1.0.0\n")
    shutil.copytree(dependency, parent / "charts/rollcall")
    return str(parent)


def selects(selector: dict[str, str], pod: Object) -> bool:
    return bool(selector.items() <= pod["metadata"]["labels"].items())


def render(values: Object, release: str = "shop", chart: str = CHART) -> dict[str, Object]:
    """The objects by KIND/NAME."""
    with tempfile.NamedTemporaryFile("w") as file:
        json.dump(values, file)
        file.flush()
        text = run("helm", "template", release, chart, f"--values={file.name}")
    return {f"{one['kind']}/{one['metadata']['name']}": one for one in yaml.safe_load_all(text)}


def pod_of(values: Object) -> Object:
    pod: Object = render(values)["StatefulSet/shop"]["spec"]["template"]
    return pod


def expect_name(objects: dict[str, Object], name: str) -> None:
    expect(set(objects) == {f"StatefulSet/{name}", f"Service/{name}", f"Service/{name}-api",
                            f"PodDisruptionBudget/{name}"}, f"not {name}: {list(objects)}")
    members = objects[f"StatefulSet/{name}"]["spec"]
    pod = members["template"]["spec"]
    expect(members["selector"] == {"matchLabels": {"app": name}}, "the selector cannot change")
    expect(members["serviceName"] == name and f"--join={name}" in pod["containers"][0]["args"],
           f"the members do not meet at {name}")
    expect(pod["volumes"][0]["secret"]["secretName"] == name, f"the Secret is not {name}")


def check_names(parent: str) -> None:
    expect_name(render({}), "shop")
    expect_name(render({"nameOverride": "leases"}), "shop-leases")
    expect_name(render({"fullnameOverride": "leases"}), "leases")
    expect_name(render({}, "shop", parent), "shop-rollcall")
    expect_name(render({}, "my-rollcall", parent), "my-rollcall")
    expect_name(render({}, "s" * 53, parent), "s" * 43 + "-rollcall")
    expect_name(render({"rollcall": {"fullnameOverride": "shop"}}, "shop", parent), "shop")


def check_selectors(parent: str) -> None:
    for release, name in (("shop", "shop-rollcall"), ("my-rollcall", "my-rollcall")):
        objects = render({}, release, parent)
        own = objects[f"StatefulSet/{name}"]["spec"]["template"]
        foreign = {"metadata": {"labels": {"app": release, "app.kubernetes.io/instance": release}}}
        for selector in (objects[f"Service/{name}"]["spec"]["selector"],
                         objects[f"Service/{name}-api"]["spec"]["selector"],
                         objects[f"PodDisruptionBudget/{name}"]["spec"]["selector"]["matchLabels"]):
            expect(selects(selector, own) and not selects(selector, foreign),
                   f"{selector} does not select exactly the members of {release}")


def check_pod_values() -> None:
    affinity = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [
        {"topologyKey": "rack", "labelSelector": {"matchLabels": {"app": "shop"}}}]}}
    objects = render({"affinity": affinity, "priorityClassName": "high",
                      "commonLabels": {"team": "a", "tier": "1"}, "podLabels": {"tier": "2"}})
    pod = objects["StatefulSet/shop"]["spec"]["template"]
    expect(pod["spec"]["affinity"] == affinity, "affinity is lost")
    expect(pod["spec"]["priorityClassName"] == "high", "priorityClassName is lost")
    expect(selects({"team": "a", "tier": "2"}, pod), "the pod lacks a label")
    expect(all(selects({"team": "a", "tier": "1"}, one) for one in objects.values()),
           "an object lacks a common label")


def check_security_contexts(parent: str) -> None:
    no_user = {"podSecurityContext": dict.fromkeys(["runAsUser", "runAsGroup", "fsGroup"])}
    nested = render({"rollcall": no_user}, "shop", parent)["StatefulSet/shop-rollcall"]
    for pod in (pod_of(no_user), nested["spec"]["template"]):
        found = pod["spec"]["securityContext"]
        expect(set(found) == {"runAsNonRoot", "seccompProfile"}, f"without a user: {found}")
    expect(not pod_of({"podSecurityContext": None})["spec"]["securityContext"],
           "null does not remove podSecurityContext")
    pod = pod_of({"securityContext": {"readOnlyRootFilesystem": False}})
    found = pod["spec"]["containers"][0]["securityContext"]
    expect(found == {"allowPrivilegeEscalation": False, "readOnlyRootFilesystem": False,
                     "capabilities": {"drop": ["ALL"]}}, f"with a writable root: {found}")


def check_settings() -> None:
    settings = {"tag": {"zone": "a", "os.name": "", "gone": None}, "log_level": "debug",
                "http": {"allow_get_mutations": True}, "handler": {"view": ["one", "two"]},
                "events-kept": 1000000, "allow": ["10.0.0.0/8", "fd00::/8"],
                "bind-addr": "[::]:7420"}
    flags = pod_of({"settings": settings})["spec"]["containers"][0]["args"][4:]
    expect(flags == ["--allow=10.0.0.0/8", "--allow=fd00::/8", "--bind-addr=[::]:7420",
                     "--events-kept=1000000", "--handler=view=one", "--handler=view=two",
                     "--http-allow-get-mutations=true", "--log-level=debug", "--tag=os.name=",
                     "--tag=zone=a"], f"the settings became {flags}")


def check() -> None:
    run("helm", "lint", "--strict", CHART)
    run(str(SOURCE / "scripts/manifest"), "--check")
    rendered = run("helm", "template", CHART, "--set=settings.log-levl=null,storage.size=1.5Gi")
    expect("log-levl" not in rendered, "null does not remove a setting")
    expect("storage: 1.5Gi" in rendered, "a size with a fraction is lost")
    with tempfile.TemporaryDirectory() as place:
        parent = parent_of(CHART, pathlib.Path(place))
        check_names(parent)
        check_selectors(parent)
        check_security_contexts(parent)
    check_pod_values()
    check_settings()
    for value, named in BAD_VALUES.items():
        done = subprocess.run(["helm", "template", CHART, f"--set={value}"], check=False,
                              capture_output=True, text=True)
        expect(done.returncode != 0 and named in done.stderr,
               f"{value} is not refused by its name: {done.stderr}")
