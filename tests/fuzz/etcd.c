/* tests/fuzz/etcd.c -- one fuzz target: an answer of etcd. Each line of the
 * input becomes one text in it. The JSON itself is always valid, because cJSON
 * reads it.
 */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "fuzz/targets.h"
#include "node/etcd/json.h"

enum { TEXT_MAX = 4096, BASE64 = sodium_base64_VARIANT_ORIGINAL };

/* Take the next line from the input. False: there is none. */
static bool next_line(struct view *input, struct view *line)
{
	if (input->size == 0)
		return false;
	const uint8_t *end = memchr(input->data, '\n', input->size);
	size_t size = end == NULL ? input->size : (size_t)(end - input->data);
	size_t used = end == NULL ? size : size + 1;
	*line = view_of(input->data, size < TEXT_MAX ? size : TEXT_MAX);
	*input = view_of(input->data + used, input->size - used);
	return true;
}

/* Add the next line as a text; in base64 unless it begins with '!'. */
static void add(
	cJSON *object, const char *name, bool encodes, struct view *from)
{
	static char text[sodium_base64_ENCODED_LEN(TEXT_MAX, BASE64)];
	struct view line;
	if (!next_line(from, &line))
		return;
	if (encodes && (line.size == 0 || line.data[0] != '!')) {
		sodium_bin2base64(
			text, sizeof(text), line.data, line.size, BASE64);
	} else {
		memcpy(text, line.data, line.size);
		text[line.size] = '\0';
	}
	cJSON_AddStringToObject(object, name, text);
}

static cJSON *add_range(cJSON *responses)
{
	cJSON *response = cJSON_CreateObject();
	cJSON_AddItemToArray(responses, response);
	return cJSON_AddArrayToObject(
		cJSON_AddObjectToObject(response, "response_range"), "kvs");
}

static cJSON *add_key(cJSON *range)
{
	cJSON *key = cJSON_CreateObject();
	cJSON_AddItemToArray(range, key);
	return key;
}

/* The first line is the head, the next three are the leader, and each further
 * two are a block. */
static cJSON *make_answer(struct view input)
{
	cJSON *answer = cJSON_CreateObject();
	cJSON *responses = cJSON_AddArrayToObject(answer, "responses");

	cJSON *range = add_range(responses);
	if (input.size > 0)
		add(add_key(range), "value", true, &input);

	range = add_range(responses);
	if (input.size > 0) {
		cJSON *key = add_key(range);
		add(key, "value", true, &input);
		add(key, "mod_revision", false, &input);
		add(key, "lease", false, &input);
	}

	range = add_range(responses);
	while (input.size > 0) {
		cJSON *key = add_key(range);
		add(key, "key", true, &input);
		add(key, "value", true, &input);
	}
	return answer;
}

/* An answer that is accepted has heights and terms that a message can hold, and
 * blocks that do not overlap. */
void fuzz_etcd(struct view input)
{
	const uint64_t most = (UINT64_C(1) << 53) - 1;
	const struct etcd_request request = {.from = 3};
	char why[ETCD_WHY_MAX] = "";
	uint64_t lease;

	cJSON *answer = make_answer(input);
	struct etcd_result *result =
		etcd_read_view(answer, "p/", &request, &lease, why);
	cJSON_Delete(answer);

	CHECK((result == NULL) == (why[0] != '\0'));
	if (result == NULL)
		return;

	CHECK(result->answer.head <= most && result->answer.term <= most);
	CHECK(lease <= INT64_MAX && result->block_count <= ENGINE_ATTACH_MAX);
	const uint8_t *end = result->bytes;
	for (size_t i = 0; i < result->block_count; i++) {
		CHECK(result->blocks[i].data == end);
		CHECK(result->blocks[i].size <= BLOCK_BYTES_MAX);
		end += result->blocks[i].size;
	}

	free(result);
}
