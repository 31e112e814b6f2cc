/* tests/fuzz/binding.c -- the fuzz target of the conversions between a message
 * and a package's map.
 */
#include "binding/job.h"

#include <stdlib.h>

#include "base/check.h"
#include "bus/bus.h"
#include "fuzz/targets.h"
#include "wire/explain.h"

/* Return the encoding of a map, or no bytes if it is refused. */
static struct view encode(struct perch_job *job, const struct schema_rule *rule,
	struct view map, uint8_t out[BUS_FRAME_MAX])
{
	size_t used = 0;

	/* msgpack-c allocates what a few bytes announce. A package sends only
	 * lists that it has, so skip the longest heads. */
	if (map.data != (const uint8_t *)job->result.data) {
		for (size_t i = 0; i < map.size; i++) {
			if (map.data[i] == 0xdd || map.data[i] == 0xdf)
				return view_of(NULL, 0);
		}
	}
	if (msgpack_unpack_next(&job->unpacked, (const char *)map.data,
		    map.size, &used) != MSGPACK_UNPACK_SUCCESS)
		return view_of(NULL, 0);

	job->call.error.kind = PERCH_NO_ERROR;
	struct view bytes = fields_encode(
		job, rule, &job->unpacked.data, out, BUS_FRAME_MAX);
	return job_is_valid(job) ? bytes : view_of(NULL, 0);
}

/* The first two bytes choose a rule. The rest is tried as a map of its fields,
 * and as its message. */
void fuzz_binding(struct view bytes)
{
	static uint8_t first[BUS_FRAME_MAX], second[BUS_FRAME_MAX];

	if (bytes.size < 2)
		return;
	const struct schema_rule *rule =
		&schema_rules[(bytes.data[0] << 8 | bytes.data[1]) %
			      SCHEMA_RULES];
	struct view rest = view_of(bytes.data + 2, bytes.size - 2);
	struct perch_job *job = calloc(1, sizeof(*job));
	CHECK(job != NULL);

	struct view message = encode(job, rule, rest, first);
	put_fields(job, NULL, rule, message.size > 0 ? message : rest);
	CHECK(job->depth == 0);
	if (message.size > 0)
		CHECK(view_equal(message,
			encode(job, rule,
				view_of(job->result.data, job->result.size),
				second)));

	msgpack_unpacked_destroy(&job->unpacked);
	msgpack_sbuffer_destroy(&job->result);
	free(job);
}
