/* tests/unit/consensus/reads.c -- how the answers of voters confirm a read.
 *
 * Five nodes vote, and the first one reads. The test answers for the other
 * four.
 */
/* test: short */
#include "unit/unit.h"

#include <string.h>

#include "consensus/reads.h"

enum { VOTERS = 5 };

static struct reads reads;
static struct effects out;
static struct engine_member members[ENGINE_MEMBERS_MAX];
static struct reads_context context;

static struct key key_of(size_t node)
{
	struct key key;
	memset(key.bytes, (int)('A' + node), sizeof(key.bytes));
	return key;
}

static void setup(void)
{
	for (size_t i = 0; i < ENGINE_MEMBERS_MAX; i++)
		members[i] = (struct engine_member){
			.key = key_of(i), .role = MEMBER_VOTER, .weight = 1};
	context = (struct reads_context){
		.now = 1000,
		.final = 7,
		.members = members,
		.member_count = VOTERS,
		.self = key_of(0),
		.signed_height = 7,
	};
	reads_start(&reads, UINT64_MAX, 0);
	effects_clear(&out);
}

AROUND_EACH(setup, NULL);

static bool work(void)
{
	return reads_update(&reads, &out, &context);
}

static void ask(uint64_t task)
{
	reads_add(&reads, &out, task, context.now);
}

/* Begin a read, which sends a query at once. */
static void query(uint64_t task)
{
	ask(task);
	assert_true(work());
}

static void answer(size_t node, uint64_t height)
{
	struct key key = key_of(node);
	reads_answer(&reads, &key, reads.round, height);
	(void)work();
}

/* Return the result of a read: 1 confirmed, 0 failed, -1 not answered yet. */
static int result(uint64_t task)
{
	for (size_t i = 0; i < out.count; i++) {
		if (out.items[i].read_done.task == task)
			return out.items[i].read_done.ok;
	}
	return -1;
}

TEST(a_quorum_confirms)
{
	query(1);
	answer(1, 7);
	answer(1, 7);
	answer(9, 7); /* node 9 is not a voter */
	assert_int_equal(result(1), -1);
	answer(2, 5);
	assert_int_equal(result(1), 1);
	assert_int_equal(out.items[0].read_done.height, 7);
	assert_true(reads_deadline(&reads) == INT64_MAX);
}

TEST(with_a_byzantine_node_it_takes_more)
{
	context.max_faulty = 1;
	query(1);
	answer(1, 7);
	answer(2, 7);
	assert_int_equal(result(1), -1);
	answer(3, 7);
	assert_int_equal(result(1), 1);
}

/* Answers count by the weight of their voters. */
TEST(a_heavy_voter)
{
	members[3].weight = 9;
	query(1);
	answer(1, 7);
	answer(2, 7);
	assert_int_equal(result(1), -1);
	answer(3, 7);
	assert_int_equal(result(1), 1);
}

/* The voters name a block that is not final on this node yet. The read waits
 * until that block is final. */
TEST(a_signed_block_is_waited_for)
{
	query(1);
	answer(1, 8);
	answer(2, 8);
	answer(3, UINT64_MAX); /* node 3 lies */
	assert_int_equal(result(1), -1);
	context.final = 8;
	(void)work();
	assert_int_equal(result(1), 1);
}

/* The node that reads is a voter, too. Its own signed height counts like the
 * answer of another voter. */
TEST(the_own_signature)
{
	context.signed_height = 8;
	query(1);
	answer(1, 7);
	answer(2, 7);
	assert_int_equal(result(1), -1);
	answer(3, 7);
	assert_int_equal(result(1), 1);
}

TEST(an_old_answer_confirms_nothing)
{
	query(1);
	uint64_t round = reads.round;
	ask(2); /* the query for read 1 is not answered yet */
	assert_false(work());
	answer(1, 7);
	assert_int_equal(result(1), -1);

	struct key key = key_of(2);
	reads_answer(&reads, &key, round, 7);
	assert_true(work()); /* the query for read 2 is sent */
	assert_int_equal(result(1), 1);
	assert_int_equal(result(2), -1);

	for (size_t i = 1; i < VOTERS; i++) {
		key = key_of(i);
		reads_answer(&reads, &key, round, 7);
		/* No query has the number round + 2. */
		reads_answer(&reads, &key, round + 2, 7);
	}
	assert_false(work());
	assert_int_equal(result(2), -1);

	answer(3, 7);
	answer(4, 7);
	assert_int_equal(result(2), 1);
}

TEST(a_lost_query_is_repeated)
{
	query(1);
	assert_true(reads_deadline(&reads) == context.now + READS_REPEAT_MS);
	context.now += READS_REPEAT_MS - 1;
	assert_false(work());
	context.now++;
	assert_true(work());
	answer(1, 7);
	answer(2, 7);
	assert_int_equal(result(1), 1);
}

TEST(nobody_answers)
{
	ask(1);
	time_ms end = context.now + READS_MS;
	while (context.now < end) {
		assert_int_equal(result(1), -1);
		(void)work();
		assert_in_range(reads_deadline(&reads), context.now + 1, end);
		context.now = reads_deadline(&reads);
	}
	(void)work();
	assert_int_equal(result(1), 0);
}

/* New blocks arrive all the time, and each answer names a block that is not
 * final here yet. The read must still succeed. */
TEST(a_busy_chain_delays_no_read)
{
	ask(1);
	for (int i = 0; i < 3; i++) {
		assert_true(work());
		for (size_t node = 1; node < VOTERS; node++)
			answer(node, context.final + 2);
		assert_int_equal(result(1), -1);
		context.final++;
		context.now += READS_REPEAT_MS;
		if (i == 1)
			break;
	}
	(void)work();
	assert_int_equal(result(1), 1);
}

TEST(the_voters_change)
{
	query(1);
	answer(1, 8);
	answer(2, 8);

	/* Block 8 adds two voters. */
	context.final = 8;
	context.member_count = VOTERS + 2;
	assert_false(work());
	assert_int_equal(result(1), -1);

	context.now += READS_REPEAT_MS;
	assert_true(work());
	answer(VOTERS, 8);
	assert_int_equal(result(1), 1);

	/* The answer of a former voter does not count. */
	context.now += READS_REPEAT_MS;
	query(2);
	context.member_count = VOTERS;
	answer(VOTERS, 8);
	answer(VOTERS + 1, 8);
	answer(1, 8);
	assert_int_equal(result(2), -1);
	answer(2, 8);
	assert_int_equal(result(2), 1);
}

TEST(a_bounded_number_waits)
{
	for (uint64_t task = 1; task <= READS_MAX + 1; task++)
		ask(task);
	assert_int_equal(result(READS_MAX + 1), 0);
	assert_true(work());
	answer(1, 7);
	answer(2, 7);
	for (uint64_t task = 1; task <= READS_MAX; task++)
		assert_int_equal(result(task), 1);
}

TEST(a_single_voter_answers_at_once)
{
	context.member_count = 1;
	query(1);
	assert_int_equal(result(1), 1);
}

TEST(a_pause_between_queries)
{
	reads_start(&reads, 0, 20);
	query(1);
	answer(1, 7);
	answer(2, 7);
	assert_int_equal(result(1), 1);
	ask(2);
	assert_false(work());
	context.now += 19;
	assert_false(work());
	context.now++;
	assert_true(work());
}
