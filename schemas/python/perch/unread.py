"""perch/unread.py -- measures the memory that a server takes from its client.

libzmq keeps all that a server sends, and limits neither the bytes nor the frames of an
unfinished message. So compare the kernel's count of received bytes with the bytes that
were delivered, as shared/bus/watchdog.h does. This works only on Linux.
"""

import contextlib
import socket
import sys

BYTES_RECEIVED = slice(128, 136)  # tcpi_bytes_received in struct tcp_info
FRAME_OVERHEAD = 42  # of ZMTP and CURVE, at most


class Unread:
    """The bytes of one TCP connection that have arrived, but were not delivered."""

    def __init__(self, descriptor: int) -> None:
        self.tcp: socket.socket | None = None
        self.freed, self.was_emptied = 0, False
        if sys.platform == "linux":
            with contextlib.suppress(OSError):  # libzmq has closed it already
                self.tcp = socket.fromfd(descriptor, socket.AF_INET, socket.SOCK_STREAM)

    def close(self) -> None:
        if self.tcp:
            self.tcp.close()

    def note(self, frames: list[bytes]) -> None:
        self.freed += sum(map(len, frames)) + FRAME_OVERHEAD * len(frames)

    def count(self) -> int:
        info = b""
        if self.tcp:
            with contextlib.suppress(OSError):
                info = self.tcp.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, BYTES_RECEIVED.stop)
        arrived = int.from_bytes(info[BYTES_RECEIVED], sys.byteorder)
        # Heartbeats are never delivered, and must not add up.
        self.freed = arrived if self.was_emptied else min(self.freed, arrived)
        self.was_emptied = False
        return arrived - self.freed
