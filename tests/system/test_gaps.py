"""tests/system/test_gaps.py -- the nodes delete blocks that an evaluator, a
controller, an observer, perch-web and perch-airway have not read. All go on, and
a backup fills the gap.

A second evaluator is never off. After the filling, the first one must answer as
that one does.
"""

# test: ci busy seconds=90 needs=web,airway

import glob
import json
import os
import re
import shutil
import signal
import subprocess
import time
import urllib.error
import urllib.request
from pathlib import Path
from shlex import split

from airways import Caller, Service, flight
from cluster import BIN, Cluster, run, until
from flight_logs import flight_log
from legs import CAP
from pruning import LOG_BYTES, fill, keep_blocks, send
from signer import Signer

KEPT = 20
EVALUATOR = BIN / "perch-evaluator"


def reserve(cluster, hours, *words):
    return cluster.wallet("alice", f"reserve --port naha --pad A --from +{hours}h", *CAP, *words)[
        "receipts"
    ][0]["reservation"]


def replace_key(cluster):
    """Give alice a new key, and return the former one."""
    former = cluster.public_key("alice")
    cluster.wallet("authority", f"replace-key --party {former} --by", cluster.new_wallet("alice2"))
    (cluster.dir / "keys/alice2.key").replace(cluster.dir / "keys/alice.key")
    return former


def backup(cluster, name):
    path = cluster.base / name
    cluster.run_node(cluster.json["nodes"][0]["name"], "backup", path)
    return path


def prune(cluster):
    """Let the node store two states, and delete its first file."""
    keep_blocks(cluster, KEPT)
    fill(cluster, 3 * KEPT * 60000)


def statement(cluster, *words):
    """Return the exit codes and the rows of the months that have a line."""
    codes, rows = set(), []
    for month in sorted(
        {time.strftime("%Y-%m", time.gmtime(cluster.began + ahead)) for ahead in (0, 86400)}
    ):
        code, out, _ = cluster.try_wallet("alice", "statement --month", month, *words)
        codes.add(code)
        rows += map(json.loads, out.splitlines())
    return codes, rows


def answers(cluster, *words):
    """Return all that an evaluator says about alice."""
    transitions = cluster.wallet_rows("alice", "history", *words)
    codes, rows = statement(cluster, *words)
    return (
        [dict(transition, sequence=0) for transition in transitions],
        codes,
        [row for row in rows if "price" in row],
        flight_log(cluster, "alice", *words),
    )


def fill_from(cluster, path, *more):
    code, out, err = run(
        EVALUATOR, "--config", cluster.conf("evaluator"), "--fill", path, *more, seconds=300
    )
    return code, out + err


def files_of(path):
    return {
        name: (Path(name).stat().st_ino, Path(name).stat().st_mtime_ns)
        for name in glob.glob(f"{path}/**", recursive=True)
    }


def check_gap(cluster, ended, kept, first):
    """Each answer names the gap, and guesses nothing."""
    until(lambda: "except for its gaps" in cluster.log("evaluator"), 60, "the evaluator")
    blocks = re.search(r"lacks the (blocks (\d+) to \d+), from 2\S+ to 2", cluster.log("evaluator"))
    assert int(blocks[2]) == first and "delete its" not in cluster.log("evaluator"), cluster.log(
        "evaluator"
    )

    code, out, err = cluster.try_wallet("alice", "history", ended)
    assert code == 0 and blocks[1] in err and json.loads(out.splitlines()[-1])["to"] == "unknown", (
        out + err
    )
    assert blocks[1] in cluster.wallet("alice", "status", ended, code=3)["text"]
    assert cluster.wallet("alice", "status", kept)["code"] == "confirmed", kept

    codes, rows = statement(cluster)
    payments = {row["reservation"]: row["payment"] for row in rows if "price" in row}
    assert codes == {3} and blocks[1] in rows[-1]["text"], rows
    assert [payments[ended], payments[kept]] == ["unknown", "open"], rows

    lines = flight_log(cluster, "alice", code=3)
    states = {line["reservation"]: line["state"] for line in lines}
    assert [states[ended], states[kept]] == ["unknown", "confirmed"], lines
    assert lines[-1]["state"] == "gap" and blocks[1] in lines[-1]["note"], lines
    flight_log(cluster, "alice", "--to", "2020-01-01")


def check_downloads(cluster):
    """perch-web sends a file that may lack lines only on request. It has no
    proof of a deleted block."""
    address = f"127.0.0.1:{cluster.free_ports(1)}"
    cluster.start(
        "web", BIN / "perch-web", "--config", cluster.wallet_conf("alice"), "--listen", address
    )
    until(lambda: get(f"http://{address}/healthz")[0] == 200, 30, "web")

    def partial(name):
        url = f"http://{address}/api/v1/{name}port=naha"
        assert get(url)[0] == 409, url
        with urllib.request.urlopen(url + "&partial=1") as answer:
            assert answer.headers.get_filename().endswith("-partial.csv"), url
            return answer.read()

    assert b"unknown," in partial("flight-log.csv?"), "the flight log"
    # The reservation that has ended in the gap starts between these hours.
    assert any(
        b"unknown,"
        in partial(
            time.strftime("statement.csv?month=%Y-%m&", time.gmtime(cluster.began + 3600 * hours))
        )
        for hours in (1, 3)
    ), "the statement"
    assert get(f"http://{address}/api/v1/certified/1")[0] == 404, "block 1"
    cluster.stop("web")


def refuse_backups(cluster, short, whole):
    with Cluster(nodes=1) as other:
        reserve(other, 1)  # this backup ends before the gap
        code, text = fill_from(cluster, backup(other, "foreign"))
    assert code == 1 and "another network" in text, text

    damaged = cluster.base / "damaged"
    shutil.copytree(whole, damaged)
    with open(min(glob.glob(f"{damaged}/log/*.log")), "r+b") as file:
        file.seek(LOG_BYTES // 2)
        file.write(b"rot")

    for path, cause in (
        (short, "is in no backup"),
        (damaged, "damaged"),
        (cluster.base / "none", "cannot be opened"),
    ):
        code, text = fill_from(cluster, path)
        assert code == 1 and cause in text and "is filled" not in text, text
    assert not (cluster.base / "none").exists(), "a directory was made"


def kill_a_filling(cluster, whole):
    with subprocess.Popen(
        [EVALUATOR, "--config", cluster.conf("evaluator"), "--fill", whole],
        stderr=subprocess.PIPE,
        text=True,
    ) as child:
        line = child.stderr.readline()
        while line and "is filled" not in line:
            line = child.stderr.readline()
        child.kill()
    assert line, "no progress"


def test_an_evaluator_was_off():
    with Cluster(nodes=1) as cluster:
        cluster.began = time.time()
        address = f"tcp://127.0.0.1:{cluster.free_ports(1)}"
        cluster.start(
            "second",
            EVALUATOR,
            "--config",
            cluster.conf("evaluator"),
            "--data",
            cluster.base / "second",
            "--request",
            address,
        )
        second = ("--evaluator", cluster.public_key("evaluator") + "@" + address)
        cluster.wallet("naha", "set-price --port naha --name base --currency JPY --price 1000")
        ended, kept, moved = (reserve(cluster, hours) for hours in (2, 3, 4))
        first = cluster.wallet_rows("alice", "history", moved)[0]["height"] + 1
        cluster.script("stop", "evaluator")

        cluster.wallet("alice", "cancel", ended, *second)
        cluster.wallet("alice", "amend", moved, "--from", "+5h", *CAP, *second)
        brief, late, changed, _ = (reserve(cluster, hours, *second) for hours in (6, 7, 8, 9))
        former = replace_key(cluster)
        short = backup(cluster, "short")
        fill(cluster, LOG_BYTES + (LOG_BYTES >> 3))
        cluster.wallet("alice", "cancel", brief, *second)
        whole = backup(cluster, "whole")  # the node has the rest of the gap
        until(
            lambda: '"cancelled"' in cluster.try_wallet("alice", "history", brief, *second)[1],
            120,
            "the second evaluator has the blocks that the node will delete",
        )
        prune(cluster)

        cluster.script("restart", "evaluator")
        check_gap(cluster, ended, kept, first)
        assert statement(cluster, "--wallet", former)[1][0] == statement(cluster)[1][0], (
            "the key that was replaced in the gap"
        )
        check_downloads(cluster)
        cluster.wallet("alice", "cancel", late)
        cluster.wallet("alice", "amend", changed, "--from", "+10h", *CAP)
        cluster.wallet_rows("alice", "history")
        cluster.script("stop", "evaluator")

        untouched = files_of(whole)
        refuse_backups(cluster, short, whole)
        kill_a_filling(cluster, whole)
        cluster.script("restart", "evaluator")
        until(lambda: cluster.try_wallet("alice", "history")[0] == 0, 30, "answers")
        states = {
            line["reservation"]: line["state"]
            for line in flight_log(
                cluster, "alice", code=cluster.try_wallet("alice", "status", brief)[0]
            )
        }
        assert states[ended] == "cancelled" and states[brief] in ("unknown", "cancelled"), states

        for is_new in False, True:
            cluster.script("stop", "evaluator")
            if is_new:
                shutil.rmtree(cluster.dir / "data/evaluator")
                cluster.script("restart", "evaluator")
                until(lambda: "the blocks 1 to" in cluster.log("evaluator"), 30, "gap")
                cluster.script("stop", "evaluator")
            code, text = fill_from(cluster, short, whole)
            assert code == 0 and "has no gap" in text, text
            cluster.script("restart", "evaluator")
            until(lambda: cluster.try_wallet("alice", "history")[0] == 0, 30, "up")
            for mine, theirs in zip(answers(cluster), answers(cluster, *second)):
                assert mine == theirs, f"{mine}\n{theirs}"
        assert files_of(whole) == untouched, "the backup was changed"


def get(url):
    try:
        with urllib.request.urlopen(url, timeout=20) as answer:
            return answer.status, json.load(answer)
    except urllib.error.HTTPError as error:
        return error.code, None
    except OSError:
        return 0, None


def test_readers_were_cut_off():
    with Cluster(nodes=1, controllers="sim", speed=30) as cluster:
        address = f"127.0.0.1:{cluster.free_ports(1)}"
        cluster.start(
            "web", BIN / "perch-web", "--config", cluster.conf("observer"), "--listen", address
        )
        url = f"http://{address}/api/v1/blocks?limit=1&from="
        cluster.start(
            "blocks",
            BIN / "perch-observer",
            "--config",
            cluster.conf("observer"),
            *split("--follow block --from 1"),
        )
        until(lambda: cluster.log_rows("blocks"), 30, "the observer's first block")
        cluster.wait_rows("naha", event="synced", synced=True)
        reserve(cluster, 2)
        until(lambda: get(f"http://{address}/healthz")[0] == 200, 30, "web")
        airway = Service(cluster)
        caller = Caller(airway, "alice")
        up, down = flight("haneda", "kansai", 600)
        [made] = caller.book(down)

        paused = [
            cluster.pid("evaluator"),
            cluster.pid("naha"),
            airway.process.pid,
            cluster.processes["web"].pid,
            cluster.processes["blocks"].pid,
        ]
        try:
            for pid in paused:
                os.kill(pid, signal.SIGSTOP)
            keep_blocks(cluster, KEPT)  # the restart drops what is on its way
            Signer(cluster, "authority").do(
                "op_cancel", reservation=bytes.fromhex(made.replace("-", ""))
            )
            fill(cluster, LOG_BYTES + (LOG_BYTES >> 3))
        finally:
            for pid in paused:
                os.kill(pid, signal.SIGCONT)

        until(lambda: "except for its gaps" in cluster.log("evaluator"), 60, "evaluator")

        def is_observer_back():
            send(cluster, "alice", 1)  # it goes on after the newest block, so make another one
            return cluster.log_rows("blocks")[-1]["height"] > 500

        until(is_observer_back, 60, "the observer is back before the flight")
        with cluster.lines("bob", "fly --from naha --to haneda"):
            cluster.wait_rows("naha", event="final", op="departed")

        height = cluster.wallet_rows("bob", "history")[-1]["height"]
        until(
            lambda: get(url + str(height))[1] not in (None, {"blocks": []}),
            30,
            "the newest block from perch-web",
        )
        assert get(url + "500")[0] == 410, "a deleted block"
        cluster.wait_rows("blocks", height=height)
        assert "no node that answers has block" in cluster.log("blocks"), "a word"

        # The airway books no take-off whose landing has ended in the gap.
        status, answer = Caller(airway, "alice").insist("POST", "/reserve", {"data": [up]})
        assert status == 409 and "lost its slot" in str(answer), answer
