"""tests/install/test_quick_build.py -- files that could change each other's meaning
share no unit, and no package or benchmark gets the programs of a quick build.
"""

# test: ci no_sanitizer

import os
import shutil
import subprocess
import sys

import pytest

from cluster import ROOT

FUNCTION = "static int twice(int x)\n{\n\treturn 2 * x;\n}"


def output(*command, **environment):
    done = subprocess.run(
        command, env=os.environ | environment, capture_output=True, text=True, check=False
    )
    return done.returncode, done.stdout + done.stderr


@pytest.mark.parametrize(
    ("first", "second", "share_a_unit"),
    [
        (FUNCTION, "static int thrice; /* not twice */", True),
        (FUNCTION, FUNCTION, False),
        (FUNCTION, '#include "b.h"', False),
        # The compiler would silently make one variable of both.
        ("static int begun, ended;", "static int ended;", False),
        ("static void (*hook)(void);", "static void (*hook)(void);", False),
        ("enum { A = 1, B };", "enum { B };", False),
        ("struct pair {\n\tint a;\n};", "struct pair {\n\tlong a;\n};", False),
        ("#define LIMIT 3", "#ifdef LIMIT\n#endif", False),
        ("static int link;", "#include <unistd.h>", False),
        # unit_full_journal wraps this function.
        ("void overdue_apply(void)\n{\n\treturn;\n}", FUNCTION, False),
    ],
)
def test_units(tmp_path, first, second, share_a_unit):
    for name, text in ("a.c", first), ("b.c", second), ("b.h", '#include "b.h"\nint twice(int);'):
        (tmp_path / name).write_text(f"/* {name} */\n{text}\n")
    files = f"{tmp_path}/a.c|{tmp_path}/b.c"
    expected = f"{files}\n" if share_a_unit else ""
    assert output(sys.executable, ROOT / "run/cmake/units.py", files) == (0, expected)


def test_a_full_build_replaces_a_quick_one_for_good(tmp_path):
    for folder in "run", "tools", "build/release/bin":
        (tmp_path / folder).mkdir(parents=True)
    shutil.copy(ROOT / "run/build.sh", tmp_path / "run")
    (tmp_path / "tools/ninja").symlink_to(shutil.which("true"))
    cmake = tmp_path / "tools/cmake"
    cmake.write_text(
        "#!/bin/sh\ncd build/release && touch CMakeCache.txt\n"
        "case $* in *QUICK=ON*) touch QUICK bin/perch-node ;; *) rm -f QUICK ;; esac\n"
    )
    cmake.chmod(0o755)

    def is_quick_after(word):
        code, text = output(tmp_path / "run/build.sh", word, PATH=f"{cmake.parent}:{os.defpath}")
        assert code == 0, text
        return (tmp_path / "build/release/QUICK").exists()

    for full in "release", "package", "bench":
        (tmp_path / "build/release/CMakeCache.txt").unlink(missing_ok=True)
        assert is_quick_after("programs") and is_quick_after("short")
        assert not is_quick_after(full)
        assert not (tmp_path / "build/release/bin/perch-node").exists()
        assert not is_quick_after("programs") and not is_quick_after("short")


@pytest.mark.parametrize("script", ["bench.sh", "compare.sh"])
def test_a_quick_build_is_not_measured(tmp_path, script):
    (tmp_path / "QUICK").touch()
    code, text = output(ROOT / "run" / script, PERCH_BIN=f"{tmp_path}/bin")
    assert code != 0 and "is a quick build" in text, text


def test_a_quick_build_is_not_packaged(tmp_path):
    (tmp_path / "QUICK").touch()
    code, text = output(ROOT / "run/package.sh", tmp_path)
    assert code != 0 and "is a quick build" in text, text
