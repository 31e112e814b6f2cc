/* binding/arguments.c -- reads the arguments of a job, and names a wrong one.
 */
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "binding/job.h"
#include "wire/wire.h"

enum { QUOTED_MAX = 80, FILE_PATH_MAX = 4095 };
static constexpr int64_t time_max = (INT64_C(1) << 53) - 1;

/* ---- errors ---- */

bool job_is_valid(const struct perch_job *job)
{
	return job->call.error.kind == PERCH_NO_ERROR;
}

bool job_refuse(struct perch_job *job, const char *format, ...)
{
	char text[PERCH_ERROR_TEXT_SIZE];
	va_list arguments;

	va_start(arguments);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	return job_is_valid(job) &&
	       call_fail(&job->call, PERCH_INVALID, "value", "%s", text);
}

static const char *describe(const msgpack_object *value)
{
	static const char *const words[] = {
		[MSGPACK_OBJECT_NIL] = "nothing",
		[MSGPACK_OBJECT_BOOLEAN] = "a boolean",
		[MSGPACK_OBJECT_POSITIVE_INTEGER] = "an integer",
		[MSGPACK_OBJECT_NEGATIVE_INTEGER] = "an integer",
		[MSGPACK_OBJECT_FLOAT32] = "a floating-point number",
		[MSGPACK_OBJECT_FLOAT64] = "a floating-point number",
		[MSGPACK_OBJECT_STR] = "a string",
		[MSGPACK_OBJECT_ARRAY] = "a list",
		[MSGPACK_OBJECT_MAP] = "an object",
		[MSGPACK_OBJECT_BIN] = "bytes",
		[MSGPACK_OBJECT_EXT] = "a value of another type",
	};

	return words[value->type];
}

bool job_refuse_type(struct perch_job *job, const char *name,
	const msgpack_object *value, const char *wanted)
{
	return job_is_valid(job) &&
	       call_fail(&job->call, PERCH_INVALID, "type", "%s: %s, not %s",
		       name, describe(value), wanted);
}

static bool check_range(struct perch_job *job, const char *name, uint64_t size,
	const char *unit, uint64_t min, uint64_t max)
{
	if (size >= min && size <= max)
		return true;
	if (min == max)
		return job_refuse(job, "%s: %" PRIu64 "%s, not %" PRIu64, name,
			size, unit, max);
	return job_refuse(job, "%s: %" PRIu64 "%s, not %" PRIu64 " to %" PRIu64,
		name, size, unit, min, max);
}

static bool has_type(struct perch_job *job, const char *name,
	const msgpack_object *value, msgpack_object_type type)
{
	return value == NULL || value->type == type ||
	       job_refuse_type(
		       job, name, value, describe(&(msgpack_object){type}));
}

/* ---- values ---- */

const msgpack_object *map_find(const msgpack_object *map, const char *name)
{
	if (map == NULL || map->type != MSGPACK_OBJECT_MAP)
		return NULL;

	for (size_t i = 0; i < map->via.map.size; i++) {
		const msgpack_object_kv *entry = &map->via.map.ptr[i];

		if (entry->key.type == MSGPACK_OBJECT_STR &&
			view_equal(view_text(name),
				view_of(entry->key.via.str.ptr,
					entry->key.via.str.size)))
			return entry->val.type != MSGPACK_OBJECT_NIL
				       ? &entry->val
				       : NULL;
	}
	return NULL;
}

uint64_t read_uint(struct perch_job *job, const char *name,
	const msgpack_object *value, uint64_t min, uint64_t max)
{
	if (value != NULL && value->type == MSGPACK_OBJECT_NEGATIVE_INTEGER) {
		job_refuse(job, "%s: %" PRId64 ", not %" PRIu64 " to %" PRIu64,
			name, value->via.i64, min, max);
		return 0;
	}
	if (!has_type(job, name, value, MSGPACK_OBJECT_POSITIVE_INTEGER))
		return 0;

	uint64_t number = value != NULL ? value->via.u64 : 0;
	return check_range(job, name, number, "", min, max) ? number : 0;
}

const char *read_text(struct perch_job *job, const char *name,
	const msgpack_object *value, size_t min, size_t max)
{
	if (!has_type(job, name, value, MSGPACK_OBJECT_STR))
		return "";

	struct view text =
		value != NULL ? view_of(value->via.str.ptr, value->via.str.size)
			      : view_text("");
	if (!check_range(job, name, text.size, " bytes", min, max) ||
		text.size == 0)
		return "";
	if (!text_is_utf8(text) || memchr(text.data, '\0', text.size) != NULL) {
		job_refuse(job,
			"%s: the string contains a lone surrogate or a NUL "
			"character",
			name);
		return "";
	}

	char *copy = msgpack_zone_malloc(job->unpacked.zone, text.size + 1);
	CHECK(copy != NULL);
	memcpy(copy, text.data, text.size);
	copy[text.size] = '\0';
	return copy;
}

struct view read_bytes(struct perch_job *job, const char *name,
	const msgpack_object *value, size_t min, size_t max)
{
	struct view none = view_text("");

	if (!has_type(job, name, value, MSGPACK_OBJECT_BIN))
		return none;

	struct view bytes =
		value != NULL ? view_of(value->via.bin.ptr, value->via.bin.size)
			      : none;
	return check_range(job, name, bytes.size, " bytes", min, max) ? bytes
								      : none;
}

msgpack_object_array read_list(struct perch_job *job, const char *name,
	const msgpack_object *value, size_t min, size_t max)
{
	msgpack_object_array none = {0};

	if (!has_type(job, name, value, MSGPACK_OBJECT_ARRAY))
		return none;

	msgpack_object_array list = value != NULL ? value->via.array : none;
	return check_range(job, name, list.size, " items", min, max) ? list
								     : none;
}

void read_hex(struct perch_job *job, const char *name,
	const msgpack_object *value, void *out, size_t size)
{
	bool is_text = value != NULL && value->type == MSGPACK_OBJECT_STR;
	const char *digits =
		is_text ? read_text(job, name, value, 0, SIZE_MAX) : "";

	memset(out, 0, size);
	if (perch_unhex(out, size, digits) == PERCH_OK)
		return;
	if (is_text)
		job_refuse(job, "%s: '%.*s' is not %zu hex digits", name,
			QUOTED_MAX, digits, 2 * size);
	else
		job_refuse(job, "%s: got %s, but expected %zu hex digits", name,
			value != NULL ? describe(value) : "nothing", 2 * size);
}

struct perch_id read_id(
	struct perch_job *job, const char *name, const msgpack_object *value)
{
	const msgpack_object *inner = map_find(value, "id");
	struct perch_id id;

	read_hex(job, name, inner != NULL ? inner : value, &id, sizeof(id));
	return id;
}

/* ---- arguments ---- */

uint64_t arg_uint(struct perch_job *job, const char *name, uint64_t max)
{
	return read_uint(job, name, arg(job, name), 0, max);
}

int64_t arg_time(struct perch_job *job, const char *name)
{
	return (int64_t)arg_uint(job, name, time_max);
}

static bool read_flag(
	struct perch_job *job, const char *name, const msgpack_object *value)
{
	return has_type(job, name, value, MSGPACK_OBJECT_BOOLEAN) &&
	       value != NULL && value->via.boolean;
}

bool arg_flag(struct perch_job *job, const char *name)
{
	return read_flag(job, name, arg(job, name));
}

const char *arg_text(struct perch_job *job, const char *name, size_t max)
{
	return read_text(job, name, arg(job, name), 0, max);
}

const char *arg_name(struct perch_job *job, const char *name)
{
	return read_text(job, name, arg(job, name), 1, PERCH_NAME_MAX);
}

/* A path need not be UTF-8, so it comes as bytes. */
const char *arg_path(struct perch_job *job, const char *name)
{
	if (arg(job, name) == NULL)
		return NULL;

	struct view path =
		read_bytes(job, name, arg(job, name), 0, FILE_PATH_MAX);
	if (memchr(path.data, '\0', path.size) != NULL)
		job_refuse(job, "%s: the path contains a NUL character", name);

	char *copy = msgpack_zone_malloc(job->unpacked.zone, path.size + 1);
	CHECK(copy != NULL);
	memcpy(copy, path.data, path.size);
	copy[path.size] = '\0';
	return copy;
}

struct perch_id arg_id(struct perch_job *job, const char *name)
{
	return read_id(job, name, arg(job, name));
}

/* ---- the reverse of put_reservation ---- */

static void copy_name(struct perch_job *job, const msgpack_object *map,
	const char *name, char *out, size_t size)
{
	snprintf(out, size, "%s",
		read_text(job, name, map_find(map, name), 0, size - 1));
}

static int64_t time_in(
	struct perch_job *job, const msgpack_object *map, const char *name)
{
	return (int64_t)read_uint(job, name, map_find(map, name), 0, time_max);
}

/* Return the number whose word is in the field, or 0. */
static unsigned number_in(struct perch_job *job, const msgpack_object *map,
	const char *name, const char *(*word_of)(unsigned), unsigned last)
{
	const char *word =
		read_text(job, name, map_find(map, name), 0, SIZE_MAX);

	while (last > 0 && strcmp(word_of(last), word) != 0)
		last--;
	return last;
}

static unsigned flags_in(
	struct perch_job *job, const msgpack_object *map, unsigned state)
{
	static const struct {
		const char *name;
		unsigned flag;
	} rows[] = {
		{"emergency", PERCH_EMERGENCY},
		{"landed", PERCH_ON_PAD},
		{"unidentified", PERCH_UNIDENTIFIED},
		{"went_around", PERCH_WENT_AROUND},
		{"insists", PERCH_INSISTS},
	};
	unsigned flags = 0;

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		if (read_flag(job, rows[i].name, map_find(map, rows[i].name)))
			flags |= rows[i].flag;
	}
	/* Without this flag, the others and the state imply `landed`. */
	if (state != PERCH_CONTINGENT || (flags & PERCH_UNIDENTIFIED) != 0)
		flags &= ~(unsigned)PERCH_ON_PAD;
	return flags;
}

bool arg_reservation(
	struct perch_job *job, const char *name, struct perch_reservation *out)
{
	const msgpack_object *map = arg(job, name);
	struct perch_rate *rate = &out->terms[0].rate[0];

	*out = (struct perch_reservation){.id = read_id(job, name, map)};
	if (map_find(map, "id") == NULL)
		return false;

	copy_name(job, map, "port", out->port, sizeof(out->port));
	copy_name(job, map, "pad", out->pad, sizeof(out->pad));
	out->start = time_in(job, map, "start");
	out->end = time_in(job, map, "end");
	out->asked = time_in(job, map, "asked");
	out->until = time_in(job, map, "cleared_until");
	out->version = (unsigned)read_uint(
		job, "version", map_find(map, "version"), 0, UINT32_MAX);
	out->state =
		number_in(job, map, "state", perch_state_name, PERCH_REVOKED);
	/* A part of a record must not pass for a mere id, which stands for the
	 * present state and can undo a colleague's decision. */
	if (out->state == PERCH_NONE)
		job_refuse(job,
			"%s: the record has no valid state; give a whole "
			"Reservation, or only its id",
			name);
	out->movement =
		number_in(job, map, "movement", movement_name, PERCH_ARRIVAL);
	out->flags = flags_in(job, map, out->state);
	(void)perch_unhex(&out->operator_key, sizeof(out->operator_key),
		read_text(job, "operator", map_find(map, "operator"), 0,
			SIZE_MAX));

	out->terms_count = out->terms[0].rate_count = 1;
	rate->price =
		read_uint(job, "price", map_find(map, "price"), 0, UINT64_MAX);
	copy_name(job, map, "currency", rate->currency, sizeof(rate->currency));
	return true;
}
