/* tests/unit/consensus/pow/pow_engine.c -- why a header is refused, which chain
 * wins, and that misbehaving peers are reported and do limited harm. */
/* test: ci sanitized */
#include "pow_world.h"

#include "consensus/pow/peer.h"

AROUND_EACH(world_open, world_close);

static struct mined_block one;

/* ---- refused headers ---- */

static void expect(enum engine_fault fault)
{
	uint64_t before = world_faults(fault);
	uint64_t tip = world->tip;
	world->now += 1000; /* a fault is reported at most once a second */
	size_t reported = world->fault_count;
	world_announce(1, &one);
	if (world_faults(fault) != before + 1)
		fail_msg("no fault %s", engine_fault_name(fault));
	assert_int_equal(world->fault_count, reported + 1);
	assert_int_equal(world->last_fault, fault);
	assert_int_equal(world->tip, tip);
}

TEST(forged_headers)
{
	world_make_chain(blocks, 3, NULL, INTERVAL, 0);
	world_announce_all(1, blocks, 3);
	assert_int_equal(world->tip, 3);

	mine_block(&one, &blocks[2], INTERVAL, 1, 9);
	for (uint8_t i = 1; pow_meets_target(
		     view_of(one.header, one.header_size), one.field_at);
		i++)
		one.header[one.field_at + POW_FIELD_NONCE_AT] ^= i;
	mined_block_sign(&one, 1);
	expect(ENGINE_FAULT_NONCE);

	mine_block_bits(&one, &blocks[2], blocks[2].past.time + INTERVAL,
		0x207fffff, 1, 0);
	expect(ENGINE_FAULT_TARGET);
	mine_block(&one, &blocks[2], 0, 1, 0);
	expect(ENGINE_FAULT_TIME);
	mine_block(&one, &blocks[2],
		WALL + world->now + POW_FUTURE_MS + 5000 - blocks[2].past.time,
		1, 0);
	expect(ENGINE_FAULT_TIME);

	mine_block(&one, &blocks[2], INTERVAL, 1, 0);
	mined_block_sign(&one, 2);
	expect(ENGINE_FAULT_SIGNATURE);
	mine_block(&one, &blocks[2], INTERVAL, 9, 0);
	expect(ENGINE_FAULT_ROLE);
	assert_true(engine_find("pow")->is_consistent(world->pow));
	mine_block(&one, &blocks[2], INTERVAL, 1, 0);
	world_announce(1, &one);
	assert_int_equal(world->tip, 4);
}

TEST(another_genesis)
{
	struct header header;
	mine_block(&one, NULL, INTERVAL, 1, 0);
	enum err err =
		header_decode(&header, view_of(one.header, one.header_size));
	assert_int_equal(err, ERR_OK);
	header.parent.bytes[0] ^= 1;
	uint8_t field[POW_FIELD_SIZE];
	memcpy(field, header.engine.data, sizeof(field));
	header.engine = view_of(field, sizeof(field));
	one.header_size =
		header_encode(one.header, sizeof(one.header), &header);
	mined_block_solve(&one);
	mined_block_sign(&one, 1);
	expect(ENGINE_FAULT_GENESIS);
}

/* A miner dates its block ahead of all clocks. No chain includes the block
 * until its time is at most SKEW ahead. From then on it is a normal block, so
 * nodes with a slow clock are not split off. */
TEST(an_early_block_waits_for_its_time)
{
	time_ms limit = WALL + world->now + SKEW;
	mine_block(&blocks[0], NULL, limit + 3000 - WALL, 1, 0);
	mine_block(&blocks[1], &blocks[0], INTERVAL, 1, 0);
	world_make_chain(others, 1, NULL, INTERVAL, 1);
	world_announce_all(1, blocks, 2);
	assert_int_equal(world->tip, 0);
	assert_int_equal(world->fault_count, 0);
	assert_int_equal(world->timer_at, world->now + INTERVAL);
	world_announce(2, &others[0]);
	assert_int_equal(world->tip, 1);
	world_wait(2999);
	assert_tip(&others[0]);
	assert_int_equal(world->timer_at, world->now + 1);
	world_wait(1);
	assert_tip(&others[0]);
	world_wait(INTERVAL);
	assert_tip(&blocks[1]);
}

/* A node does not leave its chain when its clock is set back. */
TEST(a_clock_is_set_back)
{
	world_make_chain(blocks, 5, NULL, 20 * INTERVAL, 0);
	world_announce_all(1, blocks, 4);
	assert_int_equal(world->tip, 4);
	world->wall_lag = 60 * INTERVAL;
	world_wait(0);
	world_announce(1, &blocks[4]);
	assert_int_equal(world->tip, 4);
	assert_int_equal(world->reverts, 0);
}

/* ---- choosing a chain ---- */

TEST(work_wins_not_length)
{
	/* Nine slow blocks have less work than five fast ones. */
	world_make_chain(blocks, 9, NULL, 9 * INTERVAL, 0);
	world_make_chain(others, 5, NULL, INTERVAL / 2, 1);
	world_announce_all(1, blocks, 9);
	assert_int_equal(world->tip, 9);
	world_announce_all(2, others, 5);
	assert_tip(&others[4]);
	assert_int_equal(world->pow->mining_stats.deepest, 9);
}

TEST(first_seen_on_a_tie)
{
	world_fork(2, 3);
	world_announce_all(2, others, 2);
	assert_tip(&blocks[1]);
	assert_int_equal(world->reverts, 0);
	world_announce(2, &others[2]);
	assert_tip(&others[2]);
	assert_int_equal(world->reverts, 1);
}

TEST(an_invalid_block_and_its_children)
{
	world_fork(2, 4);
	world->invalid = others[2].block.ref.hash;
	world_announce_all(2, others, 4);
	assert_int_equal(world_faults(ENGINE_FAULT_INVALID), 2);
	assert_tip(&others[1]);
}

TEST(few_blocks_wait_for_the_disk)
{
	enum { COUNT = POW_SAVES_MAX + 20 };
	static struct mined_block many[COUNT];
	world_make_chain(many, COUNT, NULL, INTERVAL, 0);
	world->now += COUNT * INTERVAL;
	world->slow_disk = true;
	for (size_t i = 0; i < COUNT; i++) {
		world_announce(1, &many[i]);
		world_wait(100);
	}
	assert_int_equal(world->tip, POW_SAVES_MAX);
	world_saved();
	for (size_t i = 0; i < COUNT; i++)
		world_wait(0);
	assert_int_equal(world->tip, COUNT);
}

/* ---- requesting headers and bodies of blocks ---- */

static void without_body(struct mined_block *block)
{
	block->block.whole = false;
}

static void send_body(size_t from, struct mined_block *block)
{
	block->block.whole = true;
	world_send_chain(from, POW_BODY, 0, block, 1);
}

/* Let the peers 1 and 2 announce blocks[0] without its body. */
static void announce_header(void)
{
	world_make_chain(blocks, 1, NULL, INTERVAL, 0);
	without_body(&blocks[0]);
	world_announce(1, &blocks[0]);
	world_announce(2, &blocks[0]);
}

TEST(a_body_is_asked_for_once)
{
	announce_header();
	const struct sent *asked = world_last_sent(POW_GETDATA, 1);
	assert_non_null(asked);
	assert_int_equal(asked->message.hashes_count, 1);
	assert_null(world_last_sent(POW_GETDATA, 2));
	assert_int_equal(world->tip, 0);
	send_body(1, &blocks[0]);
	assert_int_equal(world->tip, 1);
	/* Peers 1 and 2 have announced the block themselves. The other peers
	 * get its header, without the body. */
	assert_null(world_last_sent(POW_TIP, 1));
	assert_null(world_last_sent(POW_TIP, 2));
	assert_true(world_last_sent(POW_TIP, 3)->headers);
	assert_null(world_last_sent(POW_BODY, 3));
	send_body(1, &blocks[0]);
	assert_int_equal(world->pow->mining_stats.bodies_repeated, 1);
}

/* The hash does not cover the signature. A node that stored this copy would
 * take its disk for damaged. */
TEST(a_body_with_an_invalid_signature_is_not_kept)
{
	announce_header();
	blocks[0].block.ref.signature.bytes[0] ^= 1;
	send_body(1, &blocks[0]);
	world_announce(2, &blocks[0]);
	assert_int_equal(world_faults(ENGINE_FAULT_INVALID), 1);
	assert_int_equal(world->tip, 0);
	blocks[0].block.ref.signature.bytes[0] ^= 1;
	send_body(2, &blocks[0]);
	assert_int_equal(world->tip, 1);
}

TEST(who_never_answers_is_passed_over)
{
	announce_header();
	world_wait(POW_FETCH_MS);
	assert_int_equal(world_faults(ENGINE_FAULT_WITHHELD), 1);
	assert_non_null(world_last_sent(POW_GETDATA, 2));
	world_wait(POW_FETCH_MS);
	assert_int_equal(world_faults(ENGINE_FAULT_WITHHELD), 2);
	/* The body never arrives, so the node accepts another block. */
	world_make_chain(others, 1, NULL, INTERVAL, 1);
	world_announce(3, &others[0]);
	assert_int_equal(world->tip, 1);
	world_wait(POW_IGNORE_MS);
	send_body(2, &blocks[0]);
	assert_int_equal(world->tip, 1);
}

/* A peer that has changed to another chain may answer a request with a block of
 * that chain. That is no fault, and the next peer is asked at once. */
TEST(another_chains_block_is_no_fault)
{
	world_make_chain(others, 1, NULL, INTERVAL, 1);
	announce_header();
	assert_non_null(world_last_sent(POW_GETDATA, 1));
	send_body(1, &others[0]);
	assert_non_null(world_last_sent(POW_GETDATA, 2));
	send_body(2, &blocks[0]);
	world_wait(POW_FETCH_MS);
	assert_int_equal(world_faults(ENGINE_FAULT_WITHHELD), 0);
	assert_int_equal(world->tip, 1);
}

TEST(missing_parents_are_fetched)
{
	world_make_chain(blocks, 20, NULL, INTERVAL, 0);
	world_announce(1, &blocks[19]);
	const struct sent *seek = world_last_sent(POW_GETHEADERS, 1);
	assert_non_null(seek);
	assert_int_equal(seek->message.heights[0], 0);
	world_send_chain(1, POW_HEADERS, 20, blocks, 16);
	assert_int_equal(world->tip, 16);
	seek = world_last_sent(POW_GETHEADERS, 1);
	assert_int_equal(seek->message.heights[0], 16);
	world_send_chain(1, POW_HEADERS, 20, blocks + 16, 4);
	world_wait(0);
	assert_int_equal(world->tip, 20);
}

/* Let peer 1 answer the last request for headers. All blocks are empty, so
 * their headers are enough. False: it was answered before, or nothing is left.
 */
static bool answer_headers(const struct mined_block *chain, size_t count)
{
	static const struct sent *answered;
	const struct sent *seek = world_last_sent(POW_GETHEADERS, 1);
	size_t from = (size_t)seek->message.heights[0];
	size_t left = count - from;
	if (seek == answered || left == 0)
		return false;
	answered = seek;
	world_send_chain(1, POW_HEADERS, count, chain + from,
		left < ENGINE_ATTACH_MAX ? left : ENGINE_ATTACH_MAX);
	return true;
}

/* A node that lacks many blocks requests fewer in a second than its peer would
 * refuse, and goes on in the next second. */
TEST(many_missing_blocks)
{
	static struct mined_block many[2 * POW_REQUESTED_MAX];
	const size_t count = 2 * POW_REQUESTED_MAX;
	world_make_chain(many, count, NULL, INTERVAL, 0);
	world->now += (time_ms)count * INTERVAL;
	world_announce(1, &many[count - 1]);
	while (answer_headers(many, count))
		continue;
	assert_int_equal(world->tip, POW_REQUESTED_MAX);
	assert_true(world->timer_at <= world->now + POW_SECOND_MS);
	world_wait(POW_SECOND_MS);
	while (answer_headers(many, count))
		continue;
	assert_int_equal(world->tip, count);
}

/* The body that the chain needs next arrives after those of 255 later blocks.
 * By then, the body store is full. */
TEST(the_next_body_arrives_last)
{
	enum { LOGGED = 200, ALL = LOGGED + POW_AHEAD };
	static struct mined_block many[ALL];

	world_make_chain(many, ALL, NULL, INTERVAL, 0);
	world->now += (time_ms)ALL * INTERVAL;
	world_announce_all(1, many, LOGGED);
	assert_int_equal(world->tip, LOGGED);

	world->now += POW_SECOND_MS;
	for (size_t i = LOGGED; i < ALL; i++) {
		world->now += 2;
		without_body(&many[i]);
		world_announce(1 + i % 4, &many[i]);
	}

	for (size_t i = LOGGED + 1; i < ALL; i++) {
		world->now += 2;
		send_body(1 + i % 4, &many[i]);
	}
	assert_int_equal(world->tip, LOGGED);

	send_body(1, &many[LOGGED]);
	assert_int_equal(world->tip, ALL);
}

TEST(what_is_asked_is_given)
{
	struct pow_message ask = {
		.kind = POW_GETDATA, .hashes_count = 2, .heights_count = 2};
	world_make_chain(blocks, 2, NULL, INTERVAL, 0);
	world_announce_all(1, blocks, 2);
	ask.hashes[0] = blocks[1].block.ref.hash;
	ask.heights[0] = 2;
	ask.hashes[1].bytes[0] = 99;
	ask.heights[1] = 7;
	world_receive(3, &ask, NULL, 0);
	assert_int_equal(world_last_sent(POW_BODY, 3)->blocks_from, 2);
	assert_int_equal(world_last_sent(POW_ABSENT, 3)->message.heights[0], 7);
	assert_int_equal(world->pow->mining_stats.sent, 1);
	struct pow_message seek = {
		.kind = POW_GETHEADERS, .hashes_count = 1, .heights_count = 1};
	seek.hashes[0] = NETWORK;
	world_receive(3, &seek, NULL, 0);
	assert_int_equal(world_last_sent(POW_HEADERS, 3)->block_count, 2);
	assert_true(world_last_sent(POW_HEADERS, 3)->headers);
}

/* ---- misbehaving peers ---- */

/* A peer sends an invalid block whose parent is still missing. Then another
 * peer takes over its entry in the table of peers. When the parent arrives, the
 * new peer must not be reported. */
TEST(a_fault_of_the_slots_previous_peer)
{
	const struct key *before = &pow_keys(POW_PEERS_MAX)->key;
	const struct key *after = &pow_keys(POW_PEERS_MAX + 1)->key;
	world_make_chain(blocks, 2, NULL, INTERVAL, 0);
	without_body(&blocks[0]);
	world->invalid = blocks[1].block.ref.hash;
	for (size_t i = 1; i < POW_PEERS_MAX; i++)
		world_announce(i, &blocks[0]);
	world_announce(POW_PEERS_MAX, &blocks[1]);
	int slot = pow_peer_slot(world->pow, before);
	assert_int_equal(pow_peer_slot(world->pow, after), slot);
	send_body(1, &blocks[0]);
	assert_int_equal(world->tip, 1);
	assert_int_equal(world_faults(ENGINE_FAULT_INVALID), 1);
	assert_int_equal(world->fault_count, 0);
}

TEST(parentless_blocks_for_ever)
{
	mine_block(&one, NULL, INTERVAL, 1, 0);
	for (unsigned i = 0; i < 3000; i++) {
		struct mined_block orphan;
		one.block.ref.hash.bytes[0] = (uint8_t)i;
		one.block.ref.hash.bytes[1] = (uint8_t)(i >> 8);
		mine_block_bits(
			&orphan, &one, WALL + 2000, 0x207fffff, 1, (uint8_t)i);
		world->now += 10;
		world_announce(1, &orphan);
	}
	assert_true(world_faults(ENGINE_FAULT_PARENT) > 2000);
	assert_int_equal(pow_tree_of(world->pow)->count, 1);
	assert_true(world->sent_count < 100);
}

TEST(headers_of_no_work)
{
	static struct mined_block chain[2];
	world->now += 100000000;
	world_make_chain(blocks, 12, NULL, INTERVAL / 2, 0);
	world_announce_all(1, blocks, 12);
	assert_int_equal(world->tip, 12);
	/* 4,000 headers are over a megabyte. The node must not keep all. */
	mine_block(&chain[0], NULL, 10 * INTERVAL, 2, 2);
	for (unsigned i = 0; i < 4000; i++) {
		without_body(&chain[i % 2]);
		world->now += 20;
		world_announce(2, &chain[i % 2]);
		mine_block(&chain[(i + 1) % 2], &chain[i % 2], 10 * INTERVAL, 2,
			2);
	}
	assert_int_equal(world->tip, 12);
	assert_true(pow_tree_of(world->pow)->count <= POW_TREE_MAX);
	assert_tip(&blocks[11]);
}

/* Let peer 2 announce one more header on top of the genesis. */
static void announce_sibling(void)
{
	world->now += 20;
	mine_block(&one, NULL, world->now / 20, 2, 0);
	without_body(&one);
	world_announce(2, &one);
}

TEST(a_full_tree_has_room_for_more_work_only)
{
	const struct pow_tree *tree = pow_tree_of(world->pow);

	world_make_chain(blocks, 4, NULL, INTERVAL, 0);
	world_announce_all(1, blocks, 2);
	for (size_t i = 0; i < POW_TREE_MAX && tree->free != 0; i++)
		announce_sibling();
	assert_int_equal(tree->free, 0);
	assert_int_equal(world_faults(ENGINE_FAULT_WORK), 0);

	announce_sibling();
	assert_int_equal(world_faults(ENGINE_FAULT_WORK), 1);
	assert_int_equal(pow_tree_find(tree, &one.block.ref.hash), 0);

	world_announce_all(1, &blocks[2], 2);
	assert_tip(&blocks[3]);
}

/* The leaf with the least work makes room, even if it is the new header's
 * parent. */
TEST(a_full_tree_takes_no_header_whose_parent_it_has_dropped)
{
	const struct pow_tree *tree = pow_tree_of(world->pow);

	world_make_chain(blocks, 2, NULL, INTERVAL, 0);
	world_announce_all(1, blocks, 2);
	world_make_chain(others, 2, NULL, INTERVAL, 1);
	world_announce(3, &others[0]);
	for (size_t i = 0; i < POW_TREE_MAX && tree->free != 0; i++)
		announce_sibling();

	world_announce(3, &others[1]);
	assert_int_equal(pow_tree_find(tree, &others[0].block.ref.hash), 0);
	assert_int_equal(pow_tree_find(tree, &others[1].block.ref.hash), 0);
	assert_tip(&blocks[1]);
}

TEST(an_announce_storm)
{
	world_make_chain(blocks, 1, NULL, INTERVAL, 0);
	for (unsigned i = 0; i < 10000; i++)
		world_announce(1, &blocks[0]);
	assert_int_equal(world->tip, 1);
	assert_true(world_faults(ENGINE_FAULT_STORM) > 9000);
	assert_int_equal(world->fault_count, 1);
	assert_true(world->sent_count < 20);
}

TEST(invalid_messages)
{
	struct event event = {.type = EVENT_RECEIVE};
	event.receive.from = pow_keys(1)->key;
	event.receive.message = view_text("\x95 hello");
	world_step(&event);
	struct pow_message empty = {.kind = POW_TIP}, odd = {.kind = 15};
	world_receive(1, &empty, NULL, 0);
	world_receive(1, &odd, NULL, 0);
	assert_int_equal(world_faults(ENGINE_FAULT_ENCODING), 3);
}
