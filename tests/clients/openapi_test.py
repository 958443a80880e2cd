#!/usr/bin/python3
# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""openapi_test.py HOST:PORT 'STATUS METHOD PATH [BODY]'…: holds the bodies, and what an agent
answers to them, against /openapi.json. A field that is not described counts as wrong.
The status 0 stands for any."""
import json
import sys
import urllib.error
import urllib.request

import jsonschema


def fetch(address: str, path: str, method: str = "GET", body: str = "") -> tuple[int, str]:
    request = urllib.request.Request(f"http://{address}{path}", body.encode() or None,
                                     {"Content-Type": "application/json"}, method=method)
    try:
        with urllib.request.urlopen(request, timeout=10) as answer:
            return answer.status, answer.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


def pattern_for(paths: list[str], path: str) -> str:
    """The path of the description that this one is an example of."""
    words = path.partition("?")[0].split("/")

    def fits(pattern: str) -> bool:
        parts = pattern.split("/")
        return len(parts) == len(words) and all(
            part.startswith("{") or part == word for part, word in zip(parts, words))

    return min(filter(fits, paths), key=lambda pattern: pattern.count("{"))


def plain(schema: object) -> object:
    """OpenAPI's "nullable", as JSON Schema says it."""
    if isinstance(schema, list):
        return [plain(one) for one in schema]
    if not isinstance(schema, dict):
        return schema
    changed = {key: plain(value) for key, value in schema.items() if key != "nullable"}
    if schema.get("nullable"):
        changed["type"] = [schema["type"], "null"]
    if schema.get("type") == "object":
        assert "properties" in schema or "additionalProperties" in schema, "a bare object"
        changed.setdefault("additionalProperties", False)
    return changed


def main() -> None:
    address, *wanted = sys.argv[1:]
    document = plain(json.loads(fetch(address, "/openapi.json")[1]))
    assert isinstance(document, dict)
    components = {"components": document["components"]}
    for line in wanted:
        expected, method, path, *rest = line.split(" ", 3)
        operation = document["paths"][pattern_for(list(document["paths"]), path)][method.lower()]
        sent = "".join(rest)
        if sent:
            schema = operation["requestBody"]["content"]["application/json"]["schema"]
            jsonschema.validate(json.loads(sent), schema | components)
        status, body = fetch(address, path, method, sent)
        assert status == int(expected) or expected == "0", f"{line}: {status} {body}"
        answer = operation["responses"]["200" if status == 200 else "default"]
        schema = answer["content"]["application/json"]["schema"]
        jsonschema.validate(json.loads(body), schema | components)
        print(status, method, path)


if __name__ == "__main__":
    main()
