"""tests/support/lines.py -- runs a program in the background, and keeps each
JSON line that it prints with the time of its arrival.

    with lines.Lines(command) as watched:
        until(lambda: len(watched.rows) >= 50, 10, "50 lines")
"""

import json
import signal
import subprocess
import threading
import time


class Lines:
    def __init__(self, *command):
        self.rows = []  # (seconds on the monotonic clock, object)
        self.process = subprocess.Popen(
            [str(word) for word in command], stdout=subprocess.PIPE, text=True
        )
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def read(self):
        for row in self.process.stdout:
            self.rows.append((time.monotonic(), json.loads(row)))

    def __enter__(self):
        return self

    def __exit__(self, *why):
        self.stop()

    def stop(self):
        """Stop the program as Ctrl-C does, read the rest of its output, and
        return its exit code."""
        if self.process.poll() is None:
            self.process.send_signal(signal.SIGINT)
        try:
            self.process.wait(60)
        except subprocess.TimeoutExpired:
            self.process.kill()
            raise
        self.reader.join()
        return self.process.returncode
