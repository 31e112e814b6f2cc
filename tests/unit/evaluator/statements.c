/* tests/unit/evaluator/statements.c -- random lives of reservations, at prices
 * that change. The evaluator's statement must equal a naive sum over the
 * blocked time (lives.h), and no line may be above what its operator has
 * signed. */
/* test: short version_1 version_2 version_3 */
#include "unit/fixtures/directory.h"
#include "lives.h"

#include "contract/policy/policy.h"

enum { LIVES = 1500 };

static struct life lives[LIVES];

static const struct test_port *place_of(struct life *life)
{
	return &places[bill_of(life)->place];
}

/* Wait for a moment of the window, or of the time before it. */
static void wait_some(const struct life *life, time_ms from)
{
	time_ms last = life->end - 30 * SECOND;

	from = from > f->now ? from : f->now;
	if (from < last)
		wait_until(draw_time(from, chance(30) && from + MINUTE < last
						   ? from + MINUTE
						   : last));
	if (chance(40))
		change_prices();
}

/* ---- endings that the operator chooses ---- */

static void is_cancelled(struct life *life)
{
	wait_until(chance(20) ? life->end - 4 * SECOND : f->now);
	DO(cancel(ALICE, &life->id));
	give_back(life, NULL);
}

static void is_no_show(struct life *life)
{
	block_until(life, INT64_MAX);
}

/* No port can answer a request of the last moment. */
static void asks_at_last(struct life *life)
{
	wait_until(life->end - 4 * SECOND);
	DO(request_movement(ALICE, &life->id, life->movement));
	if (chance(50))
		is_cancelled(life);
	else
		is_no_show(life);
}

static void get_clearance(struct life *life)
{
	wait_until(life->start);
	wait_some(life, life->start);
	DO(request_movement(ALICE, &life->id, life->movement));
	DO(clear(place_of(life)->tower, &life->id, life->movement));
}

/* A flight that took place pays at least for one minute. */
static void release(struct life *life)
{
	uint64_t before = bill_of(life)->seconds;

	give_back(life, NULL);
	bill_of(life)->seconds += bill_of(life)->seconds == before;
}

/* Land, and leave the pad early, in time, or hours too late. */
static void land(struct life *life, bool may_extend)
{
	const struct test_port *at = place_of(life);

	DO(landed(at->tower, at->port, at->pad, &life->id, life->aircraft));
	wait_some(life, f->now);
	if (may_extend && chance(30))
		extend_life(life);
	time_ms leaves = draw_time(f->now + SECOND,
		life->end + (chance(2) ? 6 * HOUR : 10 * MINUTE));
	while (test_protocol() > 1 && f->now < leaves && life->until < leaves) {
		time_ms next =
			(f->now > life->until ? f->now : life->until) + MINUTE;

		wait_until(next < leaves ? next : leaves);
		DO(stayed_at(f->now, at->tower, at->port, at->pad, &life->id,
			life->aircraft));
	}
	wait_until(leaves);
	DO(vacated(at->tower, at->port, at->pad));

	release(life);
	time_ms paid =
		life->covered > life->until ? life->covered : life->until;
	for (time_ms time = paid; time < f->now && time < paid + 4 * HOUR;
		time += SECOND)
		bill_of(life)->overstay++;
}

static void is_used(struct life *life)
{
	const struct test_port *at = place_of(life);

	get_clearance(life);
	if (life->movement == MOVEMENT_ARRIVAL) {
		land(life, true);
		return;
	}
	DO(departed(at->tower, at->port, at->pad, &life->id, life->aircraft));
	release(life);
}

/* The new window has the prices of the booking, and the operator signs them. */
static void goes_around(struct life *life)
{
	const struct test_port *at = place_of(life);
	struct bill *bill = bill_of(life);

	get_clearance(life);
	time_ms start = draw_time(f->now + SECOND, f->now + 10 * MINUTE);
	struct period window = {
		start, draw_time(start + MINUTE, start + 15 * MINUTE)};
	struct op_go_around op = go_around_op(
		&life->id, at->port, at->pad, window.from, window.until);
	op.price_max = cost(&bill->tariff, 15 * 60);
	op.hourly_max = 0;
	op.currency = view_text("JPY");
	DO(go_around_with(ALICE, &op));

	bill->signed_price += op.price_max;
	uint64_t before = amount_of(bill);
	time_ms paid = f->now + bill->tariff.notice;

	give_back(life, &window);
	if (test_protocol() > 1 && amount_of(bill) > before)
		life->covered = paid < life->until ? paid : life->until;
	begin_window(life, window);
	is_used(life);
}

static void take_alternate(struct life *life)
{
	life->bills[life->bill_count++] = life->alternate;
	life->until = life->end;
}

/* The alternate's signed hourly rate covers a longer window. */
static void cover_by_the_hour(struct life *life)
{
	uint64_t price = cost(&life->alternate.tariff,
		(uint64_t)((life->end - life->start) / SECOND));

	if (price > life->alternate.signed_price)
		life->alternate.signed_price = price;
}

static void lands_at_alternate(struct life *life)
{
	get_clearance(life);

	struct op_go_around op = go_around_op(&life->id, NULL, NULL, 0, 0);
	op.price_max = op.hourly_max = 0;
	DO(go_around_with(ALICE, &op));
	give_back(life, NULL);

	if (life->end < f->now + MINUTE)
		begin_window(
			life, (struct period){f->now, f->now + 15 * MINUTE});

	cover_by_the_hour(life);
	take_alternate(life);
	get_clearance(life);
	land(life, false);
}

/* ---- endings that others choose ---- */

/* Only the present agreement has delays. An earlier one was cancelled. */
static void waive_delays(struct life *life)
{
	if (test_protocol() >= 3)
		bill_of(life)->seconds = 0;
}

/* The window that was taken is free. The alternate is a booking like any other.
 */
static void after_displacement(struct life *life)
{
	if (!life->has_alternate)
		return;
	if (test_protocol() >= 3)
		cover_by_the_hour(life);
	take_alternate(life);
	if (chance(50))
		is_cancelled(life);
	else
		is_no_show(life);
}

static void is_closed(struct life *life)
{
	const struct test_port *at = place_of(life);

	DO(close_pad(at->tower, at->port, at->pad, 0, life->end, "a crane"));
	waive_delays(life);
	after_displacement(life);
}

static void is_cancelled_by_authority(struct life *life)
{
	DO(cancel(AUTHORITY, &life->id));
	waive_delays(life);
}

static void is_not_cleared(struct life *life)
{
	if (f->now > life->start) {
		is_no_show(life);
		return;
	}
	wait_until(life->start);
	DO(request_movement(ALICE, &life->id, life->movement));
	if (test_protocol() > 1)
		is_no_show(life);
}

static void loses_clearance(struct life *life)
{
	get_clearance(life);
	DO(revoke_clearance(place_of(life)->tower, &life->id));
	if (test_protocol() > 1)
		is_no_show(life);

	/* The aircraft may be in the air, so its landing stays until it is
	 * overdue. */
	if (test_protocol() > 2 && life->movement == MOVEMENT_ARRIVAL) {
		wait_until(life->end + OVERDUE_MS + MINUTE);
		DO(revoke_clearance(place_of(life)->tower, &life->id));
	}
}

/* The port reports a movement that nobody has asked for, and keeps the pad
 * blocked for hours. In protocol version 1, that costs what a cancellation at
 * its report would. In version 2, it is disputed at the price of a use. Later,
 * the report has no lock, and changes no reservation. */
static void is_claimed(struct life *life)
{
	const struct test_port *at = place_of(life);

	wait_until(life->start - 10 * MINUTE);
	if (life->movement == MOVEMENT_ARRIVAL)
		DO(landed(at->tower, at->port, at->pad, &life->id,
			life->aircraft));
	else
		DO(departed(at->tower, at->port, at->pad, &life->id,
			life->aircraft));
	if (test_protocol() == 1)
		give_back(life, NULL);
	else if (test_protocol() > 2)
		is_no_show(life);
	else if (life->movement == MOVEMENT_DEPARTURE)
		release(life);

	wait_until(draw_time(f->now + SECOND, life->end + 2 * HOUR));
	DO(vacated(at->tower, at->port, at->pad));
	if (test_protocol() == 2 && life->movement == MOVEMENT_ARRIVAL)
		release(life);
}

/* ---- lives ---- */

enum { FOR_ALL, FOR_ARRIVAL, FOR_ALTERNATE };
#define ENDING(function, kind)                                                 \
	{                                                                      \
#function, function, kind                                      \
	}
static const struct ending {
	const char *name;
	void (*run)(struct life *life);
	int needs;
} endings[] = {
	ENDING(is_cancelled, FOR_ALL),
	ENDING(is_no_show, FOR_ALL),
	ENDING(asks_at_last, FOR_ALL),
	ENDING(is_used, FOR_ALL),
	ENDING(goes_around, FOR_ARRIVAL),
	ENDING(lands_at_alternate, FOR_ALTERNATE),
	ENDING(is_closed, FOR_ALL),
	ENDING(is_cancelled_by_authority, FOR_ALL),
	ENDING(is_not_cleared, FOR_ALL),
	ENDING(loses_clearance, FOR_ALL),
	ENDING(is_claimed, FOR_ALL),
};

static void live(struct life *life)
{
	static void (*const changes[])(struct life *) = {
		move_life, extend_life, shorten_life};
	const struct ending *ending =
		&endings[draw(sizeof(endings) / sizeof(*endings))];
	size_t place = chance(30) ? WEST : EAST;

	snprintf(life->aircraft, sizeof(life->aircraft), "X%d",
		(int)(life - lives));
	life->movement = ending->needs != FOR_ALL || chance(60)
				 ? MOVEMENT_ARRIVAL
				 : MOVEMENT_DEPARTURE;
	life->has_alternate = ending->needs == FOR_ALTERNATE || chance(30);
	book_life(life, place);

	if (place == WEST && chance(30)) {
		life->ending = "an expired hold";
		wait_until(f->now + 20 * MINUTE < life->end
				   ? f->now + 20 * MINUTE
				   : life->end);
		give_back(life, NULL);
		return;
	}
	if (place == WEST)
		DO(confirm(ALICE, &life->id, 1));

	for (uint64_t i = draw(4); i > 0; i--) {
		wait_some(life, f->now);
		changes[draw(3)](life);
	}
	if (ending->run != is_not_cleared)
		wait_some(life, f->now);
	life->ending = ending->name;
	ending->run(life);
}

/* A clearance that was not used has left its lock. */
static void end_locks(void)
{
	for (const struct test_port *at = places; at < places + PLACES; at++) {
		if (lock_at(at->port, at->pad).number != 0)
			DO(unused(at->tower, at->port, at->pad, ""));
	}
}

/* ---- the statements ---- */

static void check_line(const struct charge *line, bool is_of_port)
{
	struct life *life = lives;
	uint64_t signed_price = 0, hourly = 0;
	size_t place = 0;

	while (!id_equal(&life->id, &line->reservation))
		assert_true(++life < lives + LIVES);
	while (!view_equal(line->port, view_text(places[place].port)))
		assert_true(++place < PLACES);
	assert_int_not_equal(line->reason, DUE_OPEN);
	assert_int_not_equal(line->height, 0);
	life->listed[is_of_port][place] += line->price;
	if (due_is_disputed((enum due_reason)line->reason))
		life->listed[is_of_port][place] += line->limit;

	for (size_t i = 0; i < life->bill_count; i++) {
		const struct bill *bill = &life->bills[i];

		if (bill->place == place && bill->signed_price > signed_price)
			signed_price = bill->signed_price;
		hourly = 60 * bill->tariff.per_minute;
	}
	if (line->kind == DUE_OVERSTAY)
		signed_price =
			hourly * ((line->until - line->from) / MINUTE + 1) / 60;
	if (line->price > line->limit || line->price > signed_price)
		fail_msg("%s, %s: a line has %llu, and the limit %llu, but "
			 "%llu was signed",
			life->aircraft, life->ending,
			(unsigned long long)line->price,
			(unsigned long long)line->limit,
			(unsigned long long)signed_price);
}

static void read_statements(struct statement_query query)
{
	static struct statement part;
	uint8_t next[40];

	for (uint64_t month = 2023 * 12; month < 2026 * 12; month++) {
		query.month = month / 12 * 100 + month % 12 + 1;
		do {
			charges_list(world.archive, f->memory.state, &query,
				&part, next);
			for (size_t i = 0; i < part.charges_count; i++)
				check_line(
					&part.charges[i], query.port.size > 0);
			query.next = part.next;
		} while (part.next.size > 0);
	}
}

static void check_sums(const struct life *life)
{
	for (size_t place = 0; place < PLACES; place++) {
		uint64_t sum = 0;

		for (size_t i = 0; i < life->bill_count; i++)
			sum += life->bills[i].place == place
				       ? amount_of(&life->bills[i])
				       : 0;
		if (life->listed[0][place] != sum ||
			life->listed[1][place] != sum)
			fail_msg("%s, %s: %s lists %llu, and the operator "
				 "%llu, but the blocked time costs %llu",
				life->aircraft, life->ending,
				places[place].port,
				(unsigned long long)life->listed[1][place],
				(unsigned long long)life->listed[0][place],
				(unsigned long long)sum);
	}
}

TEST(a_statement_is_the_sum_over_the_blocked_time)
{
	char why[WHY_MAX];

	random_seed(&world.random, test_seed("lives"));
	ledger_open();
	ledger_restart_hold(0, 20 * MINUTE);
	make_top();
	assert_int_equal(archive_open(&world.archive, top, why), ERR_OK);
	begin_block(T0 + SECOND);
	for (size_t place = 0; place < PLACES; place++)
		set_tariff(place, (struct test_tariff){300, 20});

	for (struct life *life = lives; life < lives + LIVES; life++) {
		live(life);
		wait_until((f->now > life->end ? f->now : life->end) +
			   OVERDUE_MS + 15 * MINUTE);
		assert_int_equal(state_of(&life->id), RESERVATION_NONE);
		end_locks();
	}

	read_statements((struct statement_query){
		.wallet = view_of(&keys_of(ALICE)->key, KEY_SIZE)});
	for (size_t place = 0; place < PLACES; place++)
		read_statements((struct statement_query){
			.port = view_text(places[place].port)});
	for (size_t i = 0; i < LIVES; i++)
		check_sums(&lives[i]);

	archive_close(&world.archive);
	remove_top();
	ledger_close();
}

/* A statement leaves out the windows that a reservation has left in time. An
 * operator who moves one very often must not delay the queries of others. */
TEST(a_part_of_a_statement_reads_a_limited_number_of_lines)
{
	static struct transitions changes = {.due_count = 1};
	static struct statement part;
	struct statement_query query = {.port = view_text(places[0].port)};
	struct due *due = changes.dues;
	uint8_t next[CHARGES_NEXT_BYTES];
	size_t parts = 0, lines = 0;
	char why[WHY_MAX];

	ledger_open();
	make_top();
	assert_int_equal(archive_open(&world.archive, top, why), ERR_OK);
	begin_block(T0 + SECOND);

	*due = (struct due){.kind = DUE_BOOKED,
		.reason = DUE_IN_TIME,
		.start = T0,
		.pad = "a",
		.currency = "JPY"};
	snprintf(due->port, sizeof(due->port), "%s", places[0].port);
	for (; due->window <= 2 * CHARGES_READ_MAX; due->window++) {
		if (due->window == 2 * CHARGES_READ_MAX)
			due->state = RESERVATION_RELEASED;
		charges_add_lines(
			world.archive, f->memory.state, &changes, NULL);
	}

	struct local_date date = state_local_date(f->memory.state, 0, T0);
	query.month = (uint64_t)(date.year * 100 + date.month);
	do {
		charges_list(
			world.archive, f->memory.state, &query, &part, next);
		query.next = part.next;
		lines += part.charges_count;
		parts++;
	} while (part.next.size > 0);
	assert_int_equal(lines, 1);
	assert_int_equal(parts, 3);

	archive_close(&world.archive);
	remove_top();
	ledger_close();
}

/* The block that has ended the reservation may have waived the fee. */
TEST(the_fee_of_a_delay_is_unknown_until_the_archive_has_the_last_line)
{
	static struct transitions changes = {.due_count = 1};
	static struct statement part;
	struct statement_query query = {.port = view_text(places[0].port)};
	struct due *due = changes.dues;
	uint8_t next[CHARGES_NEXT_BYTES];
	char why[WHY_MAX];

	ledger_open();
	make_top();
	assert_int_equal(archive_open(&world.archive, top, why), ERR_OK);
	begin_block(T0 + SECOND);
	struct local_date date = state_local_date(f->memory.state, 0, T0);
	query.month = (uint64_t)(date.year * 100 + date.month);

	*due = (struct due){.reason = DUE_GIVEN_BACK,
		.waiver = DUE_WAIVABLE,
		.agreed = T0,
		.start = T0,
		.amount = 700,
		.pad = "a",
		.state = RESERVATION_CONFIRMED};
	snprintf(due->port, sizeof(due->port), "%s", places[0].port);
	for (; due->window < 10; due->window++)
		charges_add_lines(
			world.archive, f->memory.state, &changes, NULL);

	due->waiver = DUE_FINAL;
	for (int has_ended = 0; has_ended < 2; has_ended++) {
		due->reason = has_ended ? DUE_USED : DUE_OPEN;
		charges_add_lines(
			world.archive, f->memory.state, &changes, NULL);
		charges_list(
			world.archive, f->memory.state, &query, &part, next);
		assert_int_equal(part.charges[0].price, 700);
		assert_int_equal(part.charges[0].reason,
			has_ended ? DUE_GIVEN_BACK : DUE_OPEN);
		assert_int_equal(part.charges[0].state,
			has_ended ? RESERVATION_CONFIRMED : RESERVATION_NONE);
	}

	archive_close(&world.archive);
	remove_top();
	ledger_close();
}
