#!/usr/bin/python3
"""controller.py -- a port's controller that asks an attendant in place of sensors.

    controller.py SETTINGS                       a settings file of perch-controller
    controller.py GENESIS KEY EVALUATOR PORT     or the four settings themselves

run/docs/integrating/own-controller.md shows it at a port of the demo.
"""

import logging
import pathlib
import select
import sys
import termios
import time

sys.path.append(str(pathlib.Path(__file__).parent / "../python"))  # unless it is installed
import perch  # noqa: E402

deaf_until = 0.0  # an answer to a withdrawn question must not count for the next one


def ask(controller, task, question, on_yes, on_no, on_doubt=None):
    """Pass the task to the action of the attendant's answer, which may take any time."""
    global deaf_until
    if sys.stdin.isatty():  # an answer must be newer than its question
        termios.tcflush(sys.stdin, termios.TCIFLUSH)
    print(f"Pad {task.pad}: {question} [y/n]", flush=True)

    shown = {task}
    while (tasks := controller.tasks())[:1] == [task]:  # these calls keep the heartbeat going
        for stop in {each for each in tasks if isinstance(each, perch.Unreported)} - shown:
            print(f"Pad {stop.pad}: STOP {stop.aircraft}, too.", flush=True)
            shown.add(stop)
        if select.select([sys.stdin], [], [], 0.2)[0]:
            answer = sys.stdin.buffer.raw.readline() or sys.exit("The attendant has left.")
            if time.monotonic() < deaf_until:
                print("The question has just changed. Read it, and answer again.", flush=True)
            elif action := {b"y": on_yes, b"n": on_no, b"?": on_doubt}.get(answer.strip().lower()):
                return action(task)

    if not select.select([sys.stdin], [], [], 0)[0] or sys.stdin.isatty():  # spare a pipe's lines
        deaf_until = time.monotonic() + 2
    fate = "must wait" if task in tasks else "is out of date"
    print(f"Pad {task.pad}: that question {fate}.", flush=True)


def serve(controller, task):
    def moved(task):  # the attendant has seen the aircraft, which a mere sensor cannot
        controller.moved(task, identified=True)

    def vacated(task):
        controller.vacated(task, by_person=True)

    match task:
        case perch.Request(is_landing=True):
            wish = "has an EMERGENCY" if task.is_emergency else "asks to land"
            question = f"{task.aircraft} {wish}. Is the {'CLOSED ' * task.is_closed}pad empty?"
            ask(controller, task, question, controller.clear, controller.postpone)
        case perch.Request():
            question = f"{task.aircraft} asks to take off. Is it on the pad, with nobody near?"
            question += f" Answer n if it was put there after {task.asked.astimezone():%X}."
            ask(controller, task, question, controller.clear, controller.postpone)
        case perch.Clearance():  # only this task lets an aircraft move
            verb = "land" if task.is_landing else "take off"
            done = "done so" if task.is_landing else "left the pad empty"
            question = f"{task.aircraft} is CLEARED to {verb} until {task.until.astimezone():%X}."
            question += f" Answer y when it has {done}, or n to stop it."
            ask(controller, task, question, moved, controller.revoke)
        case perch.Unreported():
            verb = "landed" if task.is_landing else "taken off"
            question = f"STOP {task.aircraft}: its clearance has ended. Has it {verb}?"
            question += " Answer ? if you cannot tell yet."
            ask(controller, task, question, moved, controller.stayed, controller.postpone)
        case perch.Occupant():
            question = f"{task.aircraft or 'an intruder'} was here. Is the pad empty again?"
            ask(controller, task, question, vacated, controller.postpone)


def main(*settings):
    if len(settings) not in (1, 4):
        sys.exit(__doc__)
    start = perch.Controller.from_config if len(settings) == 1 else perch.Controller
    with start(*settings) as controller:
        while True:
            serve(controller, controller.next_task())


logging.basicConfig(level=logging.INFO, format="%(message)s", stream=sys.stdout)
try:
    main(*sys.argv[1:])
except (OSError, ValueError, perch.PerchError) as error:
    sys.exit(f"controller.py: {error}")
except KeyboardInterrupt:
    pass
