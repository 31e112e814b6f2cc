"""tests/system/test_bench.py -- run/bench.sh measures each row of its tables, here
with tiny sizes. The figures do not count, because other tests run meanwhile.
"""

# test: all needs=extras busy seconds=220 guards=tests/bench,run/bench.sh
# test: guards=tests/support/cluster.py,tests/support/networks.py,services/wallet/roster.c

import json
import os
import pwd
import tempfile
from shlex import split

import field
import lossy_link
import peers
import report
import sweep_report
from cluster import BIN, BUILD, LONG, ROOT, run, why_no_etcd


def rows_of(directory, heading):
    return list(report.measured_rows(report.Results(directory), report.TABLES[heading]))


def bench(*arguments):
    """Run the benchmark, and return its tables."""
    with tempfile.TemporaryDirectory() as directory:
        code, out, err = run(
            ROOT / "run/bench.sh",
            *arguments,
            "--out",
            directory,
            seconds=300,
            env={**os.environ, "PERCH_BIN": BIN},
        )
        assert code == 0 and "VOID" not in out, out + err[-3000:]
        assert "{" not in out + err and os.path.realpath(directory) in err, out + err
    return out


def measure(headings, *arguments):
    """Run the benchmark. Return the texts of the rows that it has left out."""
    out = bench(*arguments)
    return [row[0] for heading in headings for row in report.TABLES[heading] if row[0] not in out]


def verdicts_of(companies, **more):
    """Judge a run in which the empty ledger has answered 1,000 requests a second."""
    load = {
        "name": "country_load",
        "live": 9,
        "ports": 9,
        "conflicts": True,
        "ops_granted": 2000,
        "ops_refused": 1000,
        **more,
    }
    rows = [
        {"name": "empty_load", "per_second": 1000},
        *({**load, "per_second": rate} for rate in companies),
    ]
    with tempfile.TemporaryDirectory() as directory:
        with open(f"{directory}/country-load.jsonl", "w") as file:
            file.writelines(json.dumps(row) + "\n" for row in rows)
        page = report.with_tables(
            (ROOT / "run/docs/internals/performance.md").read_text(), directory
        )
        ((_, value, _, word, _),) = rows_of(directory, "A national ledger")
    assert f"| {value} | ≥ 0.9" in page, page
    return word


def test_a_target_is_met_by_the_unrounded_median():
    for word, wanted in (
        (verdicts_of([900]), "met"),
        (verdicts_of([899]), "MISSED"),
        (verdicts_of([700, 800, 9000]), "MISSED"),
        (verdicts_of([3000], lost=1), "VOID"),
        (verdicts_of([3000], ops_refused=1200), "VOID"),
    ):
        assert word == wanted, f"{word} in place of {wanted}"


def test_a_valid_figure_reaches_both_readmes(tmp_path):
    for lost, count in (0, 1), (1, 0):
        row = {"name": "new_flights", "landing_ms": 98765, "lost": lost}
        (tmp_path / "ports-flights.jsonl").write_text(json.dumps(row))
        for language, name in enumerate(report.READMES):
            page = report.with_figures((ROOT / name).read_text(), language, tmp_path)
            assert page.count("**98,765 ") == count, name


def test_only_the_measured_part_of_an_outage_counts():
    times = 0, 90, 110, 150, 155, 180, 300
    rows = [{"time": time, "synced": i % 2 == 0} for i, time in enumerate(times)]
    assert field.cut_off_percent(rows, 100, 200) == 10 + 5 + 20


def test_ports_are_measured():
    """The parts `far` and `frozen` fly in the same way, and would take as long again.
    Some machines cannot run `lossy`, and a flight may fail there."""
    parts = "--only flights --only lossy --only crowd"
    sizes = "--flights 1 --controllers 2 --duration 1"
    missing = measure(["Ports and flights"], *split(parts), *split(sizes))
    assert all(text.startswith(("600 ms", "1,200 ms")) for text in missing), missing
    assert not lossy_link.is_possible() or not any("idle port" in text for text in missing)


def has_account():
    """PostgreSQL does not run as a user without one."""
    try:
        return bool(pwd.getpwuid(os.geteuid()))
    except KeyError:
        return False


def test_the_systems_are_compared():
    has_peers = peers.are_installed() and not why_no_etcd() and has_account()
    missing = measure(
        ["Against other systems", "Booking latency"],
        *split("--only compare --only booking --no-real-time --seconds 1 --rounds 1"),
        *["--peers"] * has_peers,
    )
    assert all(not has_peers and ("PostgreSQL" in text or "etcd" in text) for text in missing), (
        f"not measured: {missing}"
    )


def test_a_release_is_compared(tmp_path):
    (tmp_path / "build").mkdir()
    (tmp_path / "build/release").symlink_to(BUILD)
    for folder in "schemas", "tests":  # each side has its own client
        (tmp_path / folder).symlink_to(ROOT / folder)
    crowd = split("--only crowd --controllers 2 --duration 1")
    out = bench("release", tmp_path, *crowd)
    assert "now 1.00 of that" in out, out


def test_the_sweep_calls_each_interface():
    """Only the long run has all calls."""
    some = ["blocks", "quote", "observer: resumed after 20 blocks", "start: an evaluator"]
    out = bench("sweep", *split("--scale 0.02 --factor 2 --rounds 1"), *([] if LONG else some))
    assert "FAILED" not in out and "javascript: blocks" in out, out


def sweep_remarks(**sides):
    """Return the remarks for a call whose costs differ from the usual ones in `sides`."""
    usual = {"client_ms": 100, "servers_ms": 50, "elapsed_ms": 150, "trips": 20, "response_kb": 1}
    row = {"name": "a call", "factor": 10, "is_linear": False}
    for side in "new_small", "new_large", "old_small", "old_large":
        row[side] = usual | sides.get(side, {})
    return sweep_report.marks(row)


def test_the_sweep_marks_growth_slowness_and_failure():
    linear = {"trips": 200, "response_kb": 10}
    assert sweep_remarks(new_large=linear) == ""
    assert sweep_remarks(new_large={"trips": 200}) == "GROWS: round trips"
    assert sweep_remarks(new_large=linear | {"trips": 2000}) == "GROWS: round trips"
    assert sweep_remarks(new_small={"client_ms": 114}) == ""
    assert sweep_remarks(new_small={"client_ms": 116}) == "SLOWER"
    assert sweep_remarks(new_large={"error": "timed out"}) == "FAILED (large): timed out"
    assert sweep_remarks(old_large={"error": "413"}) == "the other build fails: 413"


def test_the_sweep_reaches_the_manual(tmp_path):
    row = {"name": "a call", "new_small": {"error": "a | b"}, "new_large": {"trips": 1234}}
    (tmp_path / "sweep.jsonl").write_text(json.dumps(row))
    page = report.with_tables((ROOT / "run/docs/internals/performance.md").read_text(), tmp_path)
    assert "| - / 1,234 |" in page and "| FAILED (small): a / b |\n\n| column |" in page, page


def test_results_replace_no_other_table_of_their_section():
    page = "## Flights\n\n| term |\n| link |\n\n| result |\n| {} |\n\nText.\n"
    assert report.with_table(page.format(1), "Flights", "| result |\n| 2 |\n") == page.format(2)


def test_a_small_country_is_measured():
    missing = measure(
        ["A national ledger"],
        "country",
        *split("--ports 50 --reservations 2000 --seconds 1 --rounds 1"),
        "--log-gb",
        0.01,
        *split("--keep-blocks 100 --waits 1 --empty-seconds 1 --prices"),
    )
    assert not missing, f"not measured: {missing}"


def test_a_fetch_of_a_half_filled_state_is_void():
    for fetched, wanted in ((2000, "VOID"), (4000, "met")):
        with tempfile.TemporaryDirectory() as directory:
            with open(f"{directory}/country-wait.jsonl", "w") as file:
                json.dump(
                    {
                        "name": "country_wait",
                        "filled_height": 3000,
                        "fetched_height": fetched,
                        "live": 9,
                        "ports": 9,
                        "peaks_mb": {"voter": 1, "new": 1},
                    },
                    file,
                )
            ((_, _, _, word, _),) = rows_of(directory, "A national ledger")
        assert word == wanted, f"{word} in place of {wanted}"
