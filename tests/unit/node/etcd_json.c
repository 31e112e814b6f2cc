/* tests/unit/node/etcd_json.c -- the keys in etcd, and its answers, before and
 * after a change of the engine. */
/* test: short sanitized needs=etcd */
#include "node/etcd/json.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "unit/unit.h"

static char body[ETCD_BODY_MAX];

/* True if the request names this key. Keys are in base64 there. */
static bool has_key(const char *request, const char *key)
{
	char text[100], quoted[110];

	sodium_bin2base64(text, sizeof(text), (const uint8_t *)key, strlen(key),
		sodium_base64_VARIANT_ORIGINAL);
	snprintf(quoted, sizeof(quoted), "\"key\":\"%s\"", text);
	return strstr(request, quoted) != NULL;
}

static void assert_keys(const struct etcd_request *request, const char *head,
	const char *leader)
{
	static const struct key self;
	const char *at = etcd_view_body(body, "p/", request);

	assert_true(has_key(at, head) && has_key(at, leader));
	at = etcd_put_body(body, "p/", request, view_text("block"));
	assert_true(has_key(at, head) && has_key(at, leader));
	at = etcd_lead_body(body, "p/", request->since, 0, 1, &self);
	assert_true(has_key(at, leader));
}

/* Each epoch has a head and a leader of its own, so a node that missed a change
 * can neither add a block nor lead. */
TEST(keys_of_an_epoch)
{
	struct etcd_request request = {.from = 3};

	assert_keys(&request, "p/head", "p/leader");
	request.since = request.from = 7;
	assert_keys(&request, "p/head/0000000000000007",
		"p/leader/0000000000000007");
	assert_false(has_key(body, "p/leader"));
}

/* The first block of an epoch is added only if the epoch has no head yet. */
TEST(the_first_block_of_an_epoch)
{
	struct etcd_request request = {.since = 7, .from = 7};
	const char *value = "\"target\":\"VALUE\"";

	assert_null(strstr(
		etcd_put_body(body, "p/", &request, view_text("8")), value));
	request.from = 8;
	assert_non_null(strstr(
		etcd_put_body(body, "p/", &request, view_text("9")), value));
}

/* Read the answer of an etcd that has no block of this epoch. */
static struct etcd_answer read_empty(const struct etcd_request *request)
{
	uint64_t lease;
	char why[ETCD_WHY_MAX];
	cJSON *answer = cJSON_Parse("{\"responses\":[{},{},{}]}");
	struct etcd_result *result =
		etcd_read_view(answer, "p/", request, &lease, why);

	assert_non_null(result);
	struct etcd_answer read = result->answer;
	free(result);
	cJSON_Delete(answer);
	assert_true(read.ok);
	return read;
}

/* Without a head, the last block of the earlier engine is the head. A node that
 * has more blocks notices that etcd has lost them. */
TEST(no_head_yet)
{
	struct etcd_request request = {.since = 7, .from = 7, .hash = {{9}}};
	struct etcd_answer answer = read_empty(&request);

	assert_int_equal(answer.head, 7);
	assert_true(hash_equal(&answer.head_hash, &request.hash));
	request.from = 8;
	answer = read_empty(&request);
	assert_int_equal(answer.head, 7);
	assert_true(hash_is_zero(&answer.head_hash));
}

/* Read an answer with this head, and a leader with this term. Return the cause
 * if it is refused, or NULL. */
static const char *refusal(const char *head, const char *term)
{
	static char why[ETCD_WHY_MAX];
	char value[200], json[600];
	uint64_t lease;
	const struct etcd_request request = {.since = 7, .from = 7};

	sodium_bin2base64(value, sizeof(value), (const uint8_t *)head,
		strlen(head), sodium_base64_VARIANT_ORIGINAL);
	snprintf(json, sizeof(json),
		"{\"responses\":[{\"response_range\":{\"kvs\":[{\"value\":"
		"\"%s\"}]}},{\"response_range\":{\"kvs\":[{\"value\":\""
		"NDE0MTQxNDE0MTQxNDE0MTQxNDE0MTQxNDE0MTQxNDE0MTQxNDE0MTQxNDE0M"
		"TQxNDE0MTQxNDE0MTQxNDE0MQ==\",\"mod_revision\":\"%s\"}]}},"
		"{}]}",
		value, term);
	cJSON *answer = cJSON_Parse(json);
	struct etcd_result *result =
		etcd_read_view(answer, "p/", &request, &lease, why);
	cJSON_Delete(answer);
	bool is_accepted = result != NULL;
	free(result);
	return is_accepted ? NULL : why;
}

#define HASH "4141414141414141414141414141414141414141414141414141414141414141"

/* Heights and terms go into messages between nodes, which hold 2^53 - 1 at
 * most. */
TEST(impossible_numbers)
{
	assert_null(refusal("9007199254740991 " HASH, "9007199254740991"));
	assert_non_null(strstr(refusal("9007199254740992 " HASH, "1"),
		"etcdctl del p/head/0000000000000007"));
	assert_non_null(refusal("18446744073709551615 " HASH, "1"));
	assert_non_null(refusal("-8 " HASH, "1"));
	assert_non_null(refusal("8", "1"));
	assert_non_null(strstr(refusal("8 " HASH, "9007199254740992"),
		"etcdctl del p/leader/0000000000000007"));
	assert_non_null(refusal("8 " HASH, "0"));
}

TEST(no_answer_of_etcd)
{
	const struct etcd_request request = {.from = 7};
	uint64_t lease;
	char why[ETCD_WHY_MAX] = "";
	cJSON *answer = cJSON_Parse("{\"responses\":{\"a\":1}}");

	assert_null(etcd_read_view(answer, "p/", &request, &lease, why));
	assert_true(why[0] != '\0');
	cJSON_Delete(answer);
}
