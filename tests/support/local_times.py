"""tests/support/local_times.py -- reservations at the local times of a port."""

import datetime
import zoneinfo

from cluster import BIN, run

NOW = datetime.datetime.now(datetime.timezone.utc)  # read once: a test may pass midnight


def local(zone, hour, minute=0, weekday=None):
    """Return a moment of a day that is at least three days ahead."""
    day = NOW.astimezone(zoneinfo.ZoneInfo(zone)) + datetime.timedelta(3)
    if weekday is not None:
        day += datetime.timedelta((weekday - day.weekday()) % 7)
    return day.replace(hour=hour, minute=minute, second=0, microsecond=0)


def ms(moment):
    return int(moment.timestamp()) * 1000


def reserve(cluster, port, moment, *more, who="alice", code=0):
    return cluster.wallet(
        who,
        f"reserve --port {port} --from {moment.isoformat()} --max-price 100000",
        *more,
        code=code,
    )


def text(cluster, who, *words, code=0):
    """Return what the wallet prints for people."""
    got, out, err = run(BIN / "perch-wallet", *words, "--config", cluster.wallet_conf(who))
    assert got == code, f"{words} ends with {got}: {out}{err}"
    return out + err
