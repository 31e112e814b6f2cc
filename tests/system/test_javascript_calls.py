"""tests/system/test_javascript_calls.py -- runs the tests in support/javascript with
the installed package. They change answers and addresses inside their process.
"""

# test: ci

import pytest

import packages
from cluster import Cluster


@pytest.fixture(scope="module")
def project():
    with packages.javascript() as installed, Cluster(nodes=3) as cluster:
        installed.command("tests/support/javascript/world.mjs")
        yield installed, cluster


@pytest.mark.parametrize("name", ["links", "windows", "changes", "flights", "wasm"])
def test_script(project, name):
    installed, cluster = project
    packages.succeed(*installed.command(f"tests/support/javascript/{name}.mjs"), cluster.dir)
