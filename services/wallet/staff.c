/* wallet/staff.c -- see staff.h. */
#include "staff.h"

#include <stdio.h>

#include "base/check.h"

bool staff_has_key(struct wallet *wallet)
{
	struct perch_event event;
	uint64_t request;

	perch_set_timeout(wallet->client, STAFF_LOOKUP_MS);
	bool is_answered =
		perch_ask_party(wallet->client, NULL, &request) == PERCH_OK &&
		wallet_wait(wallet, request, &event) &&
		event.type == PERCH_EVENT_PARTY;
	perch_set_timeout(wallet->client, wallet->timeout_ms);
	return is_answered && event.party->role == PERCH_ROLE_CONTROLLER;
}

void staff_write_stop(struct wallet *wallet, struct perch_tx *tx,
	const struct perch_reservation *reservation, const char *reason)
{
	char *text;

	perch_tx_start(tx, PERCH_ALL);
	CHECK(perch_tx_stop_pad(tx, reservation->port, reservation->pad,
		      reason) == PERCH_OK);
	CHECK(asprintf(&text,
		      wallet_localize(wallet, "the pad is stopped; call the "
					      "pilot. When it is safe "
					      "again, run: perch-wallet "
					      "release-pad --port %s --pad "
					      "%s"),
		      reservation->port,
		      wallet_with_settings(wallet, reservation->pad)) > 0);
	wallet->granted = text;
}
