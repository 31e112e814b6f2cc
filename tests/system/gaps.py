#!/usr/bin/env python3
"""tests/system/gaps.py -- the nodes delete blocks that an evaluator, a
controller, an observer, perch-web and perch-airway have not read. All go on, and
a backup fills the gap.

A second evaluator is never off. After the filling, the first one must answer as
that one does.
"""
import glob
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
import urllib.error
import urllib.request

sys.path.insert(0, sys.path[0] + "/../support")
from airways import Caller, Service, flight  # noqa: E402
from cluster import BIN, Cluster, expect, main, run, until  # noqa: E402
from flight_logs import flight_log  # noqa: E402
from pruning import LOG_BYTES, fill, keep_blocks  # noqa: E402
from signer import Signer  # noqa: E402

KEPT = 20
EVALUATOR = os.path.join(BIN, "perch-evaluator")


def reserve(c, hours, *words):
    return c.wallet("alice", "reserve", "--port", "naha", "--pad", "A",
                    "--from", "+%dh" % hours, *words)["receipts"][0][
                        "reservation"]


def replace_key(c):
    """Give alice a new key, and return the former one."""
    former = c.public_key("alice")
    c.wallet("authority", "replace-key", "--party", former, "--by",
             c.new_wallet("alice2"))
    os.replace(c.dir + "/keys/alice2.key", c.dir + "/keys/alice.key")
    return former


def backup(c, name):
    path = os.path.join(c.base, name)
    c.run_node(c.json["nodes"][0]["name"], "backup", path)
    return path


def prune(c):
    """Let the node store two states, and delete its first file."""
    keep_blocks(c, KEPT)
    fill(c, 3 * KEPT * 60000)


def statement(c, *words):
    """Return the exit codes and the rows of the months that have a line."""
    codes, rows = set(), []
    for month in sorted({time.strftime("%Y-%m", time.gmtime(c.began + ahead))
                         for ahead in (0, 86400)}):
        code, out, _ = c.try_wallet("alice", "statement", "--month", month,
                                    *words)
        codes.add(code)
        rows += map(json.loads, out.splitlines())
    return codes, rows


def answers(c, *words):
    """Return all that an evaluator says about alice."""
    transitions = c.wallet_rows("alice", "history", *words)
    codes, rows = statement(c, *words)
    return ([dict(transition, sequence=0) for transition in transitions], codes,
            [row for row in rows if "price" in row],
            flight_log(c, "alice", *words))


def fill_from(c, path, *more):
    code, out, err = run(EVALUATOR, "--config", c.conf("evaluator"), "--fill",
                         path, *more, seconds=300)
    return code, out + err


def files_of(path):
    return {name: (os.stat(name).st_ino, os.stat(name).st_mtime_ns)
            for name in glob.glob(path + "/**", recursive=True)}


def check_gap(c, ended, kept, first):
    """Each answer names the gap, and guesses nothing."""
    until(lambda: "but for its gaps" in c.log("evaluator"), 60, "the evaluator")
    blocks = re.search(r"lacks the (blocks (\d+) to \d+), from 2\S+ to 2",
                       c.log("evaluator"))
    expect(int(blocks[2]) == first and "delete its" not in c.log("evaluator"),
           c.log("evaluator"))

    code, out, err = c.try_wallet("alice", "history", ended)
    expect(code == 0 and blocks[1] in err and
           json.loads(out.splitlines()[-1])["to"] == "unknown", out + err)
    expect(blocks[1] in c.wallet("alice", "status", ended, code=3)["text"], "")
    expect(c.wallet("alice", "status", kept)["code"] == "confirmed", kept)

    codes, rows = statement(c)
    payments = {row["reservation"]: row["payment"]
                for row in rows if "price" in row}
    expect(codes == {3} and blocks[1] in rows[-1]["text"], rows)
    expect([payments[ended], payments[kept]] == ["unknown", "open"], rows)

    lines = flight_log(c, "alice", code=3)
    states = {line["reservation"]: line["state"] for line in lines}
    expect([states[ended], states[kept]] == ["unknown", "confirmed"], lines)
    expect(lines[-1]["state"] == "gap" and blocks[1] in lines[-1]["note"], lines)
    flight_log(c, "alice", "--to", "2020-01-01")


def check_downloads(c):
    """perch-web sends a file that may lack lines only on request. It has no
    proof of a deleted block."""
    address = "127.0.0.1:%d" % c.free_ports(1)
    c.start("web", os.path.join(BIN, "perch-web"), "--config",
            c.wallet_conf("alice"), "--listen", address)
    until(lambda: get("http://%s/healthz" % address)[0] == 200, 30, "web")

    def partial(name):
        url = "http://%s/api/v1/%sport=naha" % (address, name)
        expect(get(url)[0] == 409, url)
        with urllib.request.urlopen(url + "&partial=1") as answer:
            expect(answer.headers.get_filename().endswith("-partial.csv"), url)
            return answer.read()

    expect(b"unknown," in partial("flight-log.csv?"), "the flight log")
    # The reservation that has ended in the gap starts between these hours.
    expect(any(b"unknown," in partial(time.strftime(
        "statement.csv?month=%Y-%m&", time.gmtime(c.began + 3600 * hours)))
        for hours in (1, 3)), "the statement")
    expect(get("http://%s/api/v1/certified/1" % address)[0] == 404, "block 1")
    c.stop("web")


def refuse_backups(c, short, whole):
    with Cluster(nodes=1) as other:
        for hours in range(1, 9):
            reserve(other, hours)
        code, text = fill_from(c, backup(other, "foreign"))
    expect(code == 1 and "another network" in text, text)

    damaged = os.path.join(c.base, "damaged")
    shutil.copytree(whole, damaged)
    with open(min(glob.glob(damaged + "/log/*.log")), "r+b") as file:
        file.seek(LOG_BYTES // 2)
        file.write(b"rot")

    for path, cause in ((short, "is in no backup"), (damaged, "damaged"),
                        (c.base + "/none", "cannot be opened")):
        code, text = fill_from(c, path)
        expect(code == 1 and cause in text and "is filled" not in text, text)
    expect(not os.path.exists(c.base + "/none"), "a directory was made")


def kill_a_filling(c, whole):
    with subprocess.Popen([EVALUATOR, "--config", c.conf("evaluator"), "--fill",
                           whole], stderr=subprocess.PIPE, text=True) as child:
        line = child.stderr.readline()
        while line and "is filled" not in line:
            line = child.stderr.readline()
        child.kill()
    expect(line, "no progress")


def an_evaluator_was_off():
    with Cluster(nodes=1) as c:
        c.began = time.time()
        address = "tcp://127.0.0.1:%d" % c.free_ports(1)
        c.start("second", EVALUATOR, "--config", c.conf("evaluator"), "--data",
                c.base + "/second", "--request", address)
        second = ("--evaluator", c.public_key("evaluator") + "@" + address)
        c.wallet("naha", "set-price", "--port", "naha", "--name", "base",
                 "--currency", "JPY", "--price", "1000")
        ended, kept, moved = (reserve(c, hours) for hours in (2, 3, 4))
        first = c.wallet_rows("alice", "history", moved)[0]["height"] + 1
        c.script("stop", "evaluator")

        c.wallet("alice", "cancel", ended, *second)
        c.wallet("alice", "amend", moved, "--from", "+5h", *second)
        brief, late, changed, _ = (reserve(c, hours, *second)
                                   for hours in (6, 7, 8, 9))
        former = replace_key(c)
        short = backup(c, "short")
        fill(c, LOG_BYTES + (LOG_BYTES >> 3))
        c.wallet("alice", "cancel", brief, *second)
        whole = backup(c, "whole")  # the node has the rest of the gap
        until(lambda: '"cancelled"' in c.try_wallet(
            "alice", "history", brief, *second)[1], 120,
              "the second evaluator has the blocks that the node will delete")
        prune(c)

        c.script("restart", "evaluator")
        check_gap(c, ended, kept, first)
        expect(statement(c, "--wallet", former)[1][0] == statement(c)[1][0],
               "the key that was replaced in the gap")
        check_downloads(c)
        c.wallet("alice", "cancel", late)
        c.wallet("alice", "amend", changed, "--from", "+10h")
        c.wallet_rows("alice", "history")
        c.script("stop", "evaluator")

        untouched = files_of(whole)
        refuse_backups(c, short, whole)
        kill_a_filling(c, whole)
        c.script("restart", "evaluator")
        until(lambda: c.try_wallet("alice", "history")[0] == 0, 30, "answers")
        states = {line["reservation"]: line["state"] for line in flight_log(
            c, "alice", code=c.try_wallet("alice", "status", brief)[0])}
        expect(states[ended] == "cancelled" and
               states[brief] in ("unknown", "cancelled"), states)

        for is_new in False, True:
            c.script("stop", "evaluator")
            if is_new:
                shutil.rmtree(os.path.join(c.dir, "data", "evaluator"))
                c.script("restart", "evaluator")
                until(lambda: "the blocks 1 to" in c.log("evaluator"), 30, "gap")
                c.script("stop", "evaluator")
            code, text = fill_from(c, short, whole)
            expect(code == 0 and "has no gap" in text, text)
            c.script("restart", "evaluator")
            until(lambda: c.try_wallet("alice", "history")[0] == 0, 30, "up")
            for mine, theirs in zip(answers(c), answers(c, *second)):
                expect(mine == theirs, "%s\n%s" % (mine, theirs))
        expect(files_of(whole) == untouched, "the backup was changed")


def get(url):
    try:
        with urllib.request.urlopen(url, timeout=20) as answer:
            return answer.status, json.load(answer)
    except urllib.error.HTTPError as error:
        return error.code, None
    except OSError:
        return 0, None


def readers_were_cut_off():
    with Cluster(nodes=1, controllers="sim", speed=30) as c:
        address = "127.0.0.1:%d" % c.free_ports(1)
        c.start("web", os.path.join(BIN, "perch-web"), "--config",
                c.conf("observer"), "--listen", address)
        url = "http://%s/api/v1/blocks?limit=1&from=" % address
        c.start("blocks", os.path.join(BIN, "perch-observer"), "--config",
                c.conf("observer"), "--follow", "block", "--from", "1")
        until(lambda: c.log_rows("blocks"), 30, "the observer's first block")
        c.wait_rows("naha", event="synced", synced=True)
        reserve(c, 2)
        until(lambda: get("http://%s/healthz" % address)[0] == 200, 30, "web")
        airway = Service(c)
        caller = Caller(airway, "alice")
        up, down = flight("haneda", "kansai", 600)
        [made] = caller.book(down)

        paused = [c.pid("evaluator"), c.pid("naha"), airway.process.pid,
                  c.processes["web"].pid, c.processes["blocks"].pid]
        try:
            for pid in paused:
                os.kill(pid, signal.SIGSTOP)
            keep_blocks(c, KEPT)  # the restart drops what is on its way
            Signer(c, "authority").do(
                "op_cancel", reservation=bytes.fromhex(made.replace("-", "")))
            fill(c, LOG_BYTES + (LOG_BYTES >> 3))
        finally:
            for pid in paused:
                os.kill(pid, signal.SIGCONT)

        until(lambda: "but for its gaps" in c.log("evaluator"), 60, "evaluator")
        with c.lines("bob", "fly", "--from", "naha", "--to", "haneda"):
            c.wait_rows("naha", event="final", op="departed")

        height = c.wallet_rows("bob", "history")[-1]["height"]
        until(lambda: get(url + str(height))[1] not in (None, {"blocks": []}),
              30, "the newest block from perch-web")
        expect(get(url + "500")[0] == 410, "a deleted block")
        c.wait_rows("blocks", height=height)
        expect("no node that answers has block" in c.log("blocks"), "a word")

        # The airway books no take-off whose landing has ended in the gap.
        status, answer = Caller(airway, "alice").insist("POST", "/reserve",
                                                        {"data": [up]})
        expect(status == 409 and "lost its slot" in str(answer), answer)


if __name__ == "__main__":
    main(an_evaluator_was_off, readers_were_cut_off)
