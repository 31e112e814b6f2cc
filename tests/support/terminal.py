"""tests/support/terminal.py -- the wallet in the foreground of a terminal of its own."""

import os
import select
import subprocess

from cluster import BIN

HANG_S = 60


class Terminal:
    def __init__(self, cluster, who, words):
        ours, theirs = os.openpty()
        command = BIN / "perch-wallet", *words.split(), "--config", cluster.wallet_conf(who)
        self.file, self.shown = os.fdopen(ours, "r+b", buffering=0), b""
        self.process = subprocess.Popen(
            ["setsid", "--ctty", *command], stdin=theirs, stdout=theirs, stderr=theirs
        )
        os.close(theirs)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        self.file.close()

    def read_until(self, text):
        """Return all output so far."""
        while text.encode() not in self.shown:
            assert select.select([self.file], [], [], HANG_S)[0], self.shown
            try:
                self.shown += self.file.read(4096)
            except OSError:
                raise AssertionError(f"the wallet ended without {text}: {self.shown}") from None
        return self.shown.decode()

    def type(self, keys):
        self.file.write(keys.encode())

    def hang_up(self):
        self.file.close()

    def wait(self):
        return self.process.wait(HANG_S)
