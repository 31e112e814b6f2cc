"""perch/button.py -- signs the stops of a controller's stop buttons.

The ledger stores one stop for each key. The staff also sign with the port's own key, so
their release would end a button's stop that has this key. A controller that runs with the
port's own key therefore derives a second key from it, adds that key to the port as a device,
and signs the stop with it. perch-controller derives the same keys.
"""

import hashlib
import itertools

from .client import Client
from .devices import write_request
from .errors import NoAnswer, Refused
from .keys import Identity
from .messages import Fields
from .network import log
from .transactions import encode_operations, settle, sign

REFUSALS_MAX = 3  # a node that lags may not have the new device yet


def derive(own: Identity, generation: int) -> Identity:
    """This is libsodium's crypto_kdf_derive_from_key."""
    salt = generation.to_bytes(8, "little")
    seed = hashlib.blake2b(digest_size=32, key=bytes(own.secret), salt=salt, person=b"perchbtn")
    return Identity(own.network, seed.digest())


class Button:
    def __init__(self, client: Client, port: str) -> None:
        self.client, self.port = client, port
        self.refusals = 0  # consecutive ones, of stops with the derived key

    def submit(self, stop: tuple[str, Fields], port_key: bytes | None) -> None:
        """Send a stop. `port_key` is the port's own key, or None before the port is read."""
        if port_key is None:
            raise NoAnswer("the port has not been read yet")

        if port_key.hex() != self.client.key:
            self.client.submit(stop)
        elif self.refusals >= REFUSALS_MAX:
            # A stop that the staff can release protects more than no stop.
            log.warning("the ledger refuses the device 'stop button'; the port's own key signs")
            self.client.submit(stop)
        else:
            try:
                signed = sign(self.admit(), encode_operations([stop]), None, None)
                settle(self.client._network, signed, self.client._deadline())
            except Refused as refused:
                self.refusals += refused.code not in ("expired", "unknown_pad")
                raise
        self.refusals = 0

    def admit(self) -> Identity:
        """Return the first derived key that no manager has removed. A suspended port can add
        no device, but may have this one already."""
        generations = itertools.count()
        while True:
            key = derive(self.client._identity, next(generations))
            try:
                self.client.add_device(write_request(key, self.port, "stop button"), "control")
            except Refused as refused:
                if refused.code == "expired":
                    raise
                if refused.code == "key_retired":
                    continue
            return key
