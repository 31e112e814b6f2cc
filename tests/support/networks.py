"""tests/support/networks.py -- steps that prepare or change the network of a test."""

import hashlib
import shutil
from pathlib import Path

from cluster import BIN, Cluster


class BareCluster(Cluster):
    """The folders, TCP ports and clean-up of a Cluster, without run/cluster.sh. The
    caller writes the files and starts the processes. A given `directory` is kept."""

    def __init__(self, programs=BIN, directory=None):
        super().__init__(programs=programs)
        self.dir = Path(directory or self.dir).resolve()

    def __exit__(self, kind, error, trace):
        # A closed generator and sys.exit() need no logs.
        super().__exit__(None if kind in (GeneratorExit, SystemExit) else kind, error, trace)

    def try_script(self, *_):
        return 0, "", ""

    def up(self):
        for folder in "conf", "data", "keys", "logs":
            (self.dir / folder).mkdir(parents=True, exist_ok=True)


def change_genesis(cluster, old, new):
    """Replace a word of the genesis, which makes another network. Restart the
    nodes with an empty ledger."""
    cluster.script("stop", "all")
    path = cluster.json["genesis"]
    text = Path(path).read_text(encoding="utf-8")
    assert old in text, text
    Path(path).write_text(text.replace(old, new, 1), encoding="utf-8")
    cluster.json["network"] = hashlib.blake2b(Path(path).read_bytes(), digest_size=32).hexdigest()
    shutil.rmtree(cluster.dir / "data")
    (cluster.dir / "data").mkdir()
    for node in cluster.json["nodes"]:
        code, _, err = cluster.try_node(node["name"], "init")
        assert code == 0, err
        cluster.script("restart", node["name"])
