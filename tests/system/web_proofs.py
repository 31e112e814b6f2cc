#!/usr/bin/env python3
"""tests/system/web_proofs.py -- perch-web gives a client all that it needs to
verify a block: the genesis, the changes of the members, and the certificate.
"""
import io
import pathlib
import re
import sys
import urllib.error
import urllib.request

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import ROOT, Cluster, expect, main, until  # noqa: E402
from pyclient import check_block, check_certificate, h, pack  # noqa: E402
from pyclient import identity_of, unpack  # noqa: E402
from web import API, RAW, Web  # noqa: E402

import msgpack  # noqa: E402

KEPT, MISSED = 4, 40  # a node that misses so many blocks gets a state instead


def get(web, path, headers=()):
    request = urllib.request.Request("http://127.0.0.1:%d/api/v1/%s" % (
        web.port, path), headers=dict(headers))
    try:
        with urllib.request.urlopen(request, timeout=120) as answer:
            return answer.status, answer.read()
    except urllib.error.HTTPError as error:
        return error.code, error.read()


def keys_of(c):
    return [bytes.fromhex(node["key"]) for node in c.json["nodes"]]


def verified(c, data, voters):
    """Return the height of a block that a majority of the voters has signed."""
    network, message = bytes.fromhex(c.json["network"]), unpack("certified", data)
    block, header, _ = check_block(network, keys_of(c), message["block"])
    signers, _ = check_certificate(network, {
        "signatures": message["signatures"], "statement": pack(
            "vote_statement", chain=0, height=header["height"], hash=block,
            state_root=header["state_root"], round=message["round"])})
    expect(2 * len(signers & set(voters)) > len(voters), signers)
    return header["height"]


def is_proved(c, web, height, voters):
    status, data = get(web, "certified/%d" % height)
    expect(status == 200 and verified(c, data, voters) == height,
           (height, status, data))


def new_block(c, web):
    """Return the height of a new block. A refused operation makes one, too."""
    signed = identity_of(c, "alice").tx([("op_cancel", {
        "reservation": bytes(16)})])[2]
    return until(lambda: web.ask("POST", "/api/v1/transactions", signed, RAW)[
        1].get("height"), 120, "a final transaction")


def the_description_has_all_routes(_, __):
    source = "".join(path.read_text() for path in pathlib.Path(
        ROOT, "services/web/api").glob("*.c"))
    served = set(re.findall(r'\{"(GET|POST)", "(/api/[^"]*|/metrics|/healthz)"',
                            source))
    described = {(method.upper(), path.partition("{")[0])
                 for path, item in API["paths"].items() for method in item
                 if method != "parameters"}
    expect(served == described, served ^ described)


def the_genesis_is_the_network(c, web):
    status, data = get(web, "genesis")
    expect(status == 200 and h(data).hex() == c.json["network"], data)
    tag = {"If-None-Match": '"%s"' % c.json["network"]}
    expect(get(web, "genesis", tag) == (304, b""), "the id is no ETag")
    expect(get(web, "members") == (200, b""), "a change before any")


def heights(c, web):
    """The height in a transaction's answer is there at once."""
    for _ in range(10):
        last = new_block(c, web)
        is_proved(c, web, last, keys_of(c))
    is_proved(c, web, 1, keys_of(c))
    for wrong in "x", "-1", "+1", "1.0", "0x1", "%201", 2 ** 53, 2 ** 64 + 1:
        web.refuses(400, "GET", "/api/v1/certified/%s" % wrong)
    expect(get(web, "certified/")[0] == 400, "no height")
    for missing in 0, last + 1000, 2 ** 53 - 1:
        web.refuses(404, "GET", "/api/v1/certified/%d" % missing)


def a_node_lacks_old_blocks(c, web):
    """The others prove them. Without those, the answer is an error."""
    late, *others = [node["name"] for node in c.json["nodes"]]
    for name in late, *others:
        c.set_conf(name, "keep-blocks = %d" % KEPT)
    c.script("stop", late)
    for name in others:
        c.script("restart", name)
    missed = [new_block(c, web) for _ in range(MISSED)]
    c.script("restart", late)
    until(lambda: "the state is now that of height" in c.log(late), 60,
          late + " has taken a state")

    # A new client asks the first node of the genesis first.
    c.stop("web")
    web.__init__(c)
    until(lambda: web.ask("GET", "/api/v1/status")[1]["height"] >= missed[-1],
          60, "perch-web has the blocks")
    is_proved(c, web, missed[0], keys_of(c))

    for name in others:
        c.script("stop", name)
    status, answer = web.ask("GET", "/api/v1/certified/%d" % missed[1])
    expect(status in (404, 504), answer)
    for name in others:
        c.script("restart", name)


def a_voter_leaves(c, web):
    """The old voters sign the change, and the new ones each later block."""
    c.wait_agreement(60)
    gone = c.json["nodes"][2]
    changed = until(lambda: (answer := c.try_json(
        "authority", "set-node", "--name", gone["name"], "--node-key",
        gone["key"], "--role", "none", "--timeout", "60s"))[0] == 0 and
        answer[1], 120, "the node is removed")["height"]
    data = until(lambda: get(web, "members")[1], 60, "perch-web has the change")
    expect([verified(c, change, keys_of(c)) for change in
            msgpack.Unpacker(io.BytesIO(data))] == [changed], data)
    is_proved(c, web, new_block(c, web), keys_of(c)[:2])


def web_proofs():
    with Cluster(nodes=3) as c:
        web = Web(c)
        for test in (the_description_has_all_routes, the_genesis_is_the_network,
                     heights, a_node_lacks_old_blocks, a_voter_leaves):
            test(c, web)


if __name__ == "__main__":
    main(web_proofs)
