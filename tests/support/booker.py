"""tests/support/booker.py -- the client in Python, with the commands that
run/conformance.sh --books describes, and `status WALLET ID`."""

import sys
from datetime import datetime, timezone

import perch


def window(*times):
    return (datetime.fromtimestamp(int(ms) / 1000, timezone.utc) for ms in times)


match sys.argv[1:]:
    case [genesis]:
        for block in perch.Client(genesis).blocks():
            print(block.height, block.hash, flush=True)
    case [genesis, "reserve", key, port, pad, *times]:
        try:
            made = perch.Client(genesis, key).reserve(port, pad, *window(*times))
            print("reserved", made.id)
        except perch.Refused as refused:
            print("refused", refused.code)
    case [genesis, "status", wallet, tx_id]:
        print(
            "status",
            perch.Client(genesis).ask("tx", wallet=bytes.fromhex(wallet), id=bytes.fromhex(tx_id))[
                "status"
            ],
        )
    case [genesis, "inquire", evaluator, port, *times]:
        found = perch.Client(genesis, evaluator=evaluator).inquire(port, *window(*times))
        print("reservations", *(each.id for each in found.reservations))
