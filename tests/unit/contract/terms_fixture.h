/* tests/unit/contract/terms_fixture.h -- a ledger with prices, and its
 * statement. */
#ifndef PERCH_TESTS_UNIT_CONTRACT_TERMS_FIXTURE_H
#define PERCH_TESTS_UNIT_CONTRACT_TERMS_FIXTURE_H

#include "unit/fixtures/policy_ops.h"

/* The statement: the last version of each line that the ledger has listed. */
static struct due lines[64];
static size_t line_count;

static inline void open_ledger(void)
{
	line_count = 0;
	ledger_open();
	assert_int_equal(set_price(TOWER, "east", "p", "300 + 20 * length"), 0);
	assert_int_equal(set_price(WEST_TOWER, "west", "p", "100 * length"), 0);
}

static inline void read_lines(void)
{
	for (size_t i = 0; i < f->transitions->due_count; i++) {
		const struct due *line = &f->transitions->dues[i];
		size_t at = 0;

		while (at < line_count &&
			!(id_equal(
				  &lines[at].reservation, &line->reservation) &&
				lines[at].window == line->window &&
				lines[at].kind == line->kind))
			at++;
		assert_true(at == line_count || lines[at].reason == DUE_OPEN);
		assert_true(at < 64 && line->amount <= line->limit);
		line_count += at == line_count;
		lines[at] = *line;
	}
	f->transitions->due_count = 0;
}

static inline void wait_until(time_ms time)
{
	while (f->now < time) {
		time_ms due = state_block_due(f->memory.state);

		read_lines();
		next_block(
			due <= f->now ? 1 : (due < time ? due : time) - f->now);
	}
}

/* Add up a reservation's disputed lines, or its others. None may be open. */
static inline uint64_t sum_of(const struct id *id, bool is_disputed)
{
	uint64_t sum = 0;

	read_lines();
	for (size_t i = 0; i < line_count; i++) {
		if (!id_equal(&lines[i].reservation, id))
			continue;
		assert_int_not_equal(lines[i].reason, DUE_OPEN);
		if (due_is_disputed(lines[i].reason) == is_disputed)
			sum += lines[i].amount;
	}
	return sum;
}

static inline uint64_t bill(const struct id *id)
{
	return sum_of(id, false);
}

static inline uint64_t disputed(const struct id *id)
{
	return sum_of(id, true);
}

/* Let west measure X1 on its pad b once a minute, until this time. */
static inline void measure_until(const struct id *stay, time_ms time)
{
	while (f->now < time) {
		wait_until(f->now + MINUTE < time ? f->now + MINUTE : time);
		assert_int_equal(
			stayed_at(f->now, WEST_TOWER, "west", "b", stay, "X1"),
			0);
	}
}

static inline const struct due *last_line(void)
{
	read_lines();
	return &lines[line_count - 1];
}

struct booked {
	struct id id;
	time_ms start;
};

/* Return a landing of X1 on west/b that begins in an hour. */
static inline struct op_reserve landing_op(time_ms minutes)
{
	time_ms start = f->now + HOUR;
	struct op_reserve op =
		reserve_op("west", "b", start, start + minutes * MINUTE);

	op.aircraft = view_text("X1");
	op.movement = MOVEMENT_ARRIVAL;
	return op;
}

static inline struct booked book_as(const struct op_reserve *op)
{
	assert_int_equal(reserve_as(ALICE, op), 0);
	return (struct booked){granted_id(), (time_ms)op->start};
}

static inline struct booked book_landing(time_ms minutes)
{
	struct op_reserve op = landing_op(minutes);

	return book_as(&op);
}

static inline void be_cleared(const struct booked *made)
{
	wait_until(made->start);
	assert_int_equal(request_clearance(ALICE, &made->id, 1), 0);
	assert_int_equal(clear(WEST_TOWER, &made->id, MOVEMENT_ARRIVAL), 0);
}

static inline void land(const struct booked *made)
{
	be_cleared(made);
	assert_int_equal(landed(WEST_TOWER, "west", "b", &made->id, "X1"), 0);
}

static inline struct detail_quote quote(void)
{
	struct detail_quote detail;

	assert_int_equal(
		detail_quote_decode(&detail, f->result.receipt.ops[0].details),
		ERR_OK);
	return detail;
}

#endif
