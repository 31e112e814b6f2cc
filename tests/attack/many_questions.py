#!/usr/bin/env python3
"""tests/attack/many_questions.py -- a client asks for thousands of unknown
transactions at once.

A node answers such a question only when a majority has confirmed that it is not
behind. Meanwhile the question takes a place, and others must get one, too.
"""
import multiprocessing
import os
import sys

sys.path.insert(0, sys.path[0] + "/../support")
import pyclient  # noqa: E402
import zmq  # noqa: E402
from cluster import Cluster, expect, main, until  # noqa: E402

UNDER_WAY, QUESTIONS = 2000, 200


def link_of(c, name):
    node = c.json["nodes"][0]
    identity = pyclient.Identity(bytes.fromhex(c.json["network"]), c.seed(name))
    return pyclient.Link(zmq.Context(), identity, node["request"],
                         bytes.fromhex(node["key"]))


def ask_for_nothing(link):
    return link.send("tx_query", pyclient.pack(
        "tx_query", chain=0, wallet=link.identity.key, id=os.urandom(16)))


def flood(c, answers):
    link = link_of(c, "bob")
    for _ in range(UNDER_WAY):
        ask_for_nothing(link)
    while True:
        link.socket.recv_multipart()
        answers.value += 1
        ask_for_nothing(link)


def others_get_answers():
    with Cluster(nodes=3, traffic=100) as c:
        c.wait_leader()
        answers = multiprocessing.Value("i")
        multiprocessing.get_context("fork").Process(
            target=flood, args=(c, answers), daemon=True).start()
        until(lambda: answers.value > UNDER_WAY, 20, "a flood of questions")
        alice, refused = link_of(c, "alice"), 0
        for _ in range(QUESTIONS):
            try:
                name, fields = alice.receive(ask_for_nothing(alice))
                expect(name == "tx_status", fields)
            except pyclient.Refused as error:
                refused += 1
                print(error)
        expect(refused == 0, "%d of %d are refused" % (refused, QUESTIONS))


if __name__ == "__main__":
    main(others_get_answers)
