"""run/cluster/options.py -- reads and checks the command line."""

import re
from collections.abc import Callable

import console
from console import UsageError

ENGINES = ("raft", "pow", "bft", "etcd", "compare")
COMMANDS = ("up status down kill stop restart cut delay heal key publisher help version").split()


class Options:
    """The command line. None means that the default depends on the command, or
    on the cluster that the directory holds already."""

    command: str = "demo"
    words: list[str]  # the words after the command

    dir: str = ""
    nodes: int | None = None
    max_faulty: int | None = None
    protocol: int | None = None
    engine: str | None = None
    etcd: str = ""
    topology: str = "star"
    port_base: int | None = None
    listen: str = ""
    phone_address: str = ""
    traffic: int | None = None
    seconds: int | None = None
    mine: str = "always"
    miners: int = 1
    interval: str = "2s"
    bits: str = ""
    controllers: str = ""
    speed: int = 20
    faults: str = ""
    neighbours: int | None = None
    seed: int | None = None

    json: bool = False
    airway: bool = False
    chaos: bool = False
    web: bool = False
    phone: bool = False

    islands: bool = False  # no option: the demo chooses the ports of a new cluster


# A reader gets an option's name and text. It returns the value, or raises
# UsageError. An empty value leaves the default.
Reader = Callable[[str, str], int | str]


def number(least: int, most: int) -> Callable[[str, str], int]:
    def read(name: str, text: str) -> int:
        if not (re.fullmatch("[0-9]{1,5}", text) and least <= int(text) <= most):
            raise UsageError(f"{name} {text}: expected a number from {least} to {most}")
        return int(text)

    return read


def matching(pattern: str, fix: str) -> Reader:
    def read(name: str, text: str) -> str:
        if text and not re.fullmatch(pattern, text):
            raise UsageError(f"{name} {text}: {fix}")
        return text

    return read


def host_and_port(name: str, text: str) -> str:
    found = re.fullmatch(r"([0-9.]+|\[[0-9a-fA-F:]+\]):([0-9]{1,5})", text)
    if not found or not 1 <= int(found[2]) <= 65535:
        raise UsageError(
            f"{name} {text}: expected an address and a port, like 0.0.0.0:8080 or [::1]:8080"
        )
    return text


def any_text(_name: str, text: str) -> str:
    return text


FLAGS = ("--json", "--airway", "--chaos", "--web", "--phone")
READERS: dict[str, Reader] = {
    "--dir": any_text,
    "--nodes": number(1, 16),
    "--max-faulty": number(0, 5),
    "--protocol": number(1, 99),
    "--engine": matching(
        "|".join((*ENGINES, "ordered")), "expected raft, pow, bft, etcd or compare"
    ),
    "--etcd": any_text,
    "--topology": matching("star|mesh", "expected star or mesh"),
    "--port-base": number(1024, 65535),
    "--listen": host_and_port,
    "--phone-address": matching(
        r"[0-9]{1,3}(\.[0-9]{1,3}){3}", "expected an IP address like 192.168.1.20"
    ),
    "--traffic": number(0, 99999),
    "--seconds": number(1, 99999),
    "--mine": matching("always|demand|never", "expected always, demand or never"),
    "--miners": number(0, 16),
    "--interval": matching("[1-9][0-9]{0,5}(ms|s|m)", "expected a time like 500ms"),
    "--bits": matching("[0-9a-f]{8}", "expected eight hexadecimal digits, like 1e010000"),
    "--controllers": matching(
        "sim|dji|iso5491|dji,iso5491", "expected sim, dji, iso5491 or dji,iso5491"
    ),
    "--speed": number(1, 1000),
    "--faults": matching("[a-z0-9=,]*", "expected a list like goaround=100,lost=5"),
    "--neighbours": number(2, 15),
    "--seed": number(0, 99999),
}
RENAMED = {"--liars": "--max-faulty", "--cuttable": "--chaos"}


def no_such_option(argument: str) -> UsageError:
    """Return an error that names the nearest option, if one is near."""
    from difflib import get_close_matches  # it is slow to load

    name = argument.partition("=")[0]
    near = get_close_matches(RENAMED.get(name, name), [*FLAGS, *READERS], n=1, cutoff=0.7)
    fix = f"; use {near[0]}" if near else ""
    return UsageError(f"no such option: {argument}{fix}")


def check_words(options: Options) -> None:
    """Raise UsageError unless the command exists, and has the right number of
    words."""
    command, words = options.command, options.words
    if command in ("up", "status", "down", "version"):
        if words:
            raise UsageError(f"the command {command} takes no arguments")
    elif command in ("kill", "stop", "restart"):
        if not words:
            raise UsageError(f"{command} needs a name, such as that of a node, or the word all")
    elif command == "cut":
        if not words and not options.neighbours:
            raise UsageError("cut needs two names of nodes, or the option --neighbours")
        if len(words) == 1 or (len(words) > 2 and words[-1] != "all"):
            raise UsageError(
                "cut needs two names of nodes, or a list of nodes followed by the word all"
            )
    elif command == "delay":
        if len(words) != 3:
            raise UsageError("delay needs the names of two nodes and a delay in milliseconds")
    elif command == "key":
        if len(words) != 1:
            raise UsageError("the command key needs the name of one operator or port")
    elif command == "publisher":
        if len(words) > 1:
            raise UsageError("the command publisher takes the name of at most one node")
    elif command == "heal":
        if words:
            raise UsageError("heal takes no arguments, because it always heals everything")
    elif command == "help":
        if len(words) > 1:
            raise UsageError("help takes the name of at most one command")
        if words and words[0] not in COMMANDS:
            raise UsageError(f"no such command: {words[0]}")
    else:
        raise UsageError(f"no such command: {command}")


def parse(arguments: list[str]) -> Options:
    """Read the command line. Options may stand before and after the words."""
    options = Options()
    words = []
    rest = iter(arguments)
    for argument in rest:
        name, sign, attached = argument.partition("=")
        attribute = name.removeprefix("--").replace("-", "_")
        if argument in ("--help", "-h"):
            words = ["help", *(word for word in words[:1] if word in COMMANDS)]
            break
        if argument in ("--version", "-V"):
            words = ["version"]
            break
        if argument in FLAGS:
            setattr(options, attribute, True)
        elif name in READERS:
            text = attached if sign else next(rest, None)
            if text is None:
                raise UsageError(f"{argument} needs a value")
            value = READERS[name](name, text)
            if value != "":
                setattr(options, attribute, value)
        elif argument.startswith("-"):
            raise no_such_option(argument)
        else:
            words.append(argument)

    if options.engine == "ordered":
        options.engine = "raft"
    if options.phone_address:
        options.phone = True
    if options.listen or options.phone:
        options.web = True
    options.words = words[1:]
    if words:
        options.command = words[0]
        check_words(options)
    console.quiet = options.json
    return options
