"""tests/attack/test_many_questions.py -- a client asks for thousands of unknown
transactions at once.

A node answers such a question only when a majority has confirmed that it is not
behind. Meanwhile the question takes a place, and others must get one, too.
"""

# test: ci sanitized

import multiprocessing
import os

import zmq

import pyclient
from cluster import Cluster, until

UNDER_WAY, QUESTIONS = 2000, 50


def link_of(cluster, name):
    node = cluster.json["nodes"][0]
    identity = pyclient.Identity(bytes.fromhex(cluster.json["network"]), cluster.seed(name))
    return pyclient.Link(zmq.Context(), identity, node["request"], bytes.fromhex(node["key"]))


def ask_for_nothing(link):
    return link.send(
        "tx_query", pyclient.pack("tx_query", chain=0, wallet=link.identity.key, id=os.urandom(16))
    )


def flood(cluster, answers):
    link = link_of(cluster, "bob")
    for _ in range(UNDER_WAY):
        ask_for_nothing(link)
    while True:
        link.socket.recv_multipart()
        answers.value += 1
        ask_for_nothing(link)


def test_others_get_answers():
    with Cluster(nodes=3, traffic=100) as cluster:
        cluster.wait_leader()
        answers = multiprocessing.Value("i")
        attacker = multiprocessing.get_context("fork").Process(
            target=flood, args=(cluster, answers), daemon=True
        )
        attacker.start()
        until(lambda: answers.value > UNDER_WAY, 20, "a flood of questions")
        alice, refused = link_of(cluster, "alice"), 0
        for _ in range(QUESTIONS):
            try:
                name, fields = alice.receive(ask_for_nothing(alice))
                assert name == "tx_status", fields
            except pyclient.Refused as error:
                refused += 1
                print(error)
        attacker.kill()
        assert refused == 0, f"{refused} of {QUESTIONS} are refused"
