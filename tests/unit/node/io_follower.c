/* tests/unit/node/io_follower.c -- a follower verifies the blocks and the state
 * that its leader sends.
 *
 * The node under test is node 0 of three. The test plays node 1, the leader.
 * Each lie has a twin test without the lie, in which the node follows.
 */
/* test: short sanitized */
#include "io_fixture.h"

#include "unit/fixtures/certificate_builder.h"
#include "consensus/raft/raft.h"
#include "gen/peer.h"
#include "ledger/envelope.h"
#include "node/io/verify.h"
#include "unit/fixtures/snapshot_fixture.h"
#include "support/fake/fake.h"

enum { LEADER = 1, TERM = 7, TIP = 4 }; /* build_as makes blocks of term 7 */

static struct chain_fixture leader;
static int signer = LEADER; /* signs the frames on the leader's connection */

static void deliver(enum message_type type, struct view body)
{
	static uint8_t frame[BUS_FRAME_MAX];
	struct bus_message message = {
		.has_sender = true,
		.sender = node_keys(LEADER)->key,
		.frame_count = 1,
		.frames = {view_of(frame,
			envelope_build(frame, sizeof(frame), type, body,
				node_keys(signer), &bench.genesis->network))},
	};

	io_receive(bench.io, &message);
}

static void send_hello(uint64_t wire_version)
{
	uint8_t body[HELLO_BYTES_MAX];
	struct hello hello = {
		.wire_version = wire_version,
		.release = view_text("1.0.0"),
		.network = bench.genesis->network,
		.key = node_keys(LEADER)->key,
	};

	deliver(MESSAGE_HELLO,
		view_of(body, hello_encode(body, sizeof(body), &hello)));
}

/* Send a message of the leader's term, with the blocks of `relay`. */
static void send_raft(struct raft_message message, struct relay relay)
{
	static uint8_t body[ENVELOPE_BODY_BYTES_MAX];
	uint8_t bytes[RAFT_MESSAGE_BYTES_MAX];

	message.term = TERM;
	relay.message = view_of(
		bytes, raft_message_encode(bytes, sizeof(bytes), &message));
	deliver(MESSAGE_RELAY,
		view_of(body, relay_encode(body, sizeof(body), &relay)));
}

/* Send the first blocks of the ledger, and claim that they are committed. */
static void send_append(struct relay relay)
{
	struct raft_message append = {
		.kind = RAFT_APPEND,
		.hash = bench.genesis->network,
		.commit = relay.blocks_count,
	};

	send_raft(append, relay);
	WORK_UNTIL(verifier_load(&bench.io->verifier) == 0 &&
		   worker_load(bench.io->log_writer) == 0);
}

static void start_follower(void)
{
	bench.genesis->node_count = 3;
	bench.election_ms = MINUTE;
	start_io();
	send_hello(WIRE_VERSION);
}

static struct engine_status status(void)
{
	struct engine_status out;

	replica_status(bench.io->replica, &out);
	return out;
}

TEST(a_refused_peer_is_ignored)
{
	start_follower();
	send_hello(WIRE_VERSION + 1);
	send_append((struct relay){0});
	assert_int_equal(status().term, 0);

	send_hello(WIRE_VERSION);
	send_append((struct relay){0});
	assert_int_equal(status().term, TERM);
}

TEST(a_frame_of_another_member_is_not_the_leaders)
{
	start_follower();
	signer = 2;
	send_append((struct relay){0});
	signer = LEADER;
	assert_int_equal(status().term, 0);

	send_append((struct relay){0});
	assert_int_equal(status().term, TERM);
}

/* The log has no block that shows the term. */
TEST(the_term_survives_a_restart)
{
	start_follower();
	send_append((struct relay){0});
	io_close(&bench.io);
	start_io();
	assert_int_equal(status().term, TERM);
}

/* ---- blocks ---- */

/* The signatures of the blocks and of their transactions have numbers, in the
 * order of the message. There are too many for one job of the verifier. */
enum {
	SIGNATURES_IN_BLOCK = VERIFY_ITEMS_MAX / TIP + 2,
	LAST_BLOCK = (TIP - 1) * SIGNATURES_IN_BLOCK,
	NO_SIGNATURE = TIP * SIGNATURES_IN_BLOCK,
};

static void put_tx(uint64_t number, bool is_forged)
{
	struct keypair alice = *keys_of(ALICE);

	alice.secret[0] ^= is_forged;
	small_signed_tx(number);
	assert_int_equal(
		pool_put_signed(&leader, &bench.builder, &alice, bench.genesis),
		ERR_OK);
}

/* Send TIP blocks in one message, and forge the signature with this number.
 * Return the last transaction. */
static struct view send_blocks(size_t forged)
{
	static uint8_t bytes[TIP][BLOCK_BYTES_MAX];
	struct relay relay = {.blocks_count = TIP};
	struct block block;

	start_follower();
	chain_fixture_open(&leader, bench.genesis, &state_limits_small);
	for (size_t i = 0; i < TIP; i++) {
		size_t first = i * SIGNATURES_IN_BLOCK;

		for (size_t k = 1; k < SIGNATURES_IN_BLOCK; k++)
			put_tx(first + k, first + k == forged);
		struct block_ref ref =
			build_as(&leader, LEADER, clock_wall(), true);
		assert_int_equal(block_decode(&block, ref.bytes), ERR_OK);
		assert_int_equal(1 + block.txs_count, SIGNATURES_IN_BLOCK);
		block.signature.bytes[0] ^= first == forged;
		relay.blocks[i] = view_of(bytes[i],
			block_encode(bytes[i], BLOCK_BYTES_MAX, &block));
	}
	chain_fixture_close(&leader);

	send_append(relay);
	assert_int_equal(block_decode(&block, relay.blocks[TIP - 1]), ERR_OK);
	return block.txs[block.txs_count - 1];
}

static void assert_tip(uint64_t height)
{
	assert_int_equal(status().tip, height);
	assert_int_equal(block_log_tip(bench.io->log), height);
}

/* The blocks have no certificate yet, so they are not final. */
TEST(true_blocks_are_kept)
{
	send_blocks(NO_SIGNATURE);
	assert_tip(TIP);
	assert_int_equal(io_certify(bench.io, TIP), ERR_BEHIND);
}

TEST(a_forged_transaction_in_a_block)
{
	struct view forged = send_blocks(NO_SIGNATURE - 1);
	assert_tip(TIP - 1);

	/* The signature has not entered the cache of verified ones. */
	assert_int_equal(io_submit(bench.io, NULL, forged, 1), ERR_OK);
	WORK_UNTIL(bench.tx_results > 0);
	assert_int_equal(bench.tx_err, ERR_SIGNATURE);
}

TEST(a_forged_transaction_after_a_full_job)
{
	send_blocks(VERIFY_ITEMS_MAX);
	assert_tip(TIP - 1);
}

TEST(a_forged_signature_of_a_block)
{
	send_blocks(LAST_BLOCK);
	assert_tip(TIP - 1);
}

/* Both signatures are forged, so only one that is skipped counts as valid. */
TEST(a_verified_block_has_only_its_transactions_verified)
{
	start_follower();
	chain_fixture_open(&leader, bench.genesis, &state_limits_small);
	put_tx(1, true);
	struct engine_block block = {
		.ref = build_as(&leader, LEADER, clock_wall(), true),
		.is_verified = true,
	};
	struct replica_effect verify = {.blocks = &block, .block_count = 1};
	block.ref.signature.bytes[0] ^= 1;

	io_verify_save(bench.io, &verify);
	struct verify_job *job = bench.io->verified_jobs;
	bench.io->verified_jobs = NULL;
	assert_non_null(job);
	assert_int_equal(job->count, 2);
	assert_true(job->items[0].is_block && job->items[0].valid);
	assert_false(job->items[1].valid);

	free(job);
	chain_fixture_close(&leader);
}

/* ---- a fetched state ---- */

enum state_lie {
	TRUE_STATE,
	ONE_SIGNER,
	OTHER_BLOCK,
	OTHER_STATE,
	UNSIGNED_BLOCK,
	TOO_LARGE,
};

static size_t state_size;

/* The state fits on this disk, but takes more than half of its room. */
static int little_space(void *context, struct disk_space *out)
{
	(void)context;
	*out = (struct disk_space){.free = state_size * 3 / 2};
	return 0;
}

static void fill_disk(void)
{
	static struct disk_ops ops;
	struct disk *disk = &bench.io->snapshots.worker.disk;

	ops = *disk->ops;
	ops.space = little_space;
	disk->ops = &ops;
}

static struct view certificate_of(
	const struct block_ref *block, enum state_lie lie)
{
	struct vote_statement statement = statement_of(block);
	const struct keypair signers[] = {*node_keys(1), *node_keys(2)};

	statement.hash.bytes[0] ^= lie == OTHER_BLOCK;
	return signed_certificate(&statement, signers,
		lie == ONE_SIGNER ? 1 : 2, &bench.genesis->network);
}

/* Return the leader's whole state as one chunk, under this block's header. */
static struct view chunk_of(const struct block_ref *block)
{
	static uint8_t body[BUS_FRAME_MAX];
	uint8_t *state = malloc(state_save_bytes(leader.memory.state));
	size_t size = state_save(leader.memory.state, state);
	struct state_chunk chunk = {
		.height = block->header.height,
		.total = size,
		.header = block->header_bytes,
		.signature = view_of(&block->signature, SIGNATURE_SIZE),
		.bytes = view_of(state, size),
	};

	state_size = size;
	size = state_chunk_encode(body, sizeof(body), &chunk);
	free(state);
	assert_true(size > 0);
	return view_of(body, size);
}

/* Offer a state, and serve it until the follower has loaded or refused it. */
static void offer_state(enum state_lie lie)
{
	static struct fake_chain chain;
	static struct fake server;
	static struct genesis other;

	chain.network = bench.genesis->network;
	fake_start_as(&server, &chain, node_keys(LEADER));
	bench.genesis->nodes[LEADER].request = view_text(server.request_at);
	start_follower();
	if (lie == TOO_LARGE)
		fill_disk();

	time_ms now = clock_wall();
	struct chain_fixture honest;
	other = *bench.genesis;
	other.parties[0].quota += lie == OTHER_STATE;
	chain_fixture_open(&honest, bench.genesis, &state_limits_small);
	chain_fixture_open(&leader, &other, &state_limits_small);
	struct block_ref block = build_as(&honest, LEADER, now, true);
	build_as(&leader, LEADER, now, true);
	block.signature.bytes[0] ^= lie == UNSIGNED_BLOCK;
	server.certificate = certificate_of(&block, lie);
	server.chunk = chunk_of(&block);
	chain_fixture_close(&leader);
	chain_fixture_close(&honest);

	struct raft_message offer = {
		.kind = RAFT_SNAPSHOT,
		.height = 1,
		.log_term = TERM,
		.hash = block.hash,
		.commit = 1,
	};
	send_raft(offer, (struct relay){0});
	WORK_UNTIL(bench.io->wanted.tries > 0);

	/* A second try goes to another member. */
	time_ms until = clock_monotonic() + DEADLINE_MS;
	while (bench.io->fetched.phase != FETCH_IDLE &&
		bench.io->wanted.tries == 1) {
		assert_true(clock_monotonic() < until);
		fake_step(&server, 0);
		work();
		while (io_load(bench.io))
			continue;
	}
	assert_true(server.request_counts[MESSAGE_CERTIFICATE_QUERY] > 0);
	fake_stop(&server);
}

static void assert_state_is_refused(enum state_lie lie)
{
	offer_state(lie);
	assert_int_equal(replica_final(bench.io->replica), 0);
	assert_false(has_snapshot(top, 1));
}

TEST(a_true_state_is_loaded)
{
	offer_state(TRUE_STATE);
	assert_int_equal(replica_final(bench.io->replica), 1);
	assert_true(has_snapshot(top, 1));
	WORK_UNTIL(worker_load(bench.io->log_writer) == 0);
	assert_int_equal(block_log_base(bench.io->log), 1);
}

TEST(a_state_without_a_quorum)
{
	assert_state_is_refused(ONE_SIGNER);
}

TEST(a_state_of_an_uncertified_block)
{
	assert_state_is_refused(OTHER_BLOCK);
}

TEST(a_state_of_an_unsigned_block)
{
	assert_state_is_refused(UNSIGNED_BLOCK);
}

TEST(a_state_that_would_fill_the_disk)
{
	assert_state_is_refused(TOO_LARGE);
}

TEST(a_state_with_another_root)
{
	assert_state_is_refused(OTHER_STATE);
}

/* ---- a removal that may be over ---- */

/* Its state is from before the members added this node again. */
TEST(a_removed_node_stays_while_a_peer_greets_it)
{
	offer_state(TRUE_STATE);
	bench.io->removed_height = 1;
	send_hello(WIRE_VERSION);
	assert_false(io_was_removed(bench.io));

	links_find(bench.io->links, &node_keys(LEADER)->key)->hello_at -=
		PEER_UP_MS;
	assert_true(io_was_removed(bench.io));
}

/* The leader sends no more blocks once the removal is final. So a later block,
 * which came with the removal, never becomes final on this node. */
TEST(a_removal_comes_with_a_later_block)
{
	static uint8_t bytes[2][BLOCK_BYTES_MAX];
	struct relay relay = {.blocks_count = 2};

	start_follower();
	io_peers_work(bench.io, clock_monotonic());
	chain_fixture_open(&leader, bench.genesis, &state_limits_small);
	start_tx(&bench.builder, AUTHORITY, 1, clock_wall() + MINUTE,
		TX_MODE_ALL);
	add_set_node(&bench.builder, 0, "node", 0);
	assert_int_equal(
		pool_put(&leader, &bench.builder, AUTHORITY, bench.genesis),
		ERR_OK);
	for (size_t i = 0; i < 2; i++) {
		struct view block =
			build_as(&leader, LEADER, clock_wall(), true).bytes;
		relay.blocks[i] = view_of(
			memcpy(bytes[i], block.data, block.size), block.size);
	}
	chain_fixture_close(&leader);

	send_append(relay);
	io_peers_work(bench.io, clock_monotonic());
	assert_tip(2);
	assert_int_equal(bench.io->removed_height, 1);
}

/* Let `ms` pass, in which the leader is reached. True if that logs `words`. */
static bool logs_after(time_ms *now, time_ms ms, bool greets, const char *words)
{
	struct links *links = bench.io->links;
	struct peer *peer = links_find(links, &node_keys(LEADER)->key);
	char text[4096] = "";
	FILE *file = tmpfile();
	int saved = dup(STDERR_FILENO);

	*now += ms;
	links->check_at = links->hello_at = INT64_MAX; /* no socket exists */
	peer->reached = true;
	peer->hello_at = greets ? *now : 0;

	assert_true(dup2(fileno(file), STDERR_FILENO) >= 0);
	io_peers_work(bench.io, *now);
	assert_true(dup2(saved, STDERR_FILENO) >= 0);
	close(saved);

	assert_true(pread(fileno(file), text, sizeof(text) - 1, 0) >= 0);
	fclose(file);
	return strstr(text, words) != NULL;
}

static void assert_warns_once(bool greets, const char *words)
{
	time_ms now = clock_monotonic();

	assert_false(logs_after(&now, MINUTE, greets, words));
	assert_true(logs_after(&now, MINUTE, greets, words));
	assert_false(logs_after(&now, MINUTE, greets, words));
}

TEST(a_removed_node_says_why_it_stays)
{
	offer_state(TRUE_STATE);
	io_peers_work(bench.io, clock_monotonic());
	bench.io->removed_height = 1;
	assert_warns_once(true, "treats it as a member");
}

TEST(a_node_that_all_ignore_says_so)
{
	start_follower();
	io_peers_work(bench.io, clock_monotonic());
	assert_warns_once(false, "receives nothing from them");
}

/* As if GENESIS.members had a later change that leaves this node out, and the
 * members refused it. */
static void shut_out(void)
{
	struct links *links = bench.io->links;

	bench.io->proved.current.count = 0;
	bench.io->proved.current.height = TIP + 1;
	for (size_t i = 0; i < links->count; i++)
		links->items[i]->refuses = true;
}

TEST(a_node_with_blocks_is_shut_out)
{
	send_blocks(NO_SIGNATURE);
	shut_out();
	assert_true(io_was_removed(bench.io));
}

TEST(an_empty_node_waits_to_be_added)
{
	start_follower();
	shut_out();
	assert_false(io_was_removed(bench.io));
}
