"""tests/support/resets.py -- steps of a reset of the members."""

import shutil

from cluster import BIN, run, set_line


def slot(hours):
    return ("--port", "naha", "--pad", "A", "--from", f"+{hours}h", "--for", "10m")


def use_own_genesis(cluster, name):
    """Let a wallet use its own copy of the genesis, as on another machine.
    Return the path of the copy."""
    there = cluster.base / name
    there.mkdir()
    genesis = there / "genesis.zpl"
    shutil.copy(cluster.json["genesis"], genesis)
    set_line(cluster.wallet_conf(name), f'genesis = "{genesis}"')
    return genesis


def reset(cluster, name, *more):
    """Run perch-wallet reset-nodes. Return (exit code, text)."""
    code, out, err = run(
        BIN / "perch-wallet",
        "reset-nodes",
        "--name",
        name,
        "--config",
        cluster.wallet_conf("authority"),
        *more,
    )
    return code, out + err


def add(cluster, name, role):
    node = next(n for n in cluster.json["nodes"] if n["name"] == name)
    host, port = node["publish"].rsplit(":", 1)
    cluster.wallet(
        "authority",
        "set-node --name",
        name,
        "--node-key",
        node["key"],
        "--role",
        role,
        "--request",
        node["request"],
        "--publish",
        node["publish"],
        "--peer",
        f"{host}:{int(port) + 1}",
    )
