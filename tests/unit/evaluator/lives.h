/* tests/unit/evaluator/lives.h -- the steps in the life of a reservation, and a
 * naive account of them.
 *
 * The account reads nothing that the contract has computed. It counts the
 * seconds for which a pad was blocked, as run/docs/reference/prices.md says,
 * and prices them with the tariff that the test had set at the booking.
 */
#ifndef PERCH_TESTS_UNIT_EVALUATOR_LIVES_H
#define PERCH_TESTS_UNIT_EVALUATOR_LIVES_H

#include "base/random.h"
#include "evaluator/evaluator.h"
#include "unit/fixtures/policy_ops.h"

#define SECOND INT64_C(1000)

enum { EAST, WEST, NORTH, PLACES }; /* west has holds; north is the alternate */
enum { BILLS_MAX = 8 };

static const struct test_port {
	const char *port, *pad;
	enum who tower;
} places[] = {
	{"east", "a", TOWER}, {"west", "b", WEST_TOWER}, {"north", "a", TOWER}};

struct test_tariff {
	uint64_t base, per_minute;
	time_ms notice;
};

/* One agreement of a reservation with a port. */
struct bill {
	size_t place;
	struct test_tariff tariff;
	uint64_t signed_price; /* the sum of the operator's highest prices */
	uint64_t seconds, overstay; /* blocked so far */
};

struct life {
	struct id id;
	char aircraft[16];
	unsigned movement;
	time_ms start, end, booked; /* booked: the start that was priced */
	time_ms until;              /* the pad is paid until then */
	time_ms covered;            /* the same, before a go-around */
	bool has_alternate;
	struct bill alternate;
	uint64_t alternate_seconds; /* the length that it was priced for */
	size_t bill_count;
	struct bill bills[BILLS_MAX];
	const char *ending;
	uint64_t listed[2][PLACES]; /* sums of the operator's and the ports'
				       lists */
};

static struct {
	struct random random;
	struct archive *archive;
	struct test_tariff tariffs[PLACES];
} world;

static uint64_t draw(uint64_t bound)
{
	return random_below(&world.random, bound);
}

static bool chance(unsigned percent)
{
	return draw(100) < percent;
}

/* Return a whole second in [from, until]. */
static time_ms draw_time(time_ms from, time_ms until)
{
	return from +
	       SECOND * (time_ms)draw((uint64_t)((until - from) / SECOND + 1));
}

/* ---- the naive account ---- */

static struct bill *bill_of(struct life *life)
{
	return &life->bills[life->bill_count - 1];
}

static uint64_t cost(const struct test_tariff *tariff, uint64_t seconds)
{
	uint64_t sum = seconds > 0 ? tariff->base : 0;

	for (uint64_t second = 0; second < seconds; second += 60)
		sum += tariff->per_minute;
	return sum;
}

static uint64_t amount_of(const struct bill *bill)
{
	uint64_t window = cost(&bill->tariff, bill->seconds);
	uint64_t overstay =
		cost(&bill->tariff, bill->seconds + bill->overstay) - window;

	return (window < bill->signed_price ? window : bill->signed_price) +
	       overstay;
}

/* Count the seconds of the present window that lie before a time. */
static void block_until(struct life *life, time_ms time)
{
	for (time_ms at = life->start; at < life->until && at < time;
		at += SECOND)
		bill_of(life)->seconds++;
}

/* Count a window that the operator gives back now. If it takes `next` at this
 * port instead, it pays for shared time only there. In protocol version 1,
 * `next` must have all the rest of the time for that.
 */
static void give_back(struct life *life, const struct period *next)
{
	time_ms until = f->now + bill_of(life)->tariff.notice;

	until = until < life->until ? until : life->until;
	bool shares =
		next != NULL && (test_protocol() > 1 || until <= next->until);

	for (time_ms at = life->start; at < until; at += SECOND)
		bill_of(life)->seconds +=
			!shares || at < next->from || at >= next->until;
}

static void begin_window(struct life *life, struct period window)
{
	life->start = window.from;
	life->end = life->until = window.until;
}

/* ---- the ledger, and the evaluator's lists ---- */

static void archive_lines(void)
{
	static uint8_t bytes[TX_BYTES_MAX];
	struct view txs[4] = {{0}}; /* `submit` makes each one the fourth */

	for (enum who who = 0; who < WHO_COUNT && f->transitions->due_count > 0;
		who++) {
		if (key_equal(&f->builder.tx.wallet, &keys_of(who)->key))
			txs[3] = view_of(bytes,
				tx_sign(bytes, &f->builder.tx, keys_of(who),
					&f->genesis->network));
	}
	charges_add_lines(world.archive, f->memory.state, f->transitions, txs);
	f->transitions->count = f->transitions->due_count = 0;
}

/* Check that an operation was granted. */
#define DO(operation)                                                          \
	(assert_int_equal(operation, REFUSAL_GRANTED), archive_lines())

static void wait_until(time_ms time)
{
	while (f->now < time) {
		time_ms due = state_block_due(f->memory.state);

		due = due < time ? (due + SECOND - 1) / SECOND * SECOND : time;
		begin_block(due > f->now ? due : f->now + SECOND);
		archive_lines();
	}
}

static void set_tariff(size_t place, struct test_tariff tariff)
{
	const struct test_port *at = &places[place];
	struct op_set_notice notice = {
		view_text(at->port), (uint64_t)tariff.notice};
	char formula[64];

	snprintf(formula, sizeof(formula), "%llu + %llu * length",
		(unsigned long long)tariff.base,
		(unsigned long long)tariff.per_minute);
	DO(set_price(at->tower, at->port, "fee", formula));
	ADD_OP(new_tx(at->tower, TX_MODE_ALL), op_set_notice, &notice);
	DO(submit_op());
	world.tariffs[place] = tariff;
}

/* Let a port change its prices, now and then to a thousand times as much. */
static void change_prices(void)
{
	uint64_t greed = chance(20) ? 1000 : 1;

	set_tariff(draw(PLACES),
		(struct test_tariff){greed * (1 + draw(500)), greed * draw(50),
			chance(40) ? 0 : draw_time(0, HOUR)});
}

/* Return the quote of the last operation, which must be refused for its price.
 */
static struct detail_quote refused_quote(uint64_t code)
{
	struct detail_quote quote;

	assert_int_equal(code, REFUSAL_PRICE);
	assert_int_equal(f->transitions->due_count, 0);
	assert_int_equal(
		detail_quote_decode(&quote, f->result.receipt.ops[0].details),
		ERR_OK);
	return quote;
}

/* Submit an operation of Alice, exactly as it is. */
#define SIGN(rule, in)                                                         \
	(add_encoded_op(new_tx(ALICE, TX_MODE_ALL), schema_find(#rule)->op,    \
		 rule##_encode(f->builder.bodies[0],                           \
			 sizeof(f->builder.bodies[0]), in)),                   \
		submit_op())

/* Make a quote the highest price of a `reserve` or an `amend`. */
#define AGREE(op, quote)                                                       \
	((op).price_max = (quote).price, (op).hourly_max = (quote).hourly,     \
		(op).notice_max = (quote).notice,                              \
		(op).alternate_price_max = (quote).alternate_price,            \
		(op).alternate_hourly_max = (quote).alternate_hourly,          \
		(op).currency = (op).alternate_currency = view_text("JPY"))

static void agree_on_alternate(
	struct life *life, uint64_t seconds, const struct detail_quote *quote)
{
	life->alternate = (struct bill){
		NORTH, world.tariffs[NORTH], quote->alternate_price};
	life->alternate_seconds = seconds;
}

static void open_bill(struct life *life, size_t place, struct period window,
	const struct detail_quote *quote)
{
	uint64_t seconds = (uint64_t)((window.until - window.from) / SECOND);

	assert_int_equal(quote->price, cost(&world.tariffs[place], seconds));
	life->bills[life->bill_count++] =
		(struct bill){place, world.tariffs[place], quote->price};
	agree_on_alternate(life, seconds, quote);
	life->booked = window.from;
	begin_window(life, window);
}

static uint64_t version_of(const struct life *life)
{
	struct record_reservation record;

	assert_true(state_reservation(f->memory.state, &life->id, &record));
	return record.version;
}

static struct period draw_window(void)
{
	time_ms start = draw_time(
		f->now + SECOND, f->now + (chance(50) ? MINUTE : 2 * HOUR));

	return (struct period){start, draw_time(start + MINUTE, start + HOUR)};
}

/* Book a window at its quote. A dishonest port raises its price or its notice
 * in between. */
static void book_life(struct life *life, size_t place)
{
	struct period window = draw_window();
	struct op_reserve op = {view_text(places[place].port),
		view_text(places[place].pad), (uint64_t)window.from,
		(uint64_t)window.until, view_text(life->aircraft),
		.movement = life->movement};

	if (life->has_alternate) {
		op.alternate_port = view_text(places[NORTH].port);
		op.alternate_pad = view_text(places[NORTH].pad);
	}
	struct detail_quote quote = refused_quote(SIGN(op_reserve, &op));
	AGREE(op, quote);

	if (chance(20)) {
		size_t raised =
			life->has_alternate && chance(50) ? NORTH : place;
		struct test_tariff higher = world.tariffs[raised];

		if (chance(50))
			higher.base++;
		else
			higher.notice = (time_ms)quote.notice + SECOND;
		set_tariff(raised, higher);
		quote = refused_quote(SIGN(op_reserve, &op));
		AGREE(op, quote);
	}

	DO(SIGN(op_reserve, &op));
	life->id = granted_id();
	open_bill(life, place, window, &quote);
}

/* True if a window of this length costs more at the alternate than the one that
 * was priced, by the present prices or by the agreed ones. */
static bool is_dearer_at_alternate(const struct life *life, uint64_t seconds)
{
	const struct test_tariff *present = &world.tariffs[NORTH];
	const struct test_tariff *agreed = &life->alternate.tariff;
	uint64_t priced = life->alternate_seconds;

	return cost(present, seconds) > cost(present, priced) ||
	       cost(agreed, seconds) > cost(agreed, priced);
}

static void move_life(struct life *life)
{
	struct period window = draw_window();
	struct bill *bill = bill_of(life);
	size_t place = bill->place;
	bool is_late =
		bill->seconds > 0 || f->now + bill->tariff.notice > life->start;
	struct op_amend op = {life->id, version_of(life),
		view_text(places[place].pad), (uint64_t)window.from,
		(uint64_t)window.until};

	if (window.from == life->start || window.from > life->booked + 6 * HOUR)
		return;
	struct detail_quote quote = {.price = 0};
	uint64_t code = SIGN(op_amend, &op);
	if (code != REFUSAL_GRANTED) {
		quote = refused_quote(code);
		AGREE(op, quote);
		code = SIGN(op_amend, &op);
	}
	DO(code);

	/* A delay goes on with the same bill. */
	give_back(life, &window);
	if (test_protocol() > 1 && is_late) {
		uint64_t seconds =
			(uint64_t)((window.until - window.from) / SECOND);

		if (test_protocol() >= 3 &&
			is_dearer_at_alternate(life, seconds))
			agree_on_alternate(life, seconds, &quote);
		bill->signed_price += quote.price;
		begin_window(life, window);
		return;
	}
	assert_int_equal(quote.forfeit, amount_of(bill));
	open_bill(life, place, window, &quote);
}

static void extend_life(struct life *life)
{
	struct op_extend op = {life->id,
		(uint64_t)draw_time(life->end + SECOND, life->end + HOUR), 0,
		view_text("JPY")};
	uint64_t code = SIGN(op_extend, &op);

	if (code != REFUSAL_GRANTED) {
		op.price_max = refused_quote(code).price;
		code = SIGN(op_extend, &op);
	}
	DO(code);

	bill_of(life)->signed_price += op.price_max;
	life->end = (time_ms)op.end;
	/* The window before a go-around has counted these seconds already. */
	for (time_ms at = life->until; at < life->covered && at < life->end;
		at += SECOND)
		bill_of(life)->seconds--;
	life->until = life->end > life->until ? life->end : life->until;
}

/* An earlier end needs no new signature for a price. */
static void shorten_life(struct life *life)
{
	time_ms first = (f->now > life->start ? f->now : life->start) + MINUTE;
	time_ms blocked = f->now + bill_of(life)->tariff.notice;

	if (first >= life->end)
		return;
	struct op_amend op = {life->id, version_of(life),
		view_text(places[bill_of(life)->place].pad),
		(uint64_t)life->start,
		(uint64_t)draw_time(first, life->end - SECOND)};
	DO(SIGN(op_amend, &op));

	life->end = (time_ms)op.end;
	blocked = blocked > life->end ? blocked : life->end;
	life->until = blocked < life->until ? blocked : life->until;
}

#endif
