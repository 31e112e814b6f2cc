"""perch/files.py -- writes a file so that a crash leaves all of the new
content, or none."""

import os
import pathlib


def write_durably(path: pathlib.Path, data: bytes, replace: bool) -> None:
    """Without `replace`, a file stays that another thread or process wrote."""
    # The leading dot keeps a pattern like NAME* from matching it.
    new = path.with_name(f".{path.name}.{os.urandom(4).hex()}")
    try:
        with open(new, "wb") as file:
            file.write(data)
            file.flush()
            os.fsync(file.fileno())
        if replace or not link(new, path):
            os.replace(new, path)
    finally:
        new.unlink(missing_ok=True)

    folder = os.open(path.parent, os.O_RDONLY)
    try:
        os.fsync(folder)
    finally:
        os.close(folder)


def link(new: pathlib.Path, path: pathlib.Path) -> bool:
    """Return False if the file system has no links, and the path is free."""
    try:
        os.link(new, path)
    except OSError:
        return path.exists()
    return True
