"""tests/support/timelines.py -- runs a timeline of the manual on the real contract.

    09:00  alice  reserve R1 haneda/A 10:00-10:30 tier=0  -> R1 confirmed
    10:30  (time passes)                                  -> R1 no_show

A line has the time, the signer, an operation, its fields and the expected result.
A field is a reservation's label, PORT or PORT/PAD, a window, an aircraft, or
NAME=VALUE. A label that begins with T is a take-off, and with L a landing; "and"
on the next line adds the landing of a flight. Other fields are taken from the
reservation, as a client would: a report names the lock of the reservation's last
clearance, and a landing is identified. "(outage ends)" lets time pass without blocks.

A result is "refused: CODE", or a list of "granted", "incursion", "number N" for a
new stop or closure, and labels with their state, flags, pad, window or NAME=VALUE.
"""

import re
import subprocess
from collections import Counter

from nacl.signing import SigningKey

import messages
from cluster import DOUBLES

MIDNIGHT = 1_800_057_600_000
MINUTE = 60_000
# The keys of tests/unit/fixtures/contract_fixture.h, two new controllers, and two
# devices of kansai.
SEEDS = {
    "alice": (1, 7),
    "bob": (2, 7),
    "authority": (5, 7),
    "deputy": (10, 7),
    "node": (1, 9),
    "haneda": (1, 1),
    "kansai": (2, 1),
    "ann": (3, 1),
    "ben": (4, 1),
}
SECRETS = {name: SigningKey(bytes(seed).ljust(32, b"\0")) for name, seed in SEEDS.items()}
KEYS = {name: bytes(secret.verify_key) for name, secret in SECRETS.items()}
NETWORK = b"\x55" * 32
FLAGS = {
    "airborne": 1,
    "on_pad": 2,
    "disputed": 4,
    "unreported": 64,
    "seen": 512,
    "emergency": 1024,
    "insists": 2048,
    "unidentified": 4096,
    "went_around": 8192,
}
LABEL = r"\b[RTL]\d\b"
UNCHANGED = dict.fromkeys(("lead", "before", "after", "duration", "hold", "no_show"), 2**53 - 1)


def find(page):
    """Return the timelines of a page: its code blocks that begin like one."""
    return re.findall(r"(?ms)^```text\n(\d\d:\d\d  .*?)^```", page)


def value_of(text):
    if re.fullmatch(r"\d\d(:\d\d)+", text):
        units = 60 * MINUTE, MINUTE, 1000
        return MIDNIGHT + sum(int(part) * unit for part, unit in zip(text.split(":"), units))
    if re.fullmatch(r"\d+m", text):
        return int(text[:-1]) * MINUTE
    return int(text) if text.isdigit() else KEYS.get(text, text)


def fields_of(word):
    name, _, value = word.rpartition("=")
    if name == "alternate":
        return dict(zip(("alternate_port", "alternate_pad"), value.split("/")))
    if name:
        return {name: value_of(value)}
    if word in messages.TABLES["states"]:
        return {"state": messages.TABLES["states"].index(word)}
    if word[0].isdigit():
        return dict(zip(("start", "end"), map(value_of, word.split("-"))))
    return {"aircraft": word} if word.isupper() else dict(zip(("port", "pad"), word.split("/")))


class Ledger:
    def __init__(self, process):
        self.process, self.now, self.count = process, MIDNIGHT, 0
        self.ids, self.records = {}, {}  # by label; by id
        self.locks, self.last_lock = {}, Counter()  # lock numbers by id; by (port, pad)

        pads = [{"name": "A"}, {"name": "B"}]
        for name in "haneda", "kansai":
            party = {"party": KEYS[name], "name": name, "role": 2}
            port = {"name": name, "controller": KEYS[name], "duration": MINUTE, "pads": pads}
            self.submit("authority", [("op_register_party", party), ("op_register_port", port)])
        for name in "ann", "ben":
            consent = SECRETS[name].sign(b"perch/1/consent\0" + NETWORK + b"kansai").signature
            device = {"device": KEYS[name], "role": 1, "label": name, "consent": consent}
            self.check(self.submit("kansai", [("op_add_device", device)]), "granted")

    def step(self, tx=b"", is_outage=False):
        """Go to the time `now`, and return the receipt of the transaction, if any."""
        print(self.now, int(is_outage), tx.hex() or "-", file=self.process.stdin, flush=True)
        receipt = {"code": 0, "ops": []}
        while (line := self.process.stdout.readline()) != "\n":
            assert line, "the ledger's program has ended"
            rule, data = line.split()
            message = messages.unpack(rule, bytes.fromhex(data))
            if rule == "receipt":
                receipt = message
            else:
                self.records[message["id"]] = message
        return receipt

    def submit(self, signer, operations):
        self.count += 1
        ops = [
            {"kind": messages.RULES[rule]["op"], "body": messages.pack(rule, **fields)}
            for rule, fields in operations
        ]
        head = {"id": self.count.to_bytes(16, "big"), "valid_until": self.now + MINUTE}
        return self.step(messages.pack("tx", wallet=KEYS[signer], ops=ops, **head))

    def implied(self, rule, label):
        """Return the fields that a client would fill in for this reservation."""
        if rule == "op_reserve":
            return {"movement": "RTL".index(label[0])}
        record = self.records[self.ids[label]]
        fields = record | {"reservation": record["id"], "pad_state": 1}
        fields["lock"] = self.locks.get(record["id"], 0)
        if label[0] == "T":
            fields |= {"pad_state": 2, "on_pad": record["aircraft"]}
        return fields

    def fields(self, rule, text):
        known = messages.RULES[rule]["fields"]
        implied, given = UNCHANGED | {"up": 2, "time": self.now, "measured": self.now}, {}
        implied["identified"] = 1
        implied["occupied"] = self.now
        for word in text.split():
            if re.fullmatch(LABEL, word):
                implied |= self.implied(rule, word)
            else:
                given |= fields_of(word)
        assert given.keys() <= {*known, "port"}, f"{rule} lacks a field of: {text}"
        return {name: value for name, value in (implied | given).items() if name in known}

    def act(self, action):
        if action.startswith("("):
            return self.step(is_outage={"(time passes)": False, "(outage ends)": True}[action])

        signer, name, text = action.split(None, 2)
        parts = [self.fields("op_" + name, part) for part in text.split(" and ")]
        if len(parts) == 2:
            parts = [part | {"pair": 1, "aircraft": parts[0]["aircraft"]} for part in parts]
        receipt = self.submit(signer, [("op_" + name, part) for part in parts])
        if name == "reserve":
            made = [op["reservation"] for op in receipt["ops"]]
            self.ids.update(zip(re.findall(LABEL, text), made))
        if name == "clear" and [op["code"] for op in receipt["ops"]] == [0]:
            record = self.records[parts[0]["reservation"]]
            self.last_lock[record["port"], record["pad"]] += 1
            self.locks[record["id"]] = self.last_lock[record["port"], record["pad"]]
        return receipt

    def check(self, receipt, result):
        codes = [messages.refusal(part["code"]) for part in (receipt, *receipt["ops"])]
        refusals = [f"refused: {code}" for code in codes if code not in ("granted", "rolled_back")]
        if refusals or result.startswith("refused"):
            assert refusals == [result]
            return

        details = [messages.open_details(op["details"]) for op in receipt["ops"]]
        assert any(each.get("incursion") for each in details) == ("incursion" in result)
        for label, *words in map(str.split, result.split(", ")):
            if label == "number":
                record = details[0].get("stop") or details[0]["closure"]
                assert [str(record["number"])] == words
                continue
            assert words or label in ("granted", "incursion")
            for word in words:
                record = self.records[self.ids[label]]
                if word in FLAGS:
                    assert record["flags"] & FLAGS[word]
                else:
                    assert {name: record[name] for name in fields_of(word)} == fields_of(word)


def run(timeline):
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen([DOUBLES / "timeline"], text=True, **pipes) as process:
        ledger = Ledger(process)
        for line in re.sub(r"\n +and ", " and ", timeline).splitlines():
            print(line)  # a failure shows the lines up to its own
            time, action, result = re.fullmatch(r"(\S+) +(.*?) +-> (.*)", line).groups()
            ledger.now = value_of(time)
            ledger.check(ledger.act(action), result)
    assert process.returncode == 0
