"""tests/bench/package_client.py -- measures the package for Python, for release.py.

    package_client.py GENESIS KEY JOB ARGUMENT

It uses only calls of release 1.0, and prints its result as JSON.
"""

import json
import os
import re
import subprocess
import sys
import time
from datetime import datetime, timedelta, timezone

import perch

HEADER_BYTES = 52  # of IPv4 and TCP, in each packet
HOUR = timedelta(hours=1)


def traffic():
    """Return the bytes of this process' open connections, in both directions."""
    lines = subprocess.check_output(["ss", "-tinpO"], text=True).splitlines()
    own = " ".join(line for line in lines if f"pid={os.getpid()}," in line)

    def total(names):
        return sum(map(int, re.findall(rf" (?:{names}):(\d+)", own)))

    return total("bytes_sent|bytes_received") + HEADER_BYTES * total("segs_out|segs_in")


def first(files, hours):
    """Measure the time from a new client to its verified reservation."""
    begun = time.monotonic()
    with perch.Client(*files) as client:
        client.reserve("p0", "a", datetime.now(timezone.utc) + int(hours) * HOUR, HOUR / 60)
        return {"ms": 1000 * (time.monotonic() - begun)}


def inquire(files, evaluator):
    """Count the bytes of a new client that asks for an hour amid the flights."""
    with perch.Client(*files, evaluator=evaluator) as client:
        found = client.inquire("p0", datetime.now(timezone.utc) + timedelta(days=14), HOUR)
        assert found.reservations, "the window has no reservations"
        return {"bytes": traffic(), "found": len(found.reservations)}


if __name__ == "__main__":
    *paths, job, argument = sys.argv[1:]
    print(json.dumps({"first": first, "inquire": inquire}[job](paths, argument)))
