/* tests/unit/consensus/pow/pow_chaos.c -- the rules of the two rounds of votes,
 * with random steps.
 *
 * Four honest voters receive three branches in random order, so they leave one
 * branch for another again and again. They receive the proof that a quorum
 * prevoted a block (the first round) late, or never. Now and then one of them
 * restarts. The fifth voter lies: it votes for every block. There must never be
 * final blocks on two branches.
 */
/* test: ci */
#include "pow_world.h"

#include "base/random.h"

enum { HONEST = 4, QUORUM = 4, BRANCHES = 3, LENGTH = 24 };
enum { RUNS = RUNS_OF(120) };

struct chaos {
	struct random random;
	struct pow_world *nodes[HONEST];
	size_t given[HONEST][BRANCHES]; /* number of blocks sent to each node */
	/* The voters of each block, one bit for each voter. */
	uint8_t prevoted[BRANCHES][LENGTH], signed_by[BRANCHES][LENGTH];
	size_t seen[HONEST][2];
	/* Runs in which a quorum prevoted two branches, and runs with a final
	 * block. */
	size_t divided, final;
};

static const struct pow_rules RULES = {
	.interval_ms = INTERVAL,
	.bits = HARD_BITS,
	.retarget = POW_RETARGET_FIXED,
	.depth = 1,
};

static struct mined_block branches[BRANCHES][LENGTH];

static size_t draw(struct chaos *chaos, size_t end)
{
	return (size_t)random_below(&chaos->random, end);
}

static size_t branch_of(const struct hash *hash, uint64_t height)
{
	for (size_t i = 0; i < BRANCHES; i++) {
		if (hash_equal(&branches[i][height - 1].block.ref.hash, hash))
			return i;
	}
	fail_msg("a vote for a block that nobody made");
	return 0;
}

static bool is_enough(uint8_t voters)
{
	/* The lying node has voted, too. */
	return __builtin_popcount(voters) + 1 >= QUORUM;
}

/* Add the node's new votes to the voters of each block. */
static void count_votes(struct chaos *chaos, size_t who)
{
	const struct pow_world *node = chaos->nodes[who];
	for (size_t *at = &chaos->seen[who][0]; *at < node->prevoted_count;
		(*at)++) {
		const struct pow_checkpoint *vote = &node->prevotes[*at % 64];
		size_t branch = branch_of(&vote->hash, vote->height);
		chaos->prevoted[branch][vote->height - 1] |=
			(uint8_t)(1u << who);
	}
	for (size_t *at = &chaos->seen[who][1]; *at < node->signed_count;
		(*at)++) {
		const struct pow_checkpoint *vote = &node->signs[*at % 64];
		size_t branch = branch_of(&vote->hash, vote->height);
		chaos->signed_by[branch][vote->height - 1] |=
			(uint8_t)(1u << who);
	}
}

/* Send the node the next block of a random branch. */
static void send_next_block(struct chaos *chaos, size_t who)
{
	size_t branch = draw(chaos, BRANCHES);
	size_t *given = &chaos->given[who][branch];
	if (*given < LENGTH)
		world_announce(4, &branches[branch][(*given)++]);
}

/* Pick a random block. If a quorum has prevoted it, send the node the proof. */
static void send_proof(struct chaos *chaos)
{
	size_t branch = draw(chaos, BRANCHES), at = draw(chaos, LENGTH);
	if (is_enough(chaos->prevoted[branch][at]))
		world_quorum_vote(EVENT_JUSTIFIED, &branches[branch][at]);
}

/* Restart the node with its log and its record. */
static void restart(struct chaos *chaos, size_t who)
{
	size_t branch = world->tip > 0 ? branch_of(&world->chain[1], 1) : 0;
	world_restart(branches[branch], world->tip);
	chaos->seen[who][0] = chaos->seen[who][1] = 0;
	for (size_t i = 0; i < BRANCHES; i++)
		chaos->given[who][i] = i == branch ? world->tip : 0;
}

static void step(struct chaos *chaos)
{
	size_t who = draw(chaos, HONEST), what = draw(chaos, 100);
	world = chaos->nodes[who];
	if (what < 15)
		send_next_block(chaos, who);
	else if (what < 97)
		send_proof(chaos);
	else if (what < 98)
		restart(chaos, who);
	else
		world_wait(5 * INTERVAL);
	count_votes(chaos, who);
}

static void check_run(struct chaos *chaos)
{
	size_t final = 0, justified = 0;
	for (size_t i = 0; i < BRANCHES; i++) {
		bool is_final = false, is_justified = false;
		for (size_t at = 0; at < LENGTH; at++) {
			is_final |= is_enough(chaos->signed_by[i][at]);
			is_justified |= is_enough(chaos->prevoted[i][at]);
		}
		final += is_final;
		justified += is_justified;
	}
	assert_true(final <= 1);
	chaos->final += final;
	chaos->divided += justified > 1;
}

static void run(struct chaos *chaos)
{
	memset(chaos->given, 0, sizeof(chaos->given));
	memset(chaos->prevoted, 0, sizeof(chaos->prevoted));
	memset(chaos->signed_by, 0, sizeof(chaos->signed_by));
	memset(chaos->seen, 0, sizeof(chaos->seen));

	for (size_t i = 0; i < HONEST; i++) {
		world_open();
		chaos->nodes[i] = world;
		world->self = i;
		world->max_faulty = 1;
		world->now += 100000000;
		world->rules = RULES;
		world_begin();
		world_start();
	}

	for (size_t i = 0; i < 900; i++)
		step(chaos);
	check_run(chaos);

	for (size_t i = 0; i < HONEST; i++) {
		world = chaos->nodes[i];
		world_close();
	}
}

static bool has_seen_enough(const struct chaos *chaos)
{
	return chaos->final > RUNS / 8 && chaos->divided > 0;
}

TEST(no_two_branches_are_final)
{
	static struct chaos chaos;
	static struct pow_world maker;
	const char *seed = getenv("PERCH_SEED");
	random_seed(&chaos.random, seed != NULL ? strtoull(seed, NULL, 10) : 2);
	world = &maker;
	world->rules = RULES;
	for (uint8_t i = 0; i < BRANCHES; i++)
		world_make_chain(branches[i], LENGTH, NULL, INTERVAL, i);

	/* Some seeds need more runs until both cases have occurred. */
	int runs = 0;
	for (; runs < RUNS || (runs < 10 * RUNS && !has_seen_enough(&chaos));
		runs++)
		run(&chaos);
	print_message("%d runs: %zu with a final block, %zu with two justified "
		      "branches\n",
		runs, chaos.final, chaos.divided);
	assert_true(has_seen_enough(&chaos));
}
