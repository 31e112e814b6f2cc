/* node/io/feed_index.c -- see feed_index.h. */
#include "feed_index.h"

#include <string.h>

#include "base/check.h"
#include "contract/governance/node_change.h"
#include "contract/keys.h"
#include "contract/refusal.h"
#include "gen/table.h"

/* ---- subjects ---- */

static bool find_company(
	const struct state *state, const struct key *key, uint32_t *out)
{
	uint32_t party;

	if (!state_key(state, key, &party, NULL))
		return false;
	*out = FEED_PARTIES + party;
	return true;
}

bool feed_subject(const struct state *state, struct view port,
	struct view company, uint32_t *out)
{
	struct key key;

	if (port.size > 0)
		return state_port_number(state, port, out);
	if (company.size != sizeof(key))
		return false;
	memcpy(&key, company.data, sizeof(key));
	return find_company(state, &key, out);
}

/* ---- adding a block ---- */

void feed_index_start(struct feed_index *index, uint64_t height)
{
	if (height > index->next)
		index->next = height;
	index->start = index->first = index->end = index->next;
	index->oldest = index->count;
}

/* Note that the block at index->end concerns a subject. */
static void note(struct feed_index *index, uint32_t subject)
{
	size_t at = index->count % FEED_ENTRIES_MAX;

	CHECK(subject <= FEED_EVERYBODY);
	if (index->noted[subject] == index->adds)
		return;

	if (index->count - index->oldest == FEED_ENTRIES_MAX) {
		index->oldest++;
		if (index->heights[at] >= index->first)
			index->first = index->heights[at] + 1;
	}
	index->noted[subject] = index->adds;
	index->heights[at] = index->end;
	index->subjects[at] = subject;
	index->count++;
}

static void note_port(
	struct feed_index *index, const struct state *state, struct view name)
{
	uint32_t port;

	if (state_port_number(state, name, &port))
		note(index, port);
}

static struct receipt receipt_of(struct view bytes)
{
	struct receipt receipt;
	enum err err = receipt_decode(&receipt, bytes);

	CHECK(err == ERR_OK); /* an executed block is valid */
	return receipt;
}

/* The state of protocol version 1 forgets a key as soon as it is replaced. So
 * an unknown key in an executed transaction can be that of any company. */
static void note_key(struct feed_index *index, const struct state *state,
	const struct key *key, struct view receipt)
{
	uint32_t company;
	struct record_node node;

	if (find_company(state, key, &company))
		note(index, company);
	else if (!state_node(state, key, &node) &&
		 receipt_of(receipt).code == REFUSAL_GRANTED)
		note(index, FEED_EVERYBODY);
}

static bool is_restriction(uint64_t kind)
{
	return kind == OP_STOP_PAD || kind == OP_RELEASE_STOP ||
	       kind == OP_CLOSE_PAD || kind == OP_OPEN_PAD;
}

/* A stop, a closure, their end and the end of a lock change no landing that
 * waits, but its pilot must see them. So note the operators of the port's next
 * reservations. `last` is the port that was read last in this block: a port can
 * send many stops. */
static void note_operators(struct feed_index *index, const struct state *state,
	struct view name, uint32_t *last)
{
	enum { NEAR_MS = 30 * 60 * 1000, NEAR_MAX = 256 };
	struct record_reservation record;
	time_ms now = state_time(state);
	uint64_t cursor = 0;
	uint32_t number, company;
	size_t port;

	if (!state_port_number(state, name, &number) || number == *last ||
		!state_port_find(state, name, &port))
		return;
	*last = number;

	for (size_t i = 0;
		i < NEAR_MAX &&
		state_timetable_next(state, port, now, &cursor, &record) &&
		(time_ms)record.start < now + NEAR_MS;
		i++) {
		if (find_company(state, &record.operator_key, &company))
			note(index, company);
	}
}

/* Read the port of an operation that need not change a reservation, but that
 * the port's controller needs. False: this is no such operation. */
static bool read_port(const struct op *op, struct view *out)
{
	struct wire_reader reader = wire_reader_of(op->body);

	if (op->kind != OP_VACATED && op->kind != OP_VACATED_V2 &&
		op->kind != OP_PLACED && op->kind != OP_REPORT_DOUBT &&
		op->kind != OP_END_DOUBTS && op->kind != OP_UNUSED &&
		op->kind != OP_SET_PORT_RULE && op->kind != OP_SET_HOURS &&
		op->kind != OP_SET_PRICE && !is_restriction(op->kind))
		return false;
	(void)wire_read_list(&reader, 1, op->body.size);
	*out = wire_read_text(&reader, 1, op->body.size); /* the first field */
	return reader.err == ERR_OK;
}

static bool is_granted(struct view bytes, size_t op)
{
	struct receipt receipt = receipt_of(bytes);

	return op < receipt.ops_count &&
	       receipt.ops[op].code == REFUSAL_GRANTED;
}

/* Note the port of a reservation, if `reservation` is the id of a live one. */
static void note_port_of(struct feed_index *index, const struct state *state,
	struct view reservation)
{
	struct record_reservation record;
	struct id id;

	if (reservation.size != sizeof(id))
		return;
	memcpy(&id, reservation.data, sizeof(id));
	if (state_reservation(state, &id, &record))
		note_port(index, state, record.port);
}

static void note_tx(struct feed_index *index, const struct state *state,
	struct view bytes, struct view receipt, uint32_t *last_port)
{
	static const struct hash unused;
	struct op_replace_key replace;
	struct tx_view tx;
	struct view port;

	tx_open_again(&tx, bytes, &unused);
	note_key(index, state, &tx.body.wallet, receipt);

	for (size_t i = 0; i < tx.body.ops_count; i++) {
		const struct op *op = &tx.body.ops[i];

		if (read_port(op, &port) && is_granted(receipt, i)) {
			note_port(index, state, port);
			if (is_restriction(op->kind) || op->kind == OP_UNUSED)
				note_operators(index, state, port, last_port);
		} else if (op->kind == OP_REPLACE_KEY &&
			   is_granted(receipt, i) &&
			   op_replace_key_decode(&replace, op->body) ==
				   ERR_OK) {
			note_key(index, state, &replace.by, receipt);
		}

		/* An aircraft on its pad disputes the landing that the receipt
		 * names. If that landing was disputed before, no record changes
		 * at its port. */
		if ((op->kind == OP_STAYED || op->kind == OP_UNUSED) &&
			is_granted(receipt, i))
			note_port_of(index, state,
				receipt_of(receipt).ops[i].reservation);
	}
}

static void note_changes(struct feed_index *index, const struct state *state,
	const struct transitions *transitions)
{
	if (transitions == NULL || transitions->lost > 0 ||
		transitions->port_count > TRANSITIONS_MAX) {
		note(index, FEED_EVERYBODY);
		return;
	}

	for (size_t i = 0; i < transitions->port_count; i++)
		note(index, transitions->ports[i]);
	for (size_t i = 0; i < transitions->count; i++) {
		const struct transition *each = &transitions->items[i];

		note(index, FEED_PARTIES + each->party);
		/* A waiting list is no part of the timetable. */
		if (each->from == RESERVATION_WAITLISTED ||
			each->to == RESERVATION_WAITLISTED)
			note_port(index, state, each->record.port);
		/* A landing is not cleared while its take-off is, and its own
		 * record does not show the end of that clearance. */
		if (each->from == RESERVATION_CLEARED &&
			each->record.movement == MOVEMENT_DEPARTURE)
			note_port_of(index, state, each->record.pair);
	}
}

void feed_index_add(struct feed_index *index, const struct state *state,
	const struct block_ref *block, const struct transitions *transitions)
{
	uint64_t height = block->header.height;
	struct node_change change;
	struct block body;
	uint32_t last_port = UINT32_MAX;

	if (height < index->next)
		return;
	if (height < index->end)
		index->count = feed_index_seek(index, height);
	if (height > index->end || height < index->first)
		index->first = height;
	index->end = height;
	index->adds++;

	enum err err = block_decode(&body, block->bytes);
	CHECK(err == ERR_OK);

	note_changes(index, state, transitions);
	for (size_t i = 0; i < body.txs_count; i++)
		note_tx(index, state, body.txs[i], body.receipts[i],
			&last_port);
	if (node_change_find(&body, &change))
		note(index, FEED_EVERYBODY);
	index->end++;
}

void feed_index_finalise(struct feed_index *index, uint64_t height)
{
	if (height < index->next)
		return;
	if (height >= index->end) {
		feed_index_start(index, height + 1);
		return;
	}

	/* The ring lacks entries that `newest` has not got. */
	if (index->first > index->next)
		index->start =
			index->first <= height ? index->first : height + 1;

	uint64_t i = feed_index_seek(index, index->next);
	index->next = height + 1;
	for (uint64_t end = feed_index_seek(index, index->next); i < end; i++)
		index->newest[index->subjects[i % FEED_ENTRIES_MAX]] =
			index->heights[i % FEED_ENTRIES_MAX];
}

/* ---- searching ---- */

uint64_t feed_index_seek(const struct feed_index *index, uint64_t height)
{
	uint64_t low = index->oldest, high = index->count;

	while (low < high) {
		uint64_t middle = low + (high - low) / 2;

		if (index->heights[middle % FEED_ENTRIES_MAX] < height)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

uint64_t feed_index_find(
	const struct feed_index *index, uint32_t subject, uint64_t from)
{
	CHECK(from >= index->first && subject < FEED_EVERYBODY);
	if (index->newest[subject] < from &&
		index->newest[FEED_EVERYBODY] < from)
		return index->next;

	uint64_t end = feed_index_seek(index, index->next);
	for (uint64_t i = feed_index_seek(index, from); i < end; i++) {
		uint32_t found = index->subjects[i % FEED_ENTRIES_MAX];

		if (found == subject || found == FEED_EVERYBODY)
			return index->heights[i % FEED_ENTRIES_MAX];
	}
	return index->next;
}

uint64_t feed_index_last(
	const struct feed_index *index, uint32_t subject, uint64_t final)
{
	CHECK(subject <= FEED_EVERYBODY);
	if (index->next != final + 1 || subject == FEED_EVERYBODY)
		return final;

	uint64_t last = index->start > 0 ? index->start - 1 : 0;
	if (index->newest[subject] > last)
		last = index->newest[subject];
	if (index->newest[FEED_EVERYBODY] > last)
		last = index->newest[FEED_EVERYBODY];
	return last;
}
