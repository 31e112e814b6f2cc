#!/usr/bin/env python3
"""tests/system/tour.py -- runs schemas/python/tour.ipynb with a real cluster.

    tour.py            each cell must print what the notebook shows; hashes may
                       differ
    tour.py --write    write the output into the notebook
"""
import contextlib
import io
import json
import os
import re
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import ROOT, Cluster, expect, main  # noqa: E402

sys.dont_write_bytecode = True
FOLDER = os.path.join(ROOT, "schemas", "python")
NOTEBOOK = os.path.join(FOLDER, "tour.ipynb")


def run_cells(notebook):
    """Run the cells in order. Yield each with the lines that it prints."""
    names = {}
    for cell in notebook["cells"]:
        if cell["cell_type"] == "code":
            printed = io.StringIO()
            with contextlib.redirect_stdout(printed):
                exec("".join(cell["source"]), names)
            yield cell, printed.getvalue().splitlines(True)


def without_hashes(lines):
    """A miner that is far ahead does not report its older blocks any more."""
    return re.sub(r"\b[0-9a-f]{5}\b", ".....", "".join(lines))


def a_tour(write=False):
    with open(NOTEBOOK, encoding="utf-8") as file:
        notebook = json.load(file)
    os.chdir(FOLDER)  # as Jupyter does
    sys.path.insert(0, FOLDER)
    with Cluster(nodes=4, engine="compare", interval="1s", bits="1f010000",
                 chaos=True) as c:
        os.environ["PERCH_DIR"] = c.dir
        for number, (cell, printed) in enumerate(run_cells(notebook), 1):
            shown = [line for out in cell["outputs"] for line in out["text"]]
            expect(write or without_hashes(printed) == without_hashes(shown),
                   "cell %d prints %s, not %s" % (number, printed, shown))
            cell["execution_count"] = number
            cell["outputs"] = printed and [
                {"name": "stdout", "output_type": "stream", "text": printed}]
    if write:
        with open(NOTEBOOK, "w", encoding="utf-8") as file:
            json.dump(notebook, file, indent=1, ensure_ascii=False)
            file.write("\n")


if __name__ == "__main__":
    if sys.argv[1:] == ["--write"]:
        a_tour(write=True)
    else:
        main(a_tour)
