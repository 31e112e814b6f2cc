/* wallet/commands/cancel_all.c -- `cancel-all`: free the slots of an operator
 * that has left.
 *
 * Unlike `terminate`, `cancel` is refused for a flight that has begun since the
 * evaluator has listed it.
 */
#include "calls/fetch.h"
#include "contract/contract.h"
#include "contract/field_flight.h"
#include "contract/suspension.h"
#include "plan/grow.h"
#include "wallet/lookup.h"

static const struct setting own[] = {
	{"party", "KEY", "public key of the operator", NULL, true},
	{0},
};

/* The reservations to cancel, in an order that is the same for each key of the
 * authority. */
struct cancellations {
	struct plan_window *windows; /* owned */
	size_t count;
};

static int by_start(const void *first, const void *second)
{
	const struct plan_window *a = first, *b = second;

	if (a->start != b->start)
		return a->start < b->start ? -1 : 1;
	return memcmp(&a->id, &b->id, sizeof(a->id));
}

/* Prove the reservations that the operator's flight log lists as unused. */
static bool prove_listed(struct cancellations *list, struct fetcher *fetch)
{
	struct perch_logged_flight *lines;
	size_t count = fetch_live_lines(fetch, &lines, "", perch_now());

	list->count = 0;
	for (size_t i = 0; i < count; i++) {
		if (lines[i].state > PERCH_CONFIRMED)
			continue;

		struct plan_window *window = APPEND(list->windows, list->count);
		window->id = lines[i].reservation;
		window->start = lines[i].start;
		memcpy(window->port, lines[i].port, sizeof(window->port));
	}
	free(lines);
	return !fetch->has_failed &&
	       fetch_proofs(fetch, list->windows, list->count);
}

/* False if the aircraft may be flying. A landing ends with its take-off. */
static bool may_cancel(const struct perch_reservation *proved)
{
	return proved != NULL && proved->state < PERCH_WAITLISTED &&
	       !reservation_may_be_flying(proved->state, proved->flags) &&
	       !field_flight_is_due(proved->state, proved->movement,
		       proved->has_pair, proved->start - perch_now()) &&
	       !(proved->has_pair && proved->movement == PERCH_ARRIVAL);
}

/* False: wallet->call has the error. */
static bool list_cancellations(struct cancellations *list,
	struct wallet *wallet, struct perch_key party)
{
	struct own_company company = {party, .has_own_key = true};
	struct perch_call *call = wallet_call(wallet);
	struct fetcher fetch;
	size_t kept = 0;
	bool is_proved;

	fetch_open(&fetch, call, &company, wallet->head);
	do
		is_proved = prove_listed(list, &fetch);
	while (!is_proved && call->error.kind == PERCH_UNPROVED &&
		fetch_retry(&fetch));

	for (size_t i = 0; is_proved && i < list->count; i++) {
		if (may_cancel(
			    plan_find_own(fetch.facts, &list->windows[i].id)))
			list->windows[kept++] = list->windows[i];
	}
	list->count = kept;
	if (kept > 1)
		qsort(list->windows, kept, sizeof(*list->windows), by_start);
	fetch_close(&fetch);
	return is_proved;
}

/* Stop at the first transaction that is not granted. With --json, print one
 * result, which also has the receipts of the earlier transactions. */
static int send_all(struct wallet *wallet, const struct cancellations *list)
{
	static struct perch_tx tx;
	struct perch_outcome *earlier = NULL;
	size_t count = 0;
	struct result result;

	for (size_t next = 0;;) {
		perch_tx_start(&tx, PERCH_EACH);
		while (next < list->count && tx.op_count < PERCH_OPS_MAX)
			CHECK(perch_tx_cancel(&tx, &list->windows[next++].id) ==
				PERCH_OK);

		result = wallet_send(wallet, &tx);
		const struct perch_tx_status *status = result.tx_status;
		if (next == list->count ||
			(status != NULL ? result.exit_code != EXIT_GRANTED
					: result.status < wallet->wait))
			break;
		for (size_t i = 0; status != NULL && i < status->op_count; i++)
			*APPEND(earlier, count) = status->ops[i];
		if (!wallet->json)
			(void)wallet_print_result(wallet, &result);
	}

	result.earlier = earlier;
	result.earlier_count = count;
	int code = wallet_finish(wallet, &tx, &result);
	free(earlier);
	return code;
}

static int run_command(struct wallet *wallet)
{
	struct perch_key party = wallet_key(wallet, "party");
	struct cancellations list = {};
	int code;

	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVALUATOR);
	if (!wallet_catch_up(wallet) ||
		!list_cancellations(&list, wallet, party))
		code = wallet_close(wallet, wallet_print_call_error(wallet));
	else if (list.count == 0)
		code = wallet_close(wallet,
			wallet_print_not_found(wallet,
				wallet_localize(wallet,
					"this operator has no reservation that "
					"can be cancelled")));
	else
		code = send_all(wallet, &list);
	free(list.windows);
	return code;
}

const struct command command_cancel_all = {
	.name = "cancel-all",
	.group = GROUP_AUTHORITY,
	.summary = "cancel the reservations of an operator that has left",
	.doc = "Cancel an operator's held and confirmed reservations, in "
	       "transactions of 64 flights. An aircraft that is in the air or "
	       "on a pad keeps its reservation, and so does an aircraft that "
	       "may arrive within 30 minutes from outside any port. Suspend "
	       "the operator first, so that each key of the authority signs "
	       "the same list of reservations. This needs an evaluator.",
	.examples = "  perch-wallet cancel-all --party b1c4... --config "
		    "authority.conf",
	.settings = own,
	.granted = N_("cancelled"),
	.run = run_command,
};
