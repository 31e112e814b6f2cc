"""tests/system/test_wallet_devices.py -- the wallet and the packages manage a
company's devices, and work with a device's key."""

# test: ci

from datetime import datetime, timedelta, timezone
from shlex import split

import pytest

import perch
from cluster import BIN, EXTRAS, Cluster, run


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as started:
        yield started


def says(cluster, name, *words, code=0):
    """Run the wallet, and return what it prints for people."""
    got, out, err = run(BIN / "perch-wallet", *words, "--config", cluster.wallet_conf(name))
    assert got == code, out + err
    return out + err


def devices(cluster, company):
    """Return {label: (role, end)}. The evaluator knows the company by its key."""
    rows = cluster.wallet(company, "devices")["devices"]
    return {row["label"]: (row["role"], row["until"]) for row in rows}


def test_a_device_joins_changes_and_leaves(cluster):
    label, end, end_ms = "葵の 100% phone.", "2099-01-01T00:00:00Z", 4070908800000
    key = cluster.new_wallet("aoi")
    code, request, err = run(
        *(BIN / "perch-wallet", "request-device", "--company", "Alice", "--label", label),
        *("--key", cluster.dir / "keys/aoi.key", "--genesis", cluster.dir / "genesis.zpl"),
    )
    assert code == 0 and "whole network" in err
    request = request.strip()
    fingerprint = f"Fingerprint {key[:4]} {key[4:8]} {key[8:12]} {key[12:16]}\n"
    assert fingerprint in err

    assert "needs a role" in says(cluster, "alice", "add-device", request, code=2)
    assert "copy all" in says(cluster, "alice", "add-device", request[:150], code=2)
    assert "consent" in says(cluster, "bob", "add-device", request, "--role", "fly", code=1)
    assert "no such role" in says(
        cluster, "alice", "add-device", request, "--role", "control", code=1
    )
    link = "https://perch.example/desk/#join=" + request
    assert fingerprint in says(
        cluster, "alice", "add-device", link, "--role", "fly", "--until", end
    )
    assert devices(cluster, "alice")[label] == ("fly", end_ms)

    # No request changes a device: anybody can forge or repeat one.
    for text in request, f"{key}.{'0' * 128}.new":
        for more in [], ["--until", "never", "--label", "new"]:
            words = ("add-device", text, "--role", "book", *more)
            assert "is already enrolled" in says(cluster, "alice", *words, code=1)

    # A change keeps what it does not name.
    assert f"replaced: {key}  fly" in says(cluster, "alice", "add-device", label, "--role", "book")
    cluster.wallet("alice", "add-device", key, "--label", "aoi")
    cluster.wallet("alice", "add-device", key, "--role", "manage")
    assert devices(cluster, "alice")["aoi"] == ("manage", end_ms)
    cluster.wallet("alice", "add-device aoi --until never")
    assert devices(cluster, "alice")["aoi"] == ("manage", 0)

    twin = cluster.add_device("alice", "twin", "fly")
    cluster.wallet("alice", "add-device", twin, "--label", "aoi")
    assert "several devices" in says(cluster, "alice", "remove-device", "aoi", code=2)
    cluster.wallet("alice", "remove-device", twin)
    removal = says(cluster, "alice", "remove-device", "aoi")
    assert key in removal and "abort" in removal
    assert f"{key}  removed" in says(cluster, "alice", "devices")
    assert "make a new key" in says(
        cluster, "alice", "add-device", request, "--role", "fly", code=1
    )
    cluster.wallet("alice", "renew-calendar")


def test_the_authority_ends_the_devices_of_a_thief(cluster):
    keys = [cluster.new_wallet(name) for name in ("carol", "carol2", "carol3")]
    cluster.wallet("authority", f"register operator --name carol --party {keys[0]}")
    cluster.add_device("carol", "old", "fly")
    cluster.add_device("carol", "thief", "manage")
    old, thief = (row["since"] for row in cluster.wallet("carol", "devices")["devices"])
    assert old < thief

    replace = ("replace-key", "--party", keys[0], "--by", keys[1])
    assert "devices stay" in says(cluster, "authority", *replace)
    assert devices(cluster, "carol2")["thief"] == ("manage", 0)

    since = datetime.fromtimestamp(thief // 1000, timezone.utc).strftime(
        f"%FT%T.{thief % 1000:03}+00:00"
    )
    replace = ("replace-key", "--party", keys[1], "--by", keys[2])
    cluster.wallet("authority", *replace, "--end-devices-since", since)
    now = devices(cluster, "carol3")
    assert (now["old"][0], now["thief"][0]) == ("fly", "removed")

    cluster.wallet("authority", f"end-devices --party {keys[2]} --since all")
    assert devices(cluster, "carol3")["old"][0] == "removed"

    # The old keys stay retired, and the name stays taken, also for a port's controller.
    for kind in (["operator"], ["port", "--pads", "A"]):
        for name, key, code in (
            ("dave", keys[0], "key_retired"),
            ("Carol", cluster.new_wallet("new_" + kind[0]), "name_taken"),
        ):
            words = ("register", *kind, "--name", name, "--party", key)
            assert cluster.wallet("authority", *words, code=1)["code"] == code


def test_a_device_acts_for_its_company(cluster):
    key = cluster.add_device("bob", "desk", "book", until="+2h")
    cluster.wallet("desk", "register-aircraft JA77")

    def books(name, start, end, minutes):
        places = (
            "--port",
            start,
            "--to-port",
            end,
            *split(f"--from +{minutes}m --arrive +{minutes + 10}m"),
        )
        return cluster.wallet(name, "pair --aircraft JA77", *places)

    # The second leg holds the pad of the landing that the company has booked.
    landing = books("bob", "haneda", "naha", 10)["receipts"][1]["reservation"]
    leg = books("desk", "naha", "haneda", 50)
    assert leg["turnaround"]["landing"] == landing
    assert cluster.wallet_rows("desk", "history") == cluster.wallet_rows("bob", "history") != []

    file = cluster.dir / "leg.clearance"
    assert f"its device: {key}" in says(
        cluster, "desk", "clearance", leg["id"], "--reservation", "--out", file
    )
    cluster.wallet("desk", f"cancel {leg['id']}")

    if EXTRAS:
        assert "less than an hour" in says(cluster, "desk", "fly", "--depart", "+1h", code=1)
    cluster.wallet("bob", "remove-device", key)
    if EXTRAS:
        assert "can no longer sign" in says(cluster, "desk", "fly", code=1)
    assert "device was removed at" in says(cluster, "desk", "cancel", landing, code=1)


def test_the_owner_of_a_port_needs_no_key_that_clears(cluster):
    cluster.add_device("kansai", "owner", "manage")
    pad = ("--port", "kansai", "--pad", "A")
    cluster.wallet("owner", "close-pad", *pad, "--reason", "repairs")
    cluster.wallet("owner", "open-pad", *pad)


def test_python_manages_devices(cluster):
    def client_of(name):
        return perch.Client(
            cluster.json["genesis"],
            cluster.dir / "keys" / f"{name}.key",
            evaluator="{key}@{request}".format(**cluster.json["evaluator"]),
        )

    label = "葵's ~100% phone."
    key = cluster.new_wallet("script")
    start = datetime.now(timezone.utc).replace(microsecond=0) + timedelta(days=1)
    with client_of("script") as device, client_of("bob") as company:
        request = device.join_request("Bob", label)
        asked = cluster.wallet("script", "request-device --company bob --label", label)
        assert request == asked["request"]
        with pytest.raises(ValueError, match="not a complete join request"):
            company.add_device(request[:-1], "book")

        assert company.add_device("/desk/#join=" + request, "book", until=start) == key
        with pytest.raises(perch.Refused, match="exists"):
            company.add_device(request, "manage")
        listed = company.devices()[-1]
        assert (listed.key, listed.role, listed.label, listed.until) == (key, "book", label, start)
        company.cancel(device.reserve("haneda", "A", start, timedelta(minutes=5)))
        company.remove_device(key)
        assert company.devices()[-1].role == "removed"
