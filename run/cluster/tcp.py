"""run/cluster/tcp.py -- chooses free TCP ports, and checks given ones."""

import contextlib
import random
from collections.abc import Container, Iterator

from console import Failure, UsageError
from installation import SCRIPT
from layout import try_lock
from programs import capture

# The ports are below those that the kernel uses for outgoing connections, and
# above those of the tests.
BASES = range(21000, 32500, 50)


def sockets(*arguments: str) -> list[tuple[int, str]]:
    """Return the local port of each TCP socket that ss lists, and with -p its
    program."""
    rows = capture(["ss", "-Htn", *arguments])[1].splitlines()
    columns = [row.split(maxsplit=5) for row in rows]
    return [(int(row[3].rpartition(":")[2]), "".join(row[5:]).strip()) for row in columns]


@contextlib.contextmanager
def choosing() -> Iterator[None]:
    """Let one new cluster at a time choose its ports. It keeps the lock until
    its processes listen, so the next cluster sees these ports in use. After 20
    seconds, go on without the lock."""
    with open(SCRIPT, "rb") as file:
        try_lock(file.fileno(), 20)
        yield


def free_ports(count: int, reserved: Container[int] = ()) -> int:
    """Return the first of `count` consecutive free ports."""
    used = {port for port, _ in sockets("-a")}
    for base in random.sample(BASES, len(BASES)):
        if not any(port in used or port in reserved for port in range(base, base + count)):
            return base
    raise Failure(
        f"cannot find {count} consecutive free TCP ports between {BASES.start} and {BASES.stop}; "
        "choose another range with --port-base"
    )


def check_free(ports: range, options: str = "--dir and --port-base") -> None:
    """Fail if a program listens at one of these ports. `options` choose other
    ones."""
    first, last = ports[0], ports[-1]
    if last > 65535:
        raise UsageError(
            f"--port-base: the numbers {first} to {last} are not all TCP ports, because the "
            "highest port is 65535; choose a lower number"
        )

    # Finding the programs takes time, so ask for them only after a conflict.
    within = f"sport >= :{first} and sport <= :{last}"
    if sockets("-l", within) and (found := sockets("-lp", within)):
        port, program = min(found)
        raise Failure(
            f"TCP port {port} is in use "
            f"({program or 'by another user'}); stop that program, "
            f"or use another {options}"
        )
