# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The host names of src/base/samples.hpp, for rollcall and its peers alike."""
import pathlib
import re

HEADER = pathlib.Path(__file__).resolve().parents[2] / "src/base/samples.hpp"
HOST_FORMS: list[str] = re.findall(r'^ +"(.*#.*)",$', HEADER.read_text(), re.MULTILINE)


def host_name(number: int) -> str:
    return HOST_FORMS[number % len(HOST_FORMS)].replace("#", str(number))
