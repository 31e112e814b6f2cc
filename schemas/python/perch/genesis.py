"""perch/genesis.py -- reads a genesis: a file in ZPL (ZeroMQ RFC 4) whose hash
is the network id.

This reads only the settings that a client needs. The nodes check the others.
"""

import pathlib
import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from .keys import h, parse_key
from .messages import ENGINES, must

# A value is in quotation marks, or else it ends before a comment.
LINE = re.compile(
    r"""((?:    )*)([\w-]+) *"""
    r"""(?:= *(?:"([^"]*)"|'([^']*)'|(?!["' ])([^#]*?)) *)?"""
    r"""(?:#.*)?""",
    re.ASCII,
)


@dataclass(frozen=True)
class Server:
    """A node or an evaluator. `request` is its endpoint."""

    name: str
    key: bytes
    request: str


@dataclass(frozen=True)
class Genesis:
    path: pathlib.Path
    network: bytes
    chain: int
    max_faulty: int
    nodes: list[Server]
    voters: list[bytes]
    pads: dict[str, list[str]]  # by port


def parse_zpl(text: str) -> dict[str, Any]:
    """Return the tree of settings. A name has a text, or a dictionary."""
    must(
        not re.search("^\xef\xbb\xbf|[\r\x1a]", text),
        "Windows has changed this file, so it defines another network; copy the original again",
    )
    levels: list[dict[str, Any]] = [{}]
    for number, line in enumerate(text.split("\n"), 1):
        if re.fullmatch(" *(#.*)?", line):
            continue
        found = LINE.fullmatch(line)
        if not found or len(found[1]) // 4 >= len(levels):
            raise ValueError(f"line {number} is not ZPL; give the network's genesis file")

        del levels[len(found[1]) // 4 + 1 :]
        name, below = found[2], dict[str, Any]()
        must(name not in levels[-1], f"line {number}: {name} is here twice")
        levels[-1][name] = found[3] or found[4] or found[5] or below
        levels.append(below)
    return levels[0]


def genesis_of(path: pathlib.Path, data: bytes) -> Genesis:
    tree = parse_zpl(data.decode("latin-1"))  # a comment may have any bytes
    engine = next(iter(tree.get("chains", {}).values()), "raft")
    must(engine in ENGINES, f"chains: this client lacks the engine {engine}; update the package")
    nodes = [
        Server(name, parse_key(name, node["key"]), node["request"])
        for name, node in tree["nodes"].items()
    ]
    return Genesis(
        path,
        h(data),
        ENGINES.index(engine),
        int(tree["perch"].get("max-faulty", "0")),
        nodes,
        [node.key for node in nodes if tree["nodes"][node.name].get("role") != "learner"],
        {name: list(port["pads"]) for name, port in tree.get("ports", {}).items()},
    )


def read_genesis(path: pathlib.Path) -> Genesis:
    try:
        return genesis_of(path.absolute(), path.read_bytes())
    except ValueError as error:
        raise ValueError(f"{path}: {error}") from None
    except (KeyError, TypeError, AttributeError) as error:
        raise ValueError(
            f"{path}: a setting is missing or misplaced ({error}); give the network's genesis file"
        ) from None


def parse_evaluator(text: str) -> Server:
    key, _, request = text.partition("@")
    must(request.startswith("tcp://"), f"evaluator: {text!r:.200}, not KEY@tcp://host:port")
    return Server("the evaluator", parse_key("evaluator", key), request)


def parse_evaluators(given: str | Sequence[str]) -> list[Server]:
    texts = given.split(",") if isinstance(given, str) else given
    must(texts, "evaluator: an empty list, not KEY@tcp://host:port")
    return [parse_evaluator(text.strip()) for text in texts]
