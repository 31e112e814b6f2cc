#!/usr/bin/env python3
"""tests/system/arming_script.py -- runs run/conf/perch-arming.lua in Lua 5.3,
which ArduPilot has. tests/support/arming_script.lua has the cases.
"""
import subprocess
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import ROOT, main, needs  # noqa: E402


def cases():
    needs("lua5.3", "run/setup.sh installs it")
    subprocess.run(["lua5.3", "tests/support/arming_script.lua",
                    "run/conf/perch-arming.lua"], cwd=ROOT, check=True)


if __name__ == "__main__":
    main(cases)
