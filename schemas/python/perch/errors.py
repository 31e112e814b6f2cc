"""perch/errors.py -- the errors of a client. A wrong argument is a TypeError or
a ValueError."""

from .values import Conflict, Fields, Price, Reservation, Slot


class PerchError(Exception):
    """The base class of this package's errors."""


class Refused(PerchError):
    """The network has refused. A refused transaction has had no effect.

    - `code`: a word of schemas/messages.md, such as "slot_taken"
    - `text`: the cause and the fix, as a sentence
    - `text_ja`: the same in Japanese, for a refusal of the ledger; otherwise `text`
    - `operation`: the position of the refused operation, from 0; otherwise None
    - `conflicts`: reservations that are in the way
    - `free`: the next free slots
    - `quote`: with the code "price": the price that the port asks
    - `details`: all details of the receipt, such as a port's rule
    """

    def __init__(
        self,
        code: str,
        text: str,
        details: Fields | None = None,
        operation: int | None = None,
        text_ja: str = "",
    ) -> None:
        super().__init__(code, text)
        self.code, self.text, self.operation = code, text, operation
        self.text_ja, self.details = text_ja or text, details or {}
        self.conflicts: list[Conflict] = []
        self.free: list[Slot] = []
        self.quote: Price | None = None

    def __str__(self) -> str:
        return f"{self.code}: {self.text}"


class Pruned(Refused):
    """The nodes have deleted a block. `first_height` is the oldest one that a
    node has proved to have."""

    first_height = 0


class NoAnswer(PerchError, TimeoutError):
    """No answer was proved in time. The text has the cause."""


class OutcomeUnknown(NoAnswer):
    """A transaction may have taken effect, or may still do so. Do not book
    again: pass `transaction`, or its file, to Client.resume."""

    def __init__(self, text: str, transaction: bytes = b"") -> None:
        super().__init__(text)
        self.transaction = transaction
        """The signed bytes of the transaction, for Client.resume()."""


class NotSent(OutcomeUnknown):
    """This call has reached no node, so it is safe to repeat it. A program
    that catches only the base class resumes `transaction`: that works, too."""


class Unproved(PerchError):
    """A server's answer is malformed, or contradicts its proof."""


class NotAsDeclared(PerchError):
    """An emergency stands, but on another pad than you have named, or its pad stays closed
    although you insist. Declare it again, or wait for the clearance of `landing`."""

    def __init__(self, text: str, landing: Reservation) -> None:
        super().__init__(text, landing)
        self.landing = landing

    def __str__(self) -> str:
        return str(self.args[0])


class OtherHistory(PerchError):
    """The nodes have certified a block in place of one that was read: they were
    restored from a backup, or reset."""
