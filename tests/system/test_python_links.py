"""tests/system/test_python_links.py -- the package in Python inside a program: threads,
asyncio, batches, streams, and nodes that are down. Gates show what each node receives.
"""

# test: ci

import asyncio
import contextlib
import gc
import multiprocessing
import os
import signal
import socket
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone

import pytest

import lies
import perch
import pyclient
from cluster import Cluster, until
from conformance_world import World
from gate import SILENCE, Conduct, opened, refused
from packages import time_of

WAIT_S = 60


@pytest.fixture(scope="module")
def world():
    with Cluster(nodes=3) as cluster, World(cluster, None, None) as world:
        yield world


def client_of(world, seconds=WAIT_S, kind=perch.Client, key=None):
    cluster = world.cluster
    return kind(
        cluster.json["genesis"],
        key or cluster.dir / "keys/alice.key",
        evaluator="{key}@{request}".format(**cluster.json["evaluator"]),
        timeout=timedelta(seconds=seconds),
    )


def book(client, slot, **more):
    times = map(time_of, (slot["start"], slot["end"]))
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


def foreign_threads():
    """Count the threads that Python has not started: those of libperch, and of the gates."""
    return len(os.listdir("/proc/self/task")) - threading.active_count()


def test_threads_share_connections(world):
    barrier = threading.Barrier(70)

    def ask(port):
        barrier.wait(WAIT_S)
        start = time_of(pyclient.now_ms())
        return {each.port for each in client.inquire(port, start, timedelta(days=9)).reservations}

    with recording(world) as records, client_of(world) as client, ThreadPoolExecutor(70) as pool:
        assert list(pool.map(ask, 35 * ["haneda", "naha"])) == 35 * [{"haneda"}, set()]
    assert len(records.all("hello")) <= 3


def test_close_ends_streams(world):
    before = foreign_threads()
    with ThreadPoolExecutor() as pool, client_of(world) as client:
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
        client.close()
        assert far.result(WAIT_S) == [] and list(streams[0]) == []
        until(lambda: foreign_threads() <= before, 20, "the connections are closed")
        client.cancel(made)


def test_a_client_survives_a_fork_and_leaves_no_thread(world):
    before, client = foreign_threads(), client_of(world)
    child = multiprocessing.get_context("fork").Process(
        target=client.inquire, args=["naha", datetime.now(timezone.utc), timedelta(1)], daemon=True
    )
    with recording(world, "submit") as records, ThreadPoolExecutor() as pool:
        booking = pool.submit(book, client, world.free_slot())  # it has the client's turn
        until(lambda: records.all("submit"), 20, "the submission")
        child.start()
        child.join(WAIT_S)
        records.dropped = ()
        assert child.exitcode == 0 and booking.result(WAIT_S).state == "confirmed"

    del client, child, booking
    gc.collect()
    until(lambda: foreign_threads() <= before, 20, "the threads end")


def test_a_signal_handler_can_end_a_wait_and_loses_no_block(world):
    def interrupt(*_):
        raise KeyboardInterrupt

    former = signal.signal(signal.SIGUSR1, interrupt)
    with client_of(world) as client:
        stream = client.blocks("now")
        with recording(world, "submit") as records, pytest.raises(KeyboardInterrupt):
            threading.Thread(target=signal_after, args=[lambda: records.all("submit")]).start()
            book(client, world.free_slot())

        with recording(world) as records, pytest.raises(KeyboardInterrupt):
            threading.Thread(target=signal_after, args=[lambda: records.all("head_query")]).start()
            next(stream)
        world.add(1)
        assert next(stream).height == stream.height
    signal.signal(signal.SIGUSR1, former)


def signal_after(condition):
    until(condition, 20, "the request")
    os.kill(os.getpid(), signal.SIGUSR1)


def test_a_node_that_is_down_costs_no_timeout(world):
    port = int(world.gates[0].front["request"].rpartition(":")[2])
    with down(world.gates[0]):
        with client_of(world) as client:
            assert book(client, world.free_slot()).state == "confirmed"
        with socket.create_server(("127.0.0.1", port)), client_of(world) as client:  # it is silent
            assert book(client, world.free_slot()).state == "confirmed"


class IsSlow(Conduct):
    """All gates share this. The first request with this name gets no answer."""

    def __init__(self, name):
        self.name, self.asked_at = name, []

    def answer(self, name, query):
        if name != self.name:
            return None
        self.asked_at.append(time.monotonic())
        return SILENCE if len(self.asked_at) == 1 else None


@pytest.mark.parametrize("late", ["head_query", "submit"])
def test_a_slow_node_delays_no_read_and_no_stop(world, late):
    """A node gets 2 s before the client leaves it, so only a second request is in time."""
    key = world.cluster.dir / "keys/naha.key"
    with client_of(world, seconds=1.9, key=key) as client:
        until(lambda: client.ask("peers"), 20, "a connection")
        with world.conduct(slow := IsSlow(late), slow):
            number = client.stop_pad("naha", "A", "sweeping")
            assert [each.number for each in client.pads("naha")[0].stops] == [number]
        client.release_stop("naha", "A", number)
    assert len(slow.asked_at) >= 2


def test_only_a_sent_transaction_is_unknown(world, tmp_path, caplog):
    slot, file = world.free_slot(), tmp_path / "tx"
    with down(*world.gates), ThreadPoolExecutor() as pool, client_of(world, seconds=0) as client:
        for more in {}, {"file": file}:
            with pytest.raises(perch.NotSent, match="was not sent by this call") as raised:
                book(client, slot, **more)
        # An earlier call may have sent the file.
        with pytest.raises(perch.OutcomeUnknown, match="not known yet"):
            book(client, slot, file=file)

        pool.submit(list, client.blocks())
        until(lambda: "the stream waits" in caplog.text, 20, "a stream says why it waits")

    with client_of(world) as client:  # a program may catch only the base class
        assert isinstance(raised.value, perch.OutcomeUnknown)
        assert client.resume(raised.value.transaction)


class Claims(Conduct):
    """Answers `submit` and `tx_query`, each with the word of a refusal or with fields of
    `tx_status`."""

    drops_proofs = True

    def __init__(self, tx, submit, query):
        self.tx, self.answers = tx, {"submit": submit, "tx_query": query}

    def answer(self, name, query):
        if (answer := self.answers.get(name)) is None:
            return None
        if isinstance(answer, str):
            return refused(answer)
        return lies.tx_status(self.tx, **{"as_of": 1 << 30, "since": 1, **answer})


LATE = {"as_of_time": 1 << 41}


@pytest.mark.parametrize(
    "submit, query, expected",
    [
        ({"status": 1}, {"status": 1}, "unknown"),  # another process submits it
        (LATE, {}, "expired"),  # no block had room for it
        ("expired", LATE, "expired"),
        ("expired", {}, "unknown"),  # only a later block confirms that
        ({**LATE, "since": 1 << 41}, {}, "unknown"),  # the nodes lack old blocks
        ({**LATE, "since": 0}, {}, "unknown"),
        ("role", {}, "role"),
        ("role", {"status": 1}, "unknown"),
        ("role", {"since": 1 << 41}, "unknown"),
        ("role", "role", "unknown"),
        ("not_found", {}, "unknown"),
    ],
)
def test_a_sent_transaction_is_refused_only_for_certain(world, submit, query, expected):
    tx = pyclient.identity_of(world.cluster, "alice").tx([("op_reserve", world.free_slot())])[2]
    error, seconds = (
        (perch.OutcomeUnknown, 0.5) if expected == "unknown" else (perch.Refused, WAIT_S)
    )
    with (
        world.conduct(claims := Claims(tx, submit, query), claims),
        client_of(world, seconds) as client,
    ):
        with pytest.raises(error) as raised:
            client.resume(tx)
    assert getattr(raised.value, "code", "unknown") == expected


def test_a_removed_key_still_finds_its_outcome(world):
    """The nodes refuse the transaction now, but a block has it."""
    tx = pyclient.identity_of(world.cluster, "alice").tx([("op_reserve", world.free_slot())])[2]
    world.cluster.wait_final(world.ask("submit", tx=tx, wait=2)["height"])
    with world.conduct(claims := Claims(tx, "role", None), claims), client_of(world) as client:
        assert client.resume(tx)[0].code == "granted"


class HasPruned(Conduct):
    def __init__(self, first, claimed):
        self.first, self.claimed = first, claimed

    def answer(self, name, query):
        if name in lies.BLOCK_QUERIES and query["from"] < self.first:
            return refused("not_found")
        return None

    def change(self, name, answer):
        return (name, {**answer, "first_height": self.claimed}) if name == "head" else None


def test_the_oldest_block_is_named(world):
    world.cluster.wait_final(world.add(2))
    with (
        world.conduct(HasPruned(4, claimed=2), HasPruned(3, claimed=3)),
        client_of(world) as client,
    ):
        with pytest.raises(perch.Pruned, match="not_found: .* oldest block is 3") as raised:
            next(client.blocks())
        assert next(client.blocks(raised.value.first_height)).height == 3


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
def test_each_call_of_a_batch_has_its_own_result(world, conduct):
    slots = [world.free_slot("kansai") for _ in range(48)]
    slots[3]["pad"], slots[9]["port"] = "nowhere", "kan\u200bsai"
    barrier, records = threading.Barrier(len(slots)), Records()

    def outcome(slot):
        barrier.wait(WAIT_S)
        try:
            return book(client, slot).start
        except perch.Refused as refusal:
            return refusal.code

    with (
        world.conduct(first := conduct(), records),
        ThreadPoolExecutor(len(slots)) as pool,
        client_of(world) as client,
    ):
        outcomes = list(pool.map(outcome, slots))

    expected = [time_of(slot["start"]) for slot in slots]
    expected[3], expected[9] = "unknown_pad", "text"
    assert outcomes == expected
    bundles = first.all("bundle") + records.all("bundle")
    assert bundles, "no bookings shared a message"
    for bundle in bundles:
        txs = [
            pyclient.unpack("envelope", opened(each["envelope"])[1]["tx"])
            for each in bundle["items"]
        ]
        assert len({tx["signature"][:64] for tx in txs}) == 1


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


def test_a_cancelled_call_ends_and_can_be_resumed(world, tmp_path):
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


def test_a_key_file_must_be_private(world, tmp_path):
    path = tmp_path / "own.key"
    path.write_bytes((world.cluster.dir / "keys/alice.key").read_bytes())
    path.chmod(0o644)
    with pytest.raises(ValueError, match="chmod 600"):
        client_of(world, key=path)
    path.chmod(0o600)
    assert client_of(world, key=path).key == world.cluster.public_key("alice")
