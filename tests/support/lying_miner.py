"""tests/support/lying_miner.py -- a member of a mining network that sends what a test wants."""

from cluster import until
from member import Member
from pyclient import pack

POW = 1  # number of the chain
TIP, HEADERS = 1, 2  # kinds of messages of `pow`
AT_ONCE = 16  # headers in one message


def chain(cluster, name):
    return cluster.chains(name)[0]


class LyingMiner(Member):
    """The lying miner. sample: one of its blocks."""

    def __init__(self, cluster, name):
        super().__init__(cluster, name)
        self.sample = None

    def send_pow(self, name, kind, height, blocks):
        message = pack(
            "pow_message", kind=kind, height=height, hash=bytes(32), heights=[0], hashes=[]
        )
        self.relay(name, POW, message, blocks)

    def offer(self, name, height, blocks):
        for at in range(0, len(blocks), AT_ONCE):
            self.send_pow(name, HEADERS, height, blocks[at : at + AT_ONCE])


def set_mining(cluster, name, how):
    cluster.set_conf(name, "mine = " + how)
    cluster.script("restart", name)


def expect_fault(cluster, name, what, lie):
    """Call `lie`. The node must log this reason and count a fault."""
    seen, before = len(cluster.log(name)), chain(cluster, name)["numbers"]["faults"]
    lie()
    until(lambda: f"({what})" in cluster.log(name)[seen:], 20, f"{name} says {what}")
    until(lambda: chain(cluster, name)["numbers"]["faults"] > before, 20, "a fault")
