"""run/site/pages_commands.py -- the reference of commands, from their --help."""

import collections
import os
import re
import subprocess
import textwrap

from page import BUILD, REFERENCE, ROOT, Unavailable, document, escape, fenced, link_pages, table

FOLDER = REFERENCE + "/commands"
PROGRAMS = "wallet", "node", "evaluator", "controller", "observer", "web", "airway"
SOURCE = "the help text of each command"
# With this margin, argp prints each option in one line.
ENVIRONMENT = {**os.environ, "LC_ALL": "C", "COLUMNS": "80", "ARGP_HELP_FMT": "rmargin=8000"}
OPTION = re.compile(r"(?:  (?=-\S, )| {6})((?:-\S, )?--\S+) +(.*)")
BUILT_IN = "-?, --help", "--usage", "-V, --version"
COMMON_MIN = 20  # the wallet's page describes an option of so many commands once

Help = collections.namedtuple("Help", "usage purpose options rest")


def help_text(*command):
    return subprocess.check_output([*command, "--help"], env=ENVIRONMENT, encoding="utf-8")


def parse(text):
    """Split the help of argp. Its list of options ends with --version."""
    lines = text.splitlines()
    first = next(i for i, line in enumerate(lines) if OPTION.match(line) and not lines[i - 1])
    last = next(i for i, line in enumerate(lines) if BUILT_IN[-1] in line)
    usage = [line[7:] for line in lines[:first] if line.startswith(("Usage: ", "  or:  "))]

    options = []
    for line in lines[first : last + 1]:
        if match := OPTION.match(line):
            options.append(match.groups())
        elif line:
            options[-1] = options[-1][0], options[-1][1] + " " + line
    options = [option for option in options if option[0] not in BUILT_IN]
    return Help(
        "\n".join(usage),
        "\n".join(lines[len(usage) : first]),
        options,
        "\n".join(lines[last + 1 :]),
    )


def prose(text):
    return link_pages(escape(text), FOLDER)


def blocks(text):
    """Yield the paragraphs of a help text. Indented lines become code."""
    for match in re.finditer(r"(?m)(^ +.*\n)+|(^\S.*\n)+", text + "\n"):
        yield fenced(textwrap.dedent(match[0])) if match[1] else prose(match[0])


def option_list(options):
    return "\n".join(f"- `{name}`: {prose(' '.join(text.split()))}" for name, text in options)


def program_page(program):
    shown = parse(help_text(program))
    yield fenced(shown.usage)
    yield from blocks(shown.purpose)
    yield "## Options"
    yield option_list(shown.options)
    yield "## Examples and notes"
    yield from blocks(shown.rest.replace("Examples:\n", ""))


def wallet_command(name, shown, common):
    yield f"### {name}"
    yield fenced(shown.usage)
    yield from blocks(shown.purpose)
    yield option_list(option for option in shown.options if option not in common)
    shared = [f"`{option[0].split('=')[0]}`" for option in shown.options if option in common]
    if shared:
        yield f"[Common options](#common-options): {', '.join(shared)}."
    yield from blocks(shown.rest)


def wallet_page(program):
    text = help_text(program)
    groups = list(re.finditer(r"(?m)^(\S.*):\n((?:  [a-z-]+  +.*\n(?: {8,}.*\n)*)+)", text))
    names = {g[1]: re.findall(r"(?m)^  ([a-z-]+)  +(.*(?:\n {8,}.*)*)", g[2]) for g in groups}
    helps = {name: parse(help_text(program, name)) for rows in names.values() for name, _ in rows}
    uses = collections.Counter(option for shown in helps.values() for option in shown.options)
    common = sorted(option for option, count in uses.items() if count >= COMMON_MIN)

    usage, purpose = text[: groups[0].start()].split("\n", 1)
    yield fenced(usage.removeprefix("Usage: "))
    yield from blocks(purpose + text[groups[-1].end() :])
    for index, (title, rows) in enumerate(names.items()):
        yield f"## {title}"
        yield table(("command", "purpose"), ((f"[{n}](#{n})", prose(t)) for n, t in rows))
        if index == 0:  # the common commands, which their own groups describe
            yield "## Common options"
            yield option_list(common)
            continue
        for name, _ in rows:
            yield from wallet_command(name, helps[name], common)


def scripts_page():
    yield (
        "This page shows the `--help` text of each script in `run/`. Run the scripts from the top"
        " of Perch's source tree. The Debian package offers only `run/cluster.sh`, as the"
        " command `perch-cluster`."
    )
    for script in sorted(ROOT.glob("run/*.sh")):
        yield f"## run/{script.name}"
        # Each release of argparse breaks its first lines differently.
        yield fenced(
            re.sub(r"\A(usage: \S+) \[-h\](.+\n)+", r"\1 [OPTION...]\n", help_text(script))
        )


def pages():
    programs = [BUILD / "bin" / f"perch-{name}" for name in PROGRAMS]
    if not all(program.exists() for program in programs):
        raise Unavailable(f"{BUILD} lacks a program; run/build.sh builds all")
    if re.search("PERCH_LEFT_OUT:INTERNAL=.", (BUILD / "CMakeCache.txt").read_text()):
        raise Unavailable(f"{BUILD} lacks an optional part; run/setup.sh installs all libraries")

    found, index = {}, []
    for program in programs:
        write = wallet_page if program.name == "perch-wallet" else program_page
        parts = list(write(program))
        found[f"{FOLDER}/{program.name}.md"] = document(program.name, SOURCE, parts)
        summary = re.split(r"\.\s", parts[1])[0].replace("\n", " ")
        index.append(f"- [{program.name}]({program.name}.md): {summary}.")

    index.append("- [Scripts](scripts.md): Build, test and measure Perch, and run a local cluster.")
    found[f"{FOLDER}/scripts.md"] = document("Scripts", SOURCE, scripts_page())
    found[f"{FOLDER}/README.md"] = document("Commands", SOURCE, ["\n".join(index)])
    return found
