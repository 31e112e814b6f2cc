/* node/etcd/json.c -- write requests to etcd, and read its answers. */
#include "json.h"

#include <errno.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "text/json.h"

enum {
	BASE64 = sodium_base64_VARIANT_ORIGINAL,
	KEY_MAX = ETCD_PREFIX_MAX + 32,
	EPOCH_KEY_MAX = 32,
	HEAD_MAX = 24 + 2 * HASH_SIZE,
};

/* Messages between nodes have no larger heights and terms (common.cddl). */
static const uint64_t HEIGHT_MAX = (UINT64_C(1) << 53) - 1;

/* ---- requests ---- */

static void write_bytes(struct json *json, const char *name, struct view bytes)
{
	size_t size = sodium_base64_ENCODED_LEN(bytes.size, BASE64);
	char *text = malloc(size);
	CHECK(text != NULL);
	sodium_bin2base64(text, size, bytes.data, bytes.size, BASE64);
	json_text(json, name, text);
	free(text);
}

static void write_key(struct json *json, const char *name, const char *prefix,
	const char *key)
{
	char text[KEY_MAX];
	snprintf(text, sizeof(text), "%s%s", prefix, key);
	write_bytes(json, name, view_text(text));
}

/* Return the name of the key `head` or `leader`. After a change of the engine,
 * it has the height of the last block before. */
static const char *epoch_key(
	char out[EPOCH_KEY_MAX], const char *key, uint64_t since)
{
	snprintf(out, EPOCH_KEY_MAX, "%s/%016" PRIu64, key, since);
	return since == 0 ? key : out;
}

static void write_epoch_key(
	struct json *json, const char *prefix, const char *key, uint64_t since)
{
	char text[EPOCH_KEY_MAX];
	write_key(json, "key", prefix, epoch_key(text, key, since));
}

static void write_block_key(struct json *json, const char *name,
	const char *prefix, uint64_t height)
{
	char key[32];
	/* The digits have a fixed number, so that keys are in order. */
	snprintf(key, sizeof(key), "block/%016" PRIu64, height);
	write_key(json, name, prefix, key);
}

static void write_head(
	struct json *json, uint64_t height, const struct hash *hash)
{
	char hex[2 * HASH_SIZE + 1], text[HEAD_MAX];
	hex_encode(hex, view_of(hash->bytes, HASH_SIZE));
	snprintf(text, sizeof(text), "%" PRIu64 " %s", height, hex);
	write_bytes(json, "value", view_text(text));
}

static void write_number(struct json *json, const char *name, uint64_t number)
{
	json_number(json, name, (int64_t)number);
}

/* Open the object of one operation, such as {"request_put": {. */
static void begin_operation(struct json *json, const char *name)
{
	json_object(json, NULL);
	json_object(json, name);
}

static void end_operation(struct json *json)
{
	json_end(json);
	json_end(json);
}

/* Write the three reads of a view. etcd_read_view expects this order. */
static void write_view(struct json *json, const char *name, const char *prefix,
	const struct etcd_request *request)
{
	static const char *const keys[] = {"head", "leader"};
	json_array(json, name);
	for (size_t i = 0; i < 2; i++) {
		begin_operation(json, "request_range");
		write_epoch_key(json, prefix, keys[i], request->since);
		end_operation(json);
	}
	begin_operation(json, "request_range");
	write_block_key(json, "key", prefix, request->from + 1);
	write_key(json, "range_end", prefix, "block0"); /* '0' is after '/' */
	write_number(json, "limit", ENGINE_ATTACH_MAX);
	end_operation(json);
	json_end(json);
}

static void write_is_term(
	struct json *json, const char *prefix, uint64_t since, uint64_t term)
{
	json_object(json, NULL);
	write_epoch_key(json, prefix, "leader", since);
	json_text(json, "target", "MOD");
	write_number(json, "mod_revision", term);
	json_end(json);
}

static const char *end_body(struct json *json)
{
	json_end(json);
	const char *line = json_line(json);
	CHECK(line != NULL);
	return line;
}

const char *etcd_view_body(
	char *body, const char *prefix, const struct etcd_request *request)
{
	struct json json = json_of(body, ETCD_BODY_MAX);
	json_object(&json, NULL);
	write_view(&json, "success", prefix, request);
	return end_body(&json);
}

/* Compare the head with the block before the new one. */
static void write_is_head(struct json *json, const char *prefix,
	const struct etcd_request *request)
{
	json_object(json, NULL);
	write_epoch_key(json, prefix, "head", request->since);
	if (request->from > request->since) {
		json_text(json, "target", "VALUE");
		write_head(json, request->from, &request->hash);
	} else {
		json_text(json, "target", "MOD"); /* there is no head yet */
		write_number(json, "mod_revision", 0);
	}
	json_end(json);
}

static void write_changes(struct json *json, const char *prefix,
	const struct etcd_request *request, struct view block)
{
	uint64_t height = request->from + 1;

	json_array(json, "success");
	begin_operation(json, "request_put");
	write_block_key(json, "key", prefix, height);
	write_bytes(json, "value", block);
	end_operation(json);

	begin_operation(json, "request_put");
	write_epoch_key(json, prefix, "head", request->since);
	write_head(json, height, &request->next);
	end_operation(json);

	if (height > ETCD_KEEP) {
		begin_operation(json, "request_delete_range");
		write_key(json, "key", prefix, "block/");
		write_block_key(
			json, "range_end", prefix, height - ETCD_KEEP + 1);
		end_operation(json);
	}
	json_end(json);
}

const char *etcd_put_body(char *body, const char *prefix,
	const struct etcd_request *request, struct view block)
{
	struct json json = json_of(body, ETCD_BODY_MAX);
	json_object(&json, NULL);
	json_array(&json, "compare");
	write_is_head(&json, prefix, request);
	write_is_term(&json, prefix, request->since, request->term);
	json_end(&json);
	write_changes(&json, prefix, request, block);
	write_view(&json, "failure", prefix, request);
	return end_body(&json);
}

const char *etcd_lead_body(char *body, const char *prefix, uint64_t since,
	uint64_t term, uint64_t lease, const struct key *self)
{
	char hex[2 * KEY_SIZE + 1];
	struct json json = json_of(body, ETCD_BODY_MAX);

	hex_encode(hex, view_of(self->bytes, KEY_SIZE));
	json_object(&json, NULL);
	json_array(&json, "compare");
	write_is_term(&json, prefix, since, term);
	json_end(&json);

	json_array(&json, "success");
	begin_operation(&json, "request_put");
	write_epoch_key(&json, prefix, "leader", since);
	write_bytes(&json, "value", view_text(hex));
	write_number(&json, "lease", lease);
	end_operation(&json);
	json_end(&json);
	return end_body(&json);
}

const char *etcd_watch_body(char *body, const char *prefix)
{
	struct json json = json_of(body, ETCD_BODY_MAX);
	json_object(&json, NULL);
	json_object(&json, "create_request");
	write_key(&json, "key", prefix, "head");
	write_key(&json, "range_end", prefix, "leader0"); /* after both keys */
	json_end(&json);
	return end_body(&json);
}

/* ---- answers ---- */

/* Read digits. Return their end, or NULL if they are no number from 1 to
 * `most`. */
static const char *read_digits(
	const char *text, uint64_t most, uint64_t *number)
{
	char *end;
	errno = 0;
	*number = strtoull(text, &end, 10);
	bool is_valid = text[0] >= '0' && text[0] <= '9' && errno == 0 &&
			*number > 0 && *number <= most;
	return is_valid ? end : NULL;
}

uint64_t etcd_number(const cJSON *object, const char *name)
{
	uint64_t number;
	const char *text =
		cJSON_GetStringValue(cJSON_GetObjectItem(object, name));
	const char *end =
		text == NULL ? NULL : read_digits(text, INT64_MAX, &number);
	return end == NULL || *end != '\0' ? 0 : number;
}

/* Return the keys of the answer to one read: NULL if there are none. */
static const cJSON *range_of(const cJSON *answer, int at)
{
	const cJSON *all = cJSON_GetObjectItem(answer, "responses");
	const cJSON *one = cJSON_GetObjectItem(
		cJSON_GetArrayItem(all, at), "response_range");
	return cJSON_GetArrayItem(cJSON_GetObjectItem(one, "kvs"), 0);
}

/* Decode a text in base64. Return the number of bytes, or 0. */
static size_t read_bytes(
	const cJSON *object, const char *name, void *out, size_t size)
{
	size_t used;
	const char *text =
		cJSON_GetStringValue(cJSON_GetObjectItem(object, name));
	if (text == NULL || sodium_base642bin(out, size, text, strlen(text),
				    NULL, &used, NULL, BASE64) != 0)
		return 0;
	return used;
}

static bool read_head(const cJSON *key, const struct etcd_request *request,
	struct etcd_answer *answer)
{
	char text[HEAD_MAX + 1];
	if (key == NULL) { /* there is no block yet */
		answer->head = request->since;
		if (request->from == request->since)
			answer->head_hash = request->hash;
		return true;
	}
	size_t size = read_bytes(key, "value", text, sizeof(text) - 1);
	text[size] = '\0';
	const char *end = read_digits(text, HEIGHT_MAX, &answer->head);
	return end != NULL && *end == ' ' &&
	       hex_decode(answer->head_hash.bytes, HASH_SIZE, end + 1) ==
		       ERR_OK;
}

static bool read_leader(
	const cJSON *key, struct etcd_answer *answer, uint64_t *lease)
{
	char text[2 * KEY_SIZE + 1];
	answer->term = etcd_number(key, "mod_revision");
	*lease = etcd_number(key, "lease");
	if (key == NULL)
		return true; /* no node leads */
	size_t size = read_bytes(key, "value", text, sizeof(text) - 1);
	text[size] = '\0';
	return answer->term > 0 && answer->term <= HEIGHT_MAX &&
	       hex_decode(answer->leader.bytes, KEY_SIZE, text) == ERR_OK;
}

/* Read the blocks up to the head. Later ones can be left over if somebody has
 * set the head back. */
static void read_blocks(
	const cJSON *key, const char *prefix, struct etcd_result *out)
{
	uint8_t *at = out->bytes;
	for (; key != NULL && out->block_count < ENGINE_ATTACH_MAX;
		key = key->next) {
		char name[KEY_MAX + 1];
		size_t size = read_bytes(key, "key", name, KEY_MAX);
		name[size] = '\0';
		const char *digits = name + strlen(prefix) + strlen("block/");
		if (digits >= name + size ||
			strtoull(digits, NULL, 10) > out->answer.head)
			return;
		size = read_bytes(key, "value", at, BLOCK_BYTES_MAX);
		out->blocks[out->block_count++] = view_of(at, size);
		at += size;
	}
}

/* Return the name of a malformed key, or NULL. */
static const char *read_keys(const cJSON *answer,
	const struct etcd_request *request, struct etcd_answer *out,
	uint64_t *lease)
{
	if (!read_head(range_of(answer, 0), request, out))
		return "head";
	if (!read_leader(range_of(answer, 1), out, lease))
		return "leader";
	return NULL;
}

struct etcd_result *etcd_read_view(const cJSON *answer, const char *prefix,
	const struct etcd_request *request, uint64_t *lease,
	char why[ETCD_WHY_MAX])
{
	char name[EPOCH_KEY_MAX];

	if (cJSON_GetArraySize(cJSON_GetObjectItem(answer, "responses")) != 3) {
		snprintf(
			why, ETCD_WHY_MAX, "it does not contain three results");
		return NULL;
	}

	const cJSON *first = range_of(answer, 2);
	size_t room = 0;
	for (const cJSON *key = first;
		key != NULL && room < ENGINE_ATTACH_MAX * BLOCK_BYTES_MAX;
		key = key->next)
		room += BLOCK_BYTES_MAX;
	struct etcd_result *out = calloc(1, sizeof(*out) + room);
	CHECK(out != NULL);

	const char *wrong = read_keys(answer, request, &out->answer, lease);
	if (wrong != NULL) {
		wrong = epoch_key(name, wrong, request->since);
		snprintf(why, ETCD_WHY_MAX,
			"a key has an impossible value. If this is the right "
			"etcd, run etcdctl del %s%s",
			prefix, wrong);
		free(out);
		return NULL;
	}

	out->answer.ok = true;
	read_blocks(first, prefix, out);
	return out;
}
