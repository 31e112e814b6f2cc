/* calls/readiness.c -- heartbeats and readiness as complete calls
 * (schemas/protocol.md, "Readiness and the lease").
 */
#include <perch/reading.h>

#include "client/call.h"
#include "po/po.h"

static bool check_verdict(struct perch_call *call, enum perch_err err)
{
	if (err == PERCH_OK)
		return true;
	if (err == PERCH_ERR_TIMEOUT)
		return call_fail(call, PERCH_NO_ANSWER, "timeout",
			N_("too few voters answer, or their answers differ; "
			   "check that the nodes are up"));
	if (err == PERCH_ERR_NOT_FOUND)
		return call_fail(call, PERCH_REFUSED, "not_found",
			N_("no live reservation has this id; check the id and "
			   "its state"));
	return call_fail_with(call, err);
}

/* Read the verdict about a port, or with NULL about a reservation's flight. */
static bool read_verdict(struct perch_call *call, const char *port,
	const struct perch_id *reservation, struct perch_port_verdict *out)
{
	CALL_SCOPE(call);
	struct perch *client = call->client;

	do {
		uint64_t height = call_memory(call)->final_height;
		enum perch_err err =
			port != NULL ? perch_read_readiness(client, port, out)
				     : perch_read_destination(client,
					       reservation, height, out);

		if (check_verdict(call, err))
			return call_may_go_on(call);
	} while (call->error.kind == PERCH_NO_ANSWER && call_may_retry(call));
	return false;
}

bool perch_port_readiness(struct perch_call *call, const char *port,
	struct perch_port_verdict *out)
{
	return read_verdict(call, port == NULL ? "" : port, NULL, out);
}

bool perch_flight_readiness(struct perch_call *call,
	const struct perch_id *reservation, struct perch_port_verdict *out)
{
	return read_verdict(call, NULL, reservation, out);
}

bool perch_heartbeat(struct perch_call *call, struct perch_tenure *tenure,
	enum perch_port_state state, bool *is_granted)
{
	CALL_SCOPE(call);
	int64_t until = tenure->until;
	enum perch_err err = perch_send_heartbeat(call->client, tenure, state);

	if (err != PERCH_OK && err != PERCH_ERR_TIMEOUT)
		return call_fail_with(call, err);
	*is_granted = tenure->until != until;
	return call_may_go_on(call);
}
