"""tests/system/test_certificate.py -- certificates and clearance files, and evidence
against a node that signs two blocks at one height. A client that was written
from schemas/protocol.md alone verifies them.
"""

# test: ci needs=qr

import fcntl
import itertools
import os
import pty
import re
import shutil
import struct
import subprocess
import termios
from pathlib import Path
from shlex import split

import zmq

import lines
import pyclient
from clearances import World, clear, svg_modules
from cluster import BIN, Cluster, json, run, until
from pyclient import expect_refused, must, pack, unpack


def fetch_certificate(world, link, height, chain=0):
    """Fetch a certificate and verify it. Return its signers
    and its statement."""
    name, certificate = link.ask("certificate_query", chain=chain, height=height)
    must(name == "certificate", "not a certificate: " + name)
    signers, statement = pyclient.check_certificate(world.network, certificate)
    must(statement["height"] == height, "of another height")
    must(signers <= set(world.keys.values()), "signed by an unknown key")
    return signers, statement


def block_hash(world, link, height):
    _, blocks = link.ask("blocks_query", chain=0, blocks_max=1, **{"from": height})
    digest, header, _ = pyclient.check_block(
        world.network, set(world.keys.values()), blocks["blocks"][0]
    )
    return digest, header["state_root"]


def test_certificates():
    """Every node has a certificate for every final block, and keeps it while no
    majority is up."""
    with Cluster(nodes=3) as running:
        world = World(running)
        heights = [world.reserve(10 + 20 * i) for i in range(3)]
        running.wait_agreement()
        for name in world.names:
            link = world.link(name)
            for height in [1] + heights:
                signers, statement = fetch_certificate(world, link, height)
                must(len(signers) >= 2, f"signed by {len(signers)} of 3")
                must(
                    block_hash(world, link, height) == (statement["hash"], statement["state_root"]),
                    "which block",
                )
            expect_refused(
                "behind",
                lambda at=link: at.ask("certificate_query", chain=0, height=heights[-1] + 1000),
            )
            expect_refused(
                "not_found", lambda at=link: at.ask("certificate_query", chain=0, height=0)
            )
        # One of three nodes is no majority, but it still sends the certificates
        # that it has.
        last = heights[-1]
        for name in world.names[1:]:
            running.script("kill", name)
        link = world.link(world.names[0])
        fetch_certificate(world, link, last)
        running.script("kill", world.names[0])
        running.script("restart", world.names[0])
        link = world.link(world.names[0])
        for name in world.names[1:]:
            running.script("restart", name)
        until(lambda: min(final_heights(running)) >= last, 30, "final again after all were killed")
        fetch_certificate(world, link, last)
        last = world.reserve(200)
        running.wait_agreement()
        fetch_certificate(world, link, last)


def final_heights(running):
    return [
        node["chains"][0]["final_height"] if node["chains"] else 0
        for node in running.status()["nodes"]
    ]


def test_mined():
    """With `pow`, the signatures of a majority make blocks final, also at a
    node that was down when they were sent."""
    with Cluster(nodes=3, engine="pow", interval="500ms", bits="1f010000") as running:
        world = World(running)
        until(lambda: min(final_heights(running)) >= 1, 90, "final")
        running.script("kill", world.names[2])
        before = max(final_heights(running))
        until(lambda: min(final_heights(running)[:2]) > before, 60, "final with two of three")
        running.script("restart", world.names[2])
        until(lambda: min(final_heights(running)) > before, 60, "final at who was away")
        statements = set()
        for name in world.names:
            signers, statement = fetch_certificate(world, world.link(name), 1, chain=1)
            must(len(signers) >= 2, f"signed by {len(signers)} of 3")
            statements.add((statement["hash"], statement["state_root"]))
        must(len(statements) == 1, "two blocks at one height")
        # There is a certificate for each height, although the voters may have
        # signed only a later block.
        link = world.link(world.names[0])
        for height in range(1, min(final_heights(running)) + 1):
            fetch_certificate(world, link, height, chain=1)


def sign_twice(world, name, other, height, chain=0):
    """Sign two blocks at one height with the key of `name`, which is down. Send
    both signatures to `other`."""
    byzantine = pyclient.identity_of(world.running, name)
    _, peers = world.link(other).ask("peers_query", zero=0)
    to = next(p for p in peers["peers"] if p["key"] == world.keys[other])
    socket = byzantine.connect(world.context, zmq.DEALER, to["peer"], to["key"])
    must(socket.poll(pyclient.TIMEOUT_MS, zmq.POLLOUT), "no connection")
    socket.send(byzantine.hello())
    for which in (b"one", b"two"):
        statement = pack(
            "vote_statement",
            chain=chain,
            height=height,
            hash=pyclient.h(which),
            state_root=bytes(32),
        )
        signature = byzantine.secret.sign(
            pyclient.signed_bytes("precommit", world.network, statement)
        ).signature
        socket.send(
            byzantine.envelope(
                "precommit",
                pack("precommit", body=statement, signer=byzantine.key, signature=signature),
            )
        )
    return socket


def evidence_of(world, name):
    _, answer = world.link(name).ask("evidence_query", **{"from": 0})
    must(answer["count"] == len(answer["items"]), "count")
    return answer["items"]


def expect_alarm(running, byzantine):
    """The observer must raise one alarm, which names the Byzantine node."""
    with lines.Lines(
        BIN / "perch-observer", "--genesis", running.json["genesis"], "--json"
    ) as observer:
        found = until(
            lambda: [row for _, row in observer.rows if row["event"] == "alarm"], 10, "an alarm"
        )
    must(
        found[0]["text"].startswith(byzantine + " signed two blocks") and len(found) == 1,
        f"alarms: {found}",
    )


def expect_evidence(world, name, byzantine, chain, height):
    """The node must have both signatures as evidence, and a line about them
    in its log."""
    found = until(lambda: evidence_of(world, name), 20, "evidence at " + name)
    must(len(found) == 1, f"{len(found)} cases")
    item = found[0]
    must(item["signer"] == world.keys[byzantine], "of another")
    statements = [unpack("vote_statement", item[part]) for part in ("first", "second")]
    must(
        statements[0] != statements[1]
        and all((s["chain"], s["height"]) == (chain, height) for s in statements),
        "no evidence",
    )
    for part in ("first", "second"):
        pyclient.verify(
            "precommit", world.network, item["signer"], item[part], item[part + "_signature"]
        )
    must("signed two blocks" in world.running.log(name), "nothing logged")


def keeps_evidence(world, name):
    """The node must still have the evidence after it was
    killed and restarted."""
    world.running.script("kill", name)
    world.running.script("restart", name)
    until(lambda: len(evidence_of(world, name)) == 1, 20, "evidence that outlives a crash")
    _, status = world.link(name).ask("status_query", zero=0)
    must(
        {"name": "evidence", "value": 1} in status["chains"][0]["numbers"],
        f"not in status: {status}",
    )


def test_a_double_signer():
    """A node signs two blocks at one height. All others keep both signatures,
    and the observer raises an alarm."""
    with Cluster(nodes=4) as running:
        world = World(running)
        height = world.reserve(10)
        running.wait_agreement()
        byzantine, *honest = world.names[-1:] + world.names[:-1]
        must(not any(evidence_of(world, name) for name in honest), "so early")
        running.script("kill", byzantine)
        socket = sign_twice(world, byzantine, honest[0], height + 3)
        for name in honest:
            expect_evidence(world, name, byzantine, 0, height + 3)
        socket.close()
        expect_alarm(running, byzantine)
        keeps_evidence(world, honest[0])


def final_at(world, name):
    """Return a node's final height. Ask the node itself, because the status of
    the cluster is an alarm."""
    _, status = world.link(name).ask("status_query", zero=0)
    return status["chains"][0]["final_height"]


def test_a_double_signer_who_mines():
    """The same with `pow`. The signatures of the other nodes still
    make blocks final."""
    with Cluster(nodes=4, engine="pow", interval="500ms", bits="1f010000") as running:
        world = World(running)
        until(lambda: min(final_heights(running)) >= 1, 90, "final")
        byzantine, *honest = world.names[-1:] + world.names[:-1]
        running.script("kill", byzantine)
        height = max(final_heights(running)) + 100
        socket = sign_twice(world, byzantine, honest[0], height, chain=1)
        for name in honest:
            expect_evidence(world, name, byzantine, 1, height)
        socket.close()
        expect_alarm(running, byzantine)
        keeps_evidence(world, honest[0])
        before = max(final_at(world, name) for name in honest)
        for name in honest:
            until(lambda at=name: final_at(world, at) > before, 90, name + " goes on")


def verify(running, file, *options, code="valid", language="en"):
    """Run perch-wallet verify, which needs no network. Its result must be
    `code`. Return the printed object."""
    got, out, err = run(
        BIN / "perch-wallet", "verify", file, "--json", "--lang", language, *options
    )
    must(got == (0 if code == "valid" else 1), f"ends with {got}: {err}")
    result = json.loads(out)
    must(result["code"] == code, f"{result}, not {code}")
    return result


def check_wrong_uses(running, file, port):
    """`verify` must refuse the file for each wrong use with another code, and
    also if a byte was changed. Return the file's content."""
    ours = ("--genesis", running.json["genesis"])
    for options, code in (
        (("--pad", "Z"), "wrong_pad"),
        (("--port", "x"), "wrong_port"),
        (("--aircraft", "JA002P"), "wrong_aircraft"),
        (("--movement", "departure"), "wrong_movement"),
        (("--at", "+1h"), "expired"),
        (("--at", "2026-01-01T00:00:00Z"), "early"),
    ):
        english = verify(running, file, *ours, *options, code=code)
        japanese = verify(running, file, *ours, *options, code=code, language="ja")
        must(english["text"] != japanese["text"] and english["port"] == port, "text")
    text = Path(running.json["genesis"]).read_text(encoding="utf-8")
    other = running.base / "other.zpl"
    other.write_text(text + "# another network\n", encoding="utf-8")
    verify(running, file, "--genesis", other, code="network")
    data = Path(file).read_bytes()
    changed = running.base / "changed"
    for at in list(range(0, len(data), 97)) + [len(data) - 1]:
        changed.write_bytes(data[:at] + bytes([data[at] ^ 1]) + data[at + 1 :])
        got, out, _ = run(BIN / "perch-wallet", "verify", changed, *ours, "--reservation")
        must(got == 1, f"byte {at} may be changed: {out}")
    return data


def run_in_terminal(columns, rows, *command):
    """Run a command in a terminal of this size.
    Return the exit code and the output."""
    terminal, inside = pty.openpty()
    fcntl.ioctl(inside, termios.TIOCSWINSZ, struct.pack("4H", rows, columns, 0, 0))
    with subprocess.Popen(command, stdin=inside, stdout=inside, stderr=inside) as process:
        os.close(inside)
        out = b""
        try:
            while True:
                out += os.read(terminal, 65536)
        except OSError:  # the program has ended
            os.close(terminal)
    return process.returncode, out.decode()


def drawn_modules(text):
    """Return the black modules of a QR code in a terminal, as {(x, y)}."""
    rows = [
        row
        for row in re.sub("\x1b[^m]*m", "", text).splitlines()
        if set(row) <= set(" \u2584\u2580\u2588")
    ]
    return {
        (x, 2 * y + half)
        for y, row in enumerate(rows)
        for x, block in enumerate(row)
        for half in (0, 1)
        if block in ("\u2588", "\u2580\u2584"[half])
    }


def check_qr(running, reservation):
    """A clearance becomes a picture, and is drawn in a terminal that is large
    enough."""
    command = (
        BIN / "perch-wallet",
        "clearance",
        reservation,
        "--config",
        running.wallet_conf("alice"),
        "--qr",
    )
    code, out = run_in_terminal(80, 24, *command)
    must(
        code == 2
        and "this terminal has 80 and 24" in out
        and "--qr FILE.png" in out
        and "\u2588" not in out,
        "too small: " + out,
    )
    saved = running.base / "saved"
    code, out = run_in_terminal(80, 24, *command, "--out", saved)
    must(
        code == 2 and f"written to {saved}" in out and saved.stat().st_size > 0,
        "not saved without a code: " + out,
    )
    columns, rows = map(int, re.search(r"(\d+) columns and (\d+) rows", out).groups())
    code, out = run_in_terminal(columns, rows, *command)
    must(code == 0 and out.count("\n") < rows, f"not drawn: {out}")
    drawn = drawn_modules(out)
    code, out, err = run(*command)
    must(code == 0 and drawn_modules(out) == drawn, "in a pipe: " + err)
    svg, png = (running.base / f"code{end}" for end in (".svg", ".png"))
    for more in ([svg], ["--json", "--out", f"{svg}.clearance"]):
        code, _, err = run(*command, *more)
        must(code == 0, "picture: " + err)
    must(svg_modules(svg) == drawn and len(drawn) > 1000, "another code")
    code, out, err = run(*command[:-1], f"--qr={png}")
    must(code == 0 and f"written to {png}" in out, "no file named: " + err)
    with open(png, "rb") as file:
        head = file.read(24)
    must(
        head[:8] == b"\x89PNG\r\n\x1a\n"
        and struct.unpack(">2I", head[16:]) == (3 * columns, 3 * columns),
        "png",
    )


def check_texts(running, data):
    """`verify` accepts what phones and QR readers return as text."""
    text = pyclient.base45(data)
    file = running.base / "text"
    for given, code in (
        (text, "valid"),
        (f" \n{text.lower()}\r\n", "valid"),
        (text[:-1], "encoding"),
        (text + "0", "encoding"),
        (text[:300] + "\n" + text[300:], "encoding"),
        (data.decode("latin-1"), "encoding"),
    ):
        with open(file, "w", encoding="utf-8", newline="") as out:
            out.write(given)
        verify(running, file, "--genesis", running.json["genesis"], code=code)


def test_valid_offline():
    """A clearance file is valid while every node is down."""
    with Cluster(nodes=3) as running:
        world = World(running)
        port = running.json["ports"][0]
        row = running.wallet(
            "alice",
            f"reserve --port {port['name']} --pad {port['pads'][0]} --from +10s --for 5m "
            "--aircraft JA001P",
        )
        reservation = row["receipts"][0]["reservation"]
        file = running.base / "clearance"
        answer = running.wallet("alice", f"clearance {reservation} --out", file, code=1)
        must(answer["code"] == "not_clearance", f"too early: {answer}")
        must(not file.exists(), "written all the same")
        running.wallet("alice", f"clearance {row['id']} --out", file, "--reservation")
        clear(world, bytes.fromhex(reservation))
        answer = running.wallet("alice", f"clearance {reservation} --out", file)
        must(answer["kind"] == "clearance" and answer["signers"] >= 2, f"{answer}")
        check_qr(running, reservation)
        for name in world.names:
            running.script("kill", name)
        verify(
            running,
            file,
            "--genesis",
            running.json["genesis"],
            *split(
                f"--port {port['name']} --pad {port['pads'][0]} --aircraft JA001P "
                "--movement arrival"
            ),
        )
        data = check_wrong_uses(running, file, port["name"])
        must(len(data) <= 2953, f"{len(data)} bytes")
        check_texts(running, data)
        rule, details, _ = pyclient.check_clearance(
            world.network, set(world.keys.values()), 2, data
        )
        must(rule == "detail_clearance" and details["aircraft"] == "JA001P", f"{rule} {details}")
        print(f"carried: {len(data)} bytes")


def test_signers_change():
    """Voters leave while the network runs. A file is valid if enough of the
    members at that time have signed it. Without the file GENESIS.members, a
    majority of the nodes in the genesis must have signed it."""
    with Cluster(nodes=5) as running:
        world = World(running)
        port = running.json["ports"][0]
        file = running.base / "clearance"
        alone = running.base / "alone.zpl"
        shutil.copy(running.json["genesis"], alone)

        def remove_node(name):
            running.wallet(
                "authority",
                "set-node --name",
                name,
                "--node-key",
                world.keys[name].hex(),
                "--role",
                "none",
            )

        def reserve_and_save(minutes):
            row = running.wallet(
                "alice",
                f"reserve --port {port['name']} --pad {port['pads'][0]} --from +{minutes}m "
                "--for 5m",
            )
            return row["height"], running.wallet(
                "alice", f"clearance {row['id']} --reservation --out", file
            )

        def is_valid(minutes, genesis, code="valid"):
            verify(
                running,
                file,
                "--genesis",
                genesis,
                *split(f"--reservation --at +{minutes}m"),
                code=code,
            )

        _, answer = reserve_and_save(10)
        must(answer["signers"] >= 3, f"majority of five: {answer}")
        leader = running.wait_leader()
        leave = [name for name in world.names if name != leader]
        remove_node(leave[0])
        remove_node(leave[1])
        # Two signatures are a majority of the three voters. But a verifier that
        # has only the genesis needs three of its five nodes.
        _, answer = reserve_and_save(30)
        must(answer["signers"] == 3, f"three of the genesis: {answer}")
        is_valid(32, alone)
        remove_node(leave[2])
        # Only two of the three signers are still members. The file stays valid.
        is_valid(32, running.json["genesis"])
        height, answer = reserve_and_save(50)
        must(answer["signers"] == 2, f"both that are left: {answer}")
        is_valid(52, running.json["genesis"])
        is_valid(52, alone, code="signers")
        stay = [name for name in world.names if name not in leave[:3]]
        running.wait_agreement(names=stay)
        signers, _ = fetch_certificate(world, world.link(stay[0]), height)
        must(signers == {world.keys[name] for name in stay}, "who votes now")


def test_votes_name_their_voters():
    """A client gets the votes for a block only if it knows the same voters. For
    others, the voters sign the final block again."""
    with Cluster(nodes=5, max_faulty=1) as running:
        world = World(running)
        port = running.json["ports"][0]
        alone = shutil.copy(running.json["genesis"], running.base / "alone.zpl")
        leader = running.wait_leader()
        leaves, *others = [name for name in world.names if name != leader]
        first = [pyclient.voter_set_of(world.keys.values())]
        present = [pyclient.voter_set_of(world.keys[name] for name in (leader, *others))]
        link = world.link(leader)
        starts = itertools.count(100, 10)

        def reserve(minutes):
            row = running.wallet(
                "alice",
                f"reserve --port {port['name']} --pad {port['pads'][0]} --from +{minutes}m "
                "--for 5m",
            )
            running.wait_agreement(names=[leader, *others])
            return row

        def named(row, link=link, **query):
            _, answer = link.ask("certificate_query", chain=0, height=row["height"], **query)
            return pyclient.check_certificate(world.network, answer)[1]["voter_set"]

        old = reserve(10)
        assert named(old) == first
        assert named(reserve(20), world.link(leader, features=[])) == []
        running.wallet(
            "authority",
            f"set-node --name {leaves} --role none --node-key",
            world.keys[leaves].hex(),
        )
        assert named(old, voter_set=present) == []

        # Until the evaluator has seen the change, its queries replace the votes.
        until(lambda: named(reserve(next(starts)), voter_set=present) == present, 20, "votes")
        assert named(reserve(30), voter_set=first) == []
        file = running.base / "clearance"
        running.wallet("alice", f"clearance {reserve(50)['id']} --reservation --out", file)
        for genesis in alone, running.json["genesis"]:
            verify(running, file, "--genesis", genesis, *split("--reservation --at +52m"))

        # Without a quorum, the votes are better than no answer.
        last = reserve(70)
        running.script("kill", *others[:2])
        assert named(last) == present
        # But a client without the feature cannot read them.
        old_link = world.link(leader, features=[])
        expect_refused("signers", lambda: named(last, old_link))
