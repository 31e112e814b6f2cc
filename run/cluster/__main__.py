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
from options import Options, parse


def dispatch(options: Options) -> int:
    """Run the command, and return its exit code."""
    if options.command == "help":
        show(Path(__file__).with_name("help.txt").read_text().rstrip())
        return 0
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
            f"{error.filename or 'the system'}: {error.strerror}; fix "
            "that, and run the command again"
        )
        return 1
    except signals.Interrupted as interrupted:
        return 130 if interrupted.number == signal.SIGINT else 143


sys.exit(main())
