"""tests/install/test_wheel.py -- pip builds the Python package with libperch, and a
script finds the library of a source tree."""

# test: ci no_sanitizer
# test: guards=schemas/python/setup.py,schemas/python/setup.cfg,run/cmake,CMakeLists.txt

import os
import platform
import re
import shutil
import sys
import time
import zipfile
from pathlib import Path

import pytest

import packages
from cluster import ROOT, needs, run, skip
from debian_root import bootstrap
from packages import PIP_OFFLINE, REUSE_BUILD, copy_source, make_venv, succeed

LIBRARY = Path(REUSE_BUILD["PERCH_BUILD"], "libperch.so")
LOADED = "print(open('/proc/self/maps').read())"
WHOLE_SOURCE = "schemas", "shared"


def environment(**variables):
    """Return the variables of a user who has named no build."""
    inherited = {k: v for k, v in os.environ.items() if not k.startswith(("PERCH_", "PYTHONPATH"))}
    return inherited | PIP_OFFLINE | {name: str(value) for name, value in variables.items()}


def loaded(maps, name):
    """Return the paths of the libraries with this name in a process's memory map."""
    return {Path(path) for path in re.findall(rf"(/.*/{name}[^/\n]*)$", maps, re.M)}


def books(booker, genesis, key, hours):
    start = int(time.time() + hours * 3600) * 1000
    printed = succeed(*booker, genesis, "reserve", key, "haneda", "A", start, start + 60_000)
    assert printed.startswith("reserved "), printed


def failure_of_pip(source, **variables):
    command = sys.executable, "-m", "pip", "wheel", "-w", source, source / "schemas/python"
    code, out, err = run(*command, env=environment(**variables))
    assert code != 0 and not list(source.glob("*.whl")), out
    return out + err


def test_the_wheel_names_its_platform_and_licences():
    with packages.wheel() as path, zipfile.ZipFile(path) as wheel:
        files = {name: wheel.read(name) for name in wheel.namelist()}
    assert re.search(rf"-py3-none-manylinux_2_\d+_{platform.machine()}\.whl$", path.name)

    metadata = {Path(name).name: text for name, text in files.items() if ".dist-info/" in name}
    assert b"\nLicense: Apache-2.0\n" in metadata["METADATA"]
    assert re.findall(rb"Requires-Dist: (\w+)", metadata["METADATA"]) == [b"msgpack"]
    assert metadata["LICENSE"] == (ROOT / "LICENSE").read_bytes()

    index = files["perch/lib/licences/README.txt"].decode()
    libraries = [Path(name).name for name in files if re.match(r"perch/lib/lib", name)]
    listed = dict(re.findall(r"^(lib\S+): (\S+?);?(?: |$)", index, re.M))
    assert {re.sub(r"-\w{8}\.so", ".so", name) for name in libraries} == set(listed)
    if shutil.which("dpkg-query"):
        assert all(files[f"perch/lib/licences/{name}"] for name in listed.values())


@pytest.mark.parametrize("modules", ["perch, zmq, nacl.bindings", "zmq, nacl.bindings, perch"])
def test_other_packages_keep_their_own_libraries(modules):
    with packages.python() as installed:
        maps = succeed(installed.program, "-c", f"import {modules}; {LOADED}", env=environment())
    (libperch,) = loaded(maps, "libperch")
    for name in "libzmq", "libsodium":
        folders = [path.parent for path in loaded(maps, name)]
        assert libperch.parent in folders and len(set(folders)) > 1, folders


def test_missing_tools_are_named(tmp_path):
    source, tools = copy_source(tmp_path, "schemas/python"), tmp_path / "tools"
    tools.mkdir()
    assert "needs CMake 4.4" in failure_of_pip(source, PATH=tools)

    (tools / "cmake").symlink_to(shutil.which("cmake"))
    printed = failure_of_pip(source, PATH=tools, CC="")
    assert "patchelf (Debian: patchelf)" in printed and "cc (Debian: gcc)" in printed


def test_a_missing_library_is_named(tmp_path):
    source = copy_source(tmp_path, "schemas/python")
    printed = failure_of_pip(source, PKG_CONFIG_LIBDIR=tmp_path, PKG_CONFIG_PATH="")
    assert "(Debian: libzmq3-dev)" in printed and "czmq" not in printed.lower()


def test_the_folder_alone_is_refused(tmp_path):
    """So is a source distribution, which would contain only this folder."""
    source = copy_source(tmp_path, "schemas/python")
    shutil.rmtree(source / "run")
    assert "whole source tree" in failure_of_pip(source)

    make_sdist = "from setuptools.build_meta import build_sdist; build_sdist('.')"
    code, _, err = run(sys.executable, "-c", make_sdist, cwd=source / "schemas/python")
    assert code != 0 and "Build a wheel" in err


@pytest.mark.parametrize(
    ("variables", "folder"),
    [
        ({}, "build/release"),
        ({"PERCH_BUILD": "other"}, "other"),
        ({"PERCH_BIN": "other/bin"}, "other"),
        ({"PERCH_BIN": "prefix/bin"}, "prefix/lib"),
        ({"PERCH_BIN": "only/programs"}, "build/release"),
    ],
)
def test_a_source_tree_uses_its_build(tmp_path, variables, folder):
    source = copy_source(tmp_path, "schemas/python").resolve()
    for each in "build/release", "other", "prefix/lib":
        (source / each).mkdir(parents=True)
        shutil.copy(LIBRARY, source / each)

    env = environment(PYTHONPATH="schemas/python", **variables)
    maps = succeed(sys.executable, "-c", f"import perch; {LOADED}", cwd=source, env=env)
    assert loaded(maps, "libperch") == {source / folder / "libperch.so"}


@pytest.mark.separate("all busy seconds=120 guards=shared/client/libperch.cmake")
def test_git_url(cluster, tmp_path):
    """Only this test lets pip compile libperch."""
    source, python = copy_source(tmp_path, *WHOLE_SOURCE), make_venv(tmp_path / "venv")
    git = "git", "-C", source, "-c", "user.name=test", "-c", "user.email=test@localhost"
    succeed(*git, "init")
    succeed(*git, "add", ".")
    succeed(*git, "commit", "--message=Perch")

    url = f"git+file://{source}#subdirectory=schemas/python"
    succeed(python, "-m", "pip", "install", url, env=environment(), seconds=600)
    booker = python, "-I", ROOT / "tests/support/booker.py"
    books(booker, cluster.json["genesis"], cluster.dir / "keys/alice.key", hours=1)


@pytest.mark.separate("all seconds=90")
def test_fresh_debian(cluster, tmp_path):
    needs("mmdebstrap", "run/setup.sh container installs it")
    if os.geteuid() != 0 or platform.freedesktop_os_release()["ID"] != "debian":
        skip("this test needs root on Debian")

    root = tmp_path / "debian"
    try:
        bootstrap(root, "python3-venv,python3-msgpack")
        for absent in "bin/cc", "bin/cmake", "lib/*/libzmq*", "lib/*/libsodium*":
            assert not list(root.glob(f"usr/{absent}")), f"a fresh Debian has {absent}"

        for path in cluster.json["genesis"], cluster.dir / "keys/alice.key":
            shutil.copy(path, root)
        shutil.copy(ROOT / "tests/support/booker.py", root)
        with packages.wheel() as wheel:
            shutil.copy(wheel, root)

        inside = shutil.which("chroot", path="/usr/sbin:/usr/bin"), root, "/usr/bin/env", "-i"
        succeed(*inside, "/usr/bin/python3", "-m", "venv", "--system-site-packages", "/venv")
        succeed(*inside, "/venv/bin/pip", "install", "--no-index", wheel.name)
        books((*inside, "/venv/bin/python", "booker.py"), "genesis.zpl", "alice.key", hours=2)
    finally:
        shutil.rmtree(root, ignore_errors=True)
