"""tests/system/test_names.py -- an unknown name is answered with the nearest known
ones, and an unknown time zone is refused.
"""

# test: ci

import datetime
import os
import re
from shlex import split

from nacl.bindings import crypto_core_ed25519_is_valid_point

from cluster import BIN, EXTRAS, Cluster, run

DAY = datetime.date.today() + datetime.timedelta(days=3)
NO_DATABASE = {"TZDIR": "/nonexistent"}


def says(cluster, who, code, words, *command, **env):
    got, out, err = run(
        BIN / "perch-wallet",
        *command,
        "--config",
        cluster.wallet_conf(who),
        env={**os.environ, **env},
    )
    assert got == code and words in out + err, (command, env, got, out, err)
    return out + err


def unknown_names(cluster, *more):
    def refused(who, meant, *command):
        says(cluster, who, 1, f'did you mean "{meant}"?', *command, *more)

    refused("alice", "haneda", "reserve", "--port", "Haneda", "--pad", "A")
    refused("alice", "chubu", "reserve", "--port", "chuub", "--pad", "A")
    refused("alice", "north", "reserve", "--port", "chubu", "--pad", "nort")
    refused("alice", "naha", *split("reserve --port haneda --pad A --from +9h --alternate nahe/A"))
    refused("authority", "curfew", "set-rule", "--port", "naha", "--name", "curfw", "--remove")
    refused("alice", "JU1234567890", "lend-aircraft", "JU1234567891", "--party", cluster.key)

    # Most slips give no valid key, and then the wallet sends nothing.
    slip = cluster.key[:-1] + ("0" if cluster.key[-1] != "0" else "1")
    is_sent = crypto_core_ed25519_is_valid_point(bytes.fromhex(slip))
    says(
        cluster,
        "authority",
        1 if is_sent else 2,
        f'did you mean "{cluster.key}"?',
        "grant-tier",
        *split(f"--tier 1 --party {slip}"),
        *more,
    )


def controller(cluster):
    """Enrol a new controller, and return its key."""
    key = cluster.wallet("alice", "key new --out", cluster.base / "new.key")["key"]
    cluster.wallet("authority", f"register controller --name chubu --party {key}")
    return key


def names(cluster):
    cluster.key = re.search("[0-9a-f]{64}", says(cluster, "bob", 0, "", "key", "show"))[0]
    cluster.wallet(
        "authority", f"register port --name chubu --pads north,south --party {controller(cluster)}"
    )
    cluster.wallet(
        "authority", "set-rule --port naha --name curfew --when 'tier > 6' --text closed"
    )
    cluster.wallet("alice", "register-aircraft JU1234567890")
    cluster.wallet("authority", "describe-port --port chubu --display-name 'Centrair 中部'")
    unknown_names(cluster)
    for typed in "中部", "centrair":
        text = says(cluster, "alice", 1, 'nearest names: "chubu"', "inquire", typed)
        assert "naha" not in text

    made = cluster.wallet("alice", "reserve --port kansai --pad A --from +1h")["receipts"][0][
        "reservation"
    ]
    says(cluster, "alice", 1, 'nearest names: "A"', "amend", made, "--pad", "Q", "--from", "+2h")
    for command in (
        ["reserve", "--port", "Haneda"],
        ["inquire", "Haneda"],
        ["rules", "Haneda"],
        ["history", "--port", "Haneda"],
        ["statement", "--port", "Haneda", "--month", "2027-01"],
        ["inquire", "Haneda", "--json"],
        *([["fly", "--from", "naha", "--to", "Haneda"]] if EXTRAS else []),
    ):
        says(cluster, "alice", 1, "did you mean", *command)
    says(cluster, "alice", 1, '"haneda" のことですか', "inquire", "Haneda", "--lang", "ja")
    says(cluster, "alice", 2, cluster.key, "history", "--wallet", "Bob")
    says(cluster, "alice", 2, 'did you mean "reserve"?', "reserv")
    assert "did you mean" not in says(cluster, "naha", 2, "", "set-price", "--hours"), (
        "--port is too far from it"
    )
    node = cluster.json["nodes"][0]["name"]
    says(cluster, "alice", 2, f'did you mean "{node}"?', "inquire", "--node", node[:-1])


def zones(cluster):
    def start(code, words, **env):
        return says(
            cluster,
            "alice",
            code,
            words,
            "reserve",
            *split(f"--port haneda --pad B --from {DAY}T12:00 --dry-run"),
            **env,
        )

    for zone in "Asia/Tokyo", ":Asia/Tokyo", "/usr/share/zoneinfo/Asia/Tokyo":
        start(0, "03:00:00Z", TZ=zone)
    for zone in "JST-9", "<+09>-09:00", "JST-9JDT-9,M3.5.0,J300/-1:30":
        start(0, "03:00:00Z", TZ=zone, **NO_DATABASE)
    for zone in "", ":", "UTC", "Etc/UTC":
        start(0, "12:00:00Z", TZ=zone, **NO_DATABASE)
    for zone in "UTC+9", "JST+9":
        says(cluster, "alice", 0, "means the offset -09:00", "proposals", TZ=zone)
    for zone in "Asia", "+09:00", "JST-25", "JST-9 ", "zone.tab", "CET-1X":
        start(2, "TZ: this machine has no such zone", TZ=zone)
    for zone in "Asia/Tokio", "asia/tokyo", "Tokyo":
        start(2, 'did you mean "Asia/Tokyo"?', TZ=zone)
    assert "did you mean" not in start(2, "JST-9", TZ="JST"), "no guess"
    start(2, "install the package tzdata", TZ="Asia/Tokyo", **NO_DATABASE)

    # A wrong zone does not keep a pad open, but it sets no time either.
    close = "close-pad", "--port", "kansai", "--pad", "B", "--reason", "ice"
    says(cluster, "authority", 2, "TZ", *close, "--until", f"{DAY}T12:00", TZ="JST")
    says(cluster, "authority", 0, "TZ", *close, TZ="JST")

    local = "set-local-time", "--port", "kansai", "--zone"
    says(cluster, "authority", 2, 'did you mean "Asia/Tokyo"?', *local, "Asia/Tokio")
    says(cluster, "authority", 2, "tzdata", *local, "Asia/Tokyo", **NO_DATABASE)
    for zone in "UTC+9", "JST-20":
        says(cluster, "authority", 2, "+09:00", *local, zone)
    for zone in "JST-9", ":Asia/Tokyo":
        says(cluster, "authority", 0, "UTC+09:00", *local, zone)


def test_typing():
    with Cluster(nodes=1) as cluster:
        names(cluster)
        zones(cluster)
        unknown_names(cluster, "--evaluator", "")

        # The node makes snapshots, from which the names come then.
        node = cluster.json["nodes"][0]["name"]
        cluster.set_conf(node, "keep-blocks = 4")
        cluster.script("restart", node)
        unknown_names(cluster, "--evaluator", "")
