/* tests/unit/evaluator/evaluator.c -- an evaluator detects a transaction
 * that a node forged in a final block.
 *
 * The block is otherwise valid. Only the wallet's signature is wrong.
 */
/* test: ci sanitized */
#undef _FORTIFY_SOURCE /* glibc would define pread, which this file replaces   \
			*/
#include "unit/fixtures/chain_fixture.h"
#include "unit/fixtures/directory.h"

#include <fcntl.h>
#include <glob.h>
#include <sys/syscall.h>

#include <perch/client.h>

#include "evaluator/evaluator.h"
#include "store/block_log.h"
#include "support/fake/network.h"

enum { BLOCKS = 200, MANY = 7, LARGE_BLOCKS = 100 };

struct test_run {
	struct genesis *genesis;
	struct chain_fixture maker;
	struct tx_builder builder;
	uint64_t number;
	char directory[PATH_SIZE], data[PATH_SIZE];
	struct evaluator evaluator;
};

/* The run owns the genesis. */
static struct test_run *test_run_of(struct genesis *genesis)
{
	struct test_run *t = calloc(1, sizeof(*t));
	struct evaluator *evaluator = &t->evaluator;
	char why[WHY_MAX];

	t->genesis = genesis;
	chain_fixture_open(&t->maker, t->genesis, &state_limits_default);
	directory_make(t->directory);
	path_of(t->data, t->directory, "data");
	evaluator->genesis = t->genesis;
	evaluator->self = node_keys(1);
	enum err err = archive_open(&evaluator->archive, t->data, why);
	assert_int_equal(err, ERR_OK);
	assert_int_equal(execute_open(evaluator, why), ERR_OK);
	err = bus_open(&evaluator->bus, node_keys(1));
	assert_int_equal(err, ERR_OK);
	verifier_start(&evaluator->verifier, evaluator->bus);
	return t;
}

static struct test_run *test_run_new(void)
{
	return test_run_of(genesis_new());
}

static void test_run_free(struct test_run *t)
{
	verifier_stop(&t->evaluator.verifier);
	free(t->evaluator.next_job);
	bus_close(&t->evaluator.bus);
	execute_close(&t->evaluator);
	archive_close(&t->evaluator.archive);
	directory_remove(t->directory);
	chain_fixture_close(&t->maker);
	free(t->genesis);
	free(t);
}

/* Put ALICE's next transaction into the pool. `forged`: its signature is
 * bad. */
static void put(struct test_run *t, bool forged)
{
	uint8_t bytes[TX_BYTES_MAX];
	struct tx_view tx;

	start_tx(&t->builder, ALICE, ++t->number, T0 + MINUTE, TX_MODE_ALL);
	add_reservation(&t->builder, "east");
	size_t size = tx_sign(
		bytes, &t->builder.tx, keys_of(ALICE), &t->genesis->network);
	assert_true(size > SIGNATURE_SIZE);
	bytes[size - SIGNATURE_SIZE] ^= forged;
	assert_int_equal(tx_open(&tx, view_of(bytes, size)), ERR_OK);
	enum err err = tx_verify(&tx, &t->genesis->network);
	assert_int_equal(err, forged ? ERR_SIGNATURE : ERR_OK);
	assert_int_equal(
		mempool_put(t->maker.pool, &tx, &tx.body.wallet, true), ERR_OK);
}

/* Execute a block of MANY transactions. `forged`: the last signature is bad. */
static bool execute(struct test_run *t, bool forged)
{
	uint64_t height = chain_tip(t->maker.chain).height + 1;

	for (int i = 1; i <= MANY; i++)
		put(t, forged && i == MANY);
	struct block_ref block =
		build(&t->maker, T0 + (time_ms)height * 10, true);
	assert_int_equal(block.header.height, height);
	return execute_block(&t->evaluator, block.bytes);
}

/* Make a block with 64 reservations, and return it. */
static struct view make_many(struct test_run *t)
{
	static const char *const pads[][2] = {
		{"east", "a"}, {"east", "c"}, {"west", "a"}, {"west", "b"}};

	start_tx(&t->builder, ALICE, ++t->number, T0 + MINUTE, TX_MODE_EACH);
	for (size_t i = 0; i < 64; i++) {
		time_ms at = T0 + HOUR +
			     (time_ms)(t->number * 16 + i / 4) * 10 * MINUTE;

		add_reserve(&t->builder, pads[i % 4][0], pads[i % 4][1], at,
			at + MINUTE, "", 0, MOVEMENT_ANY);
	}
	assert_int_equal(
		pool_put(&t->maker, &t->builder, ALICE, t->genesis), ERR_OK);
	return build(&t->maker, T0 + (time_ms)t->number, true).bytes;
}

static void reserve_many(struct test_run *t)
{
	assert_true(execute_block(&t->evaluator, make_many(t)));
}

/* Start an evaluator with this data again. */
static enum err restart(struct test_run *t)
{
	struct evaluator *evaluator = &t->evaluator;
	char why[WHY_MAX];

	execute_close(evaluator);
	archive_close(&evaluator->archive);
	enum err err = archive_open(&evaluator->archive, t->data, why);
	assert_int_equal(err, ERR_OK);
	return execute_open(evaluator, why);
}

/* Return the height from which a restart continues. */
static uint64_t restart_height(struct test_run *t)
{
	assert_int_equal(restart(t), ERR_OK);
	return chain_tip(t->evaluator.replay.chain).height;
}

/* Return the height of the newest snapshot; 0: none. */
static uint64_t file_height(const struct test_run *t)
{
	return snapshot_file_newest(
		archive_snapshots(t->evaluator.archive), UINT64_MAX);
}

TEST(signed)
{
	struct test_run *t = test_run_new();

	for (int i = 0; i < BLOCKS; i++)
		assert_true(execute(t, false));
	assert_true(signatures_wait(&t->evaluator));
	assert_int_equal(t->evaluator.alarm, ERR_OK);
	execute_save(&t->evaluator, true);
	assert_int_equal(restart_height(t), BLOCKS);
	test_run_free(t);
}

/* The changes of SAVE_BLOCKS full blocks would take a gigabyte of memory, and
 * their commit would delay all queries for seconds. */
TEST(many_changes_are_stored_early)
{
	static uint8_t changes[ARCHIVE_DUE_BYTES];
	struct test_run *t = test_run_new();

	assert_true(execute(t, false));
	execute_save(&t->evaluator, false);
	assert_int_equal(t->evaluator.saved_height, 0);

	archive_put(t->evaluator.archive, view_text("x"),
		view_of(changes, sizeof(changes)));
	execute_save(&t->evaluator, false);
	assert_int_equal(t->evaluator.saved_height, 1);

	assert_true(execute(t, false));
	execute_save(&t->evaluator, false);
	assert_int_equal(t->evaluator.saved_height, 1);
	test_run_free(t);
}

/* A forged transaction in one of many blocks is found, and no state that
 * follows from it is stored. */
TEST(forged)
{
	struct test_run *t = test_run_new();

	for (int i = 0; i < 3; i++)
		assert_true(execute(t, false));
	execute_save(&t->evaluator, true);
	for (int i = 0; i < BLOCKS; i++)
		execute(t, i == BLOCKS / 2);
	assert_false(signatures_wait(&t->evaluator));
	assert_int_equal(t->evaluator.alarm, ERR_ROOT);
	execute_save(&t->evaluator, true);
	assert_int_equal(restart_height(t), 3);
	test_run_free(t);
}

/* An evaluator calls execute_save once a second. So an alarm comes soon, also
 * if few signatures wait and no query comes. */
TEST(forged_on_a_quiet_ledger)
{
	struct test_run *t = test_run_new();

	execute(t, true);
	execute_save(&t->evaluator, false);
	assert_int_equal(t->evaluator.alarm, ERR_ROOT);
	test_run_free(t);
}

/* After a block that breaks an invariant, the state includes that block. If it
 * was stored, a restart would go on without an alarm. */
TEST(no_state_is_stored_after_an_alarm)
{
	struct test_run *t = test_run_new();

	assert_true(execute(t, false));
	execute_save(&t->evaluator, true);
	assert_true(execute(t, false));
	t->evaluator.alarm = ERR_ROOT;
	execute_save(&t->evaluator, true);
	assert_int_equal(restart_height(t), 1);
	test_run_free(t);
}

/* Let the state have so many reservations that its snapshot takes some steps.
 */
static struct test_run *large_run_new(void)
{
	struct genesis *genesis = genesis_new();

	genesis->parties[0].quota = 100000;
	struct test_run *t = test_run_of(genesis);
	while (t->number < LARGE_BLOCKS)
		reserve_many(t);
	return t;
}

TEST(blocks_go_on_while_a_snapshot_is_written)
{
	struct test_run *t = large_run_new();
	struct evaluator *evaluator = &t->evaluator;

	/* A crash in the middle leaves the blocks since the genesis. */
	execute_save(evaluator, true);
	assert_int_equal(file_height(t), 0);
	assert_int_equal(restart_height(t), LARGE_BLOCKS);

	reserve_many(t);
	execute_save(evaluator, true);
	do
		reserve_many(t);
	while (saver_step(&evaluator->saver));
	execute_save(evaluator, false);
	assert_int_equal(file_height(t), LARGE_BLOCKS + 1);
	assert_int_equal(restart_height(t), t->number);
	assert_int_equal(
		archive_get(evaluator->archive, view_of("b\0\0\0\0\0\0\0\1", 9))
			.size,
		0);

	/* A few blocks are not worth another snapshot. */
	reserve_many(t);
	execute_save(evaluator, true);
	assert_false(saver_step(&evaluator->saver));
	assert_int_equal(restart_height(t), t->number);
	assert_int_equal(file_height(t), LARGE_BLOCKS + 1);
	test_run_free(t);
}

/* ---- gaps ---- */

/* Make blocks that the evaluator misses, and append them to a backup. `late`:
 * milliseconds that tell two histories apart. */
static void miss(struct test_run *t, const char *backup, int count,
	time_ms late, bool forged)
{
	struct block_log *log;
	uint64_t bad;
	char why[200];

	assert_int_equal(block_log_open(&log, backup, &bad, why), ERR_OK);
	if (block_log_tip(log) < chain_tip(t->maker.chain).height)
		block_log_reset(log, chain_tip(t->maker.chain).height);

	for (int i = 0; i < count; i++) {
		uint64_t height = chain_tip(t->maker.chain).height + 1;

		put(t, forged);
		struct block_ref block = build(
			&t->maker, T0 + (time_ms)height * 10 + late, true);
		block_log_append(log, height, block.bytes);
	}
	block_log_close(&log);
}

/* Let the evaluator go on after this block, with a gap that has no marks yet.
 */
static void skip_to_block(struct test_run *t, struct view bytes)
{
	struct evaluator *evaluator = &t->evaluator;
	struct chain_tip before = chain_tip(evaluator->replay.chain);
	uint8_t *state = malloc(state_save_bytes(t->maker.memory.state));
	size_t size = state_save(t->maker.memory.state, state);
	struct block_ref head;

	assert_int_equal(
		block_open(&head, bytes, &t->genesis->network), ERR_OK);
	execute_save(evaluator, true);
	execute_reset(evaluator);
	assert_int_equal(
		replay_restore(&evaluator->replay, &head, view_of(state, size)),
		ERR_OK);
	assert_true(execute_skip(evaluator, before));
	free(state);
}

static void mark_all(struct test_run *t)
{
	while (!archive_is_ready(&t->evaluator))
		gaps_mark(&t->evaluator);
}

/* Let the evaluator go on after the last block of a backup, with a gap. */
static void skip_to(struct test_run *t, const char *backup)
{
	static uint8_t bytes[LOG_BLOCK_MAX];
	struct block_log *log;
	uint64_t bad;
	size_t size;
	char why[200];

	assert_int_equal(block_log_open(&log, backup, &bad, why), ERR_OK);
	assert_int_equal(
		block_log_read(log, block_log_tip(log), bytes, &size), ERR_OK);
	block_log_close(&log);
	skip_to_block(t, view_of(bytes, size));
	mark_all(t);
}

static size_t count_entries(const struct test_run *t)
{
	struct history_entry entry = {0};
	size_t count = 0;
	bool more;

	while (archive_find(t->evaluator.archive, ARCHIVE_ALL, entry.sequence,
		       &entry, 1, &more) == 1)
		count++;
	return count;
}

TEST(a_crash_among_the_marks_of_a_gap_leaves_each_once)
{
	struct test_run *t = large_run_new();
	size_t before = count_entries(t);

	make_many(t);
	skip_to_block(t, make_many(t));
	for (int i = 0; i < 5; i++)
		gaps_mark(&t->evaluator);
	archive_commit(t->evaluator.archive);
	assert_true(count_entries(t) > before);

	assert_int_equal(restart_height(t), t->number);
	assert_false(archive_is_ready(&t->evaluator));
	mark_all(t);
	assert_int_equal(count_entries(t),
		before + state_live_count(t->maker.memory.state));
	test_run_free(t);
}

/* Check the heights of the gaps, such as "1-2 5-9 ". */
static void expect_gaps(const struct test_run *t, const char *expected)
{
	struct history_gap gaps[HISTORY_GAPS_MAX];
	size_t count = gaps_list(t->evaluator.archive, gaps);
	char text[400] = "";

	for (size_t i = 0; i < count; i++)
		snprintf(text + strlen(text), sizeof(text) - strlen(text),
			"%d-%d ", (int)gaps[i].first, (int)gaps[i].last);
	assert_string_equal(text, expected);
}

static bool fill(struct test_run *t, const char *backup)
{
	return fill_gaps(&t->evaluator, &backup, 1);
}

TEST(each_gap_is_named_and_another_history_fills_none)
{
	struct test_run *t = test_run_new();
	char one[PATH_SIZE], other[PATH_SIZE];
	struct archived_gap gap;

	miss(t, path_of(one, t->directory, "one"), 3, 0, false);
	skip_to(t, one);
	assert_true(execute(t, false));
	miss(t, path_of(other, t->directory, "other"), 2, 0, false);
	skip_to(t, other);
	expect_gaps(t, "1-3 5-6 ");
	assert_true(gaps_next(t->evaluator.archive, 3, &gap));
	assert_int_equal(gap.blocks.from, T0 + 40);
	assert_int_equal(archive_since(t->evaluator.archive), T0 + 60);

	/* This backup has another history in place of the first gap. */
	struct test_run *fork = test_run_new();
	char forked[PATH_SIZE];
	miss(fork, path_of(forked, fork->directory, "forked"), 6, 1, false);
	assert_false(fill(t, forked));
	expect_gaps(t, "1-3 5-6 ");
	test_run_free(fork);
	test_run_free(t);
}

/* A quorum has signed these blocks, but a wallet has not signed its part. */
TEST(a_backup_with_a_forged_transaction_fills_nothing)
{
	for (int forged = 0; forged <= 1; forged++) {
		struct test_run *t = test_run_new();
		char backup[PATH_SIZE];

		assert_true(execute(t, false));
		miss(t, path_of(backup, t->directory, "backup"), 3, 0, forged);
		skip_to(t, backup);
		assert_int_equal(fill(t, backup), !forged);
		expect_gaps(t, forged ? "2-4 " : "");
		test_run_free(t);
	}
}

/* A node's disk was replaced, so its backup goes on in a new directory. The old
 * one also has blocks that a restore has dropped. */
TEST(two_backups_fill_one_gap)
{
	for (size_t first = 0; first <= 1; first++) {
		struct test_run *t = test_run_new(), *lost = test_run_new();
		char old[PATH_SIZE], new[PATH_SIZE], unused[PATH_SIZE];
		const char *const backups[] = {old, new, old};

		miss(lost, path_of(old, t->directory, "old"), 3, 0, false);
		miss(lost, old, 4, 1, false);
		miss(t, path_of(unused, t->directory, "unused"), 3, 0, false);
		miss(t, path_of(new, t->directory, "new"), 3, 100, false);
		skip_to(t, new);
		expect_gaps(t, "1-6 ");

		assert_true(fill_gaps(&t->evaluator, backups + first, 2));
		expect_gaps(t, "");
		test_run_free(lost);
		test_run_free(t);
	}
}

/* Two directories change places when a block has been read so many times. */
static struct {
	int reads;
	size_t size;
	uint8_t block[LOG_BLOCK_MAX];
	char one[PATH_SIZE], other[PATH_SIZE];
} swap;

static void swap_files(void)
{
	glob_t one, other;

	assert_int_equal(glob(swap.one, 0, NULL, &one), 0);
	assert_int_equal(glob(swap.other, 0, NULL, &other), 0);
	assert_int_equal(renameat2(AT_FDCWD, one.gl_pathv[0], AT_FDCWD,
				 other.gl_pathv[0], RENAME_EXCHANGE),
		0);
	globfree(&one);
	globfree(&other);
}

/* Replace libc's pread in this program. */
ssize_t pread(int fd, void *to, size_t size, off_t offset)
{
	ssize_t got = syscall(SYS_pread64, fd, to, size, offset);

	if (swap.reads > 0 && size == swap.size &&
		memcmp(to, swap.block, size) == 0 && --swap.reads == 0)
		swap_files();
	return got;
}

/* A node that lies can sign blocks that no quorum has seen. If it also writes
 * the backup, it can show them to the second pass only. The gap's last block is
 * read for its time, and then by the first pass. */
TEST(a_backup_that_changes_leaves_no_false_history)
{
	struct test_run *t = test_run_new(), *byzantine = test_run_new();
	char honest[PATH_SIZE], forged[PATH_SIZE], copy[3 * PATH_SIZE];
	struct block_log *log;
	uint64_t bad;

	miss(t, path_of(honest, t->directory, "honest"), 0, 0, false);
	snprintf(copy, sizeof(copy), "cp -a %s %s", honest,
		path_of(forged, t->directory, "forged"));
	assert_int_equal(system(copy), 0);
	miss(t, honest, SAVE_BLOCKS + 1, 0, false);
	miss(byzantine, forged, SAVE_BLOCKS + 1, 1, false);
	skip_to(t, honest);

	assert_int_equal(block_log_open(&log, honest, &bad, copy), ERR_OK);
	assert_int_equal(
		block_log_read(log, SAVE_BLOCKS + 1, swap.block, &swap.size),
		ERR_OK);
	block_log_close(&log);
	path_of(swap.one, honest, "log/*.log");
	path_of(swap.other, forged, "log/*.log");
	swap.reads = 2;
	assert_false(fill(t, honest));
	assert_int_equal(swap.reads, 0);

	assert_true(signatures_wait(&t->evaluator));
	assert_int_equal(restart(t), ERR_OK);
	expect_gaps(t, "1-1001 ");
	swap_files();
	assert_true(fill(t, honest));
	test_run_free(byzantine);
	test_run_free(t);
}

/* Return after how many answers block 5 is given up, or 0 for never. `nodes`
 * has a letter for each: p if it has deleted the block, h if it says that it
 * has it. One voter may lie. `learners` has a bit for each. */
static size_t answers_until_lost(const char *nodes, unsigned learners)
{
	static struct fake_network net;
	struct lacked_block lacked = {.height = 5};
	size_t answers = 0;

	fake_network_start(&net);
	net.network.max_faulty = 1;
	net.learners = learners;
	fake_network_open(&net);
	for (size_t i = 0; i < 10000 && answers == 0; i++) {
		size_t node = i % FAKE_NODES;

		lacked_note(&lacked, node, nodes[node] == 'p' ? 6 : 5);
		if (lacked_is_lost(&lacked, net.client))
			answers = i + 1;
	}
	fake_network_stop(&net);
	return answers;
}

TEST(one_node_neither_makes_a_gap_nor_stops_the_history)
{
	assert_int_equal(answers_until_lost("ppp", 0), 3);
	assert_int_equal(answers_until_lost("phh", 0), 0);
	assert_int_equal(answers_until_lost("hpp", 0), 600);
}

TEST(a_learner_does_not_confirm_a_gap)
{
	assert_int_equal(answers_until_lost("hpp", 1 << 2), 0);
}

/* Let the evaluator execute the transactions in the pool, as one block. */
static void execute_pool(struct test_run *t)
{
	assert_true(execute_block(&t->evaluator,
		build(&t->maker, T0 + (time_ms)t->number, true).bytes));
}

/* One party must not push the changes of others out of the history. */
TEST(the_history_has_all_changes_of_a_large_block)
{
	enum { FLIGHTS = 18 * 64 };
	static struct id ids[FLIGHTS];
	struct genesis *genesis = genesis_new();
	struct history_entry entries[3];
	uint8_t prefix[ARCHIVE_PREFIX_MAX];
	bool more;

	genesis->parties[0].quota = 3 * FLIGHTS;
	for (size_t i = 0; i < genesis->port_count; i++)
		genesis->ports[i].hold = 10000;
	struct test_run *t = test_run_of(genesis);
	for (size_t i = 0; i < FLIGHTS; i += 32) {
		start_tx(&t->builder, ALICE, ++t->number, T0 + MINUTE,
			TX_MODE_ALL);
		for (size_t k = 1; k <= 32; k++) {
			time_ms at = T0 + HOUR + (time_ms)(i + k) * 5 * MINUTE;

			add_reserve(&t->builder, "east", "c", at, at + MINUTE,
				"", k, MOVEMENT_DEPARTURE);
			add_reserve(&t->builder, "west", "b", at + MINUTE,
				at + 2 * MINUTE, "", k, MOVEMENT_ARRIVAL);
		}
		assert_int_equal(
			pool_put(&t->maker, &t->builder, ALICE, genesis),
			ERR_OK);
		execute_pool(t);
		for (size_t k = 0; k < 32; k++)
			ids[i + k] =
				t->maker.transitions->items[2 * k].record.id;
	}

	for (size_t i = 0; i < FLIGHTS; i += 64) {
		start_tx(&t->builder, ALICE, ++t->number, T0 + MINUTE,
			TX_MODE_ALL);
		for (size_t k = 0; k < 64; k++)
			add_cancel(&t->builder, &ids[i + k]);
		assert_int_equal(
			pool_put(&t->maker, &t->builder, ALICE, genesis),
			ERR_OK);
	}
	/* The holds expire: most at the block's beginning, and the others
	 * before the transactions that name them. */
	t->number += 10000;
	execute_pool(t);
	assert_true(t->maker.transitions->lost > 0);

	for (size_t i = 0; i < FLIGHTS; i++)
		assert_int_equal(archive_find(t->evaluator.archive,
					 archive_prefix(prefix, 'r',
						 view_of(&ids[i], ID_SIZE)),
					 0, entries, 3, &more),
			2);
	test_run_free(t);
}

/* Archive three changes of ALICE's reservations: two at EAST, one at WEST. */
static void archive_three(struct archive *archive, uint64_t height)
{
	struct header header = {.height = height};
	uint64_t first = archive_advance(archive, height, 3);
	const char *const ports[] = {"east", "west", "east"};

	for (size_t i = 0; i < 3; i++) {
		struct transition transition = {0};
		struct record_reservation *record = &transition.record;
		record->id = id_of(height);
		record->operator_key = keys_of(ALICE)->key;
		record->port = view_text(ports[i]);
		record->pad = view_text("a");
		record->end = 1;
		archive_put_transition(
			archive, first + i, &header, &transition);
	}
}

/* Read a history list in pages of two. Return the sum of the sequence
 * numbers. */
static uint64_t read_all(struct archive *archive, char kind, struct view name)
{
	uint8_t prefix[ARCHIVE_PREFIX_MAX];
	struct history_entry entries[2];
	uint64_t last = 0, sum = 0;
	bool more = true;

	struct view listed = archive_prefix(prefix, kind, name);
	while (more) {
		size_t count =
			archive_find(archive, listed, last, entries, 2, &more);
		assert_true(count > 0 && (count == 2 || !more));
		for (size_t i = 0; i < count; i++) {
			assert_true(entries[i].sequence > last);
			last = entries[i].sequence;
			sum += last;
		}
	}
	return sum;
}

TEST(a_damaged_state_is_made_again)
{
	struct test_run *t = test_run_new();

	assert_true(execute(t, false));
	execute_save(&t->evaluator, true);
	assert_int_equal(restart(t), ERR_OK);
	assert_int_equal(t->evaluator.saved_height, 1);
	snapshot_file_remove(archive_snapshots(t->evaluator.archive), 1);
	assert_int_not_equal(restart(t), ERR_OK);
	t->evaluator.saved_height = 0;
	assert_int_equal(restart(t), ERR_OK);
	assert_int_equal(t->evaluator.saved_height, 0);
	test_run_free(t);
}

TEST(history_is_read_before_it_is_durable)
{
	struct test_run *t = test_run_new();
	struct archive *archive = t->evaluator.archive, *second;
	struct view alice = view_of(keys_of(ALICE)->key.bytes, KEY_SIZE);
	char why[WHY_MAX];

	assert_int_equal(archive_open(&second, t->data, why), ERR_IN_USE);
	archive_three(archive, 1);
	assert_int_equal(read_all(archive, 'w', alice), 1 + 2 + 3);
	archive_commit(archive);
	assert_int_equal(read_all(archive, 'w', alice), 1 + 2 + 3);
	archive_three(archive, 2);
	assert_int_equal(read_all(archive, 'w', alice), 1 + 2 + 3 + 4 + 5 + 6);
	assert_int_equal(
		read_all(archive, 'p', view_text("east")), 1 + 3 + 4 + 6);
	assert_int_equal(read_all(archive, 'p', view_text("west")), 2 + 5);

	struct history_entry all[8];
	bool more;
	assert_int_equal(
		archive_find(archive, ARCHIVE_ALL, 1, all, 8, &more), 5);
	assert_int_equal(all[4].sequence, 6);
	test_run_free(t);
}
