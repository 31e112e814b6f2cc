"""perch/directory.py -- learns the evaluators from the nodes
(schemas/protocol.md, "Finding the evaluators")."""

import hashlib
import time

from .errors import NoAnswer, Refused, Unproved
from .genesis import Server
from .messages import Fields, Malformed
from .network import Network, explain

Lists = dict[bytes, dict[bytes, Fields]]  # by the node's key, then by the evaluator's


class NoEvaluator(ValueError):
    """A quorum of the voters names no evaluator."""


def ask_list(network: Network, node: Server) -> dict[bytes, Fields]:
    answer = network.links.ask(node, "evaluators_query", "evaluators")
    return {each["key"]: each for each in answer["evaluators"]}


def compare(network: Network, lists: Lists, known: list[Server]) -> tuple[dict[bytes, str], bool]:
    """Return the evaluators' addresses, which may be empty, and whether more
    lists could change them."""
    members = network.members
    needed = min(network.genesis.max_faulty + 1, len(members.weights))
    found = {each.key: each.request for each in known}
    needs_more = not members.is_quorum(lists)

    for key in set(found).union(*lists.values()):
        entries = [each[key] for each in lists.values() if key in each]
        if len(entries) >= needed:
            entries.sort(key=lambda each: int(each["age"]))
            claims = [each["request"] for each in entries if each["request"]]
            agreed = (each for i, each in enumerate(claims) if claims[:i].count(each) + 1 == needed)
            found[key] = next(agreed, found.get(key, ""))
            needs_more |= any(each != found[key] for each in claims)
        elif members.is_quorum(node for node in lists if key not in lists[node]):
            found.pop(key, None)
        else:
            needs_more = True
    return found, needs_more


def learn_evaluators(network: Network, known: list[Server], deadline: float) -> list[Server]:
    """Ask each voter at most once. Return at least one evaluator, in the order
    in which this client prefers them."""
    if not known:
        network.follow(deadline)
    nodes = [node for node in network.in_order() if node.key in network.members.weights]
    lists: Lists = {}
    problems: dict[str, object] = {}
    with network.links.ahead(nodes, "evaluators_query"):
        for node in nodes:
            try:
                network.links.reach(node, nodes)
                lists[node.key] = ask_list(network, node)
                problems[node.name] = f"it names {len(lists[node.key])}"
            except (NoAnswer, Refused, Unproved, Malformed) as error:
                problems[node.name] = error.with_traceback(None)
                network.avoid(node, error)
            found, needs_more = compare(network, lists, known)
            if not needs_more or time.monotonic() > deadline:
                break

    if servers := [Server("the evaluator", key, at) for key, at in found.items() if at]:
        own = network.links.identity.key
        return sorted(servers, key=lambda each: hashlib.sha256(own + each.key).digest())
    if known:
        return known
    if found:
        raise NoAnswer("no evaluator has announced its address; start one")
    if needs_more:
        raise NoAnswer(f"too few nodes name the same evaluator. {explain(problems)}")
    raise NoEvaluator(
        "this call needs an evaluator, and the nodes name none. They need the setting "
        'evaluator-key; or give Client evaluator="KEY@tcp://host:port"'
    )
