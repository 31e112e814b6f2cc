#!/usr/bin/env python3
"""tests/source/planted.py -- tests the other checks: each rule must find a
planted error.

The errors are planted one at a time, in a copy of the repository.
"""

# test: all needs=extras busy seconds=70 guards=tests/source,tests/lint
# test: guards=.clang-format,.clang-tidy,.prettierrc.json,.prettierignore,.ruff.toml

import functools
import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from shlex import split

import calls
import documents
import eslint
import forbidden_calls
import format as layout
import guest
import layers
import operations
import prettier
import purity
import ruff
import safety_page
import sizes
import struct_tags
import texts
import tidy
import translated_pages
import translations
import tsc
from common import linters, repo

TOP = "/* base/planted.%s -- planted. */\n"
C = "shared/base/planted.c"
H = "shared/base/planted.h"
PAGE = "run/conf/README.md"
DIVE = ";@ op 99\n;@ by operator\n;@ devices manage\nop_dive = [\n  depth: uint .le 9,\n]\n"
LONG = "int planted(int x)\n{\n" + "\tx++;\n" * 69 + "}\n"


def c(text):
    return TOP % "c" + text


# Errors to plant: (check, file, its whole text, a part of the expected
# finding).
PLANTED = [
    (safety_page, "tests/sim/apron/limits.def", 'LIMIT(STOP, 9000, "Rule 3")\n', "| 9 s |"),
    (safety_page, "tests/sim/apron/excuses.def", 'EXCUSE(LUCK, "3", "Bad luck.")\n', "`LUCK`"),
    (layers, C, c('#include "wire/wire.h"\n'), "base may not use wire"),
    (layers, C, c('#include "gen/table.h"\n'), "base may not use wire"),
    (layers, C, c('#include "../wire/wire.h"\n'), "no ../"),
    (layers, "services/node/planted.c", c('#include "nowhere/x.h"\n'), "neither in this folder"),
    (layers, "services/wallet/planted.c", c('#include "fly/fly.h"\n'), "belongs to the extras"),
    (layers, "shared/plan/planted.c", c('#include "mavlink/udp.h"\n'), "belongs to the extras"),
    (layers, "tests/unit/base/planted.c", c('#include "lab/lab.h"\n'), "belongs to the extras"),
    (
        layers,
        "schemas/planted.mjs",
        'import "../services/extras/x.js";\n',
        "may not use the extras",
    ),
    (layers, C, c("#include <unistd.h>\n"), "opens the door"),
    (layers, C, c("#include <sodium.h>\n"), "for shared/crypto"),
    (layers, C, c("#include <zmq.h>\n"), "for shared/bus"),
    (layers, "shared/bus/planted.c", c("#include <time.h>\n"), "<time.h> is for"),
    (
        layers,
        "shared/consensus/planted.c",
        c('#include "store/index.h"\n'),
        "consensus may not use store",
    ),
    (
        layers,
        "shared/ledger/planted.c",
        c('#include "replica/replica_state.h"\n'),
        "may not use replica",
    ),
    (
        layers,
        "services/planted/main.c",
        c('#include "replica/replica_state.h"\n'),
        "is the inside of",
    ),
    (layers, "services/planted/main.c", c('#include "node/node.h"\n'), "neither in this folder"),
    (
        layers,
        "services/extras/lab/planted.c",
        c('#include "sim/run.h"\n'),
        "neither in this folder",
    ),
    (
        layers,
        "services/extras/lab/world/planted.c",
        c('#include "clock/clock.h"\n'),
        "pure layers only",
    ),
    (layers, "tests/sim/planted.c", c('#include "clock/clock.h"\n'), "pure layers only"),
    (
        operations,
        "shared/contract/planted.c",
        c("\tif (x && !rule_active(state, RULE_X))\n\t\treturn;\n"),
        "write `if",
    ),
    (operations, "schemas/policy.cddl", DIVE, "dive is not documented"),
    (operations, "run/site/operations/withdraw.txt", "", "refused with `no_proposal`"),
    (operations, operations.DIAGRAM, "", "add the arrow held -> confirmed"),
    (
        operations,
        "run/site/operations/withdraw.txt",
        "## Refusals\nquota: Bad luck.\n",
        "withdraw has no refusal `quota`",
    ),
    (operations, "schemas/policy.cddl", DIVE, "nobody can send dive"),
    (layers, "shared/base/table.c", c('#include "base/view.h"\n'), "own header comes first"),
    (sizes, C, c("int x;\n" * 1500), "1501 lines, 1500 at most"),
    (sizes, H, c("int x;\n" * 250), "251 lines, 250 at most"),
    (sizes, C, c(LONG), "planted is 71 lines"),
    (forbidden_calls, C, c("double x = strtod(y, 0);\n"), "text/number.h"),
    (forbidden_calls, C, c("int x = strcpy(a, b);\n"), "strcpy(): no bound"),
    (forbidden_calls, C, c("\tsprintf(a, b);\n"), "sprintf()"),
    (forbidden_calls, C, c("\tgets(a);\n"), "gets()"),
    (forbidden_calls, C, c("\tif (!system (a))\n"), "system()"),
    (forbidden_calls, C, c("\tusleep(1);\n"), "wait for the condition"),
    (forbidden_calls, C, c("\tx = atoi(a);\n"), "atoi()"),
    (forbidden_calls, C, c("\tx = time(NULL);\n"), "only caller of the clock"),
    (forbidden_calls, C, c("\tx = rand();\n"), "rand()"),
    (forbidden_calls, C, c("\tzmsg_decode(x);\n"), "zmsg_decode()"),
    (forbidden_calls, C, c("\tassert(x);\n"), "never compiled out"),
    (
        forbidden_calls,
        "services/planted/main.c",
        c("\tdriver->clear_arrival(device, pad, &movement);\n"),
        "asks the interlock",
    ),
    (struct_tags, C, c("struct wire_reader {\n"), "also defined in"),
    (struct_tags, C, c("struct receipt {\n"), "also defined in"),
    (texts, C, "int x;\n", "what this file is for"),
    (texts, C, "/* base/other.c -- planted. */\n", "its own path"),
    (texts, C, "/* base/planted.c: planted. */\n", "its own path"),
    (texts, "run/planted.sh", "#!/bin/sh\necho\n", "what this file is for"),
    (texts, "run/planted.sh", "#!/bin/sh\n# x\nif\n", "planted.sh: 4"),
    (texts, "planted/README.md", "x\n", "stand at the top"),
    (texts, "run/CHANGELOG.md", "# Changes\n\n## 0.0.1\n", "what changed in"),
    (texts, "schemas/python/setup.cfg", "# x\nversion = 0.0.1\n", "the release's version"),
    (texts, "schemas/javascript/package.json", '{"version": "0.0.1"}\n', "the release's version"),
    (documents, PAGE, "[x](nowhere.md)\n", "nowhere.md is not there"),
    (documents, PAGE, "[x\ny](../docs/tutorials/start.md#none)\n", "has no heading #none"),
    (documents, PAGE, "```\n# Code\n```\n[x](#code)\n", "has no heading"),
    (documents, PAGE, "`run/nowhere.sh --help`\n", "no file run/nowhere.sh"),
    (documents, PAGE, "`nowhere.c`\n", "no file nowhere.c"),
    (documents, PAGE, "`shared/NAME/nowhere`\n", "no file shared/NAME"),
    (documents, C, c('"see run/docs/tutorials/start.md#none";\n'), "#none is not there"),
    (documents, "run/docs/planted.md", "x\n", "no link leads here"),
    (documents, "tests/planted.md", "x\n", "prose belongs in run/docs"),
    (documents, "shared/planted/x.c", "x\n", "does not name its folder"),
    (layout, C, c("int  x ;\n"), "not as .clang-format"),
]
QUIET = [  # correct files, which must have no finding
    (forbidden_calls, C, c('/* strcpy(a) */ "gets(a)" "time(x)";\n')),
    (forbidden_calls, C, c("\tbase->time(x); runtime(x); run_time(x);\n")),
    (sizes, C, c(LONG.replace("\tx++;\n", "\n", 1))),
    (sizes, C, "\n" * 1500),
    (layers, "tests/unit/planted.c", c('#include "replica/replica_state.h"\n')),
    (struct_tags, "tests/unit/planted.c", c("struct wire_reader {\n")),
    (texts, "landing.clearance", "a file that git ignores"),
    (
        documents,
        PAGE,
        "# A `b`, c\n# A b c\n[x](#a-b-c) [y](#a-b-c-1)\n"
        "`*.sh` `shared/NAME/engine.h` `[x](y)` `DIR/logs`\n",
    ),
]
# C code that is not pure, and a part of the expected finding.
IMPURE = [
    ("void *malloc(unsigned long); void *f(void) { return malloc(9); }", "asks for malloc"),
    ("long time(long *); long f(void) { return time(0); }", "asks for time"),
    ("int zmq_send(void); int f(void) { return zmq_send(); }", "asks for zmq_send"),
    ("int pthread_self(void); int f(void) { return pthread_self(); }", "asks for pthread_self"),
    ("int getpid(void); int f(void) { return getpid(); }", "asks for getpid"),
    ("int g; int f(void) { return g++; }", "g can be written to"),
    ("static int g = 3; int f(void) { return g++; }", "g can be written to"),
    ("int f(void) { static int g; return g++; }", "can be written to"),
    ("_Thread_local int g; int f(void) { return g++; }", "g can be written to"),
]
# C code for clang-tidy, and a part of the expected finding, if any.
UNTIDY = (
    [
        ("int f(int *p) { return p == 0 ? *p : 0; }", "core.NullDereference"),
        ("void f(int x) { while (x > 0) {} }", "bugprone-infinite-loop"),
        ("void f(void) { int x; }", "clang-diagnostic-unused-variable"),
        ("int f(int *p) { return p != 0 ? *p : 0; }", None),
    ]
    if shutil.which(tidy.PROGRAM)
    else []
)
CLEAN = (
    'extern const char *const g[]; const char *const g[] = {"a"};'
    "const char *f(int i) { return g[i]; }"
)
PO = repo.read(repo.ROOT, translations.PO)
# The copy lacks most C files, but it has the source of this text.
GRANTED = 'msgid "granted"\n'
NAMES = 'msgstr "。近い名前: %s"'
ENTRY = '\nmsgid "%s"\nmsgstr "%s"\n'
SCRIPT = "services/extras/web/page/monitor/planted.js"
if translations.IS_INSTALLED:
    PLANTED += [
        (translations, *row)
        for row in (
            (C, c('char *x = "予約";\n'), "Japanese in code"),
            (SCRIPT, '// x\nconst x = "予約";\n', "Japanese in code"),
            (SCRIPT, '// x\n`${say("a " + "b")}`;\n', 'missing: "a b"'),
            (SCRIPT, '// x\nsay("Stories");\n', "#: lines are out of date"),
            (SCRIPT[:-2] + "html", '<p data-say="planted">\n', 'missing: "planted"'),
            (translations.PO, PO.replace("{0} がリーダー", "{1} がリーダー"), "other placeh"),
            (C, c('char *x = N_("planted");\n'), 'missing: "planted"'),
            (translations.PO, PO + '\nmsgid "x"\nmsgstr "y"\n', "obsolete"),
            (translations.PO, PO.replace(GRANTED, "#, fuzzy\n" + GRANTED), "fuzzy"),
            (translations.PO, PO.replace('"承認されました"', '""'), "not translated"),
            (translations.PO, PO.replace('"地上で待機"', '"離陸許可待ち"'), "begins like"),
            (translations.PO, PO.replace(NAMES, 'msgstr "%d"'), "other % dir"),
            (translations.PO, PO.replace('"承認されました"', '"%s"'), "other % dir"),
            (translations.PO, PO + ENTRY % ("%.9s", "%s"), "other % dir"),
            (translations.PO, PO + ENTRY % ("%.*s", "%*s"), "other % dir"),
            (translations.PO, PO + ENTRY % ("%.*s", "%1$.*s"), "other % dir"),
            (translations.PO, PO + ENTRY % ("granted", "y"), "there twice"),
            (translations.PO, PO.replace('msgstr "承認されました"', ""), "no msgstr"),
            (translations.PO, PO + '\nmsgid "x"\nmsgid_plural "y"\n', "plurals"),
        )
    ]
TUTORIAL = "run/docs/tutorials/dispatcher.md"
STEPS = repo.read(repo.ROOT, TUTORIAL)
PLANTED += [
    (translated_pages, TUTORIAL, STEPS + "- A new step.\n", "other paragraphs"),
    (translated_pages, TUTORIAL, STEPS.replace("JPY", "999 JPY"), "has 999 here"),
    (translated_pages, translations.PO, PO.replace('"署名して予約"', '"予約"'), "no label"),
]
BOOK = "services/extras/web/page/desk/book.js"
SCRIPT = "services/extras/web/page/desk/planted.js"
if linters.has_packages():
    PLANTED += [
        (prettier, SCRIPT, "export const x  = 1;\n", "not as Prettier"),
        (prettier, BOOK, repo.read(repo.ROOT, BOOK) + "}\n", "SyntaxError"),
        (eslint, BOOK, repo.read(repo.ROOT, BOOK) + "}\n", "Parsing error"),
        (eslint, SCRIPT, "process.exit();\n", "no-undef"),
        (tsc, BOOK, repo.read(repo.ROOT, BOOK) + "}\n", "statement expected"),
        (
            tsc,
            SCRIPT,
            'import {get} from "../common/api.js";\n'
            'export const x = (await get("status")).heigth;\n',
            "'heigth' does not",
        ),
        (
            tsc,
            "schemas/javascript/planted.mjs",
            'import {Pruned} from "./errors.mjs";\nPruned.prototype.heigth;\n',
            "'heigth' does not",
        ),
    ]
if linters.has_ruff():
    PLANTED += [
        (ruff, "run/planted.py", "x  = 1\n", "ruff format"),
        (ruff, "run/planted.py", "print(nothing)\n", "F821"),
        (ruff, "run/planted.py", "def f():\n" + "    print()\n" * 51, "PLR0915"),
    ]


def findings(check, root, path=None):
    if check in (layout, forbidden_calls, ruff, prettier, eslint):
        return list(check.check(root, [path])) if path else []
    return list(check.check(root))


@functools.lru_cache(None)
def findings_before(root, check):
    """Return the findings of the copy without a planted error."""
    return {str(f) for f in findings(check, root)}


def plant(root, check, path, text):
    """Write a text to path. Return the findings that the copy has only then,
    and restore it."""
    whole = Path(root, path)
    before = findings_before(root, check)
    old = None
    if whole.exists():
        old = whole.read_text(encoding="utf-8")
    made = not Path(os.path.dirname(whole)).exists()
    Path(os.path.dirname(whole)).mkdir(parents=True, exist_ok=True)
    whole.write_text(text, encoding="utf-8")
    found = [f for f in findings(check, root, path) if str(f) not in before]
    if made:
        shutil.rmtree(os.path.dirname(whole))
    elif old is None:
        whole.unlink()
    else:
        whole.write_text(old, encoding="utf-8")
    return found


def archives(folder, source):
    """Build a library for each pure layer. Only that of the
    ledger contains `source`."""
    for layer in purity.LIBRARIES:
        text = source if layer == "ledger" else "extern int nothing;"
        name = Path(folder, f"libperch_{layer}.a")
        if name.exists():
            name.unlink()
        subprocess.run(
            [*split("cc -x c -w -fPIC -fcf-protection -fno-builtin -c"), "-o", folder / "x.o", "-"],
            input=text,
            text=True,
            check=True,
        )
        subprocess.run(["ar", "rc", name, folder / "x.o"], check=True)


def test_purity(folder):
    for source, expected in IMPURE:
        archives(folder, source)
        messages = [f[2] for f in purity.check(folder)]
        if not any(expected in m for m in messages):
            yield f"purity: {expected!r} not said of {source!r}, but {messages}"
    archives(folder, CLEAN)
    for found in purity.check(folder):
        yield f"purity: said of nothing impure: {found}"
    Path(folder, "libperch_wire.a").unlink()
    if not any("is not built" in f[2] for f in purity.check(folder)):
        yield "purity: a missing library was not missed"


def test_guest(folder: Path) -> list[str]:
    """Give a library a variable, and a call that changes the whole process."""
    subprocess.run(
        [*split("cc -x c -fPIC -shared -o"), folder / "libperch.so", "-"],
        input="int umask(int); int count; int f(void) { return umask(count++); }",
        text=True,
        check=True,
    )
    messages = [f[2] for f in guest.check(folder)]
    return [
        f"guest: {expected!r} not said, but {messages}"
        for expected in ("uses umask", "count can be written")
        if not any(expected in m for m in messages)
    ]


def test_calls(folder):
    """Let a file call back through a third one."""
    Path(folder, "CMakeFiles/circle.dir").mkdir(parents=True)
    commands = []
    for name, called in ("ab", "bc", "ca"):
        command = f"cc -x c -o CMakeFiles/circle.dir/{name}.c.o -c -"
        subprocess.run(
            command.split(),
            cwd=folder,
            text=True,
            check=True,
            input=f"void {called}(void); void {name}(void) {{ {called}(); }}",
        )
        commands.append(
            {"directory": str(folder), "command": command, "file": f"{repo.ROOT}/{name}.c"}
        )
        with open(Path(folder, "compile_commands.json"), "w") as file:
            json.dump(commands, file)

        found = str(list(calls.check(folder)))
        if (name == "c") != ("a.c calls b.c calls c.c calls a.c" in found):
            yield f"calls: after {name}.c it has found {found}"

    low, high = "shared/contract/state/a.c", "shared/contract/ops/b.c"
    if [found[0] for found in calls.calls_upwards({low: {high}, high: {low}})] != [low]:
        yield "calls: a call to a higher layer was not seen"


def test_tidy(folder):
    """Analyse one file at a time, with the repository's .clang-tidy."""
    folder, file = Path(folder), Path(folder, "planted.c")
    (folder / "compile_commands.json").write_text(
        json.dumps(
            [{"directory": str(folder), "file": str(file), "command": "cc -Wall -c planted.c"}]
        )
    )
    for source, expected in UNTIDY:
        file.write_text(source)
        found = tidy.check(repo.ROOT, folder, [file])
        if (expected not in str(found)) if expected else found:
            yield f"tidy: expected {expected!r} for {source!r}, but found {found}"


def test_planted(root):
    for check, path, text, expected in PLANTED:
        found = plant(root, check, path, text)
        if not any(expected in f"{f[0]}: {f[2]}" for f in found):
            yield f"{check.__name__}: {expected!r} not said of {path}, but {found}"
    for check, path, text in QUIET:
        for found in plant(root, check, path, text):
            yield f"{check.__name__}: said of nothing wrong: {found}"
    lines = repo.read(root, "CMakeLists.txt")
    found = plant(root, layers, "CMakeLists.txt", lines + "perch_layer(shared/base perch_wire)\n")
    if not any("base is not above wire" in f[2] for f in found):
        yield "layers: a perch_layer() call upwards was not seen"


def main():
    with tempfile.TemporaryDirectory(prefix="perch-planted-") as folder:
        copy = Path(folder, "copy")
        # Copy few C files, because the checks read all of them 60 times. wire.c
        # is needed.
        shutil.copytree(
            repo.ROOT,
            copy,
            ignore=shutil.ignore_patterns(
                "build", ".git", "node_modules", "__pycache__", "[!w]*.c"
            ),
        )
        Path(copy, "build").mkdir()
        os.symlink(linters.INSTALLED, Path(copy, "build", "lint"))
        Path(folder, "libraries").mkdir()
        problems = list(test_planted(copy))
        problems += test_purity(Path(folder, "libraries"))
        problems += test_guest(Path(folder, "libraries"))
        problems += test_calls(Path(folder, "libraries"))
        problems += test_tidy(Path(folder, "libraries"))
    for problem in problems:
        print(problem)
    print(
        "planted: {} errors planted, {}".format(
            len(PLANTED) + len(QUIET) + len(IMPURE) + len(UNTIDY) + 7,
            f"{len(problems)} not found" if problems else "all found",
        )
    )
    return 1 if problems else 0


if __name__ == "__main__":
    if not layout.formatter():
        print("skipped: there is no clang-format 14.0.6; Debian 12 has it")
        sys.exit(77)
    sys.exit(main())
