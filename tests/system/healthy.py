#!/usr/bin/env python3
"""tests/system/healthy.py -- runs all tests that need only a healthy cluster.

They share one, so each uses slots of its own, and breaks nothing.
"""
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import Cluster, main  # noqa: E402
from details import few_readers  # noqa: E402
from independent_client import an_independent_client  # noqa: E402
from race import any_pad  # noqa: E402
from session import words_for_people  # noqa: E402

if __name__ == "__main__":
    with Cluster(nodes=3) as c:
        main(few_readers, an_independent_client, any_pad, words_for_people,
             arguments=[c])
