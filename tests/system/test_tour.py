"""tests/system/test_tour.py -- runs schemas/python/tour.ipynb with a real cluster.

Each cell must print what the notebook shows; hashes may differ. With pytest's
option --write, the test writes the output into the notebook.
"""

# test: ci

import contextlib
import io
import json
import os
import re

from cluster import ROOT, Cluster

FOLDER = ROOT / "schemas/python"
NOTEBOOK = FOLDER / "tour.ipynb"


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
    """Each run mines other blocks."""
    return re.sub(r"\b[0-9a-f]{5}\b", ".....", "".join(lines))


def test_a_tour(monkeypatch, pytestconfig):
    write = pytestconfig.getoption("--write")
    notebook = json.loads(NOTEBOOK.read_text(encoding="utf-8"))
    monkeypatch.chdir(FOLDER)  # as Jupyter does
    with Cluster(nodes=4, engine="compare", interval="1s", bits="1f010000", chaos=True) as cluster:
        os.environ["PERCH_DIR"] = str(cluster.dir)
        for number, (cell, printed) in enumerate(run_cells(notebook), 1):
            shown = [line for out in cell["outputs"] for line in out["text"]]
            assert write or without_hashes(printed) == without_hashes(shown), (
                f"cell {number} prints {printed}, not {shown}"
            )
            cell["execution_count"] = number
            cell["outputs"] = printed and [
                {"name": "stdout", "output_type": "stream", "text": printed}
            ]
    if write:
        with open(NOTEBOOK, "w", encoding="utf-8") as file:
            json.dump(notebook, file, indent=1, ensure_ascii=False)
            file.write("\n")
