/* binding/put.c -- writes the result of a job as MessagePack.
 *
 * The length of a map or a list precedes its items. So each gets the longest
 * head, which put_end fills in.
 */
#include "base/check.h"
#include "binding/job.h"

enum { MAP_32 = 0xdf, ARRAY_32 = 0xdd, HEX_BYTES_MAX = 64 };

static int append(void *buffer, const char *bytes, size_t size)
{
	CHECK(size == 0 || msgpack_sbuffer_write(buffer, bytes, size) == 0);
	return 0;
}

static void pack_text(msgpack_packer *packer, struct view text)
{
	msgpack_pack_str(packer, text.size);
	msgpack_pack_str_body(packer, text.data, text.size);
}

/* Count a new value, and write its name. */
static msgpack_packer begin(struct perch_job *job, const char *name)
{
	msgpack_packer packer = {&job->result, append};

	if (job->depth > 0)
		job->open[job->depth - 1].count++;
	if (name != NULL)
		pack_text(&packer, view_text(name));
	return packer;
}

/* A packer that lives until the end of the statement's block. */
#define VALUE(job, name) ((msgpack_packer[]){begin(job, name)})

static void open_value(struct perch_job *job, const char *name, uint8_t head)
{
	(void)begin(job, name);
	CHECK(job->depth < PUT_DEPTH_MAX);
	job->open[job->depth++] = (struct open_value){job->result.size};
	append(&job->result, (const char *)(uint8_t[5]){head}, 5);
}

void put_map(struct perch_job *job, const char *name, const char *type)
{
	open_value(job, name, MAP_32);
	if (type != NULL)
		put_text(job, "", type);
}

void put_list(struct perch_job *job, const char *name)
{
	open_value(job, name, ARRAY_32);
}

void put_end(struct perch_job *job)
{
	CHECK(job->depth > 0);
	struct open_value value = job->open[--job->depth];

	for (size_t i = 0; i < 4; i++)
		job->result.data[value.at + 4 - i] =
			(char)(value.count >> 8 * i);
}

void put_nil(struct perch_job *job, const char *name)
{
	msgpack_pack_nil(VALUE(job, name));
}

void put_flag(struct perch_job *job, const char *name, bool value)
{
	(value ? msgpack_pack_true : msgpack_pack_false)(VALUE(job, name));
}

void put_int(struct perch_job *job, const char *name, int64_t value)
{
	msgpack_pack_int64(VALUE(job, name), value);
}

void put_uint(struct perch_job *job, const char *name, uint64_t value)
{
	msgpack_pack_uint64(VALUE(job, name), value);
}

void put_real(struct perch_job *job, const char *name, double value)
{
	msgpack_pack_double(VALUE(job, name), value);
}

void put_view(struct perch_job *job, const char *name, struct view text)
{
	pack_text(VALUE(job, name), text);
}

void put_text(struct perch_job *job, const char *name, const char *text)
{
	put_view(job, name, view_text(text));
}

void put_bytes(struct perch_job *job, const char *name, struct view bytes)
{
	msgpack_packer packer = begin(job, name);

	msgpack_pack_bin(&packer, bytes.size);
	msgpack_pack_bin_body(&packer, bytes.data, bytes.size);
}

void put_hex(
	struct perch_job *job, const char *name, const void *bytes, size_t size)
{
	char digits[2 * HEX_BYTES_MAX + 1];

	CHECK(size <= HEX_BYTES_MAX);
	put_text(job, name, perch_hex(digits, bytes, size));
}

void put_time(struct perch_job *job, const char *name, int64_t time)
{
	/* An evaluator can send any number, and Python's dates end with 9999.
	 */
	const int64_t last = INT64_C(253402300799999);

	time = time < 0 ? 0 : time > last ? last : time;
	msgpack_pack_timestamp(
		VALUE(job, name), &(msgpack_timestamp){time / 1000,
					  (uint32_t)(time % 1000) * 1000000});
}

void put_time_or_nil(struct perch_job *job, const char *name, int64_t time)
{
	if (time == 0)
		put_nil(job, name);
	else
		put_time(job, name, time);
}

const char *movement_name(unsigned movement)
{
	return movement == PERCH_DEPARTURE ? "departure"
	       : movement == PERCH_ARRIVAL ? "arrival"
					   : "any";
}
