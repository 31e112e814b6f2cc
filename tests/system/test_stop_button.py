"""tests/system/test_stop_button.py -- a pad program's stop button, from a start without
the nodes to the override.

unit_controller_button and unit_port_driver cover the decisions.
"""

# test: ci seconds=20

import subprocess
import sys

import pytest

import perch
from cluster import BIN, Cluster, until

PROGRAM = """
import os, sys
for line in sys.stdin:
    command, pad, *_ = line.split()
    if command == "measure" and os.path.exists(f"{sys.argv[1]}/{pad}.press"):
        print(pad, "stop", flush=True)
        os.remove(f"{sys.argv[1]}/{pad}.press")
    if command == "measure":
        print(pad, "empty", flush=True)
"""


def test_only_an_override_ends_a_press():
    """The controller has a new disk and the port's own key, as the staff do."""
    with Cluster(nodes=1) as cluster:
        node, program = cluster.json["nodes"][0]["name"], cluster.base / "pads.py"
        program.write_text(PROGRAM)

        def press():
            (cluster.base / "B.press").touch()
            until(lambda: not (cluster.base / "B.press").exists(), 30, "the button is read")

        def override(staff, count):
            cluster.wait_rows("kansai", 60, count=count, event="final", op="stop_pad")
            (stop,) = staff.pads("kansai")[1].stops
            with pytest.raises(perch.Refused) as refused:
                staff.release_stop("kansai", "B", stop.number)
            assert refused.value.code == "other_stop"
            until(
                lambda: not cluster.log_rows("kansai", event="pad", pad="B")[-1]["stop_pressed"],
                20,
                "the press ends",
            )
            staff.release_stop("kansai", "B", stop.number, override=True)

        cluster.script("kill", node)
        cluster.start(
            "kansai",
            *(BIN / "perch-controller", "--json", "--port", "kansai", "--driver", "program"),
            *("--config", cluster.wallet_conf("kansai"), "--data", cluster.base),
            *("--program", f"{sys.executable} {program} {cluster.base}"),
        )
        press()
        cluster.script("restart", node)
        cluster.wait_rows("kansai", 60, event="pad", pad="B")

        evaluator = "{key}@{request}".format(**cluster.json["evaluator"])
        key = cluster.dir / "keys/kansai.key"
        with perch.Client(cluster.json["genesis"], key, evaluator=evaluator) as staff:
            override(staff, 1)

            cluster.wallet("authority", "set-party --set suspended --party", staff.key)
            press()
            override(staff, 2)


def test_a_standby_with_a_pad_program_must_say_how_it_reads_the_buttons(tmp_path):
    command = BIN / "perch-controller", "--port", "kansai", "--data", tmp_path, "--standby"
    done = subprocess.run(
        [*command, "--driver", "program", "--program", "cat"],
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 2 and "only reads the stop buttons" in done.stderr
