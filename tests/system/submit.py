#!/usr/bin/env python3
"""tests/system/submit.py -- submits transactions with the client in Python, to
nodes that give rare answers. The nodes are a function of this test.
"""
import json
import os
import sys
import tempfile

sys.path.insert(0, sys.path[0] + "/../support")
import pyclient  # noqa: E402
from cluster import expect, main  # noqa: E402
import perch  # noqa: E402

CANCEL = "cancel", {"reservation": bytes(16)}
perch.PATIENCE_S = 0.5  # the answers do not change, so do not ask for a minute


class Client(perch.Client):
    """`replies` are the answers of the nodes: a word of a refusal, or the fields
    of `tx_status`. The last one repeats."""

    def __init__(self, folder, *replies):
        path = os.path.join(folder, "cluster.json")
        with open(path, "w", encoding="utf-8") as file:
            json.dump({"network": "00" * 32, "engine": "raft",
                       "nodes": [{"name": "a"}, {"name": "b"}]}, file)
        super().__init__(path)
        self.file, self.replies = os.path.join(folder, "tx"), list(replies)

    def exchange(self, server, rule, fields):
        reply = self.replies.pop(0) if len(self.replies) > 1 else self.replies[0]
        if isinstance(reply, str):
            raise perch.Refused(reply, "")
        return {"status": 0, "height": 0, "as_of_time": 0, "receipt": b"",
                "since": 1, **reply}

    def final(self, height, code=0):
        """Return the status of the transaction in the file."""
        with open(self.file, "rb") as file:
            body = pyclient.unpack("envelope", file.read())["body"]
        return {"status": 3, "height": height, "receipt": pyclient.pack(
            "receipt", tx=pyclient.h(body), ops=[{"code": code}])}

    def outcome(self, *operations):
        try:
            return self.submit(self.file, *operations)[0]["code"]
        except (perch.Refused, TimeoutError, ValueError) as error:
            return getattr(error, "code", type(error).__name__)


def outcomes():
    """A result is final, or the client says that it does not know it."""
    late = {"as_of_time": 1 << 52}
    for replies, expected in (
            ([{"status": 1}], "TimeoutError"),  # another process submits it
            ([{"status": 2, "receipt": b"not final"}], "TimeoutError"),
            ([late], "expired"),  # no block had room for it
            (["expired", "expired", late], "expired"),
            (["expired", "expired", {}], "TimeoutError"),
            # The nodes lack old blocks, or do not say what they have.
            ([{**late, "since": 1 << 51}], "TimeoutError"),
            ([{**late, "since": 0}], "TimeoutError"),
            (["expired", "expired", {**late, "since": 1 << 51}, late],
             "expired"),
            (["role", {}], "role"),
            (["role", {"status": 1}], "TimeoutError"),
            (["not_found"], "ValueError")):
        with tempfile.TemporaryDirectory(prefix="perch-test-") as folder:
            found = Client(folder, *replies).outcome(CANCEL)
            expect(found == expected, "%s: %s, not %s" % (
                replies, found, expected))


def later_answers():
    """One node refuses, and another one has the result. A later release has
    more refusals. An old result does not hide a newer one."""
    with tempfile.TemporaryDirectory(prefix="perch-test-") as folder:
        client = Client(folder, {"status": 1})
        expect(client.outcome() == "ValueError", "submitted a missing file")
        expect(not os.path.exists(client.file), "created a transaction")
        client.outcome(CANCEL)
        client.replies = ["expired", client.final(9)]
        expect(client.outcome() == "granted", "asked only one node")
        client.replies = [client.final(5, code=200)]
        expect(client.outcome() == "unknown", "a refusal of a later release")
        expect(client.height == 9, "height %d" % client.height)


if __name__ == "__main__":
    main(outcomes, later_answers)
