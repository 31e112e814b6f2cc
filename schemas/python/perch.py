"""python/perch.py -- a client of a Perch network.

run/docs/integrating/clients.md shows how to use it, and says what it verifies.
"""
import collections
import contextlib
import json
import math
import os
import pathlib
import re
import threading
import time

import zmq
from perch_messages import ENGINES, RULES, STATES, Identity, check, h, must
from perch_messages import aircraft_id, open_block, open_details, open_message
from perch_messages import pack, refusal, unpack, with_ids

__all__ = ["Client", "Refused", "STATES", "aircraft_id"]
TEMPORARY = "behind busy disk_full full signers timeout waits".split()
# Another node can have the answer. One of an earlier release refuses new types.
ELSEWHERE = "damaged expired io not_found type".split()
ANSWER_S = 3    # a server that has not answered by then is down
HELLO_S = 12    # over a slow link, the first answer takes longer
PATIENCE_S = 60  # then a caller gets a TimeoutError
WAIT_MS = 1000  # how long a node waits for the next block
VALID_MS = 300000  # a block can have a transaction so long before valid_until


class Refused(Exception):
    """`code` is a word of schemas/protocol.md, section 9."""

    def __init__(self, code, text):
        super().__init__("%s: %s" % (code, text))
        self.code = code


def write_once(path, data):
    """Write a file durably, unless another thread or process has written it."""
    new = "%s.%s" % (path, os.urandom(4).hex())
    try:
        with open(new, "wb") as file:
            file.write(data)
            file.flush()
            os.fsync(file.fileno())
        try:
            os.link(new, path)
        except FileExistsError:
            pass
        except OSError:  # this file system has no links
            os.replace(new, path)
    finally:
        with contextlib.suppress(FileNotFoundError):
            os.remove(new)
    folder = os.open(os.path.dirname(path) or ".", os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)


def read_tx(path):
    """Return the signed bytes in a transaction's file, the encoded transaction,
    and its fields."""
    signed = pathlib.Path(path).read_bytes()
    try:
        body = unpack("envelope", signed)["body"]
        tx = unpack("tx", body)
        check("tx", tx)
    except (TypeError, ValueError) as error:
        raise ValueError("%s has no valid transaction (%s); use another path, "
                         "or restore the file" % (path, error)) from error
    return signed, body, tx


def read_seed(path):
    seed = re.search(r"^seed (\w{64})$", pathlib.Path(path).read_text(), re.M)
    must(seed, "%s has no key, or one with a passphrase" % path)
    return bytes.fromhex(seed[1])


def ipv6_options(endpoint):
    """Return the option IPV6 of each socket that tries to reach an endpoint. A
    socket tries one address only, so a name needs a socket for each kind."""
    is_address = re.match(r"tcp://(\[|[0-9.]+:)", endpoint)
    return [True] if is_address else [True, False]


class Links(dict):
    """Lists of sockets, by the key of the server. Only the first socket that
    gets an answer stays in its list. They are closed with their thread."""

    def close(self, key, but=None):
        for socket in self.pop(key):
            if socket is but:
                self[key] = [socket]
            else:
                socket.close()

    def __del__(self):
        for key in list(self):
            self.close(key)


class Own(threading.local):
    """The part of a client that each thread has for itself, because a socket of
    ZeroMQ works in one thread only."""

    def __init__(self, nodes):
        self.nodes = collections.deque(nodes)  # first: in use
        self.links = Links()


class Client(Identity):
    """cluster: path of a cluster.json. key: path of the key file that signs
    transactions. Without one, the client can only read."""

    def __init__(self, cluster, key=None):
        # From bytes, json finds the encoding: Windows may have changed it.
        self.cluster = json.loads(pathlib.Path(cluster).read_bytes())
        super().__init__(bytes.fromhex(self.cluster["network"]),
                         read_seed(key) if key else os.urandom(32))
        must(self.cluster["engine"] in ENGINES, "%s: the engine %s, not one of "
             "%s" % (cluster, self.cluster["engine"], ", ".join(ENGINES)))
        self.chain = ENGINES.index(self.cluster["engine"])
        self.height, self.lock = 0, threading.Lock()
        self.hello_s = ANSWER_S
        self.own, self.process = Own(self.cluster["nodes"]), os.getpid()

    def mine(self):
        """Return what this thread has for itself. After a fork, that is new."""
        if self.process != os.getpid():
            self.own, self.process = Own(self.cluster["nodes"]), os.getpid()
        return self.own

    context = property(lambda self: zmq.Context.instance())
    nodes = property(lambda self: self.mine().nodes)
    links = property(lambda self: self.mine().links)

    # ---- requests ----

    def ask(self, name, **fields):
        """Send the request NAME_query, and return the answer."""
        return self.request(name + "_query", fields)

    def request(self, rule, fields, patience_s=PATIENCE_S):
        """Send a request to one node after another until one answers it."""
        fields = with_ids(rule, fields)
        check(rule, fields)
        if "chain" in RULES[rule]["fields"]:
            fields = {"chain": self.chain, **fields}
        for_node = RULES[rule]["message"] < 40  # the others: for the evaluator
        end, refusals = time.monotonic() + patience_s, 0
        while True:
            try:
                return self.exchange(self.nodes[0] if for_node else
                                     self.cluster["evaluator"], rule, fields)
            except TimeoutError:
                if time.monotonic() > end:
                    raise
            except Refused as refused:
                refusals += 1
                if refused.code not in ELSEWHERE or not for_node or (
                        refusals >= len(self.nodes)):
                    raise
            self.nodes.rotate(-for_node)
            time.sleep(0.1)

    def exchange(self, server, rule, fields):
        """Send one request to one server, and return the answer. TimeoutError:
        there is none, or the server cannot answer at present."""
        key = server["key"]
        if key not in self.links:
            self.links[key] = [
                self.connect(self.context.socket(zmq.DEALER), server["request"],
                             bytes.fromhex(key), ipv6)
                for ipv6 in ipv6_options(server["request"])]
            self.exchange(server, "hello", {
                "wire_version": 6, "release": "perch.py", "features": [],
                "network": self.network, "key": self.key})
            self.hello_s = ANSWER_S
        request, answered = os.urandom(8), None
        frames = [request, self.envelope(rule, pack(rule, **fields))]
        for socket in self.links[key]:
            # After a refused handshake, a send would wait for ever.
            with contextlib.suppress(zmq.Again):
                socket.send_multipart(frames, zmq.DONTWAIT)
        end = time.monotonic() + (
            self.hello_s if rule == "hello" else ANSWER_S)
        while answered != request:
            left = end - time.monotonic()
            ready = left > 0 and zmq.select(self.links[key], [], [], left)[0]
            if not ready:
                self.links.close(key)
                if rule == "hello":  # wait longer the next time
                    self.hello_s = min(2 * self.hello_s, HELLO_S)
                raise TimeoutError("%s does not answer, or does not admit this "
                                   "key" % server["request"])
            self.links.close(key, but=ready[0])
            answered, envelope = ready[0].recv_multipart()
        name, answer = open_message(envelope)
        if name == "refused":
            if answer["code"] in TEMPORARY:
                raise TimeoutError(answer["text"])
            raise Refused(answer["code"], answer["text"])
        if RULES[rule]["message"] >= 40 and "as_of" in answer and (
                answer["as_of"]["height"] < self.height):
            raise TimeoutError("the evaluator lacks your last transaction")
        return answer

    # ---- transactions ----

    def submit(self, path, *operations):
        """Sign operations, given as (name, fields), and return their results
        when these are final. The signed bytes are written to the file `path`
        before they are sent. After a TimeoutError or a crash, call this again
        with the same path: the same bytes are sent, and take effect once."""
        path = os.fsdecode(path)
        must(path, "the path of the transaction's file is empty")
        for each in operations:
            must(isinstance(each, (tuple, list)) and len(each) == 2 and
                 isinstance(each[1], dict),
                 "an operation is (name, fields), not %.60r" % (each,))
        operations = [(name, with_ids("op_" + name, fields))
                      for name, fields in operations]
        for name, fields in operations:
            check("op_" + name, fields)
        ops = [{"kind": RULES["op_" + name]["op"],
                "body": pack("op_" + name, **fields)}
               for name, fields in operations]
        must(ops or os.path.exists(path), path + " does not exist")
        if not os.path.exists(path):
            tx = {"id": os.urandom(16), "wallet": self.key, "ops": ops,
                  "valid_until": int(1000 * time.time()) + 60000}
            check("tx", tx)
            signed = self.envelope("tx", pack("tx", **tx))
            check("submit", {"tx": signed})
            write_once(path, signed)
        signed, body, tx = read_tx(path)
        must(not ops or ops == tx["ops"], path + " has another transaction; "
             "use another path for this one")
        end = time.monotonic() + PATIENCE_S
        reply = self.decide(signed, tx, PATIENCE_S)
        while reply["status"] < 3:  # not final
            if time.monotonic() > end:
                raise TimeoutError("the outcome is not known yet")
            time.sleep(0.2)
            reply = self.decide(signed, tx, end - time.monotonic())
        receipt = unpack("receipt", reply["receipt"])
        must(receipt["tx"] == h(body), "the receipt of another transaction")
        with self.lock:
            self.height = max(self.height, reply["height"])
        if receipt["code"]:
            raise Refused(refusal(receipt["code"]), "the whole transaction")
        return [{**op, "code": refusal(op["code"]),
                 "details": open_details(op["details"])}
                for op in receipt["ops"]]

    def decide(self, signed, tx, patience_s):
        """Submit a transaction, and return its status. That is not final yet if
        somebody else has sent the same bytes: then a node answers the earlier
        request at once. A refusal is final only if no node has the transaction,
        and if it cannot get into a block any more."""
        refused = Refused("expired", "no block has the transaction")
        try:
            reply = self.request("submit", {"tx": signed, "wait": 2},
                                 patience_s)
            if reply["status"] > 0 or reply["as_of_time"] < tx["valid_until"]:
                return reply
        except Refused as error:
            must(error.code != "not_found",
                 "the transaction is in a block that no node has any more")
            refused = error
        reply = self.find(tx)
        if reply["status"] > 0:
            return reply
        expired = refused.code == "expired"
        if expired and reply["as_of_time"] < tx["valid_until"]:
            raise TimeoutError("the outcome is not known yet")
        if reply["since"] >= tx["valid_until"] - VALID_MS or expired and (
                reply["since"] == 0):
            raise TimeoutError("an old block may have the transaction, and no "
                               "node that answers has all old blocks")
        raise refused

    def find(self, tx):
        """Ask one node after another what became of a transaction, until one has
        it, or has searched all blocks that can have it."""
        for _ in range(len(self.nodes)):
            reply = self.ask("tx", wallet=tx["wallet"], id=tx["id"])
            if reply["status"] > 0 or (
                    0 < reply["since"] < tx["valid_until"] - VALID_MS):
                break
            self.nodes.rotate(-1)
        return reply

    # ---- blocks ----

    def blocks(self, height=1, parent=None):
        """Yield all final blocks from a height on, in order, for ever. parent:
        the hash of the block before, to check that the first one follows it."""
        parent = self.network if height == 1 else parent
        while True:
            answer = self.request("next_query", {  # the node waits for a block
                "from": height, "blocks_max": 256, "wait": WAIT_MS}, math.inf)
            for data in answer["blocks"]:
                block = open_block(self.network, data)
                must(block["height"] == height and
                     parent in (None, block["parent"]), "another chain")
                height, parent = height + 1, block["hash"]
                yield block
            if not answer["blocks"]:
                # Is this node cut off from the others? Then it refuses, and
                # another one is used next.
                self.request("head_query", {"fresh": 1}, math.inf)
