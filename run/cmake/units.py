"""run/cmake/units.py -- chooses the C files that are compiled together.

    units.py FILES...

Each argument has the files of one target, separated by "|". Each line of the
output has the files of one unit, in the same form. The other files stay single.

A unit compiles faster than its files one by one, because the compiler reads
their headers once. But its files see each other's private names and macros. So
two files share a unit only if their names do not clash, and nobody has to
choose a private name with units in mind.

The patterns rely on Perch's format, in which the braces of a function are in the
first column.
"""

import ctypes
import os
import re
import sys
from collections import Counter
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
INCLUDE_PATH = [
    ROOT / name
    for name in (
        "shared",
        "shared/client/include",
        "services",
        "services/extras",
        "services/extras/common",
        "tests",
    )
]
FILES_MAX = 24  # a larger unit saves little more, and leaves other cores idle
C_LIBRARY = ctypes.CDLL(None)

COMMENT_OR_TEXT = re.compile(r"""/\*.*?\*/|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'""", re.S)
FUNCTION_BODY = re.compile(r"\n\{(?=\n).*?\n\}", re.S)
DIRECTIVE = re.compile(r"\n#(?:.*\\\n)*.*")
FUNCTION_POINTER = re.compile(r"\(\*(?:const )?(\w+)(?:\[\w*\])?\)")
BRACKETS = re.compile(r"\{[^{}]*\}|\([^()]*\)|\[[^][]*\]|__attribute__")
INCLUDE = re.compile(r'\n#include "(.*)"')
MACRO = re.compile(r"\n#define (\w+)")
TYPE = re.compile(r"\b(?:struct|union|enum) \w*")
TAG = re.compile(r"(?:struct|union|enum) (\w+) \{")
ENUM = re.compile(r"enum (?:\w+ )?\{([^}]*)")
CONSTANT = re.compile(r"(?:^|,)\s*(\w+)\s*(?=[=,]|$)")
PUBLIC_FUNCTION = re.compile(r"\n(?!static)[a-z][\w *]*[\n *](\w+)\([^;{]*\n\{")
PUBLIC_TABLE = re.compile(r"\nconst [\w *]*[ *](\w+)(?:\[\w*\])? =")
# The forms of tests/sim/sim.cmake and tests/markers.cmake.
WRAPPED = re.compile(r"__wrap_(\w+)|\nWRAPPED\((\w+)|\nWRAP\w*\([^,;]*,\s*(\w+)")


@cache
def read(path):
    return Path(path).read_text(encoding="utf-8")


@cache
def code(path):
    """Return the text of a file without its comments and strings."""
    return COMMENT_OR_TEXT.sub("", read(path))


def mentions(path, word):
    return word in code(path) and re.search(rf"\b{word}\b", code(path))


def declarations(text):
    """Yield each name that a text declares, and whether it is private."""
    text, count = TYPE.sub("int", FUNCTION_POINTER.sub(r"\1", text)), 1
    while count:
        text, count = BRACKETS.subn(" ", text)

    for statement in text.split(";"):
        is_private = not {"static", "typedef"}.isdisjoint(statement.split())
        for declarator in statement.split(","):
            words = declarator.partition("=")[0].replace("*", " ").split()
            if words:
                yield words[-1], is_private


@cache
def own_names(path):
    """Return {name: owner} for the names at file scope. The owner is the file, or
    None for a name that the linker sees, which many files may declare."""
    text = DIRECTIVE.sub("", FUNCTION_BODY.sub(";", code(path)))
    declared = list(declarations(text))
    private = [name for name, is_private in declared if is_private]
    private += [f"struct {name}" for name in TAG.findall(text)]
    private += [name for body in ENUM.findall(text) for name in CONSTANT.findall(body)]
    private += MACRO.findall(code(path))
    return {name: None for name, _ in declared} | dict.fromkeys(private, path)


@cache
def find_header(folder, name):
    """Return a header's path, or None if the build has yet to generate it."""
    paths = (os.path.normpath(f"{each}/{name}") for each in (folder, *INCLUDE_PATH))
    return next(filter(os.path.isfile, paths), None)


@cache
def includes(path):
    folder = os.path.dirname(path)
    return {find_header(folder, name) for name in INCLUDE.findall(read(path))} - {None}


@cache
def with_headers(path):
    """Return a file and all headers of Perch that it reaches."""
    files, new = set(), {path}
    while new:
        files |= new
        new = set().union(*map(includes, new)) - files
    return files


@cache
def public_names(path):
    return {*PUBLIC_FUNCTION.findall(read(path)), *PUBLIC_TABLE.findall(read(path))}


@cache
def contested_names():
    """Return the public names that two files define, or that --wrap replaces. The
    linker can choose among them only if each is in an object of its own."""
    defined, wrapped = Counter(), set()
    for folder in "shared", "services", "tests":
        for path in map(str, ROOT.glob(f"{folder}/**/*.c")):
            defined.update(public_names(path))
            wrapped.update("".join(groups) for groups in WRAPPED.findall(read(path)))
    return wrapped | {name for name, count in defined.items() if count > 1}


def stays_single(path):
    text = read(path)
    private = [name for name, owner in own_names(path).items() if owner]
    return (
        public_names(path) & contested_names()
        # A macro that configures a header must precede its first inclusion.
        or re.search(r"\n#define .*\n#include <", text, re.S)
        # The kernel's headers define the C library's structs again.
        or "#include <linux/" in text
        # Another file may include the header that declares this name.
        or any(hasattr(C_LIBRARY, name) for name in private)
    )


class Unit:
    def __init__(self):
        self.sources, self.files, self.names, self.macros = [], set(), {}, set()

    def accepts(self, path):
        return (
            len(self.sources) < FILES_MAX
            and not any(mentions(path, macro) for macro in self.macros)
            and all(
                self.names.get(name, owner) == owner
                for file in with_headers(path) - self.files
                for name, owner in own_names(file).items()
            )
        )

    def add(self, path):
        self.sources.append(path)
        self.macros.update(MACRO.findall(code(path)))
        for file in sorted(with_headers(path) - self.files):
            self.files.add(file)
            self.names |= own_names(file)


def group(sources):
    """Put each file into the first unit that accepts it."""
    units = []
    for path in sources:
        if stays_single(path):
            continue
        unit = next((unit for unit in units if unit.accepts(path)), None)
        if not unit:
            units.append(unit := Unit())
        unit.add(path)
    return [unit.sources for unit in units if len(unit.sources) > 1]


if __name__ == "__main__":
    for target in sys.argv[1:]:
        for sources in group(target.split("|")):
            print(*sources, sep="|")
