/* tests/unit/consensus/bft/bft_hostile.c -- a member that sends arbitrary
 * messages.
 *
 * The other three must not stop or disagree, although links are cut. Once the
 * Byzantine node is silent, they decide again.
 */
/* test: short sanitized */
#include "bft_fixture.h"

#include "base/random.h"
#include "consensus/bft/invariants.h"

enum { BYZANTINE = 3, SEEDS = RUNS_OF(500), MOVES = 1000, HEIGHTS = 8 };

static struct random dice;

static uint64_t draw(uint64_t below)
{
	return random_below(&dice, below);
}

/* Return a number at or near `value`, where off-by-one errors show. */
static uint64_t near(uint64_t value)
{
	uint64_t by = draw(4);
	switch (draw(8)) {
	case 0:
		return value + by;
	case 1:
		return value > by ? value - by : 0;
	case 2:
		return draw(50) == 0 ? (UINT64_C(1) << 53) - 1 - by : by;
	default:
		return value;
	}
}

/* Return a block that this member may decide next, or another one. */
static uint8_t some_block(const struct member *m)
{
	uint8_t parent = m->chain[draw(8) == 0 ? draw(m->tip + 1u) : m->final];
	if (made_count > BLOCKS_MAX / 2)
		return (uint8_t)(1 + draw(made_count - 1u));
	return make_block(parent, (uint8_t)(1 + draw(MEMBERS + 1)));
}

static void lie_in_message(struct member *m)
{
	struct hash hash = hash_of((uint8_t)draw(made_count));
	struct bft_message message = {
		.kind = draw(2) == 0 ? BFT_PROPOSAL : draw(12),
		.height = near(m->final + 1u),
		.round = near(m->bft.round),
		.valid_round = draw(3) == 0 ? near(m->bft.round) : 0,
		.step = draw(3),
		.nil = draw(4),
		.seen_count = draw(4) == 0 ? draw(13) : 0,
	};

	for (size_t i = 0; i < message.seen_count; i++)
		message.seen[i] = (struct bft_seen){.round = near(1 + i),
			.prevotes = draw(16),
			.precommits = draw(16)};

	if (draw(4) == 0)
		hash = (struct hash){{0}};
	if (draw(4) > 0)
		message.hash = view_of(hash.bytes, HASH_SIZE);

	uint8_t blocks[3] = {some_block(m)};
	size_t count = 1;
	while (count < 3 && draw(4) == 0 && made_count < BLOCKS_MAX / 2) {
		blocks[count] = make_block(blocks[count - 1], MEMBERS);
		count++;
	}

	member_receive(
		m, BYZANTINE, &message, blocks, draw(8) == 0 ? 0 : count);
}

static void lie(struct member *m)
{
	m->now = net->now;
	if (draw(3) == 0) {
		lie_in_message(m);
	} else {
		uint8_t number =
			draw(2) == 0 ? m->chain[m->tip] : some_block(m);
		struct engine_vote vote =
			vote_of(BYZANTINE, draw(2), near(m->bft.round), number);
		(void)member_vote(m, &vote);
	}
	finish_writes(m);
}

static void move(void)
{
	struct member *m = &net->members[draw(BYZANTINE)];
	uint64_t choice = draw(100);
	if (net->count > QUEUE_MAX / 2)
		net->count = 0;
	if (choice < 40) {
		lie(m);
	} else if (choice < 90 && net->count > 0) {
		deliver_at(draw(net->count));
	} else if (choice < 95) {
		net->cut[m->at] = !net->cut[m->at];
	} else if (choice < 99) {
		net->now += (time_ms)draw(200);
		m->now = net->now;
		member_timer(m, net->now);
		finish_writes(m);
	} else {
		start(m->at); /* with what is on its disk */
	}
}

/* A member has no blocks below the state that it fetched. */
static void assert_agreement(void)
{
	for (size_t i = 0; i < BYZANTINE; i++) {
		const struct member *m = &net->members[i];
		const struct member *other = &net->members[(i + 1) % BYZANTINE];
		assert_true(bft_is_consistent(&m->bft));
		for (uint8_t h = 1; h <= m->final && h <= other->final; h++)
			assert_true(h < m->base || h < other->base ||
				    m->chain[h] == other->chain[h]);
	}
}

TEST(a_byzantine_node_stops_nobody)
{
	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		set_up();
		random_seed(&dice, seed);
		(void)make_block(0, MEMBERS);
		for (size_t i = 0; i < BYZANTINE; i++)
			start(i);
		want(HEIGHTS);
		for (int i = 0; i < MOVES; i++) {
			move();
			assert_agreement();
		}
		memset(net->cut, 0, sizeof(net->cut));
		run(100 * ELECTION_MS);
		assert_agreement();
		for (size_t i = 0; i < BYZANTINE; i++)
			assert_true(net->members[i].final >= HEIGHTS);
		tear_down();
	}
}
