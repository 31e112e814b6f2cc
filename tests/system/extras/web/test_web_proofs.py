"""tests/system/extras/web/test_web_proofs.py -- perch-web gives a client all that it needs to
verify a block: the genesis, the changes of the members, and the certificate.
"""

# test: ci needs=web

import io
import re
import urllib.error
import urllib.request
from shlex import split

import msgpack

from cluster import ROOT, Cluster, until
from pyclient import check_block, check_certificate, h, identity_of, pack, unpack
from web_client import API, RAW, Web

KEPT, MISSED = 4, 40  # a node that misses so many blocks gets a state instead


def get(web, path, headers=()):
    request = urllib.request.Request(
        f"http://127.0.0.1:{web.port}/api/v1/{path}", headers=dict(headers)
    )
    try:
        with urllib.request.urlopen(request, timeout=120) as answer:
            return answer.status, answer.read()
    except urllib.error.HTTPError as error:
        return error.code, error.read()


def keys_of(cluster):
    return [bytes.fromhex(node["key"]) for node in cluster.json["nodes"]]


def verified(cluster, data, voters):
    """Return the height of a block that a majority of the voters has signed."""
    network, message = bytes.fromhex(cluster.json["network"]), unpack("certified", data)
    block, header, _ = check_block(network, keys_of(cluster), message["block"])
    signers, _ = check_certificate(
        network,
        {
            "signatures": message["signatures"],
            "statement": pack(
                "vote_statement",
                chain=0,
                height=header["height"],
                hash=block,
                state_root=header["state_root"],
                round=message["round"],
                voter_set=message["voter_set"],
            ),
        },
    )
    assert 2 * len(signers & set(voters)) > len(voters), signers
    return header["height"]


def is_proved(cluster, web, height, voters):
    status, data = get(web, f"certified/{height}")
    assert status == 200 and verified(cluster, data, voters) == height, (height, status, data)


def new_block(cluster, web):
    """Return the height of a new block. A refused operation makes one, too."""
    signed = identity_of(cluster, "alice").tx([("op_cancel", {"reservation": bytes(16)})])[2]
    return until(
        lambda: web.ask("POST", "/api/v1/transactions", signed, RAW)[1].get("height"),
        120,
        "a final transaction",
    )


def the_description_has_all_routes(_, __):
    source = "".join(path.read_text() for path in ROOT.glob("services/extras/web/api/*.c"))
    served = set(re.findall(r'\{"(GET|POST)", "(/api/[^"]*|/metrics|/healthz)"', source))
    described = {
        (method.upper(), path.partition("{")[0])
        for path, item in API["paths"].items()
        for method in item
        if method != "parameters"
    }
    assert served == described, served ^ described


def the_genesis_is_the_network(cluster, web):
    status, data = get(web, "genesis")
    assert status == 200 and h(data).hex() == cluster.json["network"], data
    tag = {"If-None-Match": f'"{cluster.json["network"]}"'}
    assert get(web, "genesis", tag) == (304, b""), "the id is no ETag"
    assert get(web, "members") == (200, b""), "a change before any"


def heights(cluster, web):
    """The height in a transaction's answer is there at once."""
    for _ in range(10):
        last = new_block(cluster, web)
        is_proved(cluster, web, last, keys_of(cluster))
    is_proved(cluster, web, 1, keys_of(cluster))
    assert verified(cluster, get(web, "certified/1.0")[1], keys_of(cluster)) == 1
    for wrong in "x", "-1", "+1", "1.5", "0x1", "%201", 2**53, 2**64 + 1:
        web.refuses(400, "GET", f"/api/v1/certified/{wrong}")
    assert get(web, "certified/")[0] == 400, "no height"
    for missing in 0, last + 1000, 2**53 - 1:
        web.refuses(404, "GET", f"/api/v1/certified/{missing}")


def a_node_lacks_old_blocks(cluster, web):
    """The others prove them. Without those, the answer is an error."""
    late, *others = [node["name"] for node in cluster.json["nodes"]]
    for name in late, *others:
        cluster.set_conf(name, f"keep-blocks = {KEPT}")
    cluster.script("stop", late)
    for name in others:
        cluster.script("restart", name)
    missed = [new_block(cluster, web) for _ in range(MISSED)]
    cluster.script("restart", late)
    until(
        lambda: "the state is now that of height" in cluster.log(late),
        60,
        late + " has taken a state",
    )

    # A new client asks the first node of the genesis first.
    cluster.stop("web")
    web.__init__(cluster)
    until(
        lambda: web.ask("GET", "/api/v1/status")[1]["height"] >= missed[-1],
        60,
        "perch-web has the blocks",
    )
    is_proved(cluster, web, missed[0], keys_of(cluster))

    for name in others:
        cluster.script("stop", name)
    status, answer = web.ask("GET", f"/api/v1/certified/{missed[1]}")
    assert status in (404, 504), answer
    for name in others:
        cluster.script("restart", name)


def a_voter_leaves(cluster, web):
    """The old voters sign the change, and the new ones each later block."""
    cluster.wait_agreement(60)
    gone = cluster.json["nodes"][2]
    changed = until(
        lambda: (
            (
                answer := cluster.try_json(
                    "authority",
                    "set-node --name",
                    gone["name"],
                    "--node-key",
                    gone["key"],
                    *split("--role none --timeout 60s"),
                )
            )[0]
            == 0
            and answer[1]
        ),
        120,
        "the node is removed",
    )["height"]
    data = until(lambda: get(web, "members")[1], 60, "perch-web has the change")
    assert [
        verified(cluster, change, keys_of(cluster)) for change in msgpack.Unpacker(io.BytesIO(data))
    ] == [changed], data
    is_proved(cluster, web, new_block(cluster, web), keys_of(cluster)[:2])


def test_web_proofs():
    with Cluster(nodes=3) as cluster:
        web = Web(cluster)
        for test in (
            the_description_has_all_routes,
            the_genesis_is_the_network,
            heights,
            a_node_lacks_old_blocks,
            a_voter_leaves,
        ):
            test(cluster, web)
