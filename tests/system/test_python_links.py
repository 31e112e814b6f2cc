"""tests/system/test_python_links.py -- the package in Python inside a program: threads,
asyncio, batches, streams, and nodes that are down. Gates show what each node receives.
"""

# test: ci

import asyncio
import contextlib
import gc
import multiprocessing
import os
import socket
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from unittest import mock

import pytest

import lies
import perch
import pyclient
from cluster import Cluster, until
from conformance_world import World
from gate import SILENCE, Conduct, opened, refused
from perch.keys import read_seed
from perch.members import Members
from perch.network import SEARCH_SOON_S, Network

WAIT_S = 60


@pytest.fixture(scope="module")
def world():
    with Cluster(nodes=3) as cluster, World(cluster, None, None) as world:
        yield world


@pytest.fixture
def patient(monkeypatch):
    """Nothing times out, so a client that waits for a timeout fails the test."""
    for name in "connection.ANSWER_S", "connection.HANDSHAKE_S", "links.ANSWER_S":
        monkeypatch.setattr("perch." + name, 2 * WAIT_S)


def client_of(world, seconds=WAIT_S, kind=perch.Client):
    cluster = world.cluster
    return kind(
        cluster.json["genesis"],
        cluster.dir / "keys/alice.key",
        evaluator="{key}@{request}".format(**cluster.json["evaluator"]),
        timeout=timedelta(seconds=seconds),
    )


def book(client, slot, **more):
    times = map(perch.values.time_of, (slot["start"], slot["end"]))
    return client.reserve(slot["port"], slot["pad"], *times, **more)


class Records(Conduct):
    """Records all requests and refusals, and drops the requests with these names."""

    def __init__(self, *dropped):
        self.dropped, self.heard, self.refusals = dropped, [], set()

    def answer(self, name, query):
        is_dropped = name in self.dropped  # a test may change this once it sees the request
        self.heard.append((name, query))
        return SILENCE if is_dropped else None

    def change(self, name, answer):
        if name == "refused":
            self.refusals.add(answer["code"])
        for item in answer["items"] if name == "bundle" else []:
            self.change(*opened(item["envelope"]))

    def all(self, name):
        return [query for each, query in self.heard if each == name]


@contextlib.contextmanager
def recording(world, *dropped):
    records = Records(*dropped)
    with world.conduct(records, records):
        yield records


@contextlib.contextmanager
def down(*gates):
    for gate in gates:
        gate.stop()
    try:
        yield
    finally:
        for gate in gates:
            gate.start()


def test_threads_share_connections(world, patient):
    barrier = threading.Barrier(70)

    def ask(port):
        barrier.wait(WAIT_S)
        start = perch.values.time_of(pyclient.now_ms())
        return {each.port for each in client.inquire(port, start, timedelta(days=9)).reservations}

    with recording(world) as records, client_of(world) as client, ThreadPoolExecutor(70) as pool:
        assert list(pool.map(ask, 35 * ["haneda", "naha"])) == 35 * [{"haneda"}, set()]
    assert len(records.all("hello")) <= 3


def test_close_ends_streams(world):
    with ThreadPoolExecutor() as pool, client_of(world) as client:
        # The first stream waits for another height on the same connections.
        far = pool.submit(list, client.blocks(1 << 40))
        streams = [client.blocks("now") for _ in range(3)]
        made = book(client, world.free_slot())

        def finds(stream):
            booked = (
                op.reservation
                for each in stream
                for tx in each.transactions
                for op in tx.operations
            )
            return next(filter(None, booked))

        assert list(pool.map(finds, streams, timeout=WAIT_S)) == 3 * [made]
        io = client._links.io
        client.close()
        assert far.result(WAIT_S) == [] and list(streams[0]) == []
        until(lambda: io.has_ended, 20, "the connections are closed")
        client.cancel(made)


def test_a_client_survives_a_fork_and_leaves_no_thread(world):
    client = client_of(world)
    client.ask("head")
    child = multiprocessing.get_context("fork").Process(
        target=client.inquire, args=["naha", datetime.now(timezone.utc), timedelta(1)], daemon=True
    )
    with contextlib.ExitStack() as stack:  # as if other threads were reading timetables
        for _ in range(perch.evaluator.LANES_MAX):
            stack.enter_context(client._evaluator.all[0].lane(0))
        child.start()
    child.join(WAIT_S)
    assert child.exitcode == 0 and client.ask("head")

    io = client._links.io
    del client
    gc.collect()
    until(lambda: io.has_ended, 20, "the thread ends")


def test_a_node_that_is_down_costs_no_timeout(world, patient):
    port = int(world.gates[0].front["request"].rpartition(":")[2])
    with down(world.gates[0]):
        with client_of(world) as client:
            assert book(client, world.free_slot()).state == "confirmed"
        with socket.create_server(("127.0.0.1", port)), client_of(world) as client:  # it is silent
            assert book(client, world.free_slot()).state == "confirmed"


@pytest.mark.parametrize("late", ["change_query", "head_query", "certificate_query"])
def test_a_slow_node_delays_no_read(world, patient, late):
    world.cluster.wait_final(world.add(1))
    with world.conduct(slow := Records(late), world.honest), client_of(world) as client:
        network, call = client._network, perch.calls.Call()
        with mock.patch.object(
            network, "in_order", lambda *_: list(network.members.nodes.values())
        ):
            (watchdog := threading.Timer(WAIT_S / 3, call.cancel)).start()
            call.run(lambda: client.pads("haneda"))
            watchdog.cancel()
        if late != "change_query":  # which all nodes get at once
            assert slow.all(late) and world.keys[0].key in network.avoided


def test_slow_answers_count_if_all_are_slow(monkeypatch):
    monkeypatch.setattr("perch.race.HEDGE_S", 0)
    all_asked = threading.Barrier(3)

    def question(node):
        all_asked.wait(WAIT_S)
        return node

    races = perch.race.Races()
    assert {answer() for _, answer in races.run(question, list("abc"), 2, print)} == set("abc")
    assert races.hedge_s > 0


def test_only_a_sent_transaction_is_unknown(world, tmp_path, caplog, monkeypatch):
    slot, file = world.free_slot(), tmp_path / "tx"
    monkeypatch.setattr("perch.network.QUIET_S", 0)
    with down(*world.gates), ThreadPoolExecutor() as pool, client_of(world, seconds=0) as client:
        for more in {}, {"file": file}:
            with pytest.raises(perch.NotSent, match="was not sent by this call") as raised:
                book(client, slot, **more)
        # An earlier call may have sent the file.
        with pytest.raises(perch.OutcomeUnknown, match="not known yet"):
            book(client, slot, file=file)

        pool.submit(list, client.blocks())
        until(lambda: "cannot be reached" in caplog.text, 20, "a stream says why it waits")

    with client_of(world) as client:  # a program may catch only the base class
        assert isinstance(raised.value, perch.OutcomeUnknown)
        assert client.resume(raised.value.transaction)


def test_the_first_booking_leaves_with_the_search_for_members(world, patient):
    """Its answer still counts only after that search."""
    call = perch.calls.Call()
    with (
        recording(world, "change_query") as records,
        client_of(world) as client,
        ThreadPoolExecutor() as pool,
    ):
        booking = pool.submit(call.run, lambda: book(client, world.free_slot()))
        try:
            # A slow node can add a query of the last test's client.
            until(lambda: len(records.all("change_query")) >= 3, 20, "all nodes are asked at once")
            (submit,) = until(lambda: records.all("submit"), 20, "the submission")
            world.ask("submit", tx=submit["tx"], wait=2)
            assert not booking.done()
        finally:
            call.cancel()


class HasPruned(Conduct):
    def __init__(self, first, claimed):
        self.first, self.claimed = first, claimed

    def answer(self, name, query):
        if name in lies.BLOCK_QUERIES and query["from"] < self.first:
            return refused("not_found")
        return None

    def change(self, name, answer):
        return (name, {**answer, "first_height": self.claimed}) if name == "head" else None


def test_the_oldest_block_is_named(world, patient):
    world.cluster.wait_final(world.add(2))
    with (
        world.conduct(HasPruned(4, claimed=2), HasPruned(3, claimed=3)),
        client_of(world) as client,
    ):
        with pytest.raises(perch.Pruned, match="not_found: .* oldest block is 3") as raised:
            next(client.blocks())
        assert next(client.blocks(raised.value.first_height)).height == 3


def test_undelivered_bytes_close_a_connection(world, patient, monkeypatch):
    """Here the bytes are those of an honest answer that the client does not read."""
    monkeypatch.setattr("perch.connection.UNREAD_MAX", 2000)
    monkeypatch.setattr("perch.connection.FRAME_MAX", 0)
    world.cluster.wait_final(world.add(10))
    with client_of(world) as client:
        links, node = client._links, client._network.in_order()[0]
        for _ in range(30):  # delivered bytes do not count
            links.ask(node, "head_query")
        assert links.io.context.get(10) == 0, "frames are copied out of the read buffer"
        connection = links.io.connections[node]
        monkeypatch.setattr(connection, "read", lambda ready: None)
        # The first measurement after a read counts all bytes as delivered.
        unread = connection.unread.values()
        until(lambda: not any(each.was_emptied for each in unread), WAIT_S, "a measurement")
        with pytest.raises(perch.messages.Malformed, match="more data"):
            links.ask(node, "blocks_query", from_=1, blocks_max=256)
        until(lambda: not connection.sockets, WAIT_S, "the connection is closed")


def test_a_learner_vouches_only_for_its_promotion():
    genesis = mock.Mock(max_faulty=1)
    members = Members(genesis, {}, {b"a": 1, b"b": 1, b"c": 1})
    promoted = Members(genesis, {}, members.weights | {b"learner": 1})
    assert members.include_honest([b"a", b"b"])
    assert not members.include_honest([b"a", b"learner"])
    assert members.include_honest([b"a", b"learner"], promoted)


@pytest.mark.parametrize("sign", ["none", "certificate", "change"])
def test_one_voter_is_enough_to_go_on(tmp_path, monkeypatch, sign):
    def ask(node, *_, **__):
        if node.key in (b"b", b"c"):
            raise perch.NoAnswer("down")
        if sign != "change":
            raise perch.Refused("not_found", "no change")

    nodes = [mock.Mock(key=key) for key in (b"a", b"b", b"c", b"learner")]
    genesis = mock.Mock(max_faulty=1, nodes=nodes, voters=[b"a", b"b", b"c"], chain=0)
    genesis.path = tmp_path / "genesis"
    network = Network(genesis, mock.Mock(ask=ask))
    known = network.members
    monkeypatch.setattr(Members, "after", lambda *_: Members(genesis, {}, known.weights, 1))
    network.has_seen_change = sign == "certificate"

    network.follow(time.monotonic() + 5)
    assert not network.is_search_due()
    assert network.search_at <= time.monotonic() + SEARCH_SOON_S
    assert network.members is known
    assert not list(tmp_path.iterdir())


def test_batches_of_each_size_are_valid():
    identity = pyclient.Identity(bytes(32), bytes(32))
    for count in range(2, 17):
        bodies = [os.urandom(80) for _ in range(count)]
        signed = perch.batches.sign_together(identity, bodies)
        assert [pyclient.open_envelope(bytes(32), each)[2] for each in signed] == bodies


class SwapsReceipts(Records):
    """Gives each transaction of a bundle the status and the proof of the next one."""

    def change(self, name, answer):
        if name != "tx_proofs":
            return None
        items = answer["answers"]
        pairs = zip(items, items[1:] + items[:1])
        self.told += len(items) > 1
        return name, {
            **answer,
            "answers": [{**other, "request": item["request"]} for item, other in pairs],
        }


class SwapsPlaces(Records):
    """Sends no proofs, and gives each transaction the place of its neighbour."""

    drops_proofs = True

    def change(self, name, answer):
        if name != "tx_status":
            return None
        self.told += 1
        return name, {**answer, "index": answer["index"] ^ 1}


@pytest.mark.parametrize("conduct", [Records, SwapsReceipts, SwapsPlaces])
def test_each_call_of_a_batch_has_its_own_result(world, patient, monkeypatch, conduct):
    monkeypatch.setattr("perch.connection.BATCH_WAIT_S", WAIT_S)
    monkeypatch.setattr("perch.links.HEAD_START_S", WAIT_S)
    slots = [world.free_slot("kansai") for _ in range(16)]
    slots[3]["pad"], slots[9]["port"] = "nowhere", "kan\u200bsai"
    first, stuck = conduct("submit"), perch.calls.Call()

    def outcome(slot):
        try:
            return perch.values.ms_of("start", book(client, slot).start)
        except perch.Refused as refusal:
            return refusal.code

    with (
        world.conduct(first, world.honest),
        ThreadPoolExecutor(17) as pool,
        client_of(world) as client,
    ):
        # The batch fills behind a submission that gets no answer.
        client.ask("head")
        client._network.avoided.clear()
        pool.submit(stuck.run, lambda: book(client, world.free_slot()))
        until(lambda: first.all("submit"), 20, "the first submission")
        first.dropped = ()
        stuck.cancel()
        outcomes = list(pool.map(outcome, slots))

    expected = [slot["start"] for slot in slots]
    expected[3], expected[9] = "unknown_pad", "text"
    assert outcomes == expected
    (bundle,) = first.all("bundle")
    txs = [
        pyclient.unpack("envelope", opened(each["envelope"])[1]["tx"]) for each in bundle["items"]
    ]
    assert len(txs) == 16 and len({tx["signature"][:64] for tx in txs}) == 1
    if conduct is Records:
        assert first.refusals <= {"text", "not_found", *perch.links.TEMPORARY}, "an invalid batch"


def test_changes_withstand_a_forged_block(world):
    lie = lies.Forges(world.forged(world.keys[:1]))
    with ThreadPoolExecutor() as pool, client_of(world) as client:
        true, stream = next(client.changes(height=1)), client.changes(height=1)
        with world.lying(lie):
            assert pool.submit(next, stream).result(WAIT_S) == true
            assert client.reservation(true.reservation).start == true.start
    assert lie.told


def calls_end():
    until(
        lambda: all(each.name != "perch-call" for each in threading.enumerate()), 10, "no call runs"
    )


def test_asyncio(world):
    async def main():
        async with client_of(world, kind=perch.AsyncClient) as client:
            assert {name for name in dir(perch.Client) if name[0] != "_"} <= set(dir(client))
            stream = await client.changes(port="naha")
            with pytest.raises(asyncio.TimeoutError):
                await asyncio.wait_for(anext(stream), 0.05)

            made = await asyncio.gather(*(book(client, world.free_slot("naha")) for _ in range(70)))
            assert {(await anext(stream)).reservation for _ in made} == {each.id for each in made}
            with pytest.raises(perch.Refused, match="slot_taken"):
                await client.reserve("naha", "A", made[0].start, made[0].end)
            rest = asyncio.ensure_future(anext(stream, None))
        assert await rest is None

    asyncio.run(asyncio.wait_for(main(), 2 * WAIT_S))
    calls_end()


def test_a_cancelled_call_ends_and_can_be_resumed(world, patient, tmp_path):
    async def main():
        async with client_of(world, kind=perch.AsyncClient) as client:
            with recording(world, "submit") as records:
                task = asyncio.create_task(book(client, world.free_slot(), file=tmp_path / "tx"))
                await asyncio.to_thread(until, lambda: records.all("submit"), 20, "the submission")
                task.cancel()
                with pytest.raises(asyncio.CancelledError):
                    await task
                calls_end()
            assert (await client.resume(tmp_path / "tx"))[0].code == "granted"

    asyncio.run(main())


def test_a_key_file_must_be_private(tmp_path):
    path = tmp_path / "own.key"
    path.write_text(f"seed {'ab' * 32}\n")
    path.chmod(0o644)
    with pytest.raises(ValueError, match="chmod 600"):
        read_seed(path)
    path.chmod(0o600)
    assert read_seed(path) == b"\xab" * 32
