#!/usr/bin/env python3
"""pad.py -- the pads of a port, for perch-controller --driver program.

It reads the controller's commands, and prints what is on a pad. Timers play the
aircraft and the ground crew: replace them with your lights and your sensor.
run/docs/integrating/own-controller.md shows it at a port of the demo.
"""

import sys
import time

MOVE_S = 3  # from a permission to the touchdown or the lift-off
UNLOAD_S = 10  # from a touchdown until the crew has rolled the aircraft away

on_pad = {}  # by pad: the aircraft on it
moves = {}  # by pad: when the permitted movement happens, and what is on the pad then
unloaded_at = {}  # by pad: when its aircraft is rolled away


def say(text):
    """Standard output is for the controller, and standard error for people."""
    sys.stderr.write(f"pad.py: {text}\n")


def measure(pad):
    now = time.monotonic()
    if pad in moves and now >= moves[pad][0]:
        if aircraft := moves.pop(pad)[1]:
            say(f"{aircraft} has landed on pad {pad}")
            on_pad[pad], unloaded_at[pad] = aircraft, now + UNLOAD_S
        else:
            say(f"{on_pad.pop(pad)} has taken off from pad {pad}")
    if pad in unloaded_at and now >= unloaded_at[pad]:
        del on_pad[pad], unloaded_at[pad]
    return f"occupied {on_pad[pad]}" if pad in on_pad else "empty"


for line in sys.stdin:
    match line.split():
        case ["measure", pad]:
            print(pad, measure(pad), flush=True)
        case ["prepare", pad, aircraft, _] if pad not in moves:
            on_pad[pad] = aircraft  # the crew rolls it out, or leaves it there
            unloaded_at.pop(pad, None)
        case ["expect", pad, _, _] if pad in on_pad and pad not in moves:
            unloaded_at.setdefault(pad, 0)  # an aircraft that has not left makes room
        case ["land", pad, aircraft, seconds] if int(seconds) > MOVE_S:
            moves.setdefault(pad, (time.monotonic() + MOVE_S, aircraft))
        case ["depart", pad, _, seconds] if int(seconds) > MOVE_S and pad in on_pad:
            moves.setdefault(pad, (time.monotonic() + MOVE_S, None))
            unloaded_at.pop(pad, None)
        case ["stop", pad]:
            moves.pop(pad, None)
