/* web/planning/decode.c -- see decode.h. */
#include "decode.h"

#include <cjson/cJSON.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "wire/aircraft_id.h"
#include "web/request.h"

#define TIME_LAST ((int64_t)WEB_TIME_MAX)
#define NAME_LETTERS                                                           \
	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"

enum { FIELDS_MAX = 32, ALL_WEEKDAYS = 127, LAST_TIER = 7 };

/* Reads one object. After a mistake, values are zero or meaningless. */
struct field_reader {
	struct plan_body *body;
	const cJSON *object;
	const char *list; /* the object is in this list; NULL: it is the body */
	size_t position;
	uint32_t taken; /* a bit for each field that has been read */
};

/* ---- fields ---- */

/* Keep the first mistake. */
__attribute__((format(printf, 3, 4))) static void reject(
	struct field_reader *reader, const char *name, const char *format, ...)
{
	char *out = reader->body->mistake;
	size_t size = sizeof(reader->body->mistake);
	va_list arguments;

	if (out[0] != '\0')
		return;
	if (reader->list == NULL)
		snprintf(out, size, "%.40s: ", name);
	else
		snprintf(out, size, "%s[%zu]: %.40s: ", reader->list,
			reader->position, name);

	va_start(arguments, format);
	vsnprintf(out + strlen(out), size - strlen(out), format, arguments);
	va_end(arguments);
}

/* Return a field, or NULL if it is missing or null. */
static const cJSON *take(struct field_reader *reader, const char *name)
{
	const cJSON *field = reader->object->child;

	for (size_t i = 0; field != NULL && i < FIELDS_MAX;
		i++, field = field->next) {
		if (strcmp(field->string, name) == 0) {
			reader->taken |= UINT32_C(1) << i;
			return cJSON_IsNull(field) ? NULL : field;
		}
	}
	return NULL;
}

static void require(struct field_reader *reader, const char *name)
{
	if (take(reader, name) == NULL)
		reject(reader, name, "this field is required");
}

static void reject_others(struct field_reader *reader)
{
	const cJSON *field = reader->object->child;

	for (uint32_t bits = reader->taken; (bits & 1) != 0; bits >>= 1)
		field = field->next;
	if (field != NULL)
		reject(reader, field->string,
			"this field is unknown, or occurs twice; see "
			"/openapi.yaml");
}

static bool read_flag(struct field_reader *reader, const char *name)
{
	const cJSON *field = take(reader, name);

	if (field != NULL && !cJSON_IsBool(field))
		reject(reader, name, "expected true or false");
	return cJSON_IsTrue(field);
}

static int64_t read_number(
	struct field_reader *reader, const char *name, int64_t min, int64_t max)
{
	const cJSON *field = take(reader, name);

	if (field == NULL)
		return 0;

	double value = field->valuedouble;
	if (cJSON_IsNumber(field) && value >= (double)min &&
		value <= (double)max && value == (double)(int64_t)value)
		return (int64_t)value;
	reject(reader, name, "expected a whole number from %lld to %lld",
		(long long)min, (long long)max);
	return 0;
}

static const char *read_text(struct field_reader *reader, const char *name)
{
	const cJSON *field = take(reader, name);

	if (field != NULL && cJSON_IsString(field))
		return field->valuestring;
	if (field != NULL)
		reject(reader, name, "expected a text");
	return "";
}

/* Return the position of a word in a list that ends with NULL. */
static unsigned read_word(
	struct field_reader *reader, const char *name, const char *const *words)
{
	const char *text = read_text(reader, name);

	for (unsigned i = 0; words[i] != NULL; i++) {
		if (strcmp(text, words[i]) == 0)
			return i;
	}
	if (take(reader, name) != NULL)
		reject(reader, name,
			"expected a word like %s or %s; see /openapi.yaml",
			words[0], words[1]);
	return 0;
}

static void read_hex(
	struct field_reader *reader, void *out, size_t size, const char *name)
{
	if (perch_unhex(out, size, read_text(reader, name)) != PERCH_OK)
		reject(reader, name, "expected %zu hexadecimal digits",
			2 * size);
}

static void copy_name(struct field_reader *reader, char out[PLAN_NAME_SIZE],
	const char *name, const char *text)
{
	size_t size = strspn(text, NAME_LETTERS);

	if (size < PLAN_NAME_SIZE && text[size] == '\0')
		memcpy(out, text, size + 1);
	else
		reject(reader, name,
			"expected up to %d letters, digits, _ and -",
			PERCH_NAME_MAX);
}

static void read_name(
	struct field_reader *reader, char out[PLAN_NAME_SIZE], const char *name)
{
	copy_name(reader, out, name, read_text(reader, name));
}

static void read_aircraft(
	struct field_reader *reader, char out[PLAN_NAME_SIZE], const char *name)
{
	struct aircraft_id id;
	enum err err =
		aircraft_id_read(&id, view_text(read_text(reader, name)));

	if (err == ERR_OK)
		copy_name(reader, out, name, id.text);
	else
		reject(reader, name, "%s", aircraft_id_advice(err, false));
}

/* Return the first item of a list of cJSON_Object or cJSON_String, or NULL. */
static const cJSON *read_list(
	struct field_reader *reader, const char *name, int type, size_t max)
{
	const cJSON *list = take(reader, name);

	if (list == NULL)
		return NULL;

	const cJSON *item = list->child;
	for (size_t i = 0; i < max && item != NULL && item->type == type; i++)
		item = item->next;
	if (cJSON_IsArray(list) && item == NULL)
		return list->child;
	reject(reader, name, "expected a list of up to %zu %s", max,
		type == cJSON_Object ? "objects" : "texts");
	return NULL;
}

/* ---- the request ---- */

static void read_slot(struct field_reader reader, struct plan_slot *out)
{
	require(&reader, "port");
	require(&reader, "start");
	read_name(&reader, out->port, "port");
	read_name(&reader, out->pad, "pad");
	out->start = read_number(&reader, "start", 0, TIME_LAST);
	out->length_ms = read_number(&reader, "length_ms", 0, TIME_LAST);
	reject_others(&reader);
}

static void read_wish(struct field_reader reader, struct plan_wish *out)
{
	const cJSON *half = read_list(&reader, "halves", cJSON_Object, 2);

	*out = (struct plan_wish){0};
	require(&reader, "halves");
	for (size_t i = 0; half != NULL; i++, half = half->next)
		read_slot((struct field_reader){reader.body, half, reader.list,
				  reader.position},
			&out->halves[i]);

	read_aircraft(&reader, out->aircraft, "aircraft");
	out->prefers_pads = read_flag(&reader, "prefers_pads");
	read_name(&reader, out->alternate_port, "alternate_port");
	read_name(&reader, out->alternate_pad, "alternate_pad");
	out->tier = (unsigned)read_number(&reader, "tier", 0, LAST_TIER);
	out->row = (size_t)read_number(&reader, "row", 0, UINT32_MAX);
	reject_others(&reader);
}

static void read_selected(struct field_reader reader, struct plan_selected *out)
{
	read_hex(&reader, &out->id, sizeof(out->id), "reservation");
	out->start = read_number(&reader, "start", 0, TIME_LAST);
	read_aircraft(&reader, out->aircraft, "aircraft");
	reject_others(&reader);
}

static void read_lists(struct field_reader *reader, struct plan_request *out)
{
	struct plan_body *body = reader->body;
	const cJSON *item;

	item = read_list(reader, "flights", cJSON_Object, PLAN_FLIGHTS_MAX);
	for (size_t i = 0; item != NULL; i++, item = item->next)
		read_wish((struct field_reader){body, item, "flights", i},
			&body->flights[out->flight_count++]);

	item = read_list(reader, "selected", cJSON_Object, PLAN_SELECTED_MAX);
	for (size_t i = 0; item != NULL; i++, item = item->next)
		read_selected((struct field_reader){body, item, "selected", i},
			&body->selected[out->selected_count++]);

	item = read_list(reader, "pads", cJSON_String, 2);
	for (size_t i = 0; item != NULL; i++, item = item->next)
		copy_name(reader, out->pads[i], "pads", item->valuestring);
}

static void read_request(struct field_reader *reader, struct plan_request *out)
{
	static const char *const actions[] = {[PLAN_BOOK] = "book",
		[PLAN_IMPORT] = "import",
		[PLAN_REPEAT] = "repeat",
		[PLAN_REBOOK] = "rebook",
		[PLAN_DELAY] = "delay",
		[PLAN_AMEND] = "amend",
		[PLAN_CANCEL] = "cancel",
		[PLAN_REASSIGN] = "reassign",
		NULL};
	static const char *const changes[] = {[PLAN_ASK] = "ask",
		[PLAN_KEEP] = "keep",
		[PLAN_APPLY] = "apply",
		[PLAN_ADD] = "add",
		NULL};
	static const char *const scopes[] = {[PLAN_FLIGHT] = "flight",
		[PLAN_DAY] = "day",
		[PLAN_FLEET] = "fleet",
		NULL};

	require(reader, "action");
	out->action = read_word(reader, "action", actions);
	read_lists(reader, out);
	out->changes = read_word(reader, "changes", changes);
	out->searches = read_flag(reader, "searches");
	out->step_ms = read_number(reader, "step_ms", 0, TIME_LAST);
	out->scope = read_word(reader, "scope", scopes);
	out->is_series = read_flag(reader, "is_series");

	out->by_ms = read_number(reader, "by_ms", -TIME_LAST, TIME_LAST);
	out->length_ms = read_number(reader, "length_ms", 0, TIME_LAST);
	read_aircraft(reader, out->aircraft, "aircraft");
	out->swaps = read_flag(reader, "swaps");
	read_aircraft(reader, out->stand_in, "stand_in");
	out->weekdays =
		(unsigned)read_number(reader, "weekdays", 0, ALL_WEEKDAYS);
	out->last_date = read_number(reader, "last_date", 0, TIME_LAST);
	out->skips_days = read_flag(reader, "skips_days");

	out->holds_nights = read_flag(reader, "holds_nights");
	out->changes_pads = read_flag(reader, "changes_pads");
	out->allows_jumps = read_flag(reader, "allows_jumps");
	out->is_carried = read_flag(reader, "is_carried");
	out->is_one_by_one = read_flag(reader, "is_one_by_one");
	out->first_pad =
		(unsigned)read_number(reader, "first_pad", 0, UINT32_MAX);
}

bool plan_body_decode(struct plan_body *out, struct view bytes)
{
	const char *text = (const char *)bytes.data, *end = NULL;

	while (bytes.size > 0 && bytes.data[bytes.size - 1] <= ' ')
		bytes.size--;
	cJSON *json = cJSON_ParseWithLengthOpts(text, bytes.size, &end, false);
	struct field_reader reader = {out, json};

	out->mistake[0] = '\0';
	out->request = (struct plan_request){
		.flights = out->flights, .selected = out->selected};
	if (json != NULL && cJSON_IsObject(json) && end == text + bytes.size) {
		read_hex(&reader, &out->wallet, sizeof(out->wallet), "wallet");
		read_request(&reader, &out->request);
		reject_others(&reader);
	} else {
		reject(&reader, "the body", "expected one JSON object");
	}

	cJSON_Delete(json);
	return out->mistake[0] == '\0';
}
