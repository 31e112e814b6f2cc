"""tests/conftest.py -- pytest's fixtures, options and hooks for all tests in Python.

pytest.ini explains the markers, and tests/system/README.md shows how to run a test.
"""

import os
import re
import sys
from pathlib import Path

import pytest

# A failed assertion in these modules shows its values, too.
pytest.register_assert_rewrite(
    *(path.stem for path in Path(__file__).parent.glob("support/**/*.py"))
)

import hosts  # noqa: E402
from cluster import EXTRAS, LONG, Cluster  # noqa: E402

SKIPPED = 77  # the exit code that CTest reports as skipped

# No test may read the wallet settings of the user who runs it.
os.environ["PERCH_CONFIG"] = os.devnull


@pytest.fixture(scope="module")
def cluster():
    """A healthy cluster that the tests of a file share. A file that needs other
    options defines its own fixture of this name."""
    with Cluster(nodes=3) as running:
        yield running


@pytest.fixture(autouse=True)
def restore_environment():
    """Undo a test's changes to the environment and the working directory."""
    environment, directory = dict(os.environ), Path.cwd()
    yield
    os.environ.clear()
    os.environ.update(environment)
    os.chdir(directory)


def pytest_addoption(parser):
    parser.addoption(
        "--write", action="store_true", help="write recorded outputs into the repository"
    )
    parser.addoption(
        "--ctest",
        action="store_true",
        help=f"exit with {SKIPPED} if a test is skipped and none fails",
    )


@pytest.hookimpl(hookwrapper=True)
def pytest_collection(session):
    """If an import skips a file, pytest finds no test of it by name, and calls this
    wrong usage. Report the skip instead."""
    outcome = yield
    is_not_found = outcome.excinfo and outcome.excinfo[0] is pytest.UsageError
    if is_not_found and has_skipped(session):
        outcome.force_result(True)


def pytest_collection_modifyitems(config, items):
    absent = [name for name, is_wanted in (("long", LONG), ("extras", EXTRAS)) if not is_wanted]
    unwanted = [item for item in items if any(map(item.get_closest_marker, absent))]
    config.hook.pytest_deselected(items=unwanted)
    items[:] = [item for item in items if item not in unwanted]


@pytest.hookimpl(tryfirst=True)
def pytest_pyfunc_call(pyfuncitem):
    """Run a test with the marker `namespace` in a second pytest, inside the
    namespaces. Its fixtures run on both sides; hosts.is_inside() names the side."""
    if hosts.is_inside() or not pyfuncitem.get_closest_marker("namespace"):
        return None

    test = f"{pyfuncitem.path}::{pyfuncitem.name}"
    cache = f"-Xpycache_prefix={sys.pycache_prefix or ''}"
    code, output = hosts.run_in_namespaces(
        sys.executable, cache, "-m", "pytest", "--ctest", "--capture=no", test
    )
    if code == SKIPPED:
        pytest.skip(re.search(r"^SKIPPED .*?: (.*)", output, re.M)[1])
    if code:
        pytest.fail(output, pytrace=False)
    return True


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item):
    """Add the logs of a shared cluster to the report of a failure. A cluster that
    the test itself has started prints them when the exception passes."""
    report = (yield).get_result()
    if report.failed and report.when != "teardown":
        for value in item.funcargs.values():
            if isinstance(value, Cluster):
                report.sections.append(("Logs of the cluster", value.log_tails()))


def pytest_sessionfinish(session):
    is_clean = session.exitstatus in (pytest.ExitCode.OK, pytest.ExitCode.NO_TESTS_COLLECTED)
    if session.config.getoption("--ctest") and is_clean and has_skipped(session):
        session.exitstatus = SKIPPED


def has_skipped(session):
    return "skipped" in session.config.pluginmanager.get_plugin("terminalreporter").stats
