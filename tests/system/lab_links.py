#!/usr/bin/env python3
"""tests/system/lab_links.py -- each click of the laboratory has its effect, and
wrong links are explained. perch-sim runs them, so no browser is needed.
"""
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import expect, main  # noqa: E402
from lab_link import ENGINES, link, random_run, replay, view_of  # noqa: E402


def view(*arguments, **settings):
    return view_of(link(*arguments, **settings))


def leader(engine, seconds, **settings):
    return next(node["node"] for node in view(engine, seconds, **settings)[
        "nodes"] if node["role"] == "leader")


def news(seen, kind):
    return [item for item in seen["news"] if item["kind"] == kind]


def finals(seen):
    return {node["node"]: node["final"] for node in seen["nodes"]}


def wrong_links_are_explained():
    for text, cause in [
            ("lab.html", "no link"), ("engine=paxos", "this build lacks"),
            ("nodes=8", '"nodes". Use a number from 2 to 7'),
            ("nodes=3&max_faulty=1", '"max_faulty". Use a number from 0 to 0'),
            ("nodes=4&max-faulty=1", 'unknown name "max-faulty". Use engine'),
            ("\x1b[2J=1", 'unknown name "?[2J"'),
            ("at=600000001", '"at"'), ("seed=1e3", '"seed"'),
            ("do=5.heal,4.heal", "Click 2 of the link has a wrong time"),
            ("do=5.melt", "unknown command"), ("do=5.kill.F", "unknown node"),
            ("do=5.kill.Z", "unknown node"), ("do=5.cut.A", "wrong argument"),
            ("do=5.slow.0", "wrong argument"), ("do=5.heal.A", "too many"),
            ("do=" + ",".join(["5.clash"] * 201), "200 clicks at most")]:
        done = replay(text)
        expect(done.returncode == 2 and cause in done.stderr, (text, done))


def an_address_is_a_link():
    text = link("bft", 9, (3, "kill.A"), vs="pow", story="x")
    done = replay("file:///a=b/lab.html#" + text)
    expect(done.returncode == 0 and done.stdout == replay(text).stdout, done)
    expect([line.split(":")[0] for line in done.stdout.splitlines()] ==
           ["bft", "pow"], "both engines run: " + done.stdout)


def all_engines_get_the_same_requests():
    def requests(engine):
        seen = view(engine, 70, (9, "kill.A"), (62, "clash"))
        expect(seen["figures"]["final"] > 20 and seen["reservations"], engine)
        return [[request[name] for name in ("kind", "operator", "port", "pad",
                                            "start", "end", "sent")]
                for request in seen["requests"]]
    first, *others = map(requests, ENGINES)
    expect(all(other == first for other in others), "the requests differ")


def a_minority_stops_and_catches_up():
    for engine in ENGINES:
        cut = (10, "cut.AB.CDEZ")
        early, late = (finals(view(engine, at, cut)) for at in (15, 60))
        expect(late["A"] == early["A"] and late["C"] > early["C"], engine)
        healed = finals(view(engine, 90, cut, (60, "heal")))
        expect(healed["A"] > late["C"], (engine, healed))


def miners_fork_and_one_branch_is_reverted():
    seen = view("pow", 60, (1, "cut.A.B"), (30, "join.B.A"), nodes=2)
    expect(news(seen, "fork") and seen["figures"]["reverted"] > 1, seen["news"])


def another_node_leads_after_a_kill():
    first = leader("raft", 8)
    seen = view("raft", 30, (8, "kill." + first), (20, "restart." + first))
    kinds = [item["kind"] for item in reversed(seen["news"])]
    expect(kinds == ["role", "down", "role", "up"], kinds)


def a_slow_network_takes_longer():
    fast, slow = (view("bft", 40, (0, "slow.%d" % factor))["figures"]
                  for factor in (1, 3))
    expect(slow["to_final"] > 2.5 * fast["to_final"], (fast, slow))


def requests_expire_without_a_quorum():
    figures = view("bft", 120, (0, "cut.A.B"), nodes=2)["figures"]
    expect(figures["final"] == 0 and 8 < figures["lost"] < 28, figures)


def a_leader_with_a_wrong_clock_is_replaced():
    seen = view("raft", 40, (8, "clock.%s.600" % leader("raft", 8)))
    expect(len(news(seen, "role")) > 1 and seen["ledger_ms"] < seen["wall_ms"],
           seen["news"])


def one_of_two_equal_requests_is_granted():
    for engine in ENGINES:
        codes = [request["code"] for request in view(
            engine, 20, (3, "clash"))["requests"] if request["clash"]]
        expect(sorted(codes) == ["granted", "slot_taken"], (engine, codes))


def each_lie_of_a_leader_is_noticed():
    byzantine = leader("raft", 8, nodes=4, max_faulty=1)
    for way, kind, word in [("silent", "role", ""), ("two", "evidence", ""),
                            ("state", "blames", "invalid"),
                            ("censor", "blames", "censorship")]:
        seen = view("raft", 45, (8, "lie.%s.%s" % (byzantine, way)), nodes=4,
                    max_faulty=1)
        expect(not seen["stopped"] and any(
            item["time"] > 8e6 and item["word"] == word and
            item["other"] in (byzantine, None) for item in news(seen, kind)),
               way)


def a_byzantine_node_that_is_not_tolerated_breaks_the_ledger():
    """This needs a second block that honest nodes find valid."""
    text = link("raft", 30, (8, "lie.%s.two" % leader("raft", 8)))
    expect(view_of(text)["stopped"]["kind"] in ("two_finals", "contradiction"),
           text)
    done = replay(text)
    expect(done.returncode == 129 and "WRONG" in done.stdout, done)


def the_last_honest_node_cannot_lie():
    seen = view("bft", 9, (1, "lie.A.state"), (2, "lie.B.two"), nodes=2)
    expect([node["lie"] for node in seen["nodes"]] == ["state", None], seen)


def only_an_unguarded_lost_disk_breaks_the_ledger():
    """A follower misses blocks that the others make final. Then the leader
    dies, and the other follower loses its disk."""
    first = leader("raft", 8, nodes=3)
    late, lost = sorted(set("ABC") - {first})

    def after(command):
        return view("raft", 50, (8, "cut.%s.ABC" % late),
                    (15, "kill." + first), (15, command + "." + lost),
                    (15, "heal"), nodes=3)
    guarded = after("lose")
    expect(not guarded["stopped"] and len(news(guarded, "role")) == 1 and
           any(node["recovers"] for node in guarded["nodes"]), guarded)
    expect(after("forget")["stopped"]["kind"] == "two_finals", "unguarded")


def tolerated_faults_break_no_promise():
    for seed in range(15):
        clicks, settings = random_run(seed, tolerated=True)
        for engine in ENGINES:
            text = link(engine, 45, *clicks, (25, "heal"), **settings)
            expect(view_of(text)["stopped"] is None, text)


def a_leader_with_two_chains_frames_nobody():
    """The checkers stop a run in which an honest node signs two blocks at one
    height. With these seeds, a deceived node is asked for the second one."""
    for seed in (178, 290):
        clicks, settings = random_run(seed, tolerated=True)
        text = link("raft", 80, (0, "lie.A.two"), *clicks, (25, "heal"),
                    (25, "slow.1"), *[(26, "restart." + n) for n in "ABCD"],
                    **settings)
        expect(view_of(text)["stopped"] is None, text)


def two_byzantine_of_seven_do_not_stop_the_voters():
    """Some nodes lock on a second block. At the others, the Byzantine nodes'
    two votes have equal support."""
    for seed in 1, 2, 3:
        seen = view("bft", 120, (1, "lie.A.two"), (1, "lie.B.two"), seed=seed,
                    nodes=7, max_faulty=2)
        expect(not seen["stopped"] and seen["final"] > 15, seen["final"])


def the_longest_run_has_room():
    clicks = [(200, "cut.ABC.ABCDEFGZ"), (200, "slow.20"),
              *[(400, "clash")] * 196, (401, "heal"), (401, "slow.1")]
    seen = view("bft", 600, *clicks, nodes=7)
    expect(not seen["stopped"] and seen["at"] == seen["until"] == 600e6, seen)


main(wrong_links_are_explained, an_address_is_a_link,
     all_engines_get_the_same_requests, a_minority_stops_and_catches_up,
     miners_fork_and_one_branch_is_reverted, another_node_leads_after_a_kill,
     a_slow_network_takes_longer, requests_expire_without_a_quorum,
     a_leader_with_a_wrong_clock_is_replaced,
     one_of_two_equal_requests_is_granted, each_lie_of_a_leader_is_noticed,
     a_byzantine_node_that_is_not_tolerated_breaks_the_ledger,
     the_last_honest_node_cannot_lie,
     only_an_unguarded_lost_disk_breaks_the_ledger,
     tolerated_faults_break_no_promise, a_leader_with_two_chains_frames_nobody,
     two_byzantine_of_seven_do_not_stop_the_voters, the_longest_run_has_room)
