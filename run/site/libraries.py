"""run/site/libraries.py -- the reference of the client libraries, by Doxygen,
mkdocstrings and TypeDoc. Each function returns Markdown for the library's page.
"""

import json
import re
import subprocess
import sys
from xml.etree import ElementTree

from page import ROOT, escape, read

NODE_MODULES = ROOT / "build/lint/node_modules"


def for_doxygen(header):
    """Give a header's plain comments the marks that Doxygen looks for."""

    def mark(match):
        code, text = match.groups()
        # Doxygen would give these comments to the next declaration.
        if text.startswith(" ----") or re.fullmatch(r"struct \w+; ", code):
            return code
        if match.start() == 0:
            return "/** @file\n * " + text.split(" -- ", 1)[-1].replace("*\t", "*      ") + "*/"
        return f"{code}/**{'<' if code.strip() else ''}{text}*/"

    # Drop a forward declaration from between a function and its comment.
    header = re.sub(r"\*/\nstruct \w+;\n(?=\w)", "*/\n", header)
    # A comment above several functions describes each of them.
    several = r"(?ms)^/\* (?!----)(?:(?!\*/).)*\*/\n(?:\w[^;{}/]*\);\n){2,}"
    grouped = re.sub(several, r"///@{\n\g<0>///@}\n", header)
    return re.sub(r"(?ms)^([^\n]*?)/\*(.*?)\*/", mark, grouped)


def symbols(header):
    """Yield an item for each struct, enum and function in a header's XML."""
    for struct in header.iter("innerclass"):
        yield f"- [`struct {struct.text}`](libperch/{struct.get('refid')}.html)"
    for member in sorted(
        header.iter("memberdef"), key=lambda m: int(m.find("location").get("line"))
    ):
        if (member.findtext("name") or "").startswith("perch_"):
            file, anchor = member.get("id").rsplit("_1", 1)
            yield f"- [`{member.findtext('name')}`](libperch/{file}.html#{anchor}) {brief(member)}"


def brief(element):
    return escape(" ".join("".join(element.find("briefdescription").itertext()).split()))


def libperch(work, reference):
    """Write Doxygen's pages below `reference`. Return an index of them, so that
    the site's search finds each function."""
    names = re.search(r"set\(SCHEMAS (.*)\)", read("run/cmake/schemas.cmake"))[1].split()
    schemas = [ROOT / f"schemas/{name}.cddl" for name in names]
    subprocess.check_call(
        [sys.executable, "-B", ROOT / "schemas/public.py", "--out", work, *schemas]
    )
    for header in [*work.glob("perch/*.h"), *ROOT.glob("shared/client/include/perch/*.h")]:
        (work / "perch" / header.name).write_text(for_doxygen(header.read_text()))

    folders = f'INPUT = perch\nHTML_OUTPUT = "{reference}/libperch"\n'
    settings = read("run/site/Doxyfile") + folders
    subprocess.run(["doxygen", "-"], input=settings, text=True, cwd=work, check=True)

    lines = []
    for file in sorted(work.glob("xml/*_8h.xml")):
        header = ElementTree.parse(file).find("compounddef")
        name = "perch/" + header.findtext("compoundname")
        lines += f"\n## {name}\n", f"[{name}](libperch/{file.stem}.html): {brief(header)}\n"
        lines += symbols(header)
    return "\n".join(lines)


def python():
    exported = read("schemas/python/perch/__init__.py").split("__all__")[1]
    names = sorted(re.findall(r'"(\w+)"', exported), key=lambda name: name != "Client")
    return "\n\n".join(f"::: perch.{name}" for name in names)


def javascript(work):
    types = str(ROOT / "schemas/javascript/index.d.ts")
    project = {"files": [types], "compilerOptions": {"target": "esnext", "strict": True}}
    (work / "tsconfig.json").write_text(json.dumps(project))
    settings = ["--options", ROOT / "run/site/typedoc.json", "--tsconfig", "tsconfig.json"]
    typedoc = NODE_MODULES / "typedoc/bin/typedoc"
    subprocess.check_call(["node", typedoc, *settings, "--out", "typedoc", types], cwd=work)
    return (work / "typedoc/README.md").read_text(encoding="utf-8")
