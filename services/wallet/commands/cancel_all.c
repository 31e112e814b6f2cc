/* wallet/commands/cancel_all.c -- `cancel-all`: free the slots of an operator
 * that has left.
 *
 * Unlike `terminate`, `cancel` is refused for a flight that has begun since the
 * evaluator has listed it.
 */
#include <string.h>

#include "contract/contract.h"
#include "contract/field_flight.h"
#include "contract/suspension.h"
#include "wallet/policy.h"
#include "wallet/lookup.h"

static const struct setting own[] = {
	{"party", "KEY", "public key of the operator", NULL, true},
	{0},
};

/* The other half of each cancellation in the transaction, or its own id. */
static struct perch_id halves[PERCH_OPS_MAX];

/* A line's own `pair` stays after a `split`. */
static bool ends_with_half(const struct perch_tx *tx, const struct perch_id *id)
{
	for (size_t i = 0; i < tx->op_count; i++) {
		if (memcmp(&halves[i], id, sizeof(*id)) == 0)
			return true;
	}
	return false;
}

/* Add a cancellation, unless the aircraft may be flying. A flight's landing
 * ends with its take-off. Return an exit code. */
static int add_line(struct wallet *wallet, struct perch_tx *tx,
	const struct perch_logged_flight *line, const struct perch_key *party)
{
	struct perch_reservation found;

	if ((line->state != PERCH_HELD && line->state != PERCH_CONFIRMED) ||
		ends_with_half(tx, &line->reservation))
		return EXIT_GRANTED;

	int code = lookup_proved(
		wallet, &line->reservation, &found, PROVED_CURRENT);
	if (code != EXIT_GRANTED || found.state >= PERCH_WAITLISTED ||
		memcmp(&found.operator_key, party, sizeof(*party)) != 0 ||
		reservation_may_be_flying(found.state, found.flags) ||
		field_flight_is_due(found.state, found.movement, found.has_pair,
			found.start - perch_now()) ||
		(found.has_pair && found.movement == PERCH_ARRIVAL))
		return code;

	halves[tx->op_count] = found.has_pair ? found.pair : found.id;
	return perch_tx_cancel(tx, &found.id) == PERCH_OK ? EXIT_GRANTED
							  : EXIT_USAGE;
}

/* Read the operator's flight log until the transaction is full. */
static int add_log(struct wallet *wallet, struct perch_tx *tx,
	const struct perch_key *party)
{
	static struct perch_flight_log page;
	int64_t now = perch_now();
	uint8_t cursor[32];
	struct perch_bytes next = {cursor, 0};
	struct perch_event event;
	uint64_t request;

	do {
		enum perch_err err = perch_ask_flight_log(wallet->client, party,
			NULL, NULL, now - LOCAL_DAY_MS,
			now + HORIZON_MS + LOCAL_DAY_MS, next, &request);
		int code = policy_await(wallet, err, &request, &event);
		if (code != EXIT_GRANTED)
			return code;

		/* The next request overwrites the client's copy. */
		page = *event.flight_log;
		next.size = page.next.size;
		if (next.size > 0)
			memcpy(cursor, page.next.data, next.size);

		for (size_t i = 0; i < page.flights_count; i++) {
			code = add_line(wallet, tx, &page.flights[i], party);
			if (code != EXIT_GRANTED ||
				tx->op_count == PERCH_OPS_MAX)
				return code;
		}
	} while (next.size > 0);
	return EXIT_GRANTED;
}

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_key party = wallet_key(wallet, "party");

	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVALUATOR);
	wallet_await_evaluator(wallet);
	perch_tx_start(tx, PERCH_EACH);

	int code = add_log(wallet, tx, &party);
	if (code == EXIT_GRANTED && tx->op_count == 0)
		return wallet_print_not_found(
			wallet, wallet_localize(wallet,
					"this operator has no reservation that "
					"can be cancelled"));
	if (tx->op_count == PERCH_OPS_MAX)
		wallet->granted = wallet_localize(wallet,
			"cancelled, but more may be left; repeat the command");
	return code;
}

const struct command command_cancel_all = {
	.name = "cancel-all",
	.group = GROUP_AUTHORITY,
	.summary = "free the slots of an operator that has left",
	.doc = "Cancel an operator's held and confirmed reservations, up to 64 "
	       "flights at a time. An aircraft that is in the air or on a pad "
	       "keeps its reservation, and so does one that may come from a "
	       "field within 30 minutes. Suspend the operator first, so that "
	       "each key of the authority signs the same list. This needs an "
	       "evaluator.",
	.examples = "  perch-wallet cancel-all --party b1c4... --config "
		    "authority.conf",
	.settings = own,
	.granted = N_("cancelled"),
	.write_tx = write_tx,
};
