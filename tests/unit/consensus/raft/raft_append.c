/* tests/unit/consensus/raft/raft_append.c -- which blocks a follower accepts,
 * and its answers. */
/* test: short */
#include "raft_fixture.h"

static void setup(void)
{
	net_init(&net, 3, 0, 0);
}

AROUND_EACH(setup, teardown);

/* Return follower B's answer. The test fails if there is none. */
static struct raft_message answer(void)
{
	return pending(B, A, RAFT_APPEND_REPLY);
}

/* RAFT §5.3. Leader A sends `count` blocks after height `prev`. The text "112"
 * is a log with blocks of the terms 1, 1 and 2. */
struct append_case {
	const char *what;
	const char *leader;
	const char *follower;
	uint64_t term;
	uint64_t prev;
	size_t count;
	uint64_t commit;
	const char *after; /* the follower's log after the append */
	bool accepted;
	uint64_t height; /* height that B acknowledges or rejects */
	uint64_t hint;
	uint64_t hint_term;
	uint64_t final;
};

static const struct append_case append_cases[] = {
	{"the first block", "1", "", 1, 0, 1, 0, "1", true, 1, 0, 0, 0},
	{"more blocks", "1123", "1", 3, 1, 3, 0, "1123", true, 4, 0, 0, 0},
	{"no blocks", "11", "11", 1, 2, 0, 0, "11", true, 2, 0, 0, 0},
	{"what is there already", "111", "111", 1, 0, 3, 0, "111", true, 3, 0,
		0, 0},
	{"half of it is there", "1111", "11", 1, 0, 4, 0, "1111", true, 4, 0, 0,
		0},
	/* The answer acknowledges this message's blocks, not the whole log. */
	{"exactly prev + n", "11", "1111", 2, 0, 2, 0, "1111", true, 2, 0, 0,
		0},
	{"exactly prev", "1", "1111", 2, 1, 0, 0, "1111", true, 1, 0, 0, 0},
	{"a gap", "1111", "1", 1, 3, 1, 0, "1", false, 3, 1, 1, 0},
	{"a gap before nothing", "1111", "", 1, 3, 1, 0, "", false, 3, 0, 0, 0},
	{"another term at prev", "1122", "1111", 2, 3, 1, 0, "1111", false, 3,
		3, 1, 0},
	{"a whole term back", "1133", "112222", 3, 4, 0, 0, "112222", false, 4,
		4, 2, 0},
	{"back over later terms", "1111", "2345", 6, 4, 0, 0, "2345", false, 4,
		0, 0, 0},
	{"a conflict is cut", "1133", "1122", 3, 2, 2, 0, "1133", true, 4, 0, 0,
		0},
	{"a longer conflict is cut", "13", "1222", 3, 1, 1, 0, "13", true, 2, 0,
		0, 0},
	{"the same beginning stays", "1123", "112255", 5, 1, 3, 0, "1123", true,
		4, 0, 0, 0},
	/* RAFT §5.3: commit is min(leader's commit, the last new block). */
	{"commit", "111", "", 1, 0, 3, 2, "111", true, 3, 0, 0, 2},
	{"commit no further than shown", "1111", "1111", 1, 1, 1, 4, "1111",
		true, 2, 0, 0, 2},
	{"commit with no blocks", "111", "111", 1, 2, 0, 3, "111", true, 2, 0,
		0, 2},
	{"a rejected append commits nothing", "1222", "1111", 2, 3, 0, 3,
		"1111", false, 3, 3, 1, 0},
};

static void begin_case(const struct append_case *row)
{
	teardown();
	setup();
	net_disk_write(&net, A, row->leader);
	net_disk_write(&net, B, row->follower);
	net_disk_record(&net, B, row->term);
	net_start(&net, B);
}

TEST(appends)
{
	size_t count = sizeof(append_cases) / sizeof(append_cases[0]);
	for (size_t i = 0; i < count; i++) {
		const struct append_case *row = &append_cases[i];

		begin_case(row);
		net_append(&net, A, B, row->term, row->prev, row->count,
			row->commit);

		struct raft_message reply = answer();
		char text[256];
		bool good = !(reply.flags & RAFT_REJECT) == row->accepted &&
			    reply.term == row->term &&
			    reply.height == row->height &&
			    reply.hint == row->hint &&
			    reply.hint_term == row->hint_term &&
			    reply.round == 1 &&
			    net.nodes[B].final == row->final &&
			    strcmp(net_terms(&net, B, text), row->after) == 0;
		if (!good)
			print_message("%s: height %lu, hint %lu of %lu, final "
				      "%lu, log %s\n",
				row->what, reply.height, reply.hint,
				reply.hint_term, net.nodes[B].final, text);
		assert_true(good);

		/* The same message again changes neither log nor answer. */
		net_drop_all(&net);
		net_append(&net, A, B, row->term, row->prev, row->count,
			row->commit);
		struct raft_message again = answer();
		assert_memory_equal(&again, &reply, sizeof(reply));
		assert_log(B, row->after);
	}
}

/* RAFT figure 7: a leader turns any follower's log into a copy of its own. */
TEST(figure_7)
{
	const char *logs[] = {"111445566", "1114", "11144556666",
		"111445566677", "1114444", "11122233333"};

	for (size_t i = 0; i < sizeof(logs) / sizeof(logs[0]); i++) {
		teardown();
		setup();
		net_disk_write(&net, A, "1114455666");
		net_disk_write(&net, B, logs[i]);
		net_disk_write(&net, C, "1114");
		for (size_t n = 0; n < 3; n++)
			net_disk_record(&net, n, 7);

		net_start(&net, A);
		net_start(&net, C);
		net_elect(&net, A);
		net_start(&net, B);
		net_run(&net, 300);

		assert_log(B, "11144556668");
		assert_log(C, "11144556668");
		assert_int_equal(net.nodes[B].final, 11);
	}
}

TEST(the_answer_waits_for_the_disk)
{
	net.saves_at_once = false;
	net_disk_write(&net, A, "111");
	net_start(&net, B);

	net_append(&net, A, B, 1, 0, 2, 2);
	/* B saves its new term with the blocks, and answers after that. */
	assert_int_equal(net.nodes[B].save_count, 1);
	assert_true(net.nodes[B].saves[0].record_size > 0);
	assert_int_equal(net.message_count, 0);
	assert_int_equal(net.nodes[B].final, 0);

	net_append(&net, A, B, 1, 2, 1, 2);
	assert_int_equal(net.message_count, 0);
	net_saved(&net, B, 1);
	assert_int_equal(answer().height, 2);
	assert_int_equal(net.nodes[B].final, 2);
	net_drop_all(&net);

	/* A heartbeat is answered at once, with the durable height. */
	net_append(&net, A, B, 1, 3, 0, 3);
	assert_int_equal(answer().height, 2);
	net_drop_all(&net);

	net_saved(&net, B, 1);
	assert_int_equal(answer().height, 3);
	assert_int_equal(net.nodes[B].final, 3);
	assert_int_equal(net_count(&net, B, C, RAFT_APPEND_REPLY), 0);
}

TEST(a_save_that_was_cut_acknowledges_nothing)
{
	net.saves_at_once = false;
	net_disk_write(&net, A, "111");
	net_disk_write(&net, C, "122");
	net_start(&net, B);
	net_append(&net, A, B, 1, 0, 3, 0);
	net.now += net.election_ms; /* now B accepts a new leader */
	net_append(&net, C, B, 2, 0, 3, 0);
	assert_log(B, "122");
	/* The disk finishes the old save, whose blocks were replaced
	 * meanwhile. */
	net_saved(&net, B, 1);
	assert_int_equal(net.message_count, 0);
	net_saved(&net, B, 1);
	struct raft_message reply = pending(B, C, RAFT_APPEND_REPLY);
	assert_int_equal(reply.height, 3);
	assert_int_equal(reply.term, 2);
	assert_int_equal(net_count(&net, B, A, RAFT_APPEND_REPLY), 0);
}

TEST(an_old_save_does_not_count_for_new_blocks)
{
	net.saves_at_once = false;
	net_disk_write(&net, A, "111");
	net_disk_write(&net, C, "122");
	net_start(&net, B);
	net_append(&net, A, B, 1, 0, 3, 0); /* B begins to save three blocks */
	net.now += net.election_ms;
	struct raft_message vote = {
		.kind = RAFT_VOTE, .term = 2, .height = 9, .log_term = 9};
	/* B now has to save its vote, then two blocks that replace old ones. */
	send_as(C, B, vote);
	net_append(&net, C, B, 2, 0, 3, 0);
	net_saved(&net, B, 2);
	assert_int_equal(pending(B, C, RAFT_APPEND_REPLY).height, 1);
	net_saved_all(&net, B);
	assert_int_equal(pending(B, C, RAFT_APPEND_REPLY).height, 3);
}

TEST(many_saves_at_once)
{
	net.saves_at_once = false;
	net_disk_write(&net, A,
		"1111111111111111111111111111111111111111111111111111111111");
	net_start(&net, B);
	for (uint64_t h = 0; h < 50; h++)
		net_append(&net, A, B, 1, h, 1, 0);
	for (int i = 0; i < 50; i++)
		net_saved(&net, B, 1);
	assert_int_equal(answer().height, 50);
}

TEST(a_term_that_is_new_is_durable_first)
{
	net.saves_at_once = false;
	net_disk_write(&net, A, "22");
	start_with(B, "1");
	net_append(&net, A, B, 2, 2, 0, 0);
	assert_int_equal(net.message_count, 0);
	net_saved_all(&net, B);
	assert_int_equal(answer().flags, RAFT_REJECT);
	assert_int_equal(answer().term, 2);
}

TEST(quiet_appends_get_no_answer)
{
	net_disk_write(&net, A, "11");
	start_with(B, "11");
	struct raft_message message = {
		.kind = RAFT_APPEND,
		.term = 1,
		.height = 2,
		.log_term = 1,
		.commit = 1,
		.flags = RAFT_NO_REPLY,
	};
	net_append(&net, A, B, 1, 2, 0, 0);
	net_drop_all(&net);
	send_as(A, B, message);
	assert_int_equal(net.message_count, 0);
	assert_int_equal(net.nodes[B].final, 1);
	message.height = 3;
	send_as(A, B, message);
	assert_int_equal(answer().flags, RAFT_REJECT);
}

/* ---- rejected messages and blocks ---- */

static uint32_t make_block(uint32_t parent, uint64_t height, uint64_t term)
{
	struct net_block block = {
		.parent = parent,
		.height = height,
		.term = term,
		.payload = ++net.payload,
		.size = 1000,
	};
	return net_make(&net, &block);
}

/* Send B two blocks after height 2 in an append of term 3. B's log is "11".
 * True if B appends them. */
static bool is_appended(uint32_t first, uint32_t second, struct hash hash)
{
	struct raft_message message = {
		.kind = RAFT_APPEND,
		.term = 3,
		.height = 2,
		.log_term = 1,
		.hash = hash,
		.round = 1,
	};
	uint32_t blocks[] = {first, second};
	net_drop_all(&net);
	net_inject(&net, A, B, &message, blocks, 2);
	return net_log_tip(&net.nodes[B].chain) == 4;
}

TEST(what_is_no_chain_is_ignored)
{
	struct hash none = {{0}}, other = {{1}};

	net_disk_write(&net, B, "11");
	net_disk_record(&net, B, 3);
	net_start(&net, B);

	uint32_t one = net_log_at(&net.nodes[B].chain, 1);
	uint32_t two = net_log_at(&net.nodes[B].chain, 2);
	struct hash hash = net_hash_of(&net, two);
	uint32_t three = make_block(two, 3, 2), four = make_block(three, 4, 3);

	assert_false(is_appended(
		make_block(two, 4, 2), four, hash)); /* wrong height */
	assert_false(is_appended(three, make_block(three, 5, 3), hash));
	assert_false(is_appended(
		make_block(one, 3, 2), four, hash)); /* wrong parent */
	assert_false(is_appended(three, make_block(two, 4, 3), hash));

	uint32_t other_three = make_block(one, 3, 2);
	assert_false(
		is_appended(other_three, make_block(other_three, 4, 3), none));
	assert_false(is_appended(three, four, other));

	assert_false(is_appended(
		three, make_block(three, 4, 1), hash)); /* wrong term */
	assert_false(is_appended(three, make_block(three, 4, 4), hash));
	assert_false(is_appended(make_block(two, 3, 0), four, hash));

	assert_int_equal(net.message_count, 0);
	assert_true(is_appended(three, four, hash));
	assert_log(B, "1123");
}

TEST(a_field_of_another_engine_is_ignored)
{
	net_start(&net, B);

	struct engine_block block = {0};
	uint8_t bytes[RAFT_MESSAGE_BYTES_MAX];
	struct raft_message message = {.kind = RAFT_APPEND, .term = 1};
	struct event event = {.type = EVENT_RECEIVE, .now = net.now};

	event.receive.from = net_key(A);
	event.receive.message = view_of(
		bytes, raft_message_encode(bytes, sizeof(bytes), &message));
	event.receive.blocks = &block;
	event.receive.block_count = 1;
	block.ref.header.height = 1;
	block.ref.header.parent = net_hash_of(&net, 0);

	const char *fields[] = {"", "x", "\x91", "\x91\x01\x01", "\x92\x01\x01",
		"\x91\xcc\x01"};
	for (size_t i = 0; i < sizeof(fields) / sizeof(fields[0]); i++) {
		block.ref.header.engine = view_text(fields[i]);
		effects_clear(&net.effects);
		engine_raft.step(net.nodes[B].engine, &net.effects, &event);
		assert_int_equal(net.effects.count, 0);
	}

	block.ref.header.engine = view_text("\x91\x01");
	engine_raft.step(net.nodes[B].engine, &net.effects, &event);
	assert_int_equal(net.effects.items[0].type, EFFECT_SAVE);
}

TEST(what_is_final_is_never_cut)
{
	net_disk_write(&net, A, "111");
	net_disk_write(&net, C, "122");
	net_start(&net, B);
	net_append(&net, A, B, 1, 0, 3, 2);
	assert_int_equal(net.nodes[B].final, 2);
	/* Only a lying leader would replace final blocks. B keeps them. */
	net_append(&net, C, B, 2, 0, 3, 0);
	net_append(&net, C, B, 2, 1, 2, 0);
	assert_log(B, "111");
	assert_int_equal(net.nodes[B].final, 2);
}

/* B never asks the leader for blocks below the final height. */
TEST(back_off_ends_at_what_is_final)
{
	net_disk_write(&net, A, "1222");
	start_with(B, "1222");
	net_append(&net, A, B, 2, 4, 0, 3);
	assert_int_equal(net.nodes[B].final, 3);
	struct raft_message message = {.kind = RAFT_APPEND,
		.term = 3,
		.height = 4,
		.log_term = 1,
		.round = 1};
	send_as(A, B, message);
	assert_int_equal(answer().flags, RAFT_REJECT);
	assert_int_equal(answer().hint, 3);
}

TEST(blocks_come_with_appends_only)
{
	net_start(&net, B);
	struct raft_message message = {.kind = RAFT_VOTE, .term = 1};
	uint32_t block = make_block(0, 1, 1);
	net_inject(&net, A, B, &message, &block, 1);
	assert_int_equal(net.message_count, 0);
	assert_int_equal(engine(B)->term, 0);
}

static void append_change(uint64_t term, size_t who, uint8_t role)
{
	struct net_log *disk = &net.nodes[B].disk;
	uint64_t tip = net_log_tip(disk);
	struct net_block block = {
		.parent = net_log_at(disk, tip),
		.height = tip + 1,
		.term = term,
		.has_change = true,
		.change = {.key = net_key(who), .role = role},
	};
	net_log_push(disk, net_make(&net, &block));
}

/* A leader proposes a second change of members only after the first is
 * committed, and each elected leader has all committed blocks. So B rejects a
 * log that would remove both changes. */
TEST(two_changes_are_not_cut)
{
	net_disk_write(&net, A, "1333");
	net_disk_write(&net, B, "1");
	append_change(1, C, MEMBER_LEARNER);
	append_change(2, C, MEMBER_LEAVES);
	net_disk_record(&net, B, 2);
	net_start(&net, B);
	net_append(&net, A, B, 3, 0, 4, 0);
	assert_log(B, "112");
	assert_int_equal(engine(B)->members.count, 2);
}

/* After a restart B treats no block as final, so the leader can send old blocks
 * again. B does not save them again, even if it no longer has their hashes to
 * compare. */
TEST(blocks_of_long_ago)
{
	net_disk_put(&net, A, 1, 5000);
	net_disk_put(&net, B, 1, 5000);
	net_disk_record(&net, B, 1);
	net.saves_at_once = false;
	net_start(&net, B);
	net_append(&net, A, B, 1, 0, 16, 0);
	assert_int_equal(net.nodes[B].save_count, 0);
	assert_int_equal(answer().height, 16);
	assert_int_equal(net_log_tip(&net.nodes[B].chain), 5000);
}

TEST(blocks_of_compacted_terms)
{
	for (uint64_t term = 1; term <= 400; term++) {
		net_disk_put(&net, A, term, 15);
		net_disk_put(&net, B, term, 15);
	}
	net_disk_record(&net, B, 400);
	net_start(&net, B);
	net_append(&net, A, B, 400, 0, 16, 0);
	assert_int_equal(net.message_count, 0);
	assert_int_equal(net_log_tip(&net.nodes[B].chain), 6000);
	/* B no longer has the term of block 100, so it rejects the append. */
	net_append(&net, A, B, 400, 100, 1, 0);
	assert_int_equal(answer().flags, RAFT_REJECT);
	assert_int_equal(answer().hint, 0);
	net_append(&net, A, B, 400, 6000, 0, 0);
	assert_int_equal(answer().height, 6000);
}

TEST(a_second_leader_of_a_term_is_not_followed)
{
	net_disk_write(&net, A, "11");
	net_disk_write(&net, C, "11");
	net_start(&net, B);
	net_append(&net, A, B, 1, 0, 1, 0);
	net_drop_all(&net);
	net_append(&net, C, B, 1, 0, 2, 2);
	assert_int_equal(net.message_count, 0);
	assert_log(B, "1");
	net_append(&net, A, B, 1, 1, 1, 0);
	assert_log(B, "11");
}

TEST(an_older_leader_is_refused)
{
	net_disk_write(&net, A, "11");
	net_disk_record(&net, B, 5);
	net_start(&net, B);
	net_append(&net, A, B, 4, 0, 2, 2);
	struct raft_message reply = answer();
	assert_int_equal(reply.flags, RAFT_REJECT);
	assert_int_equal(reply.term, 5);
	assert_log(B, "");
	assert_false(engine(B)->has_leader);
}

TEST(unknown_nodes_are_ignored)
{
	renew(2, 0, 2);
	net_disk_write(&net, A, "1");
	net_disk_write(&net, C, "2");
	net_start(&net, B);
	net_append(&net, A, B, 1, 0, 1, 0);
	net_drop_all(&net);

	net_append(&net, C, B, 2, 0, 1, 0);
	struct raft_message message = {
		.kind = RAFT_VOTE, .term = 9, .height = 9, .log_term = 9};
	send_as(C, B, message);
	message.kind = RAFT_PRE_VOTE;
	send_as(C, B, message);
	send_kind(C, B, RAFT_READ, 9);

	assert_int_equal(net.message_count, 0);
	assert_log(B, "1");
	assert_int_equal(engine(B)->term, 1);

	/* Without a leader, B accepts messages of C, which is not in its list
	 * of members: perhaps no other node can lead. */
	net_run(&net, 3000);
	net_append(&net, C, B, 2, 0, 1, 0);
	assert_log(B, "2");
}
