#!/usr/bin/python3
"""tests/bench/day.py -- measures how long real programs need for the ledger of
a city's day.

    run/bench.sh catch-up [HOURS [DIR]]

First perch-bench-day writes the chain of HOURS (24). This takes some minutes and
is not measured. The chain stays in DIR for the next run; without DIR, it is
deleted at the end. Then real processes do the following steps on the loopback
network. Each step prints one line of JSON:

    own_log     a node without its index restarts from its log
    restart     the same node is stopped and restarted
    killed      the same node is killed with SIGKILL and restarted
    evaluator   perch-evaluator with an empty directory follows that node
    history     the same, until it answers queries for the history as well
    learner     a node with an empty directory follows it

`seconds` is the time from the start of the process until it answers with the
expected block. `cpu_s` is the CPU time of each process until then. `memory_mb`
is its resident memory: the peak, the anonymous pages, and the pages of files,
which the system can drop. `others_cpu_s` is the CPU time of all other processes
on the machine: if it is high, `seconds` is not reliable. Without a time service,
`own_log` includes the 30 s that a node waits for its clock after a long rest.
PERCH_BIN: directory of the programs.
"""

import json
import os
import re
import shutil
import sys
import time

import zmq

import network
from cluster import BIN, DOUBLES, memory_kb
from machine import cpu_s, end_on_signals, machine_s, output
from networks import BareCluster
from pyclient import Identity, Link, Refused, Wrong, h

LEADER, LEARNER, EVALUATOR = "the_leader_node", "the_blue_sky", "evaluator"
MEMORY = {"peak": "VmHWM", "anonymous": "RssAnon", "files": "RssFile"}
TIMEOUT_S = 1800
POLL_S = 0.1


def make(cluster, hours):
    """Write the chain, unless it exists from an earlier run, and the settings."""
    data, facts = cluster.dir / "data", cluster.dir / "chain.json"
    if not facts.exists():
        options = "--hours", hours, "--out", data, "--port", cluster.first_port
        made = output(DOUBLES / "perch-bench-day", *options)
        for name in LEADER, LEARNER:
            (data / f"{name}.key").rename(network.key_file(cluster, name))
        output(BIN / "perch-wallet", "key", "new", "--out", network.key_file(cluster, EVALUATOR))
        facts.write_text(made)

    genesis = data / "genesis.zpl"
    cluster.json = {**json.loads(facts.read_text()), "genesis": genesis, "nodes": [LEADER, LEARNER]}
    # The chain of an earlier run has the TCP ports of that run.
    cluster.first_port = int(re.search(r'request = ".*:(\d+)"', genesis.read_text())[1])
    for name in LEADER, LEARNER, EVALUATOR:
        network.write_conf(cluster, name, f'request = "tcp://{network.address(cluster, name)}"')


def tip_of(link, step):
    """Return (height, hash, state root) of the newest final block of a process."""
    if step == "history":
        link.ask("history_query", reservation=b"", wallet=h(b""), port="", after=0)
    if step in ("evaluator", "history"):
        as_of = link.ask("ports_query", skip=0, prefix="")[1]["as_of"]
        return as_of["height"], as_of["hash"], as_of["state_root"]
    head = link.ask("head_query", chain=0, fresh=0)[1]
    return head["final_height"], head["final_hash"], head["state_root"]


def wait(cluster, name, height, step=None):
    """Wait until a process has this height. Return its tip."""
    identity = Identity(h(cluster.json["genesis"].read_bytes()), os.urandom(32))
    server = "tcp://" + network.address(cluster, name), bytes.fromhex(cluster.public_key(name))
    end, link = time.monotonic() + TIMEOUT_S, None
    while time.monotonic() < end:
        network.check_alive(cluster)
        try:
            link = link or Link(zmq.Context.instance(), identity, *server)
            tip = tip_of(link, step)
            if tip[0] >= height:
                link.close()
                return tip
        except Refused:
            pass
        except Wrong:  # the process does not listen yet, or is busy
            link = None
        time.sleep(POLL_S)
    raise Wrong(f"{name} is not at {height}")


def measure(cluster, step, name, height):
    """Start a process, wait until it has this height, and print the results.
    Return its tip."""
    started = cluster.processes
    before = {n: cpu_s(p.pid) for n, p in started.items()}
    all_before, load, begin = machine_s(), os.getloadavg()[0], time.monotonic()
    program = "perch-evaluator" if name == EVALUATOR else "perch-node"
    cluster.start(name, BIN / program, "--config", cluster.conf(name))
    tip = wait(cluster, name, height, step)
    seconds = time.monotonic() - begin
    cpu = {n: cpu_s(p.pid) - before.get(n, 0) for n, p in started.items()}
    result = {
        "name": step,
        "seconds": round(seconds, 1),
        "txs": cluster.json["txs"],
        "blocks": tip[0],
        "tx_per_second": round(cluster.json["txs"] / seconds),
        "cpu_s": {n: round(used, 1) for n, used in cpu.items()},
        "memory_mb": {
            n: {kind: memory_kb(p.pid, field) // 1024 for kind, field in MEMORY.items()}
            for n, p in started.items()
        },
        "cpus": os.cpu_count(),
        "load_before": round(load, 1),
        "others_cpu_s": round(machine_s() - all_before - sum(cpu.values()), 1),
        "state_root": tip[2].hex()[:16],
    }
    print(json.dumps(result), flush=True)
    return tip


def follow(cluster, step, name, height):
    shutil.rmtree(cluster.dir / "data" / name, ignore_errors=True)
    tip = measure(cluster, step, name, height)
    expected = wait(cluster, LEADER, tip[0])
    assert tip == expected, f"{name} is at {tip}, not at {expected}"
    process = cluster.processes[name]
    cluster.stop(name)
    assert process.returncode == 0, f"{name} ends with {process.returncode}"


def main(hours=24, directory=None):
    end_on_signals()
    with BareCluster(directory=directory) as cluster:
        make(cluster, hours)
        shutil.rmtree(cluster.dir / "data" / LEADER / "index", ignore_errors=True)
        # The first block of the leader's new term makes the earlier blocks final.
        # Then the remaining reservations expire, because the day is long over.
        height = cluster.json["blocks"] + 1
        measure(cluster, "own_log", LEADER, height)
        time.sleep(2)
        height = wait(cluster, LEADER, height)[0]
        cluster.stop(LEADER)
        height = measure(cluster, "restart", LEADER, height + 1)[0]
        cluster.processes[LEADER].kill()
        cluster.stop(LEADER)
        height = measure(cluster, "killed", LEADER, height + 1)[0]
        for step, name in ("evaluator", EVALUATOR), ("history", EVALUATOR), ("learner", LEARNER):
            follow(cluster, step, name, height)


main(*sys.argv[1:])
