"""tests/support/signer.py -- signs any operation with any key of a cluster,
also operations that no program of Perch would sign.

    haneda = signer.Signer(cluster, "haneda")
    code, details = haneda.do("op_clear", reservation=id, ...)
"""

import contextlib
import re

import zmq

from cluster import ROOT, until
from pyclient import Link, Refused, Wrong, identity_of, now_ms, unpack

CODES = {}
DEPARTURE, ARRIVAL = 1, 2
# By a reservation's id: the fields of a request, as the last receipt has shown them
SEEN = {}


def read_codes():
    """Read {number: word} from the table of refusals."""
    path = ROOT / "shared/contract/refusals.def"
    with open(path, encoding="utf-8") as file:
        for number, word in re.findall(r'X\(\w+, (\d+), "(\w+)"', file.read()):
            CODES[int(number)] = word


class Signer:
    def __init__(self, cluster, name, chain=0):
        self.chain = chain
        self.identity, self.cluster = identity_of(cluster, name), cluster
        node = cluster.json["nodes"][0]
        self.context = zmq.Context.instance()
        self.link = Link(self.context, self.identity, node["request"], bytes.fromhex(node["key"]))
        if not CODES:
            read_codes()

    def sign(self, rule, **fields):
        """Return a signed transaction with this operation."""
        return self.identity.tx([(rule, fields)])[2]

    def do(self, rule, **fields):
        """Submit an operation and wait until its result is final. Return (word
        of the code, reservation, details as a dictionary or None)."""
        tx = self.sign(rule, **fields)
        try:
            _, reply = self.link.ask("submit", chain=self.chain, wait=2, tx=tx)
        except Wrong:  # a leader that was replaced may have restarted
            _, reply = self.link.ask("submit", chain=self.chain, wait=2, tx=tx)
        receipt = unpack("receipt", reply["receipt"])
        if receipt["code"] != 0:
            return CODES[receipt["code"]], None, None
        op = receipt["ops"][0]
        details = None
        for detail in (
            "detail_granted",
            "detail_clearance",
            "detail_fact",
            "detail_stop",
            "detail_closure",
            "detail_closed",
            "detail_priced",
            "detail_port_rule",
            "detail_bad_rule",
            "detail_quote",
        ):
            try:
                details = details or unpack(detail, op["details"])
            except (Wrong, ValueError):  # details of another type, or none
                pass
        if details and "version" in details:
            seen = SEEN.setdefault(op["reservation"] or fields.get("reservation"), {})
            seen.update({name: details[name] for name in ("port", "pad", "version")})
            if op["code"] == 0 and fields.get("movement"):
                seen["movement"] = fields["movement"]
        return CODES[op["code"]], op["reservation"], details

    def reserve(self, port, pad, start, end, aircraft, movement):
        """Reserve a slot and return the reservation's id. `start` and `end` are
        seconds from now. If the window has begun before the request is
        executed, try again."""
        for _ in range(10):
            now = now_ms()
            word, reservation, details = self.do(
                "op_reserve",
                port=port,
                pad=pad,
                start=now + 1000 * start,
                end=now + 1000 * end,
                aircraft=aircraft,
                movement=movement,
            )
            if word != "past":
                break
        if word != "granted":
            raise AssertionError(f"reserve {port}/{pad}: {word} {details}")
        return reservation

    def request(self, reservation, **fields):
        """Request a clearance as a pilot who has just looked at the reservation, and return
        the word of the code. A slot for either movement is taken for a landing. `fields`
        replace what the pilot has seen. Only a request that is not open yet gets a new nonce."""
        guess = {"movement": ARRIVAL, "port": "unknown", "pad": "unknown"}

        def ask():
            seen = {**guess, **SEEN.get(reservation, {}), **fields}
            return self.do("op_request_clearance", reservation=reservation, **seen)[0]

        word = ask()
        if word in ("moved", "version"):  # the refusal has shown the reservation
            word = ask()
        if word == "state" and "movement" not in {**SEEN.get(reservation, {}), **fields}:
            guess["movement"] = DEPARTURE
            word = ask()
        return word

    def end_flight(self, landing):
        """End a flight as a pilot who has just looked at it, and return the word of the code."""
        word, _, shown = self.do("op_end_flight", reservation=landing)
        if word == "version":
            word = self.do("op_end_flight", reservation=landing, version=shown["version"])[0]
        return word

    def pad(self, port, pad):
        """Return a pad's record, from an evaluator that has the node's last final block."""
        height = self.link.ask("head_query", chain=self.chain)[1]["final_height"]
        row = self.cluster.json["evaluator"]
        link = Link(self.context, self.identity, row["request"], bytes.fromhex(row["key"]))

        def read():
            try:
                _, page = link.ask("timetable_query", port=port, from_=now_ms())
            except Refused:  # it is starting, or has not seen the port yet
                return None
            return page["as_of"]["height"] >= height and page

        with contextlib.closing(link):
            pads = until(read, 30, f"the evaluator has block {height}")["port"]["pads"]
        return next(each for each in pads if each["name"] == pad)

    def report(self, rule, port, pad, aircraft, **fields):
        """Send op_departed, op_landed or op_unused as a person who sees the aircraft now: with
        the pad's lock, if it has one, and uncounted. `fields` replace those, such as lock=0 or
        identified=0; with `lock`, no evaluator is needed. Return as do()."""
        if "lock" not in fields:
            fields["lock"] = next((lock["number"] for lock in self.pad(port, pad)["lock"]), 0)
        usual = {"time": now_ms(), **({"identified": 1} if rule == "op_landed" else {})}
        return self.do(rule, port=port, pad=pad, aircraft=aircraft, **{**usual, **fields})

    def close(self):
        self.link.close()
