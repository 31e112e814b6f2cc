/* tests/unit/client/join_request.c -- a device's request to join a company. */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include <perch/device.h>
#include <stdio.h>
#include <string.h>

#include "support/vectors.h"

#define LABEL "葵 No.1"

enum { LABEL_AT = 64 + 1 + 128 + 1, TEXT_SIZE = 2 * PERCH_JOIN_TEXT_SIZE };

static struct vector vector;

static enum perch_err make(
	struct perch_join_request *out, const char *company, const char *label)
{
	static struct perch_network network;

	vectors_find(&vector, "", "network");
	memcpy(&network.id, vector.bytes, sizeof(network.id));
	vectors_find(&vector, "", "device_seed");
	return perch_join_request_make(
		out, &network, vector.bytes, company, label);
}

/* Read the vector's key and consent, between a prefix and a label. */
static enum perch_err read_with(
	struct perch_join_request *out, const char *prefix, const char *label)
{
	char text[TEXT_SIZE];

	vectors_find(&vector, "", "join_request");
	snprintf(text, sizeof(text), "%s%.*s%s", prefix, LABEL_AT,
		(const char *)vector.bytes, label);
	return perch_join_request_read(out, text);
}

TEST(a_request_and_its_operation_are_those_of_the_vectors)
{
	static struct perch_tx tx;
	struct perch_join_request made, read;
	char text[PERCH_JOIN_TEXT_SIZE];

	assert_int_equal(make(&made, "Alice", LABEL), PERCH_OK);
	vectors_find(&vector, "", "join_request");
	assert_int_equal(
		strlen(perch_join_request_text(text, &made)), vector.size);
	assert_memory_equal(text, vector.bytes, vector.size);

	assert_int_equal(perch_join_request_read(&read, text), PERCH_OK);
	perch_tx_start(&tx, PERCH_ALL);
	assert_int_equal(perch_tx_admit_device(&tx, &read, PERCH_DEVICE_FLY, 0),
		PERCH_OK);
	vectors_find(&vector, "op_add_device", "fly");
	assert_int_equal(tx.ops[0].size, vector.size);
	assert_memory_equal(tx.ops[0].body, vector.bytes, vector.size);
}

TEST(a_link_and_other_escapes_are_read)
{
	struct perch_join_request read;

	assert_int_equal(read_with(&read, "https://a.example/desk/#join=",
				 "%e8%91%b5%20No.1"),
		PERCH_OK);
	assert_string_equal(read.label, LABEL);
	assert_int_equal(read_with(&read, "", ""), PERCH_OK);
	assert_string_equal(read.label, "");
}

TEST(the_longest_label_fits)
{
	struct perch_join_request made, read;
	char label[PERCH_LABEL_MAX + 2] = "", text[PERCH_JOIN_TEXT_SIZE];

	memset(label, '!', PERCH_LABEL_MAX);
	assert_int_equal(make(&made, "alice", label), PERCH_OK);
	assert_int_equal(perch_join_request_read(
				 &read, perch_join_request_text(text, &made)),
		PERCH_OK);
	assert_string_equal(read.label, label);

	label[PERCH_LABEL_MAX] = '!';
	assert_int_equal(make(&made, "alice", label), PERCH_ERR_LENGTH);
	assert_int_equal(read_with(&read, "", label), PERCH_ERR_ENCODING);
}

TEST(a_damaged_request_is_refused)
{
	static const char *const labels[] = {"%", "%4", "%4g", "%00", "%E8%91"};
	struct perch_join_request request;
	char text[PERCH_JOIN_TEXT_SIZE];

	for (size_t i = 0; i < sizeof(labels) / sizeof(*labels); i++)
		assert_int_equal(
			read_with(&request, "", labels[i]), PERCH_ERR_ENCODING);

	assert_int_equal(make(&request, "a b", NULL), PERCH_ERR_ENCODING);
	assert_int_equal(make(&request, "alice", NULL), PERCH_OK);
	perch_join_request_text(text, &request);
	for (size_t size = LABEL_AT; size-- > 0;) {
		text[size] = '\0';
		assert_int_equal(perch_join_request_read(&request, text),
			PERCH_ERR_ENCODING);
	}
}
