"""tests/system/test_new_network.py -- perch-wallet new-network: its files, its
refusals, and a network that runs from its folders.
"""

# test: short sanitized needs=web

import contextlib
import hashlib
import json
import os
import re
import resource
import shutil
import signal
import subprocess
import tempfile
import urllib.request
from pathlib import Path
from shlex import split

from cluster import BIN, reserve_ports, run, until
from handbook import install_below
from web_session import bearer, sign_in

WALLET = BIN / "perch-wallet"
LIST = """network islands
node blue 192.0.2.1
evaluator chart chart.example
authority
"""


@contextlib.contextmanager
def folder():
    with tempfile.TemporaryDirectory(prefix="perch-test-") as name:
        yield Path(name)


def make(base, text, *words, **more):
    (base / "list").write_bytes(text.encode())
    return run(WALLET, "new-network", "list", *words, cwd=base, **more)


def new_key(base, name, *words):
    """Make NAME.key and NAME.pub. Return the public key and the seed."""
    _, out, _ = run(WALLET, "key", "new", base / (name + ".key"), *words)
    (base / (name + ".pub")).write_text(out)
    return re.findall("[0-9a-f]{64}", (base / (name + ".key")).read_text())


def files(base):
    return {str(path.relative_to(base)) for path in base.rglob("*") if path.is_file()}


def test_folders_and_keys():
    """Only a party without a public key gets a secret one."""
    with folder() as base:
        keys = [
            new_key(base, "a")[0],
            new_key(base, "b", "--json")[0],
            new_key(base, "c", "--lang", "ja")[0],
        ]
        code, out, err = make(
            base,
            "\ufeff"
            + f"""# A list from Windows: ñ
network islands time=2026-01-01T00:00:00Z
node blue\t2001:DB8:0::1 key={keys[0]}   # no port
node white [2001:db8::1]:7004 key=b.pub
evaluator chart chart.example on=blue key=c.pub
port haneda pads=A/north,B at=35.5,-139.7 lead=1m
pad haneda/A at=353000.0N1394200.0W elevation=-2
operator alice on=desk quota=7
authority on=desk
page view perch.example""".replace("\n", "\r\n"),
            umask=0,
        )
        assert code == 0, err

        top = base / "islands"
        secrets = {"haneda/controller.key", "desk/alice.key", "desk/authority.key", "view/web.key"}
        genesis = (top / "genesis.zpl").read_text()
        assert {f for f in files(top) if f.endswith(".key")} == secrets, files(top)
        for name in secrets:
            assert (top / name).stat().st_mode & 0o777 == 0o600, name
        for machine in "blue", "white", "haneda", "desk", "view":
            assert (top / machine / "genesis.zpl").read_text() == genesis, machine

        for part in (
            *keys,
            '"tcp://[2001:db8::1]:7003"',
            "group = north",
            'peer = "tcp://[2001:db8::1]:7006"',
            "quota = 7",
            "longitude = -139.7",
            "longitude = -139.7000000\n                elevation = -2.0",
            "lead = 1m",
            "2026-01-01T00:00:00Z",
        ):
            assert part in genesis, f"{part} is not in {genesis}"
        assert "haneda/A in degrees is 35.5000000,-139.7000000, at -2.0 m" in out, out
        assert out.count("SECRET") == len(secrets), out
        assert "of white beside node.conf, as node.key" in out, out
        assert hashlib.blake2b(genesis.encode(), digest_size=32).hexdigest() in out, out
        assert '"tcp://*:7100"' in (top / "blue/evaluator.conf").read_text(), (
            "an evaluator with a name listens on all interfaces"
        )

        code, _, err = run(BIN / "perch-controller", "--config", top / "haneda/controller.conf")
        assert code == 2 and "--driver: missing" in err, (
            "pads are simulated only on request: " + err
        )


def test_lists_of_evaluators():
    """The nodes name the evaluators that all can reach. Only a party with its own gets a list."""
    with folder() as base:
        code, _, err = make(
            base,
            """network islands
node blue blue.example
evaluator chart chart.example
evaluator own localhost on=desk
evaluator spare spare.example
port haneda pads=A
operator alice on=desk
authority""",
        )
        assert code == 0, err
        text = {
            path.parent.name + "/" + path.stem: path.read_text() for path in base.rglob("*.conf")
        }
        keys, hosts = zip(*re.findall(r"(\w{64})@tcp://(.*?):", text["desk/alice"]))
        assert hosts == ("localhost", "chart.example", "spare.example"), text
        assert tuple(re.findall("evaluator-key = (.*)", text["blue/node"])) == keys[1:], text
        assert 'announce = "tcp://chart.example:7100"' in text["chart/evaluator"], text
        assert "evaluator" not in text["haneda/controller"], text


def test_protocol_version():
    """A new network starts at the newest version, unless its list names another."""
    newest = int(run(WALLET, "--version")[1].split("protocol version ")[1])
    for option, version in ("", 4), (" protocol-version=1", 1), (" protocol-version=3", 3):
        with folder() as base:
            printed = make(base, LIST.replace("islands", "islands" + option))[1]
            assert ("cannot operate flights" in printed) == (version < newest), printed
            genesis = (base / "islands/genesis.zpl").read_text()
            assert f"protocol-version = {version}\n" in genesis, genesis

    with folder() as base:
        _, out, err = make(base, LIST.replace("islands", "islands protocol-version=2"), "--json")
        assert "cannot operate flights" in err and "cannot operate flights" not in out, out + err


def test_default_quota():
    for option, quota in ("", 120000), (" quota=500", 500):
        with folder() as base:
            make(base, LIST.replace("islands", "islands" + option))
            genesis = (base / "islands/genesis.zpl").read_text()
            assert re.findall(r"quota = (\d+)", genesis) == [str(quota)], genesis


def test_safe_defaults():
    """No single node or key is trusted if the list has enough of them."""
    for nodes, keys, options, engine, faulty, approvals, down in (
        (3, 1, "", "raft", 0, 1, 1),
        (3, 2, "", "raft", 0, 2, 1),
        (4, 3, "", "bft", 1, 2, 1),
        (6, 4, "engine=bft", "bft", 1, 3, 2),
        (16, 17, "", "bft", 5, 8, 5),
        (7, 2, "engine=raft approvals=2", "raft", 2, 2, 2),
        (5, 3, "max-faulty=0 approvals=1", "bft", 0, 1, 2),
    ):
        text = "\n".join(
            [
                f"network islands {options}",
                *(f"node n{i} h{i}" for i in range(nodes)),
                *(f"authority a{i}" for i in range(keys)),
            ]
        )
        with folder() as base:
            _, out, err = make(base, text)
            good, _, bad = out.partition("It does not withstand")
            assert f"down: {down} of {nodes}" in good, out + err
            assert ("One node that is Byzantine" in bad) == (faulty == 0), out
            assert ("One misused" in bad) == (approvals == 1), out
            assert ("One more authority key" in bad) == (keys == approvals > 1), out

            found = dict(re.findall(r"(\S+) = (.*)", (base / "islands/genesis.zpl").read_text()))
            assert (found["main"], found["max-faulty"], found.get("approvals")) == (
                engine,
                str(faulty),
                str(approvals) if approvals > 1 or "approvals" in options else None,
            ), found

            _, out, _ = make(base, text, "--json", "--out", "again")
            assert json.loads(out)["withstands"] == {
                "nodes_down": down,
                "nodes_lying": faulty,
                "keys_stolen": approvals - 1,
                "keys_lost": keys - approvals,
            }, out


def mistakes(public, seed):
    """Return wrong lists, each with the start of its message."""
    many = "".join(f"node n{i} h{i}\n" for i in range(16))
    spot, beside = "at=1.00000,2.00000 elevation=5", "at=1.00002,2.00000 elevation=5"
    cases = [
        ("nod white h", '5: "nod" is unknown'),
        ("node white", '5: this line is incomplete; write it like "node'),
        ("port haneda", "5: this line is incomplete"),
        ("observer Blue", "5: line 2 has the name blue"),
        ("node white h on=blue", "5: line 2 has the file blue/node.conf"),
        ("observer node on=blue", "5: line 2 has the file blue/node.conf"),
        ("node white 192.0.2.1:7003", "5: line 2 uses TCP port 7003"),
        ("page view CHART.example:7100", "5: line 3 uses TCP port 7100"),
        ("page view 0.0.0.0:7002 on=blue", "5: line 2 uses TCP port 7002"),
        ("page a h\npage b h", "6: line 5 uses TCP port 8080"),
        ("node a 1::1\nnode b [1::0:1]", "6: line 5 uses TCP port 7001"),
        ("node a localhost", "5: nodes on other machines cannot reach"),
        ("node white h:65534", "5: h:65534: use a TCP port from 1 to"),
        ("node white 192.0.2.300", "5: 192.0.2.300: an IPv4 address has"),
        ("node white tcp://h:1", "5: tcp://h:1: expected HOST:PORT"),
        ("node white ::", "5: ::: other machines must be able to connect"),
        ("node white fe80::1", "5: fe80::1: a link-local address"),
        ("observer ../up", '5: "../up" is not a valid name'),
        ("observer desk on=/tmp", '5: "/tmp" is not a valid name'),
        ("observer -rf", '5: "-rf" is not a valid name'),
        ("observer desk tier=1", '5: "tier" is not expected'),
        ("observer desk on=a on=b", "5: on= appears twice"),
        ("observer\u3000desk", "5: character 9 is not plain ASCII"),
        ("network other", "5: line 1 already defines the network"),
        ("port p pads=A, B", "5: pads= has a wrong value"),
        ("port p pads=A,A", "5: ports/p/pads/A: this entry appears twice"),
        ("port p pads=A at=91,0", "5: ports/p/latitude: expected degrees"),
        ("pad p at=1.00000,2.00000 elevation=5", "5: this line is incomplete"),
        ("pad p/A at=1.00000,2.00000", "5: elevation=: the pad's elevation is missing"),
        ("pad p/A at=1.0000,2.0000 elevation=5", "5: at=: too few digits"),
        (f"port p pads=A/B\npad p/B {spot}", "6: no port has this pad"),
        (f"pad p/A {spot}\npad p/A {spot}", "6: line 5 has the position of this pad"),
        (f"pad p/A {spot}\nport p pads=A at=1,-2", "5: the pad is 444"),
        (f"port p pads=A,B\npad p/A {spot}\npad p/B {spot}", "7: ports/p/pads/B: an earlier"),
        (f"port p pads=A,B\npad p/A {spot}\npad p/B {beside}", "7: this pad is less than 10 m"),
        (f"port p pads=A\nport q pads=A\npad p/A {spot}\npad q/A {beside}", "8: ports/q/pads/A: a"),
        ("port p pads=A driver=simm", "5: driver= has a wrong value"),
        ("operator o tier=8", "5: operators/o/tier: expected"),
        (f"observer a key={public}\nobserver b key=a.pub", "6: line 5 has the same key"),
        ("observer a key=a.key", "5: key= refers to a secret key"),
        ("observer a key=seed", "5: key= refers to a secret key"),
        ("observer a key=two", "5: key= needs one public key"),
        ("observer a key=none.pub", "5: cannot read the file given as key="),
        ("observer a key=/dev/zero", "5: cannot read the file given as key="),
        (f"observer a key={seed}", "5: key= is not a valid public key"),
        (f"observer a key={seed[1:]}", "5: key= needs one public key"),
        (f"observer a key={seed}.", "5: cannot read the file given as key="),
        (f"observer a {seed}", '5: "..." is not expected'),
        (f"node a {seed}", "5: this line is incomplete"),
        (seed, '5: "..." is unknown'),
        (many, "20: a genesis has at most 16 nodes"),
    ]
    return [(LIST + lines, words) for lines, words in cases] + [
        (LIST.replace(old, new), words)
        for old, new, words in (
            ("islands", "i max-faulty=1", "1: perch/max-faulty: the value 1 needs"),
            ("islands", "i engine=bft", "1: the number of Byzantine"),
            ("islands", "i protocol-version=99", "1: perch/protocol-version"),
            ("islands", "i approvals=2", "1: perch/approvals: the authority"),
            ("islands", "i approvals=0", "1: perch/approvals: expected"),
            ("islands", "i engine=paxos", "1: engine= has a wrong value"),
            ("chart.example", "localhost", "3: authority (line 4) cannot"),
            ("authority", "", ' a line is missing; add one like "auth'),
            (
                "evaluator chart chart.example",
                "port p pads=A",
                ' a line is missing; add one like "evaluator',
            ),
        )
    ]


def test_refusals():
    """Each mistake names its line, repeats no secret, and leaves no file."""
    with folder() as base:
        public, seed = new_key(base, "a")
        (base / "seed").write_text("seed " + public)
        (base / "two").write_text(public + "\n" + public)

        before = {*os.listdir(base), "list"}
        for text, words in mistakes(public, seed):
            code, out, err = make(base, text)
            assert code == 2 and "list:" + words in err and not out, f"{text!r}: {out}{err}"
            assert not re.search("[0-9a-f]{16}", err), err
            assert set(os.listdir(base)) == before, os.listdir(base)

        _, _, err = make(base, LIST + "observer blue", "--lang", "ja")
        assert "2 行目" in err, err


def test_seed_is_not_sent():
    """No command puts a secret seed into a transaction."""
    with folder() as base:
        public, seed = new_key(base, "a")
        make(base, LIST.replace("192.0.2.1", "127.0.0.1:1"))
        for words in (
            ("register", "operator", "--name", "a", "--party"),
            ("replace-key", "--party", public, "--by"),
            ("set-node", "--name", "a", "--role", "none", "--node-key"),
        ):
            code, out, err = run(
                WALLET,
                *words,
                seed,
                "--evaluator=",
                "--config",
                base / "islands/authority/authority.conf",
            )
            assert code == 2 and "not a valid public key" in err, out + err
            assert seed not in out + err, out + err


def test_from_a_pipe():
    """A pipe has no folder, so its paths start at the working directory."""
    with folder() as base:
        public, _ = new_key(base, "a")
        for number, pipe in enumerate(("/dev/stdin", "/proc/self/fd/0")):
            code, _, err = run(
                WALLET,
                "new-network",
                pipe,
                "--out",
                str(number),
                input=LIST + "observer a key=a.pub",
                cwd=base,
            )
            assert code == 0, err
            _, out, err = run(
                WALLET, "key", "show", "--config", pipe, input="key = a.key\n", cwd=base
            )
            assert public in out, out + err


def test_pad_program():
    """The controller starts the program beside its settings, and not one of
    the same name in the working directory."""
    with folder() as base:
        for place in base, base / "a port":
            place.mkdir(exist_ok=True)
            (place / "pads").write_text(f"#!/bin/sh\necho >'{place}/ran'\n")
            (place / "pads").chmod(0o755)

        for command, words, place in (
            ("./pads", (), base / "a port"),
            ("sh ./pads", (), base / "a port"),
            ("./pads", ("--program", "./pads"), base),
        ):
            (base / "a port/conf").write_text(f'program = "{command}"\n')
            with subprocess.Popen(
                [
                    BIN / "perch-controller",
                    *split("--try --port p --driver program --config 'a port/conf'"),
                    *words,
                ],
                cwd=base,
                stdin=subprocess.PIPE,
            ):
                until(lambda: list(base.rglob("ran")), 20, "the program runs")
            assert list(base.rglob("ran")) == [place / "ran"], files(base)
            (place / "ran").unlink()


def test_wrong_key_files():
    """A service whose key file is not that of the list says so."""
    with folder() as base, contextlib.ExitStack() as stack:
        first, claim = reserve_ports()
        stack.enter_context(claim)
        make(
            base,
            f"""network islands
            node blue 127.0.0.1:{first}
            evaluator chart 127.0.0.1:{first + 3} on=blue
            page view 127.0.0.1:{first + 4} on=blue
            authority""",
        )
        new_key(base, "wrong")

        def command(service, *words):
            return [
                BIN / f"perch-{service}",
                *words,
                "--config",
                base / f"islands/blue/{service}.conf",
            ]

        wrong = "--key", base / "wrong.key"
        run(*command("node", "init"))
        code, _, err = run(*command("node", *wrong))
        assert code == 2 and "wrong.key: no node of the genesis" in err, err

        for service, words in ("node", ()), ("evaluator", wrong), ("web", wrong):
            log = stack.enter_context(open(base / service, "w"))
            process = subprocess.Popen(command(service, *words), stderr=log)
            stack.callback(process.wait)
            stack.callback(process.kill)
        for service in "evaluator", "web":
            until(
                lambda: "correct the setting key" in (base / service).read_text(),
                20,
                service + " blames its key",
            )


def test_all_or_nothing():
    """An old folder stays as it is, and a failed write leaves no new one."""

    def small_files():
        signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
        resource.setrlimit(resource.RLIMIT_FSIZE, (200, 200))

    with folder() as base:
        code, _, err = make(base, LIST, preexec_fn=small_files)
        assert code == 2 and "cannot write the folder islands" in err, err
        assert os.listdir(base) == ["list"]

        assert make(base, LIST, "--out", "net/")[0] == 0, "no folder"
        (base / "link").symlink_to("nowhere")
        before = {name: (base / name).read_bytes() for name in files(base)}
        for name in "net", "link", "list":
            code, _, err = make(base, LIST, "--out", name)
            assert code == 2 and "never overwritten" in err, err
        assert before == {name: (base / name).read_bytes() for name in files(base)}, (
            "a file has changed"
        )


def test_interrupted():
    """Ctrl-C leaves no draft with secret keys."""
    with folder() as base:
        (base / "list").write_text(LIST)
        # A passphrase makes each key slow.
        with subprocess.Popen(
            [WALLET, "new-network", "list"],
            cwd=base,
            env={"PERCH_PASSPHRASE": "x"},
            stdout=subprocess.DEVNULL,
        ) as wallet:
            while os.listdir(base) == ["list"] and wallet.poll() is None:
                os.sched_yield()
            wallet.send_signal(signal.SIGINT)
        assert set(os.listdir(base)) == {"list", "islands"}, os.listdir(base)
        assert "sealed" in (base / "islands/blue/node.key").read_text(), "the key has no passphrase"


def install(source, service, root):
    """Run the package's perch-setup, with `root` in place of /. Return the
    settings file, and the service's standard input."""
    install_below(root)
    script = f"perch-setup {service}"
    if service == "node":
        script += f" && perch-node init --config {root}/etc/perch/node.conf"
    code, _, err = run(
        "bash", "-c", script, cwd=source, env={"PATH": f"{root}/bin:{BIN}:{os.environ['PATH']}"}
    )
    assert code == 0, script + err
    shutil.rmtree(source)
    key = root / "etc/perch/controller.key"
    return (root / f"etc/perch/{service}.conf", key if service == "controller" else os.devnull)


def answers(url):
    with contextlib.suppress(OSError), urllib.request.urlopen(url, timeout=20):
        return True
    return False


def run_network(place):
    """Start each service with the settings that place() returns, from another
    working directory. Then reserve, and ask the page."""
    with folder() as base, contextlib.ExitStack() as stack:
        first, claim = reserve_ports()
        stack.enter_context(claim)
        code, out, err = make(
            base,
            f"""network islands
            node blue 127.0.0.1:{first}
            evaluator chart localhost:{first + 3}
            page view 127.0.0.1:{first + 4}
            port haneda pads=A driver=sim
            operator alice
            authority""",
            "--json",
        )
        assert code == 0 and len(json.loads(out)["parties"]) == 6, out + err
        top = (base / "islands").rename(base / "a copy")
        (base / "elsewhere").mkdir()

        started = []
        for machine, service in (
            ("blue", "node"),
            ("chart", "evaluator"),
            ("haneda", "controller"),
            ("view", "web"),
        ):
            conf, key = place(top / machine, service, base)
            started.append(
                subprocess.Popen(
                    [BIN / f"perch-{service}", "--config", conf],
                    cwd=base / "elsewhere",
                    stdin=stack.enter_context(open(key)),
                )
            )
            stack.callback(started[-1].wait)
            stack.callback(started[-1].kill)

        alice = "--config", top / "alice/alice.conf", "--timeout", "60s"
        for words in (("reserve", "--port", "haneda", "--from", "+1h"), ("inquire", "haneda")):
            code, out, err = run(WALLET, *words, *alice, cwd=base / "elsewhere")
            assert code == 0, out + err
        until(
            lambda: answers(f"http://127.0.0.1:{first + 4}/healthz"),
            20,
            "the page follows the node",
        )
        page = f"http://127.0.0.1:{first + 4}"
        log = page + "/api/v1/flight-log.csv?aircraft=JA01"
        assert not answers(log), "a new network is closed"
        status, session = sign_in(page, top / "alice/alice.conf")
        assert status == 200, session
        token = session["token"]
        until(
            lambda: answers(urllib.request.Request(log, headers=bearer(token))),
            60,
            "the page has its evaluator",
        )
        assert all(one.poll() is None for one in started), "a service ended"
        assert not files(base / "elsewhere")


def test_from_any_directory():
    def place(source, service, _):
        conf = source / (service + ".conf")
        if service == "node":
            run(BIN / "perch-node", "init", "--config", conf)
        return conf, os.devnull

    run_network(place)


def test_in_the_package_folders():
    run_network(install)
