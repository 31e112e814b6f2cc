"""run/cluster/change.py -- the commands that change a running cluster: down,
kill, stop and restart for its processes; cut, delay and heal for its links."""

import signal

import links
import processes
from console import UsageError, say
from layout import Cluster, Files, locked
from lookup import find_directory, find_leader, open_cluster
from options import Options, number


def resolve(cluster: Cluster, word: str) -> str:
    """Replace the word leader by the leader's name, and print that."""
    if word != "leader":
        return word
    leader = find_leader(cluster)
    say(f"the leader is {leader}")
    return leader


def check_names(names: list[str], known: list[str]) -> None:
    for name in names:
        if name not in known:
            raise UsageError(f"unknown name '{name}'; expected one of: " + " ".join(known))


def check_nodes(cluster: Cluster, names: list[str]) -> None:
    check_names(names, cluster.nodes)
    if len(names) == 2 and names[0] == names[1]:
        raise UsageError("a node has no link to itself; give two different nodes")


def new_rules(cluster: Cluster, options: Options, words: list[str]) -> list[links.Rule]:
    """Return the rules that cut or delay adds."""
    if options.command == "delay":
        check_nodes(cluster, words[:2])
        milliseconds = number(1, 10000)("delay", words[2])
        return [["delay", *words[:2], str(milliseconds)]]
    if options.neighbours and not words:
        return links.random_cuts(cluster, options.neighbours, options.seed)
    if words[-1] == "all":
        check_nodes(cluster, words[:-1])
        return links.group_cuts(cluster, words[:-1])
    check_nodes(cluster, words)
    return [["cut", *words]]


def change_processes(cluster: Cluster, command: str, names: list[str]) -> None:
    if names[0] == "all":
        names = cluster.everyone()
    check_names(names, cluster.everyone())

    processes.stop(cluster, names, signal.SIGKILL if command == "kill" else signal.SIGTERM)
    if command == "restart":
        processes.start(cluster, reversed(names))


def down(options: Options) -> int:
    """Stop all that was started. This needs only DIR/pids, so it also works for
    a cluster that is damaged, or from another release."""
    files = Files(find_directory(options))
    with locked(files.dir):
        processes.stop(files, files.started())
    return 0


def change(options: Options) -> int:
    directory = find_directory(options)
    with locked(directory):
        # The cluster may have been removed while this launcher waited.
        cluster = open_cluster(directory, options)
        words = [resolve(cluster, word) for word in options.words]

        if options.command == "heal":
            links.apply(cluster, [])
        elif options.command in ("cut", "delay"):
            added = new_rules(cluster, options, words)
            links.apply(cluster, links.rules(cluster) + added)
        else:
            change_processes(cluster, options.command, words)
    return 0
