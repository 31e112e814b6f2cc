"""perch/native.py -- calls libperch (shared/binding/binding.h), and converts its
values and errors. The library runs each call in a thread of its own, so a signal or
another thread can end the wait for it.
"""

import ctypes
import os
import pathlib
import threading
from collections.abc import Callable
from ctypes import c_bool, c_char_p, c_int, c_size_t, c_void_p
from datetime import datetime, timedelta
from typing import Any, TypeVar

import msgpack

from . import errors, values
from .values import MILLISECOND, Fields, Price, Reservation, ms_of

T = TypeVar("T")
WAKE_MS = 100  # Python handles a signal only between two waits
CANCEL_MS = 1000  # a cancelled call gets so long to end


def find_library() -> pathlib.Path:
    """An installed package contains the library. In a source tree, it is in the build
    that PERCH_BUILD names, or near the programs of PERCH_BIN, or in build/release."""
    package = pathlib.Path(__file__).resolve().parent
    top = package.parent.parent.parent
    folders = [package / "lib"]
    if build := os.environ.get("PERCH_BUILD"):
        folders.append(top / build)
    else:
        if programs := os.environ.get("PERCH_BIN"):
            prefix = pathlib.Path(programs).resolve().parent
            folders += [prefix, prefix / "lib"]
        folders.append(top / "build/release")

    paths = [folder / "libperch.so" for folder in folders]
    return next((path for path in paths if path.exists()), paths[-1])


try:
    library = ctypes.CDLL(str(find_library()))
except OSError as error:
    raise ImportError(
        f"perch cannot load libperch ({error}); install the package with pip, "
        "or in a source tree run run/build.sh programs"
    ) from None

for name, result, *parameters in (
    ("job_start", c_void_p, c_void_p, c_char_p, c_char_p, c_size_t, c_void_p, c_void_p),
    ("job_wait", c_bool, c_void_p, c_int),
    ("job_result", c_void_p, c_void_p, ctypes.POINTER(c_size_t)),
    ("job_take", c_void_p, c_void_p),
    ("job_cancel", None, c_void_p),
    ("job_free", None, c_void_p),
    ("object_close", None, c_void_p),
    ("object_free", None, c_void_p),
):
    function = getattr(library, f"perch_{name}")
    function.restype, function.argtypes = result, parameters


# ---- values ----

RECORDS: dict[str, type] = {
    name: each for name, each in vars(values).items() if isinstance(each, type)
}


def encode(value: object) -> object:
    """Convert an argument for which MessagePack has no type."""
    if isinstance(value, datetime):
        return ms_of("a time", value)
    if isinstance(value, timedelta):
        return value // MILLISECOND
    if isinstance(value, Reservation):
        return vars(value)
    if isinstance(value, Price):
        return {**vars(value), "notice_ms": value.notice}
    if isinstance(value, int):
        raise ValueError(f"the number {value!r:.60} is too large")
    raise TypeError(f"the {type(value).__name__} {value!r:.60} is no valid argument")


def decode(fields: Fields) -> object:
    kind = fields.pop("", None)
    if kind is None:
        return fields
    if kind == "Error":
        return error_of(fields)
    if kind == "Price":
        fields["notice"] = fields.pop("notice_ms") * MILLISECOND

    # The constructor of a frozen dataclass is several times slower.
    record: object = object.__new__(RECORDS[kind])
    vars(record).update(fields)
    return record


class Cancelled(BaseException):
    """Unwinds a cancelled call. It never reaches the program."""


def error_of(fields: Fields) -> BaseException:
    code, text = fields["code"], fields["text"]
    match fields["kind"]:
        case "invalid":
            return TypeError(text) if code == "type" else ValueError(text)
        case "file":
            return OSError(fields["errno"], text)
        case "interrupted":
            return Cancelled()
        case "Refused" | "Pruned" as kind:
            refused: errors.Refused = getattr(errors, kind)(
                code, text, fields["details"], fields["operation"], fields["text_ja"]
            )
            for name in "conflicts", "free", "quote", "first_height":
                if hasattr(refused, name):
                    setattr(refused, name, fields[name])
            return refused
        case "OutcomeUnknown" | "NotSent" as kind:
            error: errors.PerchError = getattr(errors, kind)(text, fields["transaction"])
        case "NotAsDeclared":
            error = errors.NotAsDeclared(text, fields["landing"])
        case kind:
            error = getattr(errors, kind)(text)
    return error


def path_of(path: str | os.PathLike[str] | None) -> bytes | None:
    return None if path is None else os.fsencode(path)


# ---- calls ----


class Job:
    """One call that has been started."""

    pointer: int | None = None
    free = library.perch_job_free  # a global can be gone when the program ends

    def __init__(self, target: "Handle | None", name: str, arguments: Fields) -> None:
        self.pid, self.has_failed = os.getpid(), False
        packed = msgpack.packb(arguments, default=encode)
        self.pointer = library.perch_job_start(
            target and target.pointer, name.encode(), packed, len(packed), None, None
        )

    def __del__(self) -> None:
        if self.pointer:
            self.free(self.pointer)

    def cancel(self) -> None:
        library.perch_job_cancel(self.pointer)

    def result(self) -> Any:
        """Wait for the call's value, or raise its error."""
        while not library.perch_job_wait(self.pointer, WAKE_MS):
            pass

        size = c_size_t()
        packed = ctypes.string_at(library.perch_job_result(self.pointer, size), size.value)
        value = msgpack.unpackb(packed, object_hook=decode, timestamp=3)
        try:
            if isinstance(value, BaseException):
                self.has_failed = True
                raise value
            return value
        finally:
            del value  # a cycle through the traceback would keep the client connected

    def finish(self) -> Any:
        """Like result(), but the call ends with an interrupted wait."""
        call = current.call
        call.job = self
        try:
            if call.is_cancelled:
                self.cancel()
            return self.result()
        except BaseException:
            self.cancel()
            library.perch_job_wait(self.pointer, CANCEL_MS)
            raise
        finally:
            call.job = None


def start(target: "Handle | None", name: str, arguments: Fields) -> Job:
    if current.call.is_cancelled:
        raise Cancelled
    return Job(target, name, arguments)


def call(name: str, /, **arguments: object) -> Any:
    """Make a call that needs no client."""
    return Job(None, name, arguments).result()


class Handle:
    """A client of the library, or an object that a client has opened. `value` is the
    result of the call that has opened it."""

    pointer: int | None = None
    free = library.perch_object_free

    def __init__(self, parent: "Handle | None", name: str, /, **arguments: object) -> None:
        job = start(parent, name, arguments)
        self.value = job.finish()
        self.pointer = library.perch_job_take(job.pointer)

    def __del__(self) -> None:
        if self.pointer:
            self.free(self.pointer)

    def call(self, name: str, /, **arguments: object) -> Any:
        return start(self, name, arguments).finish()

    def close(self) -> None:
        library.perch_object_close(self.pointer)


class Call:
    """The work of one thread, which another thread can cancel."""

    def __init__(self) -> None:
        self.is_cancelled = False
        self.job: Job | None = None

    def cancel(self) -> None:
        self.is_cancelled = True
        if job := self.job:
            job.cancel()

    def run(self, work: Callable[[], T]) -> T:
        outer, current.call = current.call, self
        try:
            return work()
        finally:
            current.call = outer


class Current(threading.local):
    def __init__(self) -> None:
        self.call = Call()


current = Current()
