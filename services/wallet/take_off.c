/* wallet/take_off.c -- abort a take-off, and decide whether its aircraft may
 * still start.
 */
#include "take_off.h"

#include <string.h>

#include "base/check.h"
#include "service/process.h"

enum { EXIT_WAIT_MS = 5000 };

void take_off_write_abort(struct perch_tx *tx, const struct perch_id *id)
{
	perch_tx_start(tx, PERCH_ALL);
	CHECK(perch_tx_abort_take_off(tx, id) == PERCH_OK);
}

static const char *warning_of(const struct result *result)
{
	if (result->exit_code == EXIT_GRANTED)
		return N_(
			"The aircraft may start. Stay clear. The port has not "
			"yet measured that it stays; repeat `perch-wallet "
			"abort` to ask again. If another leg of this aircraft "
			"has a request, abort that, too.");
	if (strcmp(result->reason, "airborne") == 0)
		return N_("The aircraft may be in the air. Ask for a clearance "
			  "to land, or declare an emergency.");
	return N_("The aircraft may start, or may have left. Stay clear. No "
		  "abort is confirmed: stop the aircraft with its own "
		  "controls, and see `perch-wallet status`.");
}

struct start_verdict take_off_after_abort(
	const struct wallet *wallet, const struct result *result)
{
	/* The receipt has the slot only if no clearance can be in use. */
	if (result->exit_code == EXIT_GRANTED &&
		result->status == PERCH_FINAL &&
		result->tx_status->ops[0].has_slot)
		return (struct start_verdict){
			.text = wallet_localize(wallet,
				"The port will not start this take-off without "
				"a new request.")};

	return (struct start_verdict){
		.text = wallet_localize(wallet, warning_of(result)),
		.may_start = true};
}

struct start_verdict take_off_abort_at_exit(
	struct wallet *wallet, const struct perch_id *id)
{
	struct result result = {.exit_code = EXIT_UNKNOWN, .reason = "timeout"};
	int64_t until = perch_now() + EXIT_WAIT_MS, left;
	struct perch_event event = {0};
	struct perch_tx tx;
	uint64_t request;

	while (signals_take(wallet->signals) != 0)
		continue;
	take_off_write_abort(&tx, id);
	if (perch_submit(wallet->client, &tx, PERCH_FINAL, &request) !=
		PERCH_OK)
		return take_off_after_abort(wallet, &result);

	/* wallet_wait cannot wait beside the request that was interrupted. */
	while (event.type != PERCH_EVENT_WAKE &&
		(left = until - perch_now()) > 0) {
		perch_next(wallet->client, &event, left);
		if (event.type == PERCH_EVENT_TX_STATUS &&
			event.request == request && event.failure == NULL) {
			result = wallet_result_of(wallet, event.tx_status);
			break;
		}
	}
	return take_off_after_abort(wallet, &result);
}
