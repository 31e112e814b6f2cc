"""tests/support/heartbeats.py -- a port's controller that only sends heartbeats."""

import contextlib
import hashlib
import threading

import perch


def client_of(cluster, name):
    return perch.Client(cluster.json["genesis"], cluster.dir / "keys" / f"{name}.key")


@contextlib.contextmanager
def beating(cluster, port, state="ready", standby=False, only=None):
    """Yield a function that changes the state, and returns the lease. At the end, give
    the lease up, so that the port is silent at once. `only` is its one listed aircraft."""
    stop, lock = threading.Event(), threading.Lock()

    def send(new=None):
        nonlocal state
        with lock:
            state = new or state
            return client.heartbeat(port, state, standby=standby)

    def repeat():
        while not stop.wait(1):
            send()

    with client_of(cluster, port) as client:
        send()
        if only:
            tag = hashlib.blake2b(only.encode(), digest_size=32).digest()[:4]
            client._heartbeats[port].fields["aircraft"] = tag
            send()
        thread = threading.Thread(target=repeat)
        thread.start()
        try:
            yield send
        finally:
            stop.set()
            thread.join()
        client._heartbeats[port].ask(state=1, claim=0, standby=int(standby))
