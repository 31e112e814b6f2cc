"""tests/attack/test_denial_of_service.py -- clients attack the leader and the evaluator,
some of them with an enrolled key.

They fill a server's memory, do not read its answers, and send expensive requests.
The server must disconnect the first two kinds, stay small, and serve an honest
wallet. unit_proxy shows that a client with expensive requests must wait.
"""

# test: ci

import contextlib

import hostile_clients as hostile
from cluster import SANITIZED, Cluster, memory_kb, processes, until

PEAK_MAX_MB = 150
ANSWERS = 20  # of a flood


@contextlib.contextmanager
def attacked(servers, attack, clients):
    with contextlib.ExitStack() as stack:
        yield [stack.enter_context(attack(server)) for server in clients * servers]


def serve_until_logged(cluster, servers, text):
    def is_logged():
        for server in servers:
            server.serve_honest()
        return all(text in cluster.log(server.name) for server in servers)

    until(is_logged, 60, f"each server logs: {text}")


def serve_beside(cluster, server, flood):
    """On a busy machine, the flood can read so slowly that the server rightly disconnects it."""

    def has_answer_or_is_cut_off():
        return socket.poll(100) or "too many unread answers" in cluster.log(server.name)

    with flood(server) as socket:
        for _ in range(ANSWERS):
            until(has_answer_or_is_cut_off, 120, "an answer to the flood")
            if socket.poll(0):
                socket.recv_multipart()
            server.serve_honest()


def test_servers_under_attack():
    with Cluster(nodes=3) as cluster:
        # Only an attack may cause an election here, not a busy machine.
        cluster.prevent_elections()
        before = processes(f"{cluster.dir}/conf/")
        leader = hostile.Leader(cluster)
        servers = [leader, hostile.Evaluator(cluster)]

        # A server waits 8 s for the end of a message. The other attacks run meanwhile.
        with attacked(servers, hostile.endless_message, 4), hostile.unread_topics(leader):
            hostile.fill(cluster)
            for server in servers:
                serve_beside(cluster, server, hostile.flood)
                serve_beside(cluster, server, hostile.enrolled_flood)
            serve_until_logged(cluster, servers, "without a complete message")
        with attacked(servers, hostile.unread, 1):
            serve_until_logged(cluster, servers, "too many unread answers")

        for server in servers:
            assert SANITIZED or memory_kb(cluster.pid(server.name), "VmHWM") >> 10 <= PEAK_MAX_MB
        assert cluster.wait_leader() == leader.name, "the leader was voted out"
        assert processes(f"{cluster.dir}/conf/") == before, "a server died"
