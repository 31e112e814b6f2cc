#!/usr/bin/env python3
"""tests/source/sizes.py -- limits the length of files and functions.

A file has 1,500 lines at most, so that a module need not be cut into files that
call each other (calls.py). A header has 250, except in tests/ and the laboratory,
where it may hold code. A function in C has 70; ruff limits those in Python. Blank
lines do not count, so no limit costs a paragraph. clang-format puts the braces of a
C function alone into the first column, so no parser is needed to find them.
"""

# test: ci

import re

from common import repo

FILE_MAX, HEADER_MAX, FUNCTION_MAX = 1500, 250, 70
ENDINGS = (".c", ".h", ".py", ".sh", ".cmake", ".cddl", ".js")


def check(root):
    for path in repo.files(root, *ENDINGS):
        text = repo.read(root, path)
        rows = text.split("\n")
        count = filled(rows)
        header = path.endswith(".h") and not path.startswith(("tests/", "services/extras/lab/"))
        most = HEADER_MAX if header else FILE_MAX
        if count > most:
            yield (path, most, f"{count} lines, {most} at most; it is two things: find the seam")
        found = c_functions(text) if path.endswith((".c", ".h")) else []
        for name, line, span in found:
            length = filled(rows[line - 1 : line - 1 + span])
            if length > FUNCTION_MAX:
                yield (
                    path,
                    line,
                    f"{name} is {length} lines, {FUNCTION_MAX} at most; name its steps",
                )


def filled(rows):
    """Return the number of lines that are not blank."""
    return sum(1 for row in rows if row)


def c_functions(text):
    """Yield (name, first line, number of lines) for each function body."""
    rows = text.split("\n")
    start = None
    for number, row in enumerate(rows, 1):
        if row == "{":
            start = number
        elif row == "}" and start:
            before = "\n".join(rows[max(0, start - 8) : start - 1])
            names = re.findall(r"^(?:\w[\w\s*]*?[\s*])?(\w+)\(", before, re.M)
            yield (names[-1] if names else "?", start, number - start + 1)
            start = None


if __name__ == "__main__":
    repo.main(check, "sizes")
