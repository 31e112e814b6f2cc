#!/usr/bin/env python3
"""schemas/public.py -- generates the part of libperch that follows the schemas.

    public.py --out DIR common.cddl ledger.cddl ...

It writes these files into DIR:

    perch/records.h   a struct perch_NAME for each `;@ public NAME`
    perch/ops.h       a function perch_tx_NAME for each `;@ op NUMBER call`
    gen/export.h      RULE_export: fills the public struct from the decoded one
    gen/export.c
    gen/ops.c         the functions of perch/ops.h

Several rules can have one public struct. It then has the fields of all of
them, each once, and RULE_export sets those of its rule. All operations (`op_*`)
have the struct perch_op. If a rule has a flag, has_FLAG is true after its
export.

A function perch_tx_NAME takes up to ARGUMENTS_MAX fields as arguments, and
more of them as a struct.
"""

import os
import sys
import textwrap
from pathlib import Path

sys.dont_write_bytecode = True
from cddl import Rule, SchemaError, parse  # noqa: E402
from gen import write_if_changed  # noqa: E402

TIMES = ("time", "new_time")
DEGREES = ("latitude", "longitude")
IDENTITIES = ("hash", "key", "id")
ARGUMENTS_MAX = 5


# ---- structs ----


def public_name(rule):
    return rule.public or ("op" if rule.op else None)


def identity(item):
    """Return hash, key or id for a field that is one, or may be empty."""
    name = (getattr(item, "alias", None) or "").removesuffix("_or_none")
    return name if name in IDENTITIES else None


def is_optional(item):
    return bool(identity(item)) and not item.fixed


def c_type(item):
    if isinstance(item, Rule):
        return "struct perch_" + public_name(item)
    if identity(item):
        return "struct perch_" + identity(item)
    if item.kind == "uint":
        if item.alias in TIMES:
            return "int64_t"
        if item.alias in (*DEGREES, "elevation"):
            return "double"
        return "bool" if item.max == 1 else "unsigned" if item.max < 2**32 else "uint64_t"
    return "char" if item.kind == "text" else "struct perch_bytes"


def declaration(field):
    """Return the lines that declare a field, without its comment."""
    room = f"[{field.item.max + 1}]" if c_type(field.item) == "char" else ""
    if field.many:
        return [
            f"size_t {field.name}_count;",
            f"{c_type(field.item)} {field.name}[{field.many[1]}]{room};",
        ]
    lines = [f"bool has_{field.name};"] if is_optional(field.item) else []
    return lines + [f"{c_type(field.item)} {field.name}{room};"]


def room(field):
    """Return how many items and characters a field has room for."""
    return (
        field.many[1] if field.many else 0,
        field.item.max if (c_type(field.item) == "char") else 0,
    )


class Public:
    """A public struct: the fields and comments of its rules."""

    def __init__(self, name):
        self.name, self.rules, self.fields = name, [], {}

    def add(self, rule):
        self.rules.append(rule)
        for field in rule.fields:
            if isinstance(field.item, Rule) and not public_name(field.item):
                raise SchemaError(rule.place, f"'{field.item.name}' is not public")
            known = self.fields.setdefault(field.name, field)
            if (c_type(known.item), bool(known.many)) != (c_type(field.item), bool(field.many)):
                raise SchemaError(
                    rule.place, f"'{field.name}' has another type in '{self.rules[0].name}'"
                )
            if is_optional(field.item) or room(field) > room(known):
                self.fields[field.name] = field

    def text(self):
        comment = list(self.rules[0].comment)
        if len(self.rules) > 1:
            comment.append(
                "Each field is below the first rule that has it. Fields of other rules are zero."
            )
        lines = commented(comment) + [f"struct perch_{self.name} {{"]
        left = dict(self.fields)
        for rule in self.rules:
            own = [left.pop(field.name) for field in rule.fields if field.name in left]
            if len(self.rules) > 1 and (own or rule.flag):
                lines.append(f"\t/* {rule.name} */")
            if rule.flag:
                lines.append(f"\tbool has_{rule.flag};")
            for field in own:
                lines += with_comment(declaration(field), field.comment)
        return lines + ["};", ""]


def commented(sentences, indent=""):
    lines = textwrap.wrap(" ".join(sentences), 74 - 8 * len(indent))
    if not lines:
        return []
    lines = ["/* " + lines[0]] + [" * " + line for line in lines[1:]]
    return [indent + line for line in lines[:-1] + [lines[-1] + " */"]]


def with_comment(declared, comment):
    """Return the lines of a field, with its comment behind or above it."""
    declared = ["\t" + line for line in declared]
    last = f"{declared[-1]} /* {comment} */"
    if comment and len(last) < 74:
        return declared[:-1] + [last]
    return commented([comment], "\t") + declared


def public_structs(rules):
    """Return the structs by name, each after those that it contains."""
    structs, ordered = {}, {}
    for rule in rules:
        if public_name(rule):
            structs.setdefault(public_name(rule), Public(public_name(rule))).add(rule)

    def put(struct):
        for field in struct.fields.values():
            if isinstance(field.item, Rule):
                put(structs[public_name(field.item)])
        ordered[struct.name] = struct

    for struct in structs.values():
        put(struct)
    return ordered


# ---- from a decoded message to its struct ----


def export_line(rule, item, to, source):
    if isinstance(item, Rule):
        return f"{item.name}_export(&{to}, &{source});"
    if identity(item):
        if item.fixed:
            return f"convert_{identity(item)}(&{to}, &{source});"
        return f"{to.replace('->', '->has_')} = convert_optional(&{to}, sizeof({to}), {source});"
    if item.alias == "elevation":
        return f"{to} = convert_elevation({source});"
    if c_type(item) == "double":
        return f"{to} = convert_degrees({source}, {item.max});"
    if item.kind == "uint":
        return "{} = {};".format(
            to, source + " == 1" if c_type(item) == "bool" else f"({c_type(item)}){source}"
        )
    if item.kind == "text":
        # The text of a record stays as it is, because the state root has its
        # hash. All other text is made safe to print.
        function = "text" if rule.name.startswith("record_") else "printable"
        return f"convert_{function}({to}, sizeof({to}), {source});"
    return f"{to} = (struct perch_bytes){{{source}.data, {source}.size}};"


def export_function(rule, struct):
    lines = [
        f"void {rule.name}_export(struct perch_{struct.name} *out, const struct {rule.name} *in)",
        "{",
    ]
    if rule.flag:
        lines.append(f"\tout->has_{rule.flag} = true;")
    for field in rule.fields:
        to, source = "out->" + field.name, "in->" + field.name
        if field.many:
            lines += [
                f"\t{to}_count = {source}_count;",
                f"\tfor (size_t i = 0; i < {source}_count; i++)",
            ]
            to, source = to + "[i]", source + "[i]"
            lines.append("\t\t" + export_line(rule, field.item, to, source))
            continue
        lines.append("\t" + export_line(rule, field.item, to, source))
        if is_optional(struct.fields[field.name].item) and field.item.fixed:
            lines.append(f"\tout->has_{field.name} = true;")
    return lines + ["}", ""]


READ = """
void op_expand(struct perch_op *out, const struct op *in)
{
	op_export(out, in);
	switch (in->kind) {
%s	}
}

enum err message_read(union public_message *out, union decoded_message *room,
	uint8_t type, struct view body)
{
	enum err err = ERR_TYPE;

	switch (type) {
%s	}
	return err;
}
"""

READ_OP = """	case %(op)d: {
		struct %(name)s op;

		if (%(name)s_decode(&op, in->body) == ERR_OK)
			%(name)s_export(out, &op);
		break;
	}
"""

READ_MESSAGE = """	case %(message)d:
		err = %(name)s_decode(&room->%(name)s, body);
		if (err == ERR_OK)
			%(name)s_export(&out->%(public)s, &room->%(name)s);
		break;
"""


def readers(rules):
    """Return op_expand and message_read, which choose the rule by its number."""
    return READ % tuple(
        "".join(text % vars(r) for r in rules if use(r))
        for text, use in ((READ_OP, lambda rule: rule.op), (READ_MESSAGE, is_public_message))
    )


def is_public_message(rule):
    return rule.message and rule.public


# ---- functions that add an operation to a transaction ----


def parameter(field):
    kind = c_type(field.item)
    if kind == "char":
        return "const char *" + field.name
    if identity(field.item):
        return f"const {kind} *{field.name}"
    return f"{kind} {field.name}"


def arguments(rule):
    """A short field was added later, and must not change the function's signature."""
    return rule.fields[: len(rule.fields) - rule.short]


def takes_struct(rule):
    return len(arguments(rule)) > ARGUMENTS_MAX


def argument(rule, field):
    """Return the C expression that checks and converts an argument."""
    value = ("in->" if takes_struct(rule) else "") + field.name
    if identity(field.item):
        return ("write_%s(%s)" if field.item.fixed else "write_optional_%s(%s)") % (
            identity(field.item),
            value,
        )
    if field.item.alias in ("name", "name_or_none", "time"):
        return f"write_{field.item.alias}(&err, {value})"
    if field.item.alias == "aircraft":
        return (
            f"write_{'reported' if rule.reports_aircraft else 'aircraft'}(&err, &"
            f'(struct aircraft_id){{""}}, {value})'
        )
    if field.item.alias == "elevation":
        return f"write_elevation(&err, {value})"
    if c_type(field.item) == "double":
        return f"write_degrees(&err, {value}, {field.item.max})"
    if field.item.kind == "text":
        return f"write_text(&err, {value}, {field.item.max})"
    return f"write_bytes(&err, {value}, {field.item.max})" if field.item.kind == "bytes" else value


def prototype(rule):
    short = rule.name.removeprefix("op_")
    struct = f"const struct perch_{short} *in"
    parameters = [struct] if takes_struct(rule) else map(parameter, arguments(rule))
    # Break the line between parameters only.
    text = ", ".join(p.replace(" ", "~") for p in parameters)
    lines = textwrap.wrap(
        f"enum~perch_err~perch_tx_{short}(struct~perch_tx~*tx, {text})", 72, break_long_words=False
    )
    return "\n\t".join(lines).replace("~", " ")


def op_declaration(rule):
    lines = []
    if takes_struct(rule):
        lines.append(f"struct perch_{rule.name.removeprefix('op_')} {{")
        for field in arguments(rule):
            lines += with_comment([parameter(field) + ";"], field.comment)
        lines.append("};")
    return lines + commented(rule.comment + [rule.rights]) + [prototype(rule) + ";", ""]


def op_function(rule):
    lines = [prototype(rule), "{", "\tenum err err = ERR_OK;", f"\tstruct {rule.name} op = {{"]
    lines += [f"\t\t.{field.name} = {argument(rule, field)}," for field in arguments(rule)]
    lines += ["\t};", ""]
    for field, after in zip(rule.fields, rule.fields[1:]):
        if field.item.alias == after.item.alias == "name_or_none":
            lines.append(f"\twrite_both_or_none(&err, op.{field.name}, op.{after.name});")
    return lines + [f"\treturn WRITE(tx, err, {rule.name}, {rule.op}, &op);", "}", ""]


# ---- files ----

HEADER = """/* perch/%(name)s.h -- %(title)s
 *
 * Made from the schemas, whose protocol.md explains the values.
 * %(more)s
 */
#ifndef PERCH_%(guard)s_H
#define PERCH_%(guard)s_H

#include <perch/%(include)s.h>

#ifdef __cplusplus
extern "C" {
#endif

%(body)s
#ifdef __cplusplus
}
#endif

#endif
"""


EXPORT_H = """/* gen/export.h -- made from schemas/ by public.py: from decoded messages to the
 * structs of perch/records.h.
 */
#ifndef PERCH_GEN_EXPORT_H
#define PERCH_GEN_EXPORT_H

%s
#include <perch/records.h>

/* Each sets the fields of its rule, and no others. */
%s

union decoded_message {
%s
};

union public_message {
%s
};

/* Fill `out`, which is zeroed, with an operation. If it is malformed, or from a
 * later release, only kind and body are set. */
void op_expand(struct perch_op *out, const struct op *in);
/* Decode a message of this type to `room`, then fill `out`. ERR_TYPE: it has no
 * public struct. */
MUST_CHECK enum err message_read(union public_message *out,
	union decoded_message *room, uint8_t type, struct view body);

#endif
"""


def header(name, title, more, include, lines):
    return HEADER % {
        "name": name,
        "title": title,
        "more": more,
        "guard": name.upper(),
        "include": include,
        "body": "\n".join(lines),
    }


def files(rules, schemas):
    structs = public_structs(rules)
    exported = [(r, structs[public_name(r)]) for r in rules if public_name(r)]
    called = [rule for rule in rules if rule.call]
    records = (
        ["enum perch_op_kind {"]
        + [f"\tPERCH_{r.name.upper()} = {r.op}," for r in rules if r.op]
        + ["};", ""]
    )
    records += [line for s in structs.values() for line in s.text()]
    ops = [line for rule in called for line in op_declaration(rule)]
    messages = [rule for rule in rules if is_public_message(rule)]
    export_h = EXPORT_H % (
        "\n".join(f'#include "gen/{schema}.h"' for schema in schemas),
        "\n".join(
            f"void {rule.name}_export(\n"
            f"\tstruct perch_{struct.name} *out, const struct {rule.name} *in);"
            for rule, struct in exported
        ),
        "\n".join(f"\tstruct {r.name} {r.name};" for r in messages),
        "\n".join(f"\tstruct perch_{r.public} {r.public};" for r in messages),
    )
    export_c = [
        "/* gen/export.c -- made from schemas/ by public.py. */",
        '#include "gen/export.h"',
        "",
        "#include <string.h>",
        "",
        '#include "client/convert.h"',
        "",
    ]
    for rule, struct in exported:
        export_c += export_function(rule, struct)
    export_c.append(readers(rules))
    ops_c = ["/* gen/ops.c -- made from schemas/ by public.py. */", '#include "client/write.h"', ""]
    for rule in called:
        ops_c += op_function(rule)
    return {
        "perch/records.h": header(
            "records",
            "the ledger's records and the nodes' messages, as structs.",
            "state is an enum perch_reservation_state, movement an "
            "enum perch_movement.\n * Latitudes and longitudes are in degrees; "
            "south and west are negative.\n * An elevation is in metres above mean sea level.\n"
            " * Text ends with a NUL. In reservations "
            "and "
            "ports, it may have hidden\n * characters: do not send it to a "
            "terminal as it is. A struct perch_bytes\n * borrows from the "
            "message.",
            "types",
            records,
        ),
        "perch/ops.h": header(
            "ops",
            "functions that add an operation to a transaction.",
            "The functions return the errors that perch/tx.h describes. "
            "NULL stands for an\n * empty text, id or hash, if the operation "
            "can do without. Latitudes and\n * longitudes are in degrees; south "
            "and west are negative.",
            "tx",
            ops,
        ),
        "gen/export.h": export_h,
        "gen/export.c": "\n".join(export_c),
        "gen/ops.c": "\n".join(ops_c),
    }


def main(arguments):
    if len(arguments) < 3 or arguments[0] != "--out":
        print(__doc__, file=sys.stderr)
        return 2
    schemas = [os.path.splitext(os.path.basename(p))[0] for p in arguments[2:]]
    for name, text in files(list(parse(arguments[2:]).rules.values()), schemas).items():
        path = Path(arguments[1], name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        write_if_changed(path, text)
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1:]))
    except SchemaError as error:
        sys.exit(f"public.py: {error}")
