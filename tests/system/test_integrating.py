"""tests/system/test_integrating.py -- runs the examples of the guides in
run/docs/integrating, and checks the list of warnings.

The examples of a page run as one program. A comment `# prints: TEXT` gives the
next line of its output.
"""

# test: ci needs=airway,web

import json
import os
import re
import shlex
import sys

import pytest

from cluster import ROOT, Cluster, run, wrap_programs
from web_client import Web

# The package's `inquire` returns only when the evaluator has all final blocks.
CATCH_UP = """import datetime, perch, sys
now = datetime.datetime.now(datetime.timezone.utc)
client = perch.Client("../genesis.zpl", evaluator=sys.argv[1])
client.inquire("naha", now, now + datetime.timedelta(hours=1))
"""


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1, airway=True) as running:
        yield running


def read(page):
    return (ROOT / "run/docs" / page).read_text()


def examples(page, heading, language):
    section = read(page).split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return "".join(re.findall(rf"(?s)```{language}\n(.*?)```", section))


def output(cluster, *command, **variables):
    env = {**os.environ, "PYTHONPATH": str(ROOT / "schemas/python"), **variables}
    code, out, err = run(*command, cwd=cluster.dir / "wallets", env=env)
    assert code == 0, out + err
    return out


def shown(program):
    lines = re.findall("# prints: (.*\n)", program)
    assert len(lines) >= 5, "the page has lost its examples"
    return "".join(lines)


def evaluator_of(cluster):
    return "{key}@{request}".format(**cluster.json["evaluator"])


def test_the_shell_examples(cluster, tmp_path):
    wait = shlex.join([sys.executable, "-Bc", CATCH_UP, evaluator_of(cluster)])
    wrap_programs(tmp_path, {"perch-wallet": f"case $1 in cancel|details) {wait} || exit;; esac"})
    program = examples("integrating/scripts.md", "The wallet", "sh")
    assert output(cluster, "sh", "-ec", f"PATH={tmp_path}:$PATH\n{program}") == shown(program)


def test_the_python_examples(cluster):
    program = examples("integrating/clients.md", "Python", "python")
    evaluator = evaluator_of(cluster)
    program = re.sub('KEY@[^"]*', evaluator, program.replace("/tmp/perch", str(cluster.dir)))
    assert output(cluster, sys.executable, "-Bc", program) == shown(program)


def test_the_planning_examples(cluster):
    program = examples("integrating/planning.md", "Book and change a day", "python")
    (cluster.dir / "genesis.zpl.planner").write_text(f"http://127.0.0.1:{Web(cluster).port}\n")
    program = re.sub('KEY@[^"]*', evaluator_of(cluster), program)
    program = program.replace("/tmp/perch", str(cluster.dir))
    assert output(cluster, sys.executable, "-Bc", program) == shown(program)


def test_the_airway_example(cluster):
    url, token = re.search(r"curl (\S+/droneport)/.*Bearer ([^']*)", cluster.printed).groups()
    program = examples("extras/airway/README.md", "Try it", "sh")
    answer = json.loads(output(cluster, "sh", "-ec", program, url=url, token=token))
    assert len(answer.get("dronePortReservationIds", [])) == 1, answer


def test_each_obstacle_is_a_documented_warning():
    source = (ROOT / "shared/port/core/obstacle.c").read_text()
    codes = set(re.findall(r'\] = \{"(\w+)"', source)) - {"none"}
    assert codes and codes <= set(re.findall(r"`(\w+)`", read("reference/pads/events.md")))
