# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The chart by itself: the manifest is made from it, and bad values are refused by name."""
import subprocess

from box import SOURCE, expect, run
from members import CHART

# A value, and what the refusal must name.
BAD_VALUES = {"replica=3": "'replica'", "replicas=0": "/replicas", "ipv6=no": "/ipv6",
              "storage.size=1GB": "/storage/size", "image.pullPolicy=never": "/image/pullPolicy",
              "image.repository=rollcall:1": "/image/repository",
              "resources.limits.memory=lots": "/resources/limits/memory",
              "settings.data-dir=/data": "settings.data-dir",
              "settings.bind=:7000": "settings.bind"}


def check() -> None:
    run("helm", "lint", "--strict", CHART)
    run(str(SOURCE / "scripts/manifest"), "--check")
    rendered = run("helm", "template", CHART, "--set=settings.log-levl=null,storage.size=1.5Gi")
    expect("log-levl" not in rendered, "null does not remove a setting")
    expect("storage: 1.5Gi" in rendered, "a size with a fraction is lost")
    for value, named in BAD_VALUES.items():
        done = subprocess.run(["helm", "template", CHART, f"--set={value}"], check=False,
                              capture_output=True, text=True)
        expect(done.returncode != 0 and named in done.stderr,
               f"{value} is not refused by its name: {done.stderr}")
