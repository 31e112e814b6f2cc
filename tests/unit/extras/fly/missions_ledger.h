/* tests/unit/extras/fly/missions_ledger.h -- the real contract as the ledger of
 * one aircraft, with an evaluator and two ports around it.
 *
 * The contract decides each refusal, window and price. The rest is a model:
 * - Each transaction has a block of its own, which is final at once.
 * - Like the real evaluator, this one keeps only transitions. It never lags,
 *   and has one page for each answer.
 * - A port sees its pads without error or delay. It answers each request with
 *   `clear`, and leaves the decision to the contract.
 */
#ifndef PERCH_TESTS_UNIT_WALLET_MISSIONS_LEDGER_H
#define PERCH_TESTS_UNIT_WALLET_MISSIONS_LEDGER_H

#include "unit/fixtures/device_ops.h"
#include "unit/fixtures/policy_ops.h"

#include "client/convert.h"
#include "contract/keys.h"
#include "client/history.h"
#include "fly/pilot/pilot.h"
#include "plan/ledger.h"

#define SECOND INT64_C(1000)
#define AIRCRAFT "JA1"

enum { CHANGES_MAX = 256, BOOKED_MAX = 32, LINES_MAX = 64 };

static time_ms now;

/* The evaluator's archive, for the aircraft. */
static struct {
	struct perch_transition changes[CHANGES_MAX];
	struct mission_booking {
		struct perch_reservation last; /* after its last transition */
		time_ms landed;
		bool was_contingent;
	} booked[BOOKED_MAX]; /* the first booking first */
	struct due lines[LINES_MAX];
	size_t change_count, booked_count, line_count;
} archive;

/* ---- blocks ---- */

static inline struct mission_booking *find_booking(const void *id)
{
	for (size_t i = 0; i < archive.booked_count; i++) {
		if (history_same_id(&archive.booked[i].last.id, id))
			return &archive.booked[i];
	}
	return NULL;
}

static inline void archive_change(const struct transition *change)
{
	assert_true(archive.change_count < CHANGES_MAX &&
		    archive.booked_count < BOOKED_MAX);
	struct perch_transition *kept =
		&archive.changes[archive.change_count++];
	struct mission_booking *booking = find_booking(&change->record.id);

	*kept = (struct perch_transition){archive.change_count, f->height,
		f->now, change->from, change->to, change->cause};
	record_reservation_export(&kept->reservation, &change->record);

	if (booking == NULL)
		booking = &archive.booked[archive.booked_count++];
	booking->last = kept->reservation;
	booking->was_contingent |= change->to == RESERVATION_CONTINGENT;
	if (landing_is_on_pad(&booking->last))
		booking->landed = f->now;
}

/* A line of the statement replaces an earlier one for the same thing. */
static inline void archive_line(const struct due *line)
{
	size_t at = 0;

	while (at < archive.line_count &&
		!(id_equal(
			  &archive.lines[at].reservation, &line->reservation) &&
			archive.lines[at].window == line->window &&
			archive.lines[at].kind == line->kind))
		at++;
	assert_true(at < LINES_MAX);
	archive.line_count += at == archive.line_count;
	archive.lines[at] = *line;
}

/* Archive the changes so far, and begin a block. A test may run operations of
 * fixtures/ledger_ops.h at any time: they are in the last block. */
static inline void begin_next_block(void)
{
	const struct transitions *all = f->transitions;

	for (size_t i = 0; i < all->count; i++) {
		if (view_equal(
			    all->items[i].record.aircraft, view_text(AIRCRAFT)))
			archive_change(&all->items[i]);
	}
	for (size_t i = 0; i < all->due_count; i++) {
		if (find_booking(&all->dues[i].reservation) != NULL)
			archive_line(&all->dues[i]);
	}
	transitions_rollback(f->transitions, (struct transitions_mark){0});
	begin_block(now > f->now ? now : f->now + 1);
}

/* Make all changes final, also those that are due by the clock. The last block
 * is then empty, and is the one for the next operations. */
static inline void finish_blocks(void)
{
	do
		begin_next_block();
	while (f->transitions->count + f->transitions->due_count > 0);
}

static inline uint64_t final_height(void)
{
	return f->height - 1;
}

/* Return the sum of the aircraft's lines in its company's statements. */
static inline uint64_t bill(void)
{
	uint64_t sum = 0;

	for (size_t i = 0; i < archive.line_count; i++)
		sum += archive.lines[i].amount;
	return sum;
}

/* Begin with the ports haneda and kansai, which have the pads A and B. */
static inline void open_two_ports(void)
{
	static const char *const ports[] = {"haneda", "kansai"},
				 *const pads[] = {"A", "B"};

	ledger_open();
	f->genesis->protocol_version = PROTOCOL_NEWEST;
	f->genesis->port_count = 0;
	for (size_t i = 0; i < 2; i++) {
		struct record_pad *pad = f->genesis->ports[i].pads;

		add_port(f->genesis, ports[i], "ab", 0, 0, 0);
		for (size_t k = 0; k < 2; k++)
			pad[k].name = pad[k].group = view_text(pads[k]);
	}
	ledger_restart(&state_limits_small);

	memset(&archive, 0, sizeof(archive));
	now = f->now;
}

/* Put a pad at sea level, and its port at the same place. */
static inline void place_pad(const struct site *site, struct position at)
{
	struct op_set_pad_position op = {view_text(site->port),
		view_text(site->pad),
		(uint64_t)(at.latitude + INT64_C(900000000)),
		(uint64_t)(at.longitude + INT64_C(1800000000)), ELEVATION_SEA};

	assert_int_equal(
		set_location(AUTHORITY, site->port, op.latitude, op.longitude),
		REFUSAL_GRANTED);
	ADD_OP(new_tx(AUTHORITY, TX_MODE_ALL), op_set_pad_position, &op);
	assert_int_equal(submit_authority_op(), REFUSAL_GRANTED);
}

static inline size_t port_index(const char *name)
{
	size_t index;

	assert_true(state_port_find(f->memory.state, view_text(name), &index));
	return index;
}

/* ---- transactions ---- */

/* The result is valid until the next call. */
static inline const struct perch_tx_status *execute(
	const struct perch_tx *tx, const struct perch_key *key, bool is_dry_run)
{
	static struct perch_tx_status status;
	struct tx_builder *builder = new_tx(ALICE, TX_MODE_ALL);
	struct arena *arena = state_arena(f->memory.state);
	arena_mark mark = arena_now(arena);

	assert_int_equal(tx->mode, PERCH_ALL);
	builder->tx.wallet = write_key(key);
	builder->tx.id = write_id(&tx->id);
	if (tx->valid_until != 0)
		builder->tx.valid_until = (uint64_t)tx->valid_until;
	for (size_t i = 0; i < tx->op_count; i++) {
		memcpy(builder->bodies[i], tx->ops[i].body, tx->ops[i].size);
		add_encoded_op(builder, tx->ops[i].kind, tx->ops[i].size);
	}
	execute_tx(f->memory.state, builder, 0, &f->member_free, &f->result,
		is_dry_run ? NULL : f->transitions);
	assert_true(f->result.fresh);

	status = (struct perch_tx_status){.id = tx->id,
		.status = PERCH_FINAL,
		.height = f->height,
		.as_of = f->height};
	assert_int_equal(convert_receipt(&status, &f->result.receipt), ERR_OK);
	if (is_dry_run)
		arena_rollback(arena, mark);
	else
		finish_blocks();
	return &status;
}

/* ---- queries; each result is valid until the next call ---- */

static inline const struct perch_history *read_history(
	const struct perch_id *id, uint64_t after)
{
	static struct perch_history out;

	out.as_of = (struct perch_as_of){.height = final_height(), .time = now};
	out.transitions_count = 0;
	for (size_t i = after; i < archive.change_count; i++) {
		if (history_same_id(&archive.changes[i].reservation.id, id))
			out.transitions[out.transitions_count++] =
				archive.changes[i];
	}
	return &out;
}

static inline int compare_starts(const void *left, const void *right)
{
	const struct perch_logged_flight *a = left, *b = right;

	return (a->start > b->start) - (a->start < b->start);
}

static inline const struct perch_flight_log *read_log(void)
{
	static struct perch_flight_log out;

	out.as_of = (struct perch_as_of){.height = final_height(), .time = now};
	out.flights_count = archive.booked_count;
	for (size_t i = 0; i < archive.booked_count; i++) {
		const struct perch_reservation *r = &archive.booked[i].last;

		out.flights[i] =
			(struct perch_logged_flight){.reservation = r->id,
				.operator_key = r->operator_key,
				.state = r->state,
				.start = r->start,
				.landed = archive.booked[i].landed};
	}
	qsort(out.flights, out.flights_count, sizeof(*out.flights),
		compare_starts);
	return &out;
}

static inline const struct perch_timetable *read_timetable(
	const char *port, time_ms from)
{
	static struct perch_timetable out;
	struct record_reservation reservation;
	struct record_port record;
	uint64_t cursor = 0;

	state_port_at(f->memory.state, port_index(port), &record);
	out.as_of = (struct perch_as_of){.height = final_height(), .time = now};
	memset(&out.port, 0, sizeof(out.port));
	record_port_export(&out.port, &record);

	out.reservations_count = 0;
	while (state_timetable_next(f->memory.state, port_index(port), from,
		&cursor, &reservation)) {
		struct perch_reservation *next =
			&out.reservations[out.reservations_count++];

		memset(next, 0, sizeof(*next));
		record_reservation_export(next, &reservation);
	}
	return &out;
}

static inline const struct perch_ports *read_ports(void)
{
	static struct perch_ports out;
	struct ports all = {.as_of.height = final_height()};

	for (size_t i = 0; i < state_port_count(f->memory.state); i++) {
		state_port_at(
			f->memory.state, i, &all.ports[all.ports_count++]);
		all.locations_count += state_location_at(f->memory.state, i,
			&all.locations[all.locations_count]);
	}
	ports_export(&out, &all);
	return &out;
}

static inline const struct perch_proof *prove_port(const char *port)
{
	static struct perch_proof out;

	out.height = final_height();
	out.port = read_timetable(port, 0)->port;
	return &out;
}

static inline const struct perch_clearance *read_proof(
	const struct perch_id *id, uint64_t height)
{
	static struct perch_clearance out;
	const struct perch_transition *change = archive.changes;

	while (change->height != height || change->cause != OP_CLEAR ||
		!history_same_id(&change->reservation.id, id))
		assert_true(++change < archive.changes + archive.change_count);

	const struct perch_reservation *r = &change->reservation;
	out = (struct perch_clearance){true, r->id, .until = r->until,
		.nonce = r->nonce, .height = height};
	memcpy(out.port, r->port, sizeof(out.port));
	memcpy(out.pad, r->pad, sizeof(out.pad));
	return &out;
}

static inline struct key party_key_of(
	const struct perch_key *signer, uint32_t *number)
{
	struct key key = write_key(signer);

	assert_true(state_key(f->memory.state, &key, number, NULL));
	return state_party_key(f->memory.state, *number);
}

static inline const struct perch_party_info *read_party(
	const struct perch_key *signer)
{
	static struct perch_party_info out;
	struct record_account account;
	uint32_t number;
	struct key party = party_key_of(signer, &number);
	struct party_info info = {.party = view_of(&party, KEY_SIZE)};

	state_account(f->memory.state, number, &account);
	info.keys_count = account.keys_count;
	memcpy(info.keys, account.keys,
		account.keys_count * sizeof(*account.keys));
	party_info_export(&out, &info);
	return &out;
}

/* NULL: the first operation has no quote. */
static inline const struct perch_outcome *read_quote(
	const struct perch_tx *tx, const struct perch_key *signer)
{
	static struct perch_outcome out;
	struct op op = {tx->ops->kind, view_of(tx->ops->body, tx->ops->size)};
	struct detail_quote quote;
	uint32_t number;
	struct key party = party_key_of(signer, &number);

	if (state_quote(f->memory.state, &party, &op, f->now, &quote) !=
		REFUSAL_GRANTED)
		return NULL;
	out = (struct perch_outcome){0};
	detail_quote_export(&out, &quote);
	return &out;
}

static inline const struct place_list *read_places(
	const struct perch_reservation *landing, const struct perch_key *signer)
{
	static struct place_list out;
	static struct plan_trial trial;
	struct place_question question = {*landing, .now = f->now};
	struct plan_facts *facts = plan_facts_new();
	struct arena *arena = state_arena(f->memory.state);
	arena_mark mark = arena_now(arena);
	struct key key = write_key(signer);

	places_read_state(&out, facts, f->memory.state, &question);
	for (size_t i = 0; i < out.port_count; i++)
		out.ports[i].readiness = READINESS_READY;
	places_find(&out, facts);
	plan_facts_free(&facts);

	places_try(&trial, &out, f->memory.state, &key, &(struct id){{0}});
	arena_rollback(arena, mark);
	return &out;
}

/* ---- the ports ---- */

/* Clear each open request of the aircraft, for as long as the driver `mavlink`
 * does. The contract refuses those that must wait. */
static inline void clear_requests(void)
{
	for (size_t i = 0; i < archive.booked_count; i++) {
		struct id id = write_id(&archive.booked[i].last.id);
		struct record_reservation r = seen_now(&id);
		struct op_clear op = good_clear(&id, r.movement);

		if (r.asked == 0 || r.state == RESERVATION_CLEARED)
			continue;
		if (r.movement == MOVEMENT_ARRIVAL)
			op.until = (uint64_t)earlier_of(
				now + 3 * MINUTE, (time_ms)r.end);
		(void)clear_with(TOWER, &op);
	}
}

/* Report a movement. Return true if it was an incursion. */
static inline bool report_movement(const struct site *site, bool is_landing)
{
	struct op_landed down = landed_op(site->port, site->pad, AIRCRAFT);
	struct op_departed up = departed_op(site->port, site->pad, AIRCRAFT);

	assert_int_equal(is_landing ? landed_with(TOWER, &down)
				    : departed_with(TOWER, &up),
		REFUSAL_GRANTED);
	bool is_incursion = fact_detail().incursion != 0;

	if (!is_landing)
		assert_int_equal(
			vacated(TOWER, site->port, site->pad), REFUSAL_GRANTED);
	return is_incursion;
}

/* End the lock of a clearance that has ended, unless the aircraft stands armed
 * on that pad, and so could still use it. */
static inline void end_unused_lock(
	const struct site *site, bool is_on_pad, bool is_armed)
{
	if (lock_at(site->port, site->pad).withdrawn != 0 &&
		!(is_on_pad && is_armed))
		assert_int_equal(unused(TOWER, site->port, site->pad,
					 is_on_pad ? AIRCRAFT : ""),
			REFUSAL_GRANTED);
}

#endif
