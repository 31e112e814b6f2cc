"""tests/system/test_race.py -- two wallets request the same slot at the same time,
at two nodes.

In each round, exactly one gets it, and the other one is sent the reservation
that is in the way. There are 50 rounds, or 1,000 with PERCH_LONG=1. If the
wallets name no pad, each gets one, as long as there are free ones.
"""

# test: ci

import concurrent.futures

from cluster import LONG, Cluster

ROUNDS = 1000 if LONG else 50


def test_one_winner():
    with Cluster(nodes=5) as cluster, concurrent.futures.ThreadPoolExecutor(2) as pool:
        names = [node["name"] for node in cluster.json["nodes"]]
        won = {"alice": 0, "bob": 0}
        for number in range(ROUNDS):

            def reserve(wallet, node, when=f"+{60 + 6 * number}m"):
                return cluster.try_json(
                    wallet, f"reserve --port haneda --pad A --from {when} --for 5m --node {node}"
                )

            first = number % 5
            pair = {
                "alice": pool.submit(reserve, "alice", names[first]),
                "bob": pool.submit(reserve, "bob", names[(first + 2) % 5]),
            }
            results = {who: future.result() for who, future in pair.items()}
            winners = [who for who, (code, _) in results.items() if code == 0]
            losers = [
                who
                for who, (code, row) in results.items()
                if code == 1 and row["code"] == "slot_taken"
            ]
            assert len(winners) == 1 and len(losers) == 1, results
            reservation = results[winners[0]][1]["receipts"][0]["reservation"]
            way = results[losers[0]][1]["receipts"][0]["conflicts"]
            assert way[0]["reservation"] == reservation, results
            won[winners[0]] += 1
        cluster.wait_agreement()
        print(f"{ROUNDS} rounds, one winner each: {won}")
