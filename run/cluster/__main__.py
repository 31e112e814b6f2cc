"""run/cluster/__main__.py -- runs a Perch cluster on this machine: nodes, an
evaluator and wallets. run/cluster.sh starts it; help.txt explains the commands.

All files of a cluster are in one directory. The launcher stops only processes
that were started from this directory, each by its process id.

Python compiles these modules at each start, because it may leave no cache in
the checkout. So a command imports only the modules that it needs.
"""

import os
import signal
import sys
from pathlib import Path

import signals
from console import Failure, complain, show
from installation import BIN, IS_INSTALLED, LAUNCHER
from options import Options, parse


def help_text(command: str = "help") -> str:
    """Return the help for a command. In help.txt, a line like "# cut heal" names
    the commands to which the following lines apply. `help` shows all lines."""
    lines, commands = [], []
    for line in Path(__file__).with_name("help.txt").read_text().splitlines():
        if line.startswith("#"):
            commands = line.split()
        elif command in ("help", *commands):
            lines.append(line)
        elif not lines and line.startswith(f"  {command} "):  # its row in the list
            words, _, purpose = line.strip().partition("  ")
            purpose = purpose.strip()
            lines += [
                f"Usage: {{launcher}} {words} [OPTION...]",
                f"{purpose[0].upper()}{purpose[1:]}.",
            ]

    # The manual page has this text, so it shows no user's own folder.
    state = "~/.local/state/perch" if IS_INSTALLED else "build"
    return "\n".join(lines).format(launcher=LAUNCHER, state=state)


def dispatch(options: Options) -> int:
    """Run the command, and return its exit code."""
    if options.command == "help":
        show(help_text(*options.words))
        return 0
    if options.command == "version":
        from programs import run

        return 0 if run([BIN / "perch-wallet", "--version"]) else 1
    if options.command == "demo":
        from demo import demo

        return demo(options)
    if options.command == "up":
        from up import up

        return up(options)
    if options.command == "status":
        from status import status

        return status(options)
    if options.command == "key":
        from lookup import print_key

        return print_key(options)
    if options.command == "publisher":
        from lookup import print_publisher

        return print_publisher(options)
    from change import change, down

    return down(options) if options.command == "down" else change(options)


def main() -> int:
    # No file of the cluster may take the place of a closed standard stream.
    while (descriptor := os.open(os.devnull, os.O_RDWR)) <= 2:
        os.set_inheritable(descriptor, True)
    os.close(descriptor)

    signals.set_defaults()
    try:
        return dispatch(parse(sys.argv[1:]))
    except Failure as failure:
        complain(str(failure))
        return failure.code
    except OSError as error:
        complain(
            f"{error.filename or 'system error'}: {error.strerror}; fix the cause, and run the "
            "command again"
        )
        return 1
    except signals.Interrupted as interrupted:
        return 130 if interrupted.number == signal.SIGINT else 143


sys.exit(main())
