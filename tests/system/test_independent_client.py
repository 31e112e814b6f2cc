"""tests/system/test_independent_client.py -- uses the protocol as schemas/protocol.md
describes it, without Perch's own code.

It makes reservations, waits for blocks, receives topics, sends queries, and
verifies blocks and proofs.
"""

# test: short sanitized

import msgpack
import zmq

import pyclient
from cluster import until
from pyclient import Link, Refused, expect_refused, must, unpack

MINUTE = 60000


class World:
    """The parts of a cluster that the client needs: cluster.json
    and alice's seed."""

    def __init__(self, running):
        self.network = bytes.fromhex(running.json["network"])
        self.nodes = [{**node, "key": bytes.fromhex(node["key"])} for node in running.json["nodes"]]
        self.keys = {node["key"] for node in self.nodes}
        self.port = running.json["ports"][0]["name"]
        self.pads = running.json["ports"][0]["pads"]
        self.alice = pyclient.identity_of(running, "alice")
        self.context = zmq.Context()
        evaluator = running.json.get("evaluator")
        self.evaluator = evaluator and {**evaluator, "key": bytes.fromhex(evaluator["key"])}

    def link(self, number=0, **more):
        node = self.nodes[number]
        return Link(self.context, self.alice, node["request"], node["key"], **more)

    def reserve(self, minutes, pad=0, **more):
        start = pyclient.now_ms() + minutes * MINUTE
        fields = {
            "port": self.port,
            "pad": self.pads[pad],
            "start": start,
            "end": start + 5 * MINUTE,
            "aircraft": "",
            "pair": 0,
            "movement": 0,
            "wait": 0,
            "tier": 0,
            "alternate_port": "",
            "alternate_pad": "",
            "commitment": b"",
            "sealed": b"",
        }
        return "op_reserve", {**fields, **more}


def reserves(world):
    """Reserve a take-off and a landing in one transaction, and check the
    receipt. Submit it again, and check its block. Return the height."""
    link, alice = world.link(), world.alice
    tx_id, body, tx = alice.tx(
        [
            world.reserve(30, aircraft="JA001P", pair=1, movement=1),
            world.reserve(60, aircraft="JA001P", pair=1, movement=2),
        ]
    )
    name, reply = link.ask("submit", chain=0, tx=tx, wait=2)
    must(name == "tx_status" and reply["status"] == 3, f"not final: {reply}")
    receipt = unpack("receipt", reply["receipt"])
    must(
        receipt["tx"] == pyclient.h(body) and receipt["code"] == 0 and len(receipt["ops"]) == 2,
        f"receipt: {receipt}",
    )
    for index, op in enumerate(receipt["ops"]):
        must(
            op["code"] == 0 and op["reservation"] == alice.reservation_id(tx_id, index),
            f"operation {index}: {op}",
        )
        detail = unpack("detail_granted", op["details"])
        must(detail["port"] == world.port and detail["version"] == 1, f"detail: {detail}")
    _, again = world.link(1).ask("submit", chain=0, tx=tx, wait=2)
    must(
        again["block"] == reply["block"] and again["receipt"] == reply["receipt"],
        f"sent again: {again}",
    )
    _, asked = link.ask("tx_query", chain=0, wallet=alice.key, id=tx_id)
    must(asked["receipt"] == reply["receipt"], f"asked: {asked}")

    _, blocks = link.ask("blocks_query", chain=0, blocks_max=1, **{"from": reply["height"]})
    digest, header, block = pyclient.check_block(world.network, world.keys, blocks["blocks"][0])
    must(digest == reply["block"] and header["height"] == reply["height"], "another block")
    must(
        block["txs"][reply["index"]] == tx
        and block["receipts"][reply["index"]] == reply["receipt"],
        "its place",
    )
    return reply["height"]


def check_chain(world, height):
    """Verify every block up to a height. Each must follow its parent, and the
    first one the network id."""
    link, parent, at = world.link(2), world.network, 1
    _, head = link.ask("head_query", chain=0, fresh=1)
    must(head["final_height"] >= height, f"an old head: {head}")
    while at <= height:
        _, blocks = link.ask("blocks_query", chain=0, blocks_max=256, **{"from": at})
        must(blocks["blocks"], f"no block {at}")
        for data in blocks["blocks"]:
            digest, header, _ = pyclient.check_block(world.network, world.keys, data)
            must(
                header["parent"] == parent and header["height"] == at, f"block {at} does not follow"
            )
            parent, at = digest, at + 1


def check_refusals(world):
    """Invalid requests must be refused with the codes of messages.md."""
    alice = world.alice
    expect_refused("network", lambda: world.link(network=bytes(32)))
    link = world.link()
    query = pyclient.pack("head_query", chain=0, fresh=0)
    longer = query[:1] + b"\xcc\x00" + query[2:]
    expect_refused("encoding", lambda: link.receive(link.send("head_query", longer)))
    # A short text whose size has a byte of its own is not canonical.
    _, body, _ = alice.tx([world.reserve(90)])
    tx = unpack("tx", body)
    tx["ops"][0]["body"] = tx["ops"][0]["body"].replace(
        msgpack.packb(world.port), b"\xd9" + bytes([len(world.port)]) + world.port.encode()
    )
    expect_refused(
        "encoding",
        lambda: link.ask(
            "submit", chain=0, wait=2, tx=alice.envelope("tx", pyclient.pack("tx", **tx))
        ),
    )
    tx_id, _, _ = alice.tx([world.reserve(90)])
    _, reply = link.ask("tx_query", chain=0, wallet=alice.key, id=tx_id)
    must(reply["status"] == 0, f"never sent, but known: {reply}")
    _, _, tx = alice.tx([world.reserve(90)], tx_id=tx_id)
    flipped = tx[:-1] + bytes([tx[-1] ^ 1])
    expect_refused("signature", lambda: link.ask("submit", chain=0, tx=flipped, wait=2))
    _, reply = link.ask("submit", chain=0, tx=tx, wait=2)
    must(unpack("receipt", reply["receipt"])["ops"][0]["code"] == 0, "granted")
    _, _, other = alice.tx([world.reserve(95)], tx_id=tx_id)
    expect_refused("replay", lambda: link.ask("submit", chain=0, tx=other, wait=2))
    _, _, taken = alice.tx([world.reserve(91)])
    _, reply = link.ask("submit", chain=0, tx=taken, wait=2)
    op = unpack("receipt", reply["receipt"])["ops"][0]
    must(op["code"] == 1, f"not slot_taken: {op}")
    detail = unpack("detail_slot_taken", op["details"])
    must(detail["conflicts"] and detail["free"], f"who, and when: {detail}")


def check_waiting(world):
    """A query for the next block must wait for it, and leave the connection
    free for others. Only one can wait. It ends without a block if none comes."""

    def next_query(link, height, wait):
        return link.send(
            "next_query",
            pyclient.pack("next_query", chain=0, blocks_max=256, wait=wait, **{"from": height}),
        )

    def waits(link, request):
        link.ask("head_query", chain=0, fresh=0)
        return request not in link.waiting

    link = world.link()
    _, head = link.ask("head_query", chain=0, fresh=1)
    height = head["final_height"] + 1
    _, now = link.receive(next_query(link, height - 1, 30000))
    must(len(now["blocks"]) == 1, "it waited for a block that is there")
    _, none = link.receive(next_query(link, height, 1))
    must(
        none["blocks"] == [] and none["final_height"] == height - 1,
        f"not the end of the time: {none}",
    )

    for _ in range(5):  # a new connection gets the place of a closed one
        other = world.link()
        must(waits(other, next_query(other, height, 30000)), "no place is free")
        other.close()
    other = world.link()
    waiting = [(one, next_query(one, height, 30000)) for one in (link, other)]
    must(all(waits(*each) for each in waiting), "it did not wait")
    expect_refused("waits", lambda: link.receive(next_query(link, height, 30000)))
    _, _, tx = world.alice.tx([world.reserve(150)])
    _, reply = link.ask("submit", chain=0, tx=tx, wait=2)
    for one, request in waiting:
        _, blocks = one.receive(request)
        digest, _, _ = pyclient.check_block(world.network, world.keys, blocks["blocks"][0])
        must(digest == reply["block"], "not the next block")


def check_topics(world):
    """Topics must be signed and numbered without a gap, and report
    a new reservation."""
    node = world.nodes[0]
    topics = world.alice.connect(world.context, zmq.SUB, node["publish"], node["key"])
    for topic in ("block", "tx", "slot", "chain", "status"):
        topics.subscribe(topic)
    next_topic(world, topics, node, {}, "status")  # now the socket is connected
    link, counters = world.link(), {}
    tx_id, _, tx = world.alice.tx([world.reserve(120)])
    _, reply = link.ask("submit", chain=0, tx=tx, wait=2)
    block = next_topic(
        world,
        topics,
        node,
        counters,
        "topic_block",
        lambda block: block["height"] == reply["height"],
    )
    digest, _, _ = pyclient.check_block(world.network, world.keys, block["block"])
    must(digest == block["hash"] == reply["block"], "another block")
    slot = next_topic(
        world, topics, node, counters, "topic_slot", lambda slot: slot["height"] == reply["height"]
    )
    must(
        any(
            transition["reservation"]["id"] == world.alice.reservation_id(tx_id, 0)
            and transition["to"] == 2
            for transition in slot["transitions"]
        ),
        f"no transition of this reservation: {slot}",
    )
    next_topic(
        world,
        topics,
        node,
        counters,
        "topic_tx",
        lambda topic: any(step["id"] == tx_id and step["status"] == 3 for step in topic["steps"]),
    )
    topics.close()


def check_proposers(world, link):
    """The status must name the node that has built each of the last blocks."""
    _, status = link.ask("status_query", zero=0)
    chain = status["chains"][0]
    first = chain["height"] - len(chain["recent"]) + 1
    _, blocks = link.ask(
        "blocks_query", chain=0, blocks_max=len(chain["recent"]), **{"from": first}
    )
    headers = [
        pyclient.check_block(world.network, world.keys, data)[:2] for data in blocks["blocks"]
    ]
    must(headers and [digest for digest, _ in headers] == chain["recent"], "other blocks")
    must(
        [header["proposer"] for _, header in headers] == chain["recent_by"],
        f"other proposers: {chain}",
    )


def next_topic(world, socket, node, counters, wanted, test=lambda _: True):
    while True:
        must(socket.poll(pyclient.TIMEOUT_MS), "no " + wanted)
        topic, sequence, envelope = socket.recv_multipart()
        name, sender, body = pyclient.open_envelope(world.network, envelope)
        must(sender == node["key"], "published by somebody else")
        boot = sequence[:8]
        counter = int.from_bytes(sequence[8:], "big")
        before = counters.get(topic, (boot, counter - 1))
        must(before == (boot, counter - 1), f"a gap in {topic}")
        counters[topic] = boot, counter
        fields = unpack(name, body)
        if name == wanted and test(fields):
            return fields


def check_timetable(world):
    """Verify the timetable of a port with the state root of a final block."""
    server = world.evaluator
    link = Link(world.context, world.alice, server["request"], server["key"])

    def both():
        try:
            _, proof = link.ask("proof_query", port=world.port)
        except Refused:  # the evaluator has no block yet: try again
            return None
        digest, _, port = pyclient.check_proof(world.network, world.keys, proof)
        must(port["name"] == world.port, "another port")
        records, start = {}, 0
        while True:
            _, page = link.ask("timetable_query", port=world.port, **{"from": start})
            records.update((r["id"], r) for r in page["reservations"])
            if page["as_of"]["hash"] != digest:
                return None  # a new block came in between: try again
            if not page["more"]:
                # no reservations: the evaluator is behind, so try again
                return records and (records.values(), proof)
            start = page["reservations"][-1]["start"]

    records, proof = until(both, 10, "one block with reservations for both answers")
    must(
        pyclient.live_hash(proof, records) == proof["live"],
        "the timetable is not what the state root says",
    )


def check_joined(world, number):
    """Send joined transactions in a bundle to a node. Each gets its own result,
    and the granted ones are in one block. Signed alone, each is the same."""
    link, alice = world.link(number), world.alice
    first = 200 + 40 * number
    bodies = [
        alice.tx([world.reserve(first + minutes)], valid_ms=valid_ms)[1]
        for minutes, valid_ms in (
            (0, MINUTE),
            (0, MINUTE),
            (10, -MINUTE),
            (10, MINUTE),
            (20, MINUTE),
            (20, MINUTE),
            (30, MINUTE),
            (30, MINUTE),
        )
    ]
    txs = alice.join(bodies)
    txs[6] = txs[6][:-1] + bytes([txs[6][-1] ^ 1])
    txs[7] = txs[7][:-1]
    requests = link.send_bundle(
        [alice.envelope("submit", pyclient.pack("submit", chain=0, tx=tx, wait=2)) for tx in txs]
        + [alice.envelope("status_query", pyclient.pack("status_query"))]
    )

    for index, code in ((2, "expired"), (6, "signature"), (7, "encoding"), (8, "type")):
        expect_refused(code, lambda i=index: link.receive(requests[i]))
    replies = {i: link.receive(requests[i])[1] for i in (0, 1, 3, 4, 5)}
    receipts = [unpack("receipt", r["receipt"]) for r in replies.values()]
    must(
        [r["ops"][0]["code"] == 0 for r in receipts] == [True, False, True, True, False],
        f"receipts: {receipts}",
    )
    must(len({r["block"] for r in replies.values()}) == 1, "several blocks")

    _, again = link.ask("submit", chain=0, wait=2, tx=alice.envelope("tx", bodies[3]))
    must(
        again["block"] == replies[3]["block"] and again["receipt"] == replies[3]["receipt"],
        f"sent again: {again}",
    )
    _, blocks = link.ask("blocks_query", chain=0, blocks_max=1, **{"from": again["height"]})
    tx = unpack("block", blocks["blocks"][0])["txs"][again["index"]]
    must(pyclient.open_envelope(world.network, tx)[2] == bodies[3], "its place")


def test_an_independent_client(cluster):
    cluster.wait_leader()
    world = World(cluster)
    height = reserves(world)
    check_chain(world, height)
    for number in range(len(world.nodes)):
        check_proposers(world, world.link(number))
        check_joined(world, number)
    check_refusals(world)
    check_waiting(world)
    check_topics(world)
    if world.evaluator:
        check_timetable(world)
    world.context.destroy(linger=0)
