"""tests/system/extras/lab/test_lab_links.py -- each click of the laboratory has its effect, and
wrong links are explained. perch-sim runs them, so no browser is needed.
"""

# test: ci

from lab_link import ENGINES, link, random_run, replay, view_of


def view(*arguments, **settings):
    return view_of(link(*arguments, **settings))


def leader(engine, seconds, **settings):
    return next(
        node["node"]
        for node in view(engine, seconds, **settings)["nodes"]
        if node["role"] == "leader"
    )


def news(seen, kind):
    return [item for item in seen["news"] if item["kind"] == kind]


def finals(seen):
    return {node["node"]: node["final"] for node in seen["nodes"]}


def test_wrong_links_are_explained():
    for text, cause in [
        ("lab.html", "not a link"),
        ("engine=paxos", "this build lacks"),
        ("nodes=8", '"nodes". Use a number from 2 to 7'),
        ("nodes=3&max_faulty=1", '"max_faulty". Use a number from 0 to 0'),
        ("nodes=4&max-faulty=1", 'unknown name "max-faulty". Use engine'),
        ("\x1b[2J=1", 'unknown name "?[2J"'),
        ("at=600000001", '"at"'),
        ("seed=1e3", '"seed"'),
        ("do=5.heal,4.heal", "Click 2 of the link has a wrong time"),
        ("do=5.melt", "unknown command"),
        ("do=5.kill.F", "unknown node"),
        ("do=5.kill.Z", "unknown node"),
        ("do=5.cut.A", "wrong argument"),
        ("do=5.slow.0", "wrong argument"),
        ("do=5.heal.A", "too many"),
        ("do=" + ",".join(["5.clash"] * 201), "200 clicks at most"),
    ]:
        done = replay(text)
        assert done.returncode == 2 and cause in done.stderr, (text, done)


def test_an_address_is_a_link():
    text = link("bft", 9, (3, "kill.A"), vs="pow", story="x")
    done = replay("file:///a=b/lab.html#" + text)
    assert done.returncode == 0 and done.stdout == replay(text).stdout, done
    assert [line.split(":")[0] for line in done.stdout.splitlines()] == ["bft", "pow"], (
        "both engines run: " + done.stdout
    )


def test_all_engines_get_the_same_requests():
    def requests(engine):
        seen = view(engine, 70, (9, "kill.A"), (62, "clash"))
        assert seen["figures"]["final"] > 20 and seen["reservations"], engine
        return [
            [request[name] for name in ("kind", "operator", "port", "pad", "start", "end", "sent")]
            for request in seen["requests"]
        ]

    first, *others = map(requests, ENGINES)
    assert all(other == first for other in others), "the requests differ"


def test_a_minority_stops_and_catches_up():
    for engine in ENGINES:
        cut = (10, "cut.AB.CDEZ")
        early, late = (finals(view(engine, at, cut)) for at in (15, 60))
        assert late["A"] == early["A"] and late["C"] > early["C"], engine
        healed = finals(view(engine, 90, cut, (60, "heal")))
        assert healed["A"] > late["C"], (engine, healed)


def test_miners_fork_and_one_branch_is_reverted():
    seen = view("pow", 60, (1, "cut.A.B"), (30, "join.B.A"), nodes=2)
    assert news(seen, "fork") and seen["figures"]["reverted"] > 1, seen["news"]


def test_another_node_leads_after_a_kill():
    first = leader("raft", 8)
    seen = view("raft", 30, (8, "kill." + first), (20, "restart." + first))
    kinds = [item["kind"] for item in reversed(seen["news"])]
    assert kinds == ["role", "down", "role", "up"]


def test_a_slow_network_takes_longer():
    fast, slow = (view("bft", 40, (0, f"slow.{factor}"))["figures"] for factor in (1, 3))
    assert slow["to_final"] > 2.5 * fast["to_final"], (fast, slow)


def test_requests_expire_without_a_quorum():
    figures = view("bft", 120, (0, "cut.A.B"), nodes=2)["figures"]
    assert figures["final"] == 0 and 8 < figures["lost"] < 28, figures


def test_a_leader_with_a_wrong_clock_is_replaced():
    seen = view("raft", 40, (8, f"clock.{leader('raft', 8)}.600"))
    assert len(news(seen, "role")) > 1 and seen["ledger_ms"] < seen["wall_ms"], seen["news"]


def test_one_of_two_equal_requests_is_granted():
    for engine in ENGINES:
        codes = [
            request["code"]
            for request in view(engine, 20, (3, "clash"))["requests"]
            if request["clash"]
        ]
        assert sorted(codes) == ["granted", "slot_taken"], (engine, codes)


def test_each_lie_of_a_leader_is_noticed():
    byzantine = leader("raft", 8, nodes=4, max_faulty=1)
    for way, kind, word in [
        ("silent", "role", ""),
        ("two", "evidence", ""),
        ("state", "blames", "invalid"),
        ("censor", "blames", "censorship"),
    ]:
        seen = view("raft", 45, (8, f"lie.{byzantine}.{way}"), nodes=4, max_faulty=1)
        assert not seen["stopped"] and any(
            item["time"] > 8e6 and item["word"] == word and item["other"] in (byzantine, None)
            for item in news(seen, kind)
        ), way


def test_a_byzantine_node_that_is_not_tolerated_breaks_the_ledger():
    """This needs a second block that honest nodes find valid."""
    text = link("raft", 30, (8, f"lie.{leader('raft', 8)}.two"))
    assert view_of(text)["stopped"]["kind"] in ("two_finals", "contradiction"), text
    done = replay(text)
    assert done.returncode == 129 and "WRONG" in done.stdout, done


def test_the_last_honest_node_cannot_lie():
    seen = view("bft", 9, (1, "lie.A.state"), (2, "lie.B.two"), nodes=2)
    assert [node["lie"] for node in seen["nodes"]] == ["state", None], seen


def test_only_an_unguarded_lost_disk_breaks_the_ledger():
    """A follower misses blocks that the others make final. Then the leader
    dies, and the other follower loses its disk."""
    first = leader("raft", 8, nodes=3)
    late, lost = sorted(set("ABC") - {first})

    def after(command):
        return view(
            "raft",
            50,
            (8, f"cut.{late}.ABC"),
            (15, "kill." + first),
            (15, command + "." + lost),
            (15, "heal"),
            nodes=3,
        )

    guarded = after("lose")
    assert (
        not guarded["stopped"]
        and len(news(guarded, "role")) == 1
        and any(node["recovers"] for node in guarded["nodes"])
    ), guarded
    assert after("forget")["stopped"]["kind"] == "two_finals", "unguarded"


def test_tolerated_faults_break_no_promise():
    for seed in range(15):
        clicks, settings = random_run(seed, tolerated=True)
        for engine in ENGINES:
            text = link(engine, 45, *clicks, (25, "heal"), **settings)
            assert view_of(text)["stopped"] is None, text


def test_a_leader_with_two_chains_frames_nobody():
    """The checkers stop a run in which an honest node signs two blocks at one
    height. With these seeds, a deceived node is asked for the second one."""
    for seed in (178, 290):
        clicks, settings = random_run(seed, tolerated=True)
        text = link(
            "raft",
            80,
            (0, "lie.A.two"),
            *clicks,
            (25, "heal"),
            (25, "slow.1"),
            *[(26, "restart." + n) for n in "ABCD"],
            **settings,
        )
        assert view_of(text)["stopped"] is None, text


def test_two_byzantine_of_seven_do_not_stop_the_voters():
    """Some nodes lock on a second block. At the others, the Byzantine nodes'
    two votes have equal support."""
    for seed in 1, 2, 3:
        seen = view(
            "bft", 120, (1, "lie.A.two"), (1, "lie.B.two"), seed=seed, nodes=7, max_faulty=2
        )
        assert not seen["stopped"] and seen["final"] > 15, seen["final"]


def test_the_longest_run_has_room():
    clicks = [
        (200, "cut.ABC.ABCDEFGZ"),
        (200, "slow.20"),
        *[(400, "clash")] * 196,
        (401, "heal"),
        (401, "slow.1"),
    ]
    seen = view("bft", 600, *clicks, nodes=7)
    assert not seen["stopped"] and seen["at"] == seen["until"] == 600e6, seen
