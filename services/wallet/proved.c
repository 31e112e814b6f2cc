/* wallet/proved.c -- see proved.h. */
#include "proved.h"

#include "calls/schedule.h"

enum port_read_result proved_read(struct wallet *wallet,
	struct proved_tries *tries, const struct perch_schedule **out,
	const char *port, struct period time)
{
	static struct perch_schedule schedule;
	struct perch_call *call = wallet_call(wallet);
	bool is_proved = schedule_ask_window(call, wallet->head.final_height,
		port, time.from, time.until, &schedule);

	*out = &schedule;
	tries->proof = (struct proved_source){
		is_proved, schedule.proof.height, schedule.evaluator};
	if (is_proved)
		return PORT_READ_PROVED;

	/* The evaluator has listed a reservation at this port and time. So if
	 * the port is unknown, or the query is invalid, the evaluator has
	 * invented that reservation. */
	return call->error.kind == PERCH_UNPROVED ||
			       call->error.kind == PERCH_INVALID ||
			       call_is_refused(call, "not_found")
		       ? PORT_READ_FALSE
		       : PORT_READ_UNPROVED;
}

void proved_note_list(struct proved_tries *tries,
	const struct perch_event *event, const struct perch_as_of *as_of)
{
	if (!tries->list.is_known)
		tries->list = (struct proved_source){
			true, as_of->height, event->evaluator};
}

bool proved_may_retry(struct wallet *wallet, struct proved_tries *tries,
	enum port_read_result *result)
{
	const struct proved_source list = tries->list, proof = tries->proof;
	struct perch_node_info other;

	if (*result != PORT_READ_FALSE)
		return false;
	if (proof.is_known && proof.height > list.height)
		*result = PORT_READ_OUTDATED;
	else if (!perch_evaluator_at(wallet->client, ++tries->failures, &other))
		return false;
	if (++tries->count == PROVED_TRIES_MAX)
		return false;

	/* Switch away from the evaluator that gave the list, unless
	 * proved_window has done so already. */
	if (!proof.is_known || proof.evaluator == list.evaluator)
		(void)perch_switch_evaluator(wallet->client);
	tries->list = tries->proof = (struct proved_source){0};
	wallet_await_evaluator(wallet);
	return true;
}

const char *proved_word(enum port_read_result result)
{
	return result == PORT_READ_FALSE      ? perch_err_name(PERCH_ERR_ROOT)
	       : result == PORT_READ_OUTDATED ? "busy"
					      : "interrupted";
}

const char *proved_text(
	const struct wallet *wallet, enum port_read_result result)
{
	if (result == PORT_READ_FALSE)
		return wallet_localize(wallet,
			"the evaluator's answer is not what the ledger "
			"proves; do not use it");
	if (result == PORT_READ_OUTDATED)
		return wallet_localize(wallet,
			"the timetable changed while it was being verified; "
			"try again");
	return wallet_localize(wallet,
		"the command was interrupted, or the evaluator gave no "
		"current answer; nothing was sent, so run it again");
}
