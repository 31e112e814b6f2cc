/* node/rpc/evaluators.c -- see evaluators.h. */
#include "node/rpc/evaluators.h"

#include <stdio.h>
#include <string.h>

#include "base/hex.h"
#include "clock/clock.h"
#include "service/log.h"

const char *evaluators_set_keys(struct named_evaluators *self, const char *text)
{
	while (*(text += strspn(text, " ,")) != '\0') {
		size_t size = strcspn(text, " ,");
		char digits[2 * KEY_SIZE + 2];
		struct key key;

		snprintf(digits, sizeof(digits), "%.*s", (int)size, text);
		if (hex_decode(key.bytes, KEY_SIZE, digits) != ERR_OK ||
			!key_is_valid(&key))
			return "expected an evaluator's public key as 64 hex "
			       "digits, without its address";
		if (self->count == EVALUATORS_EVALUATORS_MAX)
			return "more than 8 evaluators are given; remove some";
		self->all[self->count++].key = key;
		text += size;
	}
	return NULL;
}

static enum err take_address(
	struct named_evaluator *evaluator, struct view text, time_ms now)
{
	char address[ENDPOINT_SIZE], key[2 * KEY_SIZE + 1];
	struct endpoint endpoint;

	if (endpoint_parse(&endpoint, text, ENDPOINT_CONNECT) != NULL)
		return ERR_TEXT;

	if (strcmp(endpoint_print(address, &endpoint), evaluator->address) !=
			0 &&
		now >= evaluator->log_at) {
		log_info("node", "the evaluator %.8s is at %s",
			hex_encode(key, view_of(&evaluator->key, KEY_SIZE)),
			address);
		evaluator->log_at = now + 1000;
	}
	endpoint_print(evaluator->address, &endpoint);
	evaluator->announced_at = now;
	return ERR_OK;
}

enum err serve_evaluators(struct node_chain *chain, const struct query *query)
{
	struct node *node = chain->node;
	struct server *server = &node->server;
	struct view announced = query->evaluators.announce;
	struct evaluators answer = {0};
	time_ms now = clock_monotonic();

	for (size_t i = 0; i < node->evaluators->count; i++) {
		struct named_evaluator *each = &node->evaluators->all[i];
		struct record_party party;

		if (!state_party(io_ledger(chain->io), &each->key, &party))
			continue;
		if (announced.size > 0 &&
			key_equal(&each->key, &query->sender)) {
			enum err err = take_address(each, announced, now);
			if (err != ERR_OK)
				return err;
		}

		uint64_t age = (uint64_t)(now - each->announced_at);
		answer.evaluators[answer.evaluators_count++] =
			(struct evaluator_entry){
				.key = each->key,
				.request = view_text(each->address),
				.age = each->address[0] == '\0' ||
						       age > UINT32_MAX
					       ? UINT32_MAX
					       : age,
			};
	}

	server_answer(server, &query->origin, MESSAGE_EVALUATORS,
		evaluators_encode(server->body, sizeof(server->body), &answer));
	return ERR_OK;
}
