#!/usr/bin/env python3
"""tests/source/reference.py -- checks that the generated pages of
run/docs/reference are current. --write renews them."""

# test: ci needs=extras

import os
import sys

from common import repo

os.execv(sys.executable, [sys.executable, repo.ROOT / "run/site/reference.py", *sys.argv[1:]])
