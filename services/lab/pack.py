#!/usr/bin/python3
"""services/lab/pack.py -- makes the laboratory's one file, which works offline.

usage: services/lab/pack.py WASM OUT

The file has the page, the simulator WASM, and their licences. Its policy forbids
the browser any network access. The same sources and packages give the same
bytes.
"""
import base64
import gzip
import hashlib
import html
import os
import re
import subprocess
import sys

PAGE = os.path.join(os.path.dirname(os.path.abspath(__file__)), "page")
ROOT = os.path.normpath(os.path.join(PAGE, "..", "..", ".."))
# Debian's packages of which the file has code
PACKAGES = ["libsodium-dev", "wasi-libc"]


def read(*path):
    with open(os.path.join(*path), "rb") as file:
        return file.read()


def encode(data):
    return base64.b64encode(data).decode()


def bundle(name):
    """Return a script or a style sheet with all that it imports. esbuild
    escapes the tags that would end it early."""
    return subprocess.run(
        ["esbuild", name, "--bundle", "--minify", "--charset=utf8",
         "--log-level=warning", "--log-override:duplicate-object-key=error"],
        cwd=PAGE, check=True, stdout=subprocess.PIPE).stdout.decode()


def policy(script, style):
    def source(text):
        return "'sha256-%s'" % encode(hashlib.sha256(text.encode()).digest())
    return ("default-src 'none'; script-src %s 'wasm-unsafe-eval'; "
            "style-src %s; img-src data:; base-uri 'none'; form-action 'none'"
            % (source(script), source(style)))


def licences():
    texts = [("Perch", read(ROOT, "LICENSE"))] + [
        (name, read("/usr/share/doc", name, "copyright")) for name in PACKAGES]
    return "\n".join("==== %s ====\n\n%s" % (name, text.decode())
                     for name, text in texts)


def pack(wasm):
    script, style = bundle("main.js"), bundle("lab.css")
    parts = {"POLICY": policy(script, style), "SCRIPT": script, "STYLE": style,
             "ICON": encode(read(ROOT, "services/web/page/icon.svg")),
             "LICENCES": html.escape(licences(), quote=False),
             "WASM": encode(gzip.compress(wasm, mtime=0))}
    return re.sub(r"@([A-Z]+)@", lambda match: parts[match[1]],
                  read(PAGE, "index.html").decode())


def main():
    if len(sys.argv) != 3:
        sys.exit(__doc__.split("\n\n")[1])
    try:
        page = pack(read(sys.argv[1]))
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit("services/lab/pack.py: %s\nThe laboratory needs Debian's esbuild,"
                 " wasi-libc and libsodium-dev." % error)
    with open(sys.argv[2], "wb") as file:
        file.write(page.encode())


if __name__ == "__main__":
    main()
