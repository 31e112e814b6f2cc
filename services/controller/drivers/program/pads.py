#!/usr/bin/env python3
"""controller/drivers/program/pads.py -- a landing pad for perch-controller. The file A plays
the sensor of pad A: it has the aircraft's name. The file A.stop plays its stop switch. Each
aircraft obeys at once."""

import pathlib
import sys

for line in sys.stdin:
    command, pad, *aircraft = line.split()
    sensor = pathlib.Path(pad)
    if command == "measure":
        if pathlib.Path(pad + ".stop").exists():
            print(pad, "stop", flush=True)
        name = sensor.read_text().strip() if sensor.exists() else ""
        print(pad, "occupied" if name else "empty", name, flush=True)
    elif command in ("prepare", "land"):
        sensor.write_text(aircraft[0])
    elif command == "depart":
        sensor.unlink(missing_ok=True)
