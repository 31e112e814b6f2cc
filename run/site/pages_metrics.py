"""run/site/pages_metrics.py -- the reference of metrics and alerts.

Names, types and descriptions come from the code that exports them. A system
test compares the page, with its labels, to the answer of a running perch-web.
"""

import re

import yaml

from page import REFERENCE, anchor, document, escape, fenced, link_pages, read

WEB = "services/extras/web/api/metrics.c"
HTTP = "services/extras/common/http/metrics.c"
ALERTS = "run/conf/alerts.yml"
STRING = r'"((?:[^"\\]|\\.)*)"'
# The first pattern that matches a metric's name gives its labels.
LABELS = (
    ("node_state", "node state"),
    ("node_info", "node release"),
    (r"node_((final_)?height|\w*reorganisation\w*|\w+_median_seconds|hashes_total)", "node chain"),
    (r"node_\w+", "node"),
    ("(transactions|operations)_total", "chain code"),
    ("block_final_seconds", "chain le"),
    ("forks_total", "chain"),
    ("limit(_taken)?", "of"),
    (r"evaluator_(current|disk_\w+)", "evaluator"),
    ("ports", "readiness"),
    ("port_unready", "port cause"),
    (r"(landing_wait_seconds|port_\w+)", "port"),
    ("web_info", "release network"),
    (r"\w+_answers_total", "code"),
    (".*", ""),
)


def joined_strings(path):
    return re.sub(r'"\n\s*"', "", read(path))


def families():
    """Yield (name, type, description) of each metric."""
    kind = r'"(gauge|counter|histogram)",\s*'
    yield from re.findall(rf'"(perch_\w+)",\s*{kind}{STRING}', joined_strings(WEB))
    for name, type_, text in re.findall(
        rf'service,\s*"(\w+)",\s*(?:{kind})?{STRING}', joined_strings(HTTP)
    ):
        yield f"perch_web_{name}", type_ or "gauge", text
        if name != "event_readers":  # perch-airway has no event stream
            yield f"perch_airway_{name}", type_ or "gauge", text


def metrics_page(alerts):
    yield (
        "This page lists the Prometheus metrics, for node operators. `perch-web` exports the "
        "metrics of all nodes of its network at `/metrics`. The metrics that begin with "
        "`perch_airway_` are exported by `perch-airway` instead. "
        "[The monitoring guide](../operating/monitor.md) shows how to collect the metrics."
    )
    for name, type_, text in sorted(families()):
        labels = next(words for pattern, words in LABELS if re.fullmatch(f"perch_{pattern}", name))
        users = [rule["alert"] for rule in alerts if re.search(rf"\b{name}\b", rule["expr"])]
        facts = {
            "Type": type_,
            "Labels": ", ".join(f"`{label}`" for label in labels.split()),
            "Alerts": ", ".join(f"[{user}](alerts.md#{anchor(user)})" for user in users),
        }
        yield f"## {name}"
        yield escape(text.replace('\\"', '"'))
        yield " ".join(f"{fact}: {value}." for fact, value in facts.items() if value)


def alerts_page(alerts):
    def text(template):
        named = re.sub(
            r"\{\{ *(?:or )?\$(?:labels\.)?(\w+).*?\}\}", lambda m: m[1].upper(), template
        )
        return link_pages(escape(named), REFERENCE)

    yield (
        "This page lists the Prometheus alerts that [alerts.yml](../../conf/alerts.yml) defines, "
        "for node operators. The alerts are based on [Perch's metrics](metrics.md), and "
        "[the glossary](glossary.md) defines their terms. A word in capitals, such as NODE or "
        "VALUE, is a placeholder that Prometheus fills in when the alert fires."
    )
    for rule in alerts:
        notes = rule["annotations"]
        yield f"## {rule['alert']}"
        yield f"**{text(notes['summary'])}.** {text(notes['description'])}"
        yield f"What to do: see {text(notes['handbook'])}."
        yield "The alert fires when this condition " + (
            f"has been true for {rule['for']}:" if "for" in rule else "is true:"
        )
        yield fenced(rule["expr"], "promql")


def pages():
    alerts = [rule for group in yaml.safe_load(read(ALERTS))["groups"] for rule in group["rules"]]
    return {
        f"{REFERENCE}/metrics.md": document("Metrics", f"{WEB} and {HTTP}", metrics_page(alerts)),
        f"{REFERENCE}/alerts.md": document("Alerts", ALERTS, alerts_page(alerts)),
    }
