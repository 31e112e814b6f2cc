/* calls/refusal_facts.c -- collects the facts about a refusal. */
#include "calls/refusal_facts.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "contract/contract.h"
#include "wire/explain.h"
#include "wire/wire.h"

static void add_text(
	struct refusal_facts *facts, const char *name, struct view value)
{
	size_t used = strlen(facts->text), room = sizeof(facts->text) - used;

	/* A line break would begin another fact. */
	for (size_t i = 0; i < value.size; i++) {
		if (value.data[i] < ' ')
			return;
	}

	int size = snprintf(facts->text + used, room, "%s=%.*s\n", name,
		(int)value.size,
		value.size > 0 ? (const char *)value.data : "");
	if ((size_t)size >= room)
		facts->text[used] = '\0';
}

/* Of an operation, messages quote only names. */
static void add(
	struct refusal_facts *facts, const char *name, struct view value)
{
	if (value.size <= PERCH_NAME_MAX)
		add_text(facts, name, value);
}

static void add_number(
	struct refusal_facts *facts, const char *name, uint64_t value)
{
	char digits[24];

	snprintf(digits, sizeof(digits), "%" PRIu64, value);
	add(facts, name, view_text(digits));
}

static void add_signers(struct refusal_facts *facts, unsigned roles)
{
	char text[40] = "";

	snprintf(text, sizeof(text), "%s%s%s",
		roles >> ROLE_OPERATOR & 1 ? "+operator" : "",
		roles >> ROLE_CONTROLLER & 1 ? "+controller" : "",
		roles >> ROLE_AUTHORITY & 1 ? "+authority" : "");
	add(facts, "signers", view_text(text + 1));
}

/* Add the fields before the first list. Bytes are a fact only if empty. */
static void add_fields(struct refusal_facts *facts,
	const struct schema_rule *rule, struct view body)
{
	struct wire_reader reader = wire_reader_of(body);

	wire_read_array(&reader, rule->field_count);
	for (size_t i = 0; i < rule->field_count; i++) {
		const struct schema_field *field = &rule->fields[i];

		if (field->is_list || field->kind == SCHEMA_RULE)
			return;
		if (field->kind == SCHEMA_UINT)
			add_number(facts, field->name,
				wire_read_uint(&reader, field->max));
		else if (field->kind == SCHEMA_TEXT)
			add(facts, field->name,
				wire_read_text(&reader, 0, field->max));
		else if (wire_read_bytes(&reader, 0, field->max).size == 0)
			add(facts, field->name, view_text(""));
	}
}

void refusal_facts_add_op(
	struct refusal_facts *facts, unsigned kind, struct view body)
{
	const struct op_kind *found = op_find(kind);
	if (found == NULL)
		return;

	const struct schema_rule *rule = schema_of_op((uint8_t)kind);
	add(facts, "op", view_text(rule->name + strlen("op_")));
	add_signers(facts, found->roles);
	if (schema_accepts(rule, body))
		add_fields(facts, rule, body);
}

/* Add the pad or the port that is in the way. */
static void add_obstacle(
	struct refusal_facts *facts, const struct perch_former *former)
{
	struct view body = view_of(former->body.data, former->body.size);
	struct op_set_pad_position pad;
	struct op_set_location port;

	if (former->kind == OP_SET_PAD_POSITION &&
		op_set_pad_position_decode(&pad, body) == ERR_OK)
		add(facts, "other_pad", pad.pad);
	if (former->kind == OP_SET_LOCATION &&
		op_set_location_decode(&port, body) == ERR_OK)
		add(facts, "other_port", port.port);
}

void refusal_facts_add_outcome(
	struct refusal_facts *facts, const struct perch_outcome *outcome)
{
	if (outcome->has_former)
		add_obstacle(facts, &outcome->former);
	if (!outcome->has_quota)
		return;

	add_number(facts, "quota", outcome->quota);
	add_number(facts, "used", outcome->used);
	add_number(facts, "present", outcome->present);
	add_number(facts, "wanted", outcome->wanted);
}

void refusal_facts_add_details(struct refusal_facts *facts,
	const struct perch_outcome *outcome, bool is_japanese)
{
	if (outcome->has_quote) {
		add_number(facts, "price", outcome->price);
		add(facts, "currency", view_text(outcome->currency));
	}
	if (outcome->has_rule || outcome->has_fault)
		add(facts, "rule", view_text(outcome->rule));
	if (outcome->has_rule) {
		bool has_japanese = is_japanese && outcome->text_ja[0] != '\0';

		add(facts, "port", view_text(outcome->port));
		add_number(facts, "is_price", outcome->is_price);
		add(facts, "unknown", view_text(outcome->unknown));
		add_text(facts, "text",
			view_text(has_japanese ? outcome->text_ja
					       : outcome->text));
	}
	if (outcome->has_fault) {
		add(facts, "fault", view_text(outcome->fault));
		add_number(facts, "at", outcome->at);
	}
}

void refusal_facts_add_reservation(struct refusal_facts *facts,
	const struct perch_reservation *reservation)
{
	add(facts, "state", view_text(perch_state_name(reservation->state)));
	add_number(facts, "paired", reservation->has_pair);
}
