"""tests/system/test_javascript_calls.py -- runs the tests in support/javascript with
the installed package, and installs the package from its tarball.
"""

# test: ci

import os
import shutil
import subprocess
import time

import pytest

import packages
from cluster import BIN, ROOT, Cluster, needs, npm
from packages import succeed


@pytest.fixture(scope="module")
def project():
    with packages.javascript() as installed, Cluster(nodes=3) as cluster:
        installed.command("tests/support/javascript/world.mjs")
        yield installed, cluster


@pytest.mark.parametrize("name", ["calls", "flights", "threads"])
def test_script(project, name):
    installed, cluster = project
    script = installed.command(f"tests/support/javascript/{name}.mjs")
    succeed(*script, cluster.dir, BIN / "perch-wallet")


def test_a_tarball_has_its_libraries_and_licences(project, tmp_path):
    """npm packs a copy, so that the source tree stays unchanged."""
    needs("patchelf", "install Debian's patchelf")
    _, cluster = project
    tree, folder = tmp_path / "tree", tmp_path / "project"
    source = packages.copy_package("javascript", tree / "schemas")
    for name in "LICENSE", "run", "shared":
        (tree / name).symlink_to(ROOT / name)
    settings = os.environ | {"PERCH_BUILD": str(BIN.parent)}
    tarball = succeed("npm", "pack", "--silent", cwd=source, env=settings).strip()
    folder.mkdir()
    npm(folder, [source / tarball])
    shutil.rmtree(tree)

    package = folder / "node_modules/perch-client"
    assert (package / "LICENSE").read_bytes() == (ROOT / "LICENSE").read_bytes()
    loaded = subprocess.check_output(["ldd", package / "native/perch.node"], text=True)
    outside = [line for line in loaded.splitlines() if str(package) not in line]
    assert not [line for line in outside if "zmq" in line or "sodium" in line or "perch" in line]

    booker = packages.Installed(folder, "node").command("tests/support/booker.mjs")
    start = 1000 * (int(time.time()) + 86400)
    booking = "reserve", cluster.dir / "keys/alice.key", "naha", "A", start, start + 60000
    assert succeed(*booker, cluster.json["genesis"], *booking).startswith("reserved ")
