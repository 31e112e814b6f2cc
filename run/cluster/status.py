"""run/cluster/status.py -- the command status: the state of a cluster on
standard output, and each problem with its fix on standard error."""

import json

import links
import processes
from console import show, warn
from installation import LAUNCHER, ROOT, shown
from layout import Cluster, dir_option
from lookup import LEADERLESS_ROLES, find_directory, observer, open_cluster
from options import Options
from programs import capture, json_object


def roles_in(report: str, as_json: bool) -> dict[str, str]:
    """Return each node's role, or "down", from the observer's report. The rows
    of its table begin with these two. The table calls a node "hidden" that does
    not answer, although other nodes still have a link to it."""
    if as_json:
        return {
            node["name"]: node["role"] if node["up"] else "down"
            for node in json_object(report).get("nodes", [])
        }
    table = report.partition("\n\n")[0]
    rows = [line.split() for line in table.splitlines() if line[:1].strip()]
    return {row[0]: "down" if row[1] == "hidden" else row[1] for row in rows if len(row) > 1}


def problems(cluster: Cluster, roles: dict[str, str], where: str) -> list[str]:
    """Return each problem with its fix. `where` completes a command."""
    everyone = cluster.everyone()
    ended = [name for name in everyone if not processes.find(cluster, name)]
    silent = [name for name in everyone if name not in ended and roles.get(name) == "down"]

    found = [
        f"{name} ended by itself: " + processes.last_lines(cluster.log(name), 1)
        for name in ended
        if cluster.pid_file(name).is_file()
    ]
    if ended:
        names = "all" if ended == everyone else " ".join(ended)
        found.append(f"not running: {names}; start with: {LAUNCHER} restart {names}{where}")
    if silent:
        names = " ".join(silent)
        found.append(
            f"no answer: {names}; if this persists, run: {LAUNCHER} restart {names}{where}"
        )
    if links.rules(cluster):
        found.append(f"links are cut or delayed; restore them with: {LAUNCHER} heal{where}")
    return found


def with_links(cluster: Cluster, report: str, as_json: bool) -> str:
    """Add the cut and slow links to the observer's report."""
    rules = links.rules(cluster)
    if not as_json:
        return "\n".join([report, *map(links.describe, rules)])
    if not cluster.has_folder("relay"):
        return report
    cuts = [rule[1:] for rule in rules if rule[0] == "cut"]
    return json.dumps(
        {"cuts": cuts, **json_object(report)}, separators=(",", ":"), ensure_ascii=False
    )


def status(options: Options) -> int:
    cluster = open_cluster(find_directory(options), options)
    code, report = capture([*observer(cluster), "--status", *(["--json"] if options.json else [])])
    roles = roles_in(report, options.json)

    found = problems(cluster, roles, dir_option(options.dir) if options.dir else "")
    if not found and code != 0:
        found = [f"to fix the problem, see {shown(ROOT / 'run/docs/operating/troubleshooting.md')}"]
    if not found and not {"leader", *LEADERLESS_ROLES} & {*roles.values()}:
        found = ["no node leads yet; a leader is normally elected within seconds"]

    show(with_links(cluster, report.rstrip("\n"), options.json))
    for problem in found:
        warn(problem)
    return code or (1 if found else 0)
