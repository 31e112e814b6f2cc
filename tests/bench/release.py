#!/usr/bin/python3
"""tests/bench/release.py -- compares the ports of this checkout with those of
another release.

Each side has its own nodes and controllers. The parts are:

{ports}"""

import argparse

import machine
import ports
import report
import results
from cluster import BIN, ROOT


def parse():
    parser = argparse.ArgumentParser(
        prog="run/bench.sh release",
        description=__doc__.partition("\n\n")[2].format(ports=ports.HELP),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument(
        "old", type=machine.checkout, metavar="DIR", help="a built checkout of another release"
    )
    parser.add_argument(
        "--only",
        choices=ports.PARTS,
        metavar="PART",
        action="append",
        help="measure only this part; may be repeated",
    )
    results.add_out_option(parser)
    ports.add_options(parser)
    return parser.parse_args()


def main():
    machine.end_on_signals()
    options = parse()
    builds = {"new": (ROOT, BIN), "old": (options.old, options.old / "build/release/bin")}
    with results.directory(options.out) as directory:
        ports.measure(directory, options.only or ports.PARTS, builds, options)
        print(report.text(directory))


if __name__ == "__main__":
    main()
