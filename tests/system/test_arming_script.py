"""tests/system/test_arming_script.py -- runs run/conf/perch-arming.lua in Lua 5.3,
which ArduPilot has. tests/support/arming_script.lua has the cases.
"""

# test: ci

import subprocess

from cluster import ROOT, needs


def test_cases():
    needs("lua5.3", "run/setup.sh installs it")
    subprocess.run(
        ["lua5.3", "tests/support/arming_script.lua", "run/conf/perch-arming.lua"],
        cwd=ROOT,
        check=True,
    )
