/* tests/unit/contract/pairs.c -- many random flights, each a pair of
 * reservations, that compete: no half of a pair is ever granted alone, no slots
 * overlap, and no pair is refused that could be granted.
 *
 * There are six ports, with so many pads that about half of the pairs are
 * granted. For most other pairs, only one of the two slots is free. The model
 * of the timetable (tests/model) gives the expected result of each pair, and is
 * compared with the state after every block. Some operators cancel. Some have a
 * higher tier (priority) and displace reservations, which move to their
 * alternate pad or end. Now and then a block is reverted. The test also checks
 * how many pairs had each result: if all were granted, or all refused, it would
 * show nothing. PERCH_PAIRS sets the number of pairs.
 */
/* test: ci */
#include "model_fixture.h"

#include "base/random.h"

enum {
	PAIRS = 10000,
	TXS = 8, /* transactions per block */
	TIERS = 3,
	FLEET = 200, /* aircraft of each operator */
	AHEAD = 360, /* minutes until the last possible departure */
	LIVE_MAX = 4096,
};

static const struct state_limits limits = {
	.ports_max = 8,
	.parties_max = 24,
	.operators_max = 8,
	.nodes_max = 16,
	.reservations_max = LIVE_MAX,
	.group_max = 1024,
	.port_max = 4096,
	.replay_cache_max = 4096,
};

struct counts {
	size_t pairs, granted;
	/* refused pairs, by how many of the two slots could have been reserved
	 * alone: one, none, or both */
	size_t one_free, none_free, own_way;
	size_t taken_back; /* refused because of the landing alone */
	size_t busy;       /* refused as the aircraft is busy */
	/* reservations in the way of a higher tier: moved to the alternate pad,
	 * ended, or kept, because the pair of the higher tier was refused */
	size_t moved, ended, kept;
	size_t cancelled, over;
};

struct test_run {
	struct genesis *genesis;
	struct chain_fixture fixture;
	struct tx_builder builder;
	struct model_timetable model, before;
	struct random random;
	struct counts counts;
	time_ms now;
	uint64_t number; /* number of the last transaction */
	size_t reverted;
	/* Windows of the pairs that wait for the next block. */
	size_t planned_count;
	struct model_window planned[2 * TXS];
};

static uint64_t draw(struct test_run *t, uint64_t bound)
{
	return random_below(&t->random, bound);
}

static struct genesis *six_ports(void)
{
	struct genesis *genesis = genesis_new();

	genesis->port_count = 0;
	add_port(genesis, "one", "abcd", 0, 0, 0);
	add_port(genesis, "two", "aabb", 0, MINUTE, 0);
	add_port(genesis, "three", "abcc", MINUTE, MINUTE, MINUTE);
	add_port(genesis, "four", "abc", 0, 0, MINUTE);
	add_port(genesis, "five", "abcd", 0, 30 * INT64_C(1000), 0);
	add_port(genesis, "six", "ab", 0, 0, 0);
	genesis->ports[5].no_show = (uint64_t)MINUTE;
	for (size_t i = 0; i < TIERS; i++) { /* operators alice, bob, carol */
		genesis->parties[i].quota = LIVE_MAX;
		genesis->parties[i].tier = i;
	}
	return genesis;
}

static struct test_run *test_run_new(void)
{
	struct test_run *t = calloc(1, sizeof(*t));

	assert_non_null(t);
	t->genesis = six_ports();
	chain_fixture_open(&t->fixture, t->genesis, &limits);
	random_seed(&t->random, test_seed("pairs"));
	t->now = T0;
	return t;
}

static void test_run_free(struct test_run *t)
{
	chain_fixture_close(&t->fixture);
	free(t->genesis);
	free(t);
}

/* ---- random requests ---- */

/* Return the window of a random reservation, to compete with it. `start` is 0
 * if there is no reservation. */
static struct model_window some_rival(struct test_run *t)
{
	if (t->planned_count > 0 && draw(t, 2) == 0)
		return t->planned[draw(t, t->planned_count)];
	if (t->model.count == 0)
		return (struct model_window){.start = 0};
	return t->model.list[draw(t, t->model.count)].window;
}

/* Return a random window. Most begin at a full minute, so that neighbours
 * touch. The others are off by 1 ms or 1 s. */
static struct model_window some_window(struct test_run *t, time_ms start)
{
	static const time_ms misses[] = {-1000, -1, 1, 1000};
	const struct record_port *port =
		&t->genesis->ports[draw(t, t->genesis->port_count)];
	struct model_window at = model_window_of(port->name,
		port->pads[draw(t, port->pads_count)].name,
		start / MINUTE * MINUTE, 0);

	if (draw(t, 3) == 0)
		at.start += misses[draw(t, 4)];
	at.end = at.start + (time_ms)(2 + draw(t, 5)) * MINUTE;
	if (draw(t, 6) == 0)
		at.end += misses[draw(t, 4)];
	return at;
}

static void add_half(struct test_run *t, const struct model_window *at,
	uint64_t movement, const char *aircraft, uint64_t tier)
{
	struct op_reserve op = {
		.port = view_text(at->port),
		.pad = view_text(at->pad),
		.start = (uint64_t)at->start,
		.end = (uint64_t)at->end,
		.aircraft = view_text(aircraft),
		.pair = 1,
		.movement = movement,
		.tier = tier,
	};

	if (draw(t, 2) == 0) {
		const struct record_port *port =
			&t->genesis->ports[draw(t, t->genesis->port_count)];

		op.alternate_port = port->name;
		op.alternate_pad = port->pads[draw(t, port->pads_count)].name;
	}
	ADD_OP(&t->builder, op_reserve, &op);
	t->planned[t->planned_count++] = *at;
}

static void add_pair(struct test_run *t, enum who who)
{
	time_ms soonest = t->now + 10 * MINUTE;
	uint64_t tier = draw(t, 4) == 0 ? who : 0;
	char aircraft[8];
	struct model_window departure =
		some_window(t, soonest + (time_ms)draw(t, AHEAD) * MINUTE);

	if (draw(t, 4) == 0) {
		struct model_window rival = some_rival(t);

		departure = rival.start >= soonest ? rival : departure;
	}
	struct model_window arrival = some_window(
		t, departure.start + (time_ms)(3 + draw(t, 40)) * MINUTE);
	snprintf(aircraft, sizeof(aircraft), "%c%03u", "XYZ"[who],
		(unsigned)draw(t, FLEET));
	add_half(t, &departure, MOVEMENT_DEPARTURE, aircraft, tier);
	add_half(t, &arrival, MOVEMENT_ARRIVAL, aircraft, tier);
}

static void submit_random_tx(struct test_run *t)
{
	enum who who = (enum who)draw(t, TIERS);

	start_tx(&t->builder, who, ++t->number, t->now + MINUTE, TX_MODE_ALL);
	if (t->model.count > 40 && draw(t, 12) == 0) {
		struct record_reservation at =
			record_in(t->fixture.memory.state,
				&t->model.list[draw(t, t->model.count)]);

		who = draw(t, 8) ? owner_of(&at) : who;
		t->builder.tx.wallet = keys_of(who)->key;
		add_cancel(&t->builder, &at.id);
	} else {
		add_pair(t, who);
	}
	assert_int_equal(
		pool_put(&t->fixture, &t->builder, who, t->genesis), ERR_OK);
}

/* ---- checking the receipts ---- */

/* One half of a requested flight. */
struct half {
	struct op_reserve op;
	struct model_window window;
	size_t rivals; /* reservations that collide with the window */
	bool is_free;  /* all of them have a lower tier */
};

static struct half half_of(struct test_run *t, const struct op *op)
{
	struct half half = {.is_free = true};

	assert_int_equal(op_reserve_decode(&half.op, op->body), ERR_OK);
	half.window = model_window_of(half.op.port, half.op.pad,
		(time_ms)half.op.start, (time_ms)half.op.end);
	for (size_t i = 0; i < t->model.count; i++) {
		const struct model_reservation *other = &t->model.list[i];

		if (!model_collides(
			    other, &half.window, t->fixture.memory.state))
			continue;
		half.rivals++;
		half.is_free &= other->tier < half.op.tier;
	}
	return half;
}

/* True if the aircraft has another flight between `start` and `end`. */
static bool is_busy(
	struct test_run *t, struct view aircraft, time_ms start, time_ms end)
{
	for (size_t i = 0; i < t->model.count; i++) {
		const struct model_reservation *one = &t->model.list[i];

		if (!view_equal(view_text(one->aircraft), aircraft))
			continue;

		const struct model_reservation *other =
			model_find(&t->model, &one->pair);
		assert_non_null(other);
		if (one->window.start < end &&
			(start < one->window.end || start < other->window.end))
			return true;
	}
	return false;
}

/* A pair is granted if both windows are free, also of each other, and the
 * aircraft has no other flight in that time. */
static bool can_be_granted(
	struct test_run *t, const struct half *up, const struct half *down)
{
	struct model_reservation first = {
		.window = up->window, .state = RESERVATION_CONFIRMED};
	time_ms end = up->window.end > down->window.end ? up->window.end
							: down->window.end;

	return up->is_free && down->is_free &&
	       !model_collides(
		       &first, &down->window, t->fixture.memory.state) &&
	       !is_busy(t, up->op.aircraft, up->window.start, end);
}

/* Apply to the model what time has changed, or else this transaction. */
enum { BY_TIME = TXS };
static void follow(struct test_run *t, size_t tx_index)
{
	const struct transitions *changes = t->fixture.transitions;

	for (size_t i = 0; i < changes->count; i++) {
		const struct transition *change = &changes->items[i];

		if (tx_index ==
			(change->cause == 0 ? BY_TIME : change->tx_index))
			assert_model(model_apply(&t->model, change),
				t->fixture.memory.state);
	}
}

/* The model must have the granted reservation where it was requested. */
static void check_granted(struct test_run *t, const struct tx *tx,
	size_t op_index, const struct half *half)
{
	struct id id = reservation_id_of(&tx->wallet, &tx->id, op_index);
	const struct model_reservation *made = model_find(&t->model, &id);

	assert_non_null(made);
	assert_string_equal(made->window.port, half->window.port);
	assert_string_equal(made->window.pad, half->window.pad);
	assert_int_equal(made->window.start, half->window.start);
	assert_int_equal(made->window.end, half->window.end);
}

static size_t displaced_by(const struct op_receipt *receipt)
{
	struct detail_granted detail;

	assert_int_equal(
		detail_granted_decode(&detail, receipt->details), ERR_OK);
	return detail.displaced;
}

/* Check the receipt of a pair, and count the pair by its result and by how many
 * of its slots were free. */
static void check_pair(struct test_run *t, const struct tx_view *tx,
	size_t index, const struct receipt *receipt)
{
	struct counts *counts = &t->counts;
	const struct op_receipt *ops = receipt->ops;
	size_t before = t->model.count;
	struct half up = half_of(t, &tx->body.ops[0]);
	struct half down = half_of(t, &tx->body.ops[1]);
	bool is_granted = can_be_granted(t, &up, &down);

	assert_int_equal(ops[0].code == REFUSAL_GRANTED, is_granted);
	assert_int_equal(ops[1].code == REFUSAL_GRANTED, is_granted);
	follow(t, index);
	counts->pairs++;
	if (is_granted) {
		check_granted(t, &tx->body, 0, &up);
		check_granted(t, &tx->body, 1, &down);

		size_t ended = (before + 2 - t->model.count) / 2;
		counts->granted++;
		counts->ended += ended;
		counts->moved +=
			displaced_by(&ops[0]) + displaced_by(&ops[1]) - ended;
		return;
	}

	assert_int_equal(t->model.count, before);
	bool is_taken_back = ops[0].code == REFUSAL_ROLLED_BACK;
	counts->taken_back += is_taken_back;
	counts->kept += is_taken_back && up.rivals > 0;
	counts->busy += ops[is_taken_back].code == REFUSAL_AIRCRAFT_BUSY;
	counts->own_way += up.is_free && down.is_free;
	counts->one_free += up.is_free != down.is_free;
	counts->none_free += !up.is_free && !down.is_free;
}

/* ---- blocks ---- */

static void check_state(struct test_run *t)
{
	const struct state *state = t->fixture.memory.state;

	assert_invariants(state);
	assert_model(model_check(&t->model, state), state);
}

static void check_block(struct test_run *t, const struct block_ref *block)
{
	struct block body;
	struct tx_view tx;
	struct receipt receipt;
	size_t before = t->model.count;

	assert_int_equal(block_decode(&body, block->bytes), ERR_OK);
	assert_int_equal(body.txs_count, TXS);
	follow(t, BY_TIME);
	t->counts.over += (before - t->model.count) / 2;
	for (size_t i = 0; i < TXS; i++) {
		read_tx(&body, i, &tx, &receipt);
		if (tx.body.ops_count == 2) {
			check_pair(t, &tx, i, &receipt);
			continue;
		}
		follow(t, i);
		t->counts.cancelled += receipt.ops[0].code == REFUSAL_GRANTED;
	}
	check_state(t);
}

static void one_block(struct test_run *t)
{
	struct counts counts = t->counts;
	struct hash root = root_of(&t->fixture);
	time_ms then = t->now;
	uint64_t height = chain_tip(t->fixture.chain).height;

	model_copy(&t->before, &t->model);
	t->now += 1 + (time_ms)draw(t, 8 * MINUTE);
	t->planned_count = 0;
	for (int i = 0; i < TXS; i++)
		submit_random_tx(t);
	struct block_ref block = build(&t->fixture, t->now, false);
	check_block(t, &block);
	empty_pool(t->fixture.pool);
	if (draw(t, 10) != 0)
		return;
	/* Revert the block, and do not count its pairs. */
	chain_disconnect(t->fixture.chain, height);
	model_copy(&t->model, &t->before);
	t->counts = counts;
	t->now = then;
	t->reverted++;
	struct hash back = root_of(&t->fixture);
	assert_true(hash_equal(&root, &back));
	check_state(t);
}

static void report(const struct test_run *t)
{
	const struct counts *c = &t->counts;

	printf("%zu pairs: %zu granted, %zu refused: with one end free %zu, "
	       "with none %zu, in their own way %zu\n",
		c->pairs, c->granted, c->pairs - c->granted, c->one_free,
		c->none_free, c->own_way);
	printf("  take-offs given and taken back %zu, aircraft busy %zu\n",
		c->taken_back, c->busy);
	printf("  displaced: to the alternate %zu, ended %zu, kept after all "
	       "%zu\n",
		c->moved, c->ended, c->kept);
	printf("  cancelled %zu, over %zu, live %zu; blocks that never were "
	       "%zu\n",
		c->cancelled, c->over, t->model.count / 2, t->reverted);
}

/* Check that `count` is from `least` to `most` permille of all pairs. */
static void expect(size_t count, size_t pairs, size_t least, size_t most)
{
	assert_in_range(count * 1000 / pairs, least, most);
}

/* The shares are those of a whole run. In a shorter one they depend on the
 * seed, and on the first hours, in which no flight is over. */
static void check_shares(const struct counts *c)
{
	expect(c->granted, c->pairs, 300, 700);
	expect(c->one_free, c->pairs, 200, 600);
	expect(c->none_free, c->pairs, 20, 300);
	expect(c->own_way, c->pairs, 0, 50);
	expect(c->taken_back, c->pairs, 100, 400);
	expect(c->busy, c->pairs, 1, 100);
	expect(c->cancelled, c->pairs, 20, 200);
	expect(c->over, c->pairs, 200, 700);
	expect(c->moved, c->pairs, 5, 200);
	expect(c->ended, c->pairs, 5, 200);
	expect(c->kept, c->pairs, 1, 200);
}

TEST(competing_pairs)
{
	struct test_run *t = test_run_new();
	const char *given = getenv("PERCH_PAIRS");
	size_t most = given != NULL ? strtoul(given, NULL, 10) : RUNS_OF(PAIRS);

	while (t->counts.pairs < most)
		one_block(t);
	report(t);
	if (most >= PAIRS)
		check_shares(&t->counts);
	test_run_free(t);
}
