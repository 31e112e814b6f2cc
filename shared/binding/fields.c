/* binding/fields.c -- converts between a message of the schemas, which is an
 * array on the wire, and a map with the names of its fields.
 */
#include <stdio.h>
#include <string.h>

#include "binding/job.h"
#include "contract/contract.h"
#include "wire/aircraft_id.h"
#include "wire/wire.h"

enum { NAMES_SIZE = 400, TYPED_ID_MAX = 200 };

struct encoder {
	struct perch_job *job;
	struct wire_writer writer;
	/* A controller's report keeps a text that is no id of an aircraft,
	 * because the report must be sent. */
	bool is_report;
	/* A client's query is about its chain, unless it names another. */
	const struct schema_rule *query;
};

/* ---- from a map ---- */

static bool has_field(const struct schema_rule *rule, struct view name)
{
	for (size_t i = 0; i < rule->field_count; i++) {
		if (view_equal(name, view_text(rule->fields[i].name)))
			return true;
	}
	return false;
}

static void refuse_field(
	struct perch_job *job, const struct schema_rule *rule, const char *name)
{
	char names[NAMES_SIZE] = "";

	for (size_t i = 0; i < rule->field_count; i++) {
		size_t used = strlen(names);

		snprintf(names + used, sizeof(names) - used, "%s%s",
			i > 0 ? ", " : "", rule->fields[i].name);
	}
	if (job_is_valid(job))
		call_fail(&job->call, PERCH_INVALID, "type",
			"no field %.60s; the fields are %s", name, names);
}

static void check_names(struct perch_job *job, const struct schema_rule *rule,
	const msgpack_object_map *map)
{
	for (size_t i = 0; i < map->size; i++) {
		const msgpack_object_kv *entry = &map->ptr[i];
		const char *name = read_text(
			job, "a field's name", &entry->key, 0, SIZE_MAX);

		if (!has_field(rule, view_text(name)))
			refuse_field(job, rule, name);
		else if (entry->val.type == MSGPACK_OBJECT_NIL)
			job_refuse_type(job, name, &entry->val, "a value");
	}
}

static struct view read_aircraft(struct encoder *self, const char *name,
	const msgpack_object *value, struct aircraft_id *room)
{
	const char *typed = read_text(self->job, name, value, 0, TYPED_ID_MAX);

	if (aircraft_id_read(room, view_text(typed)) == ERR_OK)
		return view_text(room->text);
	if (!self->is_report || strlen(typed) > AIRCRAFT_ID_MAX)
		job_refuse(self->job,
			"%s: '%s' is not 1 to 32 letters A to Z and digits",
			name, typed);
	return view_text(typed);
}

static void encode_rule(struct encoder *self, const char *name,
	const struct schema_rule *rule, const msgpack_object *map);

static void encode_item(struct encoder *self, const struct schema_field *field,
	const msgpack_object *value)
{
	struct perch_job *job = self->job;
	const char *name = field->name;
	struct aircraft_id room;

	switch (field->kind) {
	case SCHEMA_UINT:
		wire_write_uint(&self->writer,
			read_uint(job, name, value, field->min, field->max),
			field->max);
		return;
	case SCHEMA_BYTES:
		wire_write_bytes(&self->writer,
			read_bytes(job, name, value, field->min, field->max), 0,
			field->max);
		return;
	case SCHEMA_TEXT:
		wire_write_text(&self->writer,
			strcmp(name, "aircraft") == 0 ||
					strcmp(name, "on_pad") == 0
				? read_aircraft(self, name, value, &room)
				: view_text(read_text(job, name, value,
					  field->min, field->max)),
			field->min, field->max);
		return;
	case SCHEMA_RULE:
		encode_rule(self, name, field->rule, value);
		return;
	}
}

static bool is_empty(const msgpack_object *value)
{
	return value == NULL ||
	       (value->type == MSGPACK_OBJECT_POSITIVE_INTEGER &&
		       value->via.u64 == 0) ||
	       (value->type == MSGPACK_OBJECT_STR &&
		       value->via.str.size == 0) ||
	       (value->type == MSGPACK_OBJECT_BIN &&
		       value->via.bin.size == 0) ||
	       (value->type == MSGPACK_OBJECT_ARRAY &&
		       value->via.array.size == 0);
}

static void encode_rule(struct encoder *self, const char *name,
	const struct schema_rule *rule, const msgpack_object *map)
{
	size_t count = rule->field_count;

	if (map != NULL && map->type != MSGPACK_OBJECT_MAP) {
		job_refuse_type(self->job, name, map, "an object");
		return;
	}
	if (map != NULL)
		check_names(self->job, rule, &map->via.map);
	while (rule->is_short && count > rule->fields_min &&
		is_empty(map_find(map, rule->fields[count - 1].name)))
		count--;

	wire_write_array(&self->writer, count);
	for (size_t i = 0; i < count; i++) {
		const struct schema_field *field = &rule->fields[i];
		const msgpack_object *value = map_find(map, field->name);

		if (value == NULL && rule == self->query &&
			strcmp(field->name, "chain") == 0) {
			wire_write_uint(&self->writer,
				self->job->settings->connection.network.chain,
				field->max);
			continue;
		}
		if (!field->is_list) {
			encode_item(self, field, value);
			continue;
		}
		msgpack_object_array list = read_list(self->job, field->name,
			value, field->count_min, field->count_max);
		wire_write_array(&self->writer, list.size);
		for (size_t j = 0; j < list.size; j++)
			encode_item(self, field, &list.ptr[j]);
	}
}

struct view fields_encode(struct perch_job *job, const struct schema_rule *rule,
	const msgpack_object *map, uint8_t *out, size_t size)
{
	const struct op_kind *op = op_find(rule->op);
	struct encoder self = {job, wire_writer_of(out, size),
		op != NULL && op->roles == 1U << ROLE_CONTROLLER,
		job->settings != NULL && rule->message != 0 ? rule : NULL};

	encode_rule(&self, rule->name, rule, map);
	size_t used = wire_write_end(&self.writer);
	if (used == 0)
		job_refuse(job,
			"%s: a field is missing, or the fields are too long",
			rule->name);
	return view_of(out, used);
}

static void add_operation(
	struct perch_job *job, const msgpack_object *pair, struct perch_tx *tx)
{
	char name[80];

	if (pair->type != MSGPACK_OBJECT_ARRAY || pair->via.array.size != 2 ||
		pair->via.array.ptr[1].type != MSGPACK_OBJECT_MAP) {
		job_refuse(job, "an operation must be a pair: (name, fields)");
		return;
	}
	snprintf(name, sizeof(name), "op_%s",
		read_text(job, "an operation's name", &pair->via.array.ptr[0],
			0, SIZE_MAX));
	const struct schema_rule *rule = schema_find(name);
	if (rule == NULL || rule->op == 0) {
		job_refuse(job, "schemas/messages.md has no message %s", name);
		return;
	}

	struct view body = fields_encode(job, rule, &pair->via.array.ptr[1],
		tx->ops[tx->op_count].body, PERCH_OP_BYTES_MAX);
	tx->ops[tx->op_count].kind = rule->op;
	tx->ops[tx->op_count++].size = (uint16_t)body.size;
}

void fields_add_operations(
	struct perch_job *job, const msgpack_object *list, struct perch_tx *tx)
{
	msgpack_object_array pairs = read_list(
		job, "operations", list, 1, PERCH_OPS_MAX - tx->op_count);

	for (size_t i = 0; i < pairs.size; i++)
		add_operation(job, &pairs.ptr[i], tx);
}

/* ---- to a map ---- */

static void decode_rule(struct perch_job *job, const char *name,
	const struct schema_rule *rule, struct wire_reader *reader);

static void decode_item(struct perch_job *job, const char *name,
	const struct schema_field *field, struct wire_reader *reader)
{
	switch (field->kind) {
	case SCHEMA_UINT:
		put_uint(job, name, wire_read_uint(reader, UINT64_MAX));
		return;
	case SCHEMA_BYTES:
		put_bytes(job, name, wire_read_bytes(reader, 0, SIZE_MAX));
		return;
	case SCHEMA_TEXT:
		put_view(job, name, wire_read_text(reader, 0, SIZE_MAX));
		return;
	case SCHEMA_RULE:
		decode_rule(job, name, field->rule, reader);
		return;
	}
}

/* An earlier release leaves the newest fields out, and a later one adds some.
 * A reader that has stopped gives 0 or empty for the missing ones. */
static void decode_rule(struct perch_job *job, const char *name,
	const struct schema_rule *rule, struct wire_reader *reader)
{
	struct wire_reader stopped = {.err = ERR_LENGTH};
	size_t count = wire_read_list(reader, 0, SIZE_MAX);

	put_map(job, name, NULL);
	for (size_t i = 0; i < rule->field_count; i++) {
		const struct schema_field *field = &rule->fields[i];
		struct wire_reader *from = i < count ? reader : &stopped;

		if (!field->is_list) {
			decode_item(job, field->name, field, from);
			continue;
		}
		put_list(job, field->name);
		for (size_t left = wire_read_list(from, 0, field->count_max);
			left > 0; left--)
			decode_item(job, NULL, field, from);
		put_end(job);
	}
	put_end(job);

	if (count > rule->field_count)
		(void)wire_read_skip(reader, count - rule->field_count);
}

void put_fields(struct perch_job *job, const char *name,
	const struct schema_rule *rule, struct view bytes)
{
	struct wire_reader reader = wire_reader_of(bytes);

	decode_rule(job, name, rule != NULL ? rule : &(struct schema_rule){0},
		&reader);
}
