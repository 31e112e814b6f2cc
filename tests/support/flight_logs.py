"""tests/support/flight_logs.py -- reads the flight logs of `history --csv`."""
import csv
import io
import os
import subprocess

from cluster import BIN, expect


def flight_log(c, who, *words, code=0):
    """Return the lines of a flight log, which must follow RFC 4180."""
    done = subprocess.run(
        [os.path.join(BIN, "perch-wallet"), "history", "--csv", "--config",
         c.wallet_conf(who), *words], capture_output=True, timeout=120)
    text = done.stdout.decode()
    expect(done.returncode == code, (done.returncode, text, done.stderr))
    expect(text.count("\n") == text.count("\r\n"), text)

    rows = list(csv.reader(io.StringIO(text, newline=""), strict=True))
    expect(len({len(row) for row in rows}) <= 1, text)
    return [dict(zip(rows[0], row)) for row in rows[1:]]
