"""tests/support/flight_logs.py -- reads the flight logs of `history --csv`."""

import csv
import io
import subprocess

from cluster import BIN


def flight_log(cluster, who, *words, code=0):
    """Return the lines of a flight log, which must follow RFC 4180."""
    done = subprocess.run(
        [BIN / "perch-wallet", "history", "--csv", "--config", cluster.wallet_conf(who), *words],
        capture_output=True,
        timeout=120,
    )
    text = done.stdout.decode()
    assert done.returncode == code, (done.returncode, text, done.stderr)
    assert text.count("\n") == text.count("\r\n"), text

    rows = list(csv.reader(io.StringIO(text, newline=""), strict=True))
    assert len({len(row) for row in rows}) <= 1, text
    return [dict(zip(rows[0], row)) for row in rows[1:]]
