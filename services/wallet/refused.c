/* wallet/refused.c -- names the cause of a refused transaction. */
#include "wallet/refused.h"

#include "calls/refusal_facts.h"
#include "calls/reservation.h"
#include "wire/wire.h"

enum { LOOKUP_MS = 500 };

static char message[CAUSE_TEXT_SIZE];

/* `reservation`: NULL if its state is unknown. */
static void write_message(const struct wallet *wallet,
	const struct perch_tx *tx, const struct perch_tx_status *tx_status,
	const struct perch_reservation *reservation)
{
	size_t index = tx_find_refused(tx_status);
	struct refusal_facts facts = {0};

	refusal_facts_add_outcome(&facts, &tx_status->ops[index]);
	refusal_facts_add_op(&facts, tx->ops[index].kind,
		view_of(tx->ops[index].body, tx->ops[index].size));
	if (reservation != NULL)
		refusal_facts_add_reservation(&facts, reservation);
	cause_text(message, (enum refusal)tx_status->ops[index].code,
		facts.text, wallet->japanese);
}

struct result refused_result_of(const struct wallet *wallet,
	const struct perch_tx *tx, const struct perch_tx_status *tx_status)
{
	struct result result = wallet_result_of(wallet, tx_status);
	if (result.exit_code != EXIT_REFUSED ||
		tx_status->op_count != tx->op_count)
		return result;

	/* A port's rule and a wrong expression have their own texts. */
	size_t index = tx_find_refused(tx_status);
	if (index == tx->op_count || tx_status->ops[index].has_rule ||
		tx_status->ops[index].has_fault)
		return result;

	write_message(wallet, tx, tx_status, NULL);
	result.text = message;
	return result;
}

/* Read the reservation that the first operation names, if that changes a
 * booking. */
static bool read_booking_id(const struct perch_tx *tx, struct perch_id *id)
{
	unsigned kind = tx->ops[0].kind;
	struct wire_reader reader =
		wire_reader_of(view_of(tx->ops[0].body, tx->ops[0].size));

	if (kind != PERCH_OP_CONFIRM && kind != PERCH_OP_AMEND &&
		kind != PERCH_OP_CANCEL && kind != PERCH_OP_SPLIT)
		return false;

	wire_read_list(&reader, 1, PERCH_OP_BYTES_MAX);
	wire_read_fixed(&reader, (uint8_t *)id, sizeof(*id));
	return true;
}

/* Read a reservation as it was during a block. False: that is unknown, also if
 * this block has changed the reservation. */
static bool read_during(struct perch_call *call, const struct perch_id *id,
	uint64_t height, struct perch_reservation *out)
{
	CALL_SCOPE(call);
	[[gnu::cleanup(transitions_free)]] struct past_changes history = {0};

	call_note_height(call, height);
	if (!transitions_ask(call, id, &history))
		return false;

	for (size_t i = history.count; i-- > 0;) {
		if (history.items[i].height <= height) {
			*out = history.items[i].reservation;
			return history.items[i].height < height;
		}
	}
	return false;
}

void refused_add_state(
	struct wallet *wallet, const struct perch_tx *tx, struct result *result)
{
	struct perch_reservation reservation = {0};
	struct perch_id id;

	/* A later operation sees a state that the earlier ones have changed. */
	if (result->text != message || result->tx_status == NULL ||
		result->status != PERCH_FINAL || wallet->is_dry_run ||
		wallet->is_urgent || !wallet_has_evaluator(wallet) ||
		(result->tx_status->ops[0].code != REFUSAL_STATE &&
			result->tx_status->ops[0].code !=
				REFUSAL_UNKNOWN_RESERVATION) ||
		!read_booking_id(tx, &id))
		return;

	if (read_during(wallet_call_within(wallet, LOOKUP_MS), &id,
		    result->tx_status->height, &reservation))
		write_message(wallet, tx, result->tx_status, &reservation);
}
