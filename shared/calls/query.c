/* calls/query.c -- see query.h. */
#include "calls/query.h"

#include <string.h>

#include "calls/evaluators.h"
#include "client/convert.h"
#include "client/host.h"
#include "wire/explain.h"
#include "wire/wire.h"

struct raw_query {
	const struct schema_rule *rule;
	struct view body;
	struct query_answer *out;
};

static bool is_for_evaluator(uint8_t type)
{
	return type >= MESSAGE_INQUIRE_QUERY &&
	       type != MESSAGE_EVALUATORS_QUERY &&
	       type != MESSAGE_READINESS_QUERY && type != MESSAGE_FEED_QUERY &&
	       type != MESSAGE_PRECOMMIT_QUERY;
}

static bool take_answer(const struct perch *client, struct query_answer *out)
{
	struct raw_answer raw = perch_raw_answer(client);

	*out = (struct query_answer){schema_of_message(raw.type), raw.body};
	return out->rule != NULL && schema_accepts(out->rule, out->body);
}

/* Return the height of an answer's block, or UINT64_MAX if it names none. */
static uint64_t height_of(const struct query_answer *answer)
{
	struct wire_reader reader = wire_reader_of(answer->body);

	if (strcmp(answer->rule->fields[0].name, "as_of") != 0)
		return UINT64_MAX;
	(void)wire_read_open(&reader, 1);
	(void)wire_read_open(&reader, 2);
	(void)wire_read_skip(&reader, 1); /* the chain */
	return wire_read_uint(&reader, UINT64_MAX);
}

static bool ask_evaluator(struct asking *asking, void *context)
{
	const struct raw_query *query = context;
	struct perch *client = asking->call->client;
	struct perch_event event;
	uint64_t request;

	if (!asking_await(asking,
		    perch_ask_raw(client, RAW_EVALUATOR, query->rule->message,
			    query->body, &request),
		    &request, &event))
		return false;
	if (!take_answer(client, query->out))
		return asking_reject(asking, "a malformed answer");
	return asking_is_current(asking, height_of(query->out));
}

static bool ask_node(struct perch_call *call, const struct raw_query *query)
{
	struct perch_event event;
	uint64_t request;

	if (!call_await(call,
		    perch_ask_raw(call->client, RAW_ANY_NODE,
			    query->rule->message, query->body, &request),
		    &request, &event))
		return false;
	return take_answer(call->client, query->out) ||
	       call_fail(call, PERCH_UNPROVED, "encoding",
		       "the node sent a malformed answer; report this to the "
		       "node's operator");
}

static bool ask_tx(struct perch_call *call, const struct raw_query *query)
{
	struct perch_event event;
	struct perch_key wallet;
	struct perch_id id;
	struct tx_query in;
	uint64_t request;

	enum perch_err err = (enum perch_err)tx_query_decode(&in, query->body);
	if (err == PERCH_OK) {
		convert_key(&wallet, &in.wallet);
		convert_id(&id, &in.id);
		err = perch_ask_tx(call->client, &wallet, &id, &request);
	}
	if (!call_await(call, err, &request, &event))
		return false;

	*query->out =
		(struct query_answer){schema_of_message(MESSAGE_TX_STATUS),
			perch_encode_status(call->client, event.tx_status)};
	return true;
}

bool query_ask(struct perch_call *call, const struct schema_rule *rule,
	struct view body, struct query_answer *out)
{
	struct raw_query query = {rule, body, out};

	if (is_for_evaluator(rule->message))
		return evaluators_ask(call, call_memory(call)->final_height,
			ask_evaluator, &query);
	return rule->message == MESSAGE_TX_QUERY ? ask_tx(call, &query)
						 : ask_node(call, &query);
}
