/* evaluator/charges.c -- keeps the lines of statements.
 *
 * The ledger computes each line (contract/prices/due.h). The keys in the
 * archive are:
 *
 *   'c' name number                       a line, and its last change's block
 *   'W' operator month start name number  the list for an operator's statement
 *   'P' port month start name number      the list for a port's statement
 *   'D' reservation height transaction    the device that has agreed to a price
 *   'd' name number                       `agreed` of a line that is waivable
 *   'v' name agreed                       the window below which they are void
 *   'i' name agreed                       the same for disputed ones
 *
 * An id can be used again after its reservation has ended. So the name of a
 * reservation is its id and the height that made it. The number has the line's
 * window and kind. An operator is its number (operators.h).
 */
#include "evaluator.h"

#include <string.h>

#include "base/check.h"
#include "base/integers.h"
#include "contract/policy/policy.h"
#include "gen/table.h"
#include "service/log.h"
#include "operators.h"

enum {
	SIGNER_KEY_BYTES = 1 + ID_SIZE + 8 + ID_SIZE,
	NAME_KEY_BYTES = 1 + ID_SIZE + 8,
	CHARGE_KEY_BYTES = NAME_KEY_BYTES + 8,
	MONTH_BYTES = ARCHIVE_PREFIX_MAX + 4,
	PLACE_BYTES = 8 + CHARGE_KEY_BYTES - 1, /* start, name and number */
	LIST_KEY_BYTES = MONTH_BYTES + PLACE_BYTES,
};

/* Write the key of a reservation's line. */
static struct view line_key(uint8_t out[CHARGE_KEY_BYTES],
	const struct due *due, uint64_t window, enum due_kind kind)
{
	out[0] = 'c';
	memcpy(out + 1, &due->reservation, ID_SIZE);
	big_put64(out + 1 + ID_SIZE, due->height);
	big_put64(out + NAME_KEY_BYTES, window << 8 | kind);
	return view_of(out, CHARGE_KEY_BYTES);
}

/* Read a line. Return the height of its last change, or 0: there is none. */
static uint64_t read_line(
	const struct archive *archive, struct view key, struct charge *out)
{
	struct view value = archive_get(archive, key);

	if (value.size <= 8 ||
		charge_decode(out, view_of(value.data + 8, value.size - 8)) !=
			ERR_OK)
		return 0;
	return big_get64(value.data);
}

/* Write the first MONTH_BYTES of a list's keys. */
static void write_month(
	uint8_t out[MONTH_BYTES], char kind, struct view name, uint64_t month)
{
	archive_prefix(out, kind, name);
	big_put32(out + ARCHIVE_PREFIX_MAX, (uint32_t)month);
}

/* Add a charge to both lists. */
static void list(struct archive *archive, const uint8_t key[CHARGE_KEY_BYTES],
	const struct charge *charge, uint32_t party)
{
	struct operator_number number;
	struct view names[] = {operators_subject(&number, party), charge->port};
	uint8_t listed[LIST_KEY_BYTES];

	for (size_t i = 0; i < 2; i++) {
		write_month(listed, (char)(i == 0 ? 'W' : 'P'), names[i],
			charge->month);
		big_put64(listed + MONTH_BYTES, charge->start);
		memcpy(listed + MONTH_BYTES + 8, key + 1, CHARGE_KEY_BYTES - 1);
		archive_put(archive, view_of(listed, sizeof(listed)),
			view_text("1"));
	}
}

/* ---- fees of delays ---- */

/* Write the key of a note about the reservation of a line. */
static struct view note_key(uint8_t out[CHARGE_KEY_BYTES], char kind,
	const uint8_t line[CHARGE_KEY_BYTES], uint64_t number)
{
	memcpy(out, line, NAME_KEY_BYTES);
	out[0] = (uint8_t)kind;
	big_put64(out + NAME_KEY_BYTES, number);
	return view_of(out, CHARGE_KEY_BYTES);
}

/* Return the number in a note, or 0: there is no such note. */
static uint64_t read_note(const struct archive *archive, struct view key)
{
	struct view value = archive_get(archive, key);

	return value.size == 8 ? big_get64(value.data) : 0;
}

static void raise_note(
	struct archive *archive, struct view key, uint64_t number)
{
	uint8_t bytes[8];

	big_put64(bytes, number);
	if (number > read_note(archive, key))
		archive_put(archive, key, view_of(bytes, sizeof(bytes)));
}

static void note_waiver(struct archive *archive,
	const uint8_t line[CHARGE_KEY_BYTES], const struct due *due)
{
	uint64_t number = big_get64(line + NAME_KEY_BYTES);
	uint64_t agreed = (uint64_t)due->agreed;
	uint8_t key[CHARGE_KEY_BYTES];

	if (due->waiver == DUE_WAIVABLE)
		raise_note(archive, note_key(key, 'd', line, number), agreed);
	if (due->waiver == DUE_WAIVING)
		raise_note(
			archive, note_key(key, 'v', line, agreed), due->window);
	if (due->waiver == DUE_DISPUTING)
		raise_note(
			archive, note_key(key, 'i', line, agreed), due->window);
}

/* A waiver is applied when its lines are read, because a backup can bring their
 * blocks after that of the waiver. Return false if the line is no delay's fee.
 */
static bool apply_waiver(const struct archive *archive,
	const uint8_t line[CHARGE_KEY_BYTES], struct charge *charge)
{
	uint64_t number = big_get64(line + NAME_KEY_BYTES);
	uint8_t key[CHARGE_KEY_BYTES];

	if (charge->reason == DUE_OPEN || charge->state >= RESERVATION_RELEASED)
		return false;
	uint64_t agreed = read_note(archive, note_key(key, 'd', line, number));
	if (agreed == 0)
		return false;

	uint64_t window = number >> 8;
	if (window < read_note(archive, note_key(key, 'i', line, agreed))) {
		if (charge->price == 0) /* free, or disputed already */
			return true;
		charge->reason = DUE_INTERRUPTED;
		charge->limit = charge->price;
		charge->price = 0;
	} else if (window <
		   read_note(archive, note_key(key, 'v', line, agreed))) {
		if (due_is_disputed((enum due_reason)charge->reason))
			charge->from = charge->until = charge->start;
		charge->reason = DUE_TAKEN_AWAY;
		charge->price = 0;
	}
	return true;
}

/* True if the last line of this line's reservation is open. The search gallops,
 * because an operator can move a reservation very often. */
static bool ends_open(
	const struct archive *archive, const uint8_t line[CHARGE_KEY_BYTES])
{
	uint8_t key[CHARGE_KEY_BYTES];
	uint64_t number = big_get64(line + NAME_KEY_BYTES);
	struct charge last;

	for (uint64_t step = 1; step > 0;) {
		struct view next = archive_next_key(
			archive, note_key(key, 'c', line, number + step));
		bool is_found = next.size == CHARGE_KEY_BYTES &&
				memcmp(next.data, line, NAME_KEY_BYTES) == 0;

		if (is_found)
			number = big_get64(next.data + NAME_KEY_BYTES);
		step = is_found ? 2 * step : step / 2;
	}
	return read_line(archive, note_key(key, 'c', line, number), &last) !=
		       0 &&
	       last.reason == DUE_OPEN && last.kind != DUE_RECALLED;
}

/* ---- reading blocks ---- */

/* Return the parts of a line that never change. So it stays in its month, also
 * if the port sets another local time. Only the key does: it is the one that
 * has signed the line's transaction. */
static struct charge new_charge(
	const struct state *state, const struct due *due)
{
	size_t port;

	CHECK(state_port_find(state, view_text(due->port), &port));
	struct local_date date = state_local_date(state, port, due->start);

	return (struct charge){
		.reservation = due->reservation,
		.port = view_text(due->port),
		.pad = view_text(due->pad),
		.start = (uint64_t)due->start,
		.start_offset = date.offset,
		.month = (uint64_t)(date.year * 100 + date.month),
		.operator_key = due->operator_key,
		.operator_name = operators_record(state, due->party).name,
		.currency = view_text(due->currency),
		.kind = due->kind,
	};
}

static void update(
	struct charge *charge, const struct state *state, const struct due *due)
{
	size_t port;

	CHECK(state_port_find(state, view_text(due->port), &port));
	if (charge->end != (uint64_t)due->end)
		charge->end_offset =
			state_local_date(state, port, due->end).offset;
	charge->end = (uint64_t)due->end;
	charge->from = (uint64_t)due->from;
	charge->until = (uint64_t)due->until;

	charge->aircraft = view_text(due->aircraft);
	/* A reader that knows no disputes must not add one to its sum. */
	bool is_disputed = due_is_disputed(due->reason);
	charge->price = is_disputed ? 0 : due->amount;
	charge->limit = is_disputed ? due->amount : due->limit;
	charge->state = due->state;
	charge->reason = due->reason;
}

/* An overstay, or a move by a port, costs what the operator has agreed to for
 * this window or the one before. Name that transaction. */
static void inherit_tx(const struct archive *archive, const struct due *due,
	struct charge *charge)
{
	uint8_t key[CHARGE_KEY_BYTES];
	struct charge earlier;

	for (uint64_t back = 0; back <= 1 && back <= due->window; back++) {
		struct view next = archive_next_key(archive,
			line_key(key, due, due->window - back, DUE_BOOKED));

		if (next.size != sizeof(key) ||
			memcmp(next.data, key, sizeof(key) - 1) != 0 ||
			read_line(archive, next, &earlier) == 0)
			continue;
		charge->operator_key = earlier.operator_key;
		charge->tx = earlier.tx;
		charge->height = earlier.height;
		return;
	}
}

/* Store a line. `agreed`: the operator's own transaction that has caused it, or
 * NULL. A backup can bring an old block after newer ones, and that adds only
 * its transaction. */
static void add_line(struct archive *archive, const struct state *state,
	const struct due *due, const struct id *agreed)
{
	uint8_t key[CHARGE_KEY_BYTES], bytes[8 + CHARGE_BYTES_MAX];
	struct view name = line_key(key, due, due->window, due->kind);
	uint64_t height = state_height(state);
	struct charge charge;

	/* The disk has no line of a reservation that the newest block has made.
	 */
	bool is_new = due->height == height &&
		      height == archive_height(archive) &&
		      !archive_is_changed(archive, name);
	uint64_t changed = is_new ? 0 : read_line(archive, name, &charge);

	if (changed == 0)
		charge = new_charge(state, due);
	bool is_agreement = agreed != NULL;
	if (is_agreement &&
		(charge.height == 0 ||
			(changed <= height && charge.price != due->amount))) {
		charge.operator_key = due->operator_key;
		charge.tx = *agreed;
		charge.height = height;
	}
	if (charge.height == 0 && !is_agreement)
		inherit_tx(archive, due, &charge);
	if (changed <= height)
		update(&charge, state, due);

	big_put64(bytes, changed > height ? changed : height);
	size_t size = charge_encode(bytes + 8, sizeof(bytes) - 8, &charge);
	CHECK(size > 0);
	archive_put(archive, name, view_of(bytes, 8 + size));
	if (changed == 0)
		list(archive, key, &charge, due->party);
	note_waiver(archive, key, due);
}

static struct view signer_key(uint8_t out[SIGNER_KEY_BYTES],
	const struct id *reservation, uint64_t height, const struct id *tx)
{
	out[0] = 'D';
	memcpy(out + 1, reservation, ID_SIZE);
	big_put64(out + 1 + ID_SIZE, height);
	memcpy(out + 1 + ID_SIZE + 8, tx, ID_SIZE);
	return view_of(out, SIGNER_KEY_BYTES);
}

/* Read the id of the transaction that has caused a line, and archive its signer
 * if that is a device. False: the line's operator has not signed it. */
static bool note_agreement(struct archive *archive, struct id *id,
	const struct state *state, const struct due *due, struct view tx)
{
	uint8_t key[SIGNER_KEY_BYTES];
	struct record_key device;
	struct key wallet;
	uint32_t party;

	tx_read_id(&wallet, id, tx);
	if (key_equal(&wallet, &due->operator_key))
		return true;
	if (!state_device(state, &wallet, &party, &device) ||
		party != due->party)
		return false;

	archive_put(archive,
		signer_key(key, &due->reservation, state_height(state), id),
		view_of(&wallet, KEY_SIZE));
	return true;
}

void charges_add_lines(struct archive *archive, const struct state *state,
	const struct transitions *transitions, const struct view *txs)
{
	for (size_t i = 0; i < transitions->due_count; i++) {
		const struct due *due = &transitions->dues[i];
		/* These lines have the prices that the booking has signed. */
		bool is_as_booked =
			due->waiver == DUE_WAIVING ||
			due->kind == DUE_RECALLED ||
			due->cause == OP_REASSIGN ||
			due->cause == OP_LEAVE_EARLY ||
			perch_op_newest(due->cause) == OP_REQUEST_CLEARANCE;
		bool has_tx = due->cause != 0 && !is_as_booked &&
			      due->reason == DUE_OPEN;
		struct id id;
		bool is_agreed = has_tx && note_agreement(archive, &id, state,
						   due, txs[due->tx_index]);

		add_line(archive, state, due, is_agreed ? &id : NULL);
	}

	if (transitions->dues_lost > 0)
		log_error("statement",
			"block %llu exceeds the limit of statement lines per "
			"block, so statements lack %zu lines; take their "
			"prices from the receipts of that block",
			(unsigned long long)state_height(state),
			transitions->dues_lost);
}

/* ---- statements ---- */

/* True if the pad still has the bill of this line of a recalled landing. */
static bool is_on_pad(const struct state *state,
	const uint8_t key[CHARGE_KEY_BYTES], const struct charge *charge)
{
	struct record_port port;
	size_t index;

	if (!state_port_find(state, charge->port, &index))
		return false;
	state_port_at(state, index, &port);

	for (size_t i = 0; i < port.pads_count; i++) {
		const struct record_standing *seen = port.pads[i].standing;
		const struct record_recalled *bill = seen->recalled;

		if (port.pads[i].standing_count > 0 &&
			seen->recalled_count > 0 &&
			id_equal(&bill->reservation, &charge->reservation) &&
			bill->height == big_get64(key + 1 + ID_SIZE) &&
			bill->window == big_get64(key + NAME_KEY_BYTES) >> 8)
			return true;
	}
	return false;
}

/* Read the line of a list's key. False: leave it out, because its reservation
 * has moved to another window in time. */
static bool read_listed(const struct archive *archive,
	const struct state *state, const uint8_t place[PLACE_BYTES],
	struct charge *out)
{
	uint8_t key[CHARGE_KEY_BYTES] = {'c'};
	struct record_reservation live;

	memcpy(key + 1, place + 8, sizeof(key) - 1);
	if (read_line(archive, view_of(key, sizeof(key)), out) == 0)
		return false;
	bool is_delay = apply_waiver(archive, key, out);
	if (out->reason == DUE_IN_TIME)
		return out->state >= RESERVATION_RELEASED;
	if (out->reason != DUE_OPEN && !is_delay)
		return true;

	/* This line can outlast its reservation. */
	if (out->kind == DUE_RECALLED) {
		if (!is_on_pad(state, key, out))
			out->state = RESERVATION_NONE;
		return true;
	}

	/* Others can waive the fee of a delay until its reservation ends. */
	bool is_live = state_reservation(state, &out->reservation, &live) &&
		       live.height == big_get64(key + 1 + ID_SIZE);
	if (is_delay && !is_live && !ends_open(archive, key))
		return true;
	if (due_is_disputed((enum due_reason)out->reason))
		out->price = out->limit;
	out->reason = DUE_OPEN;

	/* A block that the archive lacks may have settled it. */
	is_live =
		is_live &&
		(is_delay ||
			(live.terms_count > 0 &&
				live.terms[0].window ==
					big_get64(key + NAME_KEY_BYTES) >> 8));
	out->state = is_live ? live.state : RESERVATION_NONE;
	return true;
}

/* Find the first place of a month's list that is not below `from`. False: there
 * is none. */
static bool next_place(const struct archive *archive,
	const uint8_t month[MONTH_BYTES], struct view from,
	uint8_t place[PLACE_BYTES])
{
	uint8_t key[LIST_KEY_BYTES + 1];

	memcpy(key, month, MONTH_BYTES);
	memcpy(key + MONTH_BYTES, from.data, from.size);
	struct view next = archive_next_key(
		archive, view_of(key, MONTH_BYTES + from.size));
	if (next.size != LIST_KEY_BYTES ||
		memcmp(next.data, month, MONTH_BYTES) != 0)
		return false;

	memcpy(place, next.data + MONTH_BYTES, PLACE_BYTES);
	return true;
}

static struct key signer_of(
	const struct archive *archive, const struct charge *charge)
{
	uint8_t key[SIGNER_KEY_BYTES];
	struct key signer = charge->operator_key;
	struct view device =
		archive_get(archive, signer_key(key, &charge->reservation,
					     charge->height, &charge->tx));

	if (device.size == KEY_SIZE)
		memcpy(&signer, device.data, KEY_SIZE);
	return signer;
}

void charges_list(const struct archive *archive, const struct state *state,
	const struct statement_query *asked, struct statement *out,
	uint8_t room[CHARGES_NEXT_BYTES])
{
	struct operator_number number;
	uint8_t month[MONTH_BYTES], from[PLACE_BYTES + 1] = {0};
	size_t size = asked->next.size;

	if (asked->wallet.size == KEY_SIZE)
		write_month(month, 'W',
			operators_find(&number, archive, state, asked->wallet),
			asked->month);
	else
		write_month(month, 'P', asked->port, asked->month);
	if (size > 0)
		memcpy(from, asked->next.data, size);
	out->charges_count = out->next.size = 0;

	for (size_t read = 0;
		next_place(archive, month, view_of(from, size), room); read++) {
		if (out->charges_count == STATEMENT_CHARGES_MAX ||
			read == CHARGES_READ_MAX) {
			out->next = view_of(room, PLACE_BYTES);
			break;
		}
		out->charges_count += read_listed(archive, state, room,
			&out->charges[out->charges_count]);

		/* A place and a zero is the lowest one after it. */
		memcpy(from, room, PLACE_BYTES);
		size = sizeof(from);
	}

	out->signers_count = out->charges_count;
	for (size_t i = 0; i < out->charges_count; i++)
		out->signers[i] = signer_of(archive, &out->charges[i]);
}

enum err charges_answer(struct evaluator *evaluator, const struct query *query,
	struct wire_writer *out)
{
	const struct statement_query *asked = &query->statement;
	struct statement found = {.as_of = as_of_newest(evaluator),
		.since = archive_since(evaluator->archive)};
	uint8_t next[PLACE_BYTES];
	size_t port;
	bool of_wallet = asked->wallet.size == KEY_SIZE;

	if (!of_wallet && asked->port.size == 0)
		return ERR_LENGTH;
	if (!of_wallet &&
		!state_port_find(evaluator->newest->state, asked->port, &port))
		return ERR_NOT_FOUND;
	if (!archive_is_ready(evaluator))
		return ERR_BEHIND;

	charges_list(evaluator->archive, evaluator->replay.state, asked, &found,
		next);
	found.gaps_count = gaps_list_with_restores(evaluator, found.gaps);
	statement_write(out, &found);
	return ERR_OK;
}
