"""tests/system/extras/fly/test_arming_script.py -- runs run/conf/perch-arming.lua in Lua 5.3,
which ArduPilot has. tests/support/extras/arming_script.lua has the cases.
"""

# test: ci

import subprocess

import pytest

from cluster import ROOT, needs


@pytest.mark.parametrize("system_id_bytes", ["1", "4"])
def test_cases(system_id_bytes):
    needs("lua5.3", "run/setup.sh installs it")
    subprocess.run(
        [
            "lua5.3",
            "tests/support/extras/arming_script.lua",
            "run/conf/perch-arming.lua",
            system_id_bytes,
        ],
        cwd=ROOT,
        check=True,
    )
