"""tests/system/test_javascript_controller.py -- the Controller of the JavaScript package.

extras/demo/test_own_controller.py lands an aircraft with it.
"""

# test: ci seconds=15

import packages
from cluster import Cluster


def test_arguments_and_errors():
    with packages.javascript() as installed, Cluster(nodes=1) as cluster:
        script = installed.command("tests/support/javascript/controller.mjs")
        evaluator = "{key}@{request}".format(**cluster.json["evaluator"])
        packages.succeed(*script, cluster.json["genesis"], cluster.dir / "keys/naha.key", evaluator)
