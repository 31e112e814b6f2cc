#!/usr/bin/env python3
"""schemas/gen.py -- generates C code and documentation from schemas/*.cddl.

    gen.py --out DIR common.cddl ledger.cddl ...   DIR/common.h, DIR/common.c,
                                                   ..., DIR/table.h, DIR/table.c,
                                                   DIR/operations.h, ....c
    gen.py --doc common.cddl ledger.cddl ...       markdown on standard output
    gen.py --json common.cddl ledger.cddl ...      all rules as JSON, for clients
                                                   in other languages

cddl.py describes the syntax of the schemas.
"""

import json
import os
import sys
from pathlib import Path

sys.dont_write_bytecode = True
from cddl import Rule, SchemaError, parse  # noqa: E402

# ---- C ----


def c_type(item):
    if isinstance(item, Rule):
        return f"struct {item.name}"
    if item.kind == "uint":
        return "uint64_t"
    return f"struct {item.alias if item.fixed else 'view'}"


def c_comment(lines):
    if not lines:
        return []
    if len(lines) == 1:
        return [f"/* {lines[0]} */"]
    return ["/* " + lines[0]] + [" * " + line for line in lines[1:]] + [" */"]


def c_header_of(rule):
    lines = c_comment(rule.comment) + [f"struct {rule.name} {{"]
    for field in rule.fields:
        line = f"\t{c_type(field.item)} {field.name};"
        if field.many:
            line = f"\tsize_t {field.name}_count;\n"
            line += f"\t{c_type(field.item)} {field.name}[{field.many[1]}];"
        lines.append(line + (f" /* {field.comment} */" if field.comment else ""))
    lines += ["};", "enum {"]
    lines += [f"\t{name} = {value}," for name, value in rule.constants]
    lines += ["};"] if rule.constants else []
    if not rule.constants:
        lines.pop()
    fill = {"name": rule.name}
    lines += [
        line % fill
        for line in (
            "MUST_CHECK enum err %(name)s_decode(",
            "\tstruct %(name)s *out, struct view bytes);",
            "size_t %(name)s_encode(",
            "\tuint8_t *out, size_t size, const struct %(name)s *in);",
            "void %(name)s_read(struct wire_reader *reader, struct %(name)s *out);",
            "void %(name)s_write(",
            "\tstruct wire_writer *writer, const struct %(name)s *in);",
            "",
        )
    ]
    return lines


def c_read(item, to):
    if isinstance(item, Rule):
        return f"{item.name}_read(reader, &{to});"
    if item.kind == "uint":
        return f"{to} = wire_read_uint(reader, UINT64_C({item.max}));"
    if item.fixed:
        return f"wire_read_fixed(reader, {to}.bytes, {item.max});"
    return f"{to} = wire_read_{item.kind}(reader, {item.min}, {item.max});"


def c_write(item, what):
    if isinstance(item, Rule):
        return f"{item.name}_write(writer, &{what});"
    if item.kind == "uint":
        return f"wire_write_uint(writer, {what}, UINT64_C({item.max}));"
    view = f"view_of({what}.bytes, {item.max})" if item.fixed else what
    return f"wire_write_{item.kind}(\n\t\twriter, {view}, {item.min}, {item.max});"


def c_read_field(field):
    if not field.many:
        return ["\t" + c_read(field.item, "out->" + field.name)]
    return [
        f"\tout->{field.name}_count = wire_read_list(reader, {field.many[0]}, {field.many[1]});",
        f"\tfor (size_t i = 0; i < out->{field.name}_count; i++)",
        "\t\t" + c_read(field.item, f"out->{field.name}[i]"),
    ]


def c_read_optional(field):
    """Read a field that an older release leaves out."""
    first = "out->" + field.name + ("_count" if field.many else "")
    return [
        f"\tmemset(&{first}, 0, sizeof({first}));",
        "\tif (more > 0) {",
        "\t\tmore--;",
        *("\t" + line for line in c_read_field(field)),
        "\t}",
    ]


def c_has_value(struct, field):
    """Return the condition that a field is neither 0 nor empty."""
    suffix = "_count" if field.many else "" if field.item.kind == "uint" else ".size"
    return f"{struct}->{field.name}{suffix} != 0"


def c_short_count(struct, rule):
    """Return an expression for the number of fields that a short rule has on
    the wire."""
    least = len(rule.fields) - rule.short
    text = str(least)
    for count, field in enumerate(rule.short_fields, least + 1):
        text = f"{c_has_value(struct, field)} ? {count} : {text}"
    return text


LIMIT_C = """	if (bytes.size > %d)
		wire_read_fail(&reader, ERR_LENGTH);
"""


def c_source_of(rule):
    read, write = [], []
    least = rule.required - rule.short
    for index, field in enumerate(rule.fields):
        read += c_read_field(field) if index < least else c_read_optional(field)
        if field in rule.short_fields:
            write += [f"\tif (count == {index})", "\t\treturn;"]
        if not field.many:
            write.append("\t" + c_write(field.item, "in->" + field.name))
            continue
        # If the count is above the limit, wire_write_list fails. Then the
        # loop must not run: it would read beyond the end of the list.
        write += [
            f"\twire_write_list(writer, in->{field.name}_count, {field.many[0]}, {field.many[1]});",
            "\tif (writer->failed)",
            "\t\treturn;",
            f"\tfor (size_t i = 0; i < in->{field.name}_count; i++)",
            "\t\t" + c_write(field.item, f"in->{field.name}[i]"),
        ]
    head = f"\twire_read_array(reader, {len(rule.fields)});"
    if rule.open:
        head = f"\tsize_t more = wire_read_open(reader, {rule.required});\n"
        read.append("\twire_read_skip(reader, more);")
    count = f"{len(rule.fields)}"
    if rule.short:
        head = (
            f"\tsize_t more = wire_read_open(reader, {least});\n\tsize_t count = {least} + more;\n"
        )
        # A value has only one encoding, because records are hashed.
        read += [
            f"\tif (count != ({c_short_count('out', rule)}))",
            "\t\twire_read_fail(reader, ERR_ENCODING);",
        ]
        count = c_short_count("in", rule)
    fill = {
        "name": rule.name,
        "count": count,
        "head": head,
        "max": rule.bytes_max,
        "limit": LIMIT_C % rule.bytes_max if rule.is_limited else "",
        "read": "\n".join(read),
        "write": "\n".join(write),
    }
    return (
        """
void %(name)s_read(struct wire_reader *reader, struct %(name)s *out)
{
%(head)s
%(read)s
}

enum err %(name)s_decode(struct %(name)s *out, struct view bytes)
{
	struct wire_reader reader = wire_reader_of(bytes);
	enum err err;

%(limit)s	%(name)s_read(&reader, out);
	err = wire_read_end(&reader);
	if (err != ERR_OK)
		memset(out, 0, sizeof(*out));
	return err;
}

void %(name)s_write(struct wire_writer *writer, const struct %(name)s *in)
{
	size_t count = %(count)s;

	wire_write_array(writer, count);
%(write)s
}

size_t %(name)s_encode(uint8_t *out, size_t size, const struct %(name)s *in)
{
	struct wire_writer writer =
		wire_writer_of(out, size < %(max)d ? size : %(max)d);

	%(name)s_write(&writer, in);
	return wire_write_end(&writer);
}""".lstrip("\n")
        % fill
    )


def uses(rule):
    """Return the other schemas that define the types of a rule's fields."""
    found = {m.item.schema for m in rule.fields if isinstance(m.item, Rule)}
    return found - {rule.schema}


def c_files(schema, rules):
    rules = [rule for rule in rules if rule.schema == schema]
    guard = f"PERCH_GEN_{schema.upper()}_H"
    others = sorted(set().union(*(uses(rule) for rule in rules)))
    head = [
        f"/* gen/{schema}.h -- made from schemas/{schema}.cddl by gen.py.",
        " *",
        " * RULE_decode takes a whole, canonical encoding; ERR_ENCODING or",
        " * ERR_LENGTH otherwise, and out is zeroed. Views borrow from bytes.",
        " * RULE_encode returns the size, or 0 when it does not fit or a",
        " * limit is broken. RULE_read and RULE_write do so in the middle of",
        " * something longer.",
        " */",
        "#ifndef " + guard,
        "#define " + guard,
        "",
        '#include "base/err.h"',
        '#include "base/view.h"',
        '#include "wire/wire.h"',
    ]
    head += [f'#include "gen/{other}.h"' for other in others] + [""]
    for rule in rules:
        head += c_header_of(rule)
    head += ["#endif", ""]
    body = [
        f"/* gen/{schema}.c -- made from schemas/{schema}.cddl by gen.py. */",
        f'#include "gen/{schema}.h"',
        "",
        "#include <string.h>",
        "",
    ]
    for rule in rules:
        body += [c_source_of(rule), ""]
    return {schema + ".h": "\n".join(head), schema + ".c": "\n".join(body)}


TABLE_H = """/* gen/table.h -- made from schemas/ by gen.py: a description of every rule.
 *
 * wire/explain.h, tests and fuzz targets use this table. Decoders do not need
 * it.
 */
#ifndef PERCH_GEN_TABLE_H
#define PERCH_GEN_TABLE_H

#include "base/err.h"
#include "base/view.h"

/* envelope.type */
enum message_type {
%s
};

/* op.kind */
enum op_number {
%s
};
enum { OP_LAST = %d };

/* Return the name of a message type, which is part of what is signed. NULL: no
 * such type. */
const char *message_name(uint8_t type);
/* True if the envelope of this message type carries a signature. */
bool message_signed(uint8_t type);

enum schema_kind { SCHEMA_UINT, SCHEMA_BYTES, SCHEMA_TEXT, SCHEMA_RULE };

struct schema_field {
	const char *name;
	const char *type; /* name of an alias or a rule, or \"\" */
	enum schema_kind kind;
	uint64_t min, max; /* bounds of a uint, or of the size */
	bool is_list;
	size_t count_min, count_max; /* bounds of a list's length */
	const struct schema_rule *rule; /* only if kind is SCHEMA_RULE */
};

struct schema_rule {
	const char *name;
	const char *schema;
	uint8_t message, op; /* number of the type; 0: not a message, no op */
	/* Words for the codes with which this operation may be refused, each
	 * between spaces. `role` and `malformed` are left out. */
	const char *refusals;
	bool is_signed;
	bool is_open; /* a later release may add fields to it or to its parts */
	bool is_short; /* its last fields are left out if they are empty */
	size_t bytes_max;
	size_t field_count;
	/* How many fields a message may have. An earlier release leaves the
	 * newest ones of an open rule out, and a later one adds some. */
	size_t fields_min, fields_max;
	const struct schema_field *fields;
};

enum { SCHEMA_RULES = %d };
extern const struct schema_rule schema_rules[SCHEMA_RULES];

/* Find a rule by its name, message type or operation. NULL: none. */
const struct schema_rule *schema_find(const char *name);
const struct schema_rule *schema_of_message(uint8_t type);
const struct schema_rule *schema_of_op(uint8_t number);

/* Decode bytes by a rule, and encode the result to out. ERR_FULL: no room.
 * This is no member of the rule, so that the linker can leave the unused codecs
 * out of a page that only reads the rules. */
enum err schema_check(const struct schema_rule *rule, struct view bytes,
	uint8_t *out, size_t size_max, size_t *size);

#endif
"""

TABLE_C = """
const struct schema_rule *schema_find(const char *name)
{
	for (size_t i = 0; i < SCHEMA_RULES; i++) {
		if (strcmp(schema_rules[i].name, name) == 0)
			return &schema_rules[i];
	}
	return NULL;
}

const struct schema_rule *schema_of_message(uint8_t type)
{
	return by_message[type];
}

const struct schema_rule *schema_of_op(uint8_t number)
{
	return by_op[number];
}

enum err schema_check(const struct schema_rule *rule, struct view bytes,
	uint8_t *out, size_t size_max, size_t *size)
{
	return checks[rule - schema_rules](bytes, out, size_max, size);
}

const char *message_name(uint8_t type)
{
	const struct schema_rule *rule = schema_of_message(type);

	return rule != NULL ? rule->name : NULL;
}

bool message_signed(uint8_t type)
{
	const struct schema_rule *rule = schema_of_message(type);

	return rule != NULL && rule->is_signed;
}
"""

CHECK_C = """static enum err %(name)s_check(
	struct view bytes, uint8_t *out, size_t size_max, size_t *size)
{
	struct %(name)s value;
	enum err err = %(name)s_decode(&value, bytes);

	if (err != ERR_OK)
		return err;
	*size = %(name)s_encode(out, size_max, &value);
	return *size > 0 ? ERR_OK : ERR_FULL;
}
"""


def c_table(rules, schemas):
    def numbers(kind, prefix):
        return "\n".join(
            f"\t{prefix}{rule.name.upper()} = {getattr(rule, kind)},"
            for rule in sorted(rules, key=lambda rule: getattr(rule, kind))
            if getattr(rule, kind)
        )

    index = {rule.name: i for i, rule in enumerate(rules)}
    body = [
        "/* gen/table.c -- made from schemas/ by gen.py. */",
        '#include "gen/table.h"',
        "",
        "#include <string.h>",
        "",
    ]
    body += [f'#include "gen/{schema}.h"' for schema in schemas] + [""]
    for rule in rules:
        body.append(CHECK_C % {"name": rule.name})
        body.append(f"static const struct schema_field {rule.name}_fields[] = {{")
        for field in rule.fields:
            nested = isinstance(field.item, Rule)
            # The last field of a short rule is left out, or is not empty.
            is_filled = rule.short and field is rule.fields[-1]
            cells = [
                f'"{field.name}"',
                f'"{field.item.name if nested else field.item.alias or ""}"',
                "SCHEMA_RULE" if nested else "SCHEMA_" + field.item.kind.upper(),
                "0, 0"
                if nested
                else f"{1 if is_filled and not field.many else field.item.min}, "
                f"UINT64_C({field.item.max})",
                f"true, {1 if is_filled else field.many[0]}, {field.many[1]}"
                if field.many
                else "false, 1, 1",
                f"&schema_rules[{index[field.item.name]}]" if nested else "NULL",
            ]
            body.append(f"\t{{{', '.join(cells)}}},")
        body += ["};", ""]
    body.append("const struct schema_rule schema_rules[SCHEMA_RULES] = {")
    for rule in rules:
        body.append(
            f'\t{{"{rule.name}", "{rule.schema}", {rule.message}, {rule.op}, " '
            f'{" ".join(rule.refusals)} ", {"true" if rule.signed else "false"}, '
            f"{'true' if rule.has_open else 'false'}, {'true' if rule.short else 'false'}, "
            f"{rule.bytes_max}, {len(rule.fields)}, {rule.required - rule.short}, "
            f"{'SIZE_MAX' if rule.open else len(rule.fields)}, {rule.name}_fields}},"
        )
    body += ["};", "", "static enum err (*const checks[SCHEMA_RULES])("]
    body.append("\tstruct view, uint8_t *, size_t, size_t *) = {")
    body += [f"\t{rule.name}_check," for rule in rules]
    for kind in ("message", "op"):
        body += ["};", "", f"static const struct schema_rule *const by_{kind}[256] = {{"]
        body += [
            f"\t[{getattr(rule, kind)}] = &schema_rules[{index[rule.name]}],"
            for rule in rules
            if getattr(rule, kind)
        ]
    body += ["};", TABLE_C]
    return {
        "table.h": TABLE_H
        % (numbers("message", "MESSAGE_"), numbers("op", ""), max(r.op for r in rules), len(rules)),
        "table.c": "\n".join(body),
    }


OPERATIONS_H = """/* gen/operations.h -- made from schemas/ by gen.py: a function for each
 * operation.
 *
 * contract/ops/NAME.c defines op_NAME_apply: it checks and executes the decoded
 * operation. If it refuses, the caller reverts what was changed.
 */
#ifndef PERCH_GEN_OPERATIONS_H
#define PERCH_GEN_OPERATIONS_H

#include "contract/contract.h"
#include "gen/contract.h"
#include "gen/policy.h"

%s

#endif
"""

OPERATIONS_C = """/* gen/operations.c -- made from schemas/ by gen.py: the table of operations. */
#include "gen/operations.h"

#include "wire/aircraft_id.h"

static const struct op_kind kinds[] = {
%s
};

const struct op_kind *op_find(uint64_t number)
{
	return number < sizeof(kinds) / sizeof(kinds[0]) &&
			       kinds[number].name != 0
		       ? &kinds[number]
		       : 0;
}

enum refusal op_apply(struct op_context *context, const struct op *op)
{
	union {
%s
	} in;
	struct aircraft_id rooms[%d], *room = rooms;

	switch (op->kind) {
%s
	}
	return REFUSAL_MALFORMED;
}

bool op_read_reservation(const struct op *op, struct id *out)
{
	switch (op->kind) {
%s
	}
	return false;
}
"""

RESERVATION_CASE = """	case %(op)d: {
		struct %(name)s in;

		if (%(name)s_decode(&in, op->body) != ERR_OK)
			return false;
		*out = in.reservation;
		return true;
	}"""

OPERATIONS_DEF = """/* gen/operations.def -- made from schemas/ by gen.py: X(number, name) for each
 * operation.
 */
%s
"""

OPERATION_KIND = """	[%(op)d] = {
		.name = "%(plain)s",
		.since = %(since)d,
		.until = %(until)d,
		.roles = %(mask)s,
		.devices = %(device_mask)s,
		.when_suspended = %(suspended)s,
	},"""

OPERATION_CASE = """	case %(op)d:
		if (%(name)s_decode(&in.%(name)s, op->body) != ERR_OK)
			return REFUSAL_MALFORMED;%(ids)s
		return %(name)s_apply(context, &in.%(name)s);"""

CHECK_ID = """
		if (!aircraft_id_is_canonical(%(id)s))
			return REFUSAL_AIRCRAFT_ID;"""

CONVERT_ID = """
		%(id)s = aircraft_id_or_text(room++, %(id)s);"""


def c_aircraft_ids(rule):
    """Return the code that lets an operation see each aircraft's id in one form
    only."""
    ids = [f"in.{rule.name}.{m.name}" for m in rule.fields if m.type_name == "aircraft"]
    return "".join(
        (CONVERT_ID if rule.reports_aircraft else CHECK_ID) % {"id": each} for each in ids
    )


def c_operations(rules):
    ops = [
        dict(
            vars(rule),
            short=rule.name.removeprefix("op_"),
            plain=rule.plain_name,
            mask=" | ".join("1u << ROLE_" + role.upper() for role in rule.roles),
            device_mask=" | ".join("1u << DEVICE_" + role.upper() for role in rule.devices) or "0",
            ids=c_aircraft_ids(rule),
            suspended="true" if rule.suspended else "false",
        )
        for rule in rules
        if rule.op
    ]

    def each(text):
        return "\n".join(text % op for op in ops)

    return {
        "operations.def": OPERATIONS_DEF % each("X(%(op)d, %(short)s)"),
        "operations.h": OPERATIONS_H
        % each(
            "enum refusal %(name)s_apply(\n"
            "\tstruct op_context *context, const struct %(name)s *op);"
        ),
        "operations.c": OPERATIONS_C
        % (
            each(OPERATION_KIND),
            each("\t\tstruct %(name)s %(name)s;"),
            max(1, *(op["ids"].count("room") for op in ops)),
            each(OPERATION_CASE),
            "\n".join(
                RESERVATION_CASE % op
                for op in ops
                if any((m.name, m.text) == ("reservation", "id") for m in op["fields"])
            ),
        ),
    }


def write_if_changed(path, text):
    """Leave a file with the same text alone: a new date causes a rebuild."""
    try:
        with open(path, encoding="utf-8") as file:
            if file.read() == text:
                return
    except FileNotFoundError:
        pass
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)


# ---- documentation ----


def doc(aliases, rules):
    """Return markdown: the numbers, the short names, and all rules."""

    def row(*cells):
        return "| " + " | ".join(str(c).replace("|", "\\|") for c in cells) + " |"

    def link(rule):
        return f"[`{rule.name}`](#{rule.name})"

    def type_of(field):
        anchor = field.item.name if isinstance(field.item, Rule) else None
        return f"[`{field.text}`](#{anchor})" if anchor else f"`{field.text}`"

    lines = [row("number", "message", "signed", "in"), "|---|---|---|---|"]
    for rule in sorted(rules, key=lambda rule: rule.message):
        if rule.message:
            lines.append(
                row(rule.message, link(rule), "yes" if rule.signed else "", rule.schema + ".cddl")
            )
    lines += ["", row("op.kind", "operation"), "|---|---|"]
    lines += [
        row(rule.op, link(rule)) for rule in sorted(rules, key=lambda rule: rule.op) if rule.op
    ]
    lines += ["", "## Scalar types", "", row("type", "encoding", "description"), "|---|---|---|"]
    lines += [row(f"`{name}`", f"`{a.text}`", a.comment) for name, a in aliases.items()]
    schema = None
    for rule in rules:
        if rule.schema != schema:
            schema = rule.schema
            lines += ["", f"## {schema}.cddl"]
        facts = [f"{rule.bytes_max} bytes at most"]
        if rule.message:
            facts.insert(0, f"Message {rule.message}{', signed' if rule.signed else ''}")
        if rule.op:
            facts.insert(0, f"Operation {rule.op}")
        if rule.open:
            facts.append("more fields may follow")
        if rule.short:
            facts.append(
                "without the last field if that is 0 or empty"
                if rule.short == 1
                else f"without up to {rule.short} last fields that are 0 or empty"
            )
        lines += ["", f"### {rule.name}", "", " ".join(rule.comment), ""]
        lines += ["; ".join(facts) + "." + (" " + rule.rights if rule.op else ""), ""]
        lines += [row("position", "field", "type", "description"), "|---|---|---|---|"]
        lines += [row(i, f"`{m.name}`", type_of(m), m.comment) for i, m in enumerate(rule.fields)]
    return "\n".join(lines)


# ---- for clients in other languages ----


def json_fields(rule):
    """Return {field: its type}. A type is `uint`, `text`, `bytes`, the fields
    of a rule, or a list with the type of its items."""
    types = {
        field.name: json_fields(field.item) if isinstance(field.item, Rule) else field.item.kind
        for field in rule.fields
    }
    return {m.name: [types[m.name]] if m.many else types[m.name] for m in rule.fields}


def json_limits(rule):
    """Return {field: its limits}. Limits are [min, max] of a uint or of a size
    in bytes, the limits of a rule's fields, or [min, max, limits of an item]
    for a list. A short rule also has `short`: how many fields it can lack."""
    limits = {
        field.name: json_limits(field.item)
        if isinstance(field.item, Rule)
        else [field.item.min, field.item.max]
        for field in rule.fields
    }
    return {
        **{m.name: [*m.many, limits[m.name]] if m.many else limits[m.name] for m in rule.fields},
        **({"short": rule.short} if rule.short else {}),
    }


def json_rules(rules):
    """Return one line of JSON for each rule."""
    return "{{\n{}\n}}".format(
        ",\n".join(
            '"{}": {}'.format(
                rule.name,
                json.dumps(
                    {
                        **{
                            word: getattr(rule, word)
                            for word in ("message", "signed", "op", "reports_aircraft")
                            if getattr(rule, word)
                        },
                        **({"open": True} if rule.has_open else {}),
                        "fields": json_fields(rule),
                        "limits": json_limits(rule),
                    }
                ),
            )
            for rule in rules
        )
    )


def main(arguments):
    if len(arguments) >= 2 and arguments[0] == "--json":
        print(json_rules(parse(arguments[1:]).rules.values()))
        return 0
    if len(arguments) >= 2 and arguments[0] == "--doc":
        parsed = parse(arguments[1:])
        print(doc(parsed.aliases, list(parsed.rules.values())))
        return 0
    if len(arguments) >= 3 and arguments[0] == "--out":
        folder, paths = arguments[1], arguments[2:]
        rules = list(parse(paths).rules.values())
        schemas = [os.path.splitext(os.path.basename(p))[0] for p in paths]
        os.makedirs(folder, exist_ok=True)
        files = {**c_table(rules, schemas), **c_operations(rules)}
        for schema in schemas:
            files.update(c_files(schema, rules))
        for name, text in files.items():
            write_if_changed(Path(folder, name), text)
        return 0
    print(__doc__, file=sys.stderr)
    return 2


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1:]))
    except SchemaError as error:
        sys.exit(f"gen.py: {error}")
