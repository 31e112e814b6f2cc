/* wallet/commands/cancel.c -- `cancel`: cancel one reservation, or all
 * reservations that a transaction made.
 */
#include "wallet/lookup.h"
#include "wallet/turnaround.h"

#include <string.h>

#include "contract/contract.h"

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

static int write_tx(struct wallet *wallet, struct perch_tx *tx)
{
	struct perch_event event;
	bool is_tx = false;
	int code;
	struct perch_id id = wallet_id(wallet, wallet->options.args[0]);

	wallet_open(wallet, NEED_NODES | NEED_KEY);
	code = lookup_tx(wallet, NULL, &id, &event, &is_tx);
	if (code != EXIT_GRANTED)
		return code;
	perch_tx_start(tx, PERCH_EACH);
	if (is_tx && !cancel_all(tx, &id, perch_self(wallet->client),
			     event.tx_status))
		return wallet_print_not_found(wallet,
			"this transaction reserved nothing; see "
			"`perch-wallet status`");
	if (!is_tx && perch_tx_cancel(tx, &id) != PERCH_OK)
		return EXIT_USAGE;
	if (tx->op_count <= 2)
		return turnaround_cancel(wallet, tx, &id);
	return EXIT_GRANTED;
}

const struct command command_cancel = {
	.name = "cancel",
	.group = GROUP_RESERVE,
	.summary = "cancel a reservation",
	.doc = "Cancel a reservation. If it is part of a flight, both the "
	       "take-off and the landing are cancelled. ID is the id of the "
	       "reservation, or of the transaction that made it. A pad that "
	       "was held for the turnaround before the take-off is released. "
	       "Once the take-off is cleared, the aircraft may be in the air. "
	       "Its landing then cannot be cancelled until a port reports the "
	       "aircraft on the ground there, or until an hour after the "
	       "landing's window. See also `abort` and `end-flight`.",
	.words = "ID",
	.examples = "  perch-wallet cancel 5f0c... --config alice.conf",
	.granted = N_("cancelled"),
	.one_is_enough = true,
	.write_tx = write_tx,
};
