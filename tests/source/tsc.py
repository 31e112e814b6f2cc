#!/usr/bin/env python3
"""tests/source/tsc.py -- checks the JSDoc types of JavaScript with TypeScript.

The types of HTTP answers and of messages are generated first, into build/types.
Scripts import them from "#openapi" and "#messages".
"""

# test: ci needs=extras

import json
import re
from pathlib import Path

from common import linters, repo

OPENAPI = "services/extras/web/openapi.yaml"
SCALARS = {"uint": "number", "text": "string", "bytes": "Uint8Array"}


def type_of(kind):
    """Return the type for the fields of a rule of messages.json, or for one."""
    if isinstance(kind, str):
        return SCALARS[kind]
    if isinstance(kind, list):
        return f"{type_of(kind[0])}[]"
    return "{" + "; ".join(f"{name}: {type_of(of)}" for name, of in kind.items()) + "}"


def message_types(root):
    rules = json.loads(repo.read(root, "schemas/messages.json"))["rules"]
    messages = {name: rule["fields"] for name, rule in rules.items()}

    def named(prefix):
        return {
            name.removeprefix(prefix): fields
            for name, fields in messages.items()
            if name.startswith(prefix)
        }

    def merged(prefix):
        return dict(field for each in named(prefix).values() for field in each.items())

    return f"""
/** The fields of each rule. */
export type Messages = {type_of(messages)};
/** The fields of each rule op_NAME, by NAME. */
export type Operations = {type_of(named("op_"))};
/** The fields of an operation whose name is known only at run time. */
export type OperationFields = Partial<{type_of(merged("op_"))}>;
/** The fields of each rule detail_NAME, by NAME. */
export type Details = {type_of(named("detail_"))};
/** The fields of details whose name is known only at run time. */
export type DetailFields = Partial<{type_of(merged("detail_"))}>;
"""


def check(root):
    types = Path(root, "build/types")
    types.mkdir(parents=True, exist_ok=True)
    (types / "messages.d.ts").write_text(message_types(root))
    done = linters.node(
        root,
        "openapi-typescript/bin/cli.js",
        OPENAPI,
        f"--output={types / 'openapi.d.ts'}",
        "--root-types",
        "--root-types-no-schema-prefix",
    )
    if done.returncode:
        yield OPENAPI, 1, f"openapi-typescript failed: {done.stderr}"
        return

    for config in sorted(Path(root, "tests/lint").glob("tsconfig.*.json")):
        done = linters.node(root, "@typescript/native/bin/tsc", "--project", config)
        errors = re.findall(r"^(\S+)\((\d+),\d+\): error (.*(?:\n .*)*)", done.stdout, re.M)
        for path, line, text in errors:
            yield path, int(line), text
        if done.returncode and not errors:
            yield f"tests/lint/{config.name}", 1, done.stdout + done.stderr


if __name__ == "__main__":
    linters.require(linters.has_packages(), "TypeScript")
    repo.main(check, "tsc")
