/* evaluator/charges.c -- keeps the prices of reservations, for statements.
 *
 * A charge is the price in one receipt. The keys in the archive are:
 *
 *   'c' name number                          a charge
 *   'W' operator month start name number     the lists for statements
 *   'P' port month start name number
 *   'z' name                                 how the reservation has ended
 *   'k' key                                  the key that this one has replaced
 *
 * An id can be used again after its reservation has ended. So the name of a
 * reservation is its id and the height that made it. The number is the place of
 * the operation in the ledger.
 */
#include "evaluator.h"

#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "contract/policy.h"

enum {
	NAME_KEY_BYTES = 1 + ID_SIZE + 8,
	CHARGE_KEY_BYTES = NAME_KEY_BYTES + 8,
	MONTH_BYTES = ARCHIVE_PREFIX_MAX + 4,
	PLACE_BYTES = 8 + CHARGE_KEY_BYTES - 1, /* start, name and number */
	LIST_KEY_BYTES = MONTH_BYTES + PLACE_BYTES,
};

/* The value of a key 'z'. */
struct ending {
	uint8_t state, excused;
	uint8_t port[ARCHIVE_PREFIX_MAX];
};

static struct view name_key(uint8_t out[NAME_KEY_BYTES], char kind,
	const struct record_reservation *record)
{
	out[0] = (uint8_t)kind;
	memcpy(out + 1, &record->id, ID_SIZE);
	big_put64(out + 1 + ID_SIZE, record->height);
	return view_of(out, NAME_KEY_BYTES);
}

/* Find the key of a reservation's first charge. False: it has none. */
static bool first_charge(const struct archive *archive,
	const struct record_reservation *record, uint8_t key[CHARGE_KEY_BYTES])
{
	struct view next =
		archive_next_key(archive, name_key(key, 'c', record));
	if (next.size != CHARGE_KEY_BYTES ||
		memcmp(next.data, key, NAME_KEY_BYTES) != 0)
		return false;
	memcpy(key, next.data, next.size);
	return true;
}

/* Write the first MONTH_BYTES of a list's keys. */
static void write_month(uint8_t out[LIST_KEY_BYTES], char kind,
	struct view name, uint64_t month)
{
	archive_prefix(out, kind, name);
	big_put32(out + ARCHIVE_PREFIX_MAX, (uint32_t)month);
}

/* Add a charge to both lists, or remove it from them. */
static void list(struct archive *archive, const uint8_t key[CHARGE_KEY_BYTES],
	const struct charge *charge, bool adds)
{
	struct view names[] = {
		view_of(&charge->operator_key, KEY_SIZE), charge->port};
	uint8_t keys[2][LIST_KEY_BYTES];

	/* A write can move the bytes that the charge borrows. */
	for (size_t i = 0; i < 2; i++) {
		write_month(keys[i], "WP"[i], names[i], charge -> month);
		big_put64(keys[i] + MONTH_BYTES, charge->start);
		memcpy(keys[i] + MONTH_BYTES + 8, key + 1,
			CHARGE_KEY_BYTES - 1);
	}

	for (size_t i = 0; i < 2; i++) {
		if (adds)
			archive_put(archive, view_of(keys[i], LIST_KEY_BYTES),
				view_text("1"));
		else
			archive_remove(
				archive, view_of(keys[i], LIST_KEY_BYTES));
	}
}

static void remove_charges(
	struct archive *archive, const struct record_reservation *record)
{
	uint8_t key[CHARGE_KEY_BYTES];
	struct charge charge;
	while (first_charge(archive, record, key)) {
		if (charge_decode(&charge,
			    archive_get(archive, view_of(key, sizeof(key)))) ==
			ERR_OK)
			list(archive, key, &charge, false);
		archive_remove(archive, view_of(key, sizeof(key)));
	}
}

static struct view former_key(uint8_t out[ARCHIVE_PREFIX_MAX], struct view key)
{
	return archive_prefix(out, 'k', key);
}

/* ---- reading blocks ---- */

/* Find the reservation as an operation has left it. If the block has too many
 * changes to list them, take it as it is now. */
static struct record_reservation find_reservation(const struct replay *replay,
	size_t tx_index, const struct op *op, const struct id *id)
{
	struct record_reservation record = {
		.id = *id, .height = state_height(replay->state)};
	for (size_t i = 0; i < replay->moves.count; i++) {
		const struct move *move = &replay->moves.items[i];
		if (move->tx_index == tx_index && move->cause == op->kind &&
			id_equal(&move->record.id, id))
			return move->record;
	}
	(void)state_reservation(replay->state, id, &record);
	return record;
}

static struct charge charge_of(const struct state *state, const struct tx *tx,
	const struct record_reservation *record,
	const struct detail_priced *priced)
{
	struct record_party party = {.name = view_text("")};
	size_t port;

	CHECK(state_port_find(state, priced->port, &port));
	(void)state_party(state, &tx->wallet, &party);
	struct local_date date =
		state_local_date(state, port, (time_ms)priced->start);

	return (struct charge){
		.reservation = record->id,
		.port = priced->port,
		.pad = priced->pad,
		.start = priced->start,
		.end = priced->end,
		.start_offset = date.offset,
		.end_offset =
			state_local_date(state, port, (time_ms)priced->end)
				.offset,
		.month = (uint64_t)(date.year * 100 + date.month),
		.aircraft = record->aircraft,
		.operator_key = tx->wallet,
		.operator_name = party.name,
		.price = priced->price,
		.currency = priced->currency,
		.tx = tx->id,
		.height = state_height(state),
	};
}

void charges_add_op(struct archive *archive, const struct replay *replay,
	const struct tx *tx, size_t tx_index, size_t op_index,
	const struct op_receipt *receipt)
{
	const struct op *op = &tx->ops[op_index];
	uint8_t key[CHARGE_KEY_BYTES], bytes[CHARGE_BYTES_MAX];
	struct op_replace_key change;
	struct detail_priced priced;
	struct id id;

	if (receipt->code != REFUSAL_GRANTED)
		return;

	if (op->kind == OP_REPLACE_KEY &&
		op_replace_key_decode(&change, op->body) == ERR_OK)
		archive_put(archive,
			former_key(key, view_of(&change.by, KEY_SIZE)),
			view_of(&change.party, KEY_SIZE));

	bool is_priced =
		detail_priced_decode(&priced, receipt->details) == ERR_OK;
	if (receipt->reservation.size != ID_SIZE ||
		(!is_priced && op->kind != OP_AMEND))
		return;

	memcpy(&id, receipt->reservation.data, ID_SIZE);
	struct record_reservation record =
		find_reservation(replay, tx_index, op, &id);
	if (op->kind == OP_AMEND)
		remove_charges(archive, &record);

	if (!is_priced)
		return;
	struct charge charge = charge_of(replay->state, tx, &record, &priced);
	size_t size = charge_encode(bytes, sizeof(bytes), &charge);
	CHECK(size > 0);

	name_key(key, 'c', &record);
	big_put64(key + NAME_KEY_BYTES,
		(charge.height * BLOCK_TXS_MAX + tx_index) * TX_OPS_MAX +
			op_index);
	archive_put(archive, view_of(key, sizeof(key)), view_of(bytes, size));
	list(archive, key, &charge, true);
}

/* True if the port has left the request for a clearance open: that of this
 * move's reservation, or of the other half of its flight, which ends beside it.
 */
static bool was_not_cleared(const struct moves *moves, size_t place)
{
	const struct record_reservation *self = &moves->items[place].record;
	for (size_t i = place > 0 ? place - 1 : 0;
		i <= place + 1 && i < moves->count; i++) {
		const struct record_reservation *at = &moves->items[i].record;
		if (at->asked != 0 &&
			(i == place || view_equal(self->pair,
					       view_of(&at->id, ID_SIZE))))
			return true;
	}
	return false;
}

void charges_add_moves(struct archive *archive, const struct replay *replay)
{
	for (size_t i = 0; i < replay->moves.count; i++) {
		const struct record_reservation *record =
			&replay->moves.items[i].record;
		struct ending ending = {.state = (uint8_t)record->state};
		uint8_t key[CHARGE_KEY_BYTES];
		if (record->state < RESERVATION_RELEASED ||
			!first_charge(archive, record, key))
			continue;

		/* A port can report any take-off, and so release a reservation
		 * that its operator could still cancel. */
		ending.excused =
			record->state == RESERVATION_NO_SHOW
				? was_not_cleared(&replay->moves, i)
				: record->state == RESERVATION_RELEASED &&
					  state_time(replay->state) <
						  (time_ms)record->start;

		archive_prefix(ending.port, 'p', record->port);
		archive_put(archive, name_key(key, 'z', record),
			view_of(&ending, sizeof(ending)));
	}
}

/* ---- statements ---- */

/* Read the charge of a list's key, with the state of its reservation. */
static bool read_listed(const struct evaluator *evaluator,
	const uint8_t place[PLACE_BYTES], struct charge *out)
{
	uint8_t key[CHARGE_KEY_BYTES] = {'c'}, port[ARCHIVE_PREFIX_MAX];
	struct record_reservation live;

	memcpy(key + 1, place + 8, sizeof(key) - 1);
	if (charge_decode(out, archive_get(evaluator->archive,
				       view_of(key, sizeof(key)))) != ERR_OK)
		return false;

	key[0] = 'z';
	struct view end =
		archive_get(evaluator->archive, view_of(key, NAME_KEY_BYTES));
	if (end.size == sizeof(struct ending)) {
		const struct ending *ending = (const void *)end.data;
		out->state = ending->state;
		out->excused = ending->excused;
		out->diverted =
			!view_equal(archive_prefix(port, 'p', out->port),
				view_of(ending->port, sizeof(port)));
	} else if (state_reservation(
			   evaluator->replay.state, &out->reservation, &live) &&
		   live.height == big_get64(key + 1 + ID_SIZE)) {
		out->state = live.state;
		out->diverted = !view_equal(out->port, live.port);
	}
	return true;
}

enum err charges_answer(struct evaluator *evaluator, const struct query *query,
	struct wire_writer *out)
{
	const struct statement_query *asked = &query->statement;
	struct statement found = {.as_of = answer_as_of(evaluator),
		.since = archive_since(evaluator->archive)};
	uint8_t key[LIST_KEY_BYTES + 1] = {0};
	size_t port, size = MONTH_BYTES + asked->next.size;
	bool of_wallet = asked->wallet.size == KEY_SIZE;

	if (!of_wallet && asked->port.size == 0)
		return ERR_LENGTH;
	if (!of_wallet &&
		!state_port_find(evaluator->newest->state, asked->port, &port))
		return ERR_NOT_FOUND;
	if (evaluator->newest != &evaluator->replay)
		return ERR_BEHIND;

	if (of_wallet)
		found.former = archive_get(
			evaluator->archive, former_key(key, asked->wallet));

	write_month(key, of_wallet ? 'W' : 'P',
		of_wallet ? asked->wallet : asked->port, asked->month);
	if (asked->next.size > 0)
		memcpy(key + MONTH_BYTES, asked->next.data, asked->next.size);

	for (;; size = sizeof(key)) { /* a key and a zero: the one after it */
		struct view next = archive_next_key(
			evaluator->archive, view_of(key, size));
		if (next.size != LIST_KEY_BYTES ||
			memcmp(next.data, key, MONTH_BYTES) != 0)
			break;
		memcpy(key, next.data, next.size);
		if (found.charges_count == STATEMENT_CHARGES_MAX) {
			found.next = view_of(key + MONTH_BYTES, PLACE_BYTES);
			break;
		}
		found.charges_count += read_listed(evaluator, key + MONTH_BYTES,
			&found.charges[found.charges_count]);
	}

	found.gaps_count = gaps_list(evaluator->archive, found.gaps);
	statement_write(out, &found);
	return ERR_OK;
}
