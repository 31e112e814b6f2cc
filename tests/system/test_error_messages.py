"""tests/system/test_error_messages.py -- each error has a name, a cause, a fix and
an exit code.

The tests cover settings, files, TCP ports, disks, networks, and refused
requests of a wallet.
"""

# test: ci seconds=130 needs=web

import os
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import threading
import urllib.request
from pathlib import Path
from shlex import split

from cluster import BIN, SCRIPT, Cluster, processes, reserve_ports, run, until, wrap_programs

NODE = BIN / "perch-node"
WALLET = BIN / "perch-wallet"
NOBODY = "0" * 32


def check(code, words, command, env=None):
    """Run a command. It must end with this code and print these words."""
    got, out, err = run(
        *command, env={**os.environ, **(env or {})}, seconds=30, stdin=subprocess.DEVNULL
    )
    output = out + err
    assert got == code and all(str(word) in output for word in words), (
        f"{[Path(str(word)).name for word in command]} ends with {got}, not {code}, or does "
        f"not say {words}: {output}"
    )


def write(path, text):
    Path(path).write_text(text, encoding="utf-8")
    return path


def read(path):
    return Path(path).read_text(encoding="utf-8")


def help_text(command):
    """Return the text of --help. It must contain an example, and no example may
    be broken into two lines."""
    code, output, _ = run(*command, "--help", seconds=30)
    lines = output.split("\n")
    assert code == 0 and any(
        line.startswith("  " + Path(command[0]).name + " ") for line in lines
    ), output
    for before, line in zip(lines, lines[1:]):
        assert (
            not before.startswith("  ") or line.startswith("  ") or line[:1].isupper() or not line
        ), "broken: " + line
    return output


def test_settings():
    """Each config file, command line or genesis has one mistake, which the
    program must report."""
    with Cluster(nodes=1) as cluster:

        def conf(old, new):
            good = read(cluster.conf("the_leader_node"))
            assert old in good, good
            return write(cluster.base / "bad.conf", good.replace(old, new))

        def genesis(old, new):
            good = read(cluster.json["genesis"])
            assert old in good, good
            path = write(cluster.base / "bad.zpl", good.replace(old, new, 1))
            return [NODE, "--config", cluster.conf("the_leader_node"), "--genesis", path]

        check(
            2,
            ["bad.conf", '"topologi"', 'did you mean "topology"'],
            [NODE, "--config", conf("topology", "topologi")],
        )
        check(2, ["none.conf", "No such file"], [NODE, "--config", "none.conf"])
        check(2, ["topology", "star or mesh"], [NODE, "--config", conf("= star", "= ring")])
        check(
            2,
            ['unknown setting "engine"'],
            [NODE, "--config", conf("topology = star", "engine = bft")],
        )
        good = [NODE, "--config", conf("= star", "= star")]
        check(2, ["mine", "always, demand or never"], good + ["--mine", "now"])
        check(2, ["miners", "0 to 16"], good + ["--miners", "17"])
        for name in "listen", "request", "publish":
            check(
                2, [name, "fixed port", "tcp://*:7003"], good + ["--" + name, "tcp://127.0.0.1:*"]
            )
        check(2, ["miners", "0 to 16"], [NODE, "--config", conf("miners = 1", "miners = many")])
        check(2, ["--genesis", "missing"], [NODE, "--key", "x", "--data", "y"])
        check(2, ["--nonsense"], [NODE, "--nonsense"])
        check(
            2,
            ["listen", "nowhere", "HOST:PORT"],
            [BIN / "perch-web", "--listen", "nowhere", "--genesis", cluster.json["genesis"]],
        )
        check(2, ["bad.zpl", "quotta", "expected"], genesis("quota", "quotta"))
        check(
            2,
            ["bad.zpl", "authority", "64 hex digits"],
            genesis("        key = ", "        key = 1"),
        )
        check(2, ["bad.zpl"], genesis("perch", "porch"))
        for head, end, cause in (
            ("", "\r\n", "Windows line endings"),
            ("\ufeff", "\n", "byte order mark"),
        ):
            script = write(cluster.base / "pads", head + "#!/bin/sh" + end)
            Path(script).chmod(0o755)
            check(
                2,
                [script, cause, "sed -i"],
                [
                    BIN / "perch-controller",
                    *split("--port naha --try --driver program"),
                    "--program",
                    script,
                    "--pads",
                    "A",
                ],
            )
        others_files(cluster)
        for program in ("node", "evaluator", "wallet", "observer", "web", "controller", "airway"):
            path = BIN / f"perch-{program}"
            help_text([path])
            check(0, ["perch 2."], [path, "--version"])
        for command in set(re.findall(r"^  ([a-z-]+)  +\S", help_text([WALLET]), re.M)):
            if command != "perch-wallet":
                help_text([WALLET, command])
    scripts()


def others_files(cluster):
    """A program can use the file of another one, but finds typing mistakes."""
    files = [cluster.wallet_conf("alice"), cluster.dir / "conf/observer.conf"]
    examples = Path(SCRIPT.parent, "conf")
    for name in os.listdir(examples):
        if name.endswith(".conf"):
            files.append(
                write(
                    cluster.base / name,
                    re.sub("^# ([a-z-]+ = )", r"\1", read(examples / name), flags=re.M),
                )
            )
    wrong = write(cluster.base / "wrong.conf", "evaluatr = x\n")
    for program in ["wallet", "inquire"], ["observer"], ["web"], ["controller"]:
        command = [BIN / f"perch-{program[0]}", *program[1:]]
        for path in files:
            code, _, err = run(*command, "--chain", "coin", "--config", path)
            assert code == 2 and "unknown setting" not in err, err
        check(2, ['unknown setting "evaluatr"'], command + ["--config", wrong])
    check(0, ["all voters are up"], [BIN / "perch-observer", "--status", "--config", files[0]])


def scripts():
    """Each script explains itself, and refuses an unknown option, before it
    builds anything."""
    nothing = Path(tempfile.gettempdir(), f"perch-{os.getpid()}")
    unbuilt = {"PERCH_BIN": nothing, "PERCH_BUILD": nothing}
    for script in sorted(os.listdir(SCRIPT.parent)):
        path = Path(SCRIPT.parent, script)
        if path.is_file() and os.access(path, os.X_OK):
            check(0, [script.split(".")[0]], [path, "--help"], unbuilt)
            check(
                2, ["usage" if script != "cluster.sh" else "--help"], [path, "--nonsense"], unbuilt
            )
    assert not nothing.exists(), "a script has built something"
    options = re.findall(r"^ +(--[a-z-]+)", run(BIN / "perch-sim", "--help")[1], re.M)
    assert "--engine" in options, options
    check(
        0,
        [name + " " for name in options if name != "--usage"],
        [Path(SCRIPT.parent, "sim.sh"), "--help"],
    )


def test_files_and_ports():
    """A node reports problems with its key, its directory and its ports. It
    repairs a damaged block, and an empty disk."""
    with Cluster(nodes=3) as cluster:
        for hour in range(1, 7):
            cluster.wallet("alice", f"reserve --port naha --pad A --from +{hour}h")
        cluster.wait_agreement()
        name = cluster.follower()
        node = [NODE, "--config", cluster.conf(name)]
        key = cluster.dir / "keys" / f"{name}.key"
        data = cluster.dir / "data" / name
        check(1, ["in use by another process", data], node)
        cluster.script("stop", name)
        key.chmod(0o644)
        check(2, [key, "other users may read", "chmod 600"], node)
        key.chmod(0o600)
        check(2, ["none.key", "No such file"], node + ["--key", "none.key"])
        with socket.socket() as busy:
            busy.bind(("127.0.0.1", 0))
            busy.listen()
            where = f"tcp://127.0.0.1:{busy.getsockname()[1]}"
            check(1, [where, "in use"], node + ["--request", where])
        other = write(
            cluster.base / "other.zpl",
            read(cluster.json["genesis"]).replace("name = demo", "name = other"),
        )
        check(1, ["network", data], node + ["--genesis", other])
        mined = write(
            cluster.base / "mined.zpl",
            read(cluster.json["genesis"]).replace("main = raft", "main = pow"),
        )
        check(1, ["network", data], node + ["--genesis", mined])
        check(
            1,
            ["tcp://192.0.2.1:5555", "address of this machine"],
            node + ["--request", "tcp://192.0.2.1:5555"],
        )
        damage(cluster, name, data)
        shutil.rmtree(data)  # a new disk: the peers have everything
        cluster.script("restart", name)
        cluster.wait_agreement()


def damage(cluster, name, data):
    """Flip one bit of an acknowledged block. The node must report it, cut its
    log there, and fetch the rest from its peers."""
    log = Path(data, "log")
    path = next(Path(log, f) for f in sorted(os.listdir(log)) if f.endswith(".log"))
    with open(path, "r+b") as file:
        whole = file.read(1 << 16)
        place = whole.index(b"naha") + 1
        file.seek(place)
        file.write(bytes([whole[place] ^ 1]))
    before = len(cluster.log(name))
    cluster.script("restart", name)
    cluster.wait_agreement()
    output = cluster.log(name)[before:]
    assert re.search(r"warn +store: .*block \d+.*the rest comes from peers", output), (
        "no word of the damage: " + output
    )
    cluster.script("stop", name)


def test_wrong_data_directories():
    """A mistaken genesis must not cost the evaluator its archive, and a failed
    restore must not advise a start with an empty directory."""
    with Cluster(nodes=1) as cluster:
        slot = ["--port", "haneda", "--pad", "A", "--from", "+1h", "--for", "5m"]
        made = cluster.wallet("alice", "reserve", *slot)["receipts"][0]["reservation"]
        history = [WALLET, "history", made, "--config", cluster.dir / "wallets/alice.conf"]
        until(lambda: "confirmed" in run(*history)[1], 30, "the evaluator has a block")
        cluster.script("stop", "evaluator")

        other = write(cluster.base / "other.zpl", read(cluster.json["genesis"]) + "# other\n")
        evaluator = [BIN / "perch-evaluator", "--config", cluster.conf("evaluator")]
        check(1, ["a different network", "setting genesis"], [*evaluator, "--genesis", other])
        cluster.script("restart", "evaluator")
        until(lambda: "resuming from height" in cluster.log("evaluator"), 30, "its state is kept")

        empty = ["--config", cluster.conf("the_leader_node"), "--data", cluster.base / "empty"]
        check(1, ["nothing was restored", "setting data"], [NODE, "restore", *empty])


def test_wallets():
    """The wallet explains each refusal, and ends with the right exit code."""
    with Cluster(nodes=3) as cluster:
        alice = ["--config", cluster.wallet_conf("alice")]
        reserve = [WALLET, "reserve", *alice, "--port", "naha", "--pad", "A"]
        check(2, ["Usage"], [WALLET])
        check(2, ["dive", "no such command"], [WALLET, "dive"])
        check(2, ["--nonsense", "a command is missing"], [WALLET, "--nonsense"])
        check(2, ["dive", "コマンド"], [WALLET, "dive"], {"LC_ALL": "ja_JP.UTF-8"})
        check(0, ["no reservation has changed yet"], [WALLET, "history", *alice])
        no_such_thing(cluster, alice)
        check(2, ["--portt"], [WALLET, "reserve", *alice, "--portt", "x"])
        check(2, ["--port", "missing"], [WALLET, "reserve", *alice])
        check(2, ["+10m"], reserve + ["--from", "yesterday"])
        check(2, ["12", "32 hex digits"], [WALLET, "cancel", *alice, "12"])
        check(2, ["nobody"], reserve + ["--node", "nobody"])
        check(
            2,
            ["--evaluator", "tcp://HOST:PORT"],
            reserve + ["--evaluator", f"{1:064d}@127.0.0.1:1"],
        )
        check(1, ["unknown_reservation"], [WALLET, "cancel", *alice, NOBODY])
        check(2, ["no such chain; use main,"], reserve + ["--chain", "raft"])
        for command in (
            [BIN / "perch-observer", *alice],
            [BIN / "perch-web", "--genesis", cluster.json["genesis"]],
            [BIN / "perch-evaluator", "--config", cluster.conf("evaluator")],
        ):
            check(2, ['no chain "raft"', "use main"], command + ["--chain", "raft"])
        check(1, ["unknown_pad"], [WALLET, "reserve", *alice, "--port", "nowhere", "--pad", "A"])
        check(1, ["past"], reserve + ["--from", "2020-01-01T00:00:00Z"])
        check(1, ["past"], reserve + ["--from", "-10m"])
        check(1, ["horizon"], reserve + ["--from", "+60d"])
        check(1, ["bad_window"], reserve + ["--for", "2d"])
        check(
            1,
            ["text: byte ", "`reason` without U+200B"],
            [WALLET, "close-pad", *alice, "--port", "naha", "--pad", "A", "--reason", "ice\u200b"],
        )
        check(2, ["letters A to Z"], reserve + ["--aircraft", "X1\u200b"])
        check(2, ["at most 32 letters"], reserve + ["--aircraft", 33 * "Ｘ"])
        check(
            1,
            ["拒否", "過去"],
            reserve + ["--from", "2020-01-01T00:00:00Z"],
            {"LC_ALL": "ja_JP.UTF-8"},
        )
        made = cluster.wallet("alice", "reserve --port kansai --pad A")
        check(
            1,
            ["not_owner"],
            [
                WALLET,
                "cancel",
                "--config",
                cluster.wallet_conf("bob"),
                made["receipts"][0]["reservation"],
            ],
        )
        wrong_identity(cluster, reserve)
        unwritable_output(cluster, alice)
        cluster.script("stop", "the_leader_node")
        cluster.script("stop", "the_blue_sky")
        check(3, ["timeout", "perch-wallet status"], reserve + ["--timeout", "8s"])
        check(
            3,
            ["timeout", "perch-wallet status", "not known"],
            [WALLET, "fly", *alice, "--from", "haneda", "--to", "kansai", "--timeout", "8s"],
        )
        cluster.script("stop", "all")
        row = cluster.wallet("alice", "reserve --port naha --pad A --timeout 3s", code=3)
        assert (
            row["code"] == "unreachable"
            and len(row["id"]) == 32
            and row["result"] == row["status"] == "unknown"
        ), row
        check(3, ["evaluator"], [WALLET, "inquire", *alice, "--timeout", "2s"])


def test_ordered_only():
    """A wallet that waits for "final", and gets only "ordered", ends with
    exit code 3."""
    with Cluster(nodes=2, engine="pow", interval="500ms", bits="1f010000") as cluster:
        cluster.script("kill", "the_blue_sky")
        hours = iter(range(1, 100))

        def is_ordered():
            """On a busy machine, the miner may get no time for a block."""
            row = cluster.wallet(
                "alice", f"reserve --port naha --pad A --from +{next(hours)}h --timeout 8s", code=3
            )
            assert (row["result"], row["code"]) == ("unknown", "timeout"), row
            return row["status"] == "ordered"

        until(is_ordered, 200, "a transaction in a block")


def test_late_evaluator():
    """The evaluator is stopped for some seconds. A wallet that reserves a slot
    and then reads the history must still see the reservation."""
    with Cluster(nodes=3) as cluster:
        pid = cluster.pid("evaluator")
        os.kill(pid, signal.SIGSTOP)
        made = cluster.wallet("alice", "reserve --port naha --pad A")
        threading.Timer(2.5, os.kill, (pid, signal.SIGCONT)).start()
        rows = cluster.wallet_rows("alice", "history", made["receipts"][0]["reservation"])
        assert [row["to"] for row in rows] == ["confirmed"], rows


def no_such_thing(cluster, alice):
    """Exit code 1: the thing does not exist. Exit code 2: the request can never
    be valid. Exit code 3: the result is not known."""
    port = ["not_found", "this name or id was not found"]
    none = ["not_found", "no reservation has this id"]
    for words, arguments in (
        (port, ["inquire", "nowhere"]),
        (port, ["inquire", "nowhere", "--prove"]),
        (port, ["inquire", "nowhere", "--from", "+1h"]),
        (port, ["inquire", "naha", "--pad", "Q", "--from", "+1h"]),
        (["not_found", "no such pad"], ["inquire", "naha", "--pad", "Q"]),
        (port, ["history", "--port", "nowhere"]),
        (port, ["reserve", "--port", "nowhere"]),
        (none, ["history", NOBODY]),
        (none, ["confirm", NOBODY]),
        (none, ["amend", NOBODY, "--from", "+1h"]),
        (["granted nothing"], ["clearance", NOBODY, "--qr"]),
        (["no such reservation"], ["details", NOBODY]),
    ):
        check(1, words, [WALLET, *arguments, *alice])
    code, _, err = run(WALLET, "fly", "--from", "nowhere", "--to", "naha", *alice)
    assert code == 1 and err.count(port[0]) == 1 and port[1] in err, err
    row = cluster.wallet("alice", "inquire nowhere", code=1)
    assert (row["result"], row["code"]) == ("refused", "not_found"), row
    closed = cluster.wallet("authority", "close-pad --port naha --pad A --reason ice")
    check(
        1,
        ["not_found", "reserved nothing"],
        [WALLET, "cancel", closed["id"], "--config", cluster.wallet_conf("authority")],
    )
    check(
        1,
        ["not_found", "no pad of this port is open"],
        [WALLET, "reserve", "--port", "naha", *alice],
    )
    check(0, ["naha A  (closed)"], [WALLET, "inquire", *alice])
    for cause, window in (
        ("a closure overlaps", ["--from", "+1h"]),
        ("in the past", ["--from", "2020-01-01T00:00:00Z"]),
        ("within 30 days", ["--from", "+800h"]),
        ("1s to 24h", ["--from", "+1h", "--for", "25h"]),
    ):
        check(0, ["no pad is free", cause], [WALLET, "inquire", "naha", *window, *alice])
    cluster.wallet("authority", "open-pad --port naha --pad A")
    check(3, ["not_found", "does not have this transaction"], [WALLET, "status", NOBODY, *alice])
    for words, arguments in (
        (["--for", "longer than 0s"], ["inquire", "naha", "--from", "+1h", "--for", "0s"]),
        (["--from", "year 2100"], ["inquire", "naha", "--from", "2101-01-01T00:00:00Z"]),
        (["--for", "longer than 0s"], ["fly", "--for", "0s"]),
        (["--prove", "give PORT"], ["inquire", "--prove", "--from", "+1h"]),
        (["--quota --set", "missing"], ["set-party", "--party", "58" + "66" * 31]),
        (["--at", "LATITUDE,LONGITUDE"], ["set-port", "--name", "naha", "--at", "95,0"]),
        (["none.clearance", "No such file"], ["verify", "none.clearance"]),
    ):
        check(2, words, [WALLET, *arguments, *alice])


def unwritable_output(cluster, alice):
    """Programs report that they cannot write their output, and keep
    the old file."""
    for command in (
        [WALLET, "inquire", "naha", *alice],
        [WALLET, "inquire", "naha", "--json", *alice],
        [BIN / "perch-observer", "--status", "--config", cluster.dir / "conf/observer.conf"],
    ):
        with open("/dev/full", "wb") as full:
            done = subprocess.run(
                command, stdout=full, text=True, timeout=30, stderr=subprocess.PIPE, check=False
            )
        assert done.returncode == 3 and "disk full" in done.stderr, (
            f"{command[:2]}: {done.returncode}: {done.stderr}"
        )
    made = cluster.wallet("alice", "reserve --port naha --pad A --from +9h")
    path = cluster.base / "a.clearance"
    write = [
        WALLET,
        "clearance",
        made["receipts"][0]["reservation"],
        "--reservation",
        "--out",
        path,
        *alice,
    ]
    check(0, ["valid", path], write)
    path.with_name(f".{path.name}.new").mkdir()
    before = path.stat().st_size
    check(2, ["a.clearance", "Is a directory"], write)
    assert path.stat().st_size == before > 0, "the old file is gone"


def wrong_identity(cluster, reserve):
    """The wallet reports an unknown key, a wrong passphrase, and the genesis
    of another network."""
    key = cluster.base / "carol.key"
    check(0, ["carol.key"], [WALLET, "key", "new", "--out", key])
    check(2, ["carol.key", "never overwritten"], [WALLET, "key", "new", "--out", key])
    check(1, ["role"], reserve + ["--key", key])
    locked = cluster.base / "locked.key"
    check(0, [], [WALLET, "key", "new", "--out", locked], {"PERCH_PASSPHRASE": "a word"})
    check(2, ["PERCH_PASSPHRASE"], [WALLET, "key", "show", "--key", locked])
    check(
        2,
        ["wrong passphrase"],
        [WALLET, "key", "show", "--key", locked],
        {"PERCH_PASSPHRASE": "another"},
    )
    other = write(
        cluster.base / "other.zpl",
        read(cluster.json["genesis"]).replace("name = demo", "name = other"),
    )
    check(
        3,
        ["network", "same genesis file on both sides"],
        reserve + ["--genesis", other, "--timeout", "8s"],
    )


def test_controllers():
    """A controller waits until its port is registered. Another one reports that
    its key is not that of its port."""
    with Cluster(nodes=1) as cluster:
        # The controller of a new port may be on the ledger already.
        early = cluster.new_wallet("early")
        for what, code in (("controller", 0), ("port", 0), ("port", 1)):
            cluster.wallet(
                "authority",
                "register",
                what,
                *split(f"--name early --party {early} --pads A --at -1.5,2"),
                code=code,
            )
        cluster.wallet("naha", "set-port --name naha --at '26.2, 127.6'")
        places = {
            port["name"]: (port["latitude"], port["longitude"])
            for port in cluster.wallet("alice", "inquire")["ports"]
        }
        assert places == {
            "early": (-1.5, 2),
            "haneda": (35.5494, 139.7798),
            "kansai": (34.4347, 135.244),
            "naha": (26.2, 127.6),
        }
        key = cluster.base / "tower.key"
        check(0, [], [WALLET, "key", "new", "--out", key])
        command = [
            BIN / "perch-controller",
            "--driver",
            "sim",
            "--genesis",
            cluster.json["genesis"],
            "--key",
            key,
            "--evaluator",
            "{key}@{request}".format(**cluster.json["evaluator"]),
        ]

        def controller(port):
            log = open(cluster.base / port, "w+", encoding="utf-8")
            return subprocess.Popen(
                command + ["--port", port, "--sim-world", cluster.base / "world"],
                stdout=log,
                stderr=log,
            )

        def in_log(port, words):
            return read(cluster.base / port).count(words)

        with controller("nara") as new, controller("naha") as wrong:
            try:
                until(
                    lambda: in_log("naha", "not the key of this port's"), 20, "whose key it is not"
                )
                until(lambda: in_log("nara", "has no port nara;"), 20, "no port")
                public = cluster.wallet("alice", "key show", key)["key"]
                cluster.wallet("authority", f"register port --name nara --party {public} --pads A")
                until(lambda: in_log("nara", "pad nara/A"), 20, "the new port")
                rows = read(cluster.base / "nara").split("\n")
                assert (
                    not any(
                        "has no port nara;" in row and row[-40:] == after[-40:]
                        for row, after in zip(rows, rows[1:])
                    )
                    and in_log("nara", "not the key of") == 0
                ), rows
            finally:
                new.terminate()
                wrong.terminate()


def test_launcher():
    """run/cluster.sh names each mistake, and leaves no process and
    no directory behind."""
    with Cluster(nodes=3) as cluster:
        for words, arguments in (
            (["no such command"], ["fly"]),
            (["--nodes 0", "1 to 16"], ["up", "--nodes", "0"]),
            (["--nodes needs a value"], ["up", "--nodes"]),
            (["no such command: fly"], ["help", "fly"]),
            (["--engine coin"], ["up", "--engine", "coin"]),
            (["--mine now"], ["up", "--mine", "now"]),
            (["--interval 2"], ["up", "--interval", "2"]),
            (["--topology"], ["up", "--topology", "ring"]),
            (["no such option"], ["up", "--colour", "red"]),
            (["no such option: --colour"], ["--colour"]),
            (["--nodes 99"], ["up", "--nodes=99"]),
            (["use --max-faulty"], ["up", "--liars", "1"]),
            (["use --chaos"], ["up", "--cuttable"]),
            (["double quote"], ["up", "--dir", cluster.base / 'a"b']),
            (["needs a name"], ["kill", "--dir", cluster.dir]),
            (["nobody", "the_blue_sky"], ["kill", "nobody", "--dir", cluster.dir]),
        ):
            check(2, words, [SCRIPT, *arguments])
        check(1, ["is up already", "down --dir"], [SCRIPT, "up", "--dir", cluster.dir])
        check(1, ["holds no cluster"], [SCRIPT, "status", "--dir", cluster.base])
        used = cluster.json["nodes"][0]["request"].split(":")[-1]
        second = cluster.base / "second"
        check(
            1, [f"TCP port {used} is in use"], [SCRIPT, "up", "--dir", second, "--port-base", used]
        )
        check(
            2,
            ["65530 to 65547 are not all TCP ports"],
            [SCRIPT, "up", "--dir", second, "--port-base", "65530"],
        )
        assert not second.exists(), "a directory was left behind"
        assert not processes(second), "something was started all the same"
        interrupted(second)
        cluster.script("down")
        check(
            1, ["holds a cluster of 3 nodes"], [SCRIPT, "up", "--nodes", "4", "--dir", cluster.dir]
        )
        check(
            1, ["another --max-faulty"], [SCRIPT, "up", "--max-faulty", "1", "--dir", cluster.dir]
        )
        check(
            0, [], [SCRIPT, "up", "--dir", cluster.dir, "--engine", "ordered"]
        )  # an alias of raft
        cluster.script("down")
        lock = cluster.dir / "lock"
        lock.unlink()
        lock.mkdir()
        check(1, [f"cannot write {lock}"], [SCRIPT, "up", "--dir", cluster.dir])
        os.rmdir(lock)
        for path in ("conf/evaluator.conf", "pids/evaluator"):
            path = cluster.dir / path
            if Path(path).exists():
                Path(path).unlink()
            Path(path).mkdir()
            check(
                1,
                [f"cannot write everything to {cluster.dir}", "disk"],
                [SCRIPT, "up", "--dir", cluster.dir],
            )
            assert not processes(cluster.dir), "something was left running"
            os.rmdir(path)
        conf = cluster.dir / "keys/the_blue_sky.key"
        conf.chmod(0o644)
        check(1, ["the_blue_sky ended", "chmod 600"], [SCRIPT, "up", "--dir", cluster.dir])
        assert not processes(cluster.dir), "a failed up left something running"


def interrupted(second):
    """Ctrl-C stops a cluster that is starting. It can be started again later,
    with the engine that it was made with. Then its page answers at once."""
    slow = Path(f"{second}-bin")  # with a `status` that never ends, and a slow start
    slow.mkdir()
    wrap_programs(
        slow, {"perch-wallet": "[ $1 != status ] || exec sleep 60", "perch-evaluator": "sleep 1"}
    )
    base, ports_name = reserve_ports()
    with subprocess.Popen(
        [
            SCRIPT,
            *split("up --nodes 2"),
            "--dir",
            second,
            *split(f"--engine compare --port-base {base}"),
        ],
        env={**os.environ, "PERCH_BIN": slow},
        text=True,
        stderr=subprocess.PIPE,
        start_new_session=True,
    ) as begun:
        until(lambda: processes(second / "conf/evaluator"), 30, "the last one")
        os.killpg(begun.pid, signal.SIGINT)
        output = begun.stderr.read()
    assert begun.returncode == 130 and "interrupted" in output, f"{begun.returncode}: {output}"
    assert not processes(second), "Ctrl-C left something running"
    check(1, ["made with --engine compare"], [SCRIPT, "up", "--dir", second, "--engine", "raft"])
    code, out, err = run(SCRIPT, "up", "--web", "--dir", second, seconds=30)
    assert code == 0, out + err
    with urllib.request.urlopen(re.search("http://[^ #]*", out)[0]) as page:
        assert page.status == 200, page
    check(0, [], [SCRIPT, "down", "--dir", second])
    ports_name.close()
    shutil.rmtree(second)
