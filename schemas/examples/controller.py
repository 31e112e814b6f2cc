"""controller.py -- clears the landings of a port whose attendant watches the pads.

    controller.py GENESIS KEY_FILE EVALUATOR PORT

It serves one landing at a time, and asks the attendant in place of a sensor.
"""
import sys
import time

import perch

ARRIVAL, EMPTY = 2, 1
genesis, key, evaluator, port = sys.argv[1:]


def now():
    return int(1000 * time.time())


def says_yes(question):
    while True:
        print(question, "[y/n]", flush=True)
        if (answer := input().strip()) in ("y", "n"):
            return answer == "y"


def land(client, request):
    named = {"reservation": bytes.fromhex(request.reservation)}
    pad, aircraft = request.pad, request.aircraft
    if not says_yes(f"{aircraft} asks to land. Is pad {pad} empty?"):
        return
    until = min(now() + 120_000, int(1000 * request.end.timestamp()))
    client.submit(("clear", dict(named, nonce=request.nonce, movement=ARRIVAL,
                                 until=until, pad_state=EMPTY, measured=now())))

    # submit() has verified the certificate. Only that permits the movement.
    seconds = (until - now()) // 1000
    if not says_yes(f"{aircraft} is cleared for {seconds} s. Has it landed?"):
        client.submit(("revoke", named))
        return
    client.submit(("landed", dict(named, port=port, pad=pad, aircraft=aircraft, time=now())))
    while not says_yes(f"Is pad {pad} empty again?"):
        pass
    client.vacated(port, pad)


with perch.Client(genesis, key, evaluator=evaluator) as client:
    changes = client.changes(port=port)
    print("Waiting for requests.", flush=True)
    for change in changes:
        if change.kind == "requested" and change.proved and change.movement == "arrival":
            try:
                land(client, change)
            except perch.Refused as refused:
                print(f"{change.aircraft}: {refused}", flush=True)
