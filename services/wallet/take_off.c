/* wallet/take_off.c -- see take_off.h. */
#include "take_off.h"

#include <perch/flight.h>
#include <string.h>

#include "service/process.h"

enum { EXIT_WAIT_MS = 5000 };

static const char *warning_of(const char *failure)
{
	if (failure == NULL)
		return N_("The aircraft may start. Stay clear. The port has "
			  "not yet measured that the aircraft stays on the "
			  "pad; repeat `perch-wallet abort` to check again. If "
			  "another leg of this aircraft has a request, abort "
			  "that leg, too.");
	if (strcmp(failure, "airborne") == 0)
		return N_("The aircraft may be in the air. Ask for a clearance "
			  "to land, or declare an emergency.");
	return N_("The aircraft may start, or may have left. Stay clear. No "
		  "abort is confirmed: stop the aircraft with its own "
		  "controls, and see `perch-wallet status`.");
}

struct start_verdict take_off_verdict(
	const struct wallet *wallet, bool may_start, const char *failure)
{
	if (!may_start)
		return (struct start_verdict){
			.text = wallet_localize(wallet,
				"The port will not start this take-off without "
				"a new request.")};

	return (struct start_verdict){
		.text = wallet_localize(wallet, warning_of(failure)),
		.may_start = true};
}

struct start_verdict take_off_abort_at_exit(
	struct wallet *wallet, const struct perch_id *id)
{
	struct perch_call *call = wallet_call_within(wallet, EXIT_WAIT_MS);
	bool may_start;

	while (signals_take(wallet->signals) != 0)
		continue;

	bool is_granted = perch_abort(call, id, &may_start);
	return take_off_verdict(
		wallet, may_start, is_granted ? NULL : call->error.code);
}
