"""tests/support/clearances.py -- issues clearances, and reads their QR codes."""

import re
from pathlib import Path

import zmq

import pyclient
from cluster import until
from pyclient import Link, must, unpack

MINUTE = 60000


class World:
    """A cluster as alice's key sees it: the nodes' keys, and links to them."""

    def __init__(self, running, chain=0):
        self.running, self.chain = running, chain
        self.network = bytes.fromhex(running.json["network"])
        self.names = [node["name"] for node in running.json["nodes"]]
        self.keys = {node["name"]: bytes.fromhex(node["key"]) for node in running.json["nodes"]}
        self.alice = pyclient.identity_of(running, "alice")
        self.context = zmq.Context()

    def link(self, name, **options):
        node = self.running.json["nodes"][self.names.index(name)]
        return Link(self.context, self.alice, node["request"], self.keys[name], **options)

    def reserve(self, minutes):
        """Make a reservation. Return the height at which it is final."""
        port = self.running.json["ports"][0]
        row = self.running.wallet(
            "alice",
            f"reserve --port {port['name']} --pad {port['pads'][0]} --from +{minutes}m --for 5m",
        )
        return row["height"]


def submit(world, who, *operations):
    """Submit operations, and wait until their result is final. Return the
    operations of the receipt."""
    _, _, tx = who.tx(operations)
    node = world.running.json["nodes"][0]
    link = Link(world.context, who, node["request"], world.keys[node["name"]])
    _, reply = link.ask("submit", chain=world.chain, tx=tx, wait=2)
    return unpack("receipt", reply["receipt"])["ops"]


def clear(world, reservation):
    """Request a clearance for JA001P, and grant it with the key of the port's
    controller, for four minutes."""
    port = world.running.json["ports"][0]["name"]
    controller = pyclient.identity_of(world.running, port)
    request = {"reservation": reservation, "movement": 2, "port": port, "aircraft": "JA001P"}
    for pad in world.running.json["ports"][0]["pads"]:  # the others are refused with `moved`
        asked = submit(world, world.alice, ("op_request_clearance", {**request, "pad": pad}))
        if asked[0]["code"] == 0:
            break
    must(asked[0]["code"] == 0, f"not asked: {asked}")

    def granted():
        now = pyclient.now_ms()
        ops = submit(
            world,
            controller,
            (
                "op_clear",
                {
                    "reservation": reservation,
                    "nonce": 1,
                    "movement": 2,
                    "until": now + 4 * MINUTE,
                    "pad_state": 1,
                    "on_pad": "",
                    "measured": now,
                },
            ),
        )
        return ops[0]["code"] == 0

    until(granted, 20, "a clearance, when its window has begun")


def svg_modules(path):
    rows = re.findall(r"M(\d+),(\d+)h(\d+)v1H\d+z", Path(path).read_text(encoding="utf-8"))
    return {(int(x) + i, int(y)) for x, y, count in rows for i in range(int(count))}
