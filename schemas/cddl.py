"""schemas/cddl.py -- parses the schemas into aliases and rules.

It accepts this subset of CDDL (RFC 8610):

    alias = bytes .size 32            or (0..64)     uint .le 7     text .size
    rule = [ field: type, ... ]      an array of exactly these fields
    field: [0*3 type]                a list of 0 to 3

A type is a scalar, an alias, or a rule that is defined above. So no rule is
recursive, and each has a largest size. Annotations stand before a rule:

    ;@ message 12 [signed]     the number in the envelope
    ;@ op 1 [call]             the number in op.kind; call: libperch has a
                               function perch_tx_... for it (public.py), which
                               leaves out the short fields
    ;@ limit 60000             largest size, if less than the fields' sum
    ;@ open                    a later release may add fields at the end.
                               An older one leaves them out: the reader gets
                               0 or an empty value
    ;@ short [2]               the last field, or each of the last 2, is left
                               out if it is 0 or empty, and no field follows it
    ;@ public NAME [FLAG]      libperch has a struct perch_NAME of the fields
                               (public.py)

An operation has these annotations, too:

    ;@ by operator authority   the roles that may sign it
    ;@ by suspended            a party that the authority has suspended may
                               sign it, too
    ;@ suspended operator 3    for the manual: a suspended party of this role may
                               sign it from this protocol version on
    ;@ devices manage book     the roles of the devices that may sign it for an
                               operator or a controller
    ;@ since 2                 first protocol version that has it
    ;@ until 2                 last protocol version that has it; the rule's
                               name then ends with _v2
    ;@ refused state version   the refusals of this operation; `role`,
                               `device_role` and `malformed` are left out,
                               because any operation can have them

An error in a schema raises SchemaError, with the file and the line.
"""

import os
import re

ROLES = ("operator", "controller", "authority", "observer", "node")
DEVICE_ROLES = ("manage", "book", "fly", "control")
BASE_TYPES = {"hash": 32, "key": 32, "signature": 64, "id": 16}
# Constants that shared/ledger/block.h declares. TX_BYTES_MAX is the limit of a
# transaction's envelope there, not that of the rule `tx`.
TAKEN = {"BLOCK_BYTES_MAX", "BLOCK_TXS_MAX", "TX_BYTES_MAX"}
# Reserved words of C, and those of C++ that are likely names: programs in C++
# include the public headers.
C_WORDS = set(
    """auto break case char const continue default do double else enum
extern float for goto if inline int long register restrict return short signed
sizeof static struct switch typedef union unsigned void volatile while
class delete new operator private public template this throw using""".split()
)


class SchemaError(Exception):
    def __init__(self, place, text):
        super().__init__(f"{place[0]}:{place[1]}: {text}")


class Scalar:
    """bytes or text of min..max bytes, or a uint up to max."""

    def __init__(self, kind, low, high, alias=None):
        self.kind, self.min, self.max, self.alias = kind, low, high, alias

    @property
    def fixed(self):  # base/view.h has a struct of this size
        return (
            self.kind == "bytes" and self.min == self.max and BASE_TYPES.get(self.alias) == self.max
        )

    @property
    def bytes_max(self):
        if self.kind == "uint":
            return 1 if self.max < 128 else 1 + next(n for n in (1, 2, 4, 8) if self.max < 256**n)
        short = self.kind == "text" and self.max < 32
        return self.max + (1 if short else 2 if self.max < 256 else 3 if self.max < 65536 else 5)

    @property
    def text(self):
        if self.kind == "uint":
            return f"uint .le {self.max}"
        size = f"{self.max}" if self.min == self.max else f"({self.min}..{self.max})"
        return f"{self.kind} .size {size}"


class Field:
    """One field of a rule, of type item. many: (min, max) if it is a list."""

    def __init__(self, name, item, many):
        self.name, self.item, self.many, self.comment = name, item, many, ""

    @property
    def bytes_max(self):
        if not self.many:
            return self.item.bytes_max
        return list_head(self.many[1]) + self.many[1] * self.item.bytes_max

    @property
    def can_be_empty(self):  # or 0
        if self.many:
            return self.many[0] == 0
        return isinstance(self.item, Scalar) and self.item.min == 0

    @property
    def type_name(self):
        return (
            self.item.name if isinstance(self.item, Rule) else (self.item.alias or self.item.text)
        )

    @property
    def text(self):
        return "[{}*{} {}]".format(*self.many, self.type_name) if self.many else self.type_name


class Rule:
    def __init__(self, name, schema, place, comment):
        self.name, self.schema, self.place = name, schema, place
        self.comment, self.fields = comment, []
        self.message = self.op = self.limit = 0
        self.signed = self.open = self.call = False
        self.short = 0  # number of last fields that can be left out
        self.public = self.flag = None
        self.roles, self.devices, self.refusals = [], [], []  # of an operation
        self.suspended, self.since, self.until = False, 1, 255
        self.suspended_later = ""

    @property
    def reports_aircraft(self):
        """True for an operation of a controller. The ledger converts the id of
        an aircraft in it, because a report must not be refused for that."""
        return self.roles == ["controller"]

    @property
    def plain_name(self):
        """Return an operation's name for people. Its successor has the same."""
        return self.name.removeprefix("op_").removesuffix(f"_v{self.until}")

    def field(self, name):
        return next(m for m in self.fields if m.name == name)

    @property
    def rights(self):
        """Return who may sign this operation, and how it may be refused."""
        later = f" ({self.suspended_later})" if self.suspended_later else ""
        return "Signed by: {}{}.{}{}{}{}".format(
            ", ".join(self.roles),
            " (also if it is suspended)" if self.suspended else later,
            f" Devices: {', '.join(self.devices)}." if self.devices else "",
            f" Since protocol version {self.since}; before, it is `malformed`."
            if self.since > 1
            else "",
            f" Until protocol version {self.until}; later, it is `malformed`."
            if self.until < 255
            else "",
            " Refusals: {}.".format(", ".join(f"`{r}`" for r in self.refusals))
            if self.refusals
            else "",
        )

    @property
    def required(self):
        """Return how many fields a message of any release has."""
        count = len(self.fields)
        while self.open and count > 0 and self.fields[count - 1].can_be_empty:
            count -= 1
        return count

    @property
    def short_fields(self):
        """Return the fields that a short rule can leave out."""
        return self.fields[len(self.fields) - self.short :]

    @property
    def has_open(self):  # this rule, or one inside it
        return self.open or any(isinstance(m.item, Rule) and m.item.has_open for m in self.fields)

    @property
    def sum_max(self):
        return list_head(len(self.fields)) + sum(m.bytes_max for m in self.fields)

    @property
    def is_limited(self):  # to less than the sum of its fields
        return 0 < self.limit < self.sum_max

    @property
    def bytes_max(self):
        return self.limit if self.is_limited else self.sum_max


def list_head(count):
    return 1 if count < 16 else 3 if count < 65536 else 5


# ---- reading ----

TOKEN = re.compile(r"\s*(;.*|[A-Za-z_]\w*|\.\.|\.\w+|\d+|[\[\]()=:,*]|\S)")


class Parser:
    """Reads files one after another into aliases and rules, in order."""

    def __init__(self):
        self.aliases, self.rules, self.constants = {}, {}, {}

    def read(self, path):
        self.schema = os.path.splitext(os.path.basename(path))[0]
        self.tokens = []  # (text, line); a comment is one token
        with open(path, encoding="utf-8") as file:
            for number, line in enumerate(file, 1):
                line = line.rstrip()
                if not line:
                    self.tokens.append(("", (path, number)))
                for match in TOKEN.finditer(line):
                    self.tokens.append((match.group(1), (path, number)))
        self.at, self.comments, self.notes = 0, [], []
        while self.at < len(self.tokens):
            self.read_definition()
        if self.notes:
            raise SchemaError(self.notes[0][1], "annotation without a rule")

    # Tokens. peek and take skip comments.
    def peek(self):
        while self.at < len(self.tokens):
            text, place = self.tokens[self.at]
            if text and text[0] != ";":
                return text
            self.at += 1
        return ""

    def take(self, expected=None):
        text = self.peek()
        place = self.place()
        if not text or (expected and text != expected):
            raise SchemaError(
                place,
                "expected {}, found {}".format(
                    expected or "more", f"'{text}'" if text else "the end"
                ),
            )
        self.at += 1
        return text

    def place(self):
        return self.tokens[min(self.at, len(self.tokens) - 1)][1]

    def take_name(self):
        place, name = (self.peek(), self.place())[1], self.take()
        if not re.fullmatch(r"[a-z][a-z0-9_]*", name):
            raise SchemaError(place, f"'{name}' is not a name")
        return name

    def take_number(self):
        place, text = (self.peek(), self.place())[1], self.take()
        if not text.isdigit():
            raise SchemaError(place, f"'{text}' is not a number")
        return int(text)

    def comment_on(self, place):
        """Return the comment at the end of the line that was just read."""
        if self.at < len(self.tokens):
            text, where = self.tokens[self.at]
            if text[:1] == ";" and where == place:
                self.at += 1
                return text[1:].strip()
        return ""

    # Definitions.
    def read_definition(self):
        text, place = self.tokens[self.at]
        if text[:2] == ";@":
            self.notes.append((text[2:].split(), place))
            self.at += 1
        elif text[:1] == ";":
            self.comments.append(text[1:].strip())
            self.at += 1
        elif not text:
            self.comments = []
            self.at += 1
        else:
            self.read_rule(self.take_name(), place)
            self.comments = []

    def read_rule(self, name, place):
        if name in self.aliases or name in self.rules:
            raise SchemaError(place, f"'{name}' is defined twice")
        self.take("=")
        if self.peek() != "[":
            scalar = self.read_scalar(name)
            if self.notes:
                raise SchemaError(place, "only arrays can be annotated")
            scalar.comment = self.comment_on(self.tokens[self.at - 1][1])
            self.aliases[name] = scalar
            return
        if name in BASE_TYPES or name in C_WORDS:
            raise SchemaError(place, f"'{name}' is taken in C")
        rule = Rule(name, self.schema, place, self.comments)
        self.take("[")
        while self.peek() != "]":
            rule.fields.append(self.read_field(rule))
        self.take("]")
        if not rule.fields:
            raise SchemaError(place, f"'{name}' has no fields")
        self.annotate(rule)
        self.declare_constants(rule)
        self.rules[name] = rule

    def read_field(self, rule):
        place, name = (self.peek(), self.place())[1], self.take_name()
        if name in C_WORDS or name in (m.name for m in rule.fields):
            raise SchemaError(place, f"'{name}' is taken")
        self.take(":")
        many = None
        if self.peek() == "[":
            self.take("[")
            low = self.take_number()
            self.take("*")
            many = (low, self.take_number())
            if many[0] > many[1] or many[1] == 0:
                raise SchemaError(place, "a list needs 0 <= min <= max")
        field = Field(name, self.read_type(), many)
        if many:
            self.take("]")
        if self.peek() != "]":
            self.take(",")
        field.comment = self.comment_on(place)
        return field

    def read_type(self):
        if self.peek() in ("bytes", "text", "uint"):
            return self.read_scalar(None)
        place, name = self.place(), self.take_name()
        item = self.aliases.get(name) or self.rules.get(name)
        if not item:
            raise SchemaError(place, f"'{name}' is not defined before this")
        return item

    def read_scalar(self, alias):
        place, kind = (self.peek(), self.place())[1], self.take()
        if kind == "uint":
            self.take(".le")
            high = self.take_number()
            if high >= 2**63:
                raise SchemaError(place, "a uint is below 2^63 here")
            return Scalar("uint", 0, high, alias)
        if kind not in ("bytes", "text"):
            raise SchemaError(place, f"'{kind}' is not a scalar")
        self.take(".size")
        if self.peek() != "(":
            low = high = self.take_number()
        else:
            self.take("(")
            low = self.take_number()
            self.take("..")
            high = self.take_number()
            self.take(")")
        if low > high or high >= 2**31:
            raise SchemaError(place, "sizes need 0 <= min <= max")
        return Scalar(kind, low, high, alias)

    def annotate(self, rule):
        for words, place in self.notes:
            word, rest = words[0] if words else "", words[1:]
            if word == "message" and rest[1:] in ([], ["signed"]):
                rule.message = self.number(rest, place, 255)
                rule.signed = rest[1:] == ["signed"]
                if "envelope" not in self.rules:
                    raise SchemaError(place, "no envelope to be the body of")
                body = self.rules["envelope"].field("body").item.max
                rule.limit = min(rule.limit or body, body)
            elif word == "op" and rest[1:] in ([], ["call"]):
                rule.op = self.number(rest, place, 255)
                rule.call = rest[1:] == ["call"]
            elif word == "limit" and len(rest) == 1:
                rule.limit = self.number(rest, place, 2**31 - 1)
            elif word == "open" and not rest:
                rule.open = True
                continue
            elif word == "short":
                rule.short = self.number(rest or ["1"], place, len(rule.fields))
                continue
            elif word == "public" and 1 <= len(rest) <= 2:
                rule.public, rule.flag = (rest + [None])[:2]
                continue
            elif word == "by" and set(rest) <= {*ROLES, "suspended"}:
                rule.roles += [role for role in rest if role in ROLES]
                rule.suspended |= "suspended" in rest
                continue
            elif word == "suspended" and len(rest) == 2 and rest[0] in rule.roles:
                rule.suspended_later = "also a suspended {}, since protocol version {}".format(
                    *rest
                )
                continue
            elif word == "devices" and set(rest) <= set(DEVICE_ROLES):
                rule.devices += rest
                continue
            elif word == "refused":
                rule.refusals += rest
                continue
            elif word == "since":
                rule.since = self.number(rest, place, 255)
                continue
            elif word == "until":
                rule.until = self.number(rest, place, 254)
                continue
            else:
                raise SchemaError(place, "unknown annotation")
            for other in self.rules.values():
                if word != "limit" and getattr(rule, word) == getattr(other, word):
                    raise SchemaError(place, f"{word} {rest[0]} is '{other.name}' already")
        self.notes = []
        self.check_annotations(rule)

    @staticmethod
    def check_annotations(rule):
        if rule.op and not rule.roles:
            raise SchemaError(rule.place, f"who may sign '{rule.name}'?")
        if {"operator", "controller"} & set(rule.roles) and not rule.devices:
            raise SchemaError(rule.place, f"which devices may sign '{rule.name}'?")
        if rule.short and (rule.open or not all(m.can_be_empty for m in rule.short_fields)):
            raise SchemaError(
                rule.place,
                f"'{rule.name}' is short, so its last fields can be empty, and it is not open",
            )

    @staticmethod
    def number(words, place, high):
        if not words or not words[0].isdigit() or not (0 < int(words[0]) <= high):
            raise SchemaError(place, f"expected a number from 1 to {high}")
        return int(words[0])

    def declare_constants(self, rule):
        upper = rule.name.upper()
        rule.constants = [(upper + "_BYTES_MAX", rule.bytes_max)]
        for field in rule.fields:
            if field.many:
                rule.constants.append((f"{upper}_{field.name.upper()}_MAX", field.many[1]))
            elif isinstance(field.item, Scalar) and (
                field.item.kind != "uint" and not field.item.fixed
            ):
                rule.constants.append((f"{upper}_{field.name.upper()}_BYTES_MAX", field.item.max))
        rule.constants = [c for c in rule.constants if c[0] not in TAKEN]
        for name, _ in rule.constants:
            if name in self.constants:
                raise SchemaError(rule.place, f"{name} is a limit of '{self.constants[name]}' too")
            self.constants[name] = rule.name


def parse(paths):
    parser = Parser()
    for path in paths:
        parser.read(path)
    return parser
