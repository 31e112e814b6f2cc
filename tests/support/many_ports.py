"""tests/support/many_ports.py -- registers the ports of a whole country."""

from nacl.signing import SigningKey

from pyclient import unpack
from signer import Signer

PORTS, OF_GENESIS, AT_ONCE = 1504, 3, 16
CONTROLLER = 2


def register(cluster, count=PORTS, prefix="town"):
    authority = Signer(cluster, "authority")
    pads = [{"name": name, "group": name} for name in "AB"]

    def do(ops):
        _, reply = authority.link.ask("submit", chain=0, wait=2, tx=authority.identity.tx(ops)[2])
        receipt = unpack("receipt", reply["receipt"])
        assert not any(part["code"] for part in [receipt, *receipt["ops"]]), receipt

    do([("op_set_limits", {"ports": count + 544})])
    for first in range(0, count, AT_ONCE):
        do(
            [
                op
                for i in range(first, first + AT_ONCE)
                for keeper in [bytes(SigningKey.generate().verify_key)]
                for op in (
                    (
                        "op_register_party",
                        {"party": keeper, "name": f"{prefix}{i}", "role": CONTROLLER},
                    ),
                    (
                        "op_register_port",
                        {
                            "name": f"{prefix}{i}",
                            "controller": keeper,
                            "duration": 3600000,
                            "pads": pads,
                        },
                    ),
                    (
                        "op_set_location",
                        {
                            "port": f"{prefix}{i}",
                            "latitude": 1250000000 + 1000 * i,
                            "longitude": 3150000000,
                        },
                    ),
                )
            ]
        )
    authority.close()
