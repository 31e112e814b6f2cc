"""tests/bench/lossy_link.py -- a link that delays IP packets, and loses some of them.

perch-relay forwards bytes, so TCP never notices a loss there. This link is a TUN
device, which also works where the kernel has no netem. A packet to 127.0.0.N comes
back with its two addresses swapped, so it reaches the server at 127.0.0.1, and the
answer takes the same way. The swap changes no checksum.

The whole network must run in a namespace: start its process with NAMESPACE.
"""

import fcntl
import os
import queue
import random
import struct
import subprocess
import threading
import time
from pathlib import Path

from machine import output

NAMESPACE = [
    *("unshare", "--map-root-user", "--net"),
    *("sh", "-ec", 'PATH=$PATH:/usr/sbin:/sbin; ip link set lo up; exec "$@"', "sh"),
]
TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000  # of linux/if_tun.h
MTU = 1500


def is_possible():
    probe = [*NAMESPACE, "ip", "tuntap", "add", "probe", "mode", "tun"]
    return subprocess.run(["env", *probe], capture_output=True, check=False).returncode == 0


class Link:
    """The link to 127.0.0.`last`, which ends with this process. `packets` and `dropped`
    count both directions."""

    def __init__(self, last, round_trip_ms, loss_percent):
        self.delay_s, self.loss = round_trip_ms / 2000, loss_percent / 100
        self.packets = self.dropped = 0
        self.under_way = queue.SimpleQueue()

        name = f"lossy{last}"
        self.device = os.open("/dev/net/tun", os.O_RDWR)
        fcntl.ioctl(
            self.device, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TUN | IFF_NO_PI)
        )
        Path("/proc/sys/net/ipv4/conf", name, "route_localnet").write_text("1")
        output("ip", "link", "set", name, "up", "mtu", MTU)
        output(*f"ip route add 127.0.0.{last} dev {name} src 127.0.0.1 table local".split())
        for loop in self.receive, self.deliver:
            threading.Thread(target=loop, daemon=True).start()

    def receive(self):
        while packet := os.read(self.device, MTU):
            if packet[0] >> 4 != 4:  # the kernel looks for IPv6 routers on each new device
                continue
            self.packets += 1
            if random.random() < self.loss:
                self.dropped += 1
                continue
            swapped = packet[:12] + packet[16:20] + packet[12:16] + packet[20:]
            self.under_way.put((time.monotonic() + self.delay_s, swapped))

    def deliver(self):
        while True:
            due, packet = self.under_way.get()
            time.sleep(max(0, due - time.monotonic()))
            os.write(self.device, packet)
