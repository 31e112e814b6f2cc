"""tests/system/test_evaluator_moves.py -- clients learn the evaluator from a node,
and follow its move while they run. unit/client/client_directory.c has lying nodes.
"""

# test: ci needs=web

import contextlib
import subprocess
import urllib.request
from shlex import split

import packages
import perch
from cluster import BIN, Cluster, run, until


def is_current(page, evaluator):
    with contextlib.suppress(OSError), urllib.request.urlopen(f"http://{page}/metrics") as answer:
        return f'perch_evaluator_current{{evaluator="{evaluator}"}} 1' in answer.read().decode()


def test_clients_follow_a_move():
    with packages.javascript() as installed, Cluster(nodes=1) as cluster:
        genesis, node = cluster.json["genesis"], cluster.json["nodes"][0]["name"]
        inquire = BIN / "perch-wallet", "inquire", "kansai", "--genesis", genesis
        code, _, err = run(*inquire)
        assert code == 2 and "evaluator-key" in err, err

        # The running evaluator announces itself to the restarted node.
        cluster.set_conf(node, f"evaluator-key = {cluster.public_key('evaluator')}")
        cluster.script("restart", node)
        cluster.wallet("alice", "register-aircraft JA01")
        page = f"127.0.0.1:{cluster.free_ports(1)}"
        cluster.start("page", BIN / "perch-web", "--genesis", genesis, "--listen", page)
        cluster.start(
            "kansai",
            *(BIN / "perch-controller", *split("--port kansai --json --driver sim")),
            *("--genesis", genesis, "--key", cluster.dir / "keys/kansai.key"),
            *("--sim-world", cluster.base / "world"),
        )
        cluster.wait_rows("kansai", event="synced", synced=True)

        script = *installed.command("tests/support/javascript/directory.mjs"), genesis
        with (
            perch.Client(genesis, cluster.dir / "keys/alice.key") as python,
            subprocess.Popen(
                script, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
            ) as js,
        ):

            def expect(address):
                assert python.ask("ports")["ports"]
                print("kansai", file=js.stdin, flush=True)
                assert js.stdout.readline() == "kansai\n"
                until(lambda: run(*inquire)[0] == 0, 30, "the wallet finds the evaluator")
                until(lambda: is_current(page, address), 30, "the page finds the evaluator")
                named = python.ask("evaluators", announce="tcp://alice.example:1")["evaluators"]
                assert [each["request"] for each in named] == [address], "alice has announced"

            expect(cluster.json["evaluator"]["request"])
            port = cluster.free_ports(1)
            cluster.set_conf("evaluator", f'request = "tcp://127.0.0.1:{port}"')
            cluster.set_conf("evaluator", f'announce = "tcp://localhost:{port}"')
            cluster.script("restart", "evaluator")
            expect(f"tcp://localhost:{port}")
