/* tests/unit/node/io.c -- the I/O loop of one chain: its log, its index, and
 * what it reports. */
/* test: ci sanitized threads */
#include "io_fixture.h"

#include "config/member_changes.h"
#include "replica/cache.h"
#include "replica/replica_state.h"
#include "node/io/contradiction.h"
#include "unit/fixtures/certificate_builder.h"
#include "unit/fixtures/snapshot_fixture.h"

/* Flip one bit in the middle of the log's first segment, within a block's
 * bytes. */
static void flip_in_first_segment(void)
{
	char path[PATH_SIZE];
	uint8_t byte;
	path_of(path, top, "log/0000000000000001-00000001.log");
	FILE *file = fopen(path, "r+b");
	assert_non_null(file);
	fseek(file, SMALL_SEGMENT / 2, SEEK_SET);
	assert_int_equal(fread(&byte, 1, 1, file), 1);
	byte ^= 1;
	fseek(file, SMALL_SEGMENT / 2, SEEK_SET);
	assert_int_equal(fwrite(&byte, 1, 1, file), 1);
	fclose(file);
}

/* Opening the log does not detect damage in an old segment. Executing the
 * blocks again does, and cuts the log at the damaged block. */
TEST(rot_in_an_old_segment_is_cut)
{
	struct engine_status status;
	struct block_log *log;
	uint64_t bad;

	make_ledger();
	make_segments_small();
	flip_in_first_segment();

	assert_int_equal(open_io(), ERR_OK);
	uint64_t tip = chain_tip(replica_chain(bench.io->replica)).height;
	assert_true(tip > 1 && tip < BLOCKS / 2);

	/* The node had acknowledged the blocks that it lost. It does not vote
	 * before it has them again. */
	io_start(bench.io);
	for (int i = 0; i < 5; i++)
		work();
	replica_status(bench.io->replica, &status);
	assert_int_not_equal(status.role, ENGINE_LEADER);
	io_close(&bench.io);

	assert_int_equal(block_log_open(&log, top, &bad, bench.why), ERR_OK);
	assert_int_equal(block_log_tip(log), tip);
	assert_int_equal(block_log_lost_tip(log), BLOCKS + 1);
	block_log_close(&log);
}

/* Damage that a start does not read is found in the background. The node goes
 * on, gives the block to nobody, and offers its state to peers that lack it. */
TEST(rot_is_found_in_the_background)
{
	time_ms until = clock_monotonic() + DEADLINE_MS;
	uint8_t bytes[BLOCK_BYTES_MAX];
	size_t size;

	make_ledger();
	make_segments_small();
	start_io();
	until_final(BLOCKS + 2);
	flip_in_first_segment();
	struct block_log *log = bench.io->log;
	bench.io->snapshot_height = BLOCKS;
	bench.io->scrub.step_at = 0;
	assert_int_equal(replica_log_base(bench.io->replica), 0);
	while (block_log_unverified(log) > 0) {
		assert_true(clock_monotonic() < until);
		work();
	}

	uint64_t bad = block_log_damaged(log);
	assert_in_range(bad, 2, BLOCKS / 2);
	assert_int_equal(block_log_read(log, bad, bytes, &size), ERR_DAMAGED);
	assert_int_equal(block_log_read(log, bad + 1, bytes, &size), ERR_OK);
	assert_int_equal(replica_log_base(bench.io->replica), BLOCKS);

	assert_int_equal(
		io_submit(bench.io, NULL, small_signed_tx(900), 1), ERR_OK);
	until_final(BLOCKS + 3);
}

/* Run the background verification from this time on, until it pauses for more
 * than a day. Return the end of that pause. */
static time_ms verify_log(time_ms now)
{
	time_ms until = clock_monotonic() + DEADLINE_MS;

	for (; io_scrub_at(bench.io) < now + 24 * HOUR; now += 1000) {
		assert_true(clock_monotonic() < until);
		io_scrub_work(bench.io, now);
		bus_wait(bench.bus, NULL, NULL, 0, -1, NULL, 10);
	}
	return io_scrub_at(bench.io);
}

TEST(later_rot_is_found_within_a_week)
{
	make_ledger();
	make_segments_small();
	assert_int_equal(open_io(), ERR_OK);
	time_ms next = verify_log(clock_monotonic());
	assert_int_equal(block_log_damaged(bench.io->log), 0);
	assert_true(next < clock_monotonic() + 8 * 24 * HOUR);

	flip_in_first_segment();
	verify_log(next);
	assert_in_range(block_log_damaged(bench.io->log), 2, BLOCKS / 2);
}

/* Write a block that does not replay. Node 0 is the I/O loop's own. */
static void write_invalid_block(int proposer)
{
	static struct genesis other;
	struct chain_fixture maker;
	struct block_log *log;
	uint64_t bad;
	other = *bench.genesis;
	other.parties[0].quota++;
	chain_fixture_open(&maker, &other, &state_limits_small);
	struct block_ref block = build_as(&maker, proposer, clock_wall(), true);
	assert_int_equal(block_log_open(&log, top, &bad, bench.why), ERR_OK);
	block_log_append(log, 1, block.bytes);
	block_log_close(&log);
	chain_fixture_close(&maker);
}

static void assert_log(uint64_t tip, uint64_t lost_tip)
{
	struct block_log *log;
	uint64_t bad;
	io_close(&bench.io);
	assert_int_equal(block_log_open(&log, top, &bad, bench.why), ERR_OK);
	assert_int_equal(block_log_tip(log), tip);
	assert_int_equal(block_log_lost_tip(log), lost_tip);
	block_log_close(&log);
}

/* The node stopped after it wrote a Byzantine node's block, and before it
 * executed the block. Its record shows that it never signed the block. */
TEST(an_invalid_last_block_is_cut)
{
	bench.genesis->node_count = 3;
	bench.genesis->max_faulty = 1;
	write_invalid_block(1);
	assert_int_equal(open_io(), ERR_OK);
	assert_log(0, 0);
}

/* With max_faulty = 0, the record may lack the last signatures. */
TEST(a_block_that_may_be_final_counts_as_lost)
{
	bench.genesis->node_count = 3;
	write_invalid_block(1);
	assert_int_equal(open_io(), ERR_OK);
	assert_log(0, 1);
}

TEST(its_proposer_keeps_it_and_does_not_start)
{
	write_invalid_block(0);
	assert_int_equal(open_io(), ERR_ROOT);
	assert_log(1, 0);
}

TEST(a_lost_vote_makes_it_recover)
{
	struct engine_status status;
	char path[PATH_SIZE];
	make_ledger();
	path_of(path, top, "log/vote");
	assert_int_equal(truncate(path, 0), 0);
	start_io();
	for (int i = 0; i < 5; i++)
		work();
	/* The node has lost the record of its signatures, and no other node can
	 * report them. So it must not lead. */
	replica_status(bench.io->replica, &status);
	assert_int_not_equal(status.role, ENGINE_LEADER);
	assert_int_equal(status.sign_above, UINT64_MAX);
}

TEST(the_directory_of_another_node)
{
	start_io();
	until_final(1);
	io_close(&bench.io);

	bench.node = 1;
	assert_int_not_equal(open_io(), ERR_OK);
	assert_non_null(strstr(bench.why, "has the votes of the node one"));
}

/* After a restart, final blocks are final at once, before there is a leader. */
TEST(what_was_final_stays_final)
{
	make_ledger();
	bench.final = 0;
	start_io();
	assert_int_equal(bench.final, BLOCKS + 1);
}

/* An index that belongs to another log says nothing about this one. */
TEST(an_index_of_another_log)
{
	char log[PATH_SIZE], index[PATH_SIZE], kept[PATH_SIZE];
	path_of(log, top, "log");
	path_of(index, top, "index");
	path_of(kept, top, "kept");
	make_ledger();
	assert_int_equal(rename(index, kept), 0);
	directory_remove(log);
	assert_int_equal(block_log_init(top, bench.why), ERR_OK);
	bench.final = 0;
	make_ledger();
	directory_remove(index);
	assert_int_equal(rename(kept, index), 0);
	bench.final = 0;
	start_io();
	assert_int_equal(bench.final, 0);
}

/* The latest round for which the engine was told that the prevotes of a quorum
 * are on disk. */
static uint64_t justified_round;

static void watch_step(
	void *state, struct effects *out, const struct event *event)
{
	if (event->type == EVENT_JUSTIFIED)
		justified_round = event->certified.round;
	engine_find("bft")->step(state, out, event);
}

/* Without these prevotes, members with different locks may wait for ever after
 * a power failure. */
TEST(stored_prevotes_are_loaded)
{
	struct engine_ops watched = *engine_find("bft");
	struct vote_statement statement = {
		.chain = CHAIN_BFT, .height = 1, .round = 2};
	uint8_t signed_bytes[VOTE_STATEMENT_BYTES_MAX];
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	struct signed_vote vote = vote_sign(MESSAGE_PREVOTE, &statement,
		node_keys(0), &bench.genesis->network);
	struct certificate proof = {
		.statement = view_of(signed_bytes,
			vote_statement_encode(signed_bytes,
				sizeof(signed_bytes), &statement)),
		.signatures_count = 1,
		.signatures = {{vote.signer, vote.signature}},
	};
	size_t size = certificate_encode(bytes, sizeof(bytes), &proof);

	watched.step = watch_step;
	bench.engine = &watched;
	start_io();

	io_index(bench.io,
		index_job_new(INDEX_JUSTIFIED, 1, view_of(bytes, size)));
	time_ms until = clock_monotonic() + DEADLINE_MS;
	while (justified_round != 2) {
		assert_true(clock_monotonic() < until);
		work();
	}

	io_close(&bench.io);
	justified_round = 0;
	start_io();
	assert_int_equal(justified_round, 2);
}

/* A new index gets all blocks of the log, also those that the replica no longer
 * holds in memory, and those before the snapshot. */
TEST(a_new_index_has_every_block)
{
	const struct key *alice = &keys_of(ALICE)->key;
	uint64_t every = CACHE_BLOCKS_MAX + 10, tip = 2 * every - 2;
	uint64_t height;
	struct index *index;
	struct hash hash;
	uint16_t place;

	bench.keep_blocks = every;
	start_io();
	until_final(1);
	for (uint64_t i = 2; i <= tip; i++) {
		assert_int_equal(
			io_submit(bench.io, NULL, small_signed_tx(i), i),
			ERR_OK);
		until_final(i);
	}
	io_close(&bench.io);

	assert_int_equal(index_throw_away(top, bench.why), ERR_OK);
	bench.final = 0;
	start_io();
	until_final(tip);
	io_close(&bench.io);

	assert_int_equal(index_open(&index, top, bench.why), ERR_OK);
	for (uint64_t i = 2; i <= tip; i++) {
		struct id id = id_of(i);
		assert_true(index_find_tx(
			index, alice, &id, &hash, &height, &place));
		assert_int_equal(height, i);
	}

	assert_true(has_snapshot(top, every));
	index_close(&index);
}

/* If the node fetches a state, the index lacks the blocks before it. */
TEST(the_index_shows_which_blocks_it_lacks)
{
	static uint8_t bytes[BLOCK_BYTES_MAX];
	struct index_extent extent;
	struct block_ref block;
	struct index_job *job;
	struct index *index;

	make_ledger();
	start_io();
	assert_true(index_find_extent(bench.io->index, &extent));
	assert_int_equal(extent.height, BLOCKS + 1);
	assert_int_equal(extent.since, 1);

	assert_int_equal(io_open_block(bench.io, 2, bytes, &block), ERR_OK);
	job = index_job_new(INDEX_SKIP, BLOCKS + 9, block.header_bytes);
	io_index(bench.io, job);
	io_close(&bench.io);

	assert_int_equal(index_open(&index, top, bench.why), ERR_OK);
	assert_true(index_find_extent(index, &extent));
	assert_int_equal(extent.height, BLOCKS + 9);
	assert_int_equal(extent.since, block.header.time);
	assert_int_equal(extent.until, block.header.time);
	index_close(&index);
}

/* A client waits until its transaction is stored. It gets the answer even if
 * the index has to catch up with the log before that. */
TEST(a_busy_index_answers_every_client)
{
	struct replica_effect final = {
		.type = REPLICA_EFFECT_FINAL, .height = BLOCKS + 1};
	make_ledger();
	assert_int_equal(index_throw_away(top, bench.why), ERR_OK);
	start_io();
	io_keep_received(bench.io, large_signed_tx(900), 900);
	while (worker_load(bench.io->index_worker) <= WORKER_JOBS_MAX / 2)
		worker_submit(bench.io->index_worker,
			index_job_new(INDEX_PEER, 0, view_of(NULL, 0)));
	bench.io->effects.items[0] = final;
	bench.io->effects.count = 1;
	io_dispatch(bench.io);
	assert_int_equal(bench.received, 0);
	time_ms until = clock_monotonic() + DEADLINE_MS;
	while (bench.received != 900) {
		assert_true(clock_monotonic() < until);
		work();
	}
}

/* A received transaction that this release cannot decode does not prevent the
 * next one from being ordered. */
TEST(what_was_received_waits_again)
{
	struct replica_tx_status tx_status;
	struct index *index;
	struct id id = id_of(1);
	const struct key *alice = &keys_of(ALICE)->key;
	assert_int_equal(index_open(&index, top, bench.why), ERR_OK);
	index_put_received(index, alice, &id, view_text("of another release"));
	id = id_of(2);
	index_put_received(index, alice, &id, large_signed_tx(2));
	index_commit(index, 0);
	index_close(&index);
	start_io();
	time_ms until = clock_monotonic() + DEADLINE_MS;
	do {
		assert_true(clock_monotonic() < until);
		work();
	} while (
		!replica_tx_status(bench.io->replica, alice, &id, &tx_status) ||
		tx_status.status < TX_FINAL);
}

TEST(a_forged_transaction_is_refused)
{
	struct keypair forger = *keys_of(ALICE);
	uint8_t bytes[TX_BYTES_MAX];

	start_io();
	until_final(1);
	small_signed_tx(1);
	forger.secret[0] ^= 1;
	struct view tx =
		view_of(bytes, tx_sign(bytes, &bench.builder.tx, &forger,
				       &bench.genesis->network));

	/* The first attempt must not enter the cache of verified signatures. */
	for (uint64_t i = 1; i <= 2; i++) {
		assert_int_equal(io_submit(bench.io, NULL, tx, i), ERR_OK);
		WORK_UNTIL(bench.tx_results == i);
		assert_int_equal(bench.tx_err, ERR_SIGNATURE);
	}
}

/* The names of two aircraft look the same. The one with a hidden character is
 * refused. */
TEST(a_hidden_character_is_refused)
{
	static const char *const names[] = {"X1\xe2\x80\x8b", "X1"};
	struct tx_builder *builder = &bench.builder;
	start_io();
	until_final(1);
	for (uint64_t i = 0; i < 2; i++) {
		time_ms now = clock_wall();
		start_tx(builder, ALICE, 1 + i, now + MINUTE, TX_MODE_ALL);
		add_reserve(builder, "east", "a", now + HOUR,
			now + HOUR + MINUTE, names[i], 0, MOVEMENT_ANY);
		enum err err =
			io_submit(bench.io, NULL, signed_tx(ALICE), 1 + i);
		assert_int_equal(err, ERR_OK);
		while (bench.tx_results <= i)
			work();
		assert_int_equal(bench.tx_err, i == 0 ? ERR_TEXT : ERR_OK);
	}
}

/* Once the authority plans another engine, the node reports which ones it can
 * run. */
TEST(it_reports_its_engines)
{
	const struct key *self = &node_keys(0)->key;
	struct op_set_engine op = {.engine = CHAIN_BFT, .height = 1000};
	time_ms until = clock_monotonic() + DEADLINE_MS;

	make_ledger();
	start_io();
	const struct state *state = io_ledger(bench.io);
	assert_int_equal(state_node_engines(state, self), 0);

	start_tx(&bench.builder, AUTHORITY, 1, clock_wall() + MINUTE,
		TX_MODE_ALL);
	ADD_OP(&bench.builder, op_set_engine, &op);
	assert_int_equal(
		io_submit(bench.io, NULL, signed_tx(AUTHORITY), 1), ERR_OK);

	while (state_node_engines(state, self) == 0) {
		assert_true(clock_monotonic() < until);
		work();
	}
	assert_int_equal(state_node_engines(state, self),
		1 << CHAIN_RAFT | 1 << CHAIN_BFT);
	assert_int_equal(state_engine_plan(state).height, 1000);
}

TEST(a_contradiction_halts_for_good)
{
	struct replica_effect effect = {
		.type = REPLICA_EFFECT_CONTRADICTION, .height = 1};
	start_io();
	io_on_contradiction(bench.io, &effect);
	io_close(&bench.io);
	start_io();
	assert_int_equal(bench.io->contradiction, 1);
}

/* Certify a block that is not in this ledger. It has the transaction that the
 * test has written. */
static size_t forge_change(uint8_t *out, struct chain_fixture *fixture)
{
	struct certified proof = {.signatures_count = 1};
	assert_int_equal(
		pool_put(fixture, &bench.builder, AUTHORITY, bench.genesis),
		ERR_OK);
	struct block_ref block = build(fixture, T0 + 1, true);
	struct vote_statement statement = statement_of(&block);
	struct signed_vote precommit = vote_sign(MESSAGE_PRECOMMIT, &statement,
		node_keys(0), &bench.genesis->network);
	proof.block = block.bytes;
	proof.signatures[0].signer = precommit.signer;
	proof.signatures[0].signature = precommit.signature;
	return certified_encode(out, CERTIFIED_BYTES_MAX, &proof);
}

/* A reset of the members needs only one voter's signature, so a lying peer
 * could invent one. The node refuses it. */
TEST(an_invented_reset_is_refused)
{
	struct op_reset_nodes op = {.node = node_keys(0)->key};
	struct peer byzantine = {.name = "byzantine"};
	struct chain_fixture fixture;
	uint8_t *bytes = malloc(CERTIFIED_BYTES_MAX);
	assert_non_null(bytes);
	make_ledger();
	start_io();
	chain_fixture_open(&fixture, bench.genesis, &state_limits_small);
	start_tx(&bench.builder, AUTHORITY, 1, T0 + MINUTE, TX_MODE_ALL);
	ADD_OP(&bench.builder, op_reset_nodes, &op);
	size_t size = forge_change(bytes, &fixture);
	assert_true(size > 0);
	struct proved_members *proved = &bench.io->proved;
	proved->missing_at = 1; /* a proof of a change of members is missing */
	members_from_genesis(&proved->rebuilt, bench.genesis);
	io_members_receive(
		bench.io, &byzantine, MESSAGE_CERTIFIED, view_of(bytes, size));
	assert_int_equal(proved->rebuilt.height, 0);
	assert_int_equal(proved->current.reset.height, 0);
	chain_fixture_close(&fixture);
	free(bytes);
}

/* Let a peer send a change in block 1, which only node 0 has signed. True if
 * the search for missing proofs takes it. */
static bool takes_change(const struct peer *peer, size_t max_faulty)
{
	static uint8_t bytes[CERTIFIED_BYTES_MAX];
	struct proved_members *proved = &bench.io->proved;
	struct chain_fixture fixture;

	chain_fixture_open(&fixture, bench.genesis, &state_limits_small);
	start_tx(&bench.builder, AUTHORITY, 1, T0 + MINUTE, TX_MODE_ALL);
	add_set_node(&bench.builder, 5, "private", NODE_LEARNER);
	size_t size = forge_change(bytes, &fixture);
	chain_fixture_close(&fixture);

	proved->missing_at = 1;
	members_from_genesis(&proved->rebuilt, bench.genesis);
	proved->rebuilt.max_faulty = max_faulty;
	io_members_receive(
		bench.io, peer, MESSAGE_CERTIFIED, view_of(bytes, size));
	return proved->rebuilt.height != 0;
}

TEST(a_change_of_another_chain_is_refused)
{
	start_io();
	until_final(1);
	assert_false(takes_change(&(struct peer){.name = "asked"}, 0));
}

/* Open a node that lacks its final block 1, as after it has fetched a state. */
static void open_without_block(void)
{
	assert_int_equal(open_io(), ERR_OK);
	bench.io->replica->ledger.final = 1;
}

/* A liar can leave out changes until it seems to be the only voter. */
TEST(a_change_without_its_block_needs_an_honest_voter)
{
	open_without_block();
	assert_false(takes_change(&(struct peer){.name = "asked"}, 1));
	assert_true(takes_change(&(struct peer){.name = "asked"}, 0));
}

/* After a restart, the voters after such a change would vouch for snapshots,
 * although the liar has left out the changes that added others. */
TEST(a_change_above_the_final_block_is_refused)
{
	assert_int_equal(open_io(), ERR_OK);
	assert_false(takes_change(&(struct peer){.name = "asked"}, 0));
}

TEST(only_the_asked_peer_continues_the_search)
{
	struct peer peer = {.name = "peer", .key = node_keys(1)->key};

	open_without_block();
	assert_false(takes_change(&peer, 0));
	bench.io->proved.asked = peer.key;
	assert_true(takes_change(&peer, 0));
}

/* On a slow link, the answer must arrive before another peer is asked. */
TEST(the_search_waits_longer_after_each_restart)
{
	static const time_ms steps[] = {
		1000, 1000, 1000, 2000, 4000, 8000, 8000};
	time_ms now = 1000;

	assert_int_equal(open_io(), ERR_OK);
	struct proved_members *proved = &bench.io->proved;
	bench.io->links->joining = false;
	proved->current.count = 0; /* a proof is missing */
	for (size_t i = 0; i < sizeof(steps) / sizeof(steps[0]); i++) {
		io_members_work(bench.io, now);
		assert_int_equal(proved->step_at - now, steps[i]);
		now = proved->step_at;
	}
}

TEST(a_change_that_stays_unproved_is_reported)
{
	assert_int_equal(open_io(), ERR_OK);
	bench.io->replica->ledger.unproved.newest = 1;
	io_members_work(bench.io, 1000);
	io_members_work(bench.io, 1000 + MINUTE - 1);
	assert_false(bench.io->proved.warned);
	io_members_work(bench.io, 1000 + MINUTE);
	assert_true(bench.io->proved.warned);
}

/* Give the node a file GENESIS.members, in which block 1 adds a learner. */
static void give_lost_change(void)
{
	static char genesis[PATH_SIZE];
	static uint8_t bytes[CERTIFIED_BYTES_MAX];
	struct member_changes changes = {0};
	struct chain_fixture fixture;
	char path[PATH_SIZE];

	chain_fixture_open(&fixture, bench.genesis, &state_limits_small);
	start_tx(&bench.builder, AUTHORITY, 1, T0 + MINUTE, TX_MODE_ALL);
	add_set_node(&bench.builder, 5, "lost", NODE_LEARNER);
	member_changes_add(
		&changes, view_of(bytes, forge_change(bytes, &fixture)));
	chain_fixture_close(&fixture);

	path_of(genesis, top, "genesis.zpl");
	path_of(path, top, "genesis.zpl.members");
	assert_int_equal(member_changes_write(&changes, path), ERR_OK);
	member_changes_free(&changes);
	bench.io->config.genesis_file = genesis;
}

/* After a reset, a survivor's own block takes the height of a change that it
 * has missed. With that change's proof, it would never answer clients again. */
TEST(the_proof_of_a_lost_change_is_not_kept)
{
	assert_int_equal(open_io(), ERR_OK);
	give_lost_change();
	io_start(bench.io);
	assert_int_equal(io_newest_members(bench.io)->height, 1);
	assert_true(io_has_all_proofs(bench.io));

	until_final(1);
	io_members_work(bench.io, bench.io->proved.step_at);
	assert_true(io_has_all_proofs(bench.io));
}

/* Sign this block in round 3. Write the message `certified` with the block. */
static size_t certify_in_round(uint64_t height, uint8_t *out)
{
	struct vote_statement statement;
	struct certificate certificate = {.signatures_count = 0};
	uint8_t encoded[VOTE_STATEMENT_BYTES_MAX];
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	size_t size;
	assert_int_equal(io_statement(bench.io, height, &statement), ERR_OK);
	statement.round = 3;
	add_signature(&certificate, &statement, node_keys(0),
		&bench.genesis->network);
	certificate.statement = view_of(encoded,
		vote_statement_encode(encoded, sizeof(encoded), &statement));
	size = certificate_encode(bytes, sizeof(bytes), &certificate);
	assert_int_equal(io_add_block(bench.io, height, view_of(bytes, size),
				 out, &size),
		ERR_OK);
	return size;
}

/* The other voter is lost, so the authority leaves this node alone. The node
 * accepts the proof of that, in whichever round the block was signed. */
TEST(a_reset_of_any_round)
{
	struct op_reset_nodes op = {.node = node_keys(0)->key};
	struct peer peer = {.name = "peer"};
	uint8_t *bytes = malloc(CERTIFIED_BYTES_MAX);

	assert_non_null(bytes);
	bench.genesis->node_count = 2;
	start_io();

	start_tx(&bench.builder, AUTHORITY, 1, clock_wall() + MINUTE,
		TX_MODE_ALL);
	ADD_OP(&bench.builder, op_reset_nodes, &op);
	assert_int_equal(
		io_submit(bench.io, NULL, signed_tx(AUTHORITY), 1), ERR_OK);

	struct proved_members *proved = &bench.io->proved;
	time_ms until = clock_monotonic() + DEADLINE_MS;
	while (proved->current.reset.height == 0) {
		assert_true(clock_monotonic() < until);
		work();
	}

	size_t size = certify_in_round(proved->current.reset.height, bytes);
	proved->missing_at = 1; /* a proof of a change of members is missing */
	members_from_genesis(&proved->rebuilt, bench.genesis);
	io_members_receive(
		bench.io, &peer, MESSAGE_CERTIFIED, view_of(bytes, size));
	assert_int_equal(proved->missing_at, 0);

	free(bytes);
}

TEST(a_refused_block_leaves_the_log)
{
	struct block_log *log;
	uint64_t bad;
	start_io();
	until_final(1);
	bench.io->effects.count = 0;
	replica_effects_add(&bench.io->effects, REPLICA_EFFECT_TRUNCATE)
		->height = 0;
	io_dispatch(bench.io);
	io_close(&bench.io);
	assert_int_equal(block_log_open(&log, top, &bad, bench.why), ERR_OK);
	assert_int_equal(block_log_tip(log), 0);
	block_log_close(&log);
}

/* The index cannot forget a block, so it gets none that may be reverted. */
TEST(a_reverted_block_is_not_in_the_index)
{
	struct chain_fixture maker;
	uint64_t height;
	chain_fixture_open(&maker, bench.genesis, &state_limits_small);
	struct block_ref block = build(&maker, clock_wall(), true);
	assert_int_equal(open_io(), ERR_OK);
	struct replica_effects *out = &bench.io->effects;
	out->count = 0;
	*replica_effects_add(
		out, REPLICA_EFFECT_NEW_TIP) = (struct replica_effect){
		.type = REPLICA_EFFECT_NEW_TIP, .height = 1, .block = block};
	replica_effects_add(out, REPLICA_EFFECT_REVERTED)->height = 0;
	io_dispatch(bench.io);
	io_close(&bench.io);
	assert_int_equal(open_io(), ERR_OK);
	assert_false(index_find_block(bench.io->index, &block.hash, &height));
	chain_fixture_close(&maker);
}

static void step_at_once(void *context, const struct replica_effect *effect)
{
	(void)context;
	if (effect->type == REPLICA_EFFECT_READ_DONE)
		io_step(bench.io,
			&(struct replica_event){.type = REPLICA_EVENT_FLUSH});
}

static void read_and_reenter(void *unused)
{
	(void)unused;
	bench.io->config.on_effect = step_at_once;
	io_step(bench.io, &(struct replica_event){
				  .type = REPLICA_EVENT_READ, .read.task = 1});
}

/* The event would replace the effects that are not dispatched yet. */
TEST(an_event_during_dispatch_aborts)
{
	start_io();
	until_final(1);
	assert_true(unit_aborts(read_and_reenter, NULL));
}
