"""tests/support/busy_port.py -- a port with many reservations that change all
the time.

    with busy_port.Changes(cluster, "haneda", "B", reservations=992, rate=73):
        ...
"""

import threading
import time

import signer
from pyclient import unpack

MINUTE = 60000
OPS_MAX = 64  # operations in a transaction
WORKERS = 8  # connections that change reservations


def submit(who, operations):
    """Wait until the operations are final and granted. Return the id of the
    reservation of the first one."""
    tx_id, _, tx = who.identity.tx(operations)
    _, reply = who.link.ask("submit", chain=0, wait=2, tx=tx)
    codes = [op["code"] for op in unpack("receipt", reply["receipt"])["ops"]]
    if codes != [0] * len(operations):
        raise AssertionError(f"refused: {codes}")
    return who.identity.reservation_id(tx_id, 0)


class Changes:
    """Fill a pad with bob's reservations for the days from tomorrow on. Then
    reserve and cancel others before them, `rate` changes a second in all."""

    def __init__(self, cluster, port, pad, reservations, rate):
        self.cluster, self.place = cluster, {"port": port, "pad": pad}
        self.start = signer.now_ms() + 24 * 60 * MINUTE
        self.pause = WORKERS / rate
        self.counts = [0] * WORKERS  # number of changes so far
        self.ended = threading.Event()
        bob = signer.Signer(cluster, "bob")
        for first in range(0, reservations, OPS_MAX):
            self.reserve(bob, range(first, min(first + OPS_MAX, reservations)))
        bob.close()
        self.workers = [threading.Thread(target=self.change, args=(i,)) for i in range(WORKERS)]

    def reserve(self, bob, windows):
        """Reserve these windows. Return the id of the first reservation."""
        return submit(
            bob,
            [
                (
                    "op_reserve",
                    dict(
                        self.place,
                        start=self.start + i * MINUTE,
                        end=self.start + (i + 1) * MINUTE,
                        aircraft="",
                    ),
                )
                for i in windows
            ],
        )

    def change(self, worker):
        bob = signer.Signer(self.cluster, "bob")
        last, at = None, time.monotonic()
        while not self.ended.wait(max(0, at - time.monotonic())):
            if last is None:
                last = self.reserve(bob, [-1 - worker])
            else:
                submit(bob, [("op_cancel", {"reservation": last})])
                last = None
            self.counts[worker] += 1
            at += self.pause
        bob.close()

    def __enter__(self):
        for worker in self.workers:
            worker.start()
        return self

    def __exit__(self, *_):
        self.ended.set()
        for worker in self.workers:
            worker.join()
