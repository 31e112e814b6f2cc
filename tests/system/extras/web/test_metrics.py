"""tests/system/extras/web/test_metrics.py -- the metrics and the health of perch-web, and the
alerts and the dashboard that are made from them.

A cluster loses one node, and then a second one. The metrics of these three
moments are the input for the alerts, so an alert that names a missing metric
fails here.
"""

# test: ci needs=web,airway

import json
import os
import re
import shutil
import time
import urllib.error
import urllib.request

import pytest

from cluster import DOUBLES, ROOT, Cluster, needs, run, until
from metrics_client import Web
from signer import Signer, now_ms

CONF = ROOT / "run/conf"
EVALUATOR = 'perch_evaluator_current{evaluator="%s"}'
LANDING = 'perch_landing_wait_seconds{port="kansai"}'
EXPORTER = 'up{job="perch-controller"}'
HEALTH_FILE = (
    'node_textfile_mtime_seconds{job="perch-controller",file="/dev/shm/perch-controller.prom"}'
)
DISK = 'node_filesystem_%s_bytes{job="perch-machine",fstype="ext4"}'
UNREADY = 'perch_port_unready{port="kansai",cause="%s"}'
STANDBY = 'perch_port_standby{port="kansai"}'
READY = 'perch_ports{readiness="ready"}'
# Samples about the programs that a landing needs, and their alert
PROGRAMS = [
    (
        {
            EVALUATOR % "a": 1,
            LANDING: 5,
            READY: 1,
            STANDBY: 1,
            EXPORTER: 1,
            HEALTH_FILE: 19 * 60,
            "up{}": 1,
            'up{job="perch-airway"}': 1,
        },
        None,
    ),
    ({EVALUATOR % "a": 1, EVALUATOR % "b": 0}, "PerchEvaluatorDown"),
    ({'perch_evaluator_disk_full{evaluator="a"}': 1}, "PerchDiskFull"),
    ({DISK % "avail": 9, DISK % "size": 100}, "PerchDiskFull"),
    ({DISK % "avail": 11, DISK % "size": 100}, None),
    ({LANDING: 70}, "PerchLandingWaits"),
    ({EXPORTER: 1, HEALTH_FILE: 60}, "PerchControllerDown"),
    ({EXPORTER: 0}, "PerchControllerDown"),
    # A text has a value for every 15 s.
    ({UNREADY % "key": "1 stale " * 40, UNREADY % "disk": "stale 1 " * 40}, "PerchControllerDown"),
    ({'perch_port_second_controller{port="kansai"}': 1}, "PerchSecondController"),
    ({STANDBY: "1 stale", READY: 1}, "PerchStandbyGone"),
    ({STANDBY: "1 stale", READY: 1, UNREADY % "silent": 1}, "PerchControllerDown"),
    ({STANDBY: "1 stale", READY: 0}, None),  # no node answers
    ({"up{}": 0}, "PerchPageDown"),
    ({'up{job="perch-airway"}': 0}, "PerchAirwayDown"),
]
DAY = 86400
UPTIME = 'perch_node_uptime_seconds{node="x"}'
BACKUP = 'perch_node_backup_age_seconds{node="x"}'
BACKUPS = [
    ({UPTIME: 9 * DAY, BACKUP: DAY}, None),
    ({UPTIME: 60, BACKUP: 2 * DAY}, "PerchBackupOld"),
    ({UPTIME: 2 * DAY}, "PerchBackupOld"),
]


def metrics_while_nodes_fail():
    """Return the metrics of all three moments, and two answers as text: that of
    a healthy perch-web, and that of one without a state."""
    with Cluster(nodes=3, traffic=10) as cluster:
        web = Web(cluster)
        until(web.is_well, 20, "perch-web is healthy")
        done = 'perch_operations_total{chain="main",code="granted"}'
        until(lambda: web.samples()[done] > 0, 20, "operations are counted")
        (leader,) = until(
            lambda: (
                web.samples()["perch_voters_up{}"] == 3
                and web.nodes("leader") == [cluster.leader()]
                and web.nodes("leader")
            ),
            20,
            "one of three leads",
        )
        moments = [web.samples()]
        check_numbers(moments[0], leader, shutil.disk_usage(cluster.dir).total)
        check_backup_age(cluster, web, leader)
        texts = [web.get("/metrics")[1]]
        check_reference(texts[0])
        for query in queries():  # the dashboard names metrics of perch-web
            assert names(query) <= names(texts[0]), query
        cluster.script("kill", leader)
        another = until(
            lambda: web.nodes("down") == [leader] and web.is_well() and web.nodes("leader"),
            20,
            "another node leads, and perch-web is healthy",
        )
        # A voter counts as up while another node reports a link to it.
        until(lambda: web.samples()["perch_voters_up{}"] == 2, 20, "two are up")
        moments.append(web.samples())
        cluster.script("kill", *another)
        until(lambda: "quorum" in web.reasons(), 20, "too few nodes are up")
        moments.append(web.samples())
        cluster.script("kill", "all")
        late = Web(cluster, "late")
        until(lambda: late.reasons() == ["behind", "quorum"], 20, "a new perch-web has no state")
        assert late.get("/api/v1/reservations/" + 32 * "0")[0] == 503, (
            "without a state, a reservation is not missing"
        )
        with urllib.request.urlopen(late.url + "/api/v1/events", timeout=60):
            readers = "perch_web_event_readers{}"
            assert late.samples()[readers] == 1, "it reads events"
        until(
            lambda: late.samples()[readers] == 0, 20, "a reader has gone, although there is no news"
        )
        texts.append(late.get("/metrics")[1])
        until(lambda: web.reasons() == ["behind", "quorum"], 30, "the state is old")
        cluster.script("restart", "all")
        until(web.is_well, 30, "perch-web is healthy again")
        until(late.is_well, 30, "the new one is healthy, too")
    return moments, texts


def check_backup_age(cluster, web, name):
    key = f'perch_node_backup_age_seconds{{node="{name}"}}'
    record = cluster.dir / "data" / name / "backed-up"
    assert cluster.try_node(name, "backup", cluster.base / "old", "--key", "missing")[0] == 3
    assert key not in web.samples() and not record.exists(), "a doubtful backup counts"

    until(lambda: cluster.try_node(name, "backup", cluster.base / "new")[0] == 0, 30, "a backup")
    until(lambda: web.samples().get(key, DAY) < DAY, 20, "the backup is fresh")
    os.utime(record, (0, time.time() - DAY))
    until(lambda: DAY <= web.samples().get(key, 0) < 2 * DAY, 20, "the backup is a day old")


def check_reference(text):
    """The manual has exactly the metrics of this answer, with their labels."""
    page = (ROOT / "run/docs/reference/metrics.md").read_text()
    listed = {
        name: (kind, re.findall(r"`(\w+)`", rest))
        for name, kind, rest in re.findall(
            r"## (?!perch_airway)(\w+)\n\n.*\n\nType: (\w+)(.*)", page
        )
    }
    kinds = dict(re.findall(r"# TYPE (\w+) (\w+)", text))
    assert kinds == {name: kind for name, (kind, _) in listed.items()}
    for name, (_, labels) in listed.items():
        for sample in re.findall(rf"(?m)^{name}(?:_bucket)?\b(.*)", text):
            assert re.findall(r'(\w+)="', sample) == labels, name


def check_numbers(samples, leader, disk):
    blocks = samples['perch_block_final_seconds_count{chain="main"}']
    longest = 'perch_block_final_seconds_bucket{chain="main",le="300"}'
    assert 0 < samples[longest] <= blocks, samples
    assert (
        samples["perch_voters{}"] == 3
        and samples["perch_voters_needed{}"] == 2
        and samples["perch_contradictions_total{}"] == 0
    ), samples
    node = f'{{node="{leader}"}}'
    assert (
        0 < samples["perch_node_disk_free_bytes" + node] <= disk
        and abs(samples["perch_node_clock_offset_seconds" + node]) < 5
    ), samples


# ---- alerts and dashboard ----


def names(text):
    """Return the metrics that a text names."""
    return set(re.findall(r"\bperch_\w+", text))


def promtool(*arguments, text=""):
    code, out, err = run("promtool", *arguments, input=text)
    assert code == 0, out + err


def moment(samples, used, rising):
    """Write 20 minutes in which the metrics stay as they are. rising: new
    blocks become final."""
    series = []
    for key, value in samples.items():
        name, labels = key.rstrip("}").split("{")
        step = 1 if rising and name == "perch_state_height" else 0
        if name == "perch_invariant_violations_total":
            step = value
        if name in used:
            series.append(
                {
                    "series": "{}{{{}}}".format(
                        name,
                        ",".join(
                            filter(
                                None,
                                (labels, "job=" not in labels and 'job="perch"', 'instance="web"'),
                            )
                        ),
                    ),
                    "values": value.strip() if isinstance(value, str) else f"{value:f}+{step}x80",
                }
            )
    return series


def fire_alerts(healthy, one_lost, two_lost):
    """Each alert must fire when its cause is there, and only then."""
    path = CONF / "alerts.yml"
    used = names(path.read_text()) | {"up", "node_textfile_mtime_seconds"}
    used |= {"node_filesystem_avail_bytes", "node_filesystem_size_bytes"}
    node = next(key for key in healthy if key.startswith("perch_node_disk_f"))
    node = node[node.index("{") :]
    waits = {"perch_node_mempool_transactions" + node: 1}
    cases = [
        (healthy, True, None),
        (one_lost, True, "PerchNoSpareNode"),
        (two_lost, False, "PerchStopped"),
        ({**healthy, **waits}, False, None),  # one node may lie
        ({}, False, "PerchUnwatched"),
    ]
    cases += [({**healthy, **more}, True, alert) for more, alert in PROGRAMS + BACKUPS]
    for state in "behind", "mute", "recovers":
        key = f'perch_node_state{node[:-1]},state="{state}"}}'
        cases.append(({**healthy, key: 1}, True, "PerchNodeStuck"))
    for key, value, alert in (
        ("perch_stalled_seconds{}", 130, "PerchStuck"),
        ("perch_contradictions_total{}", 1, "PerchContradiction"),
        ("perch_invariant_violations_total{}", 1, "PerchInvariantBroken"),
        ("perch_node_double_signings" + node, 1, "PerchDoubleSigning"),
        ("perch_node_disk_full" + node, 1, "PerchDiskFull"),
        ("perch_node_damaged_height" + node, 7, "PerchBlockDamaged"),
        ("perch_ledger_ahead_seconds{}", 32400, "PerchTimeAhead"),
        ("perch_replay_cache_full_ratio{}", 0.6, "PerchReplayCacheFull"),
        ('perch_limit_taken{of="ports"}', 820, "PerchLimitNear"),
        ("perch_state_age_seconds{}", 90, "PerchUnwatched"),
    ):
        assert healthy[key] < value, key
        cases.append(({**healthy, key: value}, True, alert))
    assert set(re.findall(r"alert: (\w+)", path.read_text())) == {"PerchDiskFilling"} | {
        alert for _, _, alert in cases if alert
    }, "an untested alert"
    promtool(
        "test",
        "rules",
        "/dev/stdin",
        text=json.dumps(
            {
                "rule_files": [str(path)],
                "evaluation_interval": "15s",
                "tests": [
                    {
                        "interval": "15s",
                        "input_series": moment(samples, used, rising),
                        "promql_expr_test": [
                            {
                                "expr": 'count by (alertname) (ALERTS{alertstate="firing"})',
                                "eval_time": "19m",
                                "exp_samples": [{"labels": f'{{alertname="{alert}"}}', "value": 1}]
                                if alert
                                else [],
                            }
                        ],
                    }
                    for samples, rising, alert in cases
                ],
            }
        ),
    )


def check_daily_restarts():
    """A node without a backup raises the alert, although its uptime stays low."""
    test = {
        "interval": "1h",
        "input_series": [{"series": UPTIME, "values": "0+3600x23 0+3600x23"}],
        "promql_expr_test": [
            {
                "expr": 'count(ALERTS{alertname="PerchBackupOld"})',
                "eval_time": at,
                "exp_samples": samples,
            }
            for at, samples in (("35h", []), ("37h", [{"labels": "{}", "value": 1}]))
        ],
    }
    rules = {"rule_files": [str(CONF / "alerts.yml")], "evaluation_interval": "1h", "tests": [test]}
    promtool("test", "rules", "/dev/stdin", text=json.dumps(rules))


def check_filling_disks():
    """A disk that loses 24 bytes a day raises the alert below 720 free bytes."""
    tests = [
        {
            "interval": "5m",
            "input_series": [{"series": name, "values": f"{free}-{1 / 12:f}x400"}],
            "promql_expr_test": [
                {
                    "expr": 'count(ALERTS{alertname="PerchDiskFilling",alertstate="firing"})',
                    "eval_time": "32h",
                    "exp_samples": samples,
                }
            ],
        }
        for name in ("perch_node_disk_free_bytes", "perch_evaluator_disk_free_bytes")
        for free, samples in ((800, []), (700, [{"labels": "{}", "value": 1}]))
    ]
    rules = {"rule_files": [str(CONF / "alerts.yml")], "evaluation_interval": "1h", "tests": tests}
    promtool("test", "rules", "/dev/stdin", text=json.dumps(rules))


def queries():
    """Yield the queries of the dashboard."""
    dashboard = json.loads((CONF / "grafana.json").read_text())
    for panel in dashboard["panels"]:
        for target in panel.get("targets", []):
            yield target["expr"].replace("$__rate_interval", "1m")


def check_dashboard():
    """Its queries must be valid."""
    promtool(
        "check",
        "rules",
        "/dev/stdin",
        text=json.dumps(
            {
                "groups": [
                    {
                        "name": "dashboard",
                        "rules": [
                            {"record": f"query:{i}", "expr": query}
                            for i, query in enumerate(queries())
                        ],
                    }
                ]
            }
        ),
    )


def test_lose_nodes():
    metrics_while_nodes_fail()


def test_before_the_first_block():
    """A node of a new network reports the height 0, which is no state to serve."""
    with Cluster(nodes=2) as cluster:
        name = cluster.json["nodes"][0]["name"]
        cluster.script("kill", "all")
        shutil.rmtree(cluster.dir / "data" / name)
        cluster.run_node(name, "init")
        cluster.script("restart", name)
        web = Web(cluster)
        until(lambda: web.nodes("down") and web.nodes("alone"), 20, "both nodes are known")
        assert web.get("/api/v1/ports")[0] == 503
        assert web.reasons() == ["behind", "quorum"]


def test_scattered():
    """All nodes run, but none reaches another one. Nothing becomes final, and
    everybody is told so, although no transaction waits."""
    with Cluster(nodes=3, chaos=True) as cluster:
        web = Web(cluster)
        until(web.is_well, 20, "perch-web is healthy")
        names = [node["name"] for node in cluster.json["nodes"]]
        for name in names[:2]:
            cluster.script("cut", name, "all")
        until(lambda: cluster.try_script("status")[0] == 1, 5, "the exit code")
        until(lambda: not web.is_well(), 10, "no node leads")
        until(
            lambda: web.reasons() == ["quorum"] and sorted(web.nodes("alone")) == sorted(names),
            10,
            "all are alone",
        )
        assert "nothing becomes final" in cluster.try_script("status")[1], "status"
        cluster.script("heal")
        until(web.is_well, 20, "perch-web is healthy again")


def test_landing_without_programs():
    """One evaluator answers but executes no block, and the other dies. An
    aircraft in the air asks a port without a controller."""
    with Cluster(nodes=1) as cluster:
        addresses = (
            cluster.json["evaluator"]["request"],
            f"tcp://127.0.0.1:{cluster.free_ports(1)}",
        )
        cluster.start(
            "old",
            DOUBLES / "perch-old_timetable",
            "--config",
            cluster.conf("evaluator"),
            "--data",
            cluster.base / "old",
            "--request",
            addresses[1],
        )
        web = Web(
            cluster,
            "web",
            "--evaluator",
            ",".join(cluster.public_key("evaluator") + "@" + each for each in addresses),
        )

        def current():
            return [web.samples().get(EVALUATOR % each) for each in addresses]

        alice, haneda = Signer(cluster, "alice"), Signer(cluster, "haneda")
        departure = alice.reserve("haneda", "A", 1, 60, "JA01", 1)
        until(lambda: current() == [1, 0], 20, "one evaluator is behind")
        disk = f'perch_evaluator_disk_free_bytes{{evaluator="{addresses[0]}"}}'
        until(lambda: web.samples().get(disk, 0) > 0, 20, "it reports its disk")
        alice.request(departure)
        until(
            lambda: (
                haneda.do(
                    "op_clear",
                    reservation=departure,
                    nonce=1,
                    movement=1,
                    pad_state=2,
                    until=now_ms() + 5000,
                    on_pad="JA01",
                    measured=now_ms(),
                )[0]
                == "granted"
            ),
            10,
            "the take-off is cleared",
        )
        haneda.report("op_departed", "haneda", "A", "JA01")
        landing = alice.reserve("kansai", "A", 1, 280, "JA01", 2)
        cluster.script("kill", "evaluator")
        until(lambda: current() == [0, 0], 20, "the other one is dead")
        until(lambda: disk not in web.samples(), 20, "its disk is unknown")

        assert LANDING not in web.samples(), "nobody has asked to land"
        assert alice.request(landing) == "granted", "the request"
        until(lambda: 1 < web.samples().get(LANDING, 0) < 60, 10, "it waits")
        alice.close()
        haneda.close()


@pytest.mark.separate
def test_prometheus():
    """Prometheus' own tool checks the format, the conventions for names, the
    dashboard and the alerts."""
    needs("promtool", "install Debian's prometheus")
    moments, texts = metrics_while_nodes_fail()
    for text in texts:
        promtool("check", "metrics", text=text)
    check_dashboard()
    check_daily_restarts()
    check_filling_disks()
    fire_alerts(*moments)
