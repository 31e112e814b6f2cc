"""tests/support/flight_logs.py -- reads the flight logs of `history --csv`."""

import codecs
import csv
import io
import subprocess

from cluster import BIN


def csv_rows(text):
    """Return the rows of an exported file, without its byte order mark."""
    return list(csv.DictReader(text.removeprefix("\ufeff").splitlines()))


def flight_log(cluster, who, *words, code=0):
    """Return the lines of a flight log, which must follow RFC 4180."""
    done = subprocess.run(
        [BIN / "perch-wallet", "history", "--csv", "--config", cluster.wallet_conf(who), *words],
        capture_output=True,
        timeout=120,
    )
    text = done.stdout.decode("utf-8-sig")
    assert done.returncode == code, (done.returncode, text, done.stderr)
    assert not text or done.stdout.startswith(codecs.BOM_UTF8), "Excel needs the mark"
    assert text.count("\n") == text.count("\r\n"), text

    rows = list(csv.reader(io.StringIO(text, newline=""), strict=True))
    assert len({len(row) for row in rows}) <= 1, text
    return [dict(zip(rows[0], row)) for row in rows[1:]]
