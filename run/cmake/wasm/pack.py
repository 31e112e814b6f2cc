#!/usr/bin/python3
"""run/cmake/wasm/pack.py -- makes one HTML file of a page, which works offline.

usage: run/cmake/wasm/pack.py OUT STYLE FILE...

STYLE is the page's style sheet, beside its index.html and main.js. A FILE such as
lab.wasm takes the place of @LAB@ in index.html. A script, such as the page's
translations, runs before main.js. Any other FILE is a licence.
The licences also go into a text file: that of lab.html is lab.licences.
@POLICY@ forbids the browser all but the page's script and style. The same
sources and packages give the same bytes.
"""

import base64
import gzip
import hashlib
import html
import os
import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]


def read(*path):
    with open(Path(*path), "rb") as file:
        return file.read()


def encode(data):
    return base64.b64encode(data).decode()


def bundle(page, name):
    """Return a script or a style sheet with all that it imports. esbuild
    escapes the tags that would end it early."""
    return subprocess.run(
        [
            "esbuild",
            name,
            "--bundle",
            "--minify",
            "--charset=utf8",
            "--define:import.meta.url=document.baseURI",
            "--log-level=warning",
        ],
        cwd=page,
        check=True,
        stdout=subprocess.PIPE,
    ).stdout.decode()


def policy(script, style):
    def source(text):
        return f"'sha256-{encode(hashlib.sha256(text.encode()).digest())}'"

    return (
        f"default-src 'none'; script-src {source(script)} 'wasm-unsafe-eval'; "
        f"style-src {source(style)}; base-uri 'none'; form-action 'none'"
    )


def licences(paths):
    """Each licence gets the name of its package, or of its file."""
    texts = [("Perch", read(ROOT, "LICENSE"))] + [
        (os.path.basename(path.removesuffix("/copyright")), read(path)) for path in paths
    ]
    return "\n".join(f"==== {name} ====\n\n{text.decode()}" for name, text in texts)


def pack(style_path, modules, scripts, notices):
    page, style_name = os.path.split(style_path)
    script = "".join(bundle(page, name) for name in (*scripts, "main.js"))
    style = bundle(page, style_name)
    parts = {
        "POLICY": policy(script, style),
        "SCRIPT": script,
        "STYLE": style,
        "ICON": encode(read(ROOT, "services/extras/web/page/icon.svg")),
        "LICENCES": html.escape(notices, quote=False),
    }
    for path in modules:
        name = os.path.basename(path).removesuffix(".wasm").upper()
        parts[name] = encode(gzip.compress(read(path), mtime=0))
    return re.sub(r"@([A-Z]+)@", lambda match: parts[match[1]], read(page, "index.html").decode())


def main():
    if len(sys.argv) < 4:
        sys.exit(__doc__.split("\n\n")[1])
    out, style, *files = sys.argv[1:]
    modules = [path for path in files if path.endswith(".wasm")]
    scripts = [os.path.abspath(path) for path in files if path.endswith(".js")]
    try:
        notices = licences(path for path in files if not path.endswith((".wasm", ".js")))
        page = pack(style, modules, scripts, notices)
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit(
            f"run/cmake/wasm/pack.py: {error}\nThis page needs Debian's esbuild and wasi-libc."
        )
    for path, text in ((out.removesuffix("html") + "licences", notices), (out, page)):
        with open(path, "wb") as file:
            file.write(text.encode())


if __name__ == "__main__":
    main()
