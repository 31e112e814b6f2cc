/* wallet/commands/cancel.c -- `cancel`: cancel one reservation, all
 * reservations that a transaction made, or a selection of flights.
 */
#include "wallet/ledger/selection.h"
#include "wallet/ledger/single.h"
#include "wallet/lookup.h"

#include <string.h>

#include "contract/contract.h"

static const struct setting own[] = {
	SETTINGS_SELECTION,
	{0},
};

/* False if an operation has changed an older reservation, as a turnaround does.
 */
static bool is_new(const struct perch_key *wallet,
	const struct perch_tx_status *tx_status, size_t index)
{
	struct key key;
	struct id id;

	memcpy(&key, wallet, sizeof(key));
	memcpy(&id, &tx_status->id, sizeof(id));
	id = reservation_id_of(&key, &id, index);
	return memcmp(&id, &tx_status->ops[index].reservation, sizeof(id)) == 0;
}

/* Add a cancel operation for each reservation that a transaction made. Return
 * false if it made none. The operations must be independent (PERCH_EACH):
 * cancelling a take-off also cancels its paired landing, so the second
 * operation is refused, which must not undo the first. */
static bool cancel_all(struct perch_tx *tx, struct perch_id *last,
	struct perch_key wallet, const struct perch_tx_status *tx_status)
{
	for (size_t i = 0; i < tx_status->op_count; i++) {
		const struct perch_outcome *op = &tx_status->ops[i];

		if (op->code != 0 || !op->has_slot || !op->has_reservation ||
			(tx_status->op_count > 1 &&
				!is_new(&wallet, tx_status, i)))
			continue;
		if (perch_tx_cancel(tx, &op->reservation) != PERCH_OK)
			return false;
		*last = op->reservation;
	}
	return tx->op_count > 0;
}

/* If `id` is a transaction's, it becomes that of its last reservation. */
static int write_bare(
	struct wallet *wallet, struct perch_tx *tx, struct perch_id *id)
{
	struct perch_event event;
	bool is_tx = false;
	int code = lookup_tx(wallet, NULL, id, &event, &is_tx);

	if (code != EXIT_GRANTED)
		return code;
	perch_tx_start(tx, PERCH_EACH);
	if (is_tx && !cancel_all(tx, id, perch_self(wallet->client),
			     event.tx_status))
		return wallet_print_not_found(wallet,
			"this transaction reserved nothing; see "
			"`perch-wallet status`");
	if (!is_tx && perch_tx_cancel(tx, id) != PERCH_OK)
		return EXIT_USAGE;
	return EXIT_GRANTED;
}

/* A closure or a rule can refuse the change of a stop. That must not prevent
 * the cancellation. Return as single_change does. */
static int send_either(struct single *single, const struct perch_tx *bare)
{
	struct wallet *wallet = planning_wallet(&single->planning);
	struct result *result = &single->result;

	if (single->is_planned && single->tx.op_count > 1) {
		*result = wallet_simulate_now(wallet, &single->tx);
		if (result->exit_code == EXIT_GRANTED)
			*result = wallet_send(wallet, &single->tx);
		if (result->exit_code != EXIT_REFUSED && !result->not_sent)
			return EXIT_GRANTED;
		if (wallet_check_signal(wallet) != EXIT_GRANTED)
			return EXIT_UNKNOWN;

		single->has_cost = false;
		fprintf(stderr, "%s: %s\n", wallet->program,
			wallet_localize(wallet,
				"the turnaround cannot be changed, so "
				"it stays booked and paid; only the "
				"flight is cancelled"));
	}

	single->tx = *bare;
	*result = wallet_send(wallet, &single->tx);
	return EXIT_GRANTED;
}

static int run_command(struct wallet *wallet)
{
	static struct perch_tx bare;
	const struct options *options = &wallet->options;

	if (wallet_text(wallet, "select") != NULL ||
		options_flag(options, "later-days"))
		return selection_run(
			wallet, (struct plan_request){PLAN_CANCEL});

	struct plan_selected selected = {wallet_id(wallet, options->args[0])};
	struct single single = {{wallet,
		{PLAN_CANCEL, .selected = &selected, .selected_count = 1,
			.holds_nights = true,
			.is_carried = options_flag(options, "carried-away")}}};
	wallet_open(wallet, NEED_NODES | NEED_KEY);
	int code = write_bare(wallet, &bare, &selected.id);

	/* Two operations are planned only if they are the halves of a flight.
	 */
	if (code == EXIT_GRANTED && bare.op_count <= 2)
		code = single_change(&single);
	if (single.is_planned && bare.op_count == 2 &&
		single.planning.plan.flights->wish.halves[1].port[0] == '\0')
		single.is_planned = single.has_cost = false;
	if (code == EXIT_GRANTED)
		code = send_either(&single, &bare);
	return single_finish(&single, code);
}

const struct command command_cancel = {
	.name = "cancel",
	.group = GROUP_RESERVE,
	.summary = "cancel a reservation, or many flights",
	.doc = "Cancel a reservation. If it is part of a flight, both the "
	       "take-off and the landing are cancelled. ID is the id of the "
	       "reservation, or of the transaction that made it. A pad that "
	       "was held for the turnaround before the take-off is released. "
	       "Once the take-off is cleared, the aircraft may be in the air. "
	       "Its landing then cannot be cancelled until a port reports that "
	       "the aircraft is on the ground at that port, or until an hour "
	       "after the landing's window. With --select or --later-days, ID "
	       "must be the id of a reservation, and the wallet first shows "
	       "the flights and the cost. The price limits and the options for "
	       "pads and overnight turnarounds apply only with one of these "
	       "two options. See also `abort` and `end-flight`.",
	.words = "ID",
	.examples = "  perch-wallet cancel 5f0c...\n"
		    "  perch-wallet cancel 5f0c... --later-days",
	.granted = N_("cancelled"),
	.one_is_enough = true,
	.settings = own,
	.run = run_command,
};
