/* wallet/ledger/diversion.c -- see diversion.h. */
#include "diversion.h"

#include "calls/place_list.h"
#include "wallet/lookup.h"

bool diversion_read(struct wallet *wallet, struct place_list *out,
	const struct perch_reservation *landing)
{
	struct place_question question = {.is_japanese = wallet->japanese};

	return place_list_read(
		wallet_call(wallet), out, &question, landing, false);
}

static int print_silence(const struct wallet *wallet)
{
	return wallet_print_error(wallet, EXIT_UNKNOWN, "timeout",
		wallet_localize(wallet,
			"the evaluator does not answer, and nothing was sent; "
			"`go-around` and `emergency` work without it if you "
			"give "
			"--port and --pad"));
}

int diversion_list(struct wallet *wallet, struct place_list *out,
	const struct perch_id *id, const struct wallet_place *only)
{
	struct place_question question = {.is_japanese = wallet->japanese};
	struct perch_reservation named;

	if (wallet_evaluator_is_silent)
		return print_silence(wallet);

	int code = lookup_reservation(wallet, id, &named, NULL);
	if (code != EXIT_GRANTED)
		return code;

	if (only != NULL) {
		question.only_port = only->port;
		question.only_pad = only->pad;
	}

	struct perch_call *call = wallet_call(wallet);
	if (place_list_read(call, out, &question, &named, true))
		return EXIT_GRANTED;
	if (call->error.kind != PERCH_NO_ANSWER)
		return wallet_print_call_error(wallet);
	return print_silence(wallet);
}
