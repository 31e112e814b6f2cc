/* calls/tx_error.c -- see tx_error.h. */
#include "calls/tx_error.h"

#include <stdio.h>
#include <string.h>

#include "calls/refusal_facts.h"
#include "client/host.h"
#include "contract/rule_changes.h"

enum { STATUS_MS = 3000 };

static bool has_operation(const struct perch_tx *tx, unsigned kind)
{
	for (size_t i = 0; i < tx->op_count; i++) {
		if (tx->ops[i].kind == kind)
			return true;
	}
	return false;
}

/* ---- refusals ---- */

static void set_japanese(struct perch_call *call, const char *text)
{
	snprintf(call->error.text_ja, sizeof(call->error.text_ja), "%s", text);
}

static const char *name_cause(char out[CAUSE_TEXT_SIZE], unsigned kind,
	struct view body, const struct perch_outcome *outcome, bool is_japanese)
{
	struct refusal_facts facts = {0};

	refusal_facts_add_details(&facts, outcome, is_japanese);
	refusal_facts_add_outcome(&facts, outcome);
	refusal_facts_add_op(&facts, kind, body);
	return cause_text(
		out, (enum refusal)outcome->code, facts.text, is_japanese);
}

bool tx_fail_operation(struct perch_call *call, int index, unsigned kind,
	struct view body, const struct perch_outcome *outcome)
{
	struct perch_error *error = &call->error;
	char text[CAUSE_TEXT_SIZE];

	call_fail(call, PERCH_REFUSED, perch_refusal_name(outcome->code), "%s",
		name_cause(text, kind, body, outcome, false));
	set_japanese(call, name_cause(text, kind, body, outcome, true));

	error->operation = index;
	error->outcome = *outcome;
	error->outcome.details.data = error->details;
	if (outcome->details.size > 0)
		memcpy(error->details, outcome->details.data,
			outcome->details.size);
	if (outcome->former.body.size > 0)
		error->outcome.former.body.data =
			error->details +
			(outcome->former.body.data - outcome->details.data);
	return false;
}

/* Return the protocol version that a node reports, or 0. */
static uint64_t ask_version(struct perch_call *call, size_t node)
{
	struct perch_event event;
	uint64_t request;

	time_ms deadline = call_limit(call, STATUS_MS);
	bool has_status =
		call_await(call, perch_ask_status(call->client, node, &request),
			&request, &event);
	call->deadline = deadline;

	for (size_t i = 0; has_status && i < event.status->chains_count; i++) {
		const struct perch_chain_status *chain =
			&event.status->chains[i];

		if (chain->chain == perch_network_of(call->client)->chain)
			return perch_status_number(chain, "protocol_version");
	}
	return 0;
}

/* An older ledger refuses the newest operations as malformed. */
static bool check_protocol(struct perch_call *call, const struct perch_tx *tx)
{
	struct perch_node_info node;
	uint64_t version = 0;

	for (int i = 0; version == 0 && perch_node_at(call->client, i, &node);
		i++) {
		if (node.link == PERCH_UP)
			version = ask_version(call, (size_t)i);
	}
	if (version == 0 || version >= PROTOCOL_NEWEST)
		return true;
	return call_fail(call, PERCH_REFUSED, "protocol_version",
		"%sthe network has protocol version %u, and this client needs "
		"version %d; ask the authority to raise the version "
		"(run/docs/operating/upgrade.md)",
		has_operation(tx, PERCH_OP_ABORT_TAKE_OFF)
			? "the aircraft may start: stay clear. "
			: "",
		(unsigned)version, PROTOCOL_NEWEST);
}

bool tx_check_receipt(struct perch_call *call, const struct perch_tx *tx,
	const struct perch_tx_status *status)
{
	if (status->code != REFUSAL_GRANTED) {
		call_fail(call, PERCH_REFUSED, perch_refusal_name(status->code),
			"%s", perch_refusal_text(status->code, "en"));
		set_japanese(call, perch_refusal_text(status->code, "ja"));
		return false;
	}

	for (size_t i = 0; tx->mode == PERCH_ALL && i < tx->op_count; i++) {
		const struct perch_outcome *outcome = &status->ops[i];

		if (outcome->code == REFUSAL_GRANTED ||
			outcome->code == REFUSAL_ROLLED_BACK)
			continue;
		return (outcome->code != REFUSAL_MALFORMED ||
			       check_protocol(call, tx)) &&
		       tx_fail_operation(call, (int)i, tx->ops[i].kind,
			       view_of(tx->ops[i].body, tx->ops[i].size),
			       outcome);
	}
	return true;
}

/* ---- unknown outcomes ---- */

static const char *advice_for(const struct perch_tx *tx, bool may_have_arrived)
{
	if (has_operation(tx, PERCH_OP_ABORT_TAKE_OFF))
		return "the aircraft may start: stay clear, and call abort() "
		       "again";
	if (!may_have_arrived)
		return "repeat the same call";
	if (has_operation(tx, PERCH_OP_REQUEST_CLEARANCE))
		return "the aircraft may start: stay clear, and call abort() "
		       "or "
		       "resume()";
	if (has_operation(tx, PERCH_OP_STOP_PAD))
		return "the pad might not have been stopped: stay clear, and "
		       "call resume()";
	return "do not book again: call resume()";
}

bool tx_fail_unknown(struct perch_call *call, const struct perch_tx *tx,
	const char *source, bool may_have_arrived)
{
	const struct perch_error *cause = &call->error;
	const char *advice = advice_for(tx, may_have_arrived);

	if (!may_have_arrived)
		return call_fail(call, PERCH_NOT_SENT, cause->code,
			"%s was not sent by this call, so %s. %s", source,
			advice, cause->text);
	return call_fail(call,
		cause->kind == PERCH_INTERRUPTED ? PERCH_INTERRUPTED
						 : PERCH_OUTCOME_UNKNOWN,
		cause->code, "the outcome is not known yet, so %s. %s", advice,
		cause->text);
}
