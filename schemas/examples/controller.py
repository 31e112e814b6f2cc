"""controller.py -- clears the landings of a port whose attendant watches the pads.

    controller.py GENESIS KEY_FILE EVALUATOR PORT

It serves one landing at a time, and asks the attendant in place of a sensor.
"""
import sys
import time

import perch

ARRIVAL, EMPTY = 2, 1
MARGIN_S = 10  # no movement may begin so close to the end of its clearance
genesis, key, evaluator, port = sys.argv[1:]


def now():
    return int(1000 * time.time())


def says_yes(question):
    while True:
        print(question, "[y/n]", flush=True)
        if (answer := input().strip()) in ("y", "n"):
            return answer == "y"


def submit(client, name, question=None, **fields):
    """Outlast an outage. Sign again only if the last transaction has no effect.
    Each signature needs a new yes to `question`, because an old one may be false."""
    pending = None
    while True:
        if question and not pending:
            if not says_yes(question):
                continue
            fields["time"] = now()
        try:
            return client.resume(pending) if pending else client.submit((name, fields))
        except (perch.NoAnswer, perch.Refused) as error:
            if isinstance(error, perch.Refused) and error.code != "expired":
                raise
            pending = error.transaction if type(error) is perch.OutcomeUnknown else None
            print(f"Let no aircraft move. Trying '{name}' again: {error}", flush=True)
            time.sleep(1)


def land(client, request):
    booking, pad, aircraft = bytes.fromhex(request.reservation), request.pad, request.aircraft
    if not says_yes(f"{aircraft} asks to land. Is pad {pad} empty?"):
        return
    until = min(now() + 120_000, int(1000 * request.end.timestamp()))
    submit(client, "clear", reservation=booking, nonce=request.nonce, movement=ARRIVAL,
           until=until, pad_state=EMPTY, measured=now())

    # submit() has verified the certificate. Only that permits the movement.
    seconds = (until - now()) // 1000 - MARGIN_S
    if seconds <= 0 or not says_yes(f"{aircraft} is cleared for {seconds} s. Answer y when it "
                                    "has landed, or n to revoke the clearance."):
        print(f"Stop {aircraft}: it must not land.", flush=True)
        submit(client, "revoke", reservation=booking)
        return
    submit(client, "landed", reservation=booking, port=port, pad=pad, aircraft=aircraft, time=now())
    submit(client, "vacated", f"Is pad {pad} empty again?", port=port, pad=pad)


with perch.Client(genesis, key, evaluator=evaluator) as client:
    changes = client.changes(port=port)
    print("Waiting for requests.", flush=True)
    for change in changes:
        if change.kind == "requested" and change.proved and change.movement == "arrival":
            try:
                land(client, change)
            except perch.Refused as refused:
                print(f"{change.aircraft}: {refused}", flush=True)
