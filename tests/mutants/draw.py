"""tests/mutants/draw.py -- draws one-line faults at random: a line, and then one of
its mutations.

Only lines in the body of a function count. Comments, assertions and what only
writes the log do not.
"""

import re
from dataclasses import dataclass

from variant import CONTROLLER

NO_BEHAVIOUR = re.compile(r"\b(CHECK|step_log|log_\w+|core_(add|report)_obstacle)\(")
DECLARATION = re.compile(r"(const|static|struct|enum|bool|char|unsigned|u?int\w*|\w+_(t|ms)) ")
SWAPS = {
    "&&": "||",
    "||": "&&",
    " == ": " != ",
    " != ": " == ",
    " < ": " >= ",
    " <= ": " > ",
    " > ": " <= ",
    " >= ": " < ",
    " + ": " - ",
    " - ": " + ",
    "true": "false",
    "false": "true",
}


@dataclass(frozen=True)
class Fault:
    file: str
    number: int  # of the line, from 1
    old: str
    new: str

    def text(self):
        lines = (CONTROLLER / self.file).read_text().split("\n")
        lines[self.number - 1] = self.new
        return "\n".join(lines)


def blank(match):
    return re.sub(r"[^\n]", "\0", match[0])


def mutations(line, code, begins_statement):
    """Return the line's mutants. `code` is the line without comments and strings."""
    found = []
    for old, new in SWAPS.items():
        pattern = rf"\b{old}\b" if old.isalpha() else re.escape(old)
        found += [(m.start(), m.end(), new) for m in re.finditer(pattern, code)]
    found += [(m.start(), m.end(), "") for m in re.finditer(r"!(?!=)", code)]

    # Negate or drop a condition, or drop one of its terms.
    if m := re.search(r"\bif \((.*)\)( \{)?$", code):
        if m[1].count("(") == m[1].count(")"):
            found += [(*m.span(1), f"!({line[m.start(1) : m.end(1)]})"), (*m.span(1), "false")]
    if m := re.match(r"\s*(?:if \(|return )?([^=]*(?:[=!<>]=[^=]*)*) (&&|\|\|)$", code):
        if m[1].count("(") == m[1].count(")"):
            found.append((*m.span(1), "true" if m[2] == "&&" else "false"))

    statement = code.strip()
    if begins_statement and statement.endswith(";") and not DECLARATION.match(statement):
        found.append((len(line) - len(line.lstrip()), len(line), ";"))
    return [line[:start] + new + line[end:] for start, end, new in found]


def faults_by_line(file):
    text = (CONTROLLER / file).read_text()
    code = re.sub(r'/\*.*?\*/|"(\\.|[^"\\])*"', blank, text, flags=re.S)
    is_in_body = is_skipped = False
    before = ""
    for number, (line, bare) in enumerate(zip(text.split("\n"), code.split("\n")), 1):
        is_in_body = bare == "{" or (is_in_body and bare != "}")
        if not is_in_body or not bare.strip("\0 \t"):
            continue

        is_skipped = is_skipped or bool(NO_BEHAVIOUR.search(bare))
        begins_statement = before.endswith((";", "{", "}", ")", "else", ":"))
        if not is_skipped and (changed := mutations(line, bare, begins_statement)):
            yield [Fault(file, number, line, new) for new in changed]
        before = bare.rstrip("\0 ")
        is_skipped = is_skipped and not before.endswith((";", "{"))


def draw(random, files):
    """Yield faults, each on another line. A path is absolute, or relative to CONTROLLER."""
    lines = [faults for file in files for faults in faults_by_line(file)]
    random.shuffle(lines)
    for faults in lines:
        yield random.choice(faults)
